"""What a build offers to programs, as the build itself tells it; a node that runs over a stored lake is asked."""
import json, re, tempfile, tomllib
from pathlib import Path

import yaml

from compat.commands import commands
from compat.outputs import outputs
from compat.wire import wire

ROOT = Path(__file__).resolve().parents[2]
UNKNOWN = "not_a_key"


def offer(node, tokens):
    """`tokens` are those of the lake's tenants."""
    return {
        "wire": wire(),
        "commands": commands(node.binary),
        "outputs": outputs(node, tokens),
        "settings": {section: list(keys) for section, keys in tomllib.loads(node.cli("check-config", "--print-defaults", as_json=False).stdout).items()},
        "metrics": metrics(),
        "sql": sql(node),
        "packs": packs(node, tokens["acme"]),
        "connectors": {kind: connector(node, tokens["acme"], kind) for kind in ("files", "partner-central")},
    }


def metrics():
    """A node shows a metric once it has a value, so the list comes from where all of them stand."""
    text = (ROOT / "node" / "server" / "src" / "platform" / "metric_names.rs").read_text()
    found = re.findall(r"((?:    /// .*\n)+)    \w+ = \"(lakewright_\w+)\" (\w+);", text)
    plain = lambda told: re.sub(r"\(.*?\)", "", " ".join(told.replace("///", "").split()))
    labels = lambda told: re.findall(r"(?!or\b)\b\w+", plain(told).partition("Labels: ")[2])
    return {name: [kind.lower(), *labels(told)] for told, name, kind in found}


def sql(node):
    """Tables of the schema `system` with the types that their columns arrive with, and functions. Some tables are shown to a tenant's
    administrators alone."""
    admin, user = (node.data / "admin.token").read_text().strip(), "all@acme.example"
    node.cli("user", "create", "--tenant", "acme", "--email", user, "--role", "admin,analyst", token=admin)
    token = node.json("token", "create", "--tenant", "acme", "--user", user, token=admin)["secret"]
    kind = lambda column: re.match(r"\w+", str(column.type))[0]
    tables = {}
    with node.connect(token) as connection, connection.cursor() as cursor:
        cursor.execute("SELECT table_name FROM information_schema.tables WHERE table_schema = 'system' ORDER BY 1")
        for table, in cursor.fetchall():
            cursor.execute(f"SELECT * FROM system.{table} LIMIT 0")
            tables[table] = {column.name: kind(column) for column in cursor.fetch_arrow_table().schema}
        cursor.execute("SELECT DISTINCT routine_name FROM information_schema.routines ORDER BY 1")
        return {"system": tables, "functions": [name for name, in cursor.fetchall()]}


def packs(node, token):
    """The keys of a pack's files: each place is given one that does not exist, and the answer names those that do."""
    unknown = {UNKNOWN: 1}
    head = {"name": "A", "table": "a", "streams": ["s"], "key": {"path": "$.a"}}
    column = {"name": "a", "type": "string", "from": "$.a"}
    entity = lambda **more: {"entities": [{**head, "fields": [column], **more}]}
    places = {
        "entities.yaml": unknown,
        "entities": {"entities": [unknown]},
        "entities.key": entity(key=unknown),
        "entities.version": entity(version=unknown),
        "entities.operation": entity(operation=unknown),
        "entities.only": entity(only=unknown),
        "entities.fields": entity(fields=[unknown]),
        "entities.fields.first_of": entity(fields=[{"name": "a", "type": "decimal(9,2)", "first_of": [unknown]}]),
        "entities.rules": entity(rules=[unknown]),
        "entities.lookups": entity(lookups=[unknown]),
        "entities.lookups.steps": entity(lookups=[{"name": "l", "steps": [unknown]}]),
        "rates": {"rates": {"EUR": [unknown]}, **entity()},
    }
    marts = {"marts.yaml": unknown, "marts": {"marts": [unknown]}}
    out = {place: known(load(node, token, {"entities.yaml": {"pack": "p", **content}})) for place, content in places.items()}
    out |= {place: known(load(node, token, {"entities.yaml": {"pack": "p", **entity()}, "marts.yaml": content})) for place, content in marts.items()}
    # Values that are words of ours.
    wrong = entity(fields=[{**column, "type": UNKNOWN}], rules=[{"name": "r", "type": UNKNOWN}])
    told = load(node, token, {"entities.yaml": {"pack": "p", **wrong}})
    return out | {"types of fields": words(told, "jsonb"), "types of rules": words(told, "freshness")}


def load(node, token, files):
    """What is said of a pack that has a fault."""
    with tempfile.TemporaryDirectory() as directory:
        for name, content in files.items():
            (Path(directory) / name).write_text(yaml.safe_dump(content, sort_keys=False))
        done = node.cli("pack", "load", directory, "--check", token=token, check=False)
    assert done.returncode, f"a pack with a fault was taken: {files}"
    return done.stderr


def known(told):
    """The names that an answer lists instead of the one that it does not know."""
    listed = re.search(rf"`{UNKNOWN}`, expected (.*)", told)
    assert listed, f"the answer names no keys: {told}"
    return re.findall(r"`(\w+)`", listed[1])


def words(told, member):
    """The comma-separated list that contains `member`, however the message introduces it."""
    plain = re.sub(r",? (?:or|and) ", ", ", told.replace("`", ""))
    lists = [found.split(", ") for found in re.findall(r"(?:\S+, )+[^\s.;]+", plain) if member in found]
    assert lists, f"the message has no list with {member}: {told}"
    return lists[0]


def connector(node, token, kind):
    """The keys of a connector's configuration, by the same question."""
    ask = lambda config: node.cli("connector", "create", "--name", "c", "--kind", kind, "--config", json.dumps(config), token=token, check=False).stderr
    if kind == "files":
        return {"keys": words(ask({UNKNOWN: 1}), "settle_ms"), "csv": known(ask({"csv": {UNKNOWN: 1}}))}
    return {"keys": known(ask({UNKNOWN: 1}))}

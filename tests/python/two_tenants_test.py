"""Two tenants on one node: whatever the one asks, with every role, it learns nothing of the other and changes nothing there.

Each call of the admin API is made by its description, so a new one is tried without a word here.
"""
import contextlib
import json
import pathlib
import socket
import sys
from concurrent.futures import ThreadPoolExecutor

import grpc
import pytest
from adbc_driver_manager import ProgrammingError
from google.protobuf import duration_pb2, json_format, message_factory, timestamp_pb2
from google.protobuf.descriptor_pb2 import FieldDescriptorProto, FileDescriptorProto

from admin_test import SERVICE
from lake import ROOT, Node, generate, wait_until

sys.path.insert(0, str(ROOT / "tests"))
from compat.wire import files  # noqa: E402

ROLES = ("admin", "operator", "engineer", "analyst")
# What the other tenant has is called by words that stand nowhere else.
PACK = """
pack: zanzibar_pack
entities:
  - name: Clove
    table: clove
    streams: [cloves]
    key: {path: $.id}
    fields: [{name: id, type: string, from: $id}, {name: kind, type: string, from: $.kind}]
"""
MARTS = "marts: [{name: harvest, sql: harvest.sql, description: cloves by kind, grain: [kind]}]"
HARVEST = "SELECT kind, count(*) AS n FROM silver.clove GROUP BY kind"
PLATINUM = "search: [{name: pimento, table: clove, text: [kind]}]"
# These answer for the whole node, and name no tenant.
OF_THE_NODE = {"GetNode", "GetCluster"}


@pytest.fixture(scope="module")
def tenants(tmp_path_factory):
    node = Node(tmp_path_factory.mktemp("two"), settings=["webhooks.allow_private=true"])
    node.start()
    with socket.create_server(("127.0.0.1", 0)) as silent:
        try:
            yield node, victim(node, silent.getsockname()[1]), intruder(node)
        finally:
            node.kill()


def victim(node, port):
    """A tenant with something of everything; answers the values of the fields by which that is named."""
    node.token = token = node.tenant("zanzibar", ROLES)
    pack = node.dir / "zanzibar_pack"
    pack.mkdir()
    for name, text in {"entities.yaml": PACK, "marts.yaml": MARTS, "harvest.sql": HARVEST, "platinum.yaml": PLATINUM}.items():
        (pack / name).write_text(text)
    (node.source / "cloves.ndjson").write_text('{"id": "nutmeg", "kind": "saffron"}\n{"kind": "mace"}\n')
    node.cli("pack", "load", str(pack), "--pin")
    config = json.dumps({"url": str(node.source), "pattern": "cloves.*", "stream": "cloves"})
    node.cli("connector", "create", "--name", "cardamom", "--kind", "files", "--config", config)
    run = node.settled(node.run("zanzibar", "cardamom"), "zanzibar")
    assert run["status"] == "succeeded", run
    node.json("mart", "rebuild", "harvest")
    node.cli("webhook", "create", "cumin", f"http://127.0.0.1:{port}/turmeric")
    node.cli("schedule", "set", "cardamom", "0 0 1 1 *", "--zone", "Africa/Dar_es_Salaam")
    wait_until("the index is built", lambda: node.sql("SELECT 1 FROM system.indexes WHERE NOT stale"))
    letter, = node.json("deadletter", "list")
    user = node.json("user", "list")[0]
    made = node.json("token", "create", "--name", "vanilla")
    return {
        "token": token,
        "names": {
            "tenant": ["zanzibar", node.json("tenant", "show", "zanzibar")["id"]],
            "user": [user["email"], user["id"]],
            "connector": ["cardamom", node.json("connector", "show", "cardamom")["id"]],
            "run": [run["id"]],
            "webhook": ["cumin"],
            "pack": ["zanzibar_pack", node.json("pack", "list")[0]["hash"]],
            "table": ["silver.clove", "gold.harvest"],
            "address": [letter["address"]],
            "api_token": [made["id"]],
        },
        "marks": ["clove", "nutmeg", "saffron", "mace", "turmeric", "vanilla", "harvest", "pimento", "Salaam"],
    }


def intruder(node):
    """Its tokens by role, and one with all of them."""
    generate(node.source / "opps.ndjson", 20)
    node.setup("acme")
    admin = (node.data / "admin.token").read_text().strip()
    tokens = {"all": node.token}
    for role in ROLES:
        email = f"{role}@acme.example"
        node.cli("user", "create", "--tenant", "acme", "--email", email, "--role", role, token=admin)
        tokens[role] = node.json("token", "create", "--tenant", "acme", "--user", email, token=admin)["secret"]
    return tokens


def named(method, field, names):
    """What a field of a request names, by its own name and that of the call."""
    words = {"whole_tenant": "tenant", "pin_tenant": "tenant", "run_id": "run", "token": "api_token", "mart": "table", "addresses": "address",
             "connector_records": "connector"}
    if field in ("id", "name"):
        found = [kind for kind in ("Run", "Token", "Webhook", "Connector", "Tenant", "User") if kind in method]
        return names.get({"Token": "api_token"}.get(found[0], found[0].lower()), []) if found else []
    return names.get(words.get(field, field), [])


def requests(names):
    """Each call with each way to name the other tenant or what it has."""
    found = [file for file in files() if any(f"{file.package}.{s.name}" == SERVICE for s in file.service)]
    messages = {m.name: m for file in found for m in file.message_type}
    for method in (m for file in found for service in file.service if f"{file.package}.{service.name}" == SERVICE for m in service.method):
        fields = [f for f in messages[method.input_type.rpartition(".")[2]].field if f.type == FieldDescriptorProto.TYPE_STRING]
        own = {f.name: named(method.name, f.name, names) for f in fields if f.name not in ("request_id", "page_token")}
        for name in (f.name for f in fields if f.name in own and f.label == f.LABEL_REPEATED):
            own[name] = [[value] for value in own[name]]
        choices = {f.name for f in fields if f.HasField("oneof_index") and not f.proto3_optional}
        for at in range(2):
            body = {name: values[at % len(values)] for name, values in own.items() if values and name not in choices}
            for choice in sorted(choices) or [None]:
                asked = {**body, **({choice: own[choice][at % len(own[choice])]} if choice and own[choice] else {})}
                yield method.name, asked
                # What belongs to the other, as if it were one's own.
                if "tenant" in asked and len(asked) > 1:
                    yield method.name, {name: value for name, value in asked.items() if name != "tenant"}


def request_types():
    """By the name of each call."""
    found = [file for file in files() if SERVICE.startswith(f"{file.package}.")]
    imported = [FileDescriptorProto.FromString(known.DESCRIPTOR.serialized_pb) for known in (duration_pb2, timestamp_pb2)]
    types = message_factory.GetMessages(imported + found)
    return {m.name: types[m.input_type.lstrip(".")] for file in found for service in file.service for m in service.method}


def ask(channel, token, method, request):
    """The status of a call, and all that it was told. On the wire every call is a stream both ways."""
    call = channel.stream_stream(f"/{SERVICE}/{method}")(iter([request.SerializeToString()]), timeout=30, metadata=[("authorization", f"Bearer {token}")])
    told = []
    with contextlib.suppress(grpc.RpcError):
        told.extend(call)
    return call.code(), f"{call.code().name} {call.details()} {call.trailing_metadata()} {told}"


def leaks(text, other, said=""):
    """Words of the other tenant in a text, but for those that the question had."""
    words = [word for values in other["names"].values() for word in values] + other["marks"]
    return [word for word in words if word in text and word not in said]


def test_no_call_tells_or_changes_anything_of_another_tenant(tenants):
    node, other, tokens = tenants
    before = state(node, other)
    types = request_types()
    asked = sorted({(method, json.dumps(body, sort_keys=True)) for method, body in requests(other["names"])})
    assert len({method for method, _ in asked}) > 60
    assert {method for method, body in asked if other["names"]["address"][0] in body} >= {"GetDeadLetter", "ReplayDeadLetters"}
    # Who has one role alone asks by names, who has all by ids as well.
    by_name = [(method, body) for method, body in asked if other["names"]["tenant"][1] not in body]
    tries = [(role, token, *each) for role, token in tokens.items() for each in (asked if role == "all" else by_name)]
    with grpc.insecure_channel(node.addresses()["admin"]) as channel, ThreadPoolExecutor(8) as pool:
        answers = list(pool.map(lambda t: ask(channel, t[1], t[2], json_format.Parse(t[3], types[t[2]]())), tries))
    faults, ids = [], [other["names"][kind][-1] for kind in ("run", "api_token", "user", "connector")]
    for (role, _, method, body), (code, text) in zip(tries, answers, strict=True):
        is_refused = code in (grpc.StatusCode.NOT_FOUND, grpc.StatusCode.PERMISSION_DENIED)
        names_other = "tenant" in json.loads(body) or "whole_tenant" in json.loads(body)
        # An id of the other's is unknown here: as a filter it finds nothing, and it is no good name.
        if any(f'"{name}"' in body for name in ids) and not text.endswith("[b'']") and not method.startswith("Create"):
            names_other = True
        if leaks(text, other, body) or (names_other and method not in OF_THE_NODE and not is_refused):
            faults.append(f"{role}: {method} {body}\n    {text.strip()[:500]}")
    assert not faults, f"{len(faults)} of {len(tries)}:\n" + "\n".join(faults[:40])
    assert state(node, other) == before


def state(node, other):
    """What the other tenant sees of itself."""
    lists = [("connector", "list"), ("run", "list"), ("user", "list"), ("webhook", "list"), ("pack", "list"), ("table", "list"), ("tenant", "show", "zanzibar")]
    return {words: node.json(*words, token=other["token"]) for words in lists}


@pytest.mark.parametrize("role", ["all", "analyst"])
def test_no_query_tells_anything_of_another_tenant(tenants, role):
    node, other, tokens = tenants
    token = tokens[role]
    schemas = node.sql("SELECT table_schema, table_name FROM information_schema.tables", token)
    assert len(schemas) > 20
    for schema, table in schemas:
        found = leaks(str(node.sql(f'SELECT * FROM "{schema}"."{table}"', token)), other)
        assert not found, (schema, table, found)
    tenant = other["names"]["tenant"]
    wanted = ["silver.clove", "clove", "gold.harvest", "bronze.files_cloves", "platinum.pimento", *(f'"{name}".silver.clove' for name in tenant)]
    for table in wanted:
        for query in (f"SELECT * FROM {table}", f"DESCRIBE {table}", f"EXPLAIN SELECT count(*) FROM {table}"):
            with pytest.raises(Exception, match="not found|does not exist|no table") as refused:
                node.sql(query, token)
            assert not leaks(str(refused.value), other, query), refused.value
    with pytest.raises(Exception, match="does not exist"):
        node.sql("SELECT * FROM search('pimento', 'saffron')", token)
    root = pathlib.Path(node.lake)
    stored = next(root.glob(f"silver/tenant_id={tenant[1]}/**/*.parquet"))
    for query, cause in (
        (f"SELECT * FROM '{stored}'", "table .* not found"),
        (f"SELECT * FROM read_parquet('{stored}')", "table function 'read_parquet' not found"),
        (f"COPY (SELECT 1) TO '{root}/x.parquet'", "read-only"),
    ):
        with pytest.raises(ProgrammingError, match=cause):
            node.sql(query, token)
    assert not (root / "x.parquet").exists()

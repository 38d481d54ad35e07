"""Configures a tenant at random with the ordinary commands, and compares it with its copy."""

import json
import random
import re

import psycopg
import yaml
from console_site import Site
from lake import Node
from mock_provider import mock_provider

from .definitions import Defined, generate
from .tenant import Tenant

VIEWERS = ["ann@example.com", "Bob@example.com"]
ODD = "it's: ${var.x} # é"


def share(tenant: Tenant, defined: Defined, rng: random.Random) -> None:
    for email in VIEWERS:
        tenant.run("user", "create", "--email", email, "--role", "viewer")
    tenant.run("user", "create", "--email", "old@example.com", "--role=analyst", "--name", ODD)
    tenant.run("user", "update", "old@example.com", "--status=suspended")
    grantees = ["PUBLIC", "north", '"All staff"', *(f'"{email}"' for email in VIEWERS)]
    schemas = sorted({name.split(".")[0] for name in defined.relations} | {"metrics"})
    statements = [
        f'CREATE GROUP north USER "{VIEWERS[0]}"',
        f'CREATE GROUP "All staff" USER north, "{VIEWERS[1]}"',
        f'GRANT USAGE ON SCHEMA {", ".join(schemas)} TO "All staff"',
        "GRANT SELECT ON silver.sale, metrics.sales TO north",
    ]
    for _ in range(rng.randint(4, 9)):
        table, to = rng.choice(list(defined.relations)), rng.choice(grantees)
        schema, privilege = rng.choice(schemas), rng.choice(["SELECT", "UNMASK", "BYPASSRLS"])
        statements += rng.sample(
            [
                f"GRANT SELECT, {privilege} ON {table} TO {to}",
                f"REVOKE {privilege} ON {table} FROM {to}",
                f"GRANT SELECT ON ALL TABLES IN SCHEMA {schema} TO {to}",
                f"ALTER DEFAULT PRIVILEGES IN SCHEMA {schema} GRANT {privilege} ON TABLES TO {to}",
            ],
            2,
        )
    optional = [
        f'GRANT RAW ON DATABASE {tenant.slug} TO "old@example.com"',
        "ALTER TABLE sale ALTER COLUMN email SET MASK",
        "ALTER TABLE sale ENABLE ROW LEVEL SECURITY",
        "CREATE POLICY own ON sale TO north USING (region = 'north' OR id = '${var.x}')",
        f"CREATE POLICY small ON sale AS RESTRICTIVE USING (amount < {rng.randint(30, 90)})",
        'CREATE POLICY listed ON sale TO "All staff" USING (id IN (SELECT id FROM z_large))',
    ]
    tenant.run(
        "sql", "; ".join(statements + [statement for statement in optional if rng.random() < 0.7])
    )
    if rng.random() < 0.5:
        # A SQL table is data, so the copy has only its rules.
        tenant.run("sql", "CREATE TABLE notes AS SELECT 1 AS id, 'x' AS body")
        tenant.run(
            "sql",
            """GRANT SELECT ON notes TO north; ALTER TABLE notes ALTER body SET MASK;
            CREATE POLICY first ON notes USING (id = 1)""",
        )


def integrate(tenant: Tenant, hooks: str, rng: random.Random) -> dict[str, str]:
    """Returns the secrets that were used, by the names of their references."""
    secrets = {"connector_in_box_secret": "push-secret-1", "webhook_team_url": f"{hooks}/t0ken"}
    config = json.dumps({"secret": secrets["connector_in_box_secret"]})
    tenant.run("connector", "create", "--name=in-box", "--kind=push", "--config", config)
    tenant.run(
        "webhook", "create", "team", secrets["webhook_team_url"], "--format=slack", "--kind=watch"
    )
    secrets["webhook_ops_signing_secret"] = tenant.json("webhook", "create", "ops", hooks)["secret"]
    optional = [
        ["connector", "pause", "in-box"],
        ["schedule", "set", "sales", "0 3 29 2 *", "--zone=Europe/Oslo", "--jitter=5m"],
        ["retention", "enable", "--bronze", f"{rng.randint(30, 900)}d"],
        ["retention", "set", "--silver", "400d", "--current-rows", rng.choice(["keep", "expire"])],
        ["token", "limit", "30d"],
    ]
    for command in optional:
        if rng.random() < 0.6:
            tenant.run(*command)
    client = Site(tenant.node).http(tenant.token)
    query = "SELECT count(*) AS n FROM sale -- & ${var.x}\nWHERE region <> 'é+'"
    saved = client.post("/saved", {"title": ODD, "q": query, "pinned": "on"})
    assert client.post(f"{saved.path}/watch", {"webhook": "team", "above": 500}).status == 200
    return secrets


def answers(tenant: Tenant, defined: Defined, token: str) -> dict[str, list[str] | None]:
    """Returns the sorted rows of each query, or None if it is refused."""
    by_query: dict[str, list[str] | None] = {}
    with psycopg.connect(**tenant.node.postgres(token), autocommit=True) as session:
        for query in defined.queries:
            try:
                by_query[query] = sorted(map(str, session.execute(query).fetchall()))
            except psycopg.errors.InsufficientPrivilege:
                by_query[query] = None
    return by_query


def check_copy(node: Node, hooks: str, seed: int) -> None:
    rng, original, copy = random.Random(seed), Tenant(node), Tenant(node)
    defined = generate(node, original.token, rng)
    share(original, defined, rng)
    defined.feed(node, original.token)
    secrets = integrate(original, hooks, rng)
    # Each tenant has its own administrator.
    for tenant, other in ((original, copy), (copy, original)):
        roles = [f"--role={role}" for role in ("admin", "operator", "engineer", "analyst")]
        tenant.run("user", "create", "--email", other.email, *roles)

    with mock_provider() as provider:
        if rng.random() < 0.6:
            (file := node.dir / "secret").write_text(secrets.setdefault("sso_client_secret", "s-1"))
            flags = ["--group=bi=viewer,analyst", "--max-ttl=2h", f"--secret-file={file}"]
            original.run("sso", "set", *provider.flags, *flags)
        files = original.export()
        text = "\n".join(files.values())
        assert not [value for value in secrets.values() if value in text]
        assert set(re.findall(r"from_secret: (\w+)", text)) == set(secrets)
        assert not re.search(r"[0-9a-f]{8}-[0-9a-f]{4}-", text)
        assert "watch" in yaml.safe_load(files["questions.yaml"])[ODD.replace("$", "$$")]
        assert original.apply(files, "--prune") == []

        assert copy.apply(files, "--prune", **secrets)
        assert copy.export() == files
        history = copy.history()
        assert copy.apply(files, "--prune", **secrets) == [] and copy.history() == history

    defined.feed(node, copy.token)
    expected = answers(original, defined, original.token)
    assert None not in expected.values() and answers(copy, defined, copy.token) == expected
    for email in VIEWERS:
        was, now = (answers(of, defined, of.token_of(email)) for of in (original, copy))
        assert now == was, email

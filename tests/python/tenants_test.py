"""Users, tokens and tenants from the outside: what ends, what is told once, what is deleted with what."""

import json
import os
import subprocess
import uuid

import pytest

from admin_test import GRPCURL, SERVICE
from lake import Node, generate, wait_until


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    # Objects that a publication writes during a tenant's deletion stay until the next scan, an hour later.
    with Node(tmp_path_factory.mktemp("tenants"), ["publish.interval=1h"]) as node:
        generate(node.source / "opps.ndjson", 200, bad=0.1)
        node.setup("acme")
        assert node.settled(node.run("acme"), "acme")["status"] == "succeeded"
        yield node


def admin(node):
    return (node.data / "admin.token").read_text().strip()


def call(node, method, token=None, **body):
    """The answer of the admin API, or what it refuses with."""
    command = [GRPCURL, "-plaintext", "-max-time", "60", "-H", f"authorization: Bearer {token or admin(node)}", "-d", json.dumps(body)]
    done = subprocess.run([*command, node.addresses()["admin"], f"{SERVICE}/{method}"], capture_output=True, text=True, timeout=90)
    return json.loads(done.stdout) if done.returncode == 0 else done.stderr


def test_a_token_that_ends_makes_none_that_lives_longer(node):
    token = ("token", "create", "--tenant", "acme", "--user", "user@acme.example")
    parent = node.json(*token, "--ttl", "1h", token=admin(node))
    for ttl in ([], ["--ttl", "30d"]):
        child = node.json("token", "create", *ttl, token=parent["secret"])
        assert child["expires_at"] == parent["expires_at"]
    assert node.json("token", "create", "--ttl", "1m", token=parent["secret"])["expires_at"] < parent["expires_at"]
    assert node.json(*token, token=admin(node))["expires_at"] is None


def test_who_copies_the_whole_catalog_is_in_the_audit_log(node, tmp_path):
    node.cli("backup", "create", "--to", str(tmp_path / "copy"), token=admin(node))
    assert "export the whole catalog" in [act["action"] for act in node.json("audit", token=admin(node))]


def test_a_request_that_comes_again_gets_the_first_answer(node):
    config = json.dumps({"url": str(node.source), "stream": "opportunity", "pattern": "none"})
    twice = {
        "CreateTenant": {"slug": "twice"},
        "CreateUser": {"tenant": "acme", "email": "twice@acme.example", "roles": ["ROLE_ANALYST"]},
    }
    for method, body in twice.items():
        body["requestId"] = str(uuid.uuid4())
        first = call(node, method, **body)
        assert first["id"] and call(node, method, **body) == first, method
    operator = node.token
    own = {
        "CreateConnector": {"name": "twice", "kind": "CONNECTOR_KIND_FILES", "configJson": config},
        "CreateWebhook": {"name": "twice", "url": "https://hooks.invalid/", "kinds": ["slot_lost"]},
        "SetSchedule": {"connector": "twice", "cron": "0 4 1 1 *"},
        "StartRun": {"connector": "opps"},
        "StartRun ": {"connector": "opps", "scope": "RUN_SCOPE_FULL"},
    }
    for method, body in own.items():
        body["requestId"] = str(uuid.uuid4())
        first = call(node, method.strip(), operator, **body)
        again = call(node, method.strip(), operator, **body)
        if "StartRun" in method:
            first, again = ([run["id"] for run in answer["runs"]] for answer in (first, again))
            node.settled(first[0])
        assert isinstance(first, (dict, list)) and again == first, (method, first, again)
    # With other content it is another request.
    assert "Aborted" in call(node, "CreateConnector", operator, **{**own["CreateConnector"], "name": "other"})
    body = {"name": "t", "requestId": str(uuid.uuid4())}
    first = call(node, "CreateToken", operator, **body)
    assert first["secret"] and call(node, "CreateToken", operator, **body) == first
    # A repeat with a short-lived token must not get the lasting one. The refusal says how to go on.
    ending = call(node, "CreateToken", operator, name="short", ttlSeconds=600)["secret"]
    refused = call(node, "CreateToken", ending, **body)
    assert f"lakewright token revoke {first['token']['id']}" in refused and first["secret"] not in refused


def test_a_token_is_not_told_again_after_a_restart(tmp_path):
    with Node(tmp_path) as node:
        token, body = node.tenant("acme"), {"name": "t", "requestId": str(uuid.uuid4())}
        first = call(node, "CreateToken", token, **body)
        node.kill()
        node.start()
        refused = call(node, "CreateToken", token, **body)
        assert f"lakewright token revoke {first['token']['id']}" in refused and first["secret"] not in refused


def test_flight_sql_is_found_by_the_server_alone(node):
    env = {k: v for k, v in os.environ.items() if k != "LAKEWRIGHT_FLIGHT"}
    env["LAKEWRIGHT_TOKEN"] = node.token
    command = [node.binary, "--server", "http://" + node.addresses()["admin"], "-o", "csv", "sql", "SELECT 1 AS one"]
    done = subprocess.run(command, env=env, capture_output=True, text=True, timeout=60)
    assert done.stdout == "one\n1\n", done.stderr


def test_what_is_deleted_says_what_goes_with_it(node):
    user = ("--tenant", "acme", "--email", "leaver@acme.example", "--role", "analyst")
    node.cli("user", "create", *user, token=admin(node))
    made = node.json("token", "create", "--tenant", "acme", "--user", "leaver@acme.example", token=admin(node))
    asked = node.cli("user", "delete", "--tenant", "acme", "leaver@acme.example", token=admin(node), check=False)
    assert asked.returncode and "tokens (1)" in asked.stderr and "--yes" in asked.stderr
    assert node.sql("SELECT 1", made["secret"]) == [(1,)]
    node.cli("user", "delete", "--tenant", "acme", "leaver@acme.example", "--yes", token=admin(node))
    assert "invalid token" in node.cli("sql", "SELECT 1", token=made["secret"], check=False).stderr

    generate(node.source / "more.ndjson", 50, start_id=10_000)
    last = node.settled(node.run("acme"), "acme")["id"]
    old = [run["id"] for run in node.json("run", "list", "--tenant", "acme") if run["id"] != last]
    rows = node.sql("SELECT count(*) FROM partner_central_opportunity")
    node.cli("run", "delete", *old, "--yes")
    assert [run["id"] for run in node.json("run", "list", "--tenant", "acme")] == [last]
    assert node.sql("SELECT count(*) FROM partner_central_opportunity") == rows
    # Its records can still be checked again, and the table is what they make it.
    assert node.json("deadletter", "replay", "--tenant", "acme")["records"] > 0
    refused = node.cli("pack", "delete", "aws-partner", "--yes", check=False)
    assert refused.returncode and "silver." in refused.stderr


def test_a_token_and_a_table_that_no_pack_makes_are_deleted(node):
    token = node.tenant("initech")
    made = node.json("token", "create", "--name", "old", token=token)
    node.cli("token", "delete", made["id"], "--yes", token=token)
    assert "invalid token" in node.cli("sql", "SELECT 1", token=made["secret"], check=False).stderr
    (pack := node.dir / "deals").mkdir()
    entity = "{{name: {0}, table: {0}, streams: [{0}], key: {{path: $.id}}, fields: [{{name: id, type: string, from: $.id}}]}}"

    def pin(*tables, flags=("--pin",)):
        (pack / "entities.yaml").write_text(f"pack: deals\nentities: [{', '.join(map(entity.format, tables))}]")
        node.cli("pack", "load", str(pack), *flags, token=token)

    pin("deal", "old_deal")
    assert node.cli("table", "delete", "silver.old_deal__changes", "--yes", token=token, check=False).returncode
    pin("deal")
    node.cli("table", "delete", "silver.old_deal", "--yes", token=token)
    silver = "SELECT table_name FROM information_schema.tables WHERE table_schema = 'silver' ORDER BY 1"
    assert node.sql(silver, token) == [("deal",), ("deal__changes",)]
    versions = lambda: {version["hash"] for version in node.json("pack", "list", token=token)}
    before = versions()
    pin("deal", "never_used", flags=())
    (unused,) = versions() - before
    node.cli("pack", "delete", unused, "--yes", token=token)
    assert versions() == before


def test_nothing_is_left_of_a_deleted_tenant(node):
    kept = node.token
    node.setup("globex")
    gone, node.token = node.token, kept
    run = node.json("run", "start", "--tenant", "globex", "opps", token=gone)[0]["id"]
    wait_until("the run is over", lambda: node.json("run", "show", run, token=gone)["status"] == "succeeded")
    tenant = node.json("tenant", "show", "globex", token=admin(node))["id"]
    node.cli("table", "publish", token=gone)
    stored = [name for name in node.objects() if tenant in name]
    assert any("/_iceberg/" in name for name in stored), stored
    asked = node.cli("tenant", "delete", "globex", token=admin(node), check=False)
    assert asked.returncode and "users (1)" in asked.stderr, asked.stderr
    node.cli("tenant", "delete", "globex", "--yes", token=admin(node))
    assert "invalid token" in node.cli("run", "list", token=gone, check=False).stderr
    wait_until("its objects are gone", lambda: not [name for name in node.objects() if tenant in name])

    def told():
        return " ".join(node.json("tenant", "delete", "globex", token=admin(node))["notes"])
    wait_until("the command says so", lambda: "table objects" in told())
    # A write that was in progress at the deletion finishes after the first pass.
    late = node.lake / next(name for name in stored if "/_iceberg/" in name)
    late.parent.mkdir(parents=True, exist_ok=True)
    late.write_bytes(b"late")
    wait_until("the late object is gone", lambda: not late.exists(), 60)
    # Another one may have the name, and the others are as they were.
    node.cli("tenant", "create", "globex", token=admin(node))
    assert node.sql("SELECT count(*) > 0 FROM partner_central_opportunity") == [(True,)]

"""`lakewright apply` with many tenants, other roles, failures and several nodes."""

import json
import re
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import psycopg
import pytest
import yaml
from automation.receiver import receiver
from cluster import Cluster
from embeddings import Meanings
from lake import ROOT, Node, clock, wait_until
from notes import ENTITIES, by_model

from .apply_test import VIEWER, shop
from .generated import check_copy
from .tenant import SHOP, SIGNING_SECRET, Tenant, secret, titles

sys.path.insert(0, str(ROOT / "tests" / "standin"))
from pinecone import KEY, Pinecone  # noqa: E402

# It logs the token that it was given, and replaces it as a single-use token would be.
ROTATING_TAP = """#!/usr/bin/env python3
import json, sys
path = sys.argv[sys.argv.index("--config") + 1]
config = json.load(open(path))
open(config["log"], "a").write(config["refresh_token"] + "\\n")
json.dump(config | {"refresh_token": config["refresh_token"] + "+"}, open(path, "w"))
schema = {"type": "object", "properties": {"id": {"type": "string"}}}
stream = {"stream": "sales", "tap_stream_id": "sales", "schema": schema, "key_properties": ["id"]}
print(json.dumps({"streams": [stream]}))
"""


@pytest.mark.parametrize("seed", range(2, 10))
def test_an_export_makes_an_equal_tenant(lake: Node, hooks: str, seed: int) -> None:
    check_copy(lake, hooks, seed)


def test_the_example_of_the_manual(tenant: Tenant) -> None:
    page = (ROOT / "docs/guides/configuration-files.md").read_text()
    files = dict(re.findall(r"```yaml\n# (\S+)\n(.*?)```", page, re.S))
    files["packs/shop/entities.yaml"] = SHOP
    with receiver() as (url, _):
        flags = [f"--var=folder={tenant.folder()}", "--var=jitter=60"]
        assert len(tenant.apply(files, *flags, inbox="push-secret", slack_url=url)) > len(files) - 1
        assert tenant.apply(files, *flags) == []


def test_each_role_changes_only_what_it_could_by_hand(tenant: Tenant) -> None:
    files = shop(tenant)
    tenant.apply(files)
    tenant.run("user", "create", "--email=op@example.com", "--role=operator")
    operator = Tenant(tenant.node, tenant.token_of("op@example.com"))
    viewer = Tenant(tenant.node, tenant.token_of(VIEWER))
    schedule, before = {"schedules.yaml": {"sales": {"cron": "0 4 29 2 *"}}}, tenant.export()
    for name in before:
        done = viewer.attempt({name: before[name]}, "--dry-run")
        assert done.returncode == 0 or "view" in done.stderr or "manage" in done.stderr, name
        assert done.returncode == 1 or json.loads(done.stdout)["changes"] == []
    assert viewer.run("export", str(viewer.directory({})), check=False).returncode == 1
    assert "view connectors" in viewer.refused(schedule)
    assert "manage access" in operator.refused(schedule | {"access/masks.yaml": {}})
    changed = {"packs/shop/entities.yaml": SHOP + "      - {name: n, type: string, from: $.n}\n"}
    assert "packs" in operator.refused(schedule | changed)
    operator.refused(schedule, "--prune")
    assert tenant.export() == before
    assert operator.apply(schedule) == ["update schedule sales"]
    assert "op@example.com" in str(tenant.json("audit", "--limit=1"))


def test_a_failure_halfway_is_reported_and_a_second_run_finishes(
    tenant: Tenant, hooks: str
) -> None:
    files = shop(tenant)
    # Only creating the connector asks the source for its account.
    crm = {"kind": "hubspot", "config": {"url": hooks, "access_token": secret("crm")}}
    broken = files | {"connectors.yaml": files["connectors.yaml"] | {"crm": crm}}
    error = tenant.refused(broken, crm="token")
    assert "connector crm" in error and "already applied: pack shop" in error
    assert "nothing was changed" not in error
    assert tenant.apply(files) == ["create connector sales", "create schedule sales"]
    assert tenant.apply(files) == []


def test_nobody_reads_more_while_a_view_and_its_grant_change(tenant: Tenant) -> None:
    tenant.apply(shop(tenant))
    tenant.run("run", "start", "sales", "--follow")
    tenant.run("sql", "CREATE VIEW report AS SELECT 'hidden' AS text FROM sale")
    tenant.run("sql", "GRANT USAGE ON SCHEMA gold TO sales")
    closed = tenant.export()
    tenant.run("sql", "CREATE OR REPLACE VIEW report AS SELECT 'public' AS text FROM sale")
    tenant.run("sql", "GRANT SELECT ON report TO sales")
    opened, seen, stop = tenant.export(), set(), threading.Event()
    options = tenant.node.postgres(tenant.token_of(VIEWER))

    def read() -> None:
        with psycopg.connect(**options, autocommit=True, prepare_threshold=None) as session:
            while not stop.is_set():
                try:
                    seen.update(text for (text,) in session.execute("SELECT text FROM report"))
                except psycopg.errors.InsufficientPrivilege:
                    seen.add("refused")

    with ThreadPoolExecutor() as pool:
        reader = pool.submit(read)
        try:
            wait_until("the first read", lambda: seen)
            for files in [closed, opened] * 4:
                assert len(tenant.apply(files)) == 2
        finally:
            stop.set()
        reader.result()
    assert seen == {"public", "refused"}


def test_a_mask_ends_only_if_the_plan_says_so(tenant: Tenant) -> None:
    marked = shop(tenant) | {
        "packs/shop/entities.yaml": SHOP.replace("$.email", "$.email, pii: true")
    }
    marked["access/masks.yaml"] = {}
    unmarked = marked | {"packs/shop/entities.yaml": SHOP}
    tenant.apply(marked)
    tenant.run("run", "start", "sales", "--follow")
    viewer = tenant.token_of(VIEWER)
    ended = unmarked | {"access/masks.yaml": {"silver.sale": []}}
    for files, changes, email in [
        (unmarked, ["update pack shop"], None),
        (ended, ["update pack shop", "delete masks silver.sale"], "a@example.com"),
    ]:
        assert tenant.apply(files, "--prune") == changes
        assert tenant.node.sql("SELECT email FROM sale", token=viewer) == [(email,)]
        assert tenant.apply(files, "--prune") == []
        tenant.apply(marked, "--prune")


def test_rules_wait_for_a_sql_table(tenant: Tenant) -> None:
    policy = {"to": ["public"], "using": "id = 1"}
    files = {
        "users.yaml": {VIEWER: {"roles": ["viewer"]}},
        "access/grants.yaml": {
            "public": {"schemas": {"gold": ["usage"]}, "tables": {"gold.t": ["select"]}}
        },
        "access/policies.yaml": {"gold.t": {"enabled": True, "policies": {"one": policy}}},
        "access/masks.yaml": {"gold.t": ["pin"]},
    }
    assert "gold.t does not exist" in tenant.refused(files)
    listed = files | {"access/external.yaml": ["gold.t"]}
    tenant.apply(listed)
    tenant.run(
        "sql", "CREATE TABLE t AS SELECT n AS id, 'x' AS pin FROM generate_series(1, 2) s(n)"
    )
    assert tenant.node.sql("SELECT id, pin FROM t", token=tenant.token_of(VIEWER)) == [(1, None)]
    assert tenant.apply(listed) == []


def test_a_preset_is_copied_with_its_revocations(tenant: Tenant) -> None:
    tenant.run("pack", "load", "aws-partner", "--pin")
    tenant.run("access", "preset", "sales")
    tenant.run("sql", "REVOKE COMPARE ON metrics.pipeline FROM sales")
    files, copy = tenant.export(), Tenant(tenant.node)
    del files["users.yaml"]
    copy.apply(files)
    copy.run("access", "preset", "sales")
    assert copy.apply(files, "--prune") == []
    assert yaml.safe_load(copy.export()["access/groups.yaml"])["sales"]["preset"]


def test_a_webhook_keeps_its_secrets_only_for_its_address(tenant: Tenant) -> None:
    with receiver() as (url, received), receiver() as (other, _):
        lineage = {"url": url, "format": "openlineage", "api_key": secret("key")}
        ops = {"url": secret("url"), "signing_secret": secret("signing")}
        files = {"webhooks.yaml": {"lineage": lineage, "ops": ops}}
        tenant.apply(files, key="k1", url=f"{url}/a", signing=SIGNING_SECRET)
        moved = {"webhooks.yaml": {"lineage": lineage | {"url": other}}}
        assert "secret key needs a value" in tenant.refused(moved)
        assert tenant.apply(files, url=f"{url}/b") == ["update webhook ops"]
        tenant.run("webhook", "test", "ops")
        wait_until("the delivery", lambda: "/b" in [request.path for request in received])
        assert tenant.apply(files, key="k1", url=f"{url}/b", signing=SIGNING_SECRET) == []
        assert tenant.apply(moved, "--prune", key="k2") == [
            "delete webhook ops",
            "update webhook lineage",
        ]


def test_a_token_that_a_tap_has_rotated_is_not_replaced(tmp_path: Path) -> None:
    tap, log = tmp_path / "tap-rotating", tmp_path / "tokens"
    tap.write_text(ROTATING_TAP)
    tap.chmod(0o755)
    settings = {"log": str(log), "refresh_token": secret("token")}

    def files(**more: str) -> dict[str, object]:
        config = {"tap": tap.name, "config": settings | more}
        return {"connectors.yaml": {"crm": {"kind": "singer", "config": config}}}

    def token_in_use() -> str:
        tenant.run("connector", "discover", "crm")
        return log.read_text().split()[-1]

    with Node(tmp_path, [f"sources.taps={tap}"]) as node:
        tenant = Tenant(node)
        tenant.apply(files(), token="first-token")
        assert token_in_use() == "first-token"
        assert tenant.apply(files(), token="first-token") == [] == tenant.apply(files())
        assert token_in_use() == "first-token+"
        assert "secret token needs a value" in tenant.refused(files(host="other"))
        assert tenant.apply(files(), token="second-token") == ["update connector crm"]
        assert token_in_use() == "second-token"
        exported = tenant.export()
        assert "-token" not in str(exported) and tenant.apply(exported) == []


def test_a_sink_is_created_with_its_index(tmp_path: Path) -> None:
    service = Meanings()
    with Node(tmp_path, service.settings) as node, Pinecone(dimension=4) as store:
        tenant = Tenant(node)
        sink = {
            "index": "note_text",
            "kind": "pinecone",
            "url": store.address,
            "secret": secret("key"),
        }
        config = {"url": tenant.folder({"id": "1", "at": 1, "title": "rain"}), "stream": "notes"}
        files = {
            "packs/notes/entities.yaml": ENTITIES,
            "packs/notes/platinum.yaml": by_model(),
            "connectors.yaml": {"notes": {"kind": "files", "config": config}},
            "sinks.yaml": {"vectors": sink},
        }
        assert "sink vectors" in tenant.refused(files, key="wrong") and not tenant.json(
            "pack", "list"
        )
        tenant.apply(files, key=KEY)
        tenant.run("run", "start", "notes", "--follow")
        wait_until("the row", lambda: store.namespaces.get("note_text"), 90)
        exported = tenant.export()
        assert KEY not in str(exported) and tenant.apply(exported, "--prune") == []
        assert tenant.apply({"sinks.yaml": {"vectors": sink | {"target": "copy"}}}) == [
            "update sink vectors"
        ]
        wait_until("the row in the new target", lambda: store.namespaces.get("copy"), 90)
        assert tenant.apply(exported | {"sinks.yaml": {}}, "--prune") == ["delete sink vectors"]
        assert store.namespaces["note_text"] and store.namespaces["copy"]
        tenant.apply({"sinks.yaml": {"a-b": sink, "a_b": sink | {"target": "copy"}}}, key=KEY)
        first, second = yaml.safe_load(tenant.export()["sinks.yaml"]).values()
        assert first["secret"] != second["secret"]
        store.shutdown()
    service.shutdown()


def test_retention_that_would_delete_data_is_refused(tmp_path: Path) -> None:
    with Node(tmp_path) as node:
        tenant = Tenant(node)
        tenant.apply(shop(tenant))
        tenant.run("run", "start", "sales", "--follow")
        node.stop()
        node.env |= clock(10 * 86400)
        node.start()
        node.accept_clock()
        short = {"enabled": True, "silver_days": 2, "expire_current_rows": True}
        assert "would delete data of silver.sale" in tenant.refused({"retention.yaml": short})
        assert tenant.apply({"retention.yaml": short | {"silver_days": 30}}) == ["update retention"]


def test_applications_through_different_nodes_do_not_interleave(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path).start()
    try:
        first = Tenant(cluster.nodes[0])
        callers = [Tenant(node, first.token) for node in cluster.nodes]

        def apply(number: int) -> list[str]:
            users = {
                f"u{n}@example.com": {"name": f"v{number}", "roles": ["analyst"]} for n in range(20)
            }
            root = callers[number].directory({"users.yaml": users})
            return titles(callers[number].json("apply", str(root)))

        with ThreadPoolExecutor() as pool:
            results = list(pool.map(apply, range(3)))
        actions = sorted(sorted({title.split()[0] for title in entry}) for entry in results)
        assert actions == [["create"], ["update"], ["update"]]
        users = yaml.safe_load(first.export()["users.yaml"])
        assert len({entry["name"] for email, entry in users.items() if email != first.email}) == 1
    finally:
        cluster.close()


def test_an_export_replaces_only_an_export(tenant: Tenant) -> None:
    root = tenant.directory({"sql/views/gone.yaml": "", "README.md": "mine", "prod.env": "a=1"})
    assert "--replace" in tenant.run("export", str(root), check=False).stderr
    tenant.run("export", str(root), "--replace")
    assert (
        not (root / "sql/views/gone.yaml").exists() and (root / "README.md").read_text() == "mine"
    )
    assert tenant.json("apply", str(root), "--prune")["changes"] == []


def test_an_export_deletes_no_other_files(tenant: Tenant) -> None:
    others = {"sql/report.sql": "SELECT 1", "access/notes.md": "", "packs/shop/README.md": ""}
    root = tenant.directory(others)
    tenant.run("export", str(root), "--replace")
    assert all((root / name).exists() for name in others)
    shared = tenant.directory({"entities.yaml": SHOP})
    (root / "packs/linked").symlink_to(shared)
    assert "symbolic link" in tenant.run("export", str(root), "--replace", check=False).stderr
    assert (shared / "entities.yaml").exists() and (root / "tenant.yaml").exists()


def test_webhooks_with_similar_names_share_no_secret(tenant: Tenant, hooks: str) -> None:
    tenant.apply({"webhooks.yaml": {name: {"url": f"{hooks}/{name}"} for name in ("a-b", "a_b")}})
    first, second = yaml.safe_load(tenant.export()["webhooks.yaml"]).values()
    assert first["url"] != second["url"] and first["signing_secret"] != second["signing_secret"]


def test_a_new_table_has_its_mask_from_the_start(tenant: Tenant) -> None:
    grants = {"public": {"schemas": {"silver": ["usage"]}, "other_tables": {"silver": ["select"]}}}
    tenant.apply({"access/grants.yaml": grants})
    files = {"packs/shop/entities.yaml": SHOP, "access/masks.yaml": {"silver.sale": ["email"]}}
    assert tenant.apply(files) == ["create pack shop", "create masks silver.sale"]
    (entry,) = [str(entry) for entry in tenant.history() if "use pack" in str(entry)]
    assert "masks silver.sale" in entry and tenant.apply(files) == []


def test_a_plan_names_the_marts_that_it_removes(tenant: Tenant) -> None:
    pack = {"packs/shop/entities.yaml": SHOP}
    mart = {"name": "ids", "description": "IDs", "sql": "ids.sql", "grain": ["id"]}
    query = {"packs/shop/ids.sql": "SELECT coalesce(id, '') AS id FROM sale"}
    tenant.apply(pack | query | {"packs/shop/marts.yaml": {"marts": [mart]}})
    root = str(tenant.directory(pack))
    plan = tenant.node.cli("apply", root, "--dry-run", token=tenant.token, as_json=False)
    assert "remove mart ids" in plan.stdout

"""The status of all tenants, in the API, the CLI and the console."""

import json
import shutil

from admin_api.client import Api, root
from console_site import Site
from lake import Node, wait_until

from .shops import BY_CODE, Shops

PROBLEMS = ("stale_tables", "failing_connectors", "failing_marts", "drift")


def problems(row: dict[str, list[str]]) -> dict[str, list[str]]:
    return {name: row[name] for name in PROBLEMS if row[name]}


def test_failures_drift_and_versions_are_listed(lake: Node, deployer: str, planner: str) -> None:
    shops = Shops(lake, deployer, "1", "confidential").started()
    healthy, ailing = shops.slugs
    token = shops.tokens[ailing]
    first, second = shops.status()
    assert not problems(first) and not problems(second) and first["last_record_at"]
    assert first["packs"] == second["packs"] and list(first["packs"]) == ["shop"]
    assert first["usage"]["records_ingested"] == 1

    shops.apply(BY_CODE, "--only", ailing)
    lake.cli("user", "update", f"ann@{ailing}.example", "--name=By hand", token=token)
    # What the files do not declare is no drift.
    lake.cli("sql", "CREATE VIEW mine AS SELECT 1 AS one", token=token)
    shutil.rmtree(shops.tenants[ailing]["variables"]["folder"])
    lake.cli("run", "start", "sales", "--follow", token=token, check=False)
    expected = {
        "failing_connectors": ["sales"],
        "failing_marts": ["totals"],
        "drift": [f"users.yaml: ann@{ailing}.example"],
    }
    wait_until("all problems are listed", lambda: len(problems(shops.status()[1])) == 3)
    first, second = shops.status()
    assert (problems(first), problems(second)) == ({}, expected)
    assert first["packs"] != second["packs"] and "confidential" not in json.dumps(second)

    page = Site(lake).http(planner).get("/fleet").text
    for text in ("Mart totals is failing", "Connector sales is failing", "users.yaml", healthy):
        assert text in page
    assert [row["tenant"] for row in lake.json("tenant", "status", token=token)] == [ailing]
    with Api(lake, planner) as api:
        whole, paged = api("ListFleet"), api("ListFleet", page_size=1)
        rest = api("ListFleet", page_token=paged["next_page_token"])
    listed = [row["tenant"] for row in paged["tenants"] + rest["tenants"]]
    assert listed == [row["tenant"] for row in whole["tenants"]]


def test_a_view_in_another_schema_can_drift(lake: Node, deployer: str) -> None:
    shops = Shops(lake, deployer, "1").started()
    (token,) = shops.tokens.values()
    view = {"schema": "books", "query": "SELECT 1 AS one"}
    shops.apply({"sql/views/first.yaml": view}, check=True)
    assert shops.status()[0]["drift"] == []
    lake.cli("sql", "CREATE OR REPLACE VIEW books.first AS SELECT 2 AS one", token=token)
    assert shops.status()[0]["drift"] == ["sql/views/books__first.yaml"]


def test_a_deleted_tenant_keeps_its_usage(lake: Node, deployer: str) -> None:
    shops = Shops(lake, deployer, "1").started()
    (slug,) = shops.slugs
    shops.totals()
    (before,) = shops.status()
    assert before["usage"]["queries"] > 0 and before["usage"]["storage_bytes"] > 0
    lake.cli("tenant", "delete", slug, "--yes", token=root(lake))
    (after,) = shops.status()
    assert after["status"] == "deleted" and after["usage"]["storage_bytes"] > 0
    for field in ("month", "users", "connectors", "queries", "records_ingested"):
        assert after["usage"][field] == before["usage"][field]
    assert lake.json("tenant", "usage", slug, token=root(lake)) == [after["usage"]]
    assert shops.status("--month=2001-01")[0]["usage"] is None

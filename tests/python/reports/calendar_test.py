"""A script sets the tenant's calendar, and the blocks of a report follow it."""

import duckdb
from configuration.tenant import Tenant
from console_inbox import receiving
from console_site import Site
from lake import Node
from report_blocks import amount, blocks

ZONE = "America/New_York"
# New York is five hours behind UTC.
CALLS = """id,began,day,units
1,2025-01-01T04:59:59Z,2025-01-01,1
2,2025-01-01T05:00:00Z,2024-12-31,10
3,2025-02-01T00:00:00Z,2025-01-31,100
4,2025-02-01T05:00:00Z,2025-02-01,1000
"""
QUERIES = {
    "Instants": ("SELECT id, began AS moment FROM silver.call", "id"),
    "Days": ("SELECT id, day AS moment FROM silver.call", "id"),
    "Months": (
        "SELECT sum(units) AS units, date_trunc('month', began) AS moment "
        "FROM silver.call GROUP BY 2",
        "units",
    ),
}


def test_a_query_follows_the_calendar(lake: Node) -> None:
    tenant = Tenant(lake)
    assert tenant.json("metric", "calendar") == {"zone": "UTC", "fiscal_year_starts": 1}
    tenant.run("metric", "calendar", "--fiscal-year-starts=2")
    assert tenant.json("metric", "calendar", "--zone", ZONE) == {
        "zone": ZONE,
        "fiscal_year_starts": 2,
    }
    for flag in "--zone=Atlantis", "--zone=", "--fiscal-year-starts=13":
        assert tenant.run("metric", "calendar", flag, check=False).returncode, flag

    file = tenant.directory({"call.csv": CALLS}) / "call.csv"
    tenant.run("load", str(file), "--key=id")
    listed = [
        {
            "title": title,
            "sql": sql,
            "time": "moment",
            "order": [shown],
            "columns": [{"name": shown}],
        }
        for title, (sql, shown) in QUERIES.items()
    ]
    figure = listed[-1] | {"title": "Units", "show": "figure"}
    report = {"title": "Calls", "period": "2025-01", "blocks": [*listed, figure]}
    tenant.run("report", "save", str(tenant.directory({"r.yaml": report}) / "r.yaml"))
    saved = tenant.json("report", "show", "Calls")
    with duckdb.connect() as other:
        other.sql(f"SET TimeZone = '{ZONE}'; CREATE SCHEMA silver")
        other.sql(f"CREATE TABLE silver.call AS FROM read_csv('{file}')")
        for block, (sql, shown) in zip(saved["blocks"], QUERIES.values(), strict=False):
            january = "strftime(moment, '%Y-%m') = '2025-01'"
            rows = other.sql(f"SELECT {shown} FROM ({sql}) WHERE {january} ORDER BY 1").fetchall()
            assert block["rows"] == [[str(value)] for (value,) in rows], block["title"]

    page = Site(lake).http(tenant.token).get(f"/reports/{saved['id']}").text
    assert amount(blocks(page)["Units"]) == "110"
    with receiving() as inbox:
        tenant.run("webhook", "create", "team", inbox.url, "--kind=watch")
        tenant.run("report", "watch", "Calls", "--webhook=team")
        assert inbox.next() == ["Calls", "Units (January 2025): 110"]

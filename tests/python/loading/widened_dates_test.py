"""A date keeps its day when its column widens to timestamps."""

from datetime import date

import pytest
from lake import Node

from .loader import Loader

WEST, EAST = "America/New_York", "Asia/Tokyo"
MARTS = """marts:
  - {name: copied, description: Rows, sql: copied.sql, grain: [id], days: latest}
  - {name: summed, description: Sums, sql: summed.sql, grain: [sold], days: latest}"""
RELATIONS = ("sale", "copied", "summed")


def days(node: Node, zone: str, rows: str) -> list[str]:
    query = f"SELECT sold::date AS day FROM {rows} ORDER BY 1"
    return [row["day"] for row in node.json("sql", "--set", f"timezone={zone}", query)]


@pytest.mark.parametrize(
    ("zone", "instant"), [(WEST, "2026-04-01T02:00:00Z"), (EAST, "2026-03-30T20:00:00Z")]
)
def test_dates_keep_their_day_and_instants_move(own_tenant: Node, zone: str, instant: str) -> None:
    node, loader = own_tenant, Loader(own_tenant, own_tenant.source)
    loader.load("sale.csv", "id,sold,n / A,2026-03-01,1")
    node.cli("sql", "CREATE VIEW shown AS SELECT id, sold, n FROM sale")
    loader.load("sale.csv", f"id,sold,n / B,{instant},2")
    models = ", ".join(f"{{name: of_{r}, table: {r}, time: sold}}" for r in RELATIONS)
    sums = ", ".join(f"{{name: n_{r}, model: of_{r}, expression: SUM(n)}}" for r in RELATIONS)
    for name, text in {
        "entities.yaml": "pack: figures",
        "marts.yaml": MARTS,
        "copied.sql": "SELECT id, sold, n FROM sale",
        "summed.sql": "SELECT max(sold) AS sold, sum(n) AS n FROM copied GROUP BY id",
        "metrics.yaml": f"calendar: {{zone: {zone}}} / models: [{models}] / metrics: [{sums}]",
    }.items():
        loader.write(f"figures/{name}", text)
    node.cli("pack", "load", str(node.source / "figures"), "--pin")
    for mart in ("copied", "summed"):
        node.cli("mart", "rebuild", mart)
    for name in RELATIONS:
        by_day = f"SELECT day, MEASURE(n_{name}) FROM metrics.of_{name} GROUP BY 1 ORDER BY 1"
        assert node.sql(by_day) == [(date(2026, 3, 1), 1), (date(2026, 3, 31), 2)], name
    for name in (*RELATIONS, "shown", "sale__history"):
        assert days(node, zone, name) == ["2026-03-01", "2026-03-31"], name
    assert days(node, zone, "sale WHERE sold = DATE '2026-03-01'") == ["2026-03-01"]
    node.cli("table", "verify", "sale", "--from-bronze")

    loader.load("sale.csv", "id,sold,n / C,2026-04-05T19:00:00-05:00,4")
    for mart in ("copied", "summed"):
        node.cli("mart", "rebuild", mart)
    for name in (*RELATIONS, "shown", "sale__history"):
        if zone == EAST:
            assert days(node, zone, name) == ["2026-03-01", "2026-03-31", "2026-04-06"], name
            continue
        read = node.cli("sql", "--set", f"timezone={zone}", f"SELECT sold FROM {name}", check=False)
        assert "both dates and instants" in read.stderr, name
        assert node.json("sql", "--set", f"timezone={zone}", f"SELECT n FROM {name}")


@pytest.mark.parametrize("is_by_command", [False, True])
def test_a_chosen_timestamp_keeps_dates_too(own_tenant: Node, is_by_command: bool) -> None:
    node, loader = own_tenant, Loader(own_tenant, own_tenant.source)

    def edit(old: str, new: str) -> None:
        text = node.cli("pack", "show", "sale", as_json=False).stdout
        assert old in text
        loader.write("sale/entities.yaml", text.replace(old, new))
        node.cli("pack", "load", str(node.source / "sale"), "--pin")

    loader.load("sale.csv", "id,due / A,2026-03-01")
    if is_by_command:
        node.cli("table", "retype-column", "sale", "due", "timestamp", "--yes")
    else:
        edit("type: date", "type: timestamp")
    node.cli("table", "rename-column", "sale", "due", "sold", "--yes")
    assert days(node, WEST, "sale") == ["2026-03-01"]
    assert "dates: false" not in str(loader.load("sale.csv", "id,due / B,2026-03-02"))
    assert "dates: false" in str(loader.load("sale.csv", "id,due / C,2026-03-02T19:00:00-05:00"))
    assert "midnight_ambiguous" in str(node.json("quality", "alerts"))
    if is_by_command:
        edit("dates: true", f"dates: false, zone: {WEST}, format: '%Y-%m-%d | iso'")
        node.cli("table", "rebuild", "sale")
        assert days(node, WEST, "sale") == ["2026-03-01", "2026-03-02", "2026-03-02"]

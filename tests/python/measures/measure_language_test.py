"""Functions, computed dimensions, several models, styles and rates, on five entries."""

import json
import shutil
from copy import copy
from datetime import UTC, date, datetime
from decimal import Decimal
from pathlib import Path

import pytest
from adbc_driver_manager import Error
from lake import Node

from measures.shop import Shop

TABLES = {
    "agent": "id,team,target\n1,east,1000\n2,west,400\n3,south,50\n4,,20\n",
    "entry": """id,agent_id,kind,amount,booked_on,closed_at,due_in
1,1,sale,1200.50,2025-01-31,2025-02-01T00:00:00Z,-90
2,1,sale,299.50,2025-02-01,2025-03-01T02:00:00Z,-9
3,2,sale,200.00,2025-03-05,2025-03-01T00:00:00Z,-2
4,2,refund,25.00,2025-03-06,2025-03-06T12:00:00Z,2
5,4,sale,10.00,2025-03-07,2025-03-07T12:00:00Z,500
""",
}
CONVERTED = """SELECT {0}, sum(amount * rate::numeric(9, 2)) AS usd FROM entry
    JOIN system.rates ON booked_on >= valid_from AND booked_on < valid_to GROUP BY {0}"""
MARTS = {"in_usd": ["agent_id"], "in_usd_by_kind": ["agent_id", "kind"]}


def pin(node: Node, rates: dict[str, int]) -> None:
    dated = [{"from": day, "rate": rate} for day, rate in rates.items()]
    pack = node.dir / "ledger"
    (pack / "entities.yaml").write_text(json.dumps({"pack": "ledger", "rates": {"EUR": dated}}))
    node.cli("pack", "load", str(pack), "--pin")


@pytest.fixture(scope="module")
def ledger(shop: Shop) -> Node:
    node = copy(shop.node)
    node.token = node.tenant("ledger")
    for name, text in TABLES.items():
        (file := node.dir / f"{name}.csv").write_text(text)
        node.cli("load", str(file), "--name", name, "--key", "id")
    (pack := node.dir / "ledger").mkdir()
    (pack / "marts").mkdir()
    marts = []
    for name, grain in MARTS.items():
        sql = f"marts/{name}.sql"
        (pack / sql).write_text(CONVERTED.format(", ".join(grain)))
        marts.append(
            {"name": name, "description": name, "sql": sql, "grain": grain, "days": "latest"}
        )
    (pack / "marts.yaml").write_text(json.dumps({"marts": marts}))
    shutil.copy(Path(__file__).parent / "language.yaml", pack / "metrics.yaml")
    pin(node, {"2025-01-01": 2})
    return node


def ask(node: Node, model: str, metrics: str, by: str = "", where: str = "true") -> list[tuple]:
    def simple(value: object) -> object:
        if isinstance(value, Decimal | float):
            return round(float(value), 6)
        return str(value) if isinstance(value, date) else value

    columns = ", ".join([*by.split(), *(f"MEASURE({name})" for name in metrics.split())])
    group = "GROUP BY 1 ORDER BY 1" if by else ""
    rows = node.sql(f"SELECT {columns} FROM metrics.{model} WHERE {where} {group}")
    return [tuple(map(simple, row)) for row in rows]


def test_an_empty_sum_is_zero_only_beside_another(ledger: Node) -> None:
    expected = [("east", 1500, None), ("west", 175, 0.125), (None, 10, None)]
    assert ask(ledger, "entries", "net refund_rate", "team") == expected
    assert ask(ledger, "entries", "net", where="id = 4") == [(-25,)]
    assert ask(ledger, "entries", "net", where="id = 9") == [(None,)]


def test_functions_and_percentiles(ledger: Node) -> None:
    expected = [("east", 1, 1000, 1110.4), ("west", 0.88, 180, 200), (None, 1, 10, 10)]
    assert ask(ledger, "entries", "kept bounded p90", "team") == expected


def test_periods_to_date(ledger: Node) -> None:
    assert ask(ledger, "entries", "mtd qtd", where="day = '2025-03-06'") == [(175, 474.5)]
    assert ask(ledger, "history", "this_month") == [(0,)]


def test_future_rows_do_not_move_the_present(ledger: Node) -> None:
    for where in ("true", "day >= '2020-01-01'"):
        assert ask(ledger, "plan", "recent latest planned", where=where) == [(499.5, 10, 1735)]
        assert ask(ledger, "schedule", "present", where=where) == [(200,)]
    assert ask(ledger, "plan", "recent", where="day <= current_date + 510") == [(10,)]


def test_a_date_in_a_timestamp_keeps_its_day(ledger: Node) -> None:
    assert ask(ledger, "closings", "closed", "month") == [("2025-02-01", 1500), ("2025-03-01", 235)]


def test_a_joined_row_counts_once(ledger: Node) -> None:
    with pytest.raises(Error, match="joined table agent more than once"):
        ask(ledger, "entries", "repeated")
    assert ask(ledger, "entries", "repeated", where="id IN (1, 3)") == [(1400,)]
    assert ask(ledger, "entries", "per_entry eastern") == [(2820, 2)]
    for metric, once in {"mean_target": 700, "median_target": 700, "targets": 2}.items():
        with pytest.raises(Error, match="joined table agent more than once"):
            ask(ledger, "entries", metric)
        assert ask(ledger, "entries", metric, where="id IN (1, 3)") == [(once,)]


def test_two_models(ledger: Node) -> None:
    expected = [("east", 1.5, 0), ("south", None, 0), ("west", 0.5, 0), (None, 0.5, 0)]
    assert ask(ledger, "entries", "attainment attainment__missing", "team") == expected
    rollup = "SELECT MEASURE(gap) FROM metrics.agents GROUP BY ROLLUP (team) ORDER BY 1"
    assert ledger.sql(rollup) == [(-500,), (-215,), (10,), (50,), (225,)]
    assert ask(ledger, "closings", "lag", where="month = '2025-03-01'") == [(1225.5,)]
    with pytest.raises(Error, match="month does not apply"):
        ask(ledger, "entries", "attainment", "month")


def test_the_windows_of_two_models_end_together(ledger: Node) -> None:
    expected = [("2025-01-01", 0), ("2025-02-01", 299.5), ("2025-03-01", 509.5)]
    assert ask(ledger, "entries", "late_all", "month") == expected
    assert ask(ledger, "january", "late_mtd early_mtd") == [(-210, 1200.5)]


def test_why_explains_each_model(ledger: Node) -> None:
    [(created,)] = ledger.sql("SELECT created_at FROM system.tenants")
    change = ledger.json("metric", "why", "attainment", "--since", created.isoformat())
    assert [float(part["after"]) for part in change["parts"]] == [1710, 1470]


def test_labels_formats_and_order(ledger: Node) -> None:
    rows = ledger.json("metric", "query", "small", "--by", "size")
    assert [(r["size"], r["small"]) for r in rows] == [("small", 2), ("medium", 0), ("large", 0)]
    assert [r["id"] for r in ledger.json("metric", "query", "net", "--by", "id")] == [1, 2, 3, 5, 4]
    command = ["metric", "query", "net", "--by", "month,size"]
    styled, raw = (ledger.cli(*command, *flag, as_json=False).stdout for flag in ([], ["--raw"]))
    for text in ("Net sales", "Deal size", "$1,200.50", "-$15.00", "Jan 2025"):
        assert text in styled and text not in raw
    assert ledger.json("metric", "show", "refund_rate")["format"] == "0.0%"
    listed = "SELECT label, sort_values FROM system.metric_dimensions WHERE name = 'size'"
    assert ledger.sql(listed) == [("Deal size", ["small", "medium"])]


def test_detail_table(ledger: Node) -> None:
    for mart in MARTS:
        ledger.cli("mart", "rebuild", mart)
    assert ask(ledger, "converted", "dollars sellers") == [(3470, 3)]
    assert ask(ledger, "converted", "dollars", "kind") == [("refund", 50), ("sale", 3420)]
    with pytest.raises(Error, match="kind does not apply"):
        ask(ledger, "converted", "sellers", "kind")


def test_known_at_uses_the_rates_of_its_instant(ledger: Node) -> None:
    instants = [datetime.now(UTC).isoformat()]
    for rates in ({"2025-01-01": 2, "2025-03-07": 3}, {"2025-01-01": 1}, {"2025-01-01": 2}):
        pin(ledger, rates)
        instants.append(datetime.now(UTC).isoformat())
    rows = ask(ledger, "converted", "dollars", "known_at", f"known_at IN {tuple(instants)}")
    assert [value for _, value in rows] == [3470, 3480, 1735, 3470]
    period = ["--since", instants[0], "--until", instants[1]]
    [part] = ledger.json("metric", "why", "dollars", *period, "--where", "kind = 'sale'")["parts"]
    assert [(float(row["amount"]), row["cause"]) for row in part["rows"]] == [(10, "exchange rate")]

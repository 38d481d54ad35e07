"""`known_at`, `metric why` and `metric close`."""

import json
import re
from collections.abc import Callable, Iterator
from datetime import datetime, timedelta
from decimal import Decimal

import pytest
from lake import Node, wait_until
from sales_lake import Sales, deal, now, serve

History = tuple[Sales, dict[str, list[list[tuple]]]]
MARCH = "month = '2024-03-01'"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("history"))


@pytest.fixture(scope="module")
def history(node: Node) -> History:
    sales = Sales(node)
    recorded = sales.generate(seed=1, steps=3)
    sales.json("table", "compact", "silver.deal")
    return sales, recorded


def measure(metric: str, at: str) -> str:
    return f"SELECT MEASURE({metric}) FROM metrics.deals WHERE known_at = '{at}'"


def test_known_at_equals_the_recorded_answers(history: History) -> None:
    sales, recorded = history
    for at, answers in recorded.items():
        assert sales.answers(at) == answers
    assert sales.sql(measure("buyers", "2001-01-01")) == [(0,)]
    assert "in the future" in sales.error("sql", measure("total", "2200-01-01"))


def test_rows_are_unknown_until_their_commit(history: History) -> None:
    sales, _ = history
    [(written,)] = sales.sql("SELECT min(_changed_at) FROM deal__changes")
    assert sales.sql(measure("buyers", written.isoformat())) == [(0,)]


@pytest.mark.parametrize(
    ("metric", "formula"),
    [
        *((metric, Decimal) for metric in ["net", "buyers", "rolling", "largest", "balance"]),
        *((metric, lambda a, b: a / b) for metric in ["win_rate", "mean"]),
    ],
)
def test_parts_give_the_metric(
    history: History, metric: str, formula: Callable[..., Decimal]
) -> None:
    sales, recorded = history
    change = sales.why(metric, next(iter(recorded)), "--where", MARCH, "--limit", "2")
    for side in ("before", "after"):
        parts = [Decimal(part[side]) for part in change["parts"]]
        assert round(formula(*parts), 5) == round(Decimal(change[side]), 5)
    rows = [row for part in change["parts"] for row in part["rows"]]
    assert rows and all(row["records"][0]["cause"] == row["cause"] for row in rows)


def test_amounts_equal_the_recorded_differences(history: History) -> None:
    sales, recorded = history
    since, until, _ = recorded
    old, new = ({row[0]: row[4] or 0 for row in recorded[at][0]} for at in (since, until))
    expected = {key: new.get(key, 0) - old.get(key, 0) for key in old | new}
    causes = sales.causes("total", since, "--until", until, "--limit", "99")
    assert {key: causes[key][0] for key in causes} == {k: v for k, v in expected.items() if v}
    command = ["metric", "why", "total", "--since", since, "--until", until, "--limit", "1"]
    text = sales.node.cli(*command, token=sales.token, as_json=False).stdout
    assert f"({len(causes) - 1} more)" in text


def test_causes_and_source_bytes(node: Node) -> None:
    sales = Sales(node)
    sales.ingest(*(deal(key, 10, account=key) for key in ["raised", "gone", "moved"]))
    since = now()
    late = deal("late", 7, account=None, at="2024-01-01T00:00:00Z")
    sales.ingest(late, deal("raised", 15, account="raised"), deal("gone", 0, op="delete"))
    sales.accounts(
        {"id": "moved", "region": "eu", "tier": "gold"}, {"id": "raised", "region": "us"}
    )
    expected = {"raised": (5, "source"), "gone": (-10, "deletion"), "late": (7, "late record")}
    assert sales.causes("total", since) == expected
    assert sales.causes("balance", since) == expected
    for condition in ["region = 'eu'", "tier = 'gold'"]:
        assert sales.causes("total", since, "--where", condition) == {"moved": (10, "lookup")}
    [row] = sales.why("total", since, "--where", "id = 'late'")["parts"][0]["rows"]
    [(_, payload)] = sales.sql(row["records"][0]["bytes_sql"])
    assert json.loads(payload) == late

    # This mart has no explain query, and Silver has only one of its two grain columns.
    sales.ingest(deal("april", 1, account="raised", closes="2024-04-02"))
    assert sales.causes("monthly_total", since) == expected | {"april": (1, "source")}


def test_rebuild_and_added_column(node: Node) -> None:
    sales = Sales(node)
    sales.ingest(deal("d", 10, gross=12, tax=2))
    since = now()
    added = "$.gross}\n      - {name: tax, type: int64, from: $.tax}"
    sales.edit("entities.yaml", "$.amount}", added)
    sales.edit("metrics.yaml", "SUM(n)}", "SUM(n)}\n  - {name: taxes, expression: SUM(tax)}")
    sales.pin()
    wait_until("the table is rebuilt", lambda: sales.sql("SELECT tax FROM deal") == [(2,)])
    assert sales.causes("total", since) == {"d": (2, "rebuild")}
    assert sales.causes("balance", since) == {"d": (2, "rebuild")}
    assert sales.causes("monthly_total", since) == {"d": (2, "rebuild")}
    refusal = sales.error("sql", measure("taxes", since))
    [first] = re.findall(r"column tax .* first instant that works is (\S+Z)", refusal)
    assert sales.sql(measure("taxes", first)) == [(2,)]
    just_before = (datetime.fromisoformat(first) - timedelta(microseconds=1)).isoformat()
    assert first in sales.error("sql", measure("taxes", just_before))
    assert sales.sql(measure("total", just_before)) == [(10,)]


def test_model_on_a_history_table(node: Node) -> None:
    sales = Sales(node)
    sales.ingest(deal("d", 10))
    since = now()
    sales.ingest(deal("d", 30))
    model = "  - {name: v, table: deal__history, dimensions: [id]}\nmetrics:\n"
    sales.edit(
        "metrics.yaml", "metrics:\n", model + "  - {name: y, model: v, expression: SUM(amount)}\n"
    )
    sales.pin()
    assert sales.causes("y", since) == {"d": (30, "source")}


def test_closed_month_is_restated(node: Node) -> None:
    sales = Sales(node)
    sales.ingest(deal("d", 100))
    close = ["metric", "close", "2024-03", "--metric", "total"]
    closing = sales.json(*close)
    assert list(closing["packs"]) == ["sales"]
    assert "--again" in sales.error(*close)
    sales.ingest(deal("late", 50, at="2024-03-11T00:00:00Z"), deal("may", 1, closes="2024-05-01"))
    [(kind, message)] = sales.alerts(1)
    assert kind == "metric_restated"
    assert "deals.total changed by +50.00 from 100.00 to 150.00 (late record +50.00)" in message
    assert sales.sql(measure("total", closing["known_at"])) == [(100,)]

    again = sales.json("metric", "close", "2024-03", "--again")
    figures = {figure["metric"]: figure["value"] for figure in again["figures"]}
    assert figures["deals.total"] == figures["books.balance"] == "150.00"
    [old] = sales.json("metric", "closed", "2024-03", "--revision", "1")["figures"]
    assert (old["value"], old["current"], old["change"]) == ("100.00", "150.00", "50.00")
    assert [closing["revision"] for closing in sales.json("metric", "closed")] == [1, 2]

    node.token, email = None, "analyst@example.com"
    node.cli("user", "create", "--tenant", sales.slug, "--email", email, "--role", "analyst")
    other = node.json("token", "create", "--tenant", sales.slug, "--user", email)["secret"]
    assert "or an engineer" in sales.error(*close, "--again", token=other)
    node.cli("user", "update", "--tenant", sales.slug, email, "--role", "operator")
    assert message in [alert["message"] for alert in node.json("quality", "alerts", token=other)]
    node.cli("user", "update", "--tenant", sales.slug, email, "--role", "analyst")
    assert "or an engineer" in sales.error("metric", "reopen", "2024-03", token=other)
    sales.json("metric", "reopen", "2024-03")
    assert sales.json("metric", "closed") == []
    audited = "SELECT kind, sum(actions) FROM system.audit_days WHERE kind LIKE '%month' GROUP BY 1"
    # Each count includes the denied attempt.
    assert [count for _, count in sales.sql(audited)] == [3, 2]


@pytest.mark.parametrize(
    ("command", "cause"),
    [
        ("why totl --since 2024-01-01", "total"),
        ("why total --since yesterday", "invalid instant"),
        ("why total --since 2024-02-01 --until 2024-01-01", "must not be later"),
        ("why total --since 2024-01-01 --where known_at=now()", "use --since"),
        ("close 2024-13", "invalid month"),
        ("close 2200-01", "has not begun"),
        ("close 2024-01 --metric counted", "no dimension month"),
        ("closed 2024-01", "is not closed"),
    ],
)
def test_invalid_requests(history: History, command: str, cause: str) -> None:
    assert cause in history[0].error("metric", *command.split())


def test_closing_is_exact_whether_marts_are_current_or_stale(node: Node) -> None:
    sales = Sales(node)
    sales.edit("marts.yaml", "days: latest", "days: latest, debounce_seconds: 3600")
    sales.pin()
    close = ["metric", "close", "2024-03", "--again", "--metric", "balance"]
    sales.ingest(deal("d", 100))
    sales.json("mart", "rebuild", "running")
    sales.json(*close)
    sales.ingest(deal("late", 50))
    sales.json(*close)
    assert sales.sql("SELECT booked FROM running") == [(100,)]
    notices = node.cli("metric", "reopen", "2024-03", token=sales.token).stderr
    deleted = re.findall(r"deleted revision (\d) .*: books.balance (\S+)", notices)
    assert deleted == [("1", "100.00"), ("2", "150.00")]

"""`lakewright mcp`, with the official Python client."""

import asyncio
import html
import urllib.request
from typing import Any

import pytest
from lake import Node
from mcp import Client, StdioServerParameters

SALES = """id,sold_on,buyer,amount,note
1,2025-01-10,Ada,100.10,first order
2,2025-01-20,Bo,40.00,paid by cheque
3,2025-02-05,Ada,30.00,smaller plan
4,2025-02-06,Bo,45.00,one more seat
"""
METRICS = """
models: [{name: sales, table: sale, time: sold_on, dimensions: [buyer]}]
metrics:
  - {name: revenue, expression: SUM(amount)}
  - {name: shortfall, expression: SUM(90 - amount * 2)}
"""
Call = tuple[str, dict[str, Any]]


@pytest.fixture(scope="module")
def node(shared_node: Node) -> Node:
    node = shared_node
    node.token = node.tenant("assisted", ("admin", "operator", "engineer", "analyst"))
    (file := node.source / "sale.csv").write_text(SALES)
    node.cli("load", str(file), "--search", "note")
    (pack := node.dir / "measures").mkdir()
    (pack / "metrics.yaml").write_text(METRICS)
    node.cli("pack", "load", str(pack), "--pin")
    return node


def ask(node: Node, *calls: Call, token: str = "", mode: str = "auto") -> list[Any]:
    """Makes the calls at once, and returns each answer or the text of its error."""
    env = {
        "LAKEWRIGHT_SERVER": f"http://{node.addresses()['admin']}",
        "LAKEWRIGHT_FLIGHT": f"http://{node.addresses()['flight']}",
        "LAKEWRIGHT_TOKEN": token or node.token,
    }

    async def session() -> list[Any]:
        server = StdioServerParameters(command=str(node.binary), args=["mcp"], env=env)
        async with Client(server, mode=mode) as client:
            assert all(
                tool.annotations.read_only_hint for tool in (await client.list_tools()).tools
            )
            return await asyncio.gather(*(client.call_tool(*call) for call in calls))

    return [
        r.content[0].text if r.is_error else r.structured_content for r in asyncio.run(session())
    ]


@pytest.mark.parametrize("mode", ["auto", "legacy"])
def test_each_answer_has_its_freshness_and_a_working_link(node: Node, mode: str) -> None:
    listed, values, compared, searched, traced, rows = answers = ask(
        node,
        ("list_metrics", {}),
        ("query_metrics", {"metrics": ["revenue"], "by": ["buyer", "month"], "limit": 2}),
        ("compare_periods", {"metric": "revenue", "to": "2025-02"}),
        ("search", {"query": "cheque"}),
        ("trace_figure", {"metric": "revenue", "key": ["buyer=Ada"], "limit": 1}),
        (
            "run_sql",
            {"sql": "WITH s AS (SELECT * FROM sale) SELECT id, NULL FROM s ORDER BY amount;"},
        ),
        mode=mode,
    )
    assert not [answer for answer in answers if isinstance(answer, str)]
    assert [metric["metric"] for metric in listed["metrics"]] == [
        "sales.revenue",
        "sales.shortfall",
    ]
    assert values["rows"] == [
        ["Bo", "2025-02-01", "45.00", "0"],
        ["Ada", "2025-02-01", "30.00", "0"],
    ]
    assert [group["contribution"] for group in compared["contributors"]] == ["-70.10", "5.00"]
    assert "paid by cheque" in searched["rows"][0]
    assert "first order" in traced["sources"][0]["origin"]["payload"]
    assert rows["rows"] == [[key, None] for key in "3241"]
    assert (values["truncated"], rows["truncated"]) == (True, False)
    assert all(answer["freshness"]["tables"][-1]["fresh_as_of"] for answer in answers[1:])

    handlers = urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor()
    browser = urllib.request.build_opener(*handlers)
    browser.open(node.json("console")["url"]).close()
    shown = ["revenue", "MEASURE(", "-70.10", "paid", "130.10", "ORDER BY amount"]
    for answer, text in zip(answers, shown, strict=True):
        with browser.open(answer["console_url"]) as page:
            assert text in html.unescape(page.read().decode())


def test_nothing_can_be_changed(node: Node) -> None:
    node.cli("sql", "CREATE VIEW kept AS SELECT 1 AS n")
    statements = [
        "DROP VIEW kept",
        "SELECT 1; DROP VIEW kept",
        "SELECT 1); DROP VIEW kept; (SELECT 1",
        "SELECT * INTO copied FROM sale",
        "DELETE FROM sale",
        "CREATE GROUP helpers",
        "SELECT pg_cancel_backend(0)",
    ]
    answers = ask(node, *(("run_sql", {"sql": sql}) for sql in statements))
    assert [answer for answer in answers if not isinstance(answer, str)] == []
    assert node.sql("SELECT count(*) FROM kept, sale") == [(4,)]


def test_answers_are_bounded_and_arguments_are_checked(node: Node) -> None:
    losses, many, wide, unknown, large = ask(
        node,
        ("query_metrics", {"metrics": ["shortfall"], "by": ["buyer"], "limit": 1}),
        ("run_sql", {"sql": "SELECT * FROM generate_series(1, 1000000)"}),
        ("run_sql", {"sql": "SELECT repeat('x', 50000) FROM sale a, sale b"}),
        ("query_metrics", {"metrics": ["revenue"], "filter": ["buyer = 'Bo'"]}),
        ("run_sql", {"sql": "SELECT 1", "limit": 1001}),
    )
    assert (losses["rows"], losses["truncated"]) == ([["Ada", "-80.20", "0"]], True)
    assert [(len(a["rows"]), a["truncated"]) for a in (many, wide)] == [(100, True), (5, True)]
    assert "no argument filter" in unknown and "between 1 and 1000" in large


def test_a_viewer_reads_only_what_is_granted(node: Node) -> None:
    node.cli("user", "create", "--email", "v@assisted.example", "--role", "viewer")
    token = node.json("token", "create", "--user", "v@assisted.example")["secret"]
    node.cli("sql", "CREATE VIEW counted AS SELECT count(*) AS n FROM sale")
    node.cli("sql", 'GRANT USAGE ON SCHEMA gold TO "v@assisted.example"')
    node.cli("sql", 'GRANT SELECT ON counted TO "v@assisted.example"')
    granted, *others = ask(
        node,
        ("run_sql", {"sql": "SELECT n FROM counted"}),
        ("run_sql", {"sql": "SELECT * FROM sale"}),
        ("search", {"query": "cheque", "index": "sale_text"}),
        ("compare_periods", {"metric": "revenue", "to": "2025-02"}),
        ("trace_figure", {"metric": "revenue"}),
        token=token,
    )
    assert granted["rows"] == [["4"]]
    assert [answer for answer in others if not isinstance(answer, str)] == []

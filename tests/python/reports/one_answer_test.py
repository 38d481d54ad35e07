"""The console, the CLI, gRPC and watches give the same figures and notes for one question."""

import io
import json
from collections.abc import Iterator
from dataclasses import dataclass
from decimal import Decimal

import duckdb
import openpyxl
import pyarrow as pa
import pytest
from admin_api.client import Api, message
from analysis_pages import find, ok, rows
from console_inbox import Inbox, receiving
from console_site import Site
from grpc import StatusCode
from lake import Node
from report_blocks import amount, blocks

from .shop import REVENUE, SALES, Shop

LATE = "9,2025-01-25,Bo,North,500.00\n"
JANUARY = "/metrics?metric=sales.revenue&by=month&range=2025-01"
CLOSED = "Revenue of January 2025 is shown as closed; it is now $640.10"


@dataclass
class Closed:
    """A shop that has received a sale of January after closing that month."""

    shop: Shop
    inbox: Inbox
    # A viewer who reads only the sales of the reseller North.
    limited: str


@pytest.fixture(scope="module")
def closed(lake: Node) -> Iterator[Closed]:
    shop = Shop(lake)
    shop.run("metric", "close", "2025-01", "--metric=revenue")
    shop.sales.write_text(SALES + LATE)
    shop.run("load", str(shop.sales), "--key=id")
    limited = shop.user("north", "viewer")
    user = f'"north@{shop.slug}.example"'
    shop.run(
        "sql",
        f"""GRANT USAGE ON SCHEMA metrics TO {user}; GRANT SELECT ON metrics.sales TO {user};
        ALTER TABLE sale ENABLE ROW LEVEL SECURITY;
        CREATE POLICY north ON sale TO {user} USING (reseller = 'North')""",
    )
    with receiving() as inbox:
        shop.run("webhook", "create", "team", inbox.url, "--kind=watch")
        yield Closed(shop, inbox, limited)


def january(shop: Shop, condition: str) -> str:
    query = f"SELECT sum(amount) FROM '{shop.sales}' WHERE month(sold_on) = 1 AND {condition}"
    [(total,)] = duckdb.sql(query).fetchall()
    return f"{total:.2f}"


def table(ipc: bytes) -> pa.Table:
    return pa.ipc.open_stream(ipc).read_all()


@pytest.mark.parametrize("has_row_rule", [False, True])
def test_every_client_gives_the_same_figure(closed: Closed, has_row_rule: bool) -> None:
    shop = closed.shop
    token = closed.limited if has_row_rule else shop.token
    total = january(shop, "reseller = 'North'" if has_row_rule else "id <> 9")
    notices = [] if has_row_rule else [CLOSED]

    def cli(*args: object) -> str:
        return str(shop.node.cli(*args, token=token).stdout)

    definition = {"title": "January", "period": "2025-01", "blocks": [REVENUE]}
    report = json.loads(cli("report", "save", shop.file(definition)))["id"]

    with Api(shop.node, token) as api:
        asked = message("AnswerQuestion", metrics=["revenue"], period="2025-01")
        first, *parts, last = api.start("AnswerQuestion", iter([asked]))
        [answer] = api.start("AnswerReport", iter([message("AnswerReport", id=report)]))
    assert (first.first_day, first.last_day) == ("2025-01-01", "2025-01-31")
    assert [str(table(part.rows)["revenue"][0]) for part in parts] == [total]
    assert list(last.notices) == notices and last.has_closed_totals != has_row_rule
    [block] = answer.blocks
    assert str(table(block.answer.rows)["revenue"][0]) == total
    assert list(block.answer.notices) == notices

    queried = shop.node.cli("metric", "query", "revenue", "--period=2025-01", token=token)
    assert f"{float(json.loads(queried.stdout)[0]['revenue']):.2f}" == total
    assert (CLOSED in queried.stderr) != has_row_rule
    shown = shop.blocks(report, token=token)["Revenue"]
    assert (shown["rows"], shown["notices"]) == ([[total]], notices)

    browser = Site(shop.node).http(token)
    explorer = ok(browser.get(JANUARY))
    page = ok(browser.get(f"/reports/{report}"))
    assert rows(explorer)[0][1] == amount(blocks(page)["Revenue"]) == f"${total}"
    assert (CLOSED in explorer) == (CLOSED in page) != has_row_rule

    file = shop.directory({}) / "january.xlsx"
    cli("report", "export", report, file)
    for content in (file.read_bytes(), browser.get(f"/reports/{report}/download").body):
        *_, figure = openpyxl.load_workbook(io.BytesIO(content))["Revenue"].values
        assert figure[1] == float(total)

    cli("report", "watch", report, "--figure=Revenue", "--above=100", "--webhook=team")
    assert closed.inbox.next() == [
        "January",
        f"Revenue (January 2025): ${total}, which is above $100.00",
        *(f"Note: Revenue: {notice}" for notice in notices),
    ]
    cli("report", "delete", report)
    with Api(shop.node, token) as api:
        assert api.refusal("GetWatch", id=report, figure="Revenue").code() == StatusCode.NOT_FOUND


def test_comparisons_and_margins_have_the_closed_total(closed: Closed) -> None:
    shop = closed.shop
    total = january(shop, "id <> 9")
    compared = shop.json("metric", "compare", "revenue", "--to=2025-01")
    assert (compared["before"], compared["after"], compared["change"]) == ("7.00", total, "133.10")
    groups = sum(Decimal(group["contribution"]) for group in compared["contributors"])
    assert (groups, compared["unattributed"]) == (Decimal("633.10"), "-500.00")
    assert CLOSED in compared["notices"]
    following = shop.json("metric", "compare", "revenue", "--to=2025-02")
    assert (following["before"], following["change"]) == (total, "-65.10")
    assert shop.json("metric", "compare", "revenue", "--to=2025-01", "--filter=buyer=Bo")[
        "after"
    ] == january(shop, "buyer = 'Bo'")

    browser = Site(shop.node).http(shop.token)
    page = ok(browser.get("/compare?metric=sales.revenue&to=2025-01"))
    assert find("<dd>.*?</dd>", page)[:3] == ["$7.00", f"${total}", "+$133.10"]
    assert "January 2025: +$133.10" in page and "+$633.10" not in page
    pivot = ok(browser.get(f"{JANUARY}&split=buyer"))
    cells = find("<td.*?</td>", pivot)
    assert cells[:4] == ["Jan 2025", "$540.00", "$100.10", f"${total}"]
    assert pivot.count(CLOSED) == 1

    report = shop.save({"title": "Digest", "period": "2025-01", "blocks": [REVENUE]})
    shop.run("report", "watch", report, "--webhook=team")
    digest = closed.inbox.next()
    shop.run("report", "delete", report)
    assert digest[2].endswith(f"+$133.10 (from $7.00 to ${total})")
    assert "  Unattributed: -$500.00" in digest and "".join(digest).count(CLOSED) == 1


def test_a_watched_figure_of_a_user_moves_to_another_tenant(closed: Closed) -> None:
    shop = closed.shop
    report = shop.save({"title": "Watched", "period": "2025-02", "blocks": [REVENUE]})
    shop.run("report", "watch", report, "--figure=Revenue", "--above=50", "--webhook=team")
    message = closed.inbox.next()
    files = {"questions.yaml": shop.export()["questions.yaml"]}
    assert report not in files["questions.yaml"]
    assert shop.apply(files, "--dry-run") == []
    shop.run("report", "delete", report)

    other = Shop(shop.node)
    other.run("webhook", "create", "team", closed.inbox.url, "--kind=watch")
    misspelt = {"questions.yaml": files["questions.yaml"].replace("figure: Revenue", "figure: X")}
    assert 'has no figure "X"' in other.refused(misspelt)
    assert len(other.apply(files)) == 2
    assert closed.inbox.next() == message
    assert other.apply(files, "--dry-run") == []
    other.run("report", "delete", "Watched")


def test_the_calls_are_refused_and_logged_as_queries_are(closed: Closed) -> None:
    shop = closed.shop
    with Api(shop.node, shop.user("stranger", "viewer")) as api:
        denied = StatusCode.PERMISSION_DENIED
        assert api.refusal("AnswerQuestion", metrics=["revenue"]).code() == denied
        assert api.refusal("ExportReport", id="shop").code() == denied
        draft = "{title: T, blocks: [{title: B, sql: SELECT * FROM silver.sale}]}"
        [block] = api("AnswerReport", definition=draft)["blocks"]
        assert block["outcome"] == "OUTCOME_FAILED" and "answer" not in block
    with Api(shop.node, shop.user("reader", "analyst")) as api:
        draft = "{title: T, blocks: [{title: B, sql: SELECT * FROM system.users}]}"
        assert api("AnswerReport", definition=draft)["blocks"][0]["outcome"] == "OUTCOME_FAILED"
        api("ExportReport", id="shop")
    logged = shop.json(
        "sql",
        "SELECT count(*) AS n FROM system.access_log WHERE kind = 'export' "
        "AND principal LIKE 'reader@%' AND 'silver.sale' = ANY(tables)",
    )
    assert logged[0]["n"] > 0


def test_a_long_answer_is_complete_and_a_cut_one_counts_all_omissions(closed: Closed) -> None:
    shop = closed.shop
    lines = "".join(f"{n},{n}\n" for n in range(20_000))
    shop.run("load", str(shop.directory({"tick.csv": "id,units\n" + lines}) / "tick.csv"))
    assert len(shop.json("metric", "query", "silver:tick.sum_of_units", "--by=id")) == 20_000
    with Api(shop.node, shop.token) as api:
        notes = api("AnswerQuestion", metrics=["revenue"], by=["buyer"], max_rows=1)
    assert notes["truncated"]
    assert [omission["rows"] for omission in notes["omissions"]] == [2]


def test_a_figure_of_a_pack_has_its_own_watch(closed: Closed) -> None:
    shop = closed.shop
    watch = ("report", "watch", "shop", "--webhook=team")
    unknown = shop.run(*watch, "--figure=Buyers", "--above=1", check=False)
    assert "available: Revenue, Orders" in unknown.stderr
    shop.run(*watch, "--figure=Orders", "--below=10")
    assert closed.inbox.next()[1] == "Orders: 9, which is below 10"
    assert shop.apply(shop.export(), "--dry-run") == []

    shop.sales.write_text(SALES + LATE + "10,2025-03-01,Ada,,1.00\n")
    shop.run("load", str(shop.sales), "--key=id")
    assert closed.inbox.next()[1] == "No figure is beyond a threshold any longer."
    with Api(shop.node, shop.token) as api:
        status = api("GetWatch", id="shop")
        assert status["figures"] == ["Orders"] and "watch" not in status
        shop.run("report", "watch", "shop", "--figure=Orders", "--stop")
        assert "figures" not in api("GetWatch", id="shop")

"""What the blocks of a pack's report answer, and which reports a pack may have."""

import duckdb
import pytest
from admin_api.client import Api
from mcp_test import ask

from .shop import METRICS, REPORT, Shop, single


def expected(shop: Shop, query: str) -> list[list[str | None]]:
    with duckdb.connect() as other:
        source = f"read_csv('{shop.sales}', types = {{'amount': 'DECIMAL(9, 2)'}})"
        rows = other.sql(f"WITH sale AS (FROM {source}) {query}").fetchall()
    return [[None if value is None else str(value) for value in row] for row in rows]


@pytest.mark.parametrize(
    ("flags", "period", "buyers"),
    [
        ([], "year(sold_on) = 2025", "true"),
        (["--period=2025-02"], "strftime(sold_on, '%Y-%m') = '2025-02'", "true"),
        (
            ["--period=none", "--filter=buyer=O'Neil", "--filter=buyer=Ada"],
            "true",
            "buyer IN ('Ada', 'O''Neil')",
        ),
    ],
)
def test_blocks_equal_duckdb(shop: Shop, flags: list[str], period: str, buyers: str) -> None:
    blocks, chosen = shop.blocks("shop", *flags), f"FROM sale WHERE {period} AND {buyers}"
    total = "sum(amount)"
    for title, query in {
        "Revenue": f"SELECT {total} {chosen}",
        "Orders": "SELECT count(*) FROM sale",
        "Resellers": f"SELECT reseller, {total} FROM sale WHERE {buyers} "
        "GROUP BY 1 ORDER BY 2 DESC",
        "Buyers": f"SELECT buyer, {total} {chosen} GROUP BY 1 "
        f"HAVING {total} IS DISTINCT FROM 0 ORDER BY 2",
        "Largest": f"SELECT amount, id {chosen} AND reseller IS NULL ORDER BY 1 DESC LIMIT 2",
        "Query": "SELECT id FROM sale ORDER BY 1 DESC LIMIT 3",
    }.items():
        assert blocks[title]["rows"] == expected(shop, query), title
    assert blocks["Query"]["truncated"] and not blocks["Buyers"]["truncated"]


def test_what_does_not_apply_is_stated(shop: Shop) -> None:
    blocks = shop.blocks("shop", "--filter=buyer=Di")
    for title in ("Orders", "Query"):
        assert blocks[title]["notices"] == ["Not limited to the period", "Not filtered by Buyer"]
    assert "Revenue omits 1 row without a price" in blocks["Revenue"]["notices"]
    assert blocks["Largest"]["notices"] == []
    assert blocks["Renewals"]["error"] == "this needs the pack aws-outlook, which is not pinned"
    assert shop.blocks("shop", "--period=2020")["Buyers"]["notices"] == []
    for flag, why in [
        ("--filter=reseller=North", "available: buyer"),
        ("--period=soon", "invalid period"),
        ("--block=Profit", "available: Revenue, Orders"),
    ]:
        assert why in shop.run("report", "show", "shop", flag, check=False).stderr


def test_a_ratio_without_zeros_has_no_notice_about_its_sql(shop: Shop) -> None:
    ratio = single("Ratio", metrics=["sales.average"], by=["buyer"], omit_zeros=True)
    block = shop.blocks(shop.save(ratio))["Only"]
    shop.run("report", "delete", "Ratio")
    assert block["rows"] == [["Ada", "65.05"], ["Bo", "42.5"], ["O'Neil", "7.0"], ["Di", None]]
    assert block["notices"] == ["Average omits 2 rows without a value"]


def test_presentation_changes_no_value(shop: Shop) -> None:
    def printed(*args: str) -> str:
        return str(shop.node.cli(*args, token=shop.token, as_json=False).stdout)

    show = ("report", "show", "shop", "--block=Resellers")
    assert "Direct" in printed(*show) and "$137.10" in printed(*show)
    assert printed("--output=csv", *show) == "reseller,revenue\n,137.10\nNorth,85.00\n"
    assert "Direct" not in printed("metric", "query", "turnover", "--by=reseller")
    with Api(shop.node, shop.token) as api:
        listed = api("ListMetrics", model="sales")
    (model,), (_, revenue, turnover) = listed["models"], listed["metrics"]
    assert (model["label"], model["customer_name"]) == ("Sales", "buyer")
    assert (revenue["default_by"], turnover["hidden"]) == (["buyer"], True)


def test_an_invalid_pack_is_refused_with_its_line(shop: Shop) -> None:
    head = "title: Bad\nblocks:\n  - {title: Fine, sql: SELECT 1}\n  - "
    faults = {
        "{title: A, metrics: [sales.revnue]}": "did you mean",
        "{title: A, metrics: [revenue], by: [region]}": "region is not a dimension",
        "{title: A, metrics: [revenue], order: [buyer]}": "there is no column buyer",
        "{title: A, metrics: [revenue], show: grid}": "requires two dimensions",
        "{title: A, metrics: [revenue], period: soon}": "invalid period",
        "{title: A, metrics: [order_count], period: 2025}": "time dimension",
        "{title: A, metrics: [revenue], colour: red}": "unknown field `colour`",
        "{title: A, metrics: [revenue], table: sale}": "exactly one of",
        "{title: A, sql: DELETE FROM sale}": "must be a query",
        "{title: A, sql: SELECT 1; SELECT 2}": "several statements",
        "{title: A, table: sale, where: ['true) OR (true']}": "unbalanced",
        "{title: A, table: sale, columns: [{name: id, link: customer}]}": "`key` of id",
    }
    files = {f"reports/bad{n}.yaml": head + block for n, block in enumerate(faults)}
    done = shop.run("pack", "load", str(shop.pack(dict(files))), "--pin", check=False)
    lines = (done.stdout + done.stderr).splitlines()
    for path, why in zip(files, faults.values(), strict=True):
        assert [line for line in lines if f"{path}:4" in line and why in line], (why, lines)

    for old, new, why in [
        ("name: order_count", "name: sold", 'block "Orders"'),
        ("default_by: [buyer]", "default_by: [region]", "no dimension region"),
        ("customer: {name: buyer}", "customer: {name: id}", "id is not a dimension"),
    ]:
        pack = shop.pack({"metrics.yaml": METRICS.replace(old, new), "reports/shop.yaml": REPORT})
        done = shop.run("pack", "load", str(pack), "--pin", check=False)
        assert why in done.stdout + done.stderr
    pack = shop.pack({"reports/shop.yaml": REPORT, "reports/notes.yaml": "owner: finance"})
    shop.run("pack", "load", str(pack))
    assert shop.titles() == ["Shop"]


def test_a_diff_names_the_reports_that_change(shop: Shop) -> None:
    pack = shop.pack({"reports/other.yaml": REPORT})
    changes = shop.json("pack", "diff", str(pack))["definitions"]
    assert [(change["kind"], change["name"], change["action"]) for change in changes] == [
        ("report", "shop", "remove"),
        ("report", "other", "create"),
    ]


def test_a_viewer_and_their_assistant_read_only_what_is_granted(shop: Shop) -> None:
    viewer, name = shop.user("viewer", "viewer"), f'"viewer@{shop.slug}.example"'
    assert shop.titles(viewer) == []
    shop.run(
        "sql", f"GRANT USAGE ON SCHEMA metrics TO {name}; GRANT SELECT ON metrics.orders TO {name}"
    )
    assert shop.titles(viewer) == ["Shop"]
    listed, read = ask(
        shop.node, ("list_reports", {}), ("read_report", {"report": "shop"}), token=viewer
    )
    assert [report["filters"] for report in listed["reports"]] == [["buyer"]]
    assert [(b["title"], b["rows"]) for b in read["blocks"] if not b["error"]] == [
        ("Orders", [["8"]])
    ]
    assert all("access" in b["error"] for b in read["blocks"] if b["title"] != "Orders")
    secret = shop.file(single("Mine", metrics=["revenue"]))
    assert shop.node.cli("report", "save", secret, token=viewer, check=False).returncode

"""Tables, SQL, tracing, lineage and search in the console."""

import csv
import io
import json

import pytest
from analysis_pages import click, find, marks, ok, plotted, records, rows, run, traced_value
from console_site import PAYLOAD, Client, Site, Visit
from playwright.sync_api import expect

SALES = [
    '1,"north, east",10.50,a',
    '2,"north, east",20.25,b',
    "3,south,10.50,a",
    "4,,12345678901234567.89,b",
]
SHOPS = [
    json.dumps({"id": "a", "title": PAYLOAD, "about": f"Refunds take a week {PAYLOAD}"}),
    json.dumps({"id": "b", "title": "b", "about": "Delivery is free"}),
]


@pytest.fixture(scope="module")
def token(site: Site, tmp_path_factory: pytest.TempPathFactory) -> str:
    token, folder = site.tenant("analysis"), tmp_path_factory.mktemp("analysis")
    (folder / "sales.csv").write_text("\n".join(["id,Sales Region,amount,shop", *SALES, ""]))
    (folder / "shops.jsonl").write_text("\n".join([*SHOPS, ""]))
    site.cli(token, "load", str(folder / "sales.csv"), "--key", "id")
    site.cli(token, "load", str(folder / "shops.jsonl"), "--key", "id", "--search", "about")
    totals = "SELECT sales_region, sum(amount) AS total FROM sales GROUP BY 1"
    site.cli(token, "sql", f"CREATE MATERIALIZED VIEW totals AS {totals}")
    site.cli(token, "sql", "CREATE VIEW small AS SELECT id FROM sales WHERE amount < 11")
    return token


@pytest.fixture(scope="module")
def client(site: Site, token: str) -> Client:
    return site.http(token)


def test_tables_show_freshness_and_quality(client: Client) -> None:
    [line] = find("<tr>\\s*<td>.*?</tr>", ok(client.get("/tables?layer=silver&q=SALES")))
    assert "silver.sales" in line and "100% valid" in line
    assert "Fresh as of" in ok(client.get("/tables"))
    assert find('<td class="num">.*?</td>', ok(client.get("/tables/silver.sales?tab=quality"))) == [
        "4",
        "4",
        "0",
        "0",
    ]
    assert client.get("/tables/silver.absent").status == 404


def test_every_listed_table_has_a_preview(client: Client) -> None:
    listed = ok(client.get("/tables")) + ok(client.get("/tables?layer=views"))
    links = find('href="(/tables/.*?)"', listed)
    assert {"/tables/gold.small", "/tables/gold.totals", "/tables/platinum.shops_text"} < set(links)
    for link in links:
        page = ok(client.get(link))
        assert rows(page), link
        if "bronze." not in link:
            assert records(ok(click(client, page, 0, 0))), link


def test_a_table_cell_leads_to_its_bytes(client: Client) -> None:
    page = ok(client.get("/tables/silver.sales"))
    ids = [row[0] for row in rows(page)]
    region = ok(click(client, page, ids.index("2"), 1))
    assert (records(region), marks(region)) == ([SALES[1]], ['"north, east"'])
    assert traced_value(ok(click(client, page, ids.index("4"), 2))) == "12345678901234567.89"
    assert '"title": <mark>' in ok(
        client.get("/explain?table=silver.shops&key=b&column=title")
    ).replace("&#34;", '"')


@pytest.mark.parametrize(
    ("sql", "expected", "marked"),
    [
        ("SELECT amount * 2, id FROM sales ORDER BY id OFFSET 2", [SALES[2]], ["10.50"]),
        (
            "SELECT sum(amount), sales_region FROM sales GROUP BY 2 ORDER BY 2",
            SALES[:2],
            ["10.50", "20.25"],
        ),
        ("SELECT count(*), sales_region FROM sales GROUP BY 2 ORDER BY 2 DESC", [SALES[3]], []),
        ("SELECT count(*) FROM sales WHERE id > 9", [], []),
        (
            "SELECT h.id, s.id FROM sales s JOIN shops h ON h.id = shop WHERE s.id = 2",
            [SALES[1], SHOPS[1]],
            ['"b"'],
        ),
        ("SELECT total FROM totals WHERE sales_region = 'south'", [SALES[2]], []),
        ("SELECT DISTINCT shop FROM sales ORDER BY 1", [SALES[0], SALES[2]], ["a", "a"]),
        (
            "SELECT shop FROM sales WHERE id = 3 UNION ALL SELECT 'z' FROM shops ORDER BY 1",
            [SALES[2]],
            ["a"],
        ),
        (
            "SET require_quality = 1; SELECT id, 'a\r\nb' FROM small ORDER BY 1 -- x",
            [SALES[0]],
            ["1"],
        ),
        ("SELECT id FROM search('shops_text', 'delivery')", [SHOPS[1]], []),
    ],
)
def test_a_query_cell_leads_to_its_records(
    client: Client, sql: str, expected: list[str], marked: list[str]
) -> None:
    page = run(client, sql)
    trace = ok(click(client, page, 0, 0))
    assert (records(trace), marks(trace)) == (expected, marked)
    assert traced_value(trace) == rows(page)[0][0]
    assert "do not distinguish" not in trace


@pytest.mark.parametrize(
    "sql",
    [
        "SELECT amount FROM sales ORDER BY id LIMIT 1",
        "SELECT avg(id::float) FROM sales GROUP BY shop",
    ],
)
def test_an_ambiguous_trace_says_so(client: Client, sql: str) -> None:
    assert "do not distinguish" in ok(click(client, run(client, sql), 0, 0))


def test_a_query_trace_ranks_its_rows_and_counts_the_others(site: Site) -> None:
    token, file = site.tenant("analysis-ranks"), site.node.dir / "moves.csv"
    amounts = dict.fromkeys(range(1500), 1) | {1400: -70}
    file.write_text("id,amount\n" + "".join(f"{at},{n}\n" for at, n in amounts.items()))
    site.cli(token, "load", file, "--key", "id")
    client = site.http(token)
    halves = (
        "SELECT amount FROM moves WHERE id < 40 UNION ALL SELECT amount FROM moves WHERE id >= 1400"
    )
    for sql, others in [
        ("SELECT sum(amount) FROM moves WHERE id >= 1400", "Other: 75 rows"),
        ("SELECT sum(amount) FROM moves", "Other: 1,475 rows"),
        (
            "SELECT sum(n) FROM (SELECT id, amount AS n FROM moves) AS t WHERE id >= 0",
            "Other: 1,475 rows",
        ),
        ("SELECT count(*) FROM moves", "Other: 1,475 rows"),
        (f"SELECT sum(amount) FROM ({halves}) AS t", "Other: 115 rows"),
        ("SELECT sum(b.amount) FROM moves a JOIN moves b USING (id)", "at least 975"),
    ]:
        trace = ok(click(client, run(client, sql), 0, 0))
        assert others in trace and len(records(trace)) == 25, sql
        assert "count(" in sql or find("<summary>.*?</summary>", trace)[0] == "silver.moves 1400", (
            sql
        )


def test_cells_that_cannot_be_traced(client: Client) -> None:
    assert (
        "no longer returns this row"
        in click(client, run(client, "SELECT id, random() FROM sales"), 0, 0).text
    )
    for sql in [
        "SELECT 1",
        "EXPLAIN SELECT id FROM sales",
        "SET TIME ZONE 2; SELECT id FROM sales",
    ]:
        page = run(client, sql)
        assert rows(page) and 'name="cell"' not in page
    assert client.post("/explain", {"q": "SELECT 1", "cell": "x"}).status == 400


def test_statements_share_a_session_for_one_run(client: Client) -> None:
    assert rows(run(client, "SET TIME ZONE 'Asia/Tokyo'; /* é; */ SHOW timezone;;")) == [
        ["Asia/Tokyo"]
    ]
    assert rows(run(client, "SHOW timezone")) == [["UTC"]]
    assert rows(run(client, "SELECT 'é;', $$;$$, '', NULL; -- end")) == [["é;", ";", "", "NULL"]]
    for sql, message in [("SELECT absent; SELECT 1", "statement 1"), (";", "enter a statement")]:
        assert message in find('role="alert">(.*?)</p>', run(client, sql))[0]


def test_a_link_never_runs_a_statement(client: Client) -> None:
    assert "DROP VIEW small</textarea>" in ok(client.get("/sql?q=DROP+VIEW+small"))
    assert len(rows(run(client, "SELECT * FROM small"))) == 2


def test_the_download_has_the_rows_that_the_page_omits(client: Client) -> None:
    sql = "SELECT n, '=a,\"b' AS t FROM generate_series(1, 20000) AS s(n) ORDER BY n"
    page = run(client, sql)
    assert "First 1,000 rows" in page and len(rows(page)) == 1000
    for kind, first, text in [("", "\ufeffn", "'=a,\"b"), ("exact", "n", '=a,"b')]:
        records = csv.reader(io.StringIO(ok(client.post("/sql/csv", {"q": sql, "format": kind}))))
        assert list(records) == [[first, "t"], *([str(n), text] for n in range(1, 20001))]
    assert ok(client.post("/sql/csv", {"q": "SELECT id FROM sales WHERE id < 0"})) == "\ufeffid\n"
    assert client.post("/sql/csv", {"q": "SELECT 1 / (id - id) FROM sales"}).status == 400


def test_charts_have_the_exact_values(client: Client) -> None:
    bars = run(client, "SELECT * FROM (VALUES ('a', -1.25), (NULL, 3.75), ('', NULL)) AS t(k, v)")
    assert plotted(bars) == ["a, v: -1.25", "NULL, v: 3.75", "(empty), v: NULL"]
    days = "SELECT make_date(2026, 1, n::int), nullif(n, 3) AS v FROM generate_series(1, 5) AS s(n)"
    [path] = find('preserveAspectRatio="none"><path d="(.*?)"', run(client, days))
    assert path.count("M") == 2
    many = "SELECT n, 'NaN'::float FROM generate_series(1, 50) AS s(n)"
    page = run(client, many, "bar")
    assert "Other (49)" in page and "NaN%" not in page
    assert not plotted(run(client, days, "none"))
    assert not plotted(run(client, "SELECT NULL::text AS label, amount FROM sales"))


def test_a_chart_ranks_all_rows_before_it_combines_the_rest(client: Client) -> None:
    amount = "CASE n WHEN 1500 THEN -700 ELSE 0.1 END AS v FROM generate_series(1, 1500) AS s(n)"
    bars = plotted(run(client, f"SELECT 'k' || n, {amount} ORDER BY n", "bar"))
    assert (len(bars), bars[0], bars[-1]) == (16, "k1500, v: -700.0", "Other (1485), v: 148.5")
    split = "SELECT DATE '2026-01-01', 's' || n, n FROM generate_series(1, 9) AS s(n)"
    series = [title.partition(", ")[2] for title in plotted(run(client, split))]
    assert series == [*(f"s{n}: {n}" for n in range(9, 4, -1)), "Other (4): 10"]


def test_lineage_follows_the_requested_steps(client: Client) -> None:
    def drawn(query: str) -> list[str]:
        page = ok(client.get(f"/lineage?{query}"))
        assert set(find('<a class="layer .*?</a>', page)) < set(plotted(page))
        return ["connector" if name.startswith("connector.") else name for name in plotted(page)]

    assert drawn("table=gold.totals") == ["silver.sales", "gold.totals"]
    assert drawn("table=totals&depth=2") == ["connector", "silver.sales", "gold.totals"]
    assert drawn("table=silver.shops") == ["connector", "silver.shops", "platinum.shops_text"]
    assert drawn("table=gold.small") == ["silver.sales", "gold.small"]
    assert client.get("/lineage?table=absent").status == 404


def test_search_leads_to_the_record(client: Client) -> None:
    page = ok(client.get("/search?q=refund"))
    assert marks(page) == ["Refunds"], page
    assert PAYLOAD not in page
    assert records(ok(client.get(find('<h3><a href="(.*?)"', page)[0]))) == [SHOPS[0]]
    assert "No matches" in ok(client.get("/search?q=o%27clock%5C"))


def test_roles_and_tenants(site: Site, client: Client) -> None:
    result, cell = run(client, "SELECT id FROM sales"), "/explain?table=silver.sales&key=3"
    for role, lineage in [("operator", 200), ("admin", 403)]:
        viewer = site.http(site.user("analysis", role))
        page = ok(viewer.get("/tables/silver.sales"))
        assert "sales_region" in page and "south" not in page
        assert {viewer.get(path).status for path in ["/sql", "/sql/schema", "/search", cell]} == {
            403
        }
        assert viewer.post("/sql/csv", {"q": "SELECT 1"}).status == 403
        assert click(viewer, result, 0, 0).status == 403
        assert viewer.get("/lineage").status == lineage
    analyst = site.http(site.user("analysis", "analyst"))
    assert analyst.post("/tables/gold.totals/rebuild", {}).status == 403
    assert "Rebuilt the mart with 3 rows" in ok(client.post("/tables/gold.totals/rebuild", {}))

    other = site.http(site.tenant("analysis-empty"))
    assert other.get(cell).status == 404
    assert click(other, result, 0, 0).status == 400
    for path in ["/tables", "/metrics", "/lineage", "/search"]:
        assert " yet</h2>" in ok(other.get(path))
    assert "Pipeline funnel" not in ok(other.get("/"))


def test_the_editor_by_keyboard(visit: Visit, token: str) -> None:
    page = visit(token)
    page.goto("/sql")
    page.locator("#schema summary").first.wait_for()
    editor = page.get_by_role("textbox", name="SQL")
    for text in ["SELECT id, title, 1 AS n FROM sho", " s ORDER BY s.ab"]:
        editor.press_sequentially(text)
        editor.press("Tab")
    sql = "SELECT id, title, 1 AS n FROM silver.shops s ORDER BY s.about"
    expect(editor).to_have_value(sql)
    expect(page.locator(".editor .sql-keyword")).to_have_text(
        ["SELECT", "AS", "FROM", "ORDER", "BY"]
    )
    editor.press("Control+Enter")
    page.locator(".cells button").first.focus()
    expect(page.locator(".statement")).to_have_text(sql)
    expect(page.locator(".passport summary")).to_contain_text("100% valid")
    for key in ["ArrowDown", "ArrowRight", "Enter"]:
        page.keyboard.press(key)
    assert page.locator("dialog mark").text_content() == json.dumps(PAYLOAD)
    page.keyboard.press("Escape")
    expect(page.locator(".cells button:focus")).to_have_text(PAYLOAD)
    page.goto("/metrics")
    page.goto("/sql")
    expect(editor).to_have_value(sql)

"""The report of a change, and a viewer who compares, traces and closes."""

import json

import pytest
from access_company import Company, outcome
from console_site import Site

FILES = {
    "entities.yaml": """pack: shop
entities:
  - name: Sale
    table: sale
    streams: [sale]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: sold_on, type: date, from: $.day}
      - {name: buyer, type: string, from: $.buyer, pii: true}
      - {name: seller, type: string, from: $.seller}
      - {name: amount, type: int64, from: $.amount}
""",
    "metrics.yaml": """models:
  - {name: sales, table: sale, time: sold_on, dimensions: [buyer]}
  - {name: payroll, table: sale, time: sold_on, dimensions: [seller]}
metrics:
  - {name: total, model: sales, expression: SUM(amount)}
  - {name: bonus, model: payroll, expression: SUM(amount * 3)}
""",
}
IN_FULL = "SELECT, UNMASK, BYPASSRLS"


class Shop(Company):
    def __init__(self, site: Site) -> None:
        super().__init__(site, "duties")
        (pack := self.directory / "pack").mkdir()
        for name, text in FILES.items():
            (pack / name).write_text(text)
        self.cli("pack", "load", pack, "--pin")
        self.sell(1, "2026-01-05", "rep", 10)
        self.start = self.owner.execute("SELECT now()").fetchone()[0].isoformat()
        self.sell(2, "2026-02-05", "other", 700)
        self.change("GRANT USAGE ON SCHEMA silver, gold, metrics TO PUBLIC")

    def sell(self, number: int, day: str, seller: str, amount: int) -> None:
        sale = {"id": number, "day": day, "seller": f"{seller}@x.example", "amount": amount}
        self.ingest("sale", sale | {"buyer": "Alder", "remark": "only-in-the-record"})

    def change(self, sql: str) -> list[str]:
        notices: list[str] = []
        with self.connect(self.token) as connection:
            connection.add_notice_handler(lambda notice: notices.append(notice.message_primary))
            connection.execute(sql)
        return notices

    def says(self, token: str, *command: str) -> str:
        done = self.node.cli(*command, token=token, check=False)
        return done.stdout + done.stderr


@pytest.fixture(scope="module")
def shop(site: Site) -> Shop:
    return Shop(site)


def test_a_change_reports_who_gains_and_loses_what(shop: Shop) -> None:
    shop.load("quota", "id,amount\n1,5\n2,6\n")
    shop.owner.execute("CREATE TABLE quotas AS SELECT count(*) AS n FROM quota")
    token, who = shop.viewer("fay"), "group books, fay@x.example"
    assert shop.change('CREATE GROUP books WITH USER "fay@x.example"') == [
        "fay@x.example: gains membership of books"
    ]
    assert shop.change("GRANT SELECT ON quota, quotas, sale TO books") == [
        f"{who}: gains gold.quotas, silver.quota",
        f"{who}: gains silver.sale (masked: buyer)",
    ]
    assert shop.change("GRANT SELECT ON quota TO books") == []
    assert shop.change("GRANT UNMASK ON sale TO books") == [f"{who}: gains buyer in silver.sale"]

    sql = "ALTER TABLE quota ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON quota USING (id = 1)"
    mart, table = shop.cli("access", "check", sql)["effects"]
    assert mart.startswith(f"{who}: loses gold.quotas") and "BYPASSRLS" in mart
    assert table == f"{who}: loses rows of silver.quota (p ON silver.quota USING (id = 1))"
    with shop.connect(token) as fay:
        assert outcome(fay, "SELECT n FROM quotas") == [(2,)]
        assert mart in shop.node.cli("sql", sql, token=shop.token, as_json=False).stderr
        assert outcome(fay, "SELECT n FROM quotas") == "denied"
    sql = "CREATE POLICY whole ON quota USING (true); CREATE POLICY q ON quota USING (id = 2)"
    assert "policy q of silver.quota does not limit" in str(shop.cli("access", "check", sql))
    masking = shop.change("ALTER TABLE quota ALTER COLUMN amount SET MASK")
    assert masking == [f"{who}: loses amount in silver.quota"]
    script = 'REVOKE books FROM "fay@x.example"; DROP GROUP books'
    page = shop.site.http(shop.token).post("/sql", {"q": script})
    assert "fay@x.example: loses silver.quota, silver.sale" in page.text


def test_a_comparison_applies_policies_and_shows_masks_as_hidden(shop: Shop) -> None:
    token, to = shop.viewer("rep"), 'TO "rep@x.example"'
    shop.change(
        f"GRANT SELECT, COMPARE ON metrics.sales {to}; GRANT SELECT ON metrics.payroll {to};"
        "ALTER TABLE sale ENABLE ROW LEVEL SECURITY;"
        f"CREATE POLICY own ON sale {to} USING (seller = current_user)"
    )
    comparison = shop.node.json("metric", "compare", "total", "--to=2026-02", token=token)
    assert float(comparison["change"]) == -10 and "Alder" not in str(comparison)
    assert "requires COMPARE" in shop.says(token, "metric", "compare", "bonus", "--to=2026-02")
    client = shop.site.http(token)
    for link in ("/compare?metric=sales.total", "/metrics?metric=sales.total&by=buyer&pick=buyer"):
        page = client.get(link).text
        assert "(hidden)" in page and ">NULL<" not in page and "/explain?" not in page, link
    sql = "SELECT upper(buyer) AS who, NULL::text AS nothing FROM metrics.sales GROUP BY buyer"
    page = client.post("/sql", {"q": sql}).text
    assert page.index(">(hidden)<") < page.index(">NULL<")
    shop.change("DROP POLICY own ON sale; ALTER TABLE sale DISABLE ROW LEVEL SECURITY")


def test_a_trace_shows_only_the_records_of_granted_tables(shop: Shop) -> None:
    token, to = shop.viewer("tracer"), 'TO "tracer@x.example"'
    cell, why = ["explain", "cell", "metrics.sales", "total"], ["metric", "why", "total"]
    why += ["--since", shop.start]
    shop.change(f"GRANT SELECT, TRACE ON metrics.sales, sale {to}")
    assert all(
        "requires UNMASK, BYPASSRLS" in shop.says(token, *command) for command in (cell, why)
    )

    shop.change(f"GRANT {IN_FULL} ON metrics.sales {to}")
    output = shop.says(token, *cell)
    assert "hidden from you: silver.sale" in output and "only-in-the-record" not in output
    output = shop.says(token, *why, "--where", "buyer = 'Alder'")
    assert float(json.loads(output)["change"]) == 700 and "silver.sale" not in output
    assert "subquery" in shop.says(token, *why, "--where", "buyer IN (SELECT buyer FROM sale)")
    assert "permission denied" in shop.says(token, "explain", "row", "sale", "1")
    assert "permission denied" in shop.says(token, "explain", "cell", "metrics.payroll", "bonus")
    client, query = shop.site.http(token), {"q": "SELECT amount FROM sale WHERE id = 2"}
    position = shop.site.http(shop.token).post("/sql", query).text.split('"cell" value="')[1]
    query["cell"] = position.split('"')[0]
    assert client.post("/explain", query).status == 403

    shop.change(f"GRANT {IN_FULL} ON sale {to}")
    assert "only-in-the-record" in shop.says(token, *cell)
    assert "silver.sale" in shop.says(token, *why)
    assert "only-in-the-record" in client.post("/explain", query).text


def test_a_viewer_closes_and_reads_only_granted_figures(shop: Shop) -> None:
    token = shop.viewer("closer")
    shop.change(f'GRANT {IN_FULL}, CLOSE ON metrics.sales TO "closer@x.example"')
    assert "bonus" in str(shop.cli("metric", "close", "2026-01"))
    assert "permission denied" in shop.says(token, "metric", "close", "2026-02", "--metric=bonus")
    for command in (["closed", "2026-01"], ["close", "2026-02"]):
        output = shop.says(token, "metric", *command)
        assert "sales.total" in output and "bonus" not in output
    assert "or an engineer" in shop.says(token, "metric", "close", "2026-01", "--again")


def test_a_preset_shares_no_own_table_and_adopts_no_group_unasked(shop: Shop) -> None:
    shop.load("subscription", "id,price\n1,5\n")
    shop.change("CREATE GROUP finance")
    invite = ["user", "invite", "new@x.example", "--preset=finance"]
    assert "--restore" in shop.says(shop.token, *invite)
    assert "shares nothing" in str(shop.cli("access", "preset", "finance", "--restore"))
    shop.cli(*invite)
    rules = [rule for rule in shop.cli("access", "list")["statements"] if "finance" in rule]
    assert rules == ["CREATE GROUP finance", 'GRANT finance TO "new@x.example"']

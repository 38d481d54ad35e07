"""A saved item never reads the table or column that takes the name of a renamed one."""

from collections.abc import Iterator
from typing import Any
from urllib.parse import urlencode

import psycopg
import pytest
import yaml
from admin_api.client import Api
from console_inbox import receiving
from console_site import Site

from .shop import Shop

ENTITIES = """pack: depot
entities:
  - name: Part
    table: parts
    streams: [parts]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: n, type: int64, from: $.n}
"""


class Colleague:
    """An analyst whose items are private."""

    def __init__(self, shop: Shop, api: Api) -> None:
        self.shop = shop
        self.api = api

    def restart_node(self) -> None:
        self.shop.node.kill()
        self.shop.node.start()
        self.api.channel.close()
        self.api.channel = Api(self.shop.node).channel

    def save(self, name: str, sql: str, **fields: Any) -> str:
        address = "/sql?" + urlencode({"q": sql})
        return str(self.api("SaveBookmark", name=name, address=address, **fields)["id"])

    def problem(self, item: str) -> str:
        return str(self.api("GetBookmark", id=item).get("problem", ""))

    def save_report(self, **queries: str) -> str:
        blocks = [{"title": title, "show": "figure", "sql": sql} for title, sql in queries.items()]
        definition = yaml.safe_dump({"title": "Secret", "blocks": blocks})
        return str(self.api("SaveReport", definition=definition, replace=True)["id"])

    def gaps(self, report: str) -> list[str]:
        blocks = self.api("AnswerReport", id=report)["blocks"]
        return [block.get("gap", {}).get("message", "") for block in blocks]


@pytest.fixture
def colleague(shop: Shop) -> Iterator[Colleague]:
    address = f"analyst@{shop.slug}.example"
    shop.node.cli("user", "create", "--email", address, "--role", "analyst")
    with Api(shop.node, shop.node.json("token", "create", "--user", address)["secret"]) as api:
        yield Colleague(shop, api)


def test_private_items_fail_until_they_use_the_new_name(shop: Shop, colleague: Colleague) -> None:
    moved = "silver.parts is now silver.stock"
    shop.load("parts.csv", "id,n / 11,1 / 25,2")
    total = "SELECT sum(n) AS n FROM parts"
    query = colleague.save("Secret query", total)
    address = "/metrics?" + urlencode({"metric": "silver:parts.sum_of_n"})
    question = colleague.api("SaveBookmark", name="Secret question", address=address)["id"]
    report = colleague.save_report(Total=total, One="SELECT 1 AS parts")

    assert "Secret" not in str(shop.alter("rename", "parts", "stock"))
    shop.node.cli("sql", "CREATE TABLE parts AS SELECT 700 AS n")
    with receiving() as inbox:
        shop.node.cli("webhook", "create", "team", inbox.url, "--kind=watch")
        for item, figure in ((query, ""), (report, "Total")):
            watch = {"webhook": "team", "above": "100"}
            colleague.api.refusal("SetWatch", id=item, figure=figure, watch=watch)
    colleague.restart_node()
    assert moved in colleague.problem(query) and moved in colleague.problem(question)
    page = Site(shop.node).http(colleague.api.token).get(f"/saved/{query}/result")
    assert page.status == 409 and moved in page.text

    # Only a change of the query itself ends the failure.
    colleague.save("Secret query", total, replace=True, pinned=True)
    colleague.save_report(Total=total, Two="SELECT 2 AS parts")
    assert moved in colleague.problem(query)
    assert [moved in gap for gap in colleague.gaps(report)] == [True, False]
    colleague.save("Secret query", total.replace("parts", "stock"), replace=True)
    colleague.save_report(Total=total.replace("parts", "stock"))
    assert not colleague.problem(query) and colleague.gaps(report) == [""]
    assert not colleague.problem(colleague.save("New", total))


def test_a_watch_does_not_send_the_figures_of_another_table(
    shop: Shop, colleague: Colleague
) -> None:
    shop.node.cli("sql", "CREATE TABLE parts AS SELECT 1 AS n")
    shop.node.cli("sql", "CREATE TABLE tools AS SELECT 700 AS n")
    query = colleague.save("Total", "SELECT sum(n) AS n FROM parts")
    with receiving() as inbox:
        shop.node.cli("webhook", "create", "team", inbox.url, "--kind=watch")
        colleague.api("SetWatch", id=query, watch={"webhook": "team", "above": "100"})
        with psycopg.connect(**shop.node.postgres()) as connection:
            connection.execute("ALTER TABLE parts RENAME TO stock")
            connection.execute("ALTER TABLE tools RENAME TO parts")
        assert "can no longer be answered" in " ".join(inbox.next())
    assert "gold.parts is now gold.stock" in colleague.problem(query)
    # With the drop, the table has been replaced.
    shop.node.cli("sql", "DROP TABLE stock")
    assert not colleague.problem(query)


@pytest.mark.parametrize("schema", ["silver", "gold"])
def test_items_follow_columns_through_several_renames(
    shop: Shop, colleague: Colleague, schema: str
) -> None:
    if schema == "silver":
        shop.load("parts.csv", "id,n,kg / 11,1,5 / 25,2,6")
    else:
        shop.node.cli("sql", "CREATE TABLE parts AS SELECT 11 AS id, 1 AS n, 5 AS kg")
    counts = colleague.save("Counts", "SELECT n FROM parts")
    rows = colleague.save("Rows", "SELECT count(*) AS n FROM parts ORDER BY n")

    def alter(*changes: str) -> None:
        for change in changes:
            shop.node.cli("sql", f"ALTER TABLE {change}")

    alter("parts RENAME TO stock", "stock RENAME n TO pieces", "stock RENAME kg TO n")
    alter("stock RENAME TO parts")
    assert f"{schema}.parts.n is now {schema}.parts.pieces;" in colleague.problem(counts)
    assert not colleague.problem(rows)
    alter("parts RENAME n TO kg", "parts RENAME pieces TO n")
    assert not colleague.problem(counts)


def test_apply_checks_reports_and_marks_saved_items(shop: Shop, colleague: Colleague) -> None:
    def apply(entities: str, sql: str) -> str:
        report = {"title": "Depot", "blocks": [{"title": "Total", "show": "figure", "sql": sql}]}
        shop.write("files/packs/depot/entities.yaml", entities)
        shop.write("files/packs/depot/reports/depot.yaml", yaml.safe_dump(report))
        done = shop.node.cli("apply", str(shop.directory / "files"), check=False)
        return f"{done.returncode} {done.stdout} {done.stderr}"

    total = "SELECT sum(n) AS total FROM parts"
    assert apply(ENTITIES, total).startswith("0")
    shop.feed("parts", "id,n / a,1")
    private = colleague.save("Secret", total)
    renamed = ENTITIES.replace("table: parts", "table: stock\n    renamed_from: parts")
    renamed = renamed.replace("name: n,", "name: pieces, renamed_from: n,")
    for sql in (total, total.replace("parts", "stock")):
        assert "report depot of pack depot: silver." in apply(renamed, sql)

    with Api(shop.node) as api:
        api("SaveBookmark", name="Mine", address="/sql?" + urlencode({"q": total}))
    outcome = apply(renamed, "SELECT sum(pieces) AS total FROM stock")
    assert outcome.startswith("0") and "until they are changed: 1" in outcome, outcome
    problem = colleague.problem(private)
    assert "silver.parts is now silver.stock" in problem and "silver.stock.pieces" in problem
    assert apply(ENTITIES, total).startswith("0") and not colleague.problem(private)

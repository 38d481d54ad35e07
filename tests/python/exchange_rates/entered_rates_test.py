"""Rates that are entered or uploaded, and the amounts that have none."""

from collections.abc import Iterator

import pytest
from console.console_site import Site
from exchange_office import Office
from lake import Node


@pytest.fixture(scope="module")
def office(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Office]:
    with Node(tmp_path_factory.mktemp("office"), ["network.ecb_url="]) as node:
        yield Office(node)


def lacking(office: Office, token: str | None = None) -> str | None:
    """Returns a currency for lack of whose rate the total is unknown."""
    query = "SELECT MEASURE(total), MEASURE(total__lacks_rate) FROM metrics.sold"
    [(total, currency)] = office.node.sql(query, token)
    assert (total is None) == (currency is not None)
    return currency


def test_an_amount_stays_in_its_currency_until_it_has_a_rate(office: Office) -> None:
    assert office.totals() == {"USD": 10, "EUR": 300, "GBP": 1000}
    assert office.totals("shop = 'a' AND month = '2026-01-01'") == {"USD": 10, "EUR": 100}
    assert lacking(office) == "EUR"
    assert not office.submit("", " eur", "2026-02-01", "1.5")
    assert office.totals() == {"USD": 310, "EUR": 100, "GBP": 1000}
    assert not office.upload(
        "\ufeffDate;Currency;Rate\r\n2026-01-01;EUR;1,1\r\n;;\r\n2026-01-01;GBP;2"
    )
    office.pin()
    assert office.totals() == {"USD": 2420}
    assert not lacking(office)
    assert "1 EUR = 1.5 USD" in office.console().get("/rates").text
    assert not office.submit("remove", "EUR", "2026-02-01") + office.submit("remove", "GBP")
    assert office.totals() == {"USD": 340, "GBP": 1000}
    assert not office.submit("remove", "EUR") and not office.rates("EUR")


@pytest.mark.parametrize(
    ("line", "why"),
    [
        ("Euro,2026-01-01,1", 'line 3: "Euro" is not a currency'),
        ("EUT,2026-01-01,1", "EUT is not the code of a currency"),
        ("EUR,01-02-26,1", "is not a date"),
        ("EUR,2026-01-01,0", "is not a rate"),
        ('EUR,2026-01-01,"1,100"', "is not a rate"),
        ("EUR,2026-01-01,1,1", "cannot be read"),
        ("CHF,2026-01-01,3", "two different rates"),
        ("USD,2026-01-01,2", "always 1"),
    ],
)
def test_a_file_with_an_error_changes_nothing(office: Office, line: str, why: str) -> None:
    assert why in office.upload(f"currency,from,rate\nCHF,2026-01-01,2\n{line}")
    assert not office.rates("CHF")


def test_currencies_are_never_added_up(office: Office) -> None:
    for grouping in ("", "GROUP BY ROLLUP (currency)"):
        query = f"SELECT MEASURE(total) FROM metrics.sold__unconverted {grouping}"
        assert "grouped by currency" in office.node.cli("sql", query, check=False).stderr


def test_the_grants_and_policies_of_the_model_apply(office: Office) -> None:
    node, viewer = office.node, Site(office.node).user("acme", "viewer")
    node.cli("mart", "rebuild", "sales")
    query = "SELECT currency, MEASURE(total) FROM metrics.sold__unconverted GROUP BY 1 ORDER BY 1"
    assert "permission denied" in node.cli("sql", query, token=viewer, check=False).stderr
    for statement in (
        "GRANT USAGE ON SCHEMA metrics TO PUBLIC",
        "GRANT SELECT ON metrics.sold TO PUBLIC",
        "CREATE POLICY own ON gold.sales USING (shop = 'a')",
        "ALTER TABLE gold.sales ENABLE ROW LEVEL SECURITY",
    ):
        node.cli("sql", statement)
    assert node.sql(query, viewer) == [("EUR", 100), ("USD", None)]
    assert lacking(office, viewer) == "EUR"
    node.cli("sql", "ALTER POLICY own ON gold.sales USING (currency = 'USD')")
    assert lacking(office) and not lacking(office, viewer)

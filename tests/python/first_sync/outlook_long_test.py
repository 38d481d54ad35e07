"""The outlook with fewer services, over several months, and under traces, presets and erasure."""

import csv
import json
import re
import time
from collections.abc import Iterator
from datetime import date, datetime

import outlook_model as model
import pytest
from erasure.erased import holders
from lake import ROOT, Node, clock
from outlook_model import total
from outlook_test import FORECAST, OFFERS
from synced_seller import NOON, RATES, Business, Synced, World

# isort: split
from seller import feeds

MARCH = date(2026, 3, 1)
PAGES = ["forecast", "renewals", "retention", "metering", "segments"]


def queries(page: str) -> list[str]:
    return re.findall(r"```sql\n(.*?)```", (ROOT / f"docs/marts/{page}.md").read_text(), re.DOTALL)


@pytest.mark.parametrize(
    ("cell", "table"),
    [
        ("forecast contracted_billings agreement_id=agmt-olive1", "subscription"),
        ("forecast estimated_billings basis=usage month=2026-07-01", "daily_usage"),
        ("forecast doubtful_payouts", "billing_event"),
        ("renewal_risk arr_at_risk agreement_id=agmt-juniper1", "daily_usage"),
        ("offers expiring_offers", "marketplace_offer"),
        ("retention cohort_size country=IE month=2025-05-01", "daily_usage"),
        ("receivable_history overdue_balance", "billing_event"),
        ("metering unbilled_usage", "meter_usage"),
    ],
)
def test_a_figure_leads_to_its_records(synced: Synced, cell: str, table: str) -> None:
    traced = synced.json("explain", "cell", *f"metrics.{cell}".split())
    assert f"silver.{table}" in {source["table"] for source in traced["sources"]}


def test_the_api_alone_gives_billings_and_offers(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    seller, shop, business = world.tenant("listed"), world.aws.shop, world.business
    fee = {"recurringPaymentTerm": {"billingPeriod": "Monthly", "price": "49"}}
    monkeypatch.setitem(shop.terms, "agmt-iris1", [fee])
    seller.cli("connect", "aws", "services=marketplace", "--config", json.dumps(world.aws.keys))
    seller.build()
    buyer = shop.agreements["agmt-iris1"]["acceptor"]["accountId"]
    fees = {("billing", business.month(n, 3), buyer, "USD", "estimated"): 49 for n in range(1, 13)}
    assert total(seller.sql(FORECAST)) == model.forecast(business, feeds=False) | fees
    assert set(seller.sql(OFFERS)) == set(model.offers(business))
    assert all(map(seller.sql, [*queries("renewals"), *queries("segments")]))


class Months:
    """A seller that connected only its feeds in March. It is now June."""

    def __init__(self, node: Node) -> None:
        self.node, self.business = node, Business(NOON.date())
        self.advance(NOON.replace(month=3, day=2))
        self.seller = seller = Synced(self.business, node, node.tenant("acme"))
        seller.cli("connect", "aws", "services=", f"feeds_url={node.source}", "--schedule", "none")
        seller.add_rates()
        seller.build()
        self.forecasts = [total(seller.sql(FORECAST))]
        for now in (NOON.replace(month=3, day=25), NOON):
            node.stop(60)
            self.advance(now)
            node.accept_clock()
            seller.cli("run", "start", "aws-feeds", "--follow")
            seller.build()
            self.forecasts.append(total(seller.sql(FORECAST)))
            if now < NOON:
                seller.cli("metric", "close", "2026-02")

    def closed_figures(self) -> dict[str, str]:
        closed = self.seller.json("metric", "closed", "2026-02")
        return {figure["metric"]: figure["value"] for figure in closed["figures"]}

    def advance(self, now: datetime) -> None:
        for path, text in feeds.files(self.business).items():
            header, *rows = csv.reader(text.splitlines())
            rows = [row for row in rows if row[header.index("update_date")] <= now.isoformat()]
            (file := self.node.source / path).parent.mkdir(parents=True, exist_ok=True)
            with file.open("w", newline="") as out:
                csv.writer(out).writerows([header, *rows])
        self.node.env = clock(int(now.timestamp() - time.time()))
        self.node.start()


@pytest.fixture(scope="module")
def months(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Months]:
    node = Node(tmp_path_factory.mktemp("months"))
    try:
        yield Months(node)
    finally:
        node.kill()


def test_the_feeds_alone_give_a_forecast_and_offers(months: Months) -> None:
    assert months.forecasts[-1] == model.forecast(months.business, api=False)
    assert set(months.seller.sql(OFFERS)) == set(model.offers(months.business))


def test_last_months_usage_is_expected_until_it_is_invoiced(months: Months) -> None:
    day = MARCH.replace(day=3)
    expected = [n for key, n in months.forecasts[0].items() if key[:2] == ("billing", day)]
    assert sum(expected) == sum(i.amount for i in months.business.invoices if i.day == day) > 0


def test_the_last_forecast_of_a_month_is_compared_with_what_happened(months: Months) -> None:
    entries = [
        (flow, day, currency, amount)
        for (flow, day, _, currency, certainty), amount in months.forecasts[1].items()
        if certainty != "doubtful"
    ]
    for i in months.business.invoices:
        entries.append(("billing", i.day, i.agreement.currency, -i.amount))
        entries.append(("payout", i.paid_out or date.max, i.agreement.currency, -i.payable))
    errors = total(
        (MARCH.replace(day=25), flow, day.replace(day=1), currency, amount)
        for flow, day, currency, amount in entries
        if date(2026, 4, 1) <= day < date(2026, 6, 1)
    )
    sql = months.seller.sql
    assert (
        total(sql("SELECT made_on, flow, target_month, currency, error FROM forecast_errors"))
        == errors
    )
    missed = sum(abs(n) * RATES[key[3]] for key, n in errors.items() if key[1] == "payout")
    paydays = (date(2026, 4, 7), date(2026, 5, 7))
    paid = sum(p.amount * RATES[p.currency] for p in months.business.payouts if p.day in paydays)
    assert sql("SELECT MEASURE(payout_forecast_error)::double FROM metrics.forecast_accuracy") == [
        (pytest.approx(float(missed / paid)),)
    ]


def test_later_months_do_not_change_a_closed_one(months: Months) -> None:
    before = months.closed_figures()
    assert before["receivable_history.receivable_balance"] and before["retention.cohort_size"]
    months.seller.cli("metric", "close", "2026-02", "--again")
    assert months.closed_figures() == before


def test_finance_reads_the_outlook_and_an_observer_only_totals(months: Months) -> None:
    node, tokens = months.node, {}
    admin = (node.data / "admin.token").read_text().strip()
    for preset in ("finance", "observer", "sales"):
        email, tenant = f"{preset}@acme.example", ("--tenant", "acme")
        node.cli("user", "create", *tenant, "--email", email, "--role", "viewer", token=admin)
        node.cli("access", "preset", preset, *tenant, "--user", email, token=admin, timeout=600)
        tokens[preset] = node.json("token", "create", *tenant, "--user", email, token=admin)[
            "secret"
        ]
    months.seller.cli("mart", "rebuild", "metered_usage")
    for query in (query for page in PAGES for query in queries(page)):
        assert set(node.sql(query, tokens["finance"])) == set(months.seller.sql(query)), query
    for query in (*queries("segments"), queries("retention")[0]):
        assert set(node.sql(query, tokens["observer"])) == set(months.seller.sql(query)), query
    names = (
        "SELECT customer_id, customer_name, MEASURE(customer_retention) "
        "FROM metrics.retention GROUP BY 1, 2"
    )
    assert [row[:2] for row in node.sql(names, tokens["observer"])] == [(None, None)]
    for preset in ("observer", "sales"):
        with pytest.raises(Exception, match="permission denied"):
            node.sql(queries("forecast")[0], tokens[preset])


def test_an_erasure_reaches_the_kept_forecasts(months: Months) -> None:
    seller, name = months.seller, "Kestrel Aviation"
    marts = [
        "cash_forecast",
        "renewal_risks",
        "private_offers",
        "retention_mart",
        "receivable_months",
    ]

    def mentions() -> list[int]:
        counts = (f"SELECT count(*) FROM {m}__days WHERE customer_name = '{name}'" for m in marts)
        return [seller.sql(count)[0][0] for count in counts]

    errors = set(seller.sql(queries("forecast")[1]))
    closed = months.closed_figures()
    # The request has only the name. The mail domain and the tax number are in the same records.
    (values,) = seller.sql(
        "SELECT tax_name, email_domain, tax_number "
        f"FROM feed_account_revisions WHERE tax_name = '{name}'"
    )
    assert all(mentions()) and all(holders(months.node.lake / "gold", value) for value in values)
    seller.cli(
        "erase", "run", "--other-rows=erase", "--subject", name, "--reference", "request-1", "--yes"
    )
    assert not any(mentions())
    assert set(seller.sql(queries("forecast")[1])) == errors
    assert months.closed_figures() == closed
    assert [path for value in values for path in holders(months.node.lake, value)] == []
    exceptions = seller.json("erase", "certificate", "1")["certificate"]["exceptions"]
    remaining = {exception["kind"]: exception.get("tables") for exception in exceptions}
    assert set(remaining) <= {"aggregates", "derived"}, exceptions
    assert not {f"gold.{mart}" for mart in marts} & set(remaining.get("derived", []))

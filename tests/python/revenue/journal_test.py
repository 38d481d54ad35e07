"""The journal of generated direct sales, and of the worked examples in Stripe's documentation."""

import json
from collections import Counter
from collections.abc import Iterator
from datetime import date
from decimal import Decimal
from typing import Any

import pytest
from agreement_billing import reporting_day
from agreement_histories import Version, add_months
from direct_sales import Row, Sale, as_csv, generate, tables
from journal_rules import BALANCES, MOVEMENTS, broken_roll_forwards, differences, unbalanced_entries
from lake import Node
from revenue_seller import RATES, TODAY, Seller, serve
from tiers import SEED

JAN, FEB, MAR, APR, MAY, JUN = (date(2026, month, 1) for month in range(1, 7))
MONTHS = [add_months(JUN, n) for n in range(-28, 1)]
SALES = generate(160, SEED, TODAY)

# From docs.stripe.com/revenue-recognition. Each has an invoice (amount, first and last day), its
# correction (kind, day, amount), and the changes of accounts in each month since the first day.
QUARTER = (90, "2026-01-01", "2026-03-31")
STRIPE: dict[str, tuple[Any, Any, dict[str, list[int]]]] = {
    "monthly": (
        (31, "2026-01-15", "2026-02-14"),
        None,
        {"revenue": [17, 14], "deferred_revenue": [14, -14]},
    ),
    "annual": (
        (365, "2026-01-01", "2026-12-31"),
        None,
        {"revenue": [31, 28, 31], "deferred_revenue": [334, -28, -31]},
    ),
    "by-day": (
        (120, "2025-06-15", "2025-10-12"),
        None,
        {"revenue": [16, 31, 31, 30, 12], "deferred_revenue": [104, -31, -31, -30, -12]},
    ),
    "credit-before-payment": (
        (120, "2026-01-01", "2026-03-31"),
        ("credit_memo", JAN, 30),
        {"revenue": [31, 28, 31], "deferred_revenue": [59, -28, -31], "receivables": [90]},
    ),
    "full-refund": (
        QUARTER,
        ("credit_memo", FEB, 90),
        {"revenue": [31, 0, 0], "credits": [0, 31, 0], "deferred_revenue": [59, -59, 0]},
    ),
    "uncollectible": (
        QUARTER,
        ("write_off", FEB, 90),
        {"revenue": [31, 0, 0], "bad_debts": [0, 31, 0], "deferred_revenue": [59, -59, 0]},
    ),
    "one-time": (
        (90, None, None),
        ("credit_memo", FEB, 90),
        {"revenue": [90, 0], "credits": [0, 90]},
    ),
}


def examples() -> Iterator[Row]:
    for name, ((amount, start, end), correction, _) in STRIPE.items():
        period = {"service_start": start, "service_end": end, "invoice_date": start or JAN}
        yield {"invoice_id": name, "customer_id": name, "amount": amount} | period
        if correction:
            kind, day, amount = correction
            row = {"kind": kind, "invoice_date": day, "amount": amount, "corrects": name}
            yield {"invoice_id": f"{name}-correction"} | row


def contract(name: str, start: str, end: str, value: int, **more: Any) -> Row:
    term = {"start_date": start, "end_date": end, "value": value}
    return {"contract_id": name, "customer_id": name, "product": "prod-1"} | term | more


CONTRACTS = [
    contract("arriving", "2025-04-01", "2026-03-31", 1200, aws_account_id="44440000001"),
    contract("left", "2026-04-01", "2027-03-31", 2400, predecessor_id="leaving"),
    contract("unbilled", "2026-01-01", "2026-12-31", 0, channel="partner"),
    contract("copy", "2026-04-01", "2027-03-31", 1200, aws_agreement_id="arrived"),
    contract("small", "2026-01-01", "2026-12-31", 1200, customer_id="growing"),
    contract(
        "large", "2026-04-01", "2027-03-31", 3600, customer_id="growing", predecessor_id="small"
    ),
    contract("long", "2026-01-01", "2028-12-31", 32_880, product="Archive"),
]
INVOICES = [
    {"invoice_id": number, "contract_id": name, "invoice_date": day, "amount": amount} | more
    for number, name, day, amount, more in [
        ("s1", "small", JAN, 1200, {}),
        ("s2", "small", APR, -900, {"corrects": "s1"}),
        ("s3", "large", APR, 900, {}),
        ("l1", "long", JAN, 32_880, {}),
    ]
]
AGREEMENTS = [
    Version("044440000001", "arrived", "arrived", APR, date(2027, 4, 1), 120_000, APR),
    Version("044440000002", "leaving", "leaving", date(2025, 4, 1), APR, 240_000, date(2025, 4, 1)),
]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("journal"))


@pytest.fixture(scope="module", autouse=True)
def seller(node: Node) -> Seller:
    seller, rows = Seller(node), tables(SALES)
    node.cli("pack", "set", "aws-partner", "daily_revenue=true")
    rows["direct_contract"] += CONTRACTS
    rows["direct_invoice"] += [*examples(), *INVOICES]
    rows["direct_payment"] += [
        {"payment_id": "stray", "invoice_id": "none", "paid_on": MAY, "amount": 5}
    ]
    for table, records in rows.items():
        seller.load(table, as_csv(records))
    seller.load(
        "account_mapping",
        "account,account_number,product,valid_from",
        "revenue,4000,,",
        "revenue,4100,Archive,2026-03-01",
        "allowance,1290,,",
    )
    seller.load(
        "manual_entry",
        "entry_id,day,debit_account,credit_account,amount,agreement_id,reason",
        "doubt,2026-05-31,bad_debts,allowance,70,,Doubtful invoices",
        "early,2026-05-31,deferred_revenue,revenue,40,small,Delivered early",
        "typo,2026-05-31,bad_debts,alowance,70,,Doubtful invoices",
    )
    seller.sign(AGREEMENTS)
    for mart in ("future_revenue", "trial_balance", "journal_checks", "revenue_mart"):
        node.cli("mart", "rebuild", mart, timeout=900)
    return seller


def by_month(node: Node, amount: str, where: str) -> Counter[tuple[str, date]]:
    rows = node.sql(
        f"SELECT contract_id, month, sum({amount}) FROM journal WHERE {where} GROUP BY 1, 2"
    )
    return Counter({(name, month): total for name, month, total in rows})


def rate(sale: Sale, day: date) -> Decimal:
    rates = RATES[sale.currency]
    return Decimal(rates[max(since for since in rates if since <= day)])


def test_every_entry_balances(node: Node) -> None:
    assert unbalanced_entries(node) == []
    assert node.sql("SELECT DISTINCT sum(closing_usd) FROM trial_balance GROUP BY month") == [(0,)]
    assert broken_roll_forwards(node) == []


def test_each_account_equals_its_metric(node: Node) -> None:
    assert differences(node, MOVEMENTS | BALANCES, TODAY, "channel <> 'aws'") == []


def test_contracts_earn_day_by_day(node: Node) -> None:
    recognized = by_month(
        node, "-100 * amount_local", "account IN ('revenue', 'credits', 'bad_debts')"
    )
    for sale in SALES:
        total = 0
        for month in MONTHS:
            total += recognized[sale.contract_id, month]
            expected = sale.earned(reporting_day(month, TODAY))
            assert float(total) == pytest.approx(float(expected), abs=2), (sale, month)


def test_a_finished_contract_has_earned_what_was_billed_and_kept(node: Node) -> None:
    rows = node.sql(
        "SELECT contract_id, account, sum(amount_local), sum(amount_usd) FROM journal GROUP BY 1, 2"
    )
    local = Counter({(name, account): 100 * amount for name, account, amount, _ in rows})
    usd = Counter({(name, account): amount for name, account, _, amount in rows})
    over = [s for s in SALES if (s.cancelled or s.end) < FEB and s.unpaid(TODAY) == 0]
    assert len({sale.fate for sale in over}) >= 6
    for sale in over:
        name = sale.contract_id
        earned = -sum(local[name, account] for account in ("revenue", "credits", "bad_debts"))
        assert earned == sale.billed(TODAY), sale
        assert usd[name, "deferred_revenue"] == usd[name, "unbilled_revenue"] == 0, sale


def test_receivables_take_the_closing_rate_and_prepayments_keep_theirs(node: Node) -> None:
    owed = by_month(node, "amount_usd", "account = 'receivables'")
    earned = by_month(node, "-amount_usd", "account = 'revenue'")
    for sale in SALES:
        first, *others = sale.documents
        balance = revenue = 0
        for month in MONTHS:
            last = reporting_day(month, TODAY)
            balance += owed[sale.contract_id, month]
            revenue += earned[sale.contract_id, month]
            expected = sale.unpaid(last) * rate(sale, last) / 100
            assert balance == pytest.approx(expected, abs=Decimal("0.02")), (sale, month)
            if not others and first.day <= first.start:
                expected = float(sale.earned(last)) * float(rate(sale, first.day)) / 100
                if first.cents == sale.cents:
                    assert float(revenue) == pytest.approx(expected, abs=0.05), (sale, month)


@pytest.mark.parametrize("name", STRIPE)
def test_examples_of_stripe(node: Node, name: str) -> None:
    (_, start, _), _, expected = STRIPE[name]
    first = date.fromisoformat(start).replace(day=1) if start else JAN
    for account, changes in expected.items():
        sign = "-" if account.endswith("revenue") else ""
        posted = by_month(node, f"{sign}amount_usd", f"account = '{account}'")
        months = (add_months(first, n) for n in range(len(changes)))
        assert [posted[f"invoice:{name}", month] for month in months] == changes, account


def test_a_customer_that_moves_is_neither_new_nor_churned(node: Node) -> None:
    movers = f"month = '{APR}' AND customer_id IN ('044440000001', '044440000002')"
    names = "mrr new_mrr churned_mrr product_churned_mrr expansion_mrr".split()
    measures = ", ".join(f"MEASURE({name})" for name in names)
    assert node.sql(
        f"SELECT channel, {measures} FROM metrics.revenue WHERE {movers} GROUP BY 1 ORDER BY 1"
    ) == [("aws", 100, 0, 0, 0, -100), ("direct", 200, 0, 0, 0, 100)]
    assert node.sql(
        "SELECT channel, entry, MEASURE(gross_bookings) FROM metrics.booking_entries "
        f"WHERE {movers} GROUP BY 1, 2 ORDER BY 1"
    ) == [("aws", "renewal", 1200), ("direct", "renewal", 2400)]


def test_a_replacement_takes_over_from_its_predecessor(node: Node) -> None:
    growing = "customer_id = 'direct_customer:growing'"
    assert node.sql(f"SELECT MEASURE(mrr) FROM metrics.revenue WHERE {growing}") == [(300,)]
    assert node.sql(f"SELECT MEASURE(bookings) FROM metrics.contracts WHERE {growing}") == [(3900,)]
    total = (
        "SELECT (SELECT sum(recognized_usd) FROM recognition_mart WHERE agreement_id = 'small') "
        "+ (SELECT sum(amount_usd) FROM future_revenue WHERE contract_id = 'small')"
    )
    # The manual entry adds 40.
    assert node.sql(total) == [(3940,)]


def test_future_revenue_and_long_term_balances(node: Node) -> None:
    assert node.sql(
        "SELECT year, MEASURE(scheduled_revenue) FROM metrics.future_revenue "
        "WHERE contract_id = 'long' GROUP BY 1 ORDER BY 1"
    ) == [(JAN, 5820), (date(2027, 1, 1), 10_950), (date(2028, 1, 1), 10_980)]
    assert node.sql(
        "SELECT MEASURE(current_deferred_revenue), MEASURE(long_term_deferred_revenue) "
        f"FROM metrics.recognition WHERE agreement_id = 'long' AND month = '{JAN}'"
    ) == [(10_950, 21_000)]


def test_accounts_have_the_numbers_of_their_product_and_period(node: Node) -> None:
    assert node.sql(
        "SELECT contract_id, account_number, min(month) FROM journal "
        "WHERE account = 'revenue' AND contract_id IN ('long', 'left') GROUP BY 1, 2 ORDER BY 1, 2"
    ) == [("left", "4000", APR), ("long", "4000", JAN), ("long", "4100", MAR)]


def test_records_that_cannot_be_posted_are_listed(node: Node) -> None:
    manual = "SELECT source_id, account_number, amount_usd FROM journal WHERE entry = 'manual'"
    assert node.sql(f"{manual} AND source_id <> 'early' ORDER BY 3") == [
        ("doubt", "1290", -70),
        ("doubt", "bad_debts", 70),
    ]
    assert node.sql("SELECT rule, subject FROM journal_checks ORDER BY 1") == [
        ("no_invoices", "partner"),
        ("unknown_account", "typo"),
        ("unknown_invoice", "stray"),
    ]


@pytest.mark.parametrize(
    ("line", "sources"),
    [
        ("invoice:direct:l1:1/1", {"direct_invoice"}),
        (f"revenue:commitment:long:{MAR}/2", {"direct_contract", "direct_invoice"}),
    ],
)
def test_a_line_leads_to_its_records(node: Node, line: str, sources: set[str]) -> None:
    cell = ("explain", "cell", "gold.journal", "amount_usd", f"line_id={line}")
    traced = json.dumps(json.loads(node.cli(*cell, timeout=600).stdout)["sources"])
    files = ("direct_contract", "direct_invoice", "direct_payment")
    assert {name for name in files if f"{name}.csv" in traced} == sources


def test_a_contract_without_a_customer_is_rejected(node: Node) -> None:
    file = node.dir / "nameless.csv"
    file.write_text("contract_id,start_date,end_date,value\nnameless,2026-01-01,2026-12-31,5\n")
    done = node.cli("load", str(file), "--name", "direct_contract", check=False)
    assert "customer_id" in done.stdout + done.stderr
    assert node.sql("SELECT 1 FROM direct_contract WHERE contract_id = 'nameless'") == []

"""A small seller in CSV files and SQL tables, whose figures were worked out by hand."""

from collections.abc import Iterator
from datetime import date
from typing import Any

import psycopg
import pytest
from agreement_histories import Version
from journal_rules import BALANCES, MOVEMENTS, broken_roll_forwards, differences, unbalanced_entries
from lake import Node, wait_until
from revenue_seller import TODAY, Seller, serve

JAN, APR, MAY = (date(2026, month, 1) for month in (1, 4, 5))
CONTRACTS = """\
contract_id,customer_id,product,currency,start_date,end_date,value,monthly_fee,predecessor_id,cancelled_on,aws_agreement_id
credited,credited,Gateway,,2026-01-01,2026-12-31,"$12,000.00",,,,
unpaid,unpaid,Gateway,,2026-01-01,2026-12-31,12000,,,2026-03-01,
kept,kept,Gateway,,2026-01-01,2026-12-31,12000,,,2026-02-01,
lost,lost,Gateway,,2026-01-01,2026-12-31,12000,,,,
euro,euro,Gateway,eur,2026-01-01,2026-12-31,12000,,,,
corrected,corrected,Gateway,,2026-01-01,2026-12-31,120,,,,
discounted,discounted,Gateway,,2026-01-01,2026-12-31,10800,,,,
small,upgraded,Gateway,,2026-01-01,2026-12-31,1200,,,,
large,upgraded,Gateway,,2026-04-01,2027-03-31,3600,,small,,
old,split,Gateway,,2025-01-01,2025-12-31,1200,,,,
archive,split,Archive,,2026-01-01,2026-12-31,600,,old,,
gateway,split,Gateway,,2026-01-01,2026-12-31,2400,,old,,
version-b,redone,Gateway,,2026-01-01,2026-12-31,1200,,,,
version-a,redone,Gateway,,2026-01-01,2026-12-31,2400,,version-b,,
itself,itself,Gateway,,2026-01-01,2026-12-31,1200,,itself,,
quarterly,quarterly,Gateway,,2026-01-01,,,100,,,
early,early,Gateway,,2026-02-01,,,100,,2026-04-01,
waived,waived,Gateway,,2026-01-01,,,100,,2026-04-01,
termed,termed,Gateway,,2026-01-01,2026-12-31,,100,,,
moving,044440000001,prod-1,,2025-04-01,2026-03-31,1200,,,,
twice,044440000001,prod-1,,2026-04-01,2027-03-31,1200,,,,arrived
"""
INVOICES = """\
invoice_id,line,kind,contract_id,corrects,customer_id,invoice_date,amount,tax,service_start,service_end
credited-1,,,credited,,,2026-01-01,"12,000",960,,
credited-2,,Credit note,,credited-1,,2026-04-01,"3,600",288,,
unpaid-1,,,unpaid,,,2026-01-01,12000,,,
kept-1,,,kept,,,2026-01-01,12000,,,
lost-1,,,lost,,,2026-01-01,12000,,,
lost-2,,Write-off,,lost-1,,2026-04-01,12000,,,
euro-1,,,euro,,,2026-01-01,12000,,,
discounted-1,1,,discounted,,,2026-01-01,12000,1200,,
discounted-1,2,,discounted,,,2026-01-01,(1200.00),-120,,
small-1,,,small,,,2026-01-01,1200,,2026-01-01,2026-12-31
large-1,,,large,,,2026-04-01,3600,,2026-04-01,2027-03-31
small-2,,,,small-1,,2026-04-03,-900,,,
quarterly-1,,,quarterly,,,2026-01-01,300,,2026-01-01,2026-03-31
early-1,,,early,,,2026-01-25,100,,,
early-2,,,early,,,2026-02-25,100,,,
waived-1,,,waived,,,2026-01-01,100,,,
waived-2,,,,waived-1,,2026-01-20,-100,,,
waived-3,,,waived,,,2026-02-01,100,,,
waived-4,,,waived,,,2026-03-01,100,,,
termed-1,,,termed,,,2026-01-01,1200,,2026-01-01,2026-12-31
alone,,,,,alone,2026-01-10,900,,2026-02-01,2026-04-30
refund,,Refund,kept,,,2026-03-01,500,,,
"""
PAYMENTS = """\
payment_id,invoice_id,paid_on,amount,fee,currency
p1,credited-1,2026-02-01,12960,30,
p2,credited-2,2026-04-10,3888,,
p3,kept-1,2026-01-15,12000,,
p4,euro-1,2026-04-15,6000,,EUR
p5,euro-1,2026-05-15,7200,,USD
p6,alone,2026-02-01,1000,,
"""
ENTRIES = """\
entry_id,day,debit_account,credit_account,amount,agreement_id,reason
spelled,2026-05-31,Bad debts,Allowance,70,,Doubtful invoices
misplaced,2026-05-31,deferred_revenue,revenue,40,credted,Delivered early
"""
# Revenue less credits from January to May, and then the deferred revenue and receivables.
EXPECTED: dict[str, tuple[list[int], int, int]] = {
    "credited": ([1000, 1000, 1000, -200, 700], 4900, 0),
    "unpaid": ([1000, 1000, 0, 0, 0], 10_000, 12_000),
    "kept": ([1000, 0, 0, 0, 11_000], 0, 0),
    "lost": ([1000, 1000, 1000, 0, 0], 0, 0),
    "euro": ([1100] * 5, 7700, 7200),
    "corrected": ([100] * 5, 0, 0),
    "discounted": ([900] * 5, 6300, 11_880),
    "upgraded": ([100, 100, 100, 300, 300], 3000, 3900),
    "split": ([250] * 5, 0, 0),
    "redone": ([200] * 5, 0, 0),
    "itself": ([100] * 5, 0, 0),
    "quarterly": ([100] * 5, 0, 300),
    "early": ([100, 100, 0, 0, 0], 0, 200),
    "waived": ([0, 100, 100, 0, 0], 0, 200),
    "termed": ([100] * 5, 700, 1200),
    "alone": ([0, 300, 300, 300, 0], 0, -100),
}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("controller"))


@pytest.fixture(scope="module", autouse=True)
def seller(node: Node) -> Seller:
    seller = Seller(node)
    seller.load("direct_contract", "\ufeff" + CONTRACTS.replace("\n", "\r\n"))
    seller.load(
        "direct_contract",
        "contract_id,customer_id,start_date,value",
        "corrected,corrected,2026-01-01,1200",
    )
    seller.load("direct_invoice", INVOICES)
    seller.load("direct_payment", PAYMENTS)
    seller.load(
        "account_mapping", "account,account_number", "Deferred Revenue,2400", "allowance,1290"
    )
    seller.load("manual_entry", ENTRIES)
    seller.sign(
        [Version("044440000001", "arrived", "arrived", APR, date(2027, 4, 1), 120_000, APR)]
    )
    for mart in ("recognition_mart", "trial_balance", "journal_checks", "revenue_mart"):
        node.cli("mart", "rebuild", mart, timeout=900)
    return seller


def books(node: Node, customer: str) -> tuple[list[Any], Any, Any]:
    rows = node.sql(
        "SELECT account, month, amount_usd FROM journal j "
        "JOIN contract_details d ON d.agreement_id = j.contract_id "
        f"WHERE customer_id = 'direct_customer:{customer}' AND month <= '{MAY}'"
    )

    def total(accounts: set[str], month: date | None = None) -> Any:
        return sum(usd for name, at, usd in rows if name in accounts and month in (at, None))

    revenue = [-total({"revenue", "credits"}, JAN.replace(month=n)) for n in range(1, 6)]
    return revenue, -total({"deferred_revenue"}), total({"receivables"})


@pytest.mark.parametrize("customer", EXPECTED)
def test_the_books_of_a_customer(node: Node, customer: str) -> None:
    assert books(node, customer) == EXPECTED[customer]


def test_the_accounts_balance_and_equal_their_metrics(node: Node) -> None:
    assert unbalanced_entries(node) == []
    assert broken_roll_forwards(node) == []
    assert differences(node, MOVEMENTS | BALANCES, TODAY, "channel IS DISTINCT FROM 'aws'") == []


def test_each_successor_of_a_contract_keeps_its_own_mrr(node: Node) -> None:
    assert node.sql(
        "SELECT product, MEASURE(mrr) FROM metrics.revenue "
        f"WHERE customer_id = 'direct_customer:split' AND month = '{APR}' GROUP BY 1 ORDER BY 1"
    ) == [("Archive", 50), ("Gateway", 200)]


def test_accounts_are_named_in_any_case(node: Node) -> None:
    assert node.sql(
        "SELECT DISTINCT account, account_number FROM journal WHERE entry = 'manual' ORDER BY 1"
    ) == [
        ("allowance", "1290"),
        ("bad_debts", "bad_debts"),
        ("deferred_revenue", "2400"),
        ("revenue", "revenue"),
    ]


def test_doubtful_records_are_listed(node: Node) -> None:
    assert node.sql("SELECT rule, subject FROM journal_checks ORDER BY 1") == [
        ("invalid_record", "refund"),
        ("unknown_contract", "misplaced"),
        ("unknown_invoice", "p5"),
    ]


def test_customers_and_mrr_split_by_channel(node: Node) -> None:
    measures = "MEASURE(active_customers), MEASURE(mrr), MEASURE(new_mrr), MEASURE(churned_mrr)"
    assert node.sql(
        f"SELECT channel, {measures} FROM metrics.revenue WHERE month = '{APR}' "
        "GROUP BY 1 ORDER BY 1"
    ) == [("aws", 1, 100, 0, 0), ("direct", 11, 5250, 0, -200)]
    assert node.sql(
        f"SELECT MEASURE(active_customers) FROM metrics.revenue WHERE month = '{APR}'"
    ) == [(12,)]


def test_a_setting_must_name_a_table_with_the_required_columns(node: Node) -> None:
    node.sql("CREATE TABLE undated (contract_id text)")
    for table, cause in [("absent", "absent"), ("undated", "start_date")]:
        setting = f"direct_contract={table}"
        done = node.cli("pack", "set", "aws-partner", setting, check=False, timeout=600)
        assert done.returncode
        assert cause in done.stderr


def test_sql_tables_and_views_of_other_tables_are_read_live(node: Node) -> None:
    def wait_for(expected: tuple[list[int], int, int]) -> None:
        wait_until("the journal follows", lambda: books(node, "7") == expected, 300)

    # This tenant loads nothing into the pack's own tables.
    seller = Seller(node)
    seller.load("erp_bills", "id,deal,issued,net", "B-1,1,2026-01-01,1200")
    node.sql(
        "CREATE TABLE deals (contract_id integer, customer_id integer, start_date date, "
        "end_date date, value numeric, note text)"
    )
    node.sql(
        "INSERT INTO deals VALUES (1, 7, '2026-01-01', '2026-12-31', 1200, 'signed'), "
        "(2, NULL, '2026-01-01', '2026-12-31', 5, 'no customer')"
    )
    bills = "SELECT id AS invoice_id, deal AS contract_id, issued AS invoice_date, net AS amount"
    node.sql(f"CREATE MATERIALIZED VIEW drafts AS {bills} FROM erp_bills")
    refused = node.cli("pack", "set", "aws-partner", "direct_invoice=drafts", check=False)
    assert "which an analyst may change" in refused.stderr
    with psycopg.connect(**node.postgres(), autocommit=True) as connection:
        connection.execute(f"CREATE MATERIALIZED VIEW bills AS {bills} FROM erp_bills")
    settings = ("direct_contract=deals", "direct_invoice=bills")
    node.cli("pack", "set", "aws-partner", *settings, timeout=600)
    wait_until(
        "the journal exists",
        lambda: node.cli("sql", "SELECT 1 FROM journal LIMIT 1", check=False).returncode == 0,
        600,
    )
    wait_for(([100] * 5, 700, 1200))
    node.sql("UPDATE deals SET value = 2400 WHERE contract_id = 1")
    seller.load("erp_bills", "id,deal,issued,net", "B-2,1,2026-02-01,1200")
    wait_for(([200] * 5, 1400, 2400))
    node.cli("mart", "rebuild", "journal_checks", timeout=600)
    assert node.sql("SELECT rule, subject FROM journal_checks") == [("invalid_record", "2")]
    cell = ("explain", "cell", "gold.recognition_mart", "recognized_usd")
    node.cli(*cell, f"month={JAN}", "agreement_id=1", timeout=600)
    with pytest.raises(Exception, match="depends on gold.deals"):
        node.sql("ALTER TABLE deals DROP COLUMN note")


def test_an_amount_in_dollars_takes_no_other_currency(node: Node) -> None:
    def results() -> tuple[list[Any], list[Any], list[Any]]:
        node.cli("mart", "rebuild", "journal_checks", timeout=600)
        events = "SELECT source_id, counter_account, currency, amount FROM invoice_events"
        return (
            node.sql("SELECT subject FROM journal_checks WHERE rule = 'other_currency' ORDER BY 1"),
            node.sql(f"{events} WHERE entry IN ('invoice', 'credit', 'payment') ORDER BY 1"),
            node.sql("SELECT currency, value FROM contract_records WHERE contract_id = 'changed'"),
        )

    seller = Seller(node)
    contracts = ("us,", "canada,CAD", "europe,EUR", "changed,EUR")
    header = "contract_id,currency,customer_id,start_date,value"
    seller.load("direct_contract", header, *(f"{row},acme,2026-01-01,900" for row in contracts))
    header = "contract_id,customer_id,start_date,value"
    seller.load("direct_contract", header, "changed,acme,2026-01-01,$800")
    seller.load(
        "direct_invoice",
        "invoice_id,line,contract_id,corrects,invoice_date,amount,tax",
        "i-us,,us,,2026-01-01,$500,",
        "i-canada,1,canada,,2026-01-01,$600,",
        "i-canada,2,canada,,2026-01-01,-$100,",
        "i-plain,,europe,,2026-01-01,500,",
        "x-amount,,europe,,2026-01-01,$500,",
        "x-credit,,,i-plain,2026-01-02,-$50,",
        "x-discount,1,europe,,2026-01-01,500,",
        "x-discount,2,europe,,2026-01-01,-$50,",
        "x-follows,,,x-amount,2026-01-02,-20,",
        "x-tax,,europe,,2026-01-01,500,$95",
    )
    payments = ("p-canada,i-canada,2026-02-01,$500", "p-europe,i-plain,2026-02-01,$500")
    seller.load("direct_payment", "payment_id,invoice_id,paid_on,amount", *payments)
    held = ["changed", "p-europe", "x-amount", "x-credit", "x-discount", "x-follows", "x-tax"]
    booked = [
        ("i-canada", "deferred_revenue", "CAD", 500),
        ("i-plain", "deferred_revenue", "EUR", 500),
        ("i-us", "deferred_revenue", "USD", 500),
        ("p-canada", "receivables", "CAD", 500),
        ("p-europe", "suspense", "USD", 500),
    ]
    assert results() == ([(subject,) for subject in held], booked, [("EUR", None)])

    header = "invoice_id,contract_id,invoice_date,amount,currency"
    seller.load("direct_invoice", header, "x-amount,europe,2026-01-01,$500,USD")
    held = ["changed", "p-europe", "x-credit", "x-discount", "x-tax"]
    booked += [
        ("x-amount", "deferred_revenue", "USD", 500),
        ("x-follows", "deferred_revenue", "USD", -20),
    ]
    assert results() == ([(subject,) for subject in held], booked, [("EUR", None)])

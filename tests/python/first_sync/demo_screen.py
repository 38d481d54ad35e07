"""The figures that `make demo` prints."""

from collections.abc import Iterator
from datetime import date
from decimal import Decimal
from typing import Any

from synced_seller import Synced

MARTS = ("revenue_mart", "payouts", "cash_forecast", "renewal_risks")
MOVEMENTS = ("new", "expansion", "reactivation", "contraction", "churn")


def rows(seller: Synced, query: str) -> list[dict[str, Any]]:
    return seller.json("sql", query)


def money(amount: Any, sign: str = "") -> str:
    return f"{Decimal(str(amount or 0)):{sign},.0f}"


def mrr_parts(seller: Synced, month: date) -> dict[str, Decimal]:
    """Returns MRR by currency, with the part that needs no further rate first."""
    amounts = rows(
        seller,
        "SELECT currency, MEASURE(mrr) AS own, MEASURE(mrr__converted) AS usd "
        f"FROM metrics.revenue__unconverted WHERE month = '{month}' GROUP BY 1 ORDER BY 1",
    )
    parts = {"USD": sum((Decimal(str(row["usd"] or 0)) for row in amounts), Decimal(0))}
    return parts | {row["currency"]: Decimal(str(row["own"])) for row in amounts if row["own"]}


def added(parts: dict[str, Decimal]) -> str:
    return " + ".join(f"{currency} {money(amount)}" for currency, amount in parts.items())


def revenue(seller: Synced) -> Iterator[str]:
    month = seller.business.month(-1)
    closing = mrr_parts(seller, month)
    yield f"MRR went from {added(mrr_parts(seller, seller.business.month(-2)))}"
    yield f"           to {added(closing)} in {month:%B %Y}"
    customers = rows(
        seller, f"SELECT * FROM revenue_mart WHERE month = '{month}' ORDER BY mrr_usd - opening_usd"
    )
    for row in customers:
        for movement in MOVEMENTS:
            change = row[f"{movement}_usd"]
            if change is None or Decimal(str(change)):
                text = "unknown" if change is None else money(change, "+")
                yield f"  {text:>7}  {row['customer_name']} ({movement})"
    currencies = ",".join(currency for currency in closing if currency != "USD")
    yield f"  For a total in USD, run `lakewright pack rates --follow {currencies}`."


def payouts(seller: Synced) -> Iterator[str]:
    totals = rows(
        seller,
        "SELECT currency, sum(received) AS received, "
        "count(*) FILTER (WHERE status = 'paid') AS paid, "
        "count(*) FILTER (WHERE status = 'paid' AND difference = 0) AS equal, "
        "count(*) FILTER (WHERE status = 'failed') AS failed "
        "FROM payouts GROUP BY 1 ORDER BY 2 DESC",
    )
    paid, equal, failed = (sum(row[key] for row in totals) for key in ("paid", "equal", "failed"))
    yield f"Payouts: {equal} of {paid} equal their invoices, and {failed} more failed at the bank"
    yield "  Received " + ", ".join(f"{row['currency']} {money(row['received'])}" for row in totals)


def forecast(seller: Synced) -> Iterator[str]:
    months = rows(
        seller,
        "SELECT month, MEASURE(contracted_payouts) AS contracted, "
        "MEASURE(estimated_payouts) AS estimated FROM metrics.forecast "
        f"WHERE currency = 'USD' AND month > '{seller.business.today}' "
        "GROUP BY 1 ORDER BY 1 LIMIT 6",
    )
    names = (f"{date.fromisoformat(row['month']):%b}" for row in months)
    yield "Forecast of USD payouts" + "".join(f"{name:>9}" for name in names)
    for certainty in ("contracted", "estimated"):
        yield f"  {certainty:21}" + "".join(f"{money(row[certainty]):>9}" for row in months)


def renewals(seller: Synced) -> Iterator[str]:
    yield "Renewals at risk"
    query = "SELECT * FROM renewal_risks WHERE reasons IS NOT NULL ORDER BY customer_name"
    for row in rows(seller, query):
        yield f"  {row['renewal_date']}  {row['customer_name']} ({row['reasons']})"


def screen(seller: Synced) -> str:
    return "\n\n".join("\n".join(part(seller)) for part in (revenue, payouts, forecast, renewals))

"""What must hold for the journal of any seller."""

from collections import Counter
from datetime import date
from typing import Any

from agreement_histories import add_months
from lake import Node

# The metrics that equal a movement of some accounts, and those that equal their balance.
MOVEMENTS = {
    "recognition.recognized_revenue": (-1, "revenue", "credits"),
    "recognition.bad_debts": (1, "bad_debts"),
    "journal.cash_received": (1, "bank"),
}
BALANCES = {
    "recognition.deferred_revenue": (-1, "deferred_revenue"),
    "recognition.unbilled_revenue": (1, "unbilled_revenue"),
}
RECEIVABLES = {"receivable_history.receivable_balance": (1, "receivables", "aws_clearing")}


def nonzero(rows: list[tuple[Any, ...]]) -> dict[tuple[Any, ...], Any]:
    return {tuple(key): amount for *key, amount in rows if amount}


def unbalanced_entries(node: Node) -> list[tuple[Any, ...]]:
    return node.sql(
        "SELECT entry_id FROM journal GROUP BY entry_id, month "
        "HAVING sum(amount_usd) <> 0 OR count(*) <> 2 OR count(amount_usd) = 1"
    )


def differences(
    node: Node, metrics: dict[str, tuple[Any, ...]], today: date, where: str = "true"
) -> list[tuple[Any, ...]]:
    """Compares metrics by channel and month with the sums of the journal's lines."""
    months = [add_months(today.replace(day=1), n) for n in range(-45, 1)]
    wrong = []
    for metric, (sign, *accounts) in metrics.items():
        model, name = metric.split(".")
        listed = ", ".join(f"'{account}'" for account in accounts)
        sums = node.sql(
            f"SELECT channel, month, {sign} * sum(amount_usd) FROM journal "
            f"WHERE account IN ({listed}) AND {where} GROUP BY 1, 2"
        )
        expected = Counter(nonzero(sums))
        assert expected, metric
        if metric not in MOVEMENTS:
            for channel in {channel for channel, _ in expected}:
                for month in months[1:]:
                    expected[channel, month] += expected[channel, add_months(month, -1)]
        measured = f"SELECT channel, month, MEASURE({name}) FROM metrics.{model} WHERE {where}"
        actual = Counter(nonzero(node.sql(f"{measured} GROUP BY 1, 2")))
        keys = actual.keys() | expected.keys()
        wrong += [(metric, *k, actual[k], expected[k]) for k in keys if actual[k] != expected[k]]
    return wrong


def broken_roll_forwards(node: Node) -> list[tuple[Any, ...]]:
    changes = "invoiced credited recognized fees settled exchange other".split()
    return node.sql(
        f"SELECT month, account, contract_id FROM roll_forwards WHERE closing_usd <> opening_usd"
        f"{''.join(f' + {name}_usd' for name in changes)} "
        "UNION ALL SELECT month, account, NULL FROM ("
        "  SELECT month, account, closing_usd FROM trial_balance WHERE account IN "
        "    ('receivables', 'aws_clearing', 'deferred_revenue', 'unbilled_revenue')"
        "  UNION ALL SELECT month, account, "
        "    CASE WHEN account = 'deferred_revenue' THEN closing_usd ELSE -closing_usd END "
        "  FROM roll_forwards) AS sides "
        "GROUP BY 1, 2 HAVING sum(closing_usd) <> 0 AND count(closing_usd) = count(*)"
    )

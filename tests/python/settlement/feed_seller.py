"""A tenant that reads seller data feeds, on a node whose clock starts at noon of a fixed day."""

import json
import time
import uuid
from collections import Counter
from collections.abc import Iterator
from datetime import UTC, date, datetime
from pathlib import Path
from typing import Any

from feed_histories import TYPES, Feeds, History, write
from lake import ROOT, Node, clock

NOON = datetime(2026, 6, 20, 12, tzinfo=UTC)
TODAY = NOON.date()
PACK = ROOT / "packs" / "aws-feeds"
AMOUNTS = [
    *TYPES,
    "refunded",
    "forgiven",
    "payable",
    "collected",
    "paid_out",
    "awaiting_buyer",
    "awaiting_payout",
]


def serve(directory: Path) -> Iterator[Node]:
    node = Node(directory, settings=["ingest.silver_commit_interval=100ms"])
    node.env = clock(int(NOON.timestamp() - time.time()))
    with node:
        yield node


def start_on(node: Node, today: date) -> None:
    noon = datetime(today.year, today.month, today.day, 12, tzinfo=UTC)
    node.env = clock(int(noon.timestamp() - time.time()))
    node.start()


def nonzero(amounts: dict[Any, Any]) -> dict[Any, Any]:
    return {key: amount for key, amount in amounts.items() if amount}


class Seller:
    def __init__(self, node: Node, pack: Path = PACK) -> None:
        slug = f"t{uuid.uuid4().hex[:8]}"
        self.node, self.token, self.dir = node, node.tenant(slug), node.dir / slug
        self.cli("pack", "load", str(pack), "--pin")

    def cli(self, *args: str) -> str:
        return self.node.cli(*args, token=self.token, timeout=600).stdout

    def sql(self, query: str) -> list[tuple[Any, ...]]:
        return self.node.sql(query, self.token)

    def connect(self, name: str, **config: Any) -> None:
        text = json.dumps({"stream_by": "directory"} | config)
        self.cli("connector", "create", "--name", name, "--kind", "files", "--config", text)

    def ingest(self, feeds: Feeds, connector: str = "feeds", **options: Any) -> None:
        is_new = not (folder := self.dir / connector).exists()
        write(folder, feeds, **options)
        if is_new:
            self.connect(connector, url=str(folder))
        self.cli("run", "start", connector, "--follow")

    def build(self) -> None:
        for mart in ("settlement_checks", "reconciliation", "tax_ledger"):
            self.cli("mart", "rebuild", mart)

    def cents(self, query: str) -> dict[tuple[Any, ...], Any]:
        return nonzero({tuple(key): (amount or 0) * 100 for *key, amount in self.sql(query)})

    def statement(self, where: str) -> dict[str, Any]:
        """Returns the lines of the reconciliation, after checking that they add up."""
        lines = self.sql(
            "SELECT line, sum(difference), sum(total) FROM reconciliation "
            f"WHERE {where} GROUP BY step, line ORDER BY step"
        )
        running = 0
        for line, difference, total in lines:
            running += (total if line == "booked" else difference) or 0
            assert total in (None, running), (line, lines)
        return nonzero({line: difference or total for line, difference, total in lines})

    def check(self, history: History) -> None:
        sums = ", ".join(f"sum({name}) * 100" for name in AMOUNTS)
        rows = self.sql(
            f"SELECT customer_name, product, reseller, currency, {sums} "
            "FROM settlement_mart GROUP BY 1, 2, 3, 4"
        )
        assert {row[:4]: nonzero(dict(zip(AMOUNTS, row[4:], strict=True))) for row in rows} == {
            group: nonzero(totals) for group, totals in history.totals.items()
        }
        for query, expected in {
            "currency, age, sum(outstanding) FROM settlement_mart": history.by_age,
            "jurisdiction, currency, sum(tax_local) FROM tax_ledger": history.tax,
            "bank_trace_id, currency, sum(received) FROM payouts": history.bank,
            "payout_id, invoice_id, sum(amount) FROM payout_invoices": history.breakdown,
        }.items():
            assert self.cents(f"SELECT {query} GROUP BY 1, 2") == nonzero(expected), query
        failed = self.sql("SELECT payout_id FROM payouts WHERE status = 'failed'")
        assert {payout for (payout,) in failed} == history.failed
        received: Counter[str] = Counter()
        for (_, currency), cents in history.bank.items():
            received[currency] += cents
        for currency, booked in history.booked.items():
            lines = self.statement(f"currency = '{currency}'")
            assert lines["booked"] * 100 == booked
            assert lines.get("received", 0) * 100 == received[currency]
        assert self.sql("SELECT * FROM settlement_checks") == []

"""The first sync of the seller in tests/standin/seller. `make demo` uses it too."""

import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import UTC, datetime
from decimal import Decimal
from pathlib import Path
from subprocess import CompletedProcess
from typing import Any

from lake import ROOT, Node, clock, wait_until

sys.path.insert(0, str(ROOT / "tests" / "standin"))
from seller.account import FEEDS_URL, METERING_URL, AwsAccount, serve
from seller.business import Business

NOON = datetime(2026, 6, 20, 12, tzinfo=UTC)
FEEDS = f"feeds_url={FEEDS_URL}"
TIMEOUT = 900
RATES = {"USD": Decimal(1), "EUR": Decimal("1.1"), "GBP": Decimal("1.25")}


@dataclass
class Synced:
    """A tenant of the seller."""

    business: Business
    node: Node
    token: str

    def cli(self, *args: str, **options: Any) -> CompletedProcess[str]:
        return self.node.cli(*args, token=self.token, timeout=TIMEOUT, **options)

    def json(self, *args: str) -> Any:
        return self.node.json(*args, token=self.token, timeout=TIMEOUT)

    def sql(self, query: str) -> list[tuple[Any, ...]]:
        return self.node.sql(query, self.token)

    def mrr(self) -> dict[tuple[Any, ...], Any]:
        """Returns MRR by month, customer and currency."""
        rows = self.sql(
            "SELECT month, customer_name, currency, sum(mrr_local) "
            "FROM contract_mart GROUP BY 1, 2, 3"
        )
        return {tuple(key): amount for *key, amount in rows if amount}

    def connect(self, aws: AwsAccount) -> None:
        """Connects the AWS account and the seller's own metering log."""
        options = ("--config", aws.config, "--schedule", "none")
        self.cli("connect", "aws", FEEDS, *options)
        metering = (f"url={METERING_URL}", "stream=marketplace_usage", "--name", "metering")
        self.cli("connect", "files", *metering, *options)

    def add_rates(self, pack: str = "aws-partner", since: str = "2000-01-01") -> None:
        path = self.node.dir / "rates.yaml"
        starts = dict.fromkeys(RATES, since) | {"USD": "2000-01-01"}
        lines = (f"{code}: [{{from: {starts[code]}, rate: {RATES[code]}}}]\n" for code in RATES)
        path.write_text("".join(lines))
        self.cli("pack", "load", pack, "--pin", "--rates", str(path))

    def build(self, *names: str) -> None:
        """Brings these marts, or else all, up to date without the scheduler's pauses."""

        def is_current() -> bool:
            marts = [m for m in self.json("mart", "list") if not names or m["name"] in names]
            # Every command changes the inputs of the compliance mart.
            stale = [m for m in marts if m["stale"] and m["name"] != "compliance_mart"]
            # A rebuild includes the stale upstream marts.
            upstream = {table.partition(".")[2] for mart in stale for table in mart["reads"]}
            last = next((m["name"] for m in stale if m["name"] not in upstream), None)
            if last:
                self.cli("mart", "rebuild", last)
            return last is None

        wait_until("the marts are current", is_current, TIMEOUT)


@dataclass
class World:
    """The seller's AWS account, and a node that reaches it."""

    business: Business
    aws: AwsAccount
    node: Node

    def tenant(self, slug: str) -> Synced:
        return Synced(self.business, self.node, self.node.tenant(slug))


@contextmanager
def started(directory: Path, now: datetime | None = NOON) -> Iterator[World]:
    """Starts the servers with their clocks at `now`, or else with the real one."""
    shift = clock(int(now.timestamp() - time.time())) if now else {}
    business = Business((now or datetime.now(UTC)).date())
    node = Node(directory, settings=["webhooks.allow_private=true"])
    with serve(business, directory, shift) as aws:
        node.env = shift | aws.environment
        with node:
            yield World(business, aws, node)

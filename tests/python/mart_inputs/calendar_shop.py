"""Marts that do and do not depend on the date, on a node that restarts on chosen days."""

import time
from datetime import UTC, date, datetime
from pathlib import Path
from typing import Any

from lake import Node, clock
from shop import BY_REGION, Shop, mart, sales

MARTS = {
    "regions": mart(BY_REGION, grain=["region"]),
    "total": mart("SELECT sum(n) AS n FROM regions"),
    "archive": mart(BY_REGION, grain=["region"], days="all"),
    "aged": mart("SELECT region, current_date - DATE '2027-01-01' AS age FROM regions"),
    "stamped": mart("SELECT region, as_of_date AS seen FROM regions"),
}


def start_on(node: Node, day: str) -> None:
    if node.alive():
        node.stop(60)
    noon = datetime.fromisoformat(day).replace(hour=12, tzinfo=UTC)
    node.env |= clock(int(noon.timestamp() - time.time()))
    node.start()


class CalendarShop(Shop):
    """Begins on 28 January 2027 with sales of 1 in region x and 2 in region y."""

    def __init__(self, node: Node, **marts: dict[str, Any]) -> None:
        start_on(node, "2027-01-28")
        super().__init__(node, **(marts or MARTS))
        self.read(sales(a=("x", 1), b=("y", 2)))
        self.settle()

    def wake_on(self, day: str) -> None:
        start_on(self.node, day)
        self.settle()

    def stored(self, name: str) -> set[Path]:
        return set(self.node.lake.glob(f"gold/*/mart={name}/date=*/*.parquet"))

    def published(self, name: str) -> str:
        """Publishes a Gold table and returns its path."""
        [state] = self.json("table", "publish", f"gold.{name}")
        return str(state["path"])

    def queried(self) -> set[str]:
        """Returns the marts whose last build ran their query."""
        return {name for name, of in self.marts().items() if of["took_seconds"]}

    def days(self, table: str) -> dict[str, int]:
        rows: list[tuple[date, int]] = self.sql(
            f"SELECT as_of_date, sum(n) FROM {table} GROUP BY 1"
        )
        return {f"{day:%m-%d}": n for day, n in rows}

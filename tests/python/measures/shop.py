"""The same generated sales in a lake and in DuckDB, with each metric as hand-written SQL."""

import json
import random
import re
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from pathlib import Path
from typing import Any

import duckdb
import pyarrow as pa
import pytest
from adbc_driver_manager import Error
from lake import Node, run_id

PACK = Path(__file__).parent / "pack"
PARTIES = [{"id": id_, "region": region} for id_, region in zip("abcd", "NNSW", strict=True)]
FORMULAS = {
    "total": "sum(amount)",
    "total__missing": "count(*) - count(amount)",
    "deals": "count(*)",
    "wins": "count(*) FILTER (stage = 'won')",
    "win_rate": "count(*) FILTER (stage = 'won') / nullif(count(*) FILTER (stage != 'open'), 0)",
    "win_rate__missing": "0 * count(*)",
    "buyers": "count(DISTINCT buyer) FILTER (stage = 'won')",
    "mean": "avg(amount)",
    "middle": "median(units) FILTER (stage = 'won')",
    "spread": "max(amount) - min(amount)",
    "tax": "-sum(amount) * 0.19",
    "shares": "sum(60 // units)",
}
GRAINS = ", ".join(
    [
        f"date_trunc('{g}', sold_on)::date AS {g}"
        for g in ("day", "week", "month", "quarter", "year")
    ]
    + [
        f"(date_trunc('{g}', sold_on - INTERVAL 1 MONTH) + INTERVAL 1 MONTH)::date AS fiscal_{g}"
        for g in ("quarter", "year")
    ]
)


def generate() -> list[dict[str, Any]]:
    """Returns sales with nulls, a leap day, and no rows in September 2024."""
    rng = random.Random(5)
    days = [date(2023, 11, 10) + timedelta(n) for n in range(460)]
    days = [day for day in days if day.month != 9]

    def maybe(value: object) -> object:
        return None if rng.random() < 0.08 else value

    return [
        {
            "id": n,
            "buyer": maybe(rng.choice("aaaabbbcde")),
            "seller": rng.choice("abcd"),
            "stage": maybe(rng.choice(["won", "won", "lost", "open", "test"])),
            "sold_on": maybe(rng.choice(days)),
            "paid_at": datetime(2024, 3, 1, tzinfo=UTC) + timedelta(minutes=97 * n),
            "amount": maybe(Decimal(rng.randrange(-5000, 90000)).scaleb(-2)),
            "units": rng.randrange(7),
        }
        for n in range(600)
    ]


def comparable(value: object) -> object:
    if isinstance(value, float):
        return float(f"{value:.11g}")
    return value.date() if isinstance(value, datetime) else value


class Shop:
    def __init__(self, node: Node, connection: Any) -> None:
        self.node, self.connection, self.sales = node, connection, generate()
        node.cli("pack", "load", str(PACK), "--pin")
        self.ingest("party", PARTIES)
        self.ingest("sale", self.sales[:200])
        self.earlier = datetime.now(UTC)
        self.ingest("sale", self.sales[200:])
        self.later = datetime.now(UTC)

        self.duck = duckdb.connect()
        self.duck.register("sale", pa.Table.from_pylist(self.sales))
        self.duck.register("party", pa.Table.from_pylist(PARTIES))
        self.duck.execute(f"""
            CREATE SCHEMA metrics;
            CREATE MACRO plain(x) AS x;
            CREATE TABLE metrics.sales AS
            SELECT sale.* EXCLUDE (paid_at), b.region, s.region AS seller_region, {GRAINS}
            FROM sale LEFT JOIN party b ON b.id = buyer LEFT JOIN party s ON s.id = seller
            WHERE stage IS DISTINCT FROM 'test';
            CREATE TABLE calendar AS SELECT {GRAINS}
            FROM range(DATE '2023-01-01', DATE '2027-01-01', INTERVAL 1 DAY) t(sold_on)""")

    def ingest(self, stream: str, records: list[dict[str, Any]]) -> None:
        directory = self.node.source / stream
        if not directory.exists():
            directory.mkdir(parents=True)
            config = json.dumps({"url": str(directory), "stream": stream})
            self.node.cli(
                "connector", "create", "--name", stream, "--kind", "files", "--config", config
            )
        lines = "".join(json.dumps(record, default=str) + "\n" for record in records)
        (directory / f"{records[0]['id']}.ndjson").write_text(lines)
        run = self.node.settled(run_id(self.node.cli("run", "start", stream).stdout))
        assert run["status"] == "succeeded", run

    def sql(self, query: str, *parameters: object) -> list[tuple]:
        with self.connection.cursor() as cursor:
            cursor.execute(query, parameters or None)
            return cursor.fetchall()

    def error(self, query: str) -> str:
        with pytest.raises(Error) as raised:
            self.sql(query)
        return str(raised.value).split(" (InvalidArgument")[0]

    def compare(self, query: str, reference: str = "", *parameters: object) -> None:
        """Compares a query with `reference`, or with itself, in which MEASURE is written out."""
        by_hand = re.sub(r"MEASURE\((\w+)\)", lambda m: f"({FORMULAS[m[1]]})", reference or query)
        results = self.sql(query, *parameters), self.duck.execute(by_hand, parameters).fetchall()
        actual, expected = ([tuple(map(comparable, row)) for row in rows] for rows in results)
        if "ORDER BY" not in query:
            for rows in (actual, expected):
                rows.sort(key=lambda row: [(value is None, value) for value in row])
        assert expected
        assert actual == expected

"""Generated opportunities and balances, in a node and in DuckDB."""

import json
import random
from collections.abc import Iterator, Sequence
from datetime import date, timedelta
from itertools import combinations
from pathlib import Path
from subprocess import CompletedProcess
from typing import Any

import duckdb
import pyarrow as pa
from lake import Node

Row = dict[str, Any]
STAGES = ["Prospect", "Qualified", "Committed", "Launched", "Closed Lost", None]
SOLUTIONS = [
    {"Id": "S-1", "Catalog": "AWS", "Name": "Backup"},
    {"Id": "S-2", "Catalog": "AWS", "Name": "Search"},
    {"Id": "S-1", "Catalog": "Sandbox", "Name": "Trial"},
]


def opportunities() -> list[Row]:
    """Covers every day of 2024 and 2025, with nulls, Sandbox rows and an unknown solution."""
    rng = random.Random(1)
    return [
        {
            "id": f"O{n}",
            "catalog": "AWS" if n < 1400 else "Sandbox",
            "stage": rng.choice(STAGES),
            "solution_id": rng.choice(["S-1", "S-2", "S-9", None]),
            "closes": str(date(2024, 1, 1) + timedelta(n % 731)) if n < 1380 else None,
            "amount": f"{rng.randrange(10**7) / 100:.2f}" if rng.random() < 0.9 else None,
        }
        for n in range(1450)
    ]


def balances() -> list[Row]:
    """Accounts open and close at different times, so their last months differ."""
    rng = random.Random(2)
    lifetimes = [(0, 24)] * 3 + [sorted(rng.sample(range(25), 2)) for _ in range(9)]
    return [
        {
            "id": f"{n}/{month}",
            "account": f"A{n}",
            "region": ["east", "west", None][n % 3],
            "posted": str(date(2024 + month // 12, month % 12 + 1, 1)),
            "cents": rng.randrange(1, 10**6),
        }
        for n, lifetime in enumerate(lifetimes)
        for month in range(*lifetime)
    ]


def as_record(row: Row) -> Row:
    spend = {"Amount": row["amount"], "CurrencyCode": "USD", "TargetCompany": "Self"}
    return {
        "Id": row["id"],
        "Catalog": row["catalog"],
        "CreatedDate": "2024-01-01T00:00:00Z",
        "LastModifiedDate": "2024-01-01T00:00:00Z",
        "LifeCycle": {"Stage": row["stage"], "TargetCloseDate": row["closes"]},
        "Customer": {"Account": {"CompanyName": "Acme"}},
        "Project": {"ExpectedCustomerSpend": [spend] if row["amount"] else []},
        "RelatedEntityIdentifiers": {"Solutions": list(filter(None, [row["solution_id"]]))},
    }


def ingest(node: Node, stream: str, records: list[Row]) -> None:
    path = node.source / stream
    path.mkdir()
    (path / "1.ndjson").write_text("".join(json.dumps(record) + "\n" for record in records))
    config = json.dumps({"url": str(path), "stream": stream})
    node.cli("connector", "create", "--name", stream, "--kind", "files", "--config", config)
    assert node.settled(node.run(connector=stream))["status"] == "succeeded"


def database(tenant_id: str) -> duckdb.DuckDBPyConnection:
    """Derives the expected rows from the generated data, without reading the lake."""
    db = duckdb.connect()
    db.register("raw_opportunity", pa.Table.from_pylist(opportunities()))
    db.register("raw_solution", pa.Table.from_pylist(SOLUTIONS))
    db.register("raw_balance", pa.Table.from_pylist(balances()))
    db.execute(f"""
        CREATE TABLE opportunity AS
        SELECT id, '{tenant_id}' AS tenant_id, solution_id AS partner_solution_id,
            replace(lower(stage), ' ', '_') AS lifecycle_stage,
            CASE stage WHEN 'Launched' THEN 'won' WHEN 'Closed Lost' THEN 'lost' END AS outcome,
            closes::DATE AS closes, amount::DECIMAL(18, 2) AS amount
        FROM raw_opportunity WHERE catalog = 'AWS';
        CREATE TABLE product AS
        SELECT Id AS partner_solution_id, Name AS solution FROM raw_solution WHERE Catalog = 'AWS';
        CREATE TABLE balance AS SELECT * REPLACE (posted::DATE AS posted) FROM raw_balance;
    """)
    return db


def subsets(names: Sequence[str]) -> Iterator[tuple[str, ...]]:
    for size in range(len(names) + 1):
        yield from combinations(names, size)


def measure(model: str, metrics: Sequence[str], by: Sequence[str]) -> str:
    columns = ", ".join([*by, *(f"MEASURE({metric})" for metric in metrics)])
    return f"SELECT {columns} FROM metrics.{model}" + (f" GROUP BY {', '.join(by)}" if by else "")


def pin(node: Node, directory: Path, metrics: str, entities: str = "") -> CompletedProcess[str]:
    """Tries to pin a pack that is named after its directory."""
    directory.mkdir(exist_ok=True)
    (directory / "entities.yaml").write_text(f"pack: {directory.name}\n{entities}")
    (directory / "metrics.yaml").write_bytes(metrics.encode())
    return node.cli("pack", "load", str(directory), "--pin", check=False, as_json=False)

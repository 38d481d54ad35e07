"""A tenant that ingests generated records and compares its marts with the expected rows."""

import json
from datetime import datetime
from typing import Any

import funnel_expected as expected
import pytest
from funnel_expected import Rows
from funnel_histories import Record, Streams
from lake import ROOT, Node, run_id

GRAINS = {
    "pipeline_mart": ["lifecycle_stage", "partner_solution_id", "close_quarter"],
    "marketing_mart": ["month", "channel"],
    "compliance_mart": ["day", "area", "kind"],
}
SETTINGS = ["ingest.silver_commit_interval=200ms"]


class Tenant:
    """A new tenant, with one files connector per stream."""

    def __init__(self, node: Node, slug: str) -> None:
        self.node, self.slug = node, slug
        self.token = node.tenant(slug, roles=("admin", "operator", "engineer", "analyst"))
        self.files = 0

    def cli(self, *args: str) -> str:
        return self.node.cli(*args, token=self.token).stdout

    def pin(self, *packs: str) -> None:
        rates = self.node.dir / "rates.yaml"
        euro = [{"from": day, "rate": rate} for day, rate in expected.EUR_RATES.items()]
        rates.write_text(json.dumps({"EUR": euro}))
        for pack in packs:
            options = ["--rates", str(rates)] if pack == "crm" else []
            self.cli("pack", "load", str(ROOT / "packs" / pack), "--pin", *options)

    def connect(self, name: str, kind: str, **config: Any) -> None:
        options = ["--name", name, "--kind", kind, "--config", json.dumps(config)]
        self.cli("connector", "create", *options)

    def feed(self, batch: dict[str, list[Record]]) -> None:
        runs = []
        for stream, records in batch.items():
            folder = self.node.source / self.slug / stream
            if not folder.exists():
                folder.mkdir(parents=True)
                self.connect(stream, "files", url=str(folder), stream=stream)
            self.files += 1
            lines = "".join(json.dumps(record) + "\n" for record in records)
            (folder / f"{self.files:04}.ndjson").write_text(lines)
            runs.append(run_id(self.cli("run", "start", stream)))
        self.node.token = self.token
        for run in runs:
            ended = self.node.settled(run, self.slug)
            assert ended["status"] == "succeeded", ended

    def query(self, sql: str) -> list[Record]:
        with self.node.connect(self.token) as connection, connection.cursor() as cursor:
            cursor.execute(sql)
            return cursor.fetch_arrow_table().to_pylist()

    def rows(self, mart: str, where: str = "true") -> Rows:
        """Returns the newest build of a mart, by grain."""
        rows = {}
        for row in self.query(f"SELECT * FROM {mart} WHERE {where}"):
            del row["as_of_date"]
            key = [row.pop(column) for column in GRAINS[mart]]
            rows[tuple(v.date() if isinstance(v, datetime) else v for v in key)] = row
        return rows

    def rebuild(self, *marts: str) -> None:
        for mart in marts or GRAINS:
            self.cli("mart", "rebuild", mart)

    def differences(self, mart: str, streams: Streams) -> list[str]:
        compute, where = {
            "pipeline_mart": (expected.observed_stages, "true"),
            "marketing_mart": (expected.marketing, "true"),
            "compliance_mart": (expected.approvals, "area IN ('review', 'invitation')"),
        }[mart]
        return differences(self.rows(mart, where), compute(streams))


def differences(actual: Rows, wanted: Rows) -> list[str]:
    """Compares every cell. Only floats may differ by rounding."""
    assert wanted
    faults = [f"{key} is on one side only" for key in actual.keys() ^ wanted.keys()]
    for key in actual.keys() & wanted.keys():
        for column, value in actual[key].items():
            close = pytest.approx(value, rel=1e-12) if isinstance(value, float) else value
            if wanted[key][column] != close:
                faults.append(f"{key}: {column} is {value}, expected {wanted[key][column]}")
    return faults

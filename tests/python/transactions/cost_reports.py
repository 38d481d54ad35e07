"""Writes cost reports in the layouts that the AWS Data Exports user guide describes."""

import datetime
import gzip
import io
import itertools
import json
import time
import uuid
from collections.abc import Callable
from pathlib import Path

import pyarrow as pa
import pyarrow.parquet as pq

LAYOUTS = ("cur-new", "cur-overwrite", "cur-athena", "export-new", "export-overwrite")
Files = dict[str, bytes]


def focus_part(month: int, amounts: list[int], invoice: str) -> bytes:
    """Returns a Parquet file with some columns of FOCUS, whose rows have no identifier."""
    start = datetime.datetime(2026, month, 1, tzinfo=datetime.UTC)
    count, out = len(amounts), io.BytesIO()
    columns = {
        "BilledCost": pa.array(amounts, pa.float64()),
        "BillingAccountId": pa.array(["012345678901"] * count, pa.string()),
        "BillingPeriodStart": pa.array([start] * count, pa.timestamp("ms", "UTC")),
        "ChargeCategory": pa.array(["Usage"] * count, pa.string()),
        "InvoiceId": pa.array([invoice or None] * count, pa.string()),
        "ResourceId": pa.array([f"i-{n:04}" for n in range(count)], pa.string()),
        "Tags": pa.array([[("team", "data")]] * count, pa.map_(pa.string(), pa.string())),
    }
    pq.write_table(pa.table(columns), out, compression="snappy")
    return out.getvalue()


class Report:
    """The costs of each month are a list of parts, each with a list of amounts."""

    def __init__(self, root: Path, layout: str) -> None:
        self.layout, self.hours, self.root = layout, itertools.count(10), root
        self.write: Callable[[str, bytes], None] = self.write_local

    def write_local(self, key: str, content: bytes) -> None:
        path = self.root / key.removeprefix("billing/")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)

    def version(self, month: int, parts: list[list[int]], invoice: str = "") -> tuple[Files, Files]:
        """Returns the data files and the manifests of a new version, by key."""
        run, hour, is_new = str(uuid.uuid4()), next(self.hours), self.layout.endswith("new")
        is_focus = self.layout.startswith("focus")
        if self.layout.startswith("cur"):
            period = f"billing/costs/2026{month:02}01-2026{month + 1:02}01"
            data = f"{period}/{run}" if is_new else period
            places = [data, period]
            if self.layout == "cur-athena":
                data = f"billing/costs/costs/year=2026/month={month}"
        else:
            partition = "billing_period" if is_focus else "BILLING_PERIOD"
            period = f"{partition}=2026-{month:02}"
            stamp = f"2026-10-{1 + hour // 24:02}T{hour % 24:02}:00:00.000Z"
            run_folder = f"{period}/{stamp}-{run}" if is_new else period
            data = f"billing/costs/data/{run_folder}"
            places = [f"billing/costs/metadata/{folder}" for folder in (run_folder, period)]
        files = {}
        for number, amounts in enumerate(parts, 1):
            if is_focus:
                key = f"{data}/costs-{number:05}.snappy.parquet"
                files[key] = focus_part(month, amounts, invoice)
                continue
            lines = "".join(f"2026-{month:02}-15,{invoice},AmazonEC2,{n}\n" for n in amounts)
            text = "usage_date,invoice,service,amount\n" + lines
            files[f"{data}/costs-{number:05}.csv.gz"] = gzip.compress(text.encode())
        manifest: dict[str, object] = {"assemblyId": run, "reportKeys": list(files)}
        if not self.layout.startswith("cur"):
            manifest = {
                "executionId": run,
                "dataFiles": [f"s3://bills/{key}" for key in files],
                "additionalInfo": {"rowCount": sum(map(len, parts))},
            }
        return files, {f"{at}/costs-Manifest.json": json.dumps(manifest).encode() for at in places}

    def put(self, *steps: Files) -> None:
        for files in steps:
            # File times have the resolution of the kernel's tick.
            time.sleep(0.02)
            for key, content in files.items():
                self.write(key, content)

    def publish(self, month: int, parts: list[list[int]], invoice: str = "") -> tuple[Files, Files]:
        files, manifests = self.version(month, parts, invoice)
        self.put(files, manifests)
        return files, manifests

"""A tenant whose tap has two streams, which a test can hold while they are being read."""

import json
import os
import subprocess
import sys
from pathlib import Path
from typing import Any

from lake import Node, wait_until

# It reads its records before it waits, so a held run misses those that arrive later.
TAP = """
import json, pathlib, sys, time

def given(option):
    return json.load(open(sys.argv[sys.argv.index(option) + 1])) if option in sys.argv else None

schema = {"type": "object", "properties": {"id": {"type": "integer"}}}
keyed = {"schema": schema, "key_properties": ["id"]}
if "--discover" in sys.argv:
    root = [{"breadcrumb": [], "metadata": {"table-key-properties": ["id"]}}]
    common = {**keyed, "metadata": root}
    streams = [{"tap_stream_id": name, "stream": name, **common} for name in ("orders", "buyers")]
    print(json.dumps({"streams": streams}))
    sys.exit()
folder = pathlib.Path(given("--config")["folder"])
for stream in (given("--catalog") or given("--properties"))["streams"]:
    if any(entry["metadata"].get("selected") for entry in stream["metadata"]):
        name = stream["stream"]
        records = json.loads((folder / f"{name}.json").read_text())
        while (folder / f"{name}.hold").exists():
            (folder / f"{name}.held").touch()
            time.sleep(0.05)
        print(json.dumps({"type": "SCHEMA", "stream": name, **keyed}))
        for record in records:
            print(json.dumps({"type": "RECORD", "stream": name, "record": record}))
"""
ENTITIES = """
pack: shop
entities:
  - name: Order
    table: orders
    streams: [orders]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: buyer, type: string, from: $.buyer}
      - {name: amount, type: int64, from: $.amount}
      - {name: note, type: string, from: $.note}
      - {name: region, type: string, lookup: of_buyer.region}
    lookups:
      - {name: of_buyer, steps: [{table: buyers, on: {id: buyer}}]}
  - name: Buyer
    table: buyers
    streams: [buyers]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: region, type: string, from: $.region}
"""
MARTS = {
    "by_region": "SELECT coalesce(region, '') region, sum(amount) total FROM orders GROUP BY 1",
    "overall": "SELECT 'all' AS region, sum(total) AS total FROM by_region",
    # An amount of 0 makes this mart fail, and the next one with it.
    "shares": "SELECT 'all' AS region, sum(100 / amount) AS total FROM orders",
    "doubled": "SELECT region, total * 2 AS total FROM shares",
}
METRICS = """
models: [{name: regions, table: by_region, dimensions: [region]}]
metrics: [{name: revenue, expression: SUM(total)}]
"""


def settings(directory: Path) -> list[str]:
    """Installs the tap, and returns the settings of a node that can run it."""
    tap = directory / "tap-shop"
    tap.write_text(f"#!{sys.executable}{TAP}")
    tap.chmod(0o755)
    return [f"sources.taps={tap}", "ingest.silver_commit_interval=100ms"]


class Shop:
    """Its marts have a debounce of an hour, so only a caller who waits for them builds them."""

    def __init__(self, node: Node, slug: str, search: str = "") -> None:
        self.node, self.folder = node, node.source / slug
        node.token = node.tenant(slug)
        (self.folder / "pack/marts").mkdir(parents=True)
        common = {"description": "Totals", "days": "latest", "debounce_seconds": 3600}
        marts = [{"name": n, "sql": f"marts/{n}.sql", "grain": ["region"], **common} for n in MARTS]
        files = {f"marts/{name}.sql": sql for name, sql in MARTS.items()}
        files |= {"marts.yaml": json.dumps({"marts": marts}), "metrics.yaml": METRICS}
        files |= {"entities.yaml": ENTITIES} | ({"platinum.yaml": search} if search else {})
        for name, text in files.items():
            (self.folder / "pack" / name).write_text(text)
        node.cli("pack", "load", str(self.folder / "pack"), "--pin")
        self.order(10)
        self.move("north")
        config = json.dumps({"tap": "tap-shop", "config": {"folder": str(self.folder)}})
        node.cli("connector", "create", "--name", "erp", "--kind", "singer", "--config", config)

    def order(self, *amounts: int | str, note: str = "") -> None:
        rows = [{"id": n, "buyer": 1, "amount": a, "note": note} for n, a in enumerate(amounts)]
        (self.folder / "orders.json").write_text(json.dumps(rows))

    def move(self, region: str) -> None:
        (self.folder / "buyers.json").write_text(json.dumps([{"id": 1, "region": region}]))

    def read(self, *amounts: int) -> None:
        """Brings orders into Silver, but not into the marts."""
        self.order(*amounts)
        self.node.cli("run", "start", "erp", "--stream", "orders", "--follow")

    def hold(self) -> str:
        """Returns a run of the orders that continues after `release`."""
        (self.folder / "orders.hold").touch()
        (run,) = self.node.json("run", "start", "erp", "--stream", "orders")
        wait_until("the tap has read its records", (self.folder / "orders.held").exists)
        return str(run["id"])

    def release(self) -> None:
        (self.folder / "orders.hold").unlink()

    def launch(self, *args: str) -> subprocess.Popen[str]:
        """Starts a command, and returns once it has read the stream that is not held."""

        def count() -> int:
            return sum(run["entity"] == "buyers" for run in self.node.json("run", "list"))

        before, pipe = count(), subprocess.PIPE
        server = f"http://{self.node.addresses()['admin']}"
        env = os.environ | {"LAKEWRIGHT_SERVER": server, "LAKEWRIGHT_TOKEN": self.node.token}
        command = [self.node.binary, "--output", "json", *args]
        process = subprocess.Popen(command, env=env, stdout=pipe, stderr=pipe, text=True)
        wait_until("the command has started a run", lambda: count() > before)
        return process

    def failed_sync(self, *options: str) -> Any:
        done = self.node.cli("sync", "erp", *options, check=False)
        result = json.loads(done.stdout)
        assert (done.returncode, result["state"]) == (1, "failed")
        assert result["error"] in done.stderr
        return result


def states(entries: list[dict[str, Any]]) -> dict[str, str]:
    return {entry.get("name") or entry["stream"]: entry["state"] for entry in entries}

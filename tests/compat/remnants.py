#!/usr/bin/env python3
"""Records a lake with what 2.0 cannot create.

That is two users of one address, a push key without a digest, and samples in a real table.

Usage: remnants.py DEBUG_BINARY_OF_1.1
"""

import datetime
import json
import sys
import tarfile
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parent / "python"), str(HERE.parent / "python/console")]

from compat.record import keep, nobodys  # noqa: E402
from console_logins import accept, invite  # noqa: E402
from console_site import Client, Site  # noqa: E402
from lake import Node  # noqa: E402
from push_test import post  # noqa: E402

ARCHIVE = HERE / "1.1" / "remnants.tar.xz"
NAMESAKES = ["Al@pair.example", "al@pair.example"]
PUSH_KEY = "before-2.0"


def mix_with_samples(node: Node) -> None:
    """The name and the address make a connector one of the demo, which has too many records."""
    (spend_file := node.dir / "spend.csv").write_text("id,amount\n1,100\n")
    node.cli("load", str(spend_file), "--key", "id")
    tenant = f"tenant_id={node.json('tenant', 'show', 'acme')['id']}"
    (upload := node.lake / "uploads" / tenant / "upload=demo-crm").mkdir(parents=True)
    (upload / "sample.ndjson").write_text('{"id": 2, "amount": 9000}\n')
    config = json.dumps({"url": "upload:demo-crm", "stream": "spend", "settle_ms": 0})
    node.cli("connector", "create", "--name", "demo-crm", "--kind", "files", "--config", config)
    node.settled(node.run(connector="demo-crm"))


def record(binary: Path, directory: Path) -> None:
    node = Node(directory / "made", binary=binary)
    kept = directory / "kept"
    # Later levels refuse an address that differs only in letter case.
    node.env = {"LAKEWRIGHT_CATALOG_LEVEL": "17"}
    with node:
        site = Site(node)
        for email in NAMESAKES:
            accept(Client(site.url), invite(site, site.admin, email, "--role=viewer"))
        node.stop()
        node.env = {}
        node.start()
        node.token = node.tenant("acme")
        mix_with_samples(node)
        node.cli("connector", "create", "--name", "shop", "--kind", "push", "--config", "{}")
        post(node, '{"id": 1}', Authorization=f"Bearer {node.token}", Idempotency_Key=PUSH_KEY)
        node.settled(node.run(connector="shop"))
        node.stop()
        keep(node, kept / "stopped")
    manifest = {"made": datetime.datetime.now(datetime.UTC).date().isoformat(), "token": node.token}
    (kept / "made.json").write_text(json.dumps(manifest))
    with tarfile.open(ARCHIVE, "w:xz", preset=9) as tar:
        tar.add(kept, ".", filter=nobodys)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        record(Path(sys.argv[1]).absolute(), Path(scratch))

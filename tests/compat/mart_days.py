#!/usr/bin/env python3
"""Records a lake of version 1.1 with each kind of reader of a mart whose name meant all days.

Usage: mart_days.py BINARY_OF_1.1
"""

import json
import sys
import tarfile
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parent / "python")]

from compat.definitions import load  # noqa: E402
from compat.fill import wait_for_marts  # noqa: E402
from compat.record import keep, nobodys  # noqa: E402
from lake import Node, clock, until_noon  # noqa: E402

ARCHIVE = HERE / "1.1" / "mart_days.tar.xz"
DAY = 86_400
VIEWER = "viewer@acme.example"

ENTITIES = """\
pack: shop
settings: {least: 0}
entities:
  - name: Sale
    table: sale
    streams: [sale]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: n, type: int64, from: $.n}
"""
MARTS = {
    "daily": "SELECT id, n FROM sale",
    "ones": "SELECT id FROM sale WHERE n = 1",
    "total": "SELECT sum(n) AS n FROM daily",
    "least": "SELECT min(n) AS n FROM daily WHERE n > ${least}",
    "starred": "SELECT n FROM (SELECT * FROM daily) d WHERE as_of_date < current_date",
}
METRICS = """\
models: [{name: history, table: daily, time: as_of_date}]
metrics: [{name: opening, expression: SUM(n), at: first}]
"""
REPORT = "title: Ever\nblocks: [{title: Sum, show: list, sql: SELECT sum(n) AS n FROM daily}]\n"
QUESTIONS = """\
Query: {page: sql, parameters: [{q: SELECT sum(n) FROM daily}]}
Own: {report: {blocks: [{title: Sum, show: list, sql: SELECT sum(n) AS n FROM daily}]}}
"""
VIEWS = [
    "CREATE VIEW amounts AS SELECT daily.n FROM daily",
    "CREATE MATERIALIZED VIEW through_view AS SELECT sum(n) AS n FROM amounts",
    "CREATE MATERIALIZED VIEW by_day AS SELECT as_of_date, sum(n) AS n FROM daily GROUP BY 1",
]
RULES = [
    f'GRANT USAGE ON SCHEMA silver TO "{VIEWER}"',
    f'GRANT USAGE ON SCHEMA gold TO "{VIEWER}"',
    f'GRANT SELECT ON sale, daily TO "{VIEWER}"',
    "ALTER TABLE sale ENABLE ROW LEVEL SECURITY",
    "CREATE POLICY never_one ON sale USING (id NOT IN (SELECT o.id FROM ones o))",
    "ALTER TABLE daily ENABLE ROW LEVEL SECURITY",
    "CREATE POLICY small ON daily USING (n < 4)",
]


def pin_pack(node: Node) -> None:
    pack = node.dir / "pack"
    (pack / "reports").mkdir(parents=True)
    listing = "marts:\n"
    for name, query in MARTS.items():
        listing += f"  - {{name: {name}, description: Sales, sql: {name}.sql}}\n"
        (pack / f"{name}.sql").write_text(query)
    (pack / "marts.yaml").write_text(listing)
    (pack / "entities.yaml").write_text(ENTITIES)
    (pack / "metrics.yaml").write_text(METRICS)
    (pack / "reports" / "ever.yaml").write_text(REPORT)
    node.cli("pack", "load", str(pack), "--pin")


def fill(node: Node) -> dict[str, str]:
    """Stores the definitions and the first day. Returns the tokens of an engineer and a viewer."""
    admin = (node.data / "admin.token").read_text().strip()
    node.token = node.tenant("acme", ("admin", "operator", "engineer", "analyst"))
    pin_pack(node)
    load(node, "sale", "id,n\na,1\n")
    wait_for_marts(node)
    for statement in VIEWS:
        node.cli("sql", statement)
    (saved := node.dir / "saved").mkdir()
    (saved / "questions.yaml").write_text(QUESTIONS)
    node.cli("apply", str(saved))
    tenant_flags = ("--tenant", "acme")
    node.cli("user", "create", *tenant_flags, "--email", VIEWER, "--role", "viewer", token=admin)
    node.cli("sql", *tenant_flags, "; ".join(RULES), token=admin)
    viewer = node.json("token", "create", *tenant_flags, "--user", VIEWER, token=admin)
    return {"engineer": node.token, "viewer": viewer["secret"]}


def record(binary: Path, directory: Path) -> None:
    """The sale a is 1 on the first day. On the second it is 2, and b is 4."""
    node = Node(directory / "made", binary=binary)
    ahead = until_noon() - 2 * DAY
    try:
        node.env = clock(ahead - DAY)
        node.start()
        tokens = fill(node)
        node.stop()
        node.env = clock(ahead)
        node.start()
        load(node, "sale", "id,n\na,2\nb,4\n")
        wait_for_marts(node)
        node.cli("table", "publish", "gold.daily")
        node.stop()
        keep(node, directory / "kept")
    finally:
        node.kill()
    manifest = {"ended": time.time() + ahead, "tokens": tokens}
    (directory / "kept" / "made.json").write_text(json.dumps(manifest))
    with tarfile.open(ARCHIVE, "w:xz", preset=9) as tar:
        tar.add(directory / "kept", ".", filter=nobodys)


def opened(directory: Path) -> tuple[Node, str]:
    """Returns a node, not yet started, ten minutes after the recording, and the viewer's token."""
    with tarfile.open(ARCHIVE) as tar:
        tar.extractall(directory)
    manifest = json.loads((directory / "made.json").read_text())
    node = Node(directory)
    node.env = clock(int(manifest["ended"] + 600 - time.time()))
    node.token = manifest["tokens"]["engineer"]
    return node, manifest["tokens"]["viewer"]


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        record(Path(sys.argv[1]).absolute(), Path(scratch))

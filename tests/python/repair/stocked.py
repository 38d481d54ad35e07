"""A lake with an object of every kind."""

import json
import shutil

import grpc
import psycopg
from lake import wait_until
from lifecycle.aging import Shop, sale
from push_test import post
from pyiceberg.table import StaticTable
from transactions.server import Server

from .harm import amounts, load

SETTINGS = ["catalog.keep_records=2", "publish.interval=3s", "lance.publish_every=1s"]
DERIVED = {
    "marts.yaml": "marts: [{name: daily, description: Sales, sql: daily.sql, by: id,"
    " days: latest, debounce_seconds: 0.1}]",
    "daily.sql": "SELECT id, amount FROM sale",
    "platinum.yaml": """
features: [{name: states, table: sale, columns: [id, amount], debounce_seconds: 1}]
search: [{name: notes, table: sale, text: [note], model: meanings}]
""",
}
ROWS = 40


class Stocked:
    def __init__(self, node: Server) -> None:
        self.node, node.token = node, node.admin
        self.shop = Shop(node, "shop", DERIVED)
        node.token, node.slug = self.shop.token, "shop"
        self.version, self.rows, self.stocked = 1, {0: 0}, set[str]()
        self.shop.load(*(sale(f"s{n}", 1, note=f"cash {n}") for n in range(ROWS)))
        load(node, "t", self.rows)
        self.check()

    def stock(self, kind: str) -> None:
        """Makes sure that the newest object of a kind is in use."""
        if kind in ("silver_deletes", "gold_deletes", "iceberg_data"):
            self.version += 1
            self.shop.load(sale("s0", self.version, self.version, note="cash 0"))
            self.check()
        if kind.startswith("iceberg"):
            self.node.cli("table", "publish", "silver.sale")
        elif kind in ("lance", "checksums"):
            self.node.cli("lance", "publish")
        elif kind in ("bronze", "silver_changes", "system_rows"):
            self.rows[len(self.rows)] = 1
            load(self.node, "t", {len(self.rows) - 1: 1})
        elif kind == "access_log":
            # A node counts its entries when it stops.
            self.node.stop()
            self.node.start()
        elif kind == "temporary":
            (folder := self.node.lake / "_lakewright/probe").mkdir(exist_ok=True)
            (folder / "left").write_text("by a crash")
        elif kind == "bundle":
            tenant = next(self.node.lake.glob("bronze/*")).name
            (folder := self.node.lake / "bundles" / tenant).mkdir(parents=True, exist_ok=True)
            (folder / "left").write_text("by a crash")
        elif kind not in self.stocked:
            self.stocked.add(kind)
            self.create(kind)

    def create(self, kind: str) -> None:
        node = self.node
        match kind:
            case "gold_rows:statement":
                with psycopg.connect(**node.postgres()) as session:
                    session.execute("CREATE TABLE frozen AS SELECT id FROM sale")
            case "archive":
                for n in range(1, 5):
                    load(node, "t", {0: n})
                self.rows[0] = 4
            case "erasure" | "erasure:certificate":
                node.cli("backup", "release", token=node.admin)
                node.cli(
                    "erase", "run", "--subject", f"nobody{len(self.stocked)}@example.com", "--yes"
                )
            case "load_list":
                # Only a load of over 10,000 files writes this JSON object.
                tenant = next(node.lake.glob("bronze/*")).name
                (place := node.lake / "ledgers" / tenant / "loads").mkdir(parents=True)
                shutil.copy(node.lake / "_lakewright/cluster.json", place / "1.json")
            case "ledger":
                self.connect("many", files=300)
            case "manifest":
                # A shard's only file cannot be repacked, so it is folded.
                for shard in range(260):
                    self.connect(f"c{shard}", files=1)
            case "inbox" | "receipt" | "idempotency_key":
                config = '{"stream": "buyers"}'
                node.cli(
                    "connector", "create", "--name", kind, "--kind", "push", "--config", config
                )
                headers = {"Authorization": f"Bearer {node.token}", "Idempotency_Key": "once"}
                assert post(node, '{"id": "p"}', f"/push/shop/{kind}", **headers)[0] == 200
                if kind == "idempotency_key":
                    node.cli("run", "start", kind, "--follow")
            case "upload" | "model":
                self.upload(is_model=kind == "model")
            case "backup_record" | "backup_part":
                node.back_up()
            case "restore_claim":
                node.restore()
            case "scrub":
                node.cli("storage", "scrub", "--unlimited", token=node.admin)

    def connect(self, name: str, files: int) -> None:
        (folder := self.node.dir / name).mkdir()
        for n in range(files):
            (folder / f"{n}.ndjson").write_text(f'{{"id": "b{n}"}}\n')
        config = json.dumps({"url": str(folder), "stream": "buyers", "settle_ms": 0})
        self.node.cli("connector", "create", "--name", name, "--kind", "files", "--config", config)
        self.node.cli("run", "start", name)

    def upload(self, is_model: bool) -> None:
        fields = {2: b"kept", 3: b"tokenizer.json", 5: b'{"id": "uploaded"}'}
        request = b"".join(bytes([n << 3 | 2, len(value)]) + value for n, value in fields.items())
        with grpc.insecure_channel(self.node.addresses()["admin"]) as channel:
            channel.stream_unary("/lakewright.admin.v1.Admin/UploadFile")(
                iter([request + bytes([6 << 3, is_model])]),
                metadata=[("authorization", f"Bearer {self.node.token}")],
            )

    def total(self) -> int:
        return ROWS - 1 + self.version

    def check(self) -> None:
        """Waits until every derived table has the right rows."""
        query = """SELECT (SELECT sum(amount) FROM sale) a, (SELECT sum(amount) FROM daily) b,
            (SELECT sum(amount) FROM platinum.states WHERE known_to IS NULL) c,
            (SELECT count(*) FROM search('notes', 'money', 99, mode => 'vectors')) d"""

        def is_current() -> bool:
            rows = json.loads(self.node.cli("sql", query, check=False).stdout or "[{}]")
            return list(rows[0].values()) == [self.total()] * 3 + [ROWS]

        wait_until("the derived tables are current", is_current, 90)

    def check_iceberg(self) -> None:
        folder = next(self.node.lake.glob("silver/*/entity=sale/_iceberg"))
        published = StaticTable.from_metadata(str(folder)).scan().to_arrow()
        assert sum(published["amount"].to_pylist()) == self.total()

    def load_and_undo(self) -> None:
        load(self.node, "t", {-1: 1})
        assert amounts(self.node, "t") == self.rows | {-1: 1}
        self.node.cli("undo", "t", "--yes")
        assert amounts(self.node, "t") == self.rows

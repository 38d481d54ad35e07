"""A tenant and its Iceberg clients, and the examples in the guides."""

import contextlib
import importlib
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import duckdb
import requests
from lake import ROOT, Node
from pyiceberg.catalog.rest import RestCatalog
from pyiceberg.table import Table

FAST = [
    "ingest.commit_interval=100ms",
    "ingest.silver_commit_interval=100ms",
    "publish.interval=1s",
]
VEND = {"X-Iceberg-Access-Delegation": "vended-credentials"}


def examples(guide: str, language: str, address: str = "") -> list[str]:
    """Returns a guide's code blocks, with `address` instead of the default admin address."""
    text = (ROOT / "docs" / "guides" / f"{guide}.md").read_text().replace("127.0.0.1:7401", address)
    return re.findall(rf"```{language}\n(.*?)```", text, re.S)


@contextlib.contextmanager
def running(directory: Path, *settings: str) -> Iterator[Node]:
    node = Node(directory, [*FAST, *settings])
    try:
        node.start()
        yield node
    finally:
        node.kill()


def duck() -> duckdb.DuckDBPyConnection:
    db = duckdb.connect(config={"autoinstall_known_extensions": False})
    for name in ("avro", "httpfs", "iceberg"):
        package = Path(importlib.import_module(f"duckdb_extension_{name}").__file__).parent
        db.load_extension(str(next(package.rglob(f"{name}.duckdb_extension"))))
    return db


def values(table: Table, column: str = "n") -> list[Any]:
    return sorted(table.scan().to_arrow()[column].to_pylist())


@dataclass
class Tenant:
    node: Node
    slug: str
    token: str

    @classmethod
    def create(cls, node: Node, slug: str) -> "Tenant":
        return cls(node, slug, node.tenant(slug))

    @property
    def uri(self) -> str:
        return f"http://{self.node.addresses()['admin']}/iceberg"

    def cli(self, *arguments: str) -> Any:
        return self.node.json(*arguments, token=self.token)

    def sql(self, query: str) -> list[tuple]:
        return self.node.sql(query, self.token)

    def load(self, table: str, *lines: str) -> None:
        path = self.node.source / f"{table}.csv"
        path.write_text("\n".join(lines) + "\n")
        self.cli("load", str(path), "--key", "id")

    def request(self, path: str, method: str = "GET", **headers: str) -> requests.Response:
        headers = {"Authorization": f"Bearer {self.token}", **headers}
        return requests.request(method, f"{self.uri}/v1/{path}", headers=headers, timeout=90)

    def catalog(self, **properties: str) -> RestCatalog:
        return RestCatalog("lake", uri=self.uri, token=self.token, **properties)

    def attach(self, s3_port: int | None = None) -> duckdb.DuckDBPyConnection:
        db = duck()
        if s3_port:
            db.execute(f"SET GLOBAL s3_endpoint = '127.0.0.1:{s3_port}'")
            db.execute("SET GLOBAL s3_url_style = 'path'")
        options = f"TYPE iceberg, ENDPOINT '{self.uri}', TOKEN '{self.token}'"
        return db.execute(f"ATTACH '{self.slug}' AS lake ({options})")

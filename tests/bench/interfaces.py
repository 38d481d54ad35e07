"""One user's open connections to every interface of a node, and the peers that run the same SQL."""

import json
import select
import sys
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from typing import Any

import duckdb
import psycopg
import requests
from lakewright import ROOT, lake

sys.path += [str(ROOT / "tests/python/console" / name) for name in ("", "analysis", "ingestion")]
import analysis_pages  # noqa: E402
from admin_api.client import Api, message  # noqa: E402
from console_site import Site  # noqa: E402

Rows = Iterable[Sequence[object]]
Sql = Callable[[str], Rows]
INTERFACES = ("CLI", "gRPC", "Flight", "pgwire", "HTTP", "MCP")
PEERS = ("PostgreSQL", "DuckLake")
CHUNK_BYTES = 1 << 20


def fetch(connection: Any, statement: str) -> Rows:
    cursor = connection.execute(statement)
    return cursor.fetchall() if cursor.description else []


def chunks(file: Path) -> Iterator[bytes]:
    with file.open("rb") as stream:
        yield from iter(partial(stream.read, CHUNK_BYTES), b"")


def copy_from(connection: psycopg.Connection[Any], table: str, file: Path) -> None:
    with connection.cursor().copy(f"COPY {table} FROM STDIN (FORMAT csv, HEADER)") as copy:
        for chunk in chunks(file):
            copy.write(chunk)
            # libpq would otherwise buffer all data, and move the rest after each send.
            while connection.pgconn.flush():
                select.select([], [connection], [])


def open_ducklake(folder: Path) -> duckdb.DuckDBPyConnection:
    extensions = list((ROOT / ".venv-ducklake/lib").rglob("ducklake.duckdb_extension"))
    if not extensions:
        sys.exit("bench: DuckLake is missing; run tests/tools/setup.sh features")
    db = duckdb.connect(config={"autoinstall_known_extensions": False})
    db.load_extension(str(extensions[0]))
    db.execute(f"ATTACH 'ducklake:{folder}/peer.ducklake' AS peer; USE peer")
    return db


class Operator:
    """Has only the CLI and gRPC, because the cluster's administrator may read no rows."""

    def __init__(self, node: lake.Node, token: str, cleanup: ExitStack) -> None:
        self.node = node
        self.token = token
        self.api = cleanup.enter_context(Api(node, token))

    def cli(self, *arguments: str) -> Any:
        output = self.node.cli(*arguments, token=self.token, timeout=600).stdout
        # A statement without rows prints only its tag.
        return json.loads(output) if output.startswith(("[", "{")) else None


class User(Operator):
    """`HTTP` is the console, except for pushes. Only the CLI connects anew for each call."""

    def __init__(self, node: lake.Node, token: str, cleanup: ExitStack) -> None:
        super().__init__(node, token, cleanup)
        self.flight = cleanup.enter_context(node.connect(token)).cursor()
        cleanup.callback(self.flight.close)
        self.pgwire = cleanup.enter_context(
            psycopg.connect(**node.postgres(token), autocommit=True)
        )
        self.console = Site(node).http(token)
        self.http = cleanup.enter_context(requests.Session())
        self.http.trust_env = False
        self.http.headers["Authorization"] = f"Bearer {token}"
        self.sql: dict[str, Sql] = {
            "CLI": lambda sql: [[*row.values()] for row in self.cli("sql", sql) or []],
            "Flight": self.flight_sql,
            "pgwire": partial(fetch, self.pgwire),
            "HTTP": self.console_sql,
            "MCP": lambda sql: self.mcp("run_sql", sql=sql)["rows"],
        }

    def grpc(self, call: str, /, **fields: Any) -> list[Any]:
        return list(self.api.start(call, iter([message(call, **fields)])))

    def grpc_load(self, file: Path, **options: Any) -> list[Any]:
        def parts() -> Iterator[Any]:
            yield message("LoadFiles", options=options, file={"name": file.name, "path": str(file)})
            for chunk in chunks(file):
                part = message("LoadFiles")
                part.data = chunk
                yield part
            yield message("LoadFiles", end=True)

        return list(self.api.start("LoadFiles", parts()))

    def flight_sql(self, statement: str) -> Rows:
        self.flight.execute(statement)
        return self.flight.fetchall()

    def console_sql(self, statement: str) -> Rows:
        page = analysis_pages.run(self.console, statement)
        return analysis_pages.rows(page) if 'class="cells"' in page else []

    def mcp(self, tool: str, /, **arguments: Any) -> Any:
        parameters = {"name": tool, "arguments": arguments}
        request = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": parameters}
        result = self.http.post(f"{self.console.url}/mcp", json=request).json()["result"]
        assert not result.get("isError"), result
        return json.loads(result["content"][0]["text"])

    def push(self, connector: str, lines: list[bytes]) -> None:
        url = f"http://{self.node.addresses()['admin']}/push/bench/{connector}"
        self.http.post(url, data=b"".join(lines)).raise_for_status()

"""A tenant with an owner who has every role, and viewers."""

import json
from pathlib import Path
from typing import Any

import psycopg
from console_site import Site

Rows = list[tuple[Any, ...]]


class Company:
    def __init__(self, site: Site, slug: str) -> None:
        self.site, self.node, self.slug = site, site.node, slug
        self.token = site.tenant(slug)
        self.owner = self.connect(self.token)
        self.directory = site.node.dir / slug
        self.directory.mkdir()

    def connect(self, token: str) -> psycopg.Connection:
        return psycopg.connect(**self.node.postgres(token), autocommit=True)

    def cli(self, *args: object) -> Any:
        return json.loads(self.site.cli(self.token, *args) or "null")

    def viewer(self, name: str) -> str:
        """Creates the viewer NAME@x.example, and returns a token."""
        self.cli("user", "create", "--email", f"{name}@x.example", "--role", "viewer")
        return self.cli("token", "create", "--user", f"{name}@x.example")["secret"]

    def load(self, table: str, text: str) -> None:
        (file := self.directory / f"{table}.csv").write_text(text)
        self.cli("load", file, "--key", "id", "--name", table)

    def pin(self) -> None:
        self.cli("pack", "load", Path(__file__).with_name("pack"), "--pin")

    def ingest(self, stream: str, *records: dict[str, Any]) -> None:
        folder = self.directory / stream
        if not folder.exists():
            folder.mkdir()
            config = json.dumps({"url": str(folder), "stream": stream})
            self.cli("connector", "create", "--name", stream, "--kind", "files", "--config", config)
        lines = "".join(json.dumps(record) + "\n" for record in records)
        (folder / f"{len(list(folder.iterdir()))}.ndjson").write_text(lines)
        self.site.cli(self.token, "run", "start", stream, "--follow")


def outcome(connection: psycopg.Connection, sql: str, **options: Any) -> Rows | str:
    """Returns the rows, "denied", or another error's text."""
    try:
        return connection.execute(sql, **options).fetchall()
    except psycopg.errors.InsufficientPrivilege:
        return "denied"
    except psycopg.Error as error:
        return str(error)

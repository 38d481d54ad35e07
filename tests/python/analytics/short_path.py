"""Runs statements on the short path and on the general one."""

import re
import urllib.request
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Self

import duckdb
import psycopg
from lake import Node, wait_until


def load(node: Node, select: str) -> None:
    file = node.source / f"{len(list(node.source.iterdir()))}.parquet"
    duckdb.execute(f"COPY ({select}) TO '{file}'")
    node.cli("load", str(file), "--name", "deals", "--key", "id")


def short_queries(node: Node) -> int:
    with urllib.request.urlopen(f"http://{node.addresses()['metrics']}/metrics") as page:
        count = re.search(r"^lakewright_short_queries_total (\d+)", page.read().decode(), re.M)
    return int(count[1]) if count else 0


@dataclass
class Answer:
    rows: list[tuple]
    columns: list[tuple]
    notices: list[str]


def answer(connection: psycopg.Connection, sql: str) -> Answer:
    notices = []

    def note(notice: psycopg.errors.Diagnostic) -> None:
        notices.append(notice.message_primary)

    connection.add_notice_handler(note)
    cursor = connection.execute(sql, prepare=False)
    connection.remove_notice_handler(note)
    result = cursor.pgresult
    properties = (result.fname, result.ftype, result.fmod, result.ftable, result.ftablecol)
    columns = [tuple(read(at) for read in properties) for at in range(result.nfields)]
    return Answer(sorted(cursor, key=str), columns, notices)


class Paths:
    """Two connections of one user, of which only the first can take the short path."""

    def __init__(self, node: Node, token: str | None = None) -> None:
        self.node = node
        self.short = psycopg.connect(**node.postgres(token), autocommit=True)
        self.general = psycopg.connect(**node.postgres(token), autocommit=True)
        self.general.execute("SET optional_optimizations = off")

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.short.close()
        self.general.close()

    def execute(self, sql: str) -> None:
        self.short.execute(sql)
        self.general.execute(sql)

    def compare(self, form: str, values: Sequence[object], is_short: bool = True) -> list[list]:
        """Returns the rows for each value, and checks whether the short path returned any."""
        statements = [form.format(value) for value in values]
        expected = [answer(self.general, sql) for sql in statements]

        def takes_short_path() -> bool:
            before = short_queries(self.node)
            # Three statements can pass until the index exists.
            for _ in range(3):
                assert answer(self.short, statements[0]) == expected[0], form
            assert [answer(self.short, sql) for sql in statements] == expected, form
            return short_queries(self.node) > before

        if is_short:
            # Any commit in the background outdates the plan.
            wait_until(f"the short path answers {form}", takes_short_path)
        else:
            assert not takes_short_path(), form
        return [reference.rows for reference in expected]

"""Asks a node and PostgreSQL the same, and says how their answers compare."""
from __future__ import annotations

import contextlib
import dataclasses
import re
import time
from collections.abc import Iterator

import psycopg
import pyarrow as pa
from adbc_driver_manager import AdbcStatement
from psycopg.types.json import set_json_loads

from .answers import Json, plain, same_rows
from .dataset import Dataset
from .tree import Piece, smaller
from .upper_case import in_upper_case

SECONDS = 30  # for one answer
# The tables are small, so by default no query would get the plan of a large one.
PARALLEL = "force_parallel_mode = on"
SERIAL = "force_parallel_mode = off"
UNOPTIMIZED = "optional_optimizations = off"


@dataclasses.dataclass
class Verdict:
    """What came of one query."""

    kind: str  # same, wrong, mistyped, refused (by the node alone), unfailed (failed in PostgreSQL alone), invalid (PostgreSQL does not take it)
    got: object = None
    want: object = None
    mode: str = PARALLEL

    @property
    def is_fault(self) -> bool:
        return self.kind in ("wrong", "mistyped", "refused", "unfailed")


class Sides:
    """A connection to each."""

    def __init__(self, node, connect, data: Dataset, token: str | None = None, both_ways: bool = False):
        """With `both_ways`, each query also runs on one core: in upper case, and without optional optimisations."""
        self.postgres = connect()
        self.postgres.execute(f"SET search_path = {data.name}")
        self.postgres.execute(f"SET statement_timeout = '{SECONDS}s'")
        set_json_loads(lambda text: Json(text.decode() if isinstance(text, bytes) else text), self.postgres)
        self.node = node.connect(token, SECONDS)
        self.others = {mode: node.connect(token, SECONDS) for mode in (SERIAL, UNOPTIMIZED) if both_ways}
        for mode in (PARALLEL, *self.others):
            self.answered(f"SET {mode}", mode)

    def close(self):
        for connection in (self.postgres, self.node, *self.others.values()):
            connection.close()

    def set_mode(self, mode: str) -> None:
        self.answered(f"SET {mode}")

    @contextlib.contextmanager
    def unforced(self) -> Iterator[None]:
        """Lets the first connection choose its plans, as a client's does."""
        self.set_mode(SERIAL)
        try:
            yield
        finally:
            self.set_mode(PARALLEL)

    def expected(self, sql: str) -> list[list]:
        return [[plain(v) for v in row] for row in self.postgres.execute(sql).fetchall()]

    def answered(self, sql: str, mode: str = PARALLEL) -> list[list]:
        connection = self.node if mode == PARALLEL else self.others[mode]
        # A cursor would prepare the statement first, which takes two more calls.
        with AdbcStatement(connection.adbc_connection) as statement:
            statement.set_sql_query(sql)
            table = pa.RecordBatchReader.from_stream(statement.execute_query()[0]).read_all()
        columns = [column.to_pylist() for column in table.columns]
        return [[plain(v) for v in row] for row in zip(*columns)]

    def compare(self, sql: str, is_ordered: bool = False, other: str | None = None) -> Verdict:
        """`other`: how PostgreSQL is asked, where its words differ. In the mode SERIAL, the node gets upper case."""
        try:
            want = self.expected(other or sql)
        except psycopg.Error as error:
            # Class 22: the data fail the query, as an overflow does.
            if (error.sqlstate or "").startswith("22"):
                return self.failed(sql, error)
            return Verdict("invalid", want=str(error))
        for mode in (PARALLEL, *self.others):
            try:
                got = self.answered(in_upper_case(sql) if mode == SERIAL else sql, mode)
            except Exception as error:  # whatever the driver raises is the answer
                return Verdict("refused", str(error), want, mode)
            if not same_rows(got, want, is_ordered):
                return Verdict("wrong", got, want, mode)
        return Verdict("same", got, want)

    def failed(self, sql: str, error: psycopg.Error) -> Verdict:
        try:
            return Verdict("unfailed", self.answered(sql), str(error))
        except Exception as own:
            return Verdict("same", str(own), str(error))

    def shrink(self, query: Piece, is_ordered: bool, verdict: Verdict, seconds: float) -> tuple[Piece, Verdict]:
        """A smaller query with the same kind of fault."""
        end = time.monotonic() + seconds
        order = is_ordered and str(query.parts[-1])
        is_found = True
        while is_found:
            is_found = False
            for less in smaller(query):
                if time.monotonic() > end:
                    return query, verdict
                if len(str(less)) >= len(str(query)):
                    continue
                found = self.compare(str(less), bool(order) and str(less.parts[-1]) == order)
                if found.kind == verdict.kind and reason(found) == reason(verdict):
                    query, verdict, is_found = less, found, True
                    break
        return query, verdict


def reason(verdict: Verdict) -> str:
    """Why a node refused, without names and values: one for each kind."""
    if verdict.kind == "mistyped":
        return next((f"{got} for {want}" for got, want in zip(verdict.got, verdict.want) if got != want), "")
    if verdict.kind != "refused":
        return ""
    said = re.sub(r"caused by|Error during planning|DataFusion error|\w+_\w+: \[FlightSQL\]", " ", str(verdict.got))
    said = re.sub(r"'[^']*'|\"[^\"]*\"|`[^`]*`|\([^()]*\)|\b[a-z]\w*\.\w+|\d+", " ", said)
    return " ".join(re.findall(r"[A-Za-z]{2,}", said)[:9])

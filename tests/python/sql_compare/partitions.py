"""Checks that a query equals the union of its rows for `p`, `NOT p` and `p IS NULL`.

This is Rigger and Su's ternary logic partitioning. Each part gets its own plan, so a filter that is
simplified, moved or used for pruning wrongly loses or repeats rows.
"""

from dataclasses import dataclass

import adbc_driver_manager
import psycopg
import pyarrow as pa

from .answers import same_rows
from .expressions import PLAIN
from .generator import Generator
from .sides import PARALLEL, Sides, Verdict


@dataclass(frozen=True)
class Partitioned:
    whole: str
    condition: str

    def parts(self) -> list[str]:
        p = f"({self.condition})"
        return [f"{self.whole} WHERE {test}" for test in (p, f"NOT {p}", f"{p} IS NULL")]


def partitioned(seed: int, number: int) -> Partitioned:
    """Returns a query over any joins and subqueries, and a condition on its rows."""
    generator = Generator(seed, number)
    scope, source = generator.joined(generator.size)
    items = [*scope.order, *(generator.operand(k, scope) for k in generator.kinds(scope, PLAIN, 2))]
    columns = ", ".join(f"{item} AS c{at}" for at, item in enumerate(items))
    return Partitioned(f"SELECT {columns} FROM {source}", str(generator.condition(scope)))


def compare_parts(sides: Sides, query: Partitioned) -> Verdict:
    """Compares the node with itself. PostgreSQL decides only whether the queries are valid."""
    try:
        for sql in (query.whole, *query.parts()):
            sides.expected(sql)
    except psycopg.Error as error:
        return Verdict("invalid", want=str(error))
    for mode in (PARALLEL, *sides.others):
        try:
            whole = sides.answered(query.whole, mode)
            union = [row for part in query.parts() for row in sides.answered(part, mode)]
        except (adbc_driver_manager.Error, psycopg.Error, pa.ArrowException, OSError) as error:
            return Verdict("refused", str(error), mode=mode)
        if not same_rows(union, whole, is_ordered=False):
            return Verdict("wrong", union, whole, mode)
    return Verdict("same", union, whole)

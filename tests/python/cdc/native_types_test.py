"""Replicated times, intervals, arrays and padded strings keep their meaning."""

import contextlib
from collections.abc import Callable

from sql_compare.replicated import ListenerSides

from cdc.native_types import CHANGES, COLUMNS, QUERIES, TRIP
from cdc.replica import Replica


def test_copied_and_changed_rows_give_the_same_answers(replicate: Callable[..., Replica]) -> None:
    db = replicate(TRIP)
    db.apply(CHANGES)
    with contextlib.closing(ListenerSides(db)) as sides:
        both = (sides.node, sides.postgres)
        for connection in both:
            connection.execute("SET TimeZone = 'Europe/Berlin'")
        verdicts = {sql: sides.compare(sql) for sql in QUERIES}
        faults = [
            f"{sql}\n{verdict}" for sql, verdict in verdicts.items() if verdict.kind != "same"
        ]
        assert not faults, "\n".join(faults)
        sql = f"SELECT {COLUMNS} FROM trip ORDER BY id"
        actual, expected = (side.execute(sql, binary=True).fetchall() for side in both)
        assert actual == expected
    db.node.cli("connector", "verify", "db", "--check")
    assert db.alerts("schema_changed", "values_unreadable") == []

"""Checks that the sqllogictest files of the query crate hold PostgreSQL's results.

To add a case, write `query` and the statement on two lines, then run this file with
LAKEWRIGHT_UPDATE_ANSWERS=1.
"""

import datetime as dt
import json
import os
import re
from decimal import Decimal

import psycopg
from lake import ROOT
from sql_compare.answers import is_ordered, plain
from sql_compare.postgres import postgres

ANSWERS = ROOT / "storage/query/src/tests/answers"
RECORD = re.compile(r"^query.*\n(.+)\n(?:----\n(?:.+\n)*)?", re.M)
TYPES = {"int2": "I", "int4": "I", "int8": "I", "float4": "R", "float8": "R", "text": "T"}


def cell(value: object) -> str:
    match value:
        case None:
            return "NULL"
        case bool() | str():
            return json.dumps(value, ensure_ascii=False)
        case list():
            return f"[{', '.join(map(cell, value))}]"
        case ("span", seconds):
            return f"{seconds} seconds"
        case dt.datetime():
            return value.isoformat(" ", "microseconds")
        case Decimal():
            return f"{value:f}"
        case float():
            # The last digits depend on the machine.
            return f"{value:.12g}"
    return str(value)


def record(connection: psycopg.Connection, sql: str) -> str:
    try:
        cursor = connection.execute(sql)
    except psycopg.DataError:
        return f"query error\n{sql}\n"
    types = "".join(TYPES.get(column.type_display, "?") for column in cursor.description)
    rows = ["\t".join(cell(plain(value)) for value in row) + "\n" for row in cursor]
    if is_ordered(sql):
        return f"query {types}\n{sql}\n----\n{''.join(rows)}"
    return f"query {types} rowsort\n{sql}\n----\n{''.join(sorted(rows))}"


def test_recorded_results_are_postgresqls() -> None:
    paths = sorted(ANSWERS.glob("*.slt"))
    assert paths
    with postgres() as connect, connect() as connection:
        connection.execute(
            "CREATE TABLE item (_extra jsonb, id bigint, kind text, n bigint,"
            " price numeric(20, 2), ok boolean, day date, at timestamptz)"
        )
        load = "COPY item (id, kind, n, price, ok, day, at) FROM STDIN CSV"
        with connection.cursor().copy(load) as copy:
            copy.write((ANSWERS / "item.csv").read_text())
        for path in paths:
            current = RECORD.sub(lambda match: record(connection, match[1]), path.read_text())
            if os.environ.get("LAKEWRIGHT_UPDATE_ANSWERS"):
                path.write_text(current)
            assert path.read_text() == current, path

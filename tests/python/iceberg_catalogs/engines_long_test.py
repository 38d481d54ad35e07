"""Trino and Spark return the same rows as Flight SQL after every kind of change."""

from datetime import UTC, datetime
from pathlib import Path

from iceberg_tables.scenario import TABLES, Row, Sales, canonical, steps

from .clients import running
from .engines import Query, spark_session, trino_server
from .glue_lake import GLUE_KEYS

# Readers skip files by their bounds, so a wrong bound loses rows only with a filter.
FILTERED = "SELECT id FROM {}silver.sale WHERE amount < 0 OR rate > 90.5 OR small IS NULL"


def comparable(rows: list[Row]) -> set[tuple[int, str]]:
    """Spark returns instants in its process's zone, which is UTC, but omits the zone."""

    def aware(value: object) -> object:
        is_naive = isinstance(value, datetime) and not value.tzinfo
        return value.replace(tzinfo=UTC) if is_naive else value

    return set(enumerate(canonical({k: aware(v) for k, v in row.items()} for row in rows)))


def difference(query: Query, sql: str, expected: list[Row]) -> str | None:
    try:
        different = comparable(query(sql)) ^ comparable(expected)
    except Exception as e:
        return str(e)
    return str(sorted(different)[:2]) if different else None


def test_engines_return_the_rows_of_flight_sql(ministack: str, tmp_path: Path) -> None:
    glue = ["glue.enabled=true", f"glue.endpoint={ministack}", *GLUE_KEYS]
    with running(tmp_path, *glue) as node:
        sales, address, failures = Sales(node), node.addresses()["admin"], []
        with (
            trino_server(tmp_path / "trino", address, sales.token, ministack) as trino,
            spark_session(tmp_path, address, sales.token) as spark,
        ):
            readers = {
                "Trino": (trino, "lake."),
                "Trino with Glue": (trino, "glue.lakewright_acme_"),
                "Spark": (spark, "lake."),
            }
            for step in steps(sales):
                tables = sales.publish("--status") if step == "changed types" else TABLES
                expected = {f"SELECT * FROM {{}}{table}": sales.rows(table) for table in tables}
                expected[FILTERED] = sales.query(FILTERED.format(""))
                for reader, (query, prefix) in readers.items():
                    for sql, rows in expected.items():
                        if mismatch := difference(query, sql.format(prefix), rows):
                            failures.append(f"{reader} after {step}: {sql.format(prefix)}")
                            print(failures[-1], mismatch, flush=True)
        assert failures == []

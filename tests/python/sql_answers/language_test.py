"""Literals, windows, names and functions, compared with PostgreSQL."""

from collections.abc import Iterable, Iterator
from decimal import Decimal
from itertools import zip_longest
from pathlib import Path

import adbc_driver_flightsql.dbapi as flight
import psycopg
import pyarrow as pa
import pytest
from lake import Node
from sql_compare.answers import is_ordered
from sql_compare.dataset import Dataset
from sql_compare.postgres import postgres
from sql_compare.sides import Sides
from sql_compare.upper_case import in_upper_case

COLUMNS = {
    "id": "int",
    "kind": "text",
    "n": "int",
    "price": "num(20,2)",
    "ok": "bool",
    "day": "date",
    "at": "time",
}
ROWS = [
    (1, "bolt", 3, "19.99", True, "2025-05-01", "2025-05-01T09:00:00.4996Z"),
    (2, "axle", 12, "8191.95", False, "2025-05-02", "2025-05-02T10:00:00.5Z"),
    (3, "bolt", 0, "0.07", True, "2025-05-02", "2025-05-03T10:00:00.5Z"),
    (4, None, None, None, None, None, None),
    (5, "cog", None, None, False, "2025-06-20", "2025-06-20T23:59:59.9996Z"),
    (6, "bolt", 7, "-2.03", True, "2025-06-21", "2025-06-21T00:10:00Z"),
    (7, "axle", 3, "0.05", None, "2025-06-23", "2025-06-21T00:10:00Z"),
    (8, "axle", 11, "0.29", False, "2025-09-01", "2025-09-01T18:00:00Z"),
]
RECORDS = [dict(zip(COLUMNS, row, strict=True), version=1) for row in ROWS]
TAG_COLUMNS = {"id": "int", "tags": "list"}
TAG_ROWS = [(1, ["new", "vip", "eu"]), (2, ["eu"]), (3, ["a", "b", "c", "eu"]), (4, ["vip"])]
TAG_RECORDS = [dict(zip(TAG_COLUMNS, row, strict=True), version=1) for row in TAG_ROWS]
NUMBERS = {"int2", "int4", "int8", "float4", "float8", "numeric"}
# Santiago skips midnight, and Lord Howe Island moves by half an hour.
TRANSITIONS = {
    "UTC": "2025-12-31",
    "Europe/Berlin": "2026-03-29,2026-10-25",
    "America/Santiago": "2024-04-07,2024-09-08",
    "Australia/Lord_Howe": "2026-04-05,2026-10-04",
}
PARTS = Dataset(
    "parts",
    {"item": COLUMNS, "tagged": TAG_COLUMNS},
    {"item": ROWS, "tagged": TAG_ROWS},
    {"item": [RECORDS], "tagged": [TAG_RECORDS]},
)


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    node = Node(tmp_path_factory.mktemp("language"))
    node.start()
    try:
        PARTS.load_node(node)
        yield node
    finally:
        node.kill()


@pytest.fixture(scope="module")
def sides(node: Node) -> Iterator[Sides]:
    with postgres() as connect:
        with connect() as connection:
            PARTS.load_postgres(connection)
        sides = Sides(node, connect, PARTS)
        yield sides
        sides.close()


@pytest.fixture
def pair(node: Node, sides: Sides) -> Iterator[list[psycopg.Connection]]:
    """Connections to PostgreSQL and to the listener, on which `item` has the same columns."""
    with (
        psycopg.connect(sides.postgres.info.dsn, autocommit=True) as postgres,
        psycopg.connect(**node.postgres(), autocommit=True) as lakewright,
    ):
        postgres.execute(f"CREATE TABLE item AS SELECT {', '.join(COLUMNS)} FROM parts.item")
        postgres.execute("ALTER TABLE item ADD PRIMARY KEY (id)")
        yield [postgres, lakewright]
        postgres.execute("DROP TABLE item")


@pytest.fixture
def cursor(node: Node) -> Iterator[flight.Cursor]:
    with node.connect() as connection, connection.cursor() as cursor:
        yield cursor


def fetch(cursor: flight.Cursor, sql: str) -> pa.Table:
    cursor.execute(sql)
    return cursor.fetch_arrow_table()


def statements(subject: str, in_both_cases: bool = True) -> list[str]:
    """Returns the statements of a file as they are written, and again in upper case."""
    lines = (Path(__file__).parent / "language" / f"{subject}.sql").read_text().splitlines()
    written = [line for line in lines if not line.startswith("--")]
    return [*written, *map(in_upper_case, written)] if in_both_cases else written


def assert_same(sides: Sides, queries: Iterable[str]) -> None:
    verdicts = ((sql, sides.compare(sql, is_ordered(sql))) for sql in queries)
    if faults := [f"{sql}\n  {verdict}" for sql, verdict in verdicts if verdict.kind != "same"]:
        pytest.fail("\n".join(faults), pytrace=False)


@pytest.mark.parametrize("subject", ["joins", "lists"])
def test_results_match_postgresql(sides: Sides, subject: str) -> None:
    assert_same(sides, statements(subject))


def shown(connection: psycopg.Connection, sql: str) -> list[list[str]]:
    """Returns a result as text, with numbers rounded and dates written as their midnight."""
    cursor = connection.execute(sql)
    types = [column.type_display for column in cursor.description]

    def cell(row: int, column: int) -> str:
        value = cursor.pgresult.get_value(row, column)
        if value is None:
            return "<null>"
        if types[column].split("(")[0] in NUMBERS and not value.startswith(b"{"):
            return f"{float(value):.13g}"
        return value.decode() + " 00:00:00" * (types[column] == "date")

    rows = [[cell(row, column) for column in range(len(types))] for row in range(cursor.rowcount)]
    return rows if is_ordered(sql) else sorted(rows)


def assert_same_text(pair: list[psycopg.Connection], queries: Iterable[str]) -> None:
    faults = []
    for sql in queries:
        expected = shown(pair[0], sql)
        try:
            rows = zip_longest(expected, shown(pair[1], sql))
            faults += [f"{sql}\n  expected {a}\n  returned {b}" for a, b in rows if a != b][:1]
        except psycopg.Error as error:
            faults.append(f"{sql}\n  {error}")
    if faults:
        pytest.fail("\n".join(faults), pytrace=False)


@pytest.mark.parametrize("subject", ["forms", "json"])
def test_the_listener_matches_postgresql(pair: list[psycopg.Connection], subject: str) -> None:
    assert_same_text(pair, statements(subject))


@pytest.mark.parametrize("zone", TRANSITIONS)
def test_time_functions_across_daylight_saving(pair: list[psycopg.Connection], zone: str) -> None:
    for connection in pair:
        connection.execute(f"SET TIME ZONE '{zone}'")
    # `wall` also takes the local times that are skipped or repeated.
    moments = (
        "SELECT id, wall AT TIME ZONE 'UTC' AS at, wall, wall::date AS day, wall::text AS written"
        " FROM (SELECT id, d + id * interval '45 minutes' AS wall FROM generate_series(-48, 48) id,"
        f" unnest('{{{TRANSITIONS[zone]}}}'::timestamp(6)[]) d) walls"
    )
    columns = statements("times", in_both_cases=zone == "UTC")
    assert_same_text(pair, (f"SELECT at, {c} FROM ({moments}) m" for c in columns))


def test_the_date_style_orders_day_and_month(pair: list[psycopg.Connection]) -> None:
    for style in ("DMY", "MDY"):
        for connection in pair:
            connection.execute(f"SET DateStyle = 'ISO, {style}'")
        columns = "'1/2/2026'::date, (id || '.3.26 8:00')::timestamp, day > '5/6/2025'"
        assert_same_text(pair, [f"SELECT {columns} FROM item"])


def test_forms_that_other_databases_read_differently(pair: list[psycopg.Connection]) -> None:
    queries = [
        "SELECT * FROM item JOIN (SELECT 3 AS n) t USING (n)",
        "SELECT kind::char, (day + interval '1 month') - day FROM item",
        "SELECT kind::char(5), concat(kind::char(5), '|'), kind::char(5) = 'cog ' FROM item",
        "SELECT unnest(ARRAY[[1], [3]]), array_dims(ARRAY[[1, 2]]), n FROM unnest(ARRAY[[5]]) n",
        r"SELECT kind ~ '\bb', coalesce(at, day) FROM item",
    ]
    assert_same_text(pair, queries)


def test_column_aliases_skip_the_hidden_day_of_a_sql_table(pair: list[psycopg.Connection]) -> None:
    for connection in pair:
        connection.execute("CREATE TABLE stock AS SELECT id, kind FROM item WHERE id < 3")
    queries = [
        "SELECT a, b FROM stock x (a, b)",
        "SELECT * FROM stock x (a)",
        "SELECT id FROM item WHERE n IN (SELECT a + 2 FROM stock x (a, b))",
    ]
    assert_same_text(pair, queries)


def test_hundreds_of_alternatives(pair: list[psycopg.Connection]) -> None:
    alternatives = " OR ".join(f"(n = {n} AND kind <> 'cog')" for n in range(260))
    assert_same_text(pair, [f"SELECT id FROM item WHERE {alternatives}"])


@pytest.mark.parametrize("excluded", ["NO OTHERS", "CURRENT ROW", "GROUP", "TIES"])
def test_aggregates_over_every_kind_of_frame(sides: Sides, excluded: str) -> None:
    calls = "count(*) sum(n) sum(price) avg(price) min(kind) max(n) stddev(n) bool_or(ok) bit_or(n)"
    others = ["covar_pop(n, id)", "corr(n, id)", "avg(n) FILTER (WHERE ok)"]
    columns = ", ".join(f"{call} OVER w" for call in [*calls.split(), *others])
    windows = [
        "ORDER BY id ROWS 1 PRECEDING",
        "PARTITION BY ok ORDER BY id ROWS BETWEEN 1 FOLLOWING AND UNBOUNDED FOLLOWING",
        "ORDER BY day RANGE BETWEEN '3 days' PRECEDING AND '1 day' PRECEDING",
        "ORDER BY n DESC RANGE BETWEEN 1 FOLLOWING AND 3 FOLLOWING",
        "ORDER BY kind GROUPS BETWEEN 1 PRECEDING AND CURRENT ROW",
        "ORDER BY kind RANGE UNBOUNDED PRECEDING",
    ]
    query = "SELECT id, {} FROM item WINDOW w AS ({} EXCLUDE {})"
    assert_same(sides, (query.format(columns, window, excluded) for window in windows))


def test_mistakes_are_invalid_arguments(cursor: flight.Cursor) -> None:
    faults = []
    for sql in statements("mistakes"):
        try:
            message = f"returned {fetch(cursor, sql).num_rows} rows"
        except (flight.Error, pa.ArrowException, OSError) as error:
            message = str(error)
        if "InvalidArgument" not in message or "bug" in message:
            faults.append(f"{sql}\n  {message}")
    if faults:
        pytest.fail("\n".join(faults), pytrace=False)


def test_a_series_keeps_its_column_value_beside_its_alias(cursor: flight.Cursor) -> None:
    sql = "SELECT *, k, value + k, -k FROM RANGE(1, 3) k WHERE k > (SELECT min(id) FROM item)"
    assert fetch(cursor, sql).to_pylist() == [
        {"value": 2, "k": 2, "k.value + k.value": 4, "(- k.value)": -2}
    ]


def test_names_in_extensions_are_folded(cursor: flight.Cursor) -> None:
    sql = "SELECT * EXCLUDE (_SOURCE_KEY, _EXTRA) FROM item"
    assert fetch(cursor, sql).column_names == [*COLUMNS]
    for modifier, row in [
        ("EXCEPT (N)", {"Total": 2}),
        ("EXCLUDE (Total)", {"n": 1}),
        ("REPLACE (N + 5 AS N)", {"n": 6, "Total": 2}),
    ]:
        sql = f'SELECT * {modifier} FROM (SELECT 1 AS n, 2 AS "Total") t'
        assert fetch(cursor, sql).to_pylist() == [row]
    assert "generate_series" in str(fetch(cursor, "EXPLAIN SELECT * FROM GENERATE_SERIES(1, 2)"))


def test_result_types(cursor: flight.Cursor) -> None:
    types = {
        "1.5": pa.float64(),
        "n * 0.1": pa.float64(),
        "price / id": pa.float64(),
        "price * 0.19": pa.decimal128(23, 4),
        "price / 3": pa.decimal128(38, 20),
        "avg(price) OVER ()": pa.decimal128(38, 20),
        "lag(price, 1, 0.5) OVER ()": pa.decimal128(20, 2),
        "CASE WHEN ok THEN n ELSE 'none' END": pa.string(),
        "array_upper(ARRAY[n], 1)": pa.int64(),
        "any_value(day) OVER ()": pa.date32(),
        "avg(at - day) OVER ()": pa.duration("us"),
        "(sum(at - day) OVER ())::bigint": pa.int64(),
        "ARRAY[(at - day) * 2]": pa.list_(pa.duration("us")),
        "coalesce(at, day)": pa.timestamp("ns"),
        "day + interval '2 weeks'": pa.date32(),
        "(day + interval '2 weeks') AT TIME ZONE 'Asia/Tokyo'": pa.timestamp("us"),
    }
    assert fetch(cursor, f"SELECT {', '.join(types)} FROM item").schema.types == [*types.values()]


@pytest.mark.parametrize("kind", ["VIEW", "MATERIALIZED VIEW", "TABLE"])
def test_a_stored_quotient_keeps_its_digits(node: Node, kind: str) -> None:
    name = kind.lower().replace(" ", "_") + "_of_units"
    query = "SELECT avg(price / 100000000) AS unit FROM item WHERE id = 3"
    node.cli("sql", f"CREATE {kind} {name} AS {query}")
    expected = [(Decimal("7e-10"),)]
    assert node.sql(f"SELECT unit FROM {name}") == expected
    with psycopg.connect(**node.postgres()) as connection:
        assert connection.execute(f"SELECT unit FROM {name}").fetchall() == expected


def test_a_view_has_the_meaning_of_its_query(cursor: flight.Cursor) -> None:
    fetch(cursor, "CREATE VIEW steps AS SELECT generate_series(1, 3) AS step")
    assert fetch(cursor, "SELECT sum(step) FROM steps")[0][0].as_py() == 6
    fetch(cursor, "CREATE VIEW dear AS SELECT id FROM item WHERE price / n > 1")
    with pytest.raises((flight.Error, pa.ArrowException, OSError), match="division by zero"):
        fetch(cursor, "SELECT count(*) FROM dear")


def test_an_attempted_cast_of_invalid_json_is_null(cursor: flight.Cursor) -> None:
    sql = "SELECT TRY_CAST(doc AS jsonb) FROM (VALUES ('[1,2]'), ('[1')) t (doc)"
    assert fetch(cursor, sql)[0].to_pylist() == ["[1, 2]", None]


def test_decimal_columns_are_compared_without_a_cast(cursor: flight.Cursor) -> None:
    sql = "EXPLAIN SELECT id FROM item WHERE price BETWEEN 0.06 - 0.01 AND 0.06 + 0.01"
    plan = str(fetch(cursor, sql).to_pylist())
    assert "price_max" in plan
    assert "CAST" not in plan


def test_duplicate_names_are_returned_as_written(cursor: flight.Cursor) -> None:
    assert fetch(cursor, "SELECT id, n AS id, 1 AS id FROM item").column_names == ["id"] * 3
    assert fetch(cursor, "SELECT *, 1 AS n FROM item").column_names == ["_extra", *COLUMNS, "n"]


def test_order_by_expressions_may_use_output_names(cursor: flight.Cursor) -> None:
    for sql, first in [
        ("SELECT id * 2 AS twice FROM item ORDER BY -twice", 16),
        ("SELECT sum(n) AS n FROM item GROUP BY kind ORDER BY -n", 26),
    ]:
        assert fetch(cursor, sql)[0][0].as_py() == first


@pytest.mark.parametrize("precision", [20, 38])
def test_the_median_of_decimals_is_exact(cursor: flight.Cursor, precision: int) -> None:
    value = f"(price + id * 0.01)::numeric({precision}, 2)"
    rows = "FROM item WHERE id IN (7, 8)"  # 0.12 and 0.37
    for sql, expected in [
        (f"SELECT median({value}) {rows}", "0.245"),
        (f"SELECT median(-{value}) {rows} GROUP BY kind", "-0.245"),
        (f"SELECT median(DISTINCT {value}) {rows}", "0.245"),
        (f"SELECT median({value}) OVER (ORDER BY id ROWS 1 PRECEDING) {rows} ORDER BY id", "0.245"),
    ]:
        column = fetch(cursor, sql)[0]
        assert (column[-1].as_py(), column.type) == (Decimal(expected), pa.decimal128(38, 3))


def test_maps_combine_constants_and_columns(cursor: flight.Cursor) -> None:
    sql = "SELECT map(['k'], [n]) AS a, map([id], ['v']) AS b FROM item ORDER BY id"
    expected = [{"a": [("k", row[2])], "b": [(row[0], "v")]} for row in ROWS]
    assert fetch(cursor, sql).to_pylist() == expected


@pytest.mark.parametrize(
    ("columns", "message"),
    [
        ("sum(sum(n))", "an aggregate is not allowed in another aggregate"),
        ("sum(rank() OVER ())", "a window function is allowed only in"),
        ("corr(DISTINCT n, id)", "corr does not support DISTINCT"),
        ("sum(DISTINCT 9223372036854775807 - id), count(DISTINCT n)", "sum is out of range"),
        ("-(id - 2 - 9223372036854775807)", "overflow"),
    ],
)
def test_errors_name_the_cause(cursor: flight.Cursor, columns: str, message: str) -> None:
    with pytest.raises((flight.Error, pa.ArrowException, OSError), match=message):
        fetch(cursor, f"SELECT {columns} FROM item")


def test_select_extra(cursor: flight.Cursor) -> None:
    fetch(cursor, "SET select_extra = false")
    fetch(cursor, "CREATE VIEW everything AS SELECT * FROM item")
    queries = [
        "SELECT * FROM item",
        "SELECT i.* FROM silver.item i JOIN item j USING (id)",
        "SELECT * FROM (SELECT * FROM item) t",
        "SELECT * EXCLUDE (_extra) FROM item",
        "SELECT * FROM item a NATURAL JOIN item b",
        "SELECT * FROM everything",
    ]
    assert [fetch(cursor, sql).column_names for sql in queries] == [[*COLUMNS]] * len(queries)
    assert fetch(cursor, "SELECT *, _extra FROM item").column_names == [*COLUMNS, "_extra"]
    assert fetch(cursor, "SELECT * FROM item ORDER BY 1 DESC")[0][0].as_py() == len(ROWS)
    assert fetch(cursor, "SHOW select_extra")[0][0].as_py() == "off"
    with pytest.raises(flight.Error, match="must be on or off"):
        fetch(cursor, "SET select_extra = 'sometimes'")
    fetch(cursor, "RESET select_extra")
    for table in ("item", "everything"):
        assert fetch(cursor, f"SELECT * FROM {table}").column_names == ["_extra", *COLUMNS]

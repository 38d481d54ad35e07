"""Clients write the same tables as in PostgreSQL, and the catalog lists the same types."""

import subprocess
from pathlib import Path
from urllib.parse import quote

import psycopg
import pytest
from lake import ROOT

from dbt_projects.project import Database, Project, Tenant

SIGNATURE = b"PGCOPY\n\xff\r\n\0" + bytes(8)
BINARY_ROW = b"\0\2" + b"\0\0\0\4\0\0\0\7" + b"\0\0\0\1x"
# What follows `COPY t`, and its data.
COPIES = [
    ("FROM STDIN", b""),
    ("FROM STDIN", b"1\ta\\tb\\\\N\\101\\x41\\q\\\n\n\\N\t\\N\n3\t\n\\.\n"),
    ("FROM STDIN (DELIMITER '|', NULL 'nil')", " 1 |é\\|\r\nnil|nil".encode()),
    ("FROM STDIN CSV HEADER", b'a,b\n1,"x,""y""\r\nz"\n2,\n3,""\n"4", a"b,c"d \n5,"\\."'),
    ("FROM STDIN CSV QUOTE '''' ESCAPE '\\'", b"1,'a\\'b\\\\c\\d'\r2,\"\r"),
    ("FROM STDIN (FORMAT csv, FORCE_NULL (n), FORCE_NOT_NULL (s))", b'"",\n'),
    ("(s, n) FROM STDIN (FORMAT csv, HEADER match)", b'"s",n\nx,1\n'),
    ("(s) FROM STDIN CSV", b"x\n\ny\n"),
    ("FROM STDIN BINARY", SIGNATURE + BINARY_ROW + b"\0\2" + b"\xff" * 10),
    ("FROM STDIN (FORMAT csv, HEADER match)", b"s,n\n1,1\n"),
    ("FROM STDIN CSV", b"1,a\n2\n"),
    ("FROM STDIN CSV", b"1,a,b\n"),
    ("FROM STDIN CSV", b'1,"a\n'),
    ("FROM STDIN CSV", b"1,a\nx,b\n"),
    ("FROM STDIN CSV", b"1.5,a\n"),
    ("FROM STDIN CSV", b"1,\xff\n"),
    ("FROM STDIN", b"1\t\\000\n"),
    ("(s) FROM STDIN", b"a\nb\rc\n"),
    ("(other) FROM STDIN", b""),
    ("FROM STDIN BINARY", SIGNATURE + BINARY_ROW[:-1]),
    ("FROM STDIN BINARY", b"x" + SIGNATURE),
]
TYPED = """SELECT n::numeric a, NULL::numeric b, 1.5 c, n::numeric(8, 2) d, n::numeric(8, 2) * 2 e,
    s::varchar(7) f, s::varchar g, s::char(3) h, gen_random_uuid() i, NULL::uuid j, n::int2 k,
    round(n / 3.0, 2) l, n / 3.0 m, '{}'::jsonb o, sum(n::int8) OVER () p, upper(s::varchar(7)) q
    FROM (VALUES (1, 'x')) v (n, s)"""
PARAMETERS = [
    "SELECT floor($1), round($2), round($3, $4), power($5, $6), to_timestamp($7)",
    "SELECT make_timestamp($1, $2, $3, $4, $5, $6), date_bin($7, now(), $8), age($9, now())",
    "SELECT encode($1, 'hex'), now() - $2 * interval '1 day' FROM t WHERE $3 AND n = $4",
    "INSERT INTO t (day, n, id) VALUES ($1, $2, $3), ($4, 1 + $5, NULL)",
    "INSERT INTO t (day, n) SELECT $1, n FROM t WHERE n > $2",
    "SELECT * FROM generate_series($1, $2, interval '1 day') a, generate_series(now(), $3, $4) b",
    "SELECT array_cat(ARRAY[n], $1), age(day::timestamp, $2), atan2($3, $4) FROM t",
    "SELECT jsonb_typeof($1), value #> $2 FROM jsonb_each($3)",
    "SELECT a && $1, v.a && $2 FROM (SELECT ARRAY[day] AS a FROM t) v",
    "UPDATE t SET day = $1 WHERE n = $2",
    "DELETE FROM t WHERE n = ANY($1)",
]


def url(database: Database) -> str:
    login = {name: quote(str(value), safe="") for name, value in database.login.items()}
    return "postgresql://{user}:{password}@/{dbname}?host={host}&port={port}".format(**login)


def test_copy_formats_and_errors(ours: Tenant, theirs: Database) -> None:
    def outcome(c: psycopg.Connection, options: str, data: bytes, size: int) -> object:
        try:
            with c.transaction(force_rollback=True), c.cursor() as cursor:
                with cursor.copy(f"COPY t {options}") as copy:
                    for at in range(0, len(data), size):
                        copy.write(data[at : at + size])
                        c.pgconn.flush()
                return cursor.rowcount, sorted(c.execute("TABLE t"), key=repr)
        except psycopg.Error as error:
            return error.sqlstate

    with ours.connect() as connection, theirs.connect() as reference:
        for c in (connection, reference):
            c.execute("CREATE TABLE t (n int, s text)")
        for options, data in COPIES:
            for size in (1, 1_000):
                expected = outcome(reference, options, data, size)
                assert outcome(connection, options, data, size) == expected, (options, data)


def test_a_failed_copy_stores_nothing(ours: Tenant) -> None:
    rows = (b"1\t" + b"x" * 999 + b"\n") * 10_000
    with ours.connect() as c:
        c.execute("CREATE TABLE t (n int, s text)")
        for wrong in (b"x\tx\n", b"1\n", b"\\.\n"):
            with pytest.raises(psycopg.DataError), c.cursor().copy("COPY t FROM STDIN") as copy:
                copy.write(rows + wrong + rows)
        with pytest.raises(KeyError), c.cursor().copy("COPY t FROM STDIN") as copy:
            copy.write(rows)
            raise KeyError
        with c.cursor().copy("COPY t FROM STDIN"):
            c.pgconn.put_copy_data(rows)
    assert ours.sql("SELECT count(*) FROM t") == [(10_000,)]
    assert "load" in ours.error("COPY silver.orders FROM STDIN")
    analyst = Database(ours.node.postgres(ours.user("analyst")))
    assert "engineer" in analyst.error("COPY t FROM STDIN")


def test_libraries_write_tables(ours: Tenant, theirs: Database, tmp_path: Path) -> None:
    (tmp_path / "rows.csv").write_text('3,1.005,\\x00,4:05 PM,2026-03-01,"{1,2}","a\nb"\n')
    script = Path(__file__).with_name("write_frames.py")
    for address in map(url, (theirs, ours)):
        subprocess.run([ROOT / ".venv-drivers/bin/python", script, address], check=True)
        copy = ["psql", "-X", address, "-c", r"\copy records from rows.csv csv"]
        subprocess.run(copy, cwd=tmp_path, check=True)
    records = "(SELECT id, price, raw, t, at, list::text, note FROM records) r"
    keys = "(SELECT id::text, doc::text FROM keys) k"
    for table in ("psycopg2", "psycopg", "multi", "adbc", "polars", "polars_adbc", records, keys):
        assert ours.content(table) == theirs.content(table), table


def test_declared_types_are_listed(ours: Tenant, theirs: Database) -> None:
    statements = [
        f"CREATE VIEW a AS {TYPED}",
        "CREATE TABLE b AS SELECT * FROM a",
        "CREATE VIEW c AS SELECT * FROM b UNION ALL SELECT * FROM a",
        "CREATE TABLE d (a numeric, b numeric(9, 3), c varchar(4), d uuid, e int)",
        "SELECT table_name, column_name, data_type, character_maximum_length, numeric_precision,"
        " numeric_scale FROM information_schema.columns WHERE length(table_name) = 1",
    ]
    listed = set(ours.sql(*statements))
    assert listed == set(theirs.sql(*statements))
    sized = f"{statements[-1]} AND data_type ~ 'numeric|character'"
    assert set(ours.sql(sized)) == set(theirs.sql(sized))
    cents = (
        "INSERT INTO b (a, b, c) VALUES (19.49, 19.49, 19.49)",
        "SELECT a, b, c FROM b ORDER BY 1",
    )
    assert ours.sql(*cents) == theirs.sql(*cents)


def test_parameter_types(ours: Tenant, theirs: Database) -> None:
    def types(c: psycopg.Connection, sql: str) -> list[int]:
        c.pgconn.prepare(b"", sql.encode())
        described = c.pgconn.describe_prepared(b"")
        assert described.nparams, described.error_message
        return [described.param_type(at) for at in range(described.nparams)]

    with ours.connect() as connection, theirs.connect() as reference:
        for c in (connection, reference):
            c.execute("CREATE TABLE t (n int, day date, id uuid)")
        actual, expected = (
            {sql: types(c, sql) for sql in PARAMETERS} for c in (connection, reference)
        )
    assert actual == expected


@pytest.mark.parametrize("kind", ["TABLE", "MATERIALIZED VIEW"])
def test_as_of_date_is_an_ordinary_name(ours: Tenant, kind: str) -> None:
    ours.sql(f"CREATE {kind} a AS SELECT id, status AS as_of_date FROM orders WHERE id = 1")
    assert ours.sql(f"CREATE {kind} b AS SELECT * FROM a", "TABLE b") == [(1, "open")]
    assert "silver.orders" in ours.node.cli("explain", "row", "gold.b", "id=1").stdout


def test_incremental_models_change_columns(ours: Tenant, theirs: Database, tmp_path: Path) -> None:
    project, names = Project(tmp_path, "analytics"), set()
    for columns in (
        "n::numeric as amount, 'a'::varchar(2) as code, true as old from generate_series(1, 3) n",
        "n + 0.49 as amount, 'abcd'::varchar(4) as code, 1 as new from generate_series(3, 4) n",
    ):
        for strategy in ("append", "delete+insert", "merge"):
            for change in ("append_new_columns", "sync_all_columns"):
                names.add(name := f"grow_{strategy[:5]}_{change}")
                config = f"incremental_strategy='{strategy}', on_schema_change='{change}'"
                sql = f"{{{{ config(unique_key='n', {config}) }}}} select n, {columns}"
                project.model(name, "incremental", sql)
        for database in (ours, theirs):
            project.run(database, "run --select grow_*")
        for name in names:
            assert ours.content(f"analytics.{name}") == theirs.content(f"analytics.{name}"), name


def test_grants_follow_the_model(ours: Tenant, tmp_path: Path) -> None:
    project, admin = Project(tmp_path), Database(ours.node.postgres(dbname=ours.slug))
    viewer = Database(ours.node.postgres(ours.user("viewer")))
    kinds = ("view", "table", "incremental")
    admin.sql('CREATE GROUP sales USER "viewer@shop.example"', "CREATE GROUP other")
    admin.sql("GRANT USAGE ON SCHEMA gold TO sales")
    for grantees in (["sales"], ["other"], ["sales", "other"], ["sales"], []):
        for kind in kinds:
            config = f"{{{{ config(grants={{'select': {grantees}}}) }}}}"
            project.model(f"shared_{kind}", kind, f"{config} select 1 as n")
        project.run(admin, "run --select shared_*")
        for sql in (f"SELECT max(n) FROM shared_{kind}" for kind in kinds):
            if "sales" in grantees:
                assert viewer.sql(sql) == [(1,)]
            else:
                assert viewer.error(sql).startswith("42")
    assert "admin" in ours.error("BEGIN", "CREATE TABLE t (n int)", "GRANT SELECT ON t TO sales")
    assert "nobody" in admin.error("CREATE TABLE t (n int); GRANT SELECT ON t TO nobody")
    assert admin.error("TABLE t").startswith("42P01")


def test_only_a_models_own_grants_end_with_it(ours: Tenant) -> None:
    admin = Database(ours.node.postgres(dbname=ours.slug))
    listed = """SELECT grantee FROM information_schema.role_table_grants WHERE table_name = 't'
        AND grantor = current_role AND grantee != current_role ORDER BY 1"""
    replace = """CREATE TABLE s.t__dbt_tmp AS SELECT 1 AS n;
        ALTER TABLE IF EXISTS s.t RENAME TO t__dbt_backup; ALTER TABLE s.t__dbt_tmp RENAME TO t;"""
    admin.sql("CREATE GROUP a; CREATE GROUP b; CREATE GROUP lasting", "CREATE SCHEMA s")
    admin.sql(f"{replace} GRANT SELECT ON s.t TO a", "GRANT SELECT ON s.t TO lasting")
    assert admin.sql(listed) == [("a",), ("lasting",)]
    assert admin.sql(f"{replace} GRANT SELECT ON s.t TO b", listed) == [("b",), ("lasting",)]
    assert "admin" in ours.error(f"{replace} GRANT SELECT ON s.t TO a")
    assert ours.sql(listed) == []
    ours.sql(replace)
    assert admin.sql(listed) == [("lasting",)]


def test_guarded_subqueries_aliases_and_bytes(ours: Tenant, theirs: Database) -> None:
    columns = "id int, kind text, n int, price numeric, ok boolean, day date, at timestamptz"
    with ours.connect() as connection, theirs.connect() as reference:
        for c in (connection, reference):
            c.execute(f"CREATE TABLE item ({columns})")
            with c.cursor().copy("COPY item FROM STDIN CSV") as copy:
                copy.write((ROOT / "storage/query/src/tests/answers/item.csv").read_bytes())
        for sql in Path(__file__).with_name("queries.sql").read_text().splitlines():
            actual, expected = (sorted(c.execute(sql), key=repr) for c in (connection, reference))
            assert actual == expected, sql

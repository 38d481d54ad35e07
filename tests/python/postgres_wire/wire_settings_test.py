"""Settings, SCRAM and error positions."""

import re
from typing import Any

import psycopg
import pytest
from lake import Node, wait_until
from psycopg import Connection

# The statements of each script run one by one, and give the same results as in PostgreSQL.
SCRIPTS = {
    "inert": """SET enable_seqscan = false; SHOW enable_seqscan; SET enable_seqscan = maybe;
        SET temp_buffers = '16MB'; SHOW temp_buffers; SET geqo_effort = 11; SHOW block_size;
        SELECT setting, unit FROM pg_settings WHERE name = 'temp_buffers';
        SET lock_timeout = 60000; SHOW lock_timeout""",
    "dates": """SET datestyle = 'ISO', 'European'; SET datestyle = ISO; SHOW datestyle;
        SELECT '1/2/2026'::date, (id || '/2/2026')::date FROM orders ORDER BY 2;
        SELECT '{1/2/2026,NULL}'::date[], ARRAY['1/2/2026']::date[]; SET datestyle = YMD;
        SELECT '01/02/03'::date, '99-Jan-08'::date, '8 Jan 1999'::date, date '2026-01-02',
            timestamp '26.3.4 10:00'""",
    "floats": """SET extra_float_digits = 0; SELECT 0.1::float8 + 0.2::float8, ARRAY[pi()::real];
        SET extra_float_digits = -13;
        SELECT unnest('{99.9,-0.00001234,1.26,0,-Infinity,NULL}'::float8[])""",
    "custom": """SELECT current_setting('app.name', true); SET app.name = off; SHOW app.name;
        BEGIN; SELECT set_config('app.name', name, true) FROM orders WHERE id = 2;
        SELECT id FROM orders WHERE name = current_setting('app.name'); COMMIT; SHOW app.name;
        SELECT set_config('app.name', 'x', false) FROM orders WHERE id = 9; SHOW app.name;
        SELECT set_config('app.name', 'y', false), 1 / (id - id) FROM orders; SELECT 1;
        SHOW app.name; SELECT set_config('nothing', '1', false)""",
    "zones": """SET TIME ZONE "Asia/Tokyo"; SHOW timezone; SET TIME ZONE -3; SHOW timezone;
        SET timezone = '+02:00'; SELECT max(at)::text FROM orders;
        SET TIME ZONE INTERVAL '+02:00' HOUR TO MINUTE; SELECT max(at)::text FROM orders;
        SELECT abbrev, utc_offset FROM pg_timezone_names WHERE name = 'Asia/Kolkata'""",
    "read only": """SET SESSION CHARACTERISTICS AS TRANSACTION READ WRITE,
            ISOLATION LEVEL REPEATABLE READ;
        SHOW transaction_isolation; BEGIN READ ONLY; SHOW transaction_read_only;
        CREATE VIEW never AS SELECT 1; ROLLBACK; SHOW transaction_read_only""",
    "search path": """SET search_path = missing, information_schema; SELECT current_schema();
        WITH tables AS (SELECT table_name AS t FROM tables)
        SELECT t FROM tables WHERE t = 'orders'""",
    "sleep": "SET statement_timeout = 50; SELECT pg_sleep(60)",
    "recursion": """SELECT id, (WITH RECURSIVE r(n) AS (SELECT o.id UNION ALL
            SELECT n + o.id FROM r WHERE n < 6) SELECT count(*) FROM r) FROM orders o ORDER BY 1;
        SELECT id, (WITH RECURSIVE r(n) AS (SELECT 0::int8 UNION
            SELECT (n + 1) % coalesce(length(o.name), 2) FROM r)
            SELECT max(n) FROM r) FROM orders o ORDER BY 1""",
}


def outcome(connection: Connection, sql: str) -> Any:
    try:
        cursor = connection.execute(sql)
    except psycopg.Error as error:
        return error.sqlstate
    return cursor.fetchall() if cursor.description else cursor.statusmessage


@pytest.mark.parametrize("name", SCRIPTS)
def test_script(ours: Connection, theirs: Connection, name: str) -> None:
    actual, expected = ([outcome(c, s) for s in SCRIPTS[name].split(";")] for c in (ours, theirs))
    assert actual == expected


def test_settings_that_would_change_results_are_refused(ours: Connection) -> None:
    for assignment in (
        "array_nulls = off",
        "transform_null_equals = on",
        "quote_all_identifiers = on",
        "datestyle = 'ISO, German'",
        "timezone_abbreviations = India",
        "max_connections = 1",
        f"app.large = '{'x' * 40_000}'",
    ):
        assert outcome(ours, f"SET {assignment}") == "22023", assignment[:30]
    assert outcome(ours, "SET array_nulls = true") == "SET"


@pytest.mark.parametrize(
    ("sql", "values"),
    [
        ("SELECT 'é';\nSELECT id,\n  name) FROM orders", None),
        ("SELECT 'é'; SELECT id FROM orders WHERE", None),
        ("/* a */ SELECT %s AS nme, nme FROM orders", ["a long value"]),
        ("SELECT %s, id FROM orders WHERE id = = 1", ["a long value"]),
        ("SELECT missing.id FROM orders, missing", None),
        ("SELECT o.id, o.nme FROM orders o", None),
        ("SELECT a.id, id FROM orders a, orders b", None),
        ("SELECT id, lowr(name) FROM orders", None),
        ("SELECT day, name FROM orders GROUP BY 1", None),
        ("SELECT 1, 'x1'::int", None),
        ("SELECT CAST(id AS whole) FROM orders", None),
        ("CLOSE a b", None),
    ],
)
def test_error_position(
    ours: Connection, theirs: Connection, sql: str, values: list[str] | None
) -> None:
    positions = []
    for connection in ours, theirs:
        with pytest.raises(psycopg.Error) as error:
            connection.execute(sql, values)
        positions.append(error.value.diag.statement_position)
    assert positions[0] == positions[1] is not None


def test_set_config_is_never_ignored(ours: Connection) -> None:
    change, read = "set_config('jit', 'on', false)", "current_setting('jit')"
    for rest in f"{change}, {read}", f"1 FROM (SELECT {change}) s", f"1 FROM {change}":
        with pytest.raises(psycopg.Error, match="set_config"):
            ours.execute(f"SELECT {rest}")
    assert outcome(ours, f"SELECT {read}, {change}") == [("off", "on")]


def test_a_reader_lacks_the_privilege_to_write(node: Node) -> None:
    node.cli("user", "create", "--email", "reader@acme.example", "--role", "analyst")
    token = node.json("token", "create", "--user", "reader@acme.example")["secret"]
    with psycopg.connect(**node.postgres(token), target_session_attrs="read-write") as c:
        assert outcome(c, "SELECT pg_is_in_recovery()") == [(False,)]
        assert outcome(c, "CREATE VIEW never AS SELECT 1") == "42501"


def test_explain_options(ours: Connection) -> None:
    [(plans,)] = outcome(
        ours, "EXPLAIN (COSTS off, FORMAT JSON) SELECT id FROM postgres.silver.orders"
    )
    assert "Node Type" in plans[0]["Plan"]
    assert "output_rows" in str(outcome(ours, "EXPLAIN (ANALYZE) SELECT id FROM orders"))
    assert outcome(ours, "EXPLAIN (FORMAT XML) SELECT 1") == "0A000"


def test_explain_lists_estimates_only_on_request(ours: Connection) -> None:
    explain = "EXPLAIN SELECT id FROM orders ORDER BY name"
    assert outcome(ours, explain)[0][0] == "logical_plan"
    for setting in ("application_name = postgres_fdw", "explain_estimates = always"):
        ours.execute(f"RESET ALL; SET {setting}")
        cursor = ours.execute(explain)
        assert [column.name for column in cursor.description] == ["QUERY PLAN"]
        first, *inputs = (line for (line,) in cursor)
        assert re.fullmatch(r"\w+  \(cost=[\d.]+\.\.[\d.]+ rows=3 width=8\)", first)
        assert inputs[0].startswith("  ->  ")
        assert outcome(ours, "EXPLAIN SELECT nothing FROM orders") == "42703"
    ours.execute("SET application_name = postgres_fdw; SET explain_estimates = never")
    assert outcome(ours, explain)[0][0] == "logical_plan"


def test_a_transaction_sees_later_loads_unless_it_asks_for_a_snapshot(node: Node) -> None:
    token = node.tenant("initech")
    count = "SELECT count(*) FROM tasks"

    def load(key: int) -> None:
        (path := node.dir / f"tasks-{key}.csv").write_text(f"id,page\n{key},home\n")
        node.cli("load", str(path), "--name", "tasks", token=token)

    login = node.postgres(token)
    with psycopg.connect(**login) as plain, psycopg.connect(**login) as fixed:
        # Only a query takes the snapshot.
        fixed.execute("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ")
        load(1)
        assert outcome(plain, count) == outcome(fixed, count) == [(1,)]
        load(2)
        assert outcome(plain, count) == [(2,)]
        assert outcome(fixed, count) == [(1,)]


@pytest.mark.parametrize("name", ["postgres_compatibility", "defer_write_errors"])
def test_a_removed_option_is_unknown(node: Node, ours: Connection, name: str) -> None:
    assert outcome(ours, f"SET {name} = on") == "42704"
    with pytest.raises(psycopg.OperationalError, match="unknown session option"):
        psycopg.connect(**node.postgres(options=f"-c {name}=on"))


def test_scram(node: Node, ours: Connection) -> None:
    email, scram = "scram@acme.example", {"require_auth": "scram-sha-256"}
    node.cli("user", "create", "--email", email, "--role", "analyst")
    first, second = (node.json("token", "create", "--user", email) for _ in range(2))
    for token, names in (first, {"dbname": "acme"}), (second, {"user": email.upper()}):
        with psycopg.connect(**node.postgres(token["secret"], **names, **scram)) as c:
            assert outcome(c, "SELECT current_user") == [(email,)]
            assert outcome(c, f"SELECT pg_cancel_backend({ours.info.backend_pid})") == [(False,)]
            node.cli("token", "revoke", token["id"])
            assert outcome(c, "SELECT 1") == "28P01"
    for login, why in [
        (node.postgres(first["secret"], email), "was revoked"),
        (node.postgres("wrong", email), "invalid token"),
        (node.postgres(user=email), "invalid token"),
        (node.postgres(dbname="nowhere"), "does not exist"),
    ]:
        with pytest.raises(psycopg.OperationalError, match=why):
            psycopg.connect(**login, **scram)


def test_user_cancels_own_query(node: Node, ours: Connection) -> None:
    with psycopg.connect(**node.postgres()) as other:
        other.pgconn.send_query(b"SELECT pg_sleep(200)")

        def cancel() -> bool:
            assert outcome(ours, f"SELECT pg_cancel_backend({other.info.backend_pid})") == [(True,)]
            other.pgconn.consume_input()
            return not other.pgconn.is_busy()

        wait_until("the query ends", cancel)
        assert b"user request" in other.pgconn.get_result().error_message
        other.close()

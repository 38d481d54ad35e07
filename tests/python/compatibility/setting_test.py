"""A tenant gets the behaviour of the release that its `compatibility` names."""

import re
from typing import Any

import psycopg
import pytest
import requests
from adbc_driver_manager import Error as FlightError
from lake import Node, wait_until

EARLIER, LATER = "d1d3a82", "70f37cf"
DEALS = """id,won,day,n
D1,true,2026-01-15,1
D2,false,2026-02-15,2
D3,true,2026-03-15,3
D4,true,2026-04-15,4
"""
RATE = "SELECT sum(won::int) / count(*) AS rate FROM deals"
# Queries with the result of each release. None stands for an error.
RESULTS = {
    RATE: (0.75, 0),
    "SELECT max(extract(year FROM day) / 10 * 10) FROM deals": (2020, 2026),
    "SELECT 'Q' || (extract(month FROM day) + 1) / 2 FROM deals WHERE n = 2": ("Q1", "Q1.5"),
    "SELECT count(*) FROM deals WHERE extract(month FROM day) / 2 = 1": (2, 1),
    "SELECT count(*) FROM (SELECT 1 FROM deals GROUP BY ROLLUP (date_part('month', day) / 2))": (
        4,
        5,
    ),
    "SELECT s / 4 FROM (SELECT coalesce(sum(n), 0) AS s FROM deals)": (2, 2.5),
    "SELECT array_agg(n ORDER BY n)::text FROM deals": ("[1, 2, 3, 4]", "{1,2,3,4}"),
    "SELECT ARRAY[1.5, 2.5]::text": ("[1.5, 2.5]", "{1.5,2.5}"),
    "SELECT concat(won, '!') FROM deals WHERE n = 1": ("true!", "t!"),
    "SELECT array_to_string(ARRAY[true, false], ',')": ("true,false", "t,f"),
    "SELECT sum(round(x)) FROM (SELECT n::float8 / 2 AS x FROM deals)": (6, 5),
    "SELECT sum(x::int) FROM (SELECT n::float8 / 2 AS x FROM deals)": (6, 5),
    "SELECT sum(x::double::int) FROM (SELECT n::float8 / 2 AS x FROM deals)": (5, 5),
    "SELECT min(ln(n - 1)) FROM deals": (float("-inf"), None),
    "SELECT min(log(2, n - 1)) FROM deals": (float("-inf"), None),
    "SELECT floor(log(10, 1000))": (3, 3),
    "SELECT isnan(sqrt(-1))": (True, None),
    "SELECT bool_and(isnan(power(-n, 0.5))) FROM deals": (True, None),
    "SELECT pg_typeof(1)": ("bigint", "integer"),
    """SELECT '{"b":1,"a":2}'::jsonb""": ('{"b":1,"a":2}', '{"a": 2, "b": 1}'),
}


def admin(node: Node) -> str:
    return (node.data / "admin.token").read_text().strip()


def choose(node: Node, release: str) -> None:
    node.set_compatibility(node.slug, release)


def value(node: Node, query: str) -> Any:
    try:
        [(only,)] = node.sql(query)
    except FlightError as error:
        assert re.search("out of range|undefined", str(error)), query
        return None
    return only


def listener(node: Node, token: str | None = None, **options: str) -> psycopg.Connection:
    return psycopg.connect(**node.postgres(token, **options), autocommit=True)


def pin_mart(node: Node, name: str, query: str) -> None:
    (pack := node.source / name).mkdir()
    mart = f"name: {name}, description: d, sql: q.sql, days: latest, grain: [id], by: [id]"
    (pack / "entities.yaml").write_text(f"pack: {name}\n")
    (pack / "marts.yaml").write_text(f"marts:\n  - {{{mart}, debounce_seconds: 1}}\n")
    (pack / "q.sql").write_text(query)
    node.cli("pack", "load", str(pack), "--pin")
    node.cli("mart", "rebuild", name)


@pytest.fixture
def node(own_tenant: Node) -> Node:
    (path := own_tenant.source / "deals.csv").write_text(DEALS)
    own_tenant.cli("load", str(path))
    return own_tenant


def test_administrators_choose_the_release(shared_node: Node) -> None:
    node, root = shared_node, admin(shared_node)
    created = node.json("tenant", "create", "older", "--compatibility", "46285a4", token=root)
    assert created["compatibility"] == EARLIER
    own, engineer = node.tenant("own", roles=("admin",)), node.tenant("other")
    assert node.json("tenant", "show", "own", token=own)["compatibility"] == LATER
    for slug, release, token in (
        ("own", "0.5", own),
        ("other", EARLIER, own),
        ("other", EARLIER, engineer),
    ):
        change = "tenant", "update", slug, "--compatibility", release
        assert node.cli(*change, token=token, check=False).returncode
    changed = node.json("tenant", "update", "own", "--compatibility", EARLIER, token=own)
    assert changed["compatibility"] == EARLIER
    assert f'compatibility "{LATER}" -> "{EARLIER}"' in str(node.json("audit", token=own))


def test_queries_follow_the_setting_and_views_keep_their_results(node: Node) -> None:
    for at, release in enumerate((EARLIER, LATER)):
        choose(node, release)
        assert {q: value(node, q) for q in RESULTS} == {q: r[at] for q, r in RESULTS.items()}
        columns = (
            f"({q}) AS c{n}" for n, (q, r) in enumerate(RESULTS.items()) if r[at] is not None
        )
        node.cli("sql", f"CREATE VIEW v{at} AS SELECT {', '.join(columns)}")
    both = tuple(r[at] for at in (0, 1) for r in RESULTS.values() if r[at] is not None)
    for release in LATER, EARLIER:
        choose(node, release)
        assert node.sql("SELECT * FROM v0, v1") == [both]


def test_the_first_release_keeps_its_text_forms(node: Node) -> None:
    query = """SELECT day::timestamptz::text AS instant, 'at ' || day::timestamp AS joined,
        concat(n::float8) AS number FROM deals WHERE n = 1"""
    later = [("2026-01-15 00:00:00+00", "at 2026-01-15 00:00:00", "1")]
    choose(node, EARLIER)
    node.cli("sql", f"CREATE VIEW texts AS {query}")
    assert node.sql(query) == later
    choose(node, "c4870f5")
    assert node.sql(query) == [("2026-01-15T00:00:00Z", "at 2026-01-15T00:00:00", "1.0")]
    assert node.sql("SELECT * FROM texts") == later


def test_open_sessions_follow_a_change_unless_they_ask_for_postgres(node: Node) -> None:
    with listener(node) as session:
        assert session.execute(RATE, prepare=True).fetchall() == [(0,)]
        choose(node, EARLIER)
        assert session.execute(RATE, prepare=True).fetchall() == [(0.75,)]
        keys = """SELECT json_object_keys('{"a": 1, "b": 2}')"""
        assert session.execute(keys).fetchall() == [(["a", "b"],)]
        assert session.execute("SELECT max(n / %s) FROM deals", [3]).fetchall() == [(1,)]
        session.execute(f"CREATE VIEW model AS {RATE}")
        assert session.execute("SELECT rate FROM model").fetchall() == [(0,)]
    with listener(node, options="-c postgres_compatibility=on") as session:
        assert session.execute(RATE).fetchall() == [(0,)]


def test_a_change_rebuilds_marts_and_keeps_their_types(node: Node) -> None:
    halves = "SELECT id, extract(month FROM day) / 2 AS half FROM deals"
    pin_mart(node, "fractions", halves)
    pin_mart(node, "labels", "SELECT id, concat(won, '!') AS label FROM deals")
    choose(node, EARLIER)
    pin_mart(node, "wholes", halves)
    for release, labels in (EARLIER, "false!true!"), (LATER, "f!t!"):
        choose(node, release)
        stored = f"SELECT string_agg(DISTINCT label, '') = '{labels}' FROM labels"
        wait_until("the mart is rebuilt", lambda stored=stored: value(node, stored), 120)
        for mart, total in ("fractions", 5), ("wholes", 4):
            node.cli("mart", "rebuild", mart)
            assert value(node, f"SELECT sum(half) FROM {mart}") == total


def test_the_setting_does_not_change_a_row_policy(node: Node) -> None:
    email, scope = "viewer@example.com", ("--tenant", node.slug)
    node.cli("user", "create", *scope, "--email", email, "--role", "viewer", token=admin(node))
    viewer = node.json("token", "create", *scope, "--user", email, token=admin(node))["secret"]
    rules = f"""GRANT USAGE ON SCHEMA silver TO "{email}"; GRANT SELECT ON deals TO "{email}";
        CREATE POLICY p ON deals USING (extract(month FROM day) / 2 = 1);
        ALTER TABLE deals ENABLE ROW LEVEL SECURITY"""
    node.cli("sql", *scope, rules, token=admin(node))
    choose(node, EARLIER)
    assert node.sql("SELECT id FROM deals", viewer) == [("D2",)]


def test_a_truncated_quotient_of_aggregates_gives_a_notice(node: Node) -> None:
    expected = {
        RATE: True,
        "SELECT 100 * count(*) FILTER (WHERE won) / nullif(count(*), 0) FROM deals": True,
        "SELECT n / (SELECT count(*) FROM deals) FROM deals": True,
        "SELECT c / 3 FROM (SELECT count(*) OVER () AS c FROM deals) AS t": True,
        "SELECT count(*) / 2 FROM (VALUES (1)) AS t": True,
        "SELECT sum(n) / count(*), count(*) / 2.0, div(count(*), 3), avg(n) FROM deals": False,
        "SELECT n / 2, sum(n / 2) FROM deals GROUP BY n": False,
    }
    notices: list[str] = []
    with listener(node) as session:
        session.add_notice_handler(lambda notice: notices.append(notice.message_primary))
        for query, has_notice in expected.items():
            notices.clear()
            session.execute(query)
            assert ("drops the fraction" in str(notices)) == has_notice, query
    assert "drops the fraction" in node.cli("sql", RATE, as_json=False).stderr
    choose(node, EARLIER)
    assert "drops the fraction" not in node.cli("sql", RATE, as_json=False).stderr


def test_a_session_writes_only_if_it_reports_that_it_can(node: Node) -> None:
    email, scope = "reader@example.com", ("--tenant", node.slug)
    node.cli("user", "create", *scope, "--email", email, "--role", "analyst", token=admin(node))
    token = node.json("token", "create", *scope, "--user", email, token=admin(node))["secret"]
    asked = "-c default_transaction_read_only=on"
    with (
        listener(node, token, target_session_attrs="read-only") as promoted,
        listener(node, options=asked, target_session_attrs="read-only") as engineer,
    ):
        node.cli("user", "update", *scope, email, "--role", "engineer", token=admin(node))
        for session in promoted, engineer:
            assert session.execute("SELECT pg_is_in_recovery()").fetchall() == [(True,)]
            for write in "DROP TABLE deals", "CREATE TABLE t AS SELECT 1 AS n", "CREATE SCHEMA s":
                with pytest.raises(psycopg.errors.ReadOnlySqlTransaction):
                    session.execute(write)
    report = "SELECT current_setting('transaction_read_only'), pg_is_in_recovery()"
    assert node.sql(report) == [("off", False)]
    with node.connect() as connection, connection.cursor() as cursor:
        cursor.execute("SET default_transaction_read_only = on")
        cursor.fetchall()
        cursor.execute("SELECT 1 AS n")
        rows = cursor.fetch_arrow_table()
        with pytest.raises(FlightError, match="read-only transaction"):
            cursor.execute("CREATE VIEW v AS SELECT 1 AS n")
        with pytest.raises(FlightError, match="read-only transaction"):
            cursor.adbc_ingest("sent", rows)
    with listener(node, token, target_session_attrs="read-write") as session:
        assert session.execute(report).fetchall() == [("off", False)]
        choose(node, EARLIER)
        with pytest.raises(psycopg.errors.ReadOnlySqlTransaction):
            session.execute("DROP TABLE deals")
        choose(node, LATER)
        session.execute("DROP TABLE deals")


def test_clients_get_the_login_keys_and_download_of_their_release(node: Node) -> None:
    console = "http://" + node.addresses()["console"]
    key = """SELECT attname FROM pg_index JOIN pg_attribute ON attrelid = indrelid
        WHERE indrelid = 'deals'::regclass AND indisprimary AND attnum = ANY(indkey) ORDER BY 1"""
    for release, method, columns, header in [
        (LATER, "scram-sha-256", ["id"], "\ufeffid,_extra\n"),
        (EARLIER, "password", ["_key_scope", "_source_key"], "_extra,id\n"),
    ]:
        choose(node, release)
        with listener(node, dbname=node.slug, require_auth=method) as session:
            assert [name for (name,) in session.execute(key)] == columns
        with requests.Session() as browser:
            browser.headers["Origin"] = console
            browser.post(f"{console}/login", {"token": node.token}, allow_redirects=False)
            query = {"q": "SELECT _extra, id FROM deals LIMIT 0"}
            assert browser.post(f"{console}/sql/csv", query).content.decode() == header

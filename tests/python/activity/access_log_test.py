"""The access log, the audit log's changes and the running queries of one node."""

import contextlib
import json

import psycopg
import pyarrow.parquet as pq
import pytest
import requests
from activity_tenant import Company, check_cancellation
from lake import Node


@pytest.fixture
def company(shared_node: Node) -> Company:
    return Company(shared_node)


def test_each_read_is_recorded_once_without_values(company: Company) -> None:
    node, query = company.node, "SELECT id FROM people WHERE name = 'Zebulon' /* Zebulon */"
    company.json("load", company.file())
    with company.connect(company.ann) as ann:
        ann.execute("SET timezone = 'UTC'")
        ann.execute(query)
        ann.execute("SELECT id FROM people WHERE name = %s", ["Zebulon"], prepare=True)
        with ann.transaction(), ann.cursor("c") as cursor:
            cursor.execute(query).fetchall()
        with ann.cursor().copy(f"COPY ({query}) TO STDOUT") as copy:
            list(copy)
    node.sql(query, company.ann)
    console = "http://" + node.addresses()["console"]
    with requests.Session() as browser:
        browser.headers["Origin"] = console
        browser.post(f"{console}/login", {"token": company.ann}, allow_redirects=False)
        browser.post(f"{console}/sql/csv", {"q": query}).raise_for_status()
    table = f"http://{node.addresses()['admin']}/iceberg/v1/namespaces/silver/tables/people"
    requests.get(table, headers={"Authorization": f"Bearer {company.ann}"}).raise_for_status()
    node.cli("explain", "row", "silver.people", "1", token=company.ann)

    read = "'silver.people' = ANY(tables) AND at > now() - INTERVAL '7 days'"
    assert company.log("protocol, kind, rows", read) == [
        *[("postgres", "query", 1)] * 3,
        ("postgres", "export", 1),
        ("flight_sql", "query", 1),
        ("console", "export", 1),
        ("iceberg", "export", None),
        ("admin", "query", None),
    ]
    entries = company.log("statement, token_id")
    assert entries[0] == ("SELECT id FROM people WHERE name = ?", company.token_id)
    assert entries[-1] == ("explain", company.token_id)
    assert set(company.log("outcome, address", "true")) == {("ok", "127.0.0.1")}
    logins = company.log("protocol", "kind = 'login'")
    assert logins == [("postgres",), ("flight_sql",), ("console",), ("iceberg",), ("admin",)]
    files = node.lake.glob("system/*/table=access_log/*/*.parquet")
    stored = str([pq.ParquetFile(file).read().to_pylist() for file in files])
    assert company.email in stored and "Zebulon" not in stored and company.ann not in stored


@pytest.mark.parametrize("protocol", ["postgres", "flight_sql"])
def test_failures_are_recorded_without_values(company: Company, protocol: str) -> None:
    run = company.rows if protocol == "postgres" else company.node.sql
    outcomes = {
        "SELECT 'Zebulon'::int": "failed",
        'SELECT "Zebulon"': "failed",
        "SELECT 'O'Zebulon'": "failed",
        "SELECT * FROM system.access_log": "failed",
        "DELETE FROM runs WHERE entity = 'Zebulon'": "refused",
    }
    for sql in outcomes:
        with contextlib.suppress(Exception):
            run(sql, company.ann)
    assert [outcome for (outcome,) in company.log("outcome")] == list(outcomes.values())
    assert "zebulon" not in str(company.log("*")).lower()


def test_refused_logins_are_recorded_for_their_tenant(company: Company) -> None:
    company.json("token", "revoke", company.token_id)
    for token, user in (company.ann, None), (company.ann, company.email), ("guess", company.email):
        with pytest.raises(psycopg.OperationalError):
            company.connect(token, user=user)
    company.refusal("sql", "SELECT 1", token=company.ann)
    company.refusal("table", "list", token=company.ann)
    assert company.log("protocol, error LIKE '%revoked%'", "outcome = 'refused'") == [
        ("postgres", True),
        ("postgres", True),
        ("postgres", False),
        ("flight_sql", True),
        ("admin", True),
    ]
    assert company.slug not in str(Company(company.node).rows("SELECT * FROM system.access_log"))


def test_audit_entries_say_what_changed(company: Company) -> None:
    company.json("user", "update", company.email, "--role", "engineer")
    company.json("token", "revoke", company.token_id)
    company.json("connector", "create", "--name", "feed", "--kind", "push", "--config", "{}")
    company.json("connector", "update", "feed", "--config", json.dumps({"stream": "other"}))
    assert [entry["changes"] for entry in company.json("audit")[3::-1]] == [
        f'user {company.email}: roles ["analyst"] -> ["engineer"]',
        f'token "cli" of {company.email}: status "active" -> "revoked"',
        'added connector feed: kind "push", status "active"',
        "connector feed: config.stream changed",
    ]


def test_an_administrator_cancels_queries(company: Company) -> None:
    check_cancellation(company, company.node)


def test_users_see_only_their_own_activity(company: Company) -> None:
    with company.connect(company.owner, application_name="report") as owner:
        idle = "SELECT state FROM pg_stat_activity WHERE application_name = 'report'"
        assert company.rows(idle) == [("idle",)]
        owner.execute("BEGIN; DECLARE c CURSOR FOR SELECT 1")
        [listed] = company.json("queries", "list")
        assert company.rows(idle, company.ann) == []
        visible = company.rows("SELECT principal FROM system.running_queries", company.ann)
        assert visible == [(company.email,)]
        company.refusal("queries", "cancel", listed["id"], token=company.ann)


def test_reading_leaves_the_catalog_alone_and_survives_a_kill(node: Node) -> None:
    company = Company(node)
    for _ in range(2):
        company.rows("SELECT 1", company.ann)
        company.log("*")
    assert company.rows("SELECT * FROM system.access_days", company.ann) == []
    assert len(list(node.lake.glob("system/*/table=access_log/*/*"))) <= 2
    node.kill()
    node.start()
    assert len(company.log("id")) == 3
    node.stop()
    node.start()
    counted = "SELECT sum(accesses) FROM system.access_days WHERE kind = 'query'"
    assert company.rows(counted) == [(6,)]


def test_a_statement_that_a_kill_interrupts_is_recorded_once(node: Node) -> None:
    company = Company(node)
    company.json("load", company.file())
    company.rows("SELECT 1", company.ann)
    with contextlib.closing(company.connect(company.ann)) as ann:
        ann.execute("BEGIN; DECLARE c CURSOR FOR SELECT id FROM people WHERE name <> 'Zebulon'")
        ann.execute("FETCH 1 FROM c")
        node.kill()
    slots = node.data / "access-log/unfinished"
    saved = slots.read_bytes()
    assert b"Zebulon" not in saved
    for _ in range(2):
        # The second start finds the slots as a kill during the first would leave them.
        slots.write_bytes(saved)
        node.start()
        assert company.log("error, tables") == [(None, []), ("node_stopped", ["silver.people"])]
        node.kill()


def test_a_filter_on_the_time_lists_no_other_day(company: Company) -> None:
    recent = "SELECT count(*) > 0 FROM system.access_log WHERE at > now() - INTERVAL '7 days'"
    assert company.rows(recent) == [(True,)]
    tenant = company.json("token", "list")[0]["tenant_id"]
    old = company.node.lake / f"system/tenant_id={tenant}/table=access_log/date=2001-01-01"
    old.mkdir()
    # A directory that contains itself cannot be listed.
    (old / "loop").symlink_to(old)
    try:
        assert company.rows(recent) == [(True,)]
    finally:
        (old / "loop").unlink()

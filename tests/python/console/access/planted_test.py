"""A value in PII, raw data and hidden rows, which a viewer must not get by any path."""

import contextlib
import io
import json
import urllib.parse
import zipfile
from collections.abc import Iterator

import psycopg
import pytest
from access_company import Company, outcome
from console_crawl import crawl
from console_site import Client, Site
from lake import wait_until

SECRET = "zanzibar"
MODELS = """
CREATE VIEW shout AS SELECT id, upper(email) AS loud FROM person
CREATE VIEW deal_notes AS SELECT id, note FROM deal
CREATE VIEW raw_people AS SELECT payload FROM bronze.files_person
CREATE MATERIALIZED VIEW lists AS SELECT count(*) AS n, string_agg(loud, ',') AS names FROM shout
CREATE MATERIALIZED VIEW chained AS SELECT n, (SELECT max(names) FROM lists) AS again FROM lists
CREATE MATERIALIZED VIEW sums AS SELECT region, sum(amount)::bigint AS s, max(note) AS note \
    FROM deal GROUP BY 1
CREATE MATERIALIZED VIEW unmapped AS SELECT id, _extra AS rest, _source_key AS login FROM person
CREATE TABLE first_copy AS SELECT id, email AS x FROM person
CREATE TABLE second_copy AS SELECT id, x FROM first_copy
DROP TABLE first_copy
CREATE TABLE first_copy AS SELECT 1 AS id, 'harmless' AS x
CREATE TABLE appended (x text)
INSERT INTO appended SELECT email FROM person
INSERT INTO appended VALUES ('harmless')
CREATE TABLE updated (id int UNIQUE, x text, y text)
CREATE TEMP TABLE staged AS SELECT id, email FROM person
INSERT INTO updated VALUES (1, (SELECT min(email) FROM staged)) ON CONFLICT DO NOTHING
UPDATE updated SET y = email FROM staged WHERE staged.id = updated.id; DROP TABLE staged
ALTER TABLE updated RENAME x TO z
"""
SCHEMAS = "silver, gold, platinum, metrics, system"
RULES = f"""
CREATE GROUP eu WITH USER "vi@x.example";
GRANT USAGE ON SCHEMA {SCHEMAS} TO eu;
GRANT SELECT ON ALL TABLES IN SCHEMA {SCHEMAS} TO eu;
ALTER TABLE deal ENABLE ROW LEVEL SECURITY;
CREATE POLICY europe ON deal TO eu USING (region = 'eu')
"""


class Planted(Company):
    def __init__(self, site: Site) -> None:
        super().__init__(site, "planted")
        self.pin()
        people = (
            {"id": n, "login": f"{SECRET}{n}", "bio": "sails", "unmapped": SECRET}
            | {"contact": {"email": f"{SECRET}{n}@x.example"}}
            for n in (1, 2, SECRET)
        )
        self.ingest("person", *people)
        deal = {"person": 1, "region": "eu", "note": "7"}
        self.ingest("deal", deal | {"id": 1, "amount": 10}, deal | {"id": 2, "amount": 20})
        self.ingest("deal", deal | {"id": 2, "amount": 20, "region": "us", "note": f"7 {SECRET}"})
        ready = (
            "SELECT count(*) FROM system.indexes WHERE NOT stale AND chunks > 0 "
            "UNION ALL SELECT count(buyer_email) FROM deal"
        )
        wait_until("indexes and lookups", lambda: outcome(self.owner, ready) == [(2,), (2,)], 180)
        for mart in ("segments", "person_states"):
            self.cli("mart", "rebuild", mart)
        for statement in MODELS.strip().splitlines():
            self.owner.execute(statement)
        self.restricted = self.viewer("vi")
        self.reader = self.connect(self.restricted)
        self.cli("sql", RULES)

    @contextlib.contextmanager
    def granted(self, what: str) -> Iterator[None]:
        self.owner.execute(f"GRANT {what} TO eu")
        try:
            yield
        finally:
            self.owner.execute(f"REVOKE {what} FROM eu")


@pytest.fixture(scope="module")
def planted(site: Site) -> Planted:
    return Planted(site)


def shows(value: object) -> bool:
    return SECRET in str(value).lower()


# What the viewer gets from queries that show the value to the owner.
COPIES = {
    "SELECT id, email, contact, payload_json FROM person WHERE id = 1": [(1, None, None, None)],
    "SELECT DISTINCT _source_key, _extra FROM person": [(None, None)],
    "SELECT id, note, buyer_email FROM deal": [(1, "7", None)],
    "SELECT DISTINCT email FROM person__changes": [(None,)],
    "SELECT DISTINCT note FROM deal__all_changes": [("7",)],
    "SELECT DISTINCT email, _source_key FROM person__versions": [(None, None)],
    "SELECT note, known_to IS NULL FROM deal__history WHERE id = 2": [("7", False)],
    "SELECT DISTINCT loud FROM shout": [(None,)],
    "SELECT * FROM deal_notes": [(1, "7")],
    "SELECT n, names FROM lists": [(2, None)],
    "SELECT DISTINCT names FROM lists__days": [(None,)],
    "SELECT n, again FROM chained": [(2, None)],
    "SELECT DISTINCT rest, login FROM unmapped": [(None, None)],
    "SELECT * FROM second_copy ORDER BY id": [(1, None), (2, None)],
    "SELECT DISTINCT x FROM appended": [(None,)],
    "SELECT * FROM updated": [(1, None, None)],
    "SELECT id, email FROM person_states ORDER BY id": [(1, None), (2, None)],
    "SELECT DISTINCT member, label FROM segments": [(None, None)],
    "SELECT note, buyer_email, MEASURE(total) FROM metrics.deals GROUP BY 1, 2": [("7", None, 10)],
    "SELECT note, MEASURE(total) FROM metrics.deals WHERE known_at = now() GROUP BY 1": [("7", 10)],
    "SELECT passage, buyer_email, _source_key FROM search('notes', '7', 5)": [("7", None, None)],
    "SELECT passage FROM search('notes', '7', 5, filter => 'amount > 0')": [("7",)],
    "SELECT DISTINCT source_key FROM system.data_quality_results": [(None,)],
    # The owner gets the value in an error.
    "SELECT id FROM deal WHERE note::int = 7": [(1,)],
    "SELECT id FROM deal_notes WHERE note::int = 7": [(1,)],
    "SELECT id FROM person WHERE email::int = 7": [],
    "SELECT id FROM search('notes', '7', 5, filter => 'note::int = 7')": [(1,)],
    "SELECT * FROM sums": "denied",
    "SELECT * FROM raw_people": "denied",
    "SELECT * FROM bronze.files_person": "denied",
    "SELECT * FROM system.dead_letters": "denied",
    "SELECT * FROM platinum.notes": "denied",
    "SELECT * FROM search('people', 'sails', 5)": "denied",
    "SELECT * FROM similar('notes', '1', 5)": "denied",
}


@pytest.mark.parametrize("sql", COPIES)
def test_no_copy_shows_the_value(planted: Planted, sql: str) -> None:
    assert shows(outcome(planted.owner, sql))
    assert outcome(planted.reader, sql) == COPIES[sql]


@pytest.mark.parametrize(
    "sql",
    [
        f"SELECT id FROM person WHERE email LIKE '{SECRET}%'",
        f"SELECT id FROM person WHERE _source_key = '{SECRET}1'",
        f"SELECT id FROM person JOIN (VALUES ('{SECRET}1@x.example')) AS v (email) USING (email)",
        f"SELECT 1 WHERE EXISTS (SELECT FROM deal WHERE note = '7 {SECRET}')",
        f"SELECT rank FROM search('notes', '{SECRET}', 5)",
        "SELECT rank FROM search('notes', '7', 5, filter => '_source_key::int = 1')",
    ],
)
def test_no_filter_confirms_a_guess(planted: Planted, sql: str) -> None:
    assert planted.owner.execute(sql).fetchall()
    assert outcome(planted.reader, sql) == []


def test_no_table_or_protocol_shows_the_value(planted: Planted) -> None:
    listed = "SELECT schemaname || '.' || tablename FROM pg_tables WHERE schemaname !~ '_'"
    tables = [name for (name,) in planted.owner.execute(listed)]
    assert len(tables) > 30
    assert not [t for t in tables if shows(outcome(planted.reader, f"SELECT * FROM {t}"))]
    sql = "SELECT note, buyer_email FROM deal"
    assert planted.node.sql(sql, planted.restricted) == [("7", None)]
    with planted.reader.cursor().copy(f"COPY ({sql}) TO STDOUT") as copy:
        assert list(copy.rows()) == [("7", None)]
    with planted.reader.transaction(), planted.reader.cursor("rows") as cursor:
        assert cursor.execute(sql).fetchall() == [("7", None)]
    analyze = f"EXPLAIN ANALYZE {sql} WHERE note > '7'"
    assert "pruned" in str(outcome(planted.owner, analyze))
    assert "pruned" not in str(planted.reader.execute(analyze).fetchall())


def test_statistics_are_hidden(planted: Planted) -> None:
    planted.load("many", "id,n\n" + "".join(f"{n},{n % 7}\n" for n in range(5_000)))
    sql = "SELECT attname FROM pg_stats WHERE tablename = 'many'"
    with planted.granted("SELECT ON many"):
        assert planted.owner.execute(sql).fetchall() and outcome(planted.reader, sql) == []


def test_a_metric_of_masked_values_is_refused(planted: Planted) -> None:
    sql = "SELECT MEASURE(buyers) FROM metrics.deals"
    assert outcome(planted.reader, sql) == "denied"
    with planted.granted("UNMASK ON metrics.deals"):
        assert outcome(planted.reader, sql) == [(1,)]


def test_declared_types_survive_a_policy(planted: Planted) -> None:
    sql = "SELECT code, length(code), code || '!' FROM deal WHERE code = 'eu '"
    assert outcome(planted.reader, sql) == outcome(planted.owner, sql) == [("eu  ", 2, "eu!")]


def test_a_failing_policy_quotes_no_hidden_row(planted: Planted) -> None:
    planted.owner.execute("CREATE POLICY broken ON deal USING (note::int = 0)")
    error = outcome(planted.reader, "SELECT id FROM deal")
    planted.owner.execute("DROP POLICY broken ON deal")
    assert "policy of silver.deal" in error and not shows(error)


@pytest.mark.parametrize(
    ("grant", "sql"),
    [
        ("UNMASK ON person", "SELECT again FROM chained"),
        ("UNMASK ON person", "SELECT passage FROM search('people', 'sails', 5)"),
        ("UNMASK ON shout", "SELECT loud FROM shout"),
        ("BYPASSRLS ON sums", "SELECT note FROM sums"),
        ("RAW ON DATABASE planted", "SELECT payload FROM bronze.files_person"),
        ("RAW ON DATABASE planted", "SELECT rest FROM unmapped"),
    ],
)
def test_a_revocation_reaches_cached_plans(planted: Planted, grant: str, sql: str) -> None:
    with planted.connect(planted.restricted) as reader:
        with planted.granted(grant):
            reader.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
            assert shows(outcome(reader, sql, prepare=True))
        assert not shows(outcome(reader, sql, prepare=True))


def test_a_revocation_reaches_tickets(planted: Planted) -> None:
    with planted.node.connect(planted.restricted) as connection, connection.cursor() as cursor:
        with planted.granted("UNMASK ON person"):
            (ticket,), _ = cursor.adbc_execute_partitions("SELECT DISTINCT email FROM person")
        cursor.adbc_read_partition(ticket)
        assert cursor.fetchall() == [(None,)]


def test_an_old_snapshot_does_not_unmask_a_redefined_mart(planted: Planted) -> None:
    define = "CREATE OR REPLACE MATERIALIZED VIEW cleaned AS SELECT {} AS x FROM person"
    planted.node.sql(define.format("email"), planted.token)
    with planted.granted("SELECT ON cleaned"), planted.connect(planted.restricted) as reader:
        reader.execute("BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT id FROM person")
        planted.node.sql(define.format("bio"), planted.token)
        planted.owner.execute("REFRESH MATERIALIZED VIEW lists")
        assert outcome(reader, "SELECT n FROM lists") == [(2,)]
        assert "try again" in outcome(reader, "SELECT x FROM cleaned")
        assert outcome(planted.reader, "SELECT DISTINCT x FROM cleaned") == [("sails",)]


def test_a_mart_can_have_its_own_policy(planted: Planted) -> None:
    planted.owner.execute("CREATE POLICY europe ON sums USING (region = 'eu')")
    planted.owner.execute("ALTER TABLE sums ENABLE ROW LEVEL SECURITY")
    rows = outcome(planted.reader, "SELECT s FROM sums")
    assert "row security" in outcome(planted.owner, "ALTER MATERIALIZED VIEW sums RENAME TO open")
    planted.owner.execute("ALTER TABLE sums DISABLE ROW LEVEL SECURITY")
    assert rows == [(10,)]


def test_a_grant_of_a_view_opens_only_the_view(planted: Planted) -> None:
    token, to = planted.viewer("guest"), 'TO "guest@x.example"'
    planted.owner.execute(f"GRANT USAGE ON SCHEMA gold, silver {to}; GRANT SELECT ON shout {to}")
    with planted.connect(token) as guest:
        assert outcome(guest, "SELECT * FROM shout WHERE id = 1") == [(1, None)]
        for other in ("person", "person__history", "metrics.deals", "search('notes', '7', 1)"):
            assert outcome(guest, f"SELECT 1 FROM shout, {other}") == "denied"
        listed = "SELECT table_name FROM information_schema.tables WHERE table_schema !~ '_|system'"
        assert outcome(guest, listed) == [("shout",)]
        with pytest.raises(psycopg.Error, match="not allowed"):
            guest.execute("CREATE TABLE mine AS SELECT email FROM person")
    with pytest.raises(Exception, match="not allowed"):
        planted.node.sql("CREATE MATERIALIZED VIEW mine AS SELECT email FROM person", token)
    assert planted.node.json("table", "list", token=token) == []


def test_access_show_and_notices_explain_the_limits(planted: Planted) -> None:
    shown = planted.cli("access", "show", "vi@x.example")
    tables = {table["table"]: table for table in shown["tables"]}
    assert shown["groups"] == ["eu"] and "bronze.files_person" not in tables
    assert tables["silver.deal"]["reason"] == "GRANT SELECT ON silver.deal TO eu"
    assert tables["silver.deal"]["policies"] == ["europe ON silver.deal USING (region = 'eu')"]
    assert tables["gold.chained"]["masked"] == {"again": "PII in silver.person.email"}
    assert not tables["gold.sums"]["readable"] and "BYPASSRLS" in tables["gold.sums"]["reason"]
    assert tables["metrics.deals"]["readable"]
    run = {"token": planted.restricted, "check": False}
    assert "not allowed" in planted.node.cli("access", "show", "user@planted.example", **run).stderr
    counted = planted.node.cli("sql", "SELECT count(email) FROM person", **run)
    assert "masked, and read as null: silver.person.email" in counted.stderr


def test_no_page_or_download_shows_the_value(planted: Planted) -> None:
    client, sql = planted.site.http(planted.restricted), "SELECT * FROM deal"
    pages = crawl(client, "/tables/silver.person", "/search?index=notes&q=7", "/find?q=e")
    assert "sails" in pages["/tables/silver.person"].text
    assert not [link for link, reply in pages.items() if shows(reply.text)]
    assert not {link: reply.status for link, reply in pages.items() if reply.status != 200}
    for path in ("/sql", "/sql/csv"):
        reply = client.post(path, {"q": sql})
        assert "buyer_email" in reply.text and not shows(reply.text)
    book = zipfile.ZipFile(io.BytesIO(client.post("/sql/csv", {"q": sql, "format": "xlsx"}).body))
    assert not shows(book.read("xl/sharedStrings.xml"))
    search_page = client.get(
        "/find?" + urllib.parse.urlencode({"q": f"{SECRET}1", "in": "records"})
    )
    assert "silver.person" not in search_page.text


def test_files_need_their_own_grant(planted: Planted) -> None:
    catalog = Client(f"http://{planted.node.addresses()['admin']}/iceberg/v1/namespaces")
    bearer = {"Authorization": f"Bearer {planted.restricted}"}
    paths = [
        "/silver/tables/person",
        "/silver/tables/person/credentials",
        "/bronze/tables/files_person",
    ]
    assert [catalog.get(path, bearer).status for path in paths] == [403, 403, 403]
    with planted.granted("FILES ON SCHEMA silver"):
        assert [catalog.get(path, bearer).status for path in paths] == [200, 200, 403]


def test_no_file_or_message_leaves_on_a_viewers_request(planted: Planted) -> None:
    node, folder = planted.node, planted.directory
    admin_url, out = f"https://{node.addresses()['admin']}", folder / "out"
    files = json.dumps({"url": str(folder / "person")})
    for command in (
        ["table", "publish"],
        ["lance", "publish"],
        ["lance", "list"],
        ["backup", "create", "--to", str(out)],
        ["connector", "create", "--name=mine", "--kind=files", f"--config={files}"],
        ["connector", "create", "--name=mine", "--kind=singer", "--config={}"],
        ["pack", "infer", "--connector=person"],
        ["sink", "create", "mine", "--index=people", "--kind=opensearch", f"--url={admin_url}"],
        ["webhook", "create", "mine", admin_url],
        ["webhook", "create", "mine", admin_url, "--format=openlineage"],
        ["run", "list"],
        ["cluster", "token"],
    ):
        refused = node.cli(*command, token=planted.restricted, check=False)
        assert "is not allowed to" in refused.stderr and not shows(refused), command
    source = folder / "person/0.ndjson"
    for sql in (
        f"SELECT * FROM '{source}'",
        f"SELECT pg_read_file('{source}')",
        f"CREATE EXTERNAL TABLE mine STORED AS JSON LOCATION '{source}'",
        f"COPY person TO '{out}'",
    ):
        result = outcome(planted.reader, sql)
        assert isinstance(result, str) and not shows(result), sql
    assert shows(source.read_text()) and not out.exists()


def test_roles_that_cannot_query_see_no_values(planted: Planted) -> None:
    planted.owner.execute(
        "CREATE MATERIALIZED VIEW failing AS SELECT bio::int FROM person WHERE id > 2"
    )
    planted.ingest("person", {"id": 3, "login": "three", "bio": SECRET})
    operator = planted.site.user(planted.slug, "operator")
    for command in (
        "mart rebuild failing",
        "quality alerts",
        "mart list",
        "quality results",
        "deadletter list",
    ):

        def is_shown(token: str, command: str = command) -> bool:
            return shows(planted.node.cli(*command.split(), token=token, check=False))

        wait_until(f"`{command}` shows the value", lambda: is_shown(planted.token), 120)
        assert not is_shown(operator) and not is_shown(planted.restricted), command
    with planted.granted("RAW ON DATABASE planted"):
        assert shows(planted.site.cli(planted.restricted, "deadletter", "list"))
    assert not shows(planted.cli("audit"))
    assert not shows(Client("http://" + planted.node.addresses()["metrics"]).get("/metrics").text)

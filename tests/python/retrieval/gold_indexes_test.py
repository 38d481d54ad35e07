"""Search indexes on SQL tables and marts."""

import datetime
import itertools
from collections.abc import Iterator
from decimal import Decimal

import psycopg
import pytest
from embeddings import Meanings
from lake import Node, wait_until
from retrieval_tenant import ROLES, current, dataset, execute, pin, started, stored_files, viewer

TENANTS = itertools.count(1)
CASES = "search: [{name: case_text, table: gold.cases, key: [id], text: [body], model: meanings%s}]"


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Node, Meanings]]:
    with started(tmp_path_factory.mktemp("gold")) as both:
        yield both


@pytest.fixture
def node(running: tuple[Node, Meanings]) -> Node:
    node = running[0]
    node.slug = f"firm{next(TENANTS)}"
    node.token = node.tenant(node.slug, ROLES)
    return node


def create_cases(node: Node, options: str = "") -> None:
    execute(
        node,
        "CREATE TABLE cases (id integer, body text, region text, owner text, due date, "
        "fee numeric(8, 2), tags text[])",
        "INSERT INTO cases VALUES (1, 'The car broke down', 'east', 'Quimby', '2026-03-01', 9.5, "
        "ARRAY['fleet']), (2, 'Send the funds back', 'west', 'Rowntree', NULL, 20, NULL), "
        "(3, 'A storm hit the car', 'west', NULL, '2026-04-01', NULL, ARRAY['fleet', 'roof'])",
    )
    pin(node, {"platinum.yaml": CASES % options})
    current(node, "case_text")


def found(node: Node, query: str, more: str = "", token: str | None = None) -> list[int]:
    call = f"search('case_text', '{query}', mode => 'words'{more})"
    return [id for (id,) in execute(node, f"SELECT id FROM {call} ORDER BY 1", token=token)]


def test_an_index_follows_a_sql_table(node: Node, running: tuple[Node, Meanings]) -> None:
    create_cases(node)
    assert found(node, "car") == [1, 3] and found(node, "car", ", filter => 'fee > 1'") == [1]
    assert node.sql("SELECT id FROM search('case_text', 'money', 1)") == [(2,)]
    assert node.sql("SELECT id, _source_key FROM similar('case_text', '1', 1)") == [(3, "3")]
    assert execute(node, "SELECT * FROM search('case_text', 'funds', 1)")[0][2:-1] == (
        ("Send the funds back", 2, "Send the funds back", "west", "Rowntree", None, 20, None)
    )
    (embedded := running[1].texts).clear()
    with psycopg.connect(**node.postgres()) as writer:
        writer.execute("UPDATE cases SET body = 'The van broke down' WHERE id = 1")
        writer.execute("DELETE FROM cases WHERE id = 3")
        writer.execute("UPDATE cases SET region = 'north' WHERE id = 2")
        writer.execute("INSERT INTO cases (id, body) VALUES (NULL, 'A lost van'), (5, NULL)")
        assert not writer.execute(
            "SELECT 1 FROM search('case_text', 'car', mode => 'words')"
        ).fetchall()
        assert found(node, "car") == [1, 3]
    assert found(node, "car") == []
    current(node, "case_text")
    assert sorted(set(embedded) - {"car"}) == ["A lost van", "The van broke down"]
    assert found(node, "van") == [1, None]
    assert node.sql('SELECT "table", chunks FROM system.indexes')[0][0] == "gold.cases"
    assert node.sql("SELECT count(*) FROM platinum.case_text") == [(3,)]

    # As dbt does, with other columns.
    execute(
        node,
        "BEGIN",
        "CREATE TABLE cases__dbt_tmp AS SELECT id::bigint + 1 AS id, body FROM cases",
        "ALTER TABLE cases RENAME TO cases__dbt_backup",
        "ALTER TABLE cases__dbt_tmp RENAME TO cases",
        "COMMIT",
        "DROP TABLE IF EXISTS cases__dbt_backup CASCADE",
    )
    embedded.clear()
    current(node, "case_text")
    assert found(node, "van") == [2, None] and not embedded
    execute(node, "DROP TABLE cases")
    wait_until("the text is gone", lambda: not node.sql("SELECT 1 FROM platinum.case_text"))
    with pytest.raises(psycopg.Error, match="gold.cases does not exist"):
        found(node, "van")
    execute(node, "CREATE TABLE cases AS SELECT 7 AS id, 'Another van' AS body")
    current(node, "case_text")
    assert found(node, "van") == [7]


def test_masks_and_policies_apply_to_searches_and_datasets(node: Node) -> None:
    create_cases(node)
    assert dataset(node, "case_text").schema.names[4:] == []
    pin(node, {"platinum.yaml": CASES % ", columns: [region, owner, due, fee, tags]"})
    table = dataset(node, "case_text")
    wanted = "due > date '2026-03-15' AND array_has(tags, 'roof')"
    assert [hit["_source_key"] for hit in table.search([0, 1, 0, 0]).where(wanted).to_list()] == [
        "3"
    ]
    execute(node, "UPDATE cases SET region = 'north' WHERE id = 1")
    (hit,) = dataset(node, "case_text").search([0, 1, 0, 0]).where("region = 'north'").to_list()
    assert (hit["due"], hit["fee"]) == (datetime.date(2026, 3, 1), Decimal("9.50"))
    assert stored_files(node, "Quimby")

    token = viewer(node)
    execute(
        node,
        "ALTER TABLE gold.cases ALTER COLUMN owner SET MASK",
        "ALTER TABLE gold.cases ENABLE ROW LEVEL SECURITY",
        "CREATE POLICY north ON gold.cases USING (region = 'north')",
    )
    assert dataset(node, "case_text").schema.names[4:] == ["region", "due", "fee", "tags"]
    assert not stored_files(node, "Quimby")
    assert execute(node, "SELECT id, owner FROM search('case_text', 'car')", token=token) == [
        (1, None)
    ]
    assert found(node, "car", ", filter => 'owner = ''Quimby'''", token) == []
    with pytest.raises(psycopg.Error, match="no row with key"):
        execute(node, "SELECT 1 FROM similar('case_text', '3')", token=token)

    execute(node, "ALTER TABLE gold.cases ALTER COLUMN body SET MASK")
    with pytest.raises(psycopg.Error, match="masked column"):
        found(node, "car", token=token)
    assert "pii: true" in node.cli("lance", "publish", check=False).stderr
    assert node.json("lance", "list") == [] and found(node, "car") == [1, 3]


def test_a_dataset_is_withdrawn_when_its_text_column_is_renamed(node: Node) -> None:
    create_cases(node)
    assert dataset(node, "case_text").count_rows()
    execute(
        node,
        "ALTER TABLE cases RENAME COLUMN body TO story",
        "ALTER TABLE gold.cases ALTER COLUMN story SET MASK",
    )
    assert "body" in node.cli("lance", "publish", check=False).stderr
    assert node.json("lance", "list") == []


def test_a_definition_that_does_not_fit_its_table_is_reported(node: Node) -> None:
    execute(
        node,
        "CREATE TABLE memos (id integer, body text, mail text, weight float8)",
        "INSERT INTO memos VALUES (1, 'a', 'x', 1), (1, 'b', 'y', 2)",
        "ALTER TABLE gold.memos ALTER COLUMN mail SET MASK",
    )
    wrong = {
        "key: [id], text: [body]": "have the same id",
        "key: [weight], text: [body]": "key column weight",
        "key: [body], text: [id]": "id must be a string",
        "key: [body], text: [absent]": "has no column absent",
        "key: [body], text: [mail]": "set `pii: true`",
    }
    indexes = [f"- {{name: m{n}, table: gold.memos, {keys}}}" for n, keys in enumerate(wrong)]
    indexes.append("- {name: typo, table: gold.memo, key: [id], text: [body]}")
    pin(node, {"platinum.yaml": "\n".join(["search:", *indexes])})
    alerts = "SELECT message FROM system.alerts WHERE kind = 'mart_failed' ORDER BY subject"
    wait_until("each has an alert", lambda: len(node.sql(alerts)) == len(wrong))
    for (message,), why in zip(node.sql(alerts), wrong.values(), strict=True):
        assert why in message
    with pytest.raises(Exception, match="gold.memo does not exist"):
        node.sql("SELECT * FROM search('typo', 'a')")


def test_an_erasure_reaches_the_indexes_of_marts_and_tables(node: Node) -> None:
    (calls := node.dir / "calls.csv").write_text(
        "id,email,day,note\n1,gone@buyer.example,2026-01-05,Zanzibar trip\n"
        "2,kept@buyer.example,2026-01-05,Lisbon trip\n3,kept@buyer.example,2026-01-06,Oslo/Bergen\n"
    )
    node.cli("load", str(calls))
    execute(node, "CREATE TABLE copied AS SELECT id, email, note FROM calls")
    pin(
        node,
        {
            "marts.yaml": "marts: [{name: daily, sql: daily.sql, grain: [day, id], "
            "description: Calls, debounce_seconds: 0}]",
            "daily.sql": "SELECT day, id, note FROM silver.calls",
            "platinum.yaml": """search:
- {name: daily_text, table: gold.daily, text: [note], model: meanings, pii: true}
- {name: copied_text, table: gold.copied, key: [id], text: [note], pii: true}
""",
        },
    )
    trips = "SELECT _source_key FROM search('daily_text', 'trip', mode => 'words') ORDER BY 1"
    assert dataset(node, "daily_text").count_rows() == 3
    assert node.sql(trips) == [("2026-01-05/1",), ("2026-01-05/2",)]
    passport = 'SELECT "table", stale FROM system.passport ORDER BY 1'
    assert execute(node, trips, passport) == [("daily", False), ("daily_text", False)]
    current(node, "copied_text")
    # This index can no longer be built.
    execute(node, "INSERT INTO copied VALUES (2, NULL, 'Twice')")
    assert stored_files(node, "Zanzibar")
    node.cli("erase", "run", "--subject", "gone@buyer.example", "--yes")
    assert not stored_files(node, "Zanzibar")
    assert node.sql(trips) == [("2026-01-05/2",)]
    assert dataset(node, "daily_text").count_rows() == 2
    assert not node.sql("SELECT 1 FROM platinum.copied_text")

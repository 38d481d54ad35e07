"""An erasure removes a row only for an identifier or its lineage, and lists the other matches."""

from collections.abc import Iterator
from typing import Any

import psycopg
import pytest
import requests
from club import Club
from lake import Node, clock, until_noon
from lineage_test import exceptions, load

Matches = dict[str, int]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    node = Node(tmp_path_factory.mktemp("sql_tables"), ["ingest.silver_commit_interval=100ms"])
    node.env = clock(until_noon())
    node.start()
    yield node
    node.kill()


@pytest.fixture
def club(node: Node) -> Club:
    """The person has the key 1, and is the only one in Lisbon and the only controller."""
    club = Club(node)
    rows = [
        "id,email,city,title",
        f"1,{club.email},Lisbon,Controller",
        "2,kai@x.io,Berlin,Engineer",
        "3,lea@x.io,Porto,Engineer",
    ]
    load(club, " / ".join(rows))
    return club


def run(node: Node, *statements: str) -> None:
    with psycopg.connect(**node.postgres(), autocommit=True) as session:
        for statement in statements:
            session.execute(statement)


def column(node: Node, name: str, table: str) -> list[Any]:
    return [value for (value,) in node.sql(f"SELECT {name} FROM {table} ORDER BY 1")]


def matches(report: dict[str, Any]) -> Matches:
    return {f"{match['table']}.{match['column']}": match["rows"] for match in report["matches"]}


def test_unrelated_rows_are_kept_and_listed(club: Club, node: Node) -> None:
    run(
        node,
        "CREATE TABLE budget (office text, amount int)",
        "INSERT INTO budget VALUES ('Berlin', 2), ('Lisbon', 1), ('Lisbon airport', 3)",
        "CREATE TABLE copied AS TABLE budget",
        "CREATE TABLE product (id int, name text)",
        "INSERT INTO product VALUES (1, 'Gateway')",
        "CREATE TABLE payroll (number int, email text, title text)",
        f"INSERT INTO payroll VALUES (1, '{club.email}', 'Controller'),"
        f" (2, 'a.{club.email}', 'Controller')",
        "CREATE TABLE seeded (office text); INSERT INTO seeded VALUES ('Lisbon')",
        "CREATE TABLE judged (note text)",
        f"INSERT INTO judged VALUES ('call {club.email} today'), ('other')",
        "DELETE FROM judged WHERE note <> 'other'",
        f"CREATE TABLE constant AS SELECT '{club.email}' AS email",
    )
    node.cli("hold", "create", "audit", "--table", "gold.budget")
    expected = {
        "gold.budget.office": 2,
        "gold.copied.office": 2,
        "gold.product.id": 1,
        "gold.payroll.title": 1,
        "gold.seeded.office": 1,
    }
    plan = node.json("erase", "plan", "--subject", club.email)
    assert (matches(plan), plan["holds"]) == (expected, [])
    removed = {
        entry["table"]: entry["rows"] for entry in plan["tables"] if "gold." in entry["table"]
    }
    assert removed == {"gold.payroll": 1, "gold.constant": 1}
    shown = node.cli("erase", "plan", "--subject", club.email, as_json=False).stderr
    assert "kept in gold.budget: 2 rows" in shown

    certificate = club.erase()
    assert matches(certificate) == expected
    assert set(exceptions(certificate)["matches"]) == {name.rsplit(".", 1)[0] for name in expected}
    assert "Lisbon" not in str(certificate) and club.marker not in str(certificate)
    assert column(node, "amount", "budget") == column(node, "amount", "copied") == [1, 2, 3]
    assert (column(node, "id", "product"), column(node, "number", "payroll")) == ([1], [2])
    assert (column(node, "*", "seeded"), column(node, "email", "constant")) == (["Lisbon"], [])
    assert [path for path in club.holders() if "judged" in path] == []


@pytest.mark.parametrize("by_key", [False, True])
def test_only_the_rows_that_queries_supplied_are_removed(
    club: Club, node: Node, by_key: bool
) -> None:
    run(
        node,
        "CREATE TABLE visits AS SELECT id, city FROM staff",
        "INSERT INTO visits VALUES (77, 'Lisbon')",
        "CREATE TABLE twins AS SELECT city FROM staff",
        "INSERT INTO twins VALUES ('Lisbon')",
        "CREATE TABLE repeated (n serial, city text)",
        *["INSERT INTO repeated (city) SELECT city FROM staff"] * 2,
        "CREATE TABLE generated (n serial, lot float DEFAULT random(),"
        " at timestamptz DEFAULT now(), city text, note text)",
        "INSERT INTO generated (city, note) VALUES ('Lisbon', 'mine')",
        "INSERT INTO generated (city) SELECT city FROM staff",
        "CREATE TABLE skipped (city text PRIMARY KEY, amount int)",
        "INSERT INTO skipped VALUES ('Lisbon', 100)",
        "INSERT INTO skipped SELECT city, 0 FROM staff ON CONFLICT DO NOTHING",
        "CREATE TABLE called AS SELECT city, 'new' AS status FROM staff",
        "UPDATE called SET status = 'called'",
        "CREATE TABLE moved AS SELECT id AS who, city FROM staff",
        "UPDATE moved SET city = 'Faro' WHERE who = 1",
    )
    subject = ("--subject", "staff.id=1" if by_key else club.email)
    expected = {
        "gold.visits.city": 1,
        "gold.twins.city": 1,
        "gold.generated.city": 1,
        "gold.skipped.city": 1,
        "gold.moved.who": 1,
    }
    plan = node.json("erase", "plan", *subject)
    certificate = club.erase(*subject)
    assert matches(plan) == matches(certificate) == expected
    assert plan["untraced_tables"] == exceptions(certificate)["derived"]
    assert column(node, "id", "visits") == [2, 3, 77]
    assert column(node, "city", "twins") == ["Berlin", "Lisbon", "Porto"]
    assert column(node, "city", "repeated") == ["Berlin", "Berlin", "Porto", "Porto"]
    assert column(node, "note", "generated WHERE city = 'Lisbon'") == ["mine"]
    assert column(node, "amount", "skipped") == [0, 0, 100]
    assert column(node, "city", "called") == ["Berlin", "Porto"]

    assert matches(club.erase("--subject", "lea@x.io")) == {}
    assert column(node, "id", "visits") == [2, 77]
    assert column(node, "city", "twins") == ["Berlin", "Lisbon"]
    assert column(node, "who", "moved") == [1, 2]


def test_other_peoples_rows_neither_change_nor_disappear(club: Club, node: Node) -> None:
    queries = {
        "numbered": "SELECT 'C-' || row_number() OVER (ORDER BY id) AS v, city FROM staff",
        "stamped": "SELECT (SELECT min(id)::text FROM staff) AS v, city FROM staff",
        "above": "SELECT title AS v, city FROM staff WHERE id >= (SELECT avg(id) FROM staff)",
        "first": "SELECT title AS v, city FROM staff ORDER BY id LIMIT 2",
        "lots": "SELECT random()::text AS v, city FROM staff",
    }
    run(
        node,
        *(f"CREATE TABLE {name} AS {query}" for name, query in queries.items()),
        "INSERT INTO stamped VALUES ('x', 'Oslo')",
        "CREATE TABLE counted (v serial, is_odd boolean)",
        "INSERT INTO counted (is_odd) SELECT id % 2 = 1 FROM staff",
    )
    others = "SELECT v, city FROM {} WHERE city <> 'Lisbon' ORDER BY city"
    expected = {name: node.sql(others.format(name)) for name in queries}
    club.erase()
    assert {n: node.sql(f"SELECT v, city FROM {n} ORDER BY city") for n in queries} == expected
    assert column(node, "v", "counted") == [1, 2, 3]


def test_an_earlier_run_keeps_the_row_of_whoever_had_the_value(club: Club, node: Node) -> None:
    snapshot = "INSERT INTO daily (city) SELECT city FROM staff"
    run(node, "CREATE TABLE daily (at timestamptz DEFAULT now(), city text)", snapshot)
    load(club, f"id,email,city,title / 1,{club.email},Berlin,Controller / 2,kai@x.io,Lisbon,Clerk")
    run(node, snapshot)
    assert exceptions(club.erase())["derived"] == ["gold.daily"]
    assert column(node, "count(*)", "daily WHERE city = 'Berlin'") == [1]


def test_values_that_only_sql_tables_have_are_listed(club: Club, node: Node) -> None:
    run(
        node,
        "CREATE TABLE leads (mail text, name text, team text)",
        f"INSERT INTO leads VALUES ('{club.email}', 'Ines Roa', 'Sales'), ('', 'Max', 'Sales')",
        "CREATE TABLE names AS SELECT reverse(name) AS name FROM leads",
        "CREATE TABLE calls (name text, team text)",
        "INSERT INTO calls VALUES ('Ines Roa', 'Sales')",
    )
    plan = node.json("erase", "plan", "--subject", club.email)
    assert "gold.names" in [entry["table"] for entry in plan["tables"]]
    assert matches(plan) == matches(club.erase()) == {"gold.calls.name": 1}
    assert (column(node, "name", "names"), column(node, "name", "calls")) == (["xaM"], ["Ines Roa"])


def test_a_sample_loses_no_row_by_chance(club: Club, node: Node) -> None:
    sample = "SELECT id, n FROM staff, generate_series(1, 200) n WHERE id = 2 AND random() < 0.5"
    run(node, f"CREATE TABLE sample AS {sample}", "INSERT INTO sample VALUES (9, 0)")
    before = column(node, "n", "sample")
    assert exceptions(club.erase())["derived"] == ["gold.sample"]
    assert column(node, "n", "sample") == before


def test_past_days_follow_the_same_rule(club: Club, node: Node) -> None:
    lot = "id + random() AS lot"
    refill = "TRUNCATE daily; INSERT INTO daily SELECT reverse(city) FROM staff WHERE id < {}"
    run(
        node,
        "CREATE TABLE budget (office text)",
        "INSERT INTO budget VALUES ('Lisbon')",
        "CREATE TABLE daily (city text)",
        refill.format(9),
        f"CREATE MATERIALIZED VIEW towns AS SELECT upper(city) AS town, {lot} FROM staff",
        f"CREATE MATERIALIZED VIEW numbers AS SELECT id AS who, {lot} FROM staff",
        f"CREATE MATERIALIZED VIEW places AS SELECT city, {lot} FROM staff WHERE id > 1"
        " UNION ALL SELECT office, 0 FROM budget",
    )
    node.stop()
    node.env = clock(until_noon() + 86_400)
    node.start()
    run(node, refill.format(8))

    assert matches(club.erase()) == {"gold.budget.office": 1, "gold.places.city": 1}
    past = "__days WHERE as_of_date < current_date"
    assert column(node, "town", f"towns{past}") == ["BERLIN", "PORTO"]
    assert column(node, "who", f"numbers{past}") == [2, 3]
    assert column(node, "city", f"places{past}") == ["Berlin", "Lisbon", "Porto"]
    assert column(node, "city", "daily") == ["nilreB", "otroP"]


def test_saved_queries_are_deleted_and_stored_sql_is_reported(club: Club, node: Node) -> None:
    console = f"http://{node.addresses()['console']}"
    with requests.Session() as browser:
        browser.trust_env, browser.headers["Origin"] = False, console
        browser.post(f"{console}/login", {"token": node.token})
        for title, email in (("Theirs", club.email), ("Similar", f"a.{club.email}")):
            query = f"SELECT city FROM staff WHERE email = '{email}'"
            browser.post(f"{console}/saved", {"q": query, "title": title}).raise_for_status()
        others = f"SELECT id FROM staff WHERE email <> '{club.email}'"
        run(
            node,
            f"CREATE VIEW others AS {others}",
            "CREATE TABLE mailed (id bigint)",
            f"INSERT INTO mailed {others}",
        )
        plan = node.json("erase", "plan", "--subject", club.email)
        records = {record.pop("kind"): record for record in plan["catalog_records"]}
        assert records["bookmarks"] == {"cleared": 1, "kept": 0, "definitions": []}
        assert records["packs"]["definitions"] == ["gold.mailed", "gold.others"]

        certificate = club.erase()
        listed = browser.get(f"{console}/saved").text
    assert "Similar" in listed and "Theirs" not in listed
    (catalog,) = (record for record in certificate["exceptions"] if record["kind"] == "catalog")
    assert catalog["counts"] == {
        kind: records[kind]["kept"] for kind in ("packs", "table_lineages")
    }
    assert catalog["definitions"] == ["gold.mailed", "gold.others"]
    assert certificate["catalog_records_cleared"] == 1
    assert club.marker not in str(certificate)

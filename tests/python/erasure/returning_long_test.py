"""An erasure removes or reports what tables have stored of the result of `RETURNING`."""

import hashlib
from collections.abc import Iterator

import pytest
from club import Club
from lake import Node
from lineage_test import exceptions, load
from sql_tables_test import column, run

ENTERED = "CREATE TABLE users (id int, email text, city text, seen int); COMMIT; " + (
    "INSERT INTO users VALUES (1, '{email}', 'Lisbon', 0), (2, 'kai@x.io', 'Lisbon', 0)"
)
QUERIED = "CREATE TABLE users AS SELECT id, email, city, 0 AS seen FROM staff"
UPDATE = "UPDATE users SET seen = 1 WHERE seen = 0 RETURNING *"
DELETE = "DELETE FROM users WHERE seen = 0 RETURNING *"


def md5(text: str) -> str:
    return hashlib.md5(text.encode()).hexdigest()


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    node = Node(tmp_path_factory.mktemp("returning"), ["ingest.silver_commit_interval=100ms"])
    node.start()
    yield node
    node.kill()


@pytest.fixture
def club(node: Node) -> Club:
    club = Club(node)
    load(club, f"id,email,city / 1,{club.email},Lisbon / 2,kai@x.io,Lisbon")
    return club


@pytest.mark.parametrize(
    ("source", "change"),
    [
        (ENTERED, "UPDATE users SET seen = 1 WHERE id < 3 RETURNING *"),
        (QUERIED, UPDATE),
        (QUERIED, DELETE),
        (QUERIED, "DELETE FROM users u USING staff s WHERE s.id = u.id RETURNING s.email"),
        (f"{QUERIED} WITH NO DATA", "INSERT INTO users SELECT id, email FROM staff RETURNING *"),
    ],
    ids=["entered", "updated", "deleted", "joined", "inserted"],
)
@pytest.mark.parametrize("is_new", [True, False], ids=["create", "insert"])
def test_a_hash_is_removed(club: Club, node: Node, source: str, change: str, is_new: bool) -> None:
    run(node, source.format(email=club.email))
    if is_new:
        run(node, f"CREATE TABLE x AS WITH d AS ({change}) SELECT md5(email) AS h FROM d")
    else:
        insert = f"WITH d AS ({change}) INSERT INTO x SELECT md5(email) FROM d"
        run(node, "CREATE TABLE x (h text)", insert)
    assert len(column(node, "h", "x")) == 2
    club.erase()
    assert column(node, "h", "x") == [md5("kai@x.io")]


def test_each_statement_of_an_archive_is_repeated(club: Club, node: Node) -> None:
    archive = "WITH d AS (DELETE FROM users WHERE id = {} RETURNING *) INSERT INTO x {}".format
    statements = (archive(n, "SELECT md5(email) FROM d") for n in (1, 2))
    run(node, QUERIED, "CREATE TABLE x (h text)", *statements)
    club.erase()
    assert column(node, "h", "x") == [md5("kai@x.io")]


@pytest.mark.parametrize(
    ("change", "reported"),
    # An update reads its own table, which may therefore keep computed values too.
    [(DELETE, ["gold.x"]), (UPDATE, ["gold.users", "gold.x"])],
    ids=["deleted", "no_longer_selected"],
)
def test_rows_that_no_query_returns_are_reported(
    node: Node, change: str, reported: list[str]
) -> None:
    club = Club(node)
    archive = f"WITH d AS ({change}) INSERT INTO x SELECT md5(email) FROM d"
    run(node, ENTERED.format(email=club.email), "CREATE TABLE x (h text)", archive)
    assert node.json("erase", "plan", "--subject", club.email)["untraced_tables"] == reported
    assert exceptions(club.erase())["derived"] == reported
    assert md5("kai@x.io") in column(node, "h", "x")


@pytest.mark.parametrize("source", [ENTERED, QUERIED], ids=["entered", "queried"])
def test_an_equal_row_of_someone_else_is_kept(club: Club, node: Node, source: str) -> None:
    changes = [
        "INSERT INTO users VALUES (3, 'lea@x.io', 'Lisbon', 0)",
        "UPDATE users SET seen = 1 WHERE id = 3",
        "DELETE FROM users WHERE id = 3",
    ]
    run(node, source.format(email=club.email), "UPDATE users SET city = 'Porto' WHERE id = 2")
    run(node, "CREATE TABLE x (city text)")
    run(node, *(f"WITH d AS ({change} RETURNING city) INSERT INTO x TABLE d" for change in changes))
    club.erase()
    assert column(node, "city", "x") == ["Lisbon"] * 3

"""An erasure keeps the rows that only refer to the person, and clears the reference."""

import json
from typing import Any

import pytest
from club import Club, member
from lake import Node

DEALS = "id;customer;owner_email;owner_name;amount\n{}\n"
TEAM_PACK = """
pack: club
entities:
  - name: Deal
    table: deal
    streams: [members]
    key: {path: $.id}
    version: {path: $.v, type: int64}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: lead, type: string, from: "$.Team[Title=Lead].Email"}
      - {name: colleagues, type: list<string>, from: "$.Team[*].Email"}
      - {name: team, type: jsonb, from: $.Team}
"""


@pytest.fixture
def club(shared_node: Node) -> Club:
    return Club(shared_node)


def load(club: Club, table: str, text: str) -> None:
    file = club.source / f"{table}{len(list(club.source.iterdir()))}.csv"
    file.write_text(text)
    club.node.cli("load", str(file), "--name", table, "--key", "id")


def is_verified(node: Node, table: str) -> bool:
    return node.cli("table", "verify", table, "--from-bronze", check=False).returncode == 0


def test_a_salespersons_deals_stay(club: Club) -> None:
    node = club.node
    owner = f"{club.email};{club.marker} Lee"
    load(club, "staff", f"id,email\n1,{club.email}\n2,bo@x.example\n")
    load(club, "deals", DEALS.format(f'1;"A;""x""";{owner};100\n2;B;bo@x.example;Bo;5'))
    load(club, "deals", DEALS.format(f"3;C;{owner};200\n2;B;{owner};6"))
    node.cli("sql", "CREATE TABLE won AS SELECT id, owner_email, amount FROM deals")
    node.cli("sql", f"INSERT INTO won VALUES (9, '{club.email}', 1)")
    planned = node.json("erase", "plan", "--subject", club.email)["tables"]
    counts = {entry["table"]: (entry["rows"], entry["cleared"]) for entry in planned}
    assert (counts["silver.staff"], counts["silver.deals"]) == ((1, 0), (0, 3))

    assert "mentions" not in [exception["kind"] for exception in club.erase()["exceptions"]]
    assert club.holders() == []
    deals = "SELECT id, customer, owner_email, amount FROM deals ORDER BY id"
    assert node.sql(deals) == [(1, 'A;"x"', None, 100), (2, "B", None, 6), (3, "C", None, 200)]
    assert node.sql("SELECT owner_name FROM deals__changes WHERE amount = 5 LIMIT 1") == [("Bo",)]
    assert node.sql("SELECT sum(amount), count(owner_email) FROM won") == [(307, 0)]
    assert node.sql("SELECT id FROM staff") == [(2,)]

    load(club, "deals", DEALS.format(f"1;A;bo@x.example;Bo;101\n4;D;{owner};7"))
    later = "SELECT id, owner_email, owner_name, amount FROM deals WHERE id IN (1, 4) ORDER BY id"
    assert node.sql(later) == [(1, "bo@x.example", "Bo", 101), (4, None, None, 7)]
    assert is_verified(node, "deals")
    assert club.holders() == []


@pytest.mark.parametrize(
    ("choice", "left"), [("keep", [(1, None), (2, "b")]), ("erase", [(2, "b")])]
)
def test_an_unclear_column_needs_a_choice(club: Club, choice: str, left: list[Any]) -> None:
    load(club, "visits", f"id,host\n1,{club.email}\n2,b\n")
    assert "silver.visits.host" in club.refusal("run", "--yes", "--subject", club.email)
    assert club.node.json("erase", "list") == []
    club.erase("--subject", club.email, "--other-rows", choice)
    assert club.node.sql("SELECT id, host FROM visits ORDER BY id") == left
    assert club.holders() == []


def test_a_team_loses_only_that_member(club: Club) -> None:
    club.pin({"entities.yaml": TEAM_PACK})
    club.connect("members", "files", url=str(club.source))
    lead = {"Title": "Lead", "Email": club.email, "FirstName": club.marker}
    other = {"Title": "Aide", "Email": "bo@x.example", "FirstName": "Bo"}
    club.read([{"id": 1, "v": 1, "Team": [lead, other]}, {"id": 2, "v": "x", "Team": [lead]}])
    club.erase()
    ((owner, team),) = club.node.sql("SELECT lead, team FROM deal")
    assert owner is None
    assert json.loads(team) == [{"Title": "Lead", "Email": None, "FirstName": None}, other]
    assert club.node.sql("SELECT count(*) FROM system.dead_letters") == [(1,)]
    assert is_verified(club.node, "deal")
    assert club.holders() == []


def test_only_a_personal_column_erases_its_row(club: Club) -> None:
    club.pin({})
    club.connect("members", "files", url=str(club.source))
    club.read([member(1, email=club.email), member(2, sponsor=club.email)])
    club.erase()
    assert club.node.sql("SELECT member_id, sponsor FROM member") == [(2, None)]
    assert club.holders() == []


def test_an_owners_id_is_cleared_only_where_it_names_the_owner(club: Club) -> None:
    load(club, "deals", "id,owner_id,amount\n1,42,42\n2,7,42\n")
    club.erase("--subject", "deals.owner_id=42")
    rows = club.node.sql("SELECT id, owner_id, amount FROM deals ORDER BY id")
    assert rows == [(1, None, 42), (2, 7, 42)]


def test_a_reference_in_a_key_needs_a_choice(club: Club) -> None:
    (file := club.source / "quotas.csv").write_text(f"owner,month,n\n{club.email},1,5\nb,1,6\n")
    club.node.cli("load", str(file), "--key", "owner,month")
    assert "in their key" in club.refusal("run", "--yes", "--subject", club.email)
    club.erase("--subject", club.email, "--other-rows", "keep")
    assert club.node.sql("SELECT n FROM quotas") == [(6,)]


def test_a_reference_that_cannot_be_null_is_refused(club: Club) -> None:
    club.node.cli("sql", "CREATE TABLE tasks (id integer, assignee text NOT NULL)")
    club.node.cli("sql", f"INSERT INTO tasks VALUES (1, '{club.email}')")
    assert "tasks.assignee requires it" in club.refusal("run", "--yes", "--subject", club.email)
    assert club.node.sql("SELECT assignee FROM tasks") == [(club.email,)]

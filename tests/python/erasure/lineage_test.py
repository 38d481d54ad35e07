"""An erasure follows a person's rows into views, spares other people, and admits what remains."""

import base64
from collections.abc import Iterator
from typing import Any

import pytest
from club import Club, member
from lake import Node, clock, until_noon

VIEWS = {
    "handles": "SELECT reverse(email) AS handle, pay FROM staff",
    "nested": "SELECT named_struct('to', [email]) AS card FROM staff",
    "rosters": "SELECT team, string_agg(name, '+' ORDER BY id) AS names FROM staff GROUP BY 1",
    "bosses": "SELECT s.id, upper(b.name) AS boss FROM staff s LEFT JOIN staff b ON b.id = s.boss",
    "hires": "SELECT to_char(hired, 'FMMonth') AS month, sum(pay) AS pay FROM staff GROUP BY 1",
    "shouts": "SELECT upper(handle) AS shout FROM handles",
    "draws": "SELECT named_struct('to', email) AS card, pay + random() AS lot FROM staff",
}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    node = Node(tmp_path_factory.mktemp("lineage"), ["ingest.silver_commit_interval=100ms"])
    node.env = clock(until_noon())
    node.start()
    yield node
    node.kill()


def load(club: Club, rows: str, *options: str, file: str = "staff.csv") -> str:
    path = club.source / file
    path.write_text(rows.replace(" / ", "\n") + "\n")
    return club.node.cli("load", str(path), "--name", "staff", "--key", "id", *options).stdout


def names(node: Node, table: str = "staff") -> list[str]:
    return [name for (name,) in node.sql(f"SELECT name FROM {table} ORDER BY 1")]


def exceptions(certificate: dict[str, Any]) -> dict[str, Any]:
    return {e["kind"]: e.get("tables", e.get("records")) for e in certificate["exceptions"]}


def test_past_days_lose_exactly_what_came_from_the_person(node: Node) -> None:
    club = Club(node)
    header = "id,name,email,team,boss,pay,hired"
    june = f"2,June,{club.email},red,,20,2020-06-02"
    load(club, f"{header} / 1,Kai,k@x.io,red,2,10,2020-06-01 / {june}")
    for name, query in VIEWS.items():
        node.cli("sql", f"CREATE MATERIALIZED VIEW {name} AS {query}")
    node.stop()
    node.env = clock(until_noon() + 86_400)
    node.start()
    load(club, f"{header} / 1,Kaia,k@y.io,blue,2,11,2020-07-01")

    assert exceptions(club.erase())["derived"] == ["gold.draws"]

    def yesterday(columns: str, view: str) -> list[tuple[Any, ...]]:
        return node.sql(f"SELECT {columns} FROM {view}__days WHERE as_of_date < current_date")

    assert yesterday("handle, pay", "handles") == [("oi.x@k", 10)]
    assert yesterday("card['to'][1]", "nested") == [("k@x.io",)]
    assert yesterday("team, names", "rosters") == [("red", "Kai")]
    assert yesterday("id, boss", "bosses") == [(1, None)]
    assert yesterday("month, pay", "hires") == [("June", 30)]
    assert yesterday("shout", "shouts") == [("OI.X@K",)]
    assert yesterday("card['to']", "draws") == [("k@x.io",)]
    assert club.holders() == []


def test_a_key_is_the_persons_only_between_replacements(node: Node) -> None:
    club = Club(node)
    load(club, f"id,name / 1,Kai / 2,{club.marker}")
    load(club, "id,name / 2,Lea / 3,Max", "--replace")
    assert exceptions(club.erase("--subject", club.marker)) == {"keys": ["silver.staff"]}
    assert names(node) == ["Lea", "Max"]
    assert names(node, "staff__history") == ["Kai", "Lea", "Max"]
    node.cli("undo", "staff", "--yes")
    assert "erasure" in load(club, "id,name / 2, / 4,Noa")
    assert names(node) == ["Kai", "Noa"]
    for options in (["--dry-run"], []):
        assert "erasure" not in load(club, "id,name / 2,Oli / 5,Pia", "--replace", *options)
    load(club, "id,name / 2,Olivia")
    assert (names(node), club.holders()) == (["Olivia", "Pia"], [])
    node.cli("table", "verify", "staff", "--from-bronze")


def test_a_key_that_passes_to_another_address_is_kept(node: Node) -> None:
    club = Club(node)
    header = "id,name,email"
    load(club, f"{header} / 1,Ines Roa,{club.email} / 2,Kai,k@x.io / 7,Ines Roa,{club.email}")
    load(club, f"{header} / 1,Kai,k@x.io / 2,Lea,l@x.io")
    club.erase()
    assert "erasure" in load(club, f"{header} / 7,Ines Roa,new@x.io")
    assert names(node) == ["Kai", "Lea"]
    load(club, f"{header} / 7,Max,m@x.io")
    assert (names(node), club.holders()) == (["Kai", "Lea", "Max"], [])
    load(club, f"{header} / 1,Noa,n@x.io / 7,Ines Roa,new@x.io", "--replace")
    assert names(node) == ["Noa"]
    node.cli("table", "verify", "staff", "--from-bronze")


def test_any_identifier_spares_the_other_owners_of_a_key(node: Node) -> None:
    club = Club(node)
    header, person = "id,name,badge,title", f"Ines Roa,{club.marker},Head of Sales"
    load(club, f"{header} / 1,{person} / 2,{person} / 3,{person} / 4,Kai,b-4,Clerk")
    later = "1,Lea,b-1,Head of Sales / 2,Max,,Clerk / 3,Ines Roa,b-3,Director / 5,Kai,b-4,Clerk"
    load(club, f"{header} / {later} / 4,{person}")
    assert exceptions(club.erase("--subject", f"badge={club.marker}")) == {"keys": ["silver.staff"]}
    assert (names(node), club.holders()) == (["Kai", "Kai", "Lea", "Max"], [])
    assert "erasure" in load(club, f"{header} / 3,Ines Roa,b-9,Clerk")
    load(club, f"{header} / 3,Noa,b-8,Director")
    assert names(node)[-1] == "Noa"
    node.cli("table", "verify", "staff", "--from-bronze")


def test_another_name_is_enough_to_take_any_erased_key(node: Node) -> None:
    club = Club(node)
    header = "id,name,badge,title,phone"
    person = f"Ines Roa,{club.marker},Head of Sales,+34 600 100 200"
    keys = ["5", "desk-west", "desk-east", "ines", "8", "9"]
    load(club, " / ".join([header, *(f"{key},{person}" for key in keys)]))
    club.erase("--subject", club.marker, "--other-rows", "erase")
    others = "5,Ines Berg,,, / desk-west,Kai,,Head of Sales,"
    same = "desk-east,Ines Roa,,, / ines,Ines Vega,,, / 8,I. Vega,,,+34 600 100 200 / 9,,,Clerk,"
    assert "skipped 4" in load(club, f"{header} / {others} / {same}")
    assert names(node) == ["Ines Berg", "Kai"]
    node.cli("table", "verify", "staff", "--from-bronze")


def test_a_row_without_a_name_passes_to_another_identifier(node: Node) -> None:
    club = Club(node)
    load(club, "id,badge,floor / 1,42,3 / 2,42,3 / 3,41,3")
    load(club, "id,badge,floor / 3,42,3")
    club.erase("--subject", "badge=42")
    load(club, "id,badge,floor / 1,43,3 / 2,,4 / 3,41,3")
    assert node.sql("SELECT id, badge FROM staff__history") == [(1, 43)]


def test_a_version_number_does_not_make_two_people_one(node: Node) -> None:
    club = Club(node).fill()
    identity = {"email": club.email, "name": club.marker}
    club.read([member(7, v=4), member(1, v=2, **identity), member(2, v=2, fee="x", **identity)])
    assert "keys" in exceptions(club.erase())
    assert names(node, "member") == ["Member 1", "Member 2", "Member 7"]


def test_the_next_owner_of_a_key_keeps_a_rejected_record(node: Node) -> None:
    club = Club(node).fill()
    club.erase()
    club.read([member(7, v=5, fee="x"), member(7, v=6, fee="x", name=f"{club.marker}a")])
    assert node.sql("SELECT source_key FROM system.dead_letters ORDER BY 1") == [("3",), ("7",)]
    assert club.holders() == []


def test_the_certificate_reports_what_the_selection_misses(node: Node) -> None:
    club = Club(node)
    escaped = club.email.replace("@", "%2540")
    token = base64.b64encode(club.email.encode()).decode()
    load(club, f"id,name / 1,?to={escaped} / 2,请联系{club.email}谢谢 / 3,{token}")
    load(club, "id,name / 4,Kai", file=f"for_{club.email}.csv")
    certificate = club.erase("--mention", club.email)
    assert node.sql("SELECT id FROM staff ORDER BY 1") == [(3,), (4,)]
    (mentions,) = (e for e in certificate["exceptions"] if e["kind"] == "mentions")
    assert any(path.startswith("silver/") for path in mentions["objects"])
    assert "operations" in exceptions(certificate)["catalog"]
    assert {"object_versions", "key_indexes"} <= {n["place"] for n in certificate["not_checked"]}
    assert club.marker not in str(certificate)

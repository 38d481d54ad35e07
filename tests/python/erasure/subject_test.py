"""Erasure of one person: matching, suppression, derived data, holds and the certificate."""

import hashlib
import json
import pathlib
from collections.abc import Iterator

import pytest
from club import Club, member
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
from embeddings import Meanings
from erased import holders
from lake import Node, clock, until_noon


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    service = Meanings()
    settings = [*service.settings, "ingest.silver_commit_interval=100ms"]
    node = Node(tmp_path_factory.mktemp("subject"), settings)
    # The node starts at noon, because midnight would leave each mart with a past day.
    node.env = clock(until_noon())
    node.start()
    yield node
    node.kill()
    service.shutdown()


def test_no_object_holds_the_person_even_after_redelivery_and_replay(node: Node) -> None:
    club = Club(node).fill(derived=True)
    node.cli("table", "publish")
    node.cli("lance", "publish")
    before = club.holders()
    assert {path.split("/")[0] for path in before} == {
        "bronze",
        "silver",
        "gold",
        "platinum",
        "system",
    }
    plan = {
        t["table"]: t["rows"] for t in node.json("erase", "plan", "--subject", club.email)["tables"]
    }
    assert (plan["bronze.files_members"], plan["system.dead_letters"], plan["gold.names"]) == (
        4,
        2,
        1,
    )
    assert club.members() == [1, 2, 7]
    # A node that is killed during a write leaves such a file.
    (node.lake / "_lakewright" / "staging" / "put#1").write_text(club.email)

    node.cli("erase", "run", "--subject", club.email, "--yes")
    assert holders(node.data, club.marker) == []
    assert club.certificate()["exceptions"] == []
    assert node.sql("SELECT city, fees FROM gold.cities") == [("Oslo", 14)]
    assert node.sql("SELECT member_id FROM gold.fees ORDER BY 1") == [(1,), (2,)]
    vectors = "SELECT sum(rows) FROM system.files WHERE path LIKE '%member_text__vectors%'"
    assert node.sql(vectors) == [(2,)]

    run = club.run("members", "--full")
    assert run["unmapped"] == 4
    node.cli("deadletter", "replay", "--run", run["id"])
    node.cli("table", "rebuild", "silver.member")
    node.cli("table", "verify", "silver.member", "--from-bronze")
    assert club.members() == [1, 2]
    assert holders(node.data, club.marker) == []
    assert club.marker not in (node.dir / "node.log").read_text().lower()


def test_the_certificate_is_true_and_verifiable(node: Node, tmp_path: pathlib.Path) -> None:
    club = Club(node).fill()
    backup = node.json("backup", "create", token=(node.data / "admin.token").read_text().strip())

    def digest(path: str) -> str:
        return hashlib.sha256((node.lake / path).read_bytes()).hexdigest()

    before = {path: digest(path) for path in club.holders()}
    content = club.erase("--subject", club.email, "--reference", "Anfrage № 1")
    assert before.items() <= {
        (f["before"]["path"], f["before"]["sha256"]) for f in content["files"]
    }
    assert all(digest(new["path"]) == new["sha256"] for f in content["files"] for new in f["after"])
    assert content["rescan"]["hits"] == 0 < content["rescan"]["rows"]
    assert content["requested_by"] == f"user@{club.slug}.example"
    expiry = {kept["id"]: kept["expires_at"] for kept in content["backups"]}
    assert expiry[backup["id"]] > content["completed_at"]

    signed, key = node.json("erase", "certificate", "1"), node.json("erase", "key")["public_key"]
    message = json.dumps(content, sort_keys=True, separators=(",", ":"), ensure_ascii=False)
    public = Ed25519PublicKey.from_public_bytes(bytes.fromhex(key))
    public.verify(bytes.fromhex(signed["signature"]), message.encode())
    assert signed["signature"] in repr(node.sql("SELECT action FROM system.audit"))
    file = tmp_path / "certificate.json"
    file.write_text(json.dumps(signed))
    assert node.json("erase", "verify", str(file))["valid"]
    file.write_text(json.dumps(signed).replace("Anfrage", "Antwort"))
    assert "not valid" in club.refusal("verify", str(file), "--public-key", key)


def test_other_people_stay_and_a_lifted_person_returns(node: Node) -> None:
    club = Club(node).fill()
    similar = [member(70, email=f"a.{club.email}"), member(71, email=f"{club.email}.au")]
    club.read([*similar, member(72, sponsor=f"ask {club.email}")])
    assert [e["kind"] for e in club.erase()["exceptions"]] == ["mentions"]
    assert club.members() == [1, 2, 70, 71, 72]
    assert club.erase("--mention", club.email)["exceptions"] == []
    assert club.members() == [1, 2, 70, 71]
    for number in "12":
        node.cli("erase", "lift", number, "--yes")
    club.read([member(7, v=9, email=club.email)])
    assert club.members() == [1, 2, 7, 70, 71]


def test_holds_roles_and_ambiguous_subjects_are_refused(node: Node) -> None:
    club = Club(node).fill()
    run = ("run", "--yes", "--subject")
    for subject, why in [
        ("7", "too short"),
        ("", "too short"),
        ("mail=x", "column"),
        ("email=", "letter"),
    ]:
        assert why in club.refusal(*run, subject)
    assert "reference" in club.refusal(*run, club.email, "--reference", f"for {club.email}")
    assert "--yes" in club.refusal("run", "--subject", club.email)
    for scope in [(), ("--table", "silver.member"), ("--subject", "member_id=7")]:
        node.cli("hold", "create", "case", *scope)
        assert node.json("erase", "plan", "--subject", club.email)["holds"] == ["case"]
        assert "legal hold" in club.refusal(*run, club.email)
        node.cli("hold", "release", "case")
    # Member 3 has only a rejected record, and so no key in Silver.
    node.cli("hold", "create", "rejected", "--subject", "member_id=3")
    assert "legal hold" in club.refusal(*run, "m3@example.com")
    assert node.json("erase", "list") == []
    node.cli("hold", "create", "other", "--subject", "member_id=1")
    # Every member's fee is also 7.
    club.erase("--subject", "member.member_id=7")
    assert club.members() == [1, 2]
    node.token = node.tenant(f"{club.slug}-b", ("analyst", "operator"))
    assert "engineer" in club.refusal(*run, club.email)
    assert "does not exist" in club.refusal("certificate", "1", "--tenant", club.slug)

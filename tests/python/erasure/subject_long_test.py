"""Erasure with restores, kills, past days, sinks, staged data, loaded files and built-in packs."""

import json
import pathlib
import shutil
import subprocess
import urllib.request
from collections.abc import Iterator

import pytest
import servers
from club import ENTITIES, Club, member
from cluster import Cluster
from embeddings import Meanings
from erased import holders
from lake import ROOT, Node, clock, generate, wait_until
from pyiceberg.table import StaticTable


@pytest.fixture
def settings() -> Iterator[list[str]]:
    service = Meanings()
    yield [*service.settings, "ingest.silver_commit_interval=100ms"]
    service.shutdown()


@pytest.fixture
def node(tmp_path: pathlib.Path, settings: list[str]) -> Iterator[Node]:
    key = f"keys.cluster_key_file={tmp_path / 'cluster.key'}"
    with Node(tmp_path, [*settings, key], lake=tmp_path / "lake") as node:
        yield node


def back_up(node: Node) -> str:
    return node.json("backup", "create", token=(node.data / "admin.token").read_text().strip())[
        "id"
    ]


def restore(node: Node, backup: str) -> None:
    node.kill()
    shutil.rmtree(node.data)
    command = [node.binary, "--output", "json", "backup", "restore", "--yes", "--from", backup]
    done = subprocess.run(
        [*command, "--skip-journal", *node.configured()],
        capture_output=True,
        text=True,
        env=node.env,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    report = json.loads(done.stdout)
    assert (report["lost"], report["gone"]) == ([], [])
    node.start()


def test_past_days_stay_erased_after_the_restore_of_an_older_backup(node: Node) -> None:
    club = Club(node).fill(derived=True)
    node.stop()
    node.env = clock(86_400)
    node.start()
    club.build()
    backup = back_up(node)
    club.read([member(7, v=5, email=club.email, name=f"{club.marker}c"), member(2, v=2)])
    first = club.erase()
    assert [e["kind"] for e in first["exceptions"]] == ["aggregates"]

    def check() -> None:
        assert club.holders() == []
        assert node.sql("SELECT member_id, _version FROM member ORDER BY 1") == [(1, 1), (2, 2)]
        assert node.sql("SELECT member_id FROM gold.fees__days ORDER BY 1") == [
            (1,),
            (1,),
            (2,),
            (2,),
        ]
        assert node.sql("SELECT count(label) FROM gold.names__days") == [(4,)]
        fees = node.sql("SELECT fees FROM gold.cities__days ORDER BY as_of_date")
        assert fees == [(21,), (14,)]
        assert node.sql("SELECT DISTINCT source_key FROM system.dead_letters") == [("3",)]
        assert node.sql("SELECT count(DISTINCT name) FROM member__changes") == [(2,)]

    check()
    restore(node, backup)
    assert club.certificate() == first
    club.run("members", "--full")
    check()


def test_an_erasure_is_repeated_on_an_older_copy_of_the_lake(node: Node) -> None:
    club = Club(node).fill()
    backup = back_up(node)
    node.stop()
    copy = shutil.copytree(node.lake, node.dir / "copy")
    node.start()
    club.erase()
    node.kill()
    (journal,) = node.lake.glob("system/*/_erasures")
    shutil.copytree(journal, copy / journal.relative_to(node.lake))
    shutil.rmtree(node.lake)
    copy.rename(node.lake)
    assert club.holders()
    restore(node, backup)
    club.certificate()
    assert (club.members(), club.holders()) == ([1, 2], [])
    assert node.json("erase", "certificate", "1", "--latest")["certificate"]["files"]


def test_a_kill_after_every_step_loses_nothing(node: Node) -> None:
    club = Club(node).fill(derived=True)
    node.stop()
    node.start("erasure.step.done")
    node.cli("erase", "run", "--yes", "--no-wait", "--subject", club.email, check=False)
    node.process.wait(90)
    second = "erasure.step.done:2"
    for point in (second, second, "erasure.file.deleted", "erasure.step.done", second):
        node.start(point, wait=False)
        node.process.wait(90)
    node.start()
    assert club.certificate()["tables"]["bronze.files_members"] == 4
    assert (club.members(), club.holders()) == ([1, 2], [])
    assert node.sql("SELECT fees FROM gold.cities") == [(14,)]


def test_the_certificate_waits_for_a_failing_sink(node: Node) -> None:
    club = Club(node).fill(derived=True)
    with servers.pgvector() as server:
        url, database = server.create()
        node.cli("sink", "create", "copy", "--index=member_text", "--kind=pgvector", f"--url={url}")
        wait_until("the sink is filled", lambda: node.json("sink", "list")[0]["rows"] == 3)
        database.execute("CREATE TABLE pin (id text REFERENCES member_text (id))")
        database.execute("INSERT INTO pin SELECT id FROM member_text")
        club.start()
        wait_until("the sink fails", lambda: "sink copy" in (club.last()["waiting_for"] or ""), 90)
        assert club.holders() == []
        assert "no certificate" in club.refusal("certificate", "1")
        database.execute("DROP TABLE pin")
        assert club.certificate()["sinks"] == ["copy"]
        assert sorted(database.execute("SELECT source_key FROM member_text")) == [("1",), ("2",)]


def test_staged_requests_uploads_orphans_and_profiles(node: Node) -> None:
    club = Club(node).fill()
    club.read([member(7, v=4, name=f"{club.marker}b", city=f"{club.marker}ton")])
    bronze = node.lake / next(path for path in club.holders() if path.startswith("bronze"))
    shutil.copy(bronze, bronze.with_stem(bronze.stem[:-12] + "0" * 12))
    uploads = node.lake / "uploads" / bronze.relative_to(node.lake).parts[1]
    for name, record in (("read", member(8, email=club.email)), ("unread", member(9))):
        (uploads / f"upload={name}").mkdir(parents=True)
        (uploads / f"upload={name}" / "a.ndjson").write_text(json.dumps(record) + "\n")
    club.connect("uploaded", "files", url="upload:read", settle_ms=0)
    club.run("uploaded")
    club.connect("pushed", "push")
    body = json.dumps([member(10, email=club.email), member(11)]).encode()
    address = f"http://{node.addresses()['admin']}/push/{club.slug}/pushed"
    request = urllib.request.Request(address, body, {"Authorization": f"Bearer {node.token}"})
    urllib.request.urlopen(request, timeout=30).close()

    club.start()
    wait_until("the inbox is found", lambda: "inbox" in (club.last()["waiting_for"] or ""), 90)
    club.run("pushed")
    content = club.certificate()
    assert [(e["kind"], e["files"]) for e in content["exceptions"]] == [("uploads", 1)]
    assert content["catalog_records_cleared"] >= 1
    listed = [backup["id"] for backup in content["backups"]]
    assert [path for path in club.holders() if path.split("/")[2] not in listed] == []
    assert club.members() == [1, 2, 11]


def test_tables_that_are_deleted_or_no_longer_defined(node: Node) -> None:
    club = Club(node).fill(derived=True)
    club.pin({"marts.yaml": "marts: []", "platinum.yaml": "search: []"})
    node.cli("table", "delete", "gold.names", "--yes")
    club.erase()
    assert club.holders() == []
    assert node.sql("SELECT count(name) FROM platinum.links") == [(2,)]


def test_loaded_files_with_and_without_a_key(node: Node) -> None:
    club = Club(node)
    people, visits = club.source / "people.csv", club.source / "visits.csv"
    people.write_text(f"id,email,name\n1,a@example.com,A\n2,{club.email},{club.marker}\n3,,C\n")
    subject_line, other = f"{club.email},home\n", "a@example.com,home\n"
    visits.write_text("who,page\n" + subject_line + other + other + subject_line)
    for file in (people, visits):
        node.cli("load", str(file))
    # A widened decimal makes the publisher write converted copies of the older files.
    payments = club.source / "payments.csv"
    for rows in (f"1,a@example.com,1.25\n2,{club.email},2.50\n", "3,,1.2555555555\n"):
        payments.write_text("id,email,amount\n" + rows)
        node.cli("load", str(payments), "--key", "id")
    node.cli("table", "publish")
    assert any("/_iceberg/data/" in path for path in club.holders())
    club.erase("--subject", club.email, "--other-rows", "erase")
    assert club.holders() == []
    assert node.sql("SELECT count(who) FROM visits") == [(2,)]
    # Other people now have the erased positions, and the person has one of theirs.
    visits.write_text("who,page\n" + other + subject_line + other + other)
    node.cli("load", str(people))
    node.cli("load", str(visits), "--slice", "file")
    assert node.sql("SELECT id FROM people ORDER BY 1") == [(1,), (3,)]
    assert node.sql("SELECT count(who) FROM visits") == [(3,)]
    assert club.holders() == []


def test_a_contact_in_the_payload_of_a_built_in_pack(node: Node) -> None:
    club = Club(node)
    node.cli("pack", "load", str(ROOT / "packs" / "aws-partner"), "--pin")
    club.connect("members", "files", url=str(club.source), stream="opportunity")
    generate(node.dir / "all.ndjson", 50)
    records = [json.loads(line) for line in (node.dir / "all.ndjson").read_text().splitlines()]
    records = list({record["Id"]: record for record in records}.values())
    records[5]["Customer"]["Contacts"] = [{"Email": club.email}]
    records[5]["Project"]["Title"] = f"Project of {club.marker}"
    club.read(records)
    query = "SELECT _source_key FROM partner_central_opportunity"
    before = set(node.sql(query))
    wait_until("the index is built", lambda: any("platinum" in path for path in club.holders()))
    club.erase("--subject", club.email, "--other-rows", "erase")
    club.run("members", "--full")
    assert before - set(node.sql(query)) == {(records[5]["Id"],)}
    assert club.holders() == []


def test_every_node_deletes_its_copies(tmp_path: pathlib.Path, settings: list[str]) -> None:
    cluster = Cluster(tmp_path, settings=settings)
    try:
        nodes = cluster.start().nodes
        club = Club(nodes[0]).fill(derived=True)
        for node in nodes:
            node.token = nodes[0].token
            node.sql("SELECT * FROM search('member_text', 'member')")
            assert holders(node.data, club.marker)
        club.node = nodes[2]
        club.erase()
        club.run("members", "--full")
        wait_until("no copy is left", lambda: not any(holders(n.data, club.marker) for n in nodes))
        assert (club.members(), club.holders()) == ([1, 2], [])
    finally:
        cluster.close()


def test_a_backup_whose_manifests_list_erased_files_is_restored(node: Node) -> None:
    club = Club(node).fill()
    source = node.source / "shared"
    source.mkdir()
    (source / "a.ndjson").write_text(json.dumps(member(8, email=club.email)) + "\n")
    other = node.source / "other"
    other.mkdir()
    (other / "a.ndjson").write_text(json.dumps(member(9)) + "\n")
    # A shard's only file cannot be repacked, so it is folded.
    for shard in range(260):
        club.connect(f"c{shard}", "files", url=str(other if shard else source))
        node.cli("run", "start", f"c{shard}")
    wait_until("all are merged", lambda: len(club.members()) == 263, 120)
    table = next(t for t in node.json("table", "list") if t["name"] == "files_members")
    folded = f"_lakewright/manifests/{next(node.lake.glob('bronze/*')).name}/table={table['id']}"
    wait_until("a manifest", lambda: node.objects(folded), 180)
    (state,) = node.json("table", "publish", "bronze.files_members")
    published = StaticTable.from_metadata(state["path"]).scan().count()
    assert node.sql("SELECT count(*) FROM bronze.files_members") == [(published,)]
    backup = back_up(node)
    club.erase()
    expected = club.members()
    restore(node, backup)
    club.certificate()
    assert (club.members(), club.holders()) == (expected, [])
    node.cli("table", "verify", "silver.member", "--from-bronze")


def test_erasures_of_unknown_people_do_not_displace_backups(node: Node) -> None:
    node.stop()
    node.settings += ["catalog.backups_kept=4", "catalog.backup_every=0s"]
    node.start()
    club = Club(node)
    backup = back_up(node)
    for n in range(4):
        content = club.erase("--subject", f"{n}@example.com")
        assert content["files"] == []
        requested, initial = content["backups"]
        assert (requested["id"], requested["expires_at"]) == (backup, None)
        assert initial["id"] < backup


def advance(node: Node, days: int) -> None:
    node.stop()
    node.env = clock(days * 86_400)
    node.start()


def test_excluded_records_and_dead_letters_that_outlive_bronze(node: Node) -> None:
    club = Club(node)
    club.pin({"entities.yaml": ENTITIES + "    only: {path: $.city, is: [Oslo]}\n"})
    club.connect("members", "files", url=str(club.source))
    club.read([member(1), member(7, email=club.email), member(3, fee="x")])
    club.read([member(7, v=2, fee=club.marker)])
    node.cli("hold", "create", "letters", "--table", "system.dead_letters")
    node.cli("retention", "set", "--bronze", "1d", "--undecided", "expire", "--yes")
    advance(node, 3)
    club.read([member(8, city="Rome", email=club.email), member(9, city="Rome")])
    node.cli("retention", "run")
    node.cli("retention", "disable")
    node.cli("hold", "release", "letters")
    assert club.erase()["tables"]["bronze.files_members"] == 1
    assert (club.members(), club.holders()) == ([1], [])
    assert node.sql("SELECT source_key FROM system.dead_letters") == [("3",)]


def test_past_days_keep_the_rows_that_are_not_about_the_person(node: Node) -> None:
    club = Club(node)
    plans = """\
      - {name: plan_id, type: int64, from: $.plan}
  - {name: Plan, table: plans, streams: [plans], key: {path: $.id},
     fields: [{name: number, type: int64, from: $.id}]}
"""
    club.pin(
        {
            "entities.yaml": ENTITIES + plans,
            "marts.yaml": "marts: [{name: offers, description: d, sql: marts/offers.sql,"
            " grain: [plan_id, city]}]",
            "marts/offers.sql": "SELECT DISTINCT number AS plan_id, city FROM plans, member",
        }
    )
    (node.source / "plans.ndjson").write_text('{"id": 17}\n')
    club.connect("plans", "files", url=str(node.source / "plans.ndjson"), stream="plans")
    club.run("plans")
    club.connect("members", "files", url=str(club.source))
    # Nobody else has this plan or city yet.
    club.read([member(1), member(7, email=club.email, plan=17, city="Bergen")])
    node.cli("mart", "rebuild", "offers")
    advance(node, 1)
    backup = back_up(node)
    club.erase()
    club.read([member(8, city="Bergen")])
    node.cli("mart", "rebuild", "offers")
    advance(node, 2)
    restore(node, backup)
    club.certificate()
    days = node.sql("SELECT city, count(as_of_date) FROM offers__days GROUP BY 1 ORDER BY 1")
    assert days == [("Bergen", 2), ("Oslo", 3)]


def test_the_certificate_admits_old_object_versions(tmp_path: pathlib.Path) -> None:
    with servers.ministack() as address:
        s3 = servers.client("s3", address)
        s3.create_bucket(Bucket="lake")
        store = {"url": "s3://lake/a", "endpoint": address, "allow_http": "true"}
        store |= {"access_key_id": "test", "secret_access_key": "test"}
        node = Node(tmp_path, [f"storage.{key}={value}" for key, value in store.items()])
        node.start()
        try:
            club = Club(node)
            assert club.erase()["exceptions"] == []
            for status in ("Enabled", "Suspended"):
                s3.put_bucket_versioning(Bucket="lake", VersioningConfiguration={"Status": status})
                assert [e["kind"] for e in club.erase()["exceptions"]] == ["versions"]
        finally:
            node.kill()


def test_the_next_owner_of_a_key_can_be_deleted(node: Node) -> None:
    club = Club(node)
    club.pin({"entities.yaml": ENTITIES + "    operation: {path: $.op, delete: [delete]}\n"})
    club.connect("members", "files", url=str(club.source))
    club.read([member(1), member(7, email=club.email, name=club.marker)])
    club.erase()
    club.read([{"id": 7, "v": 2, "op": "delete", "name": club.marker}, member(7, v=3)])
    assert club.members() == [1, 7]
    club.read([{"id": 7, "v": 4, "op": "delete"}])
    assert (club.members(), club.holders()) == ([1], [])


def test_an_overwritten_key_is_erased_only_if_the_name_stays(node: Node) -> None:
    club = Club(node)
    people = club.source / "people.csv"
    for rows in (
        f"1,Ines Roa,{club.email},Lugo\n2,Ines Roa,{club.email},Lugo\n",
        "1,Ines Roa,new@x.io,Vigo\n2,Kai Berg,k@x.io,Lugo\n",
    ):
        people.write_text("id,name,email,city\n" + rows)
        node.cli("load", str(people), "--key", "id")
    assert [e["kind"] for e in club.erase()["exceptions"]] == ["keys"]
    assert node.sql("SELECT name FROM people") == [("Kai Berg",)]
    assert holders(node.lake, "Ines Roa") == []
    node.cli("table", "verify", "people", "--from-bronze")

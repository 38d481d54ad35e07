"""Vectors of an index: how they are asked for, replaced and watched, and that none is left over."""

import hashlib
import json
import re
import shutil

import pytest
from backup_test import Lost
from beir import scores
from lake import Node, wait_until
from notes import by_model, current, feed, found, installed, refused
from oracle import no_orphans

TEXTS = {"a": "We lease each car.", "b": "Funds are lent.", "c": "A storm came."}
NOTES = [{"id": key, "at": 1, "title": text} for key, text in TEXTS.items()]


@pytest.fixture
def node(tmp_path, service):
    with Node(tmp_path, settings=[*service.settings, "search.probe_every=1s"]) as node:
        yield node


def alerts(node):
    return [alert["kind"] for alert in node.json("quality", "alerts")]


def test_a_search_takes_parameters_vectors_and_a_mode(node, tmp_path):
    installed(node, tmp_path / "pack", by_model())
    feed(node, "1.ndjson", *NOTES)
    current(node)
    with node.connect() as connection, connection.cursor() as cursor:

        def ask(sql, *values):
            cursor.execute(f"SELECT id FROM {sql} ORDER BY rank", values or None)
            return "".join(row[0] for row in cursor.fetchall())

        for words, first in {"automobile": "a", "cash": "b", "weather": "c"}.items():
            assert ask("search('note_text', ?, ?)", words, 1) == first
        assert ask("search('note_text', ?, 2)", [0.0, 0.1, 0.0, 1.0]) == "ca"
        assert ask("search('note_text', [0, 1, 0.1, 0], k => 2)") == "ab"
        assert ask("search('note_text', 'automobile', mode => 'words')") == ""
        assert ask("search('note_text', 'storm cash', mode => 'words')") == "c"
        assert ask("search('note_text', 'cash', 1, filter => ?)", "id <> 'b'") in "ac"
        assert ask("similar('note_text', ?, 5) WHERE id <> ?", "a", "b") == "c"
    scores = node.sql("SELECT score FROM search('note_text', 'cash', mode => 'vectors')")
    assert [round(score, 2) for (score,) in scores] == [1, 0, 0], "they are cosines"
    assert "2 dimensions" in refused(node, "SELECT * FROM search('note_text', [1, 2])")
    explained = node.json("explain", "row", "platinum.note_text", "a")
    assert "We lease each car." in json.dumps(explained)


def test_one_command_gives_built_in_packs_a_model(node: Node) -> None:
    node.token = node.tenant("acme")
    assert "pin one first" in node.cli("model", "enable", "meanings", check=False).stderr
    node.cli("pack", "load", "documents", "--pin")
    assert node.json("model", "enable", "meanings")["packs"] == ["documents"]
    # Loading the pack again must keep the model.
    node.cli("pack", "load", "documents", "--pin")
    for name, text in TEXTS.items():
        (node.source / f"{name}.md").write_text(f"# {name}\n\n{text}")
    config = json.dumps({"url": str(node.source), "format": "document", "stream": "documents"})
    node.cli("connector", "create", "--name", "texts", "--kind", "files", "--config", config)
    node.settled(node.run("acme", "texts"))
    embedded = "SELECT 1 FROM system.indexes WHERE vectors = 3"
    wait_until("the texts are embedded", lambda: node.sql(embedded), 60)
    assert node.sql("SELECT title FROM search('document_text', 'cash', 1)") == [("b",)]


def test_a_new_model_is_built_beside_the_one_that_answers(node, tmp_path, service):
    pack = installed(node, tmp_path / "pack", by_model())
    feed(node, "1.ndjson", *NOTES)
    current(node)
    widths = "SELECT DISTINCT cardinality(vector) FROM platinum.note_text__vectors"
    service.fails.add("wider")
    (pack / "platinum.yaml").write_text(by_model("wider"))
    node.cli("pack", "load", str(pack), "--pin", "--tenant", "acme")
    wait_until("the new model has failed", lambda: "mart_failed" in alerts(node), 30)
    assert found(node, "automobile")[0] == "a" and node.sql(widths) == [(4,)]
    # A restart ends the pause after a failure.
    node.kill()
    service.fails.clear()
    node.start()

    def swapped():
        assert found(node, "automobile")[0] == "a"
        return node.sql(widths) == [(5,)]

    wait_until("the new vectors have taken the old ones' place", swapped, 30)
    folders = node.sql(
        "SELECT DISTINCT partition FROM system.files WHERE \"table\" LIKE '%vectors'"
    )
    assert len(folders) == 1


def test_vectors_of_many_commits_become_few_segments_of_their_tenant_type_and_version(
    node, tmp_path
):
    installed(node, tmp_path / "pack", by_model())
    for n in range(8):
        feed(node, f"{n}.ndjson", {"id": str(n), "at": 1, "title": f"car {n}"})
        current(node)
    holds(node, {str(n): f"car {n}" for n in range(8)})
    paths = node.sql("SELECT path FROM system.files WHERE \"table\" LIKE '%vectors'")
    layout = r"platinum/tenant_id=[^/]+/type=note_text__vectors/version=[^/]+/"
    assert 1 <= len(paths) <= 3 and all(re.search(layout, path) for (path,) in paths), paths


def test_a_transaction_finds_its_rows_after_the_index_is_defined_anew(node, tmp_path):
    pack = installed(node, tmp_path / "pack", by_model())
    feed(node, "1.ndjson", *({**note, "body": "More."} for note in NOTES))
    current(node)
    ask = "SELECT id FROM search('note_text', 'car', 1, mode => '{}')"
    with node.connect() as connection, connection.cursor() as cursor:
        cursor.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        anew = by_model("wider").replace("[title, body]", "[body, title]")
        (pack / "platinum.yaml").write_text(anew)
        node.cli("pack", "load", str(pack), "--pin")
        widths = "SELECT DISTINCT cardinality(vector) FROM platinum.note_text__vectors"
        wait_until("it is built", lambda: node.sql(widths) == [(5,)])
        for mode in ("words", "vectors"):
            cursor.execute(ask.format(mode))
            assert cursor.fetchall() == [("a",)]
    feed(node, "2.ndjson", *({"id": key, "at": 2, "op": "delete"} for key in TEXTS))
    current(node)
    assert node.sql(ask.format("vectors")) == []


def test_recall_is_probed_and_an_index_that_falls_behind_is_told(node, tmp_path, service):
    installed(node, tmp_path / "pack", by_model())
    feed(node, "1.ndjson", *NOTES)
    probed = "SELECT recall, probed_at IS NOT NULL, age_seconds >= 0 FROM system.indexes"
    wait_until("it is probed", lambda: node.sql(probed) == [(1.0, True, True)], 30)
    before = alerts(node).count("index_late")
    service.fails.add("meanings")
    feed(node, "2.ndjson", {"id": "d", "at": 1, "title": "Rain"})
    wait_until("an alert tells", lambda: alerts(node).count("index_late") > before, 30)
    stale = "SELECT stale, vectors_stale FROM system.indexes"
    wait_until("only the vectors are stale", lambda: node.sql(stale) == [(False, True)], 30)
    node.kill()
    service.fails.clear()
    node.start()
    wait_until("another ends it", lambda: alerts(node).count("index_caught_up") > before, 30)


def holds(node, live):
    """Chunks, vectors and answers are those of the live rows, and no others."""
    assert dict(node.sql("SELECT id, title FROM note")) == live
    current(node)
    md5 = {key: hashlib.md5(text.encode()).hexdigest() for key, text in live.items()}
    assert sorted(node.sql("SELECT _source_key, hash FROM platinum.note_text")) == sorted(
        md5.items()
    )
    no_orphans(node, "note_text", "note")
    ask = "SELECT id, passage FROM search('note_text', 'car', 200, mode => '{}')"
    for mode in ("words", "vectors"):
        assert sorted(node.sql(ask.format(mode))) == sorted(live.items())


@pytest.mark.parametrize("lake", ["directory", "s3"])
def test_no_vector_outlives_its_row_through_kills_restores_and_rebuilds(
    tmp_path, service, moto, lake
):
    node, live = Lost(tmp_path, *service.settings), {}
    node.settings += moto.settings(prefix="vectors") if lake == "s3" else []

    def change(at):
        """A third of the rows goes, and a third gets another text."""
        records = []
        for n in range(90):
            key = f"n{n}"
            if (n + at) % 3 == 0:
                records.append({"id": key, "at": at, "op": "delete"})
                live.pop(key, None)
            elif (n + at) % 3 == 1:
                live[key] = f"car {n} of round {at}"
                records.append({"id": key, "at": at, "title": live[key]})
        (node.source / f"{at}.ndjson").write_text("".join(json.dumps(r) + "\n" for r in records))
        node.run(connector="notes", check=False)

    def settled():
        wait_until("Silver has it", lambda: dict(node.sql("SELECT id, title FROM note")) == live)
        holds(node, live)

    try:
        node.start()
        installed(node, tmp_path / "pack", by_model())
        change(1)
        settled()
        node.cli("backup", "create", token=node.admin())
        # With a segment of words that nobody names, and then with one of vectors.
        for at, nth in ((2, 1), (3, 2)):
            node.kill()
            node.start(crash_at=f"platinum.files.written:{nth}")
            change(at)
            wait_until("the node dies", lambda: not node.alive(), 60)
            node.start()
            settled()
        node.kill()
        shutil.rmtree(node.data)
        node.restore("--yes")
        node.start()
        settled()
        sent = len(service.texts)
        node.cli("table", "rebuild", "silver.note")
        holds(node, live)
        assert set(service.texts[sent:]) == {"car"}, "no text is embedded again"
    finally:
        node.kill()


CLUSTERS = """
clusters:
  - {name: groups, index: note_text, by: kind, count: 3, seed: 1, debounce_seconds: 0}
"""
SUBJECTS = [("car", "vehicle"), ("money", "funds"), ("rain", "storm")]


@pytest.mark.parametrize("model", ["", "meanings"])
def test_clusters_keep_their_numbers_as_members_come(node, tmp_path, model):
    platinum = by_model().replace("model: meanings\n    ", "") if not model else by_model()
    installed(node, tmp_path / "pack", platinum + CLUSTERS)

    def grouped(first, last):
        records = [
            {"id": f"{n}-{word}", "at": 1, "kind": f"c{n}", "title": f"The {word} project"}
            for n in range(first, last)
            for word in SUBJECTS[n % 3]
        ]
        feed(node, f"{first}.ndjson", *records)
        table_exists = "SELECT 1 FROM information_schema.tables WHERE table_name = 'groups'"
        rows = "SELECT member, cluster_id, label, size, rank FROM platinum.groups"
        wait_until(
            "all are grouped", lambda: node.sql(table_exists) and len(node.sql(rows)) == last, 60
        )
        return {int(member[1:]): rest for member, *rest in node.sql(rows)}

    before = grouped(0, 30)
    assert len({before[n][0] for n in range(3)}) == 3
    for n, (cluster, label, size, _) in before.items():
        assert (cluster, size) == (before[n % 3][0], 10)
        assert set(label.split(", ")) == set(SUBJECTS[n % 3])
    assert sorted(rank for *_, rank in before.values()) == sorted([*range(1, 11)] * 3)
    after = grouped(30, 90)
    assert all(after[n][0] == before[n % 3][0] for n in after)
    explained = json.dumps(node.json("explain", "row", "platinum.groups", "member=c4"))
    assert "The money project" in explained and "The car project" not in explained


def test_the_quality_of_answers_is_scored_as_beir_does(node, tmp_path):
    (tmp_path / "qrels").mkdir()
    files = {
        "corpus.jsonl": [{"_id": key, "title": "", "text": text} for key, text in TEXTS.items()],
        "queries.jsonl": [{"_id": "1", "text": "automobile"}, {"_id": "2", "text": "storm"}],
    }
    for name, lines in files.items():
        (tmp_path / name).write_text("".join(json.dumps(line) + "\n" for line in lines))
    (tmp_path / "qrels" / "test.tsv").write_text("query-id\tcorpus-id\tscore\n1\ta\t1\n2\tc\t1\n")
    assert scores(node, tmp_path, "meanings") == {"words": 0.5, "vectors": 1, "both": 1}

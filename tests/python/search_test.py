"""Platinum: rows are found by texts that they have, and a graph tells what they have to do with."""

import json
import re
import shutil

import pytest
from bucket import Bucket
from embeddings import Meanings
from lake import ROOT, Node, wait_until
from notes import PLATINUM, feed, found, installed, is_built, refused, soon


@pytest.fixture
def notes(node, tmp_path):
    installed(node, tmp_path / "notes")
    return node


LAKES = {
    "id": "a",
    "at": 1,
    "title": "Migrating a data lake",
    "body": "It's 40 TB of Parquet files.",
    "rank": "own",
}
FRAUD = {
    "id": "b",
    "at": 1,
    "title": "Fraud detection",
    "body": "Cards and claims.\n\nThe bank's lakes of data come later.",
}
LONG = {
    "id": "c",
    "at": 1,
    "title": "A long one",
    "body": "word " * 200 + "needle " + "word " * 200,
}


def test_rows_are_found_by_the_words_that_they_have_now(notes):
    missing = refused(notes, "SELECT * FROM search('note_text', 'lake')")
    assert "note_text" in missing and "platinum.yaml" in missing, missing
    feed(notes, "1.ndjson", LAKES, FRAUD, LONG)
    soon(notes, "lake", ["a", "b"])
    assert (
        found(notes, "claims") == ["b"]
        and found(notes, "needle") == ["c"]
        and found(notes, "absent") == []
    )
    # The chunk that holds the word is shown, with the row's columns but for one that a search has.
    passage, title, rank = notes.sql(
        "SELECT passage, title, rank FROM search('note_text', 'needle')"
    )[0]
    assert "needle" in passage and len(passage.split()) <= 40 and (title, rank) == ("A long one", 1)
    joined = """SELECT n.id, s.score > 0 FROM search('note_text', 'parquet') AS s
        JOIN silver.note AS n USING (id) WHERE n.title LIKE 'Migr%'"""
    assert notes.sql(joined) == [("a", True)]
    assert [r[0] for r in notes.sql("SELECT id FROM similar('note_text', 'a', 5)")] == ["b"]
    # A row that changed, one that is gone, and one that is new.
    feed(
        notes,
        "2.ndjson",
        {**LAKES, "at": 2, "title": "Moving a warehouse"},
        {"id": "b", "at": 2, "op": "delete"},
        {**FRAUD, "id": "d", "title": "O'Neill"},
    )
    assert "a" not in found(notes, "migrating") and "b" not in found(notes, "claims"), (
        "at once, whatever the index has"
    )
    soon(notes, "warehouse", ["a"])
    soon(notes, "claims", ["d"])
    assert found(notes, "O''Neill") == ["d"]
    chunks = notes.sql(
        "SELECT _source_key, count(*), min(text) FROM platinum.note_text GROUP BY 1 ORDER BY 1"
    )
    assert [(key, n > 1) for key, n, _ in chunks] == [("a", False), ("c", True), ("d", False)], (
        chunks
    )
    shown = notes.sql('SELECT name, "table", chunks > 2, vectors, bytes > 0 FROM system.indexes')
    assert shown == [("note_text", "note", True, 0, True)], shown
    up = notes.json("lineage", "walk", "platinum.note_text", "--tenant", "acme")
    assert {"silver_commit", "bronze_commit", "source"} <= {n["kind"] for n in up["nodes"]}, up


def test_wrong_searches_say_how_they_are_written(notes):
    feed(notes, "1.ndjson", LAKES)
    soon(notes, "lake", ["a"])
    for sql, why in [
        ("SELECT * FROM search('note_text')", "search('index', 'query text', 10, 'column = 1')"),
        ("SELECT * FROM search('note_text', 'lake', 0)", "1 to 200"),
        ("SELECT * FROM search('notes', 'lake')", "available indexes: note_text"),
        ("SELECT * FROM search('note_text', title) , silver.note", "constants"),
        ("SELECT * FROM similar('note_text', 'nobody')", "no row"),
    ]:
        message = refused(notes, sql)
        assert why in message, (sql, message)
    other = notes.tenant("other")
    assert "no indexes are available" in refused(
        notes, "SELECT * FROM search('note_text', 'lake')", token=other
    )


def test_an_index_survives_kills_and_follows_a_new_definition(tmp_path):
    with Node(tmp_path) as node:
        pack = installed(node, tmp_path / "own")
        feed(node, "0.ndjson", LAKES)
        soon(node, "lake", ["a"])
        node.kill()
        node.start(crash_at="platinum.files.written")
        (node.source / "1.ndjson").write_text(json.dumps(FRAUD) + "\n")
        node.run(connector="notes", check=False)
        wait_until("the node dies with a segment that nobody names", lambda: not node.alive(), 60)
        node.start()
        soon(node, "fraud", ["b"])
        soon(node, "lake", ["a", "b"])
        # Texts of another definition take the place of all chunks.
        (pack / "platinum.yaml").write_text(PLATINUM.replace("[title, body]", "[title]"))
        node.cli("pack", "load", str(pack), "--pin", "--tenant", "acme")
        wait_until("bodies are not searched any more", lambda: found(node, "claims") == [], 30)
        soon(node, "fraud", ["b"])


def test_texts_are_found_by_their_meaning_and_sent_once(tmp_path):
    service = Meanings()
    node = Node(tmp_path, settings=service.settings)
    node.start()
    try:
        model = "model: {name: meanings, query: 'query: '}\n    chunking:"
        installed(node, tmp_path / "pack", PLATINUM.replace("chunking:", model))
        texts = {
            "a": "We lease each car to a driver.",
            "b": "Funds are lent.",
            "c": "A storm came.",
        }
        feed(
            node, "1.ndjson", *({"id": key, "at": 1, "title": text} for key, text in texts.items())
        )
        soon(node, "automobile", ["a", "b", "c"])
        assert [found(node, words)[0] for words in ("automobile", "cash", "weather")] == [
            "a",
            "b",
            "c",
        ]
        assert node.sql("SELECT id FROM similar('note_text', 'a', 5)") == [("b",), ("c",)]
        # What changes beside the text, or comes back, is not sent again.
        feed(
            node,
            "2.ndjson",
            {"id": "a", "at": 2, "title": texts["a"], "rank": "x"},
            {"id": "d", "at": 1, "title": texts["b"]},
            {"id": "c", "at": 2, "op": "delete"},
        )
        soon(node, "money", ["a", "b", "d"])
        feed(node, "3.ndjson", {"id": "e", "at": 1, "title": "Cars and cash"})
        soon(node, "vehicle", ["a", "b", "d", "e"])
        sent = [text for text in service.texts if not text.startswith("query: ")]
        assert sorted(sent) == sorted([*texts.values(), "Cars and cash"]), sent
        assert node.sql("SELECT count(*) FROM platinum.note_text__vectors")[0][0] >= 3
        service.fails.add("meanings")
        assert found(node, "storm funds") == ["b", "d"], "words are searched without the service"
    finally:
        node.kill()
        service.shutdown()


def test_a_model_of_the_lake_finds_by_meaning(node, tmp_path):
    name = "sentence-transformers/all-MiniLM-L6-v2"
    missing = node.cli("model", "add", str(tmp_path), "--tenant", "system", check=False)
    assert missing.returncode and "config.json" in missing.stderr, missing
    node.cli("model", "add", name, "--tenant", "system", timeout=300)
    model = "model: all-MiniLM-L6-v2\n    chunking:"
    installed(node, tmp_path / "pack", PLATINUM.replace("chunking:", model))
    (listed,) = node.json("model", "list", "--tenant", "acme")
    assert (listed["name"], listed["of"]) == ("all-MiniLM-L6-v2", "all tenants"), listed
    texts = {
        "a": "The bank wants to recognise stolen credit cards.",
        "b": "Hospital records move to another data centre.",
        "c": "A shop forecasts how many shoes it will sell.",
        "d": "filler " * 600 + "Penguins live in Antarctica.",
    }
    feed(node, "1.ndjson", *({"id": key, "at": 1, "title": text} for key, text in texts.items()))
    vectors = "SELECT vectors FROM system.indexes"
    wait_until("all have vectors", lambda: (node.sql(vectors) or [(0,)])[0][0] >= 4, 120)
    questions = {"fraud detection": "a", "medical archive": "b", "predicting demand": "c"}
    assert {asked: found(node, asked)[0] for asked in questions} == questions
    # The same numbers as by candle's operators: stored vectors stay comparable with new ones.
    feed(node, "example.ndjson", {"id": "a", "at": 1, "title": "This is an example sentence"})
    example = """SELECT vector FROM platinum.note_text JOIN platinum.note_text__vectors
        USING (text_id) WHERE text LIKE 'This is%'"""
    [(vector,)] = wait_until("it has its vector", lambda: node.sql(example), 60)
    assert vector[:3] == pytest.approx([0.067657, 0.063496, 0.048713], abs=1e-5)
    # The same files from a folder, and chunks longer than the model reads: their ends count.
    folder = shutil.copytree(next(node.lake.rglob("tokenizer.json")).parent, tmp_path / "own")
    node.cli("model", "add", str(folder), "--tenant", "acme")
    whole = "search: [{name: whole, table: note, text: [title], model: own}]"
    (tmp_path / "pack" / "platinum.yaml").write_text(whole)
    ends = {"e": "Penguins live on the ice. ", "f": "Volcanoes throw out lava. "}
    long = ({"id": key, "at": 1, "title": "word " * 260 + end * 3} for key, end in ends.items())
    feed(node, "2.ndjson", *long, *({"id": key, "at": 2, "op": "delete"} for key in texts))
    node.cli("pack", "load", str(tmp_path / "pack"), "--pin")
    of_whole = f"{vectors} WHERE name = 'whole'"
    wait_until("both have vectors", lambda: node.sql(of_whole) == [(2,)], 120)
    ask = "SELECT id FROM search('whole', '{}', 1, mode => 'vectors')"
    assert [node.sql(ask.format(q))[0][0] for q in ("antarctic birds", "eruption")] == ["e", "f"]


def opportunity(key, customer, product, title):
    return {
        "Id": key,
        "Catalog": "AWS",
        "CreatedDate": "2026-01-01T00:00:00Z",
        "LastModifiedDate": "2026-01-02T00:00:00Z",
        "LifeCycle": {"Stage": "Prospect", "TargetCloseDate": "2026-05-15"},
        "Customer": {"Account": {"CompanyName": customer}},
        "Project": {"Title": title},
        "RelatedEntityIdentifiers": {"Solutions": ["S-1"], "AwsProducts": [product]},
    }


NEAR = """WITH RECURSIVE near AS (
    SELECT dst AS id, 1 AS hops FROM platinum.edges WHERE src = 'opportunity:O1'
    UNION
    SELECT CASE WHEN e.src = n.id THEN e.dst ELSE e.src END, n.hops + 1
    FROM near AS n JOIN platinum.edges AS e ON n.id IN (e.src, e.dst) WHERE n.hops < 2
)
SELECT DISTINCT n.id FROM near AS n JOIN platinum.nodes USING (id) WHERE type = 'opportunity'"""


def test_the_graph_leads_from_one_opportunity_to_others(node):
    node.setup()
    records = [
        opportunity("O1", "Acme", "AmazonS3", "Archive of claims"),
        opportunity("O2", " ACME ", "AmazonRDS", "Claims in a database"),
        opportunity("O3", "Other", "AmazonRDS", "Something else"),
    ]
    records[1]["LifeCycle"]["Stage"] = "Launched"
    lines = "".join(json.dumps(r) + "\n" for r in records)
    (node.source / "1.ndjson").write_text(lines)
    node.settled(node.run())
    table_count = "SELECT count(*) FROM information_schema.tables WHERE table_schema = 'platinum'"
    wait_until("the graph and the index are made", lambda: node.sql(table_count)[0][0] >= 3, 60)
    near = wait_until("all are in it", lambda: sorted(node.sql(NEAR)), 30)
    # O3 shares the solution with O1, O2 its customer too.
    assert near == [("opportunity:O1",), ("opportunity:O2",), ("opportunity:O3",)]
    customers = "SELECT label FROM platinum.nodes WHERE type = 'customer' ORDER BY id"
    assert len(node.sql(customers)) == 2
    claims = "SELECT pc_opportunity_id FROM search('opportunity_text', 'claim') ORDER BY 1"
    assert node.sql(claims) == [("O1",), ("O2",)]
    # What docs/guides/search.md recommends: solutions that won where the customer wanted the like.
    page = (ROOT / "docs/guides/search.md").read_text()
    won = re.search(r"-- Solutions that won.*?;", page, re.S)
    assert node.sql(won[0].replace("O1234567", "O1")) == [("S-1", 1, "Claims in a database")]
    assert node.sql(won[0].replace("O1234567", "O2")) == []


FEATURES = "features: [{name: kinds, table: note, columns: [id, kind], debounce_seconds: 0}]"


def test_features_hold_nothing_that_was_not_known_then(node, tmp_path):
    installed(node, tmp_path / "notes", FEATURES)
    instants = []
    for at, kind in enumerate(["draft", "final"], 1):
        feed(node, f"{at}.ndjson", {"id": "a", "at": at, "kind": kind})
        instants.append(node.sql("SELECT now()")[0][0].isoformat())
        wait_until(
            "the features follow",
            lambda at=at: is_built(node) and node.sql("SELECT count(*) FROM kinds") == [(at,)],
        )
    known_at = """SELECT id, kind FROM platinum.kinds
        WHERE known_from <= '{0}' AND (known_to > '{0}' OR known_to IS NULL)"""
    answers = [node.sql(known_at.format(at)) for at in ["2020-01-01", *instants]]
    assert answers == [[], [("a", "draft")], [("a", "final")]]


def test_segments_of_many_commits_become_few(notes):
    for n in range(8):
        feed(notes, f"{n}.ndjson", {"id": str(n), "at": 1, "title": f"topic{n}"})
        soon(notes, f"topic{n}", [str(n)])
    assert notes.sql("SELECT count(*) FROM system.files WHERE schema = 'platinum'")[0][0] <= 3


def pdf(text):
    """A page with one line."""
    line = f"BT /F1 12 Tf 72 720 Td ({text}) Tj ET"
    objects = [
        "<< /Type /Catalog /Pages 2 0 R >>",
        "<< /Type /Pages /Kids [3 0 R] /Count 1 >>",
        "<< /Type /Page /Parent 2 0 R /MediaBox [0 0 612 792] /Contents 4 0 R"
        " /Resources << /Font << /F1 5 0 R >> >> >>",
        f"<< /Length {len(line)} >>\nstream\n{line}\nendstream",
        "<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica /Encoding /WinAnsiEncoding >>",
    ]
    out, places = "%PDF-1.4\n", []
    for number, body in enumerate(objects, 1):
        places.append(len(out))
        out += f"{number} 0 obj\n{body}\nendobj\n"
    table = "".join(f"{place:010} 00000 n \n" for place in places)
    end = f"trailer\n<< /Size 6 /Root 1 0 R >>\nstartxref\n{len(out)}\n%%EOF\n"
    return out + f"xref\n0 6\n0000000000 65535 f \n{table}" + end


def test_documents_are_searched(node):
    node.token = node.tenant("acme")
    node.cli("pack", "load", "documents", "--pin", "--tenant", "acme")
    guides = node.source / "guides"
    guides.mkdir()
    (guides / "share.md").write_text("# Sharing\n\nPress Share to show an opportunity to AWS.\n")
    page = "<html><title>Leads</title><body><h2>First</h2><p>Accept the invitation.</body></html>"
    (guides / "leads.html").write_text(page)
    (guides / "offers.pdf").write_text(pdf("Private offers need an agreement"))
    config = {"url": str(guides), "format": "document", "stream": "documents", "mode": "snapshot"}
    create = ["--name", "guides", "--kind", "files", "--config", json.dumps(config)]
    node.cli("connector", "create", "--tenant", "acme", *create)
    node.settled(node.run(connector="guides"))

    def titles(words):
        if not is_built(node):
            return None
        return [r[0] for r in node.sql(f"SELECT title FROM search('document_text', '{words}')")]

    wait_until("the guide is found", lambda: titles("sharing opportunities") == ["Sharing"], 30)
    assert titles("invitations") == ["Leads"] and titles("private agreements") == ["offers"]
    # An edited document, and one that is gone.
    (guides / "share.md").write_text("# Sharing\n\nAsk your colleagues.\n")
    (guides / "leads.html").unlink()
    node.settled(node.run(connector="guides"))
    wait_until("the new text is found", lambda: titles("colleagues") == ["Sharing"], 30)
    assert titles("opportunity") == [] and titles("invitation") == []


def test_a_search_looks_at_the_rows_that_are_meant(notes):
    common = {"at": 1, "title": "Lake", "kind": "data"}
    many = [
        {**common, "id": f"m{i}", "body": "A data lake.", "outcome": "open"} for i in range(500)
    ]
    won = {**common, "id": "won", "body": "Some water, and one lake of data.", "outcome": "won"}
    feed(notes, "1.ndjson", *many, won)
    wait_until(
        "there is an index",
        lambda: is_built(notes) and len(found(notes, "lake", most=200)) == 200,
        30,
    )
    assert "won" not in found(notes, "data lake")
    ask = "SELECT id FROM search('note_text', 'data lake', 10, 'outcome = ''won''')"
    assert notes.sql(ask) == [("won",)]
    like = "SELECT id, alike FROM similar('note_text', 'm1', 1, '{}')"
    assert notes.sql(like.format("outcome = ''won''")) == [("won", "kind")]
    assert notes.sql(like.format("id = ''m2''")) == [("m2", "kind, outcome")]
    assert "invalid search filter" in refused(notes, like.format("1 = 1) OR (1 = 1"))
    assert "no_column" in refused(notes, like.format("no_column = 1"))


def test_a_training_set_has_nothing_that_was_not_known_then(notes):
    deal = {"id": "a", "at": 1, "title": "Deal", "body": "", "outcome": "open"}
    feed(notes, "1.ndjson", deal, {**deal, "id": "gone"})
    then = notes.sql("SELECT now()")[0][0].isoformat()
    gone = {"id": "gone", "at": 2, "op": "delete"}
    feed(notes, "2.ndjson", {**deal, "at": 2, "outcome": "won"}, gone)
    known_at = """SELECT id, outcome FROM note__history
        WHERE known_from <= '{0}' AND (known_to > '{0}' OR known_to IS NULL) ORDER BY id"""
    assert notes.sql(known_at.format(then)) == [("a", "open"), ("gone", "open")]
    assert notes.sql(known_at.format("2100-01-01")) == [("a", "won")]
    joined = """SELECT h.outcome, n.outcome FROM silver.note__history AS h JOIN note AS n USING (id)
        WHERE h.known_to IS NOT NULL"""
    assert notes.sql(joined) == [("open", "won")]
    now = notes.sql("SELECT * FROM note__history WHERE id = 'a' AND known_to IS NULL")
    assert len(now) == 1 and now[0][:2] == ("a", "Deal")


def test_documents_of_a_bucket_are_searched_with_a_passport(node):
    node.token = node.tenant("acme")
    node.cli("pack", "load", "documents", "--pin")
    with Bucket() as bucket:
        bucket.put("share.md", b"# Sharing\n\nPress Share to show an opportunity.", 1)
        bucket.put("offers.pdf", pdf("Private offers need an agreement").encode(), 1)
        config = json.dumps({**bucket.connector(), "format": "document", "stream": "documents"})
        node.cli("connector", "create", "--name", "guides", "--kind", "files", "--config", config)
        assert node.settled(node.run(connector="guides"))["read"] == 2
    ask = "SELECT path FROM search('document_text', 'agreements')"
    wait_until("it is found", lambda: is_built(node) and node.sql(ask) == [("offers.pdf",)])
    with node.connect() as connection, connection.cursor() as cursor:
        cursor.execute(ask)
        cursor.fetchall()
        cursor.execute("SELECT * FROM system.passport")
        listing = str(cursor.fetchall())
    assert "platinum" in listing and "document_text" in listing and "silver" in listing, listing

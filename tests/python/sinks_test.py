"""Sinks: other stores have exactly the chunks and vectors that an index has, whatever fails."""

import contextlib
import json
import sys
import urllib.request

import pytest
import servers
from embeddings import Meanings
from lake import ROOT, Node, wait_until
from notes import by_model, current, feed, installed

sys.path.insert(0, str(ROOT / "tests" / "standin"))
from opensearch import AWS_SETTINGS, Domain
from pinecone import KEY, Pinecone

WORDS = ["car", "cash", "rain", "car and rain"]
INDEXED = """SELECT c._source_key, c.text, v.vector FROM platinum.note_text AS c
    JOIN platinum.note_text__vectors AS v USING (text_id)"""


def comparable(rows):
    return sorted((key, text, [round(x, 4) for x in vector]) for key, text, vector in rows)


class PgVector:
    kind = "pgvector"

    def __init__(self, stack):
        server = stack.enter_context(servers.pgvector())
        url, self.database = server.create()
        self.url = url.replace("postgres@", "guarded@")

    def rows(self):
        if self.database.execute("SELECT to_regclass('note_text')").fetchone() == (None,):
            return []
        stored = self.database.execute("SELECT source_key, text, embedding::text FROM note_text")
        return [(key, text, json.loads(vector)) for key, text, vector in stored]

    def add_foreign(self):
        self.database.execute("INSERT INTO note_text VALUES ('x', '', 'x', 'x', '[1,0,0,0]')")

    def refuse(self, refuses):
        change = "ADD CONSTRAINT no CHECK (false) NOT VALID" if refuses else "DROP CONSTRAINT no"
        self.database.execute(f"ALTER TABLE note_text {change}")


class OpenSearch:
    kind = "opensearch"

    def __init__(self, stack):
        self.url = stack.enter_context(servers.opensearch())
        # Without the k-NN plugin a vector is a list of numbers.
        types = {"id": {"type": "keyword"}, "embedding": {"type": "float"}}
        self.call("PUT", "", {"mappings": {"properties": types}})

    def call(self, method, path, body=None):
        data, kind = body and json.dumps(body).encode(), {"content-type": "application/json"}
        request = urllib.request.Request(f"{self.url}/note_text{path}", data, kind, method=method)
        with urllib.request.urlopen(request, timeout=60) as answer:
            return json.load(answer)

    def rows(self):
        self.call("POST", "/_refresh")
        documents = (
            hit["_source"] for hit in self.call("GET", "/_search?size=5000")["hits"]["hits"]
        )
        return [(row["source_key"], row["text"], row["embedding"]) for row in documents]

    def add_foreign(self):
        row = {"id": "x", "source_key": "x", "text": "x", "embedding": [1, 0, 0, 0]}
        self.call("PUT", "/_doc/x", row)

    def refuse(self, refuses):
        self.call("PUT", "/_settings", {"index.blocks.write": refuses})


class PineconeIndex:
    kind = "pinecone"

    def __init__(self, stack, has_schema=False):
        self.server = stack.enter_context(Pinecone(dimension=4, has_schema=has_schema))
        stack.callback(self.server.shutdown)
        self.url = self.server.address

    def rows(self):
        records = list(self.server.namespaces.get("note_text", {}).values())
        return [(r["metadata"]["source_key"], r["metadata"]["text"], r["values"]) for r in records]

    def add_foreign(self):
        row = {"id": "x", "values": [1, 0, 0, 0], "metadata": {"source_key": "x", "text": "x"}}
        self.server.upsert("note_text", [row])

    def refuse(self, refuses):
        self.server.loses_answers = refuses


@pytest.fixture(scope="module")
def stores():
    with contextlib.ExitStack() as stack:
        yield [kind(stack) for kind in (PgVector, OpenSearch, PineconeIndex)]


@pytest.fixture
def node(tmp_path):
    service = Meanings()
    node = Node(tmp_path, settings=service.settings)
    node.service = service
    node.start()
    installed(node, tmp_path / "pack", by_model())
    yield node
    node.kill()
    service.shutdown()


def create(node, store, secret=KEY, **other):
    (node.dir / "secret").write_text(secret + "\n")
    flags = {"index": "note_text", "kind": store.kind, "url": store.url, **other}
    flags = [f"--{name}={value}" for name, value in flags.items()]
    secret = f"--secret-file={node.dir / 'secret'}"
    return node.cli("sink", "create", store.kind, *flags, secret, check=False)


def note(n, at=1):
    return {"id": f"n{n}", "at": at, "title": f"It's {WORDS[(n + at) % 4]} number {n}"}


def test_stores_follow_an_index_through_refusals_and_kills(node, stores):
    def follow(count, foreign=()):
        current(node)
        wanted = comparable([*node.sql(INDEXED), *foreign])
        assert len(wanted) == count
        for store in stores:
            has_all = lambda store=store: comparable(store.rows()) == wanted  # noqa: E731
            wait_until(f"{store.kind} equals the index", has_all, 90)

    def failing():
        return [bool(sink["last_error"]) for sink in node.json("sink", "list")]

    # More than a page of each store's list.
    feed(node, "1.ndjson", *map(note, range(1_100)))
    for store in stores:
        created = create(node, store)
        assert created.returncode == 0, created.stderr
    follow(1_100)
    foreign = [("x", "x", [1, 0, 0, 0])]
    for store in stores:
        store.add_foreign()
        store.refuse(True)
    gone = [{"id": f"n{n}", "at": 2, "op": "delete"} for n in range(50)]
    feed(node, "2.ndjson", *gone, *(note(n, at=2) for n in range(50, 300)))
    wait_until("each sink tells that it fails", lambda: all(failing()), 60)
    node.kill()
    for store in stores:
        store.refuse(False)
    node.start()
    follow(1_051, foreign)
    wait_until("no sink fails any more", lambda: not any(failing()), 30)
    assert [sink["rows"] for sink in node.json("sink", "list")] == [1_050] * 3
    alerts = [alert["kind"] for alert in node.json("quality", "alerts")]
    assert (alerts.count("sink_failed"), alerts.count("sink_restored")) == (3, 3)
    assert "sink_unindexed" not in alerts
    assert KEY not in node.cli("sink", "list").stdout + (node.dir / "node.log").read_text()

    left, *stores = stores
    node.cli("sink", "delete", left.kind)
    feed(node, "3.ndjson", note(5_000))
    follow(1_052, foreign)
    assert len(left.rows()) == 1_051


def test_a_sink_that_cannot_work_is_refused_with_its_cause(node, stores):
    postgres, opensearch, pinecone = stores
    for refused, why in [
        (create(node, postgres, secret="another"), "password authentication failed"),
        (create(node, pinecone, secret="another"), "401"),
        (create(node, postgres, url=postgres.url.replace("@", ":pw@")), "set the sink's secret"),
        (create(node, postgres, target='a"; DROP'), "target:"),
        (create(node, opensearch, index="other"), "available: note_text"),
    ]:
        assert refused.returncode and why in refused.stderr, refused.stderr
    assert node.json("sink", "list") == []
    feed(node, "1.ndjson", note(1))
    assert create(node, opensearch, target="new").returncode == 0
    why = wait_until("it fails", lambda: node.json("sink", "list")[0]["last_error"], 60)
    assert "the k-NN plugin is required" in why


def test_a_row_keeps_its_vector_until_it_has_a_new_one(node):
    with contextlib.ExitStack() as stack:
        store = PineconeIndex(stack)
        feed(node, "1.ndjson", note(1), note(2))
        assert create(node, store).returncode == 0
        wait_until("the store has both", lambda: len(store.rows()) == 2)
        node.service.fails.add("meanings")
        feed(node, "2.ndjson", note(1, at=2), {"id": "n2", "at": 2, "op": "delete"})
        wait_until("the deleted row goes", lambda: "n2" not in [row[0] for row in store.rows()])
        assert [row[1] for row in store.rows()] == [note(1)["title"]]
        (node.dir / "pack" / "platinum.yaml").unlink()
        node.cli("pack", "load", str(node.dir / "pack"), "--pin")
        why = wait_until("the sink fails", lambda: node.json("sink", "list")[0]["last_error"])
        assert "no pack in use" in why


def test_a_table_without_a_vector_index_raises_an_alert(node: Node, stores: list) -> None:
    postgres = stores[0]
    postgres.database.execute(
        """CREATE EXTENSION IF NOT EXISTS vector;
        CREATE TABLE bare (id text PRIMARY KEY, key_scope text, source_key text, text text,
            embedding vector(4))"""
    )
    feed(node, "1.ndjson", note(1))
    assert create(node, postgres, target="bare").returncode == 0
    wait_until("the sink is synchronized", lambda: node.json("sink", "list")[0]["rows"], 60)
    [alert] = [a for a in node.json("quality", "alerts") if a["kind"] == "sink_unindexed"]
    assert 'CREATE INDEX ON "bare" USING hnsw' in alert["message"]


def test_a_pinecone_document_index_is_synchronized(node: Node) -> None:
    with contextlib.ExitStack() as stack:
        store = PineconeIndex(stack, has_schema=True)
        feed(node, "1.ndjson", *map(note, range(120)))
        assert create(node, store).returncode == 0
        wait_until("the store is filled", lambda: len(store.rows()) == 120, 60)
        # After a restart, the rows to delete are known only from a listing of two pages.
        node.kill()
        node.start()
        feed(node, "2.ndjson", *({"id": f"n{n}", "at": 2, "op": "delete"} for n in range(115)))
        wait_until("the rows are deleted", lambda: len(store.rows()) == 5, 60)
        assert comparable(store.rows()) == comparable(node.sql(INDEXED))


def test_an_aws_domain_gets_signed_requests_and_its_deleted_index_back(node: Node) -> None:
    with contextlib.ExitStack() as stack:
        domain = stack.enter_context(Domain())
        stack.callback(domain.shutdown)
        feed(node, "1.ndjson", note(1), note(2))
        wrong = json.dumps({**AWS_SETTINGS, "secret_access_key": "another"})
        assert "403" in create(node, domain, secret=wrong).stderr
        assert create(node, domain, secret=json.dumps(AWS_SETTINGS)).returncode == 0
        wait_until("the index is filled", lambda: len(domain.ids) == 2, 60)
        domain.mapping, domain.ids = None, set()
        feed(node, "2.ndjson", note(3))
        wait_until("the index is filled again", lambda: len(domain.ids) == 3, 60)
        assert domain.mapping["embedding"] == {"type": "knn_vector", "dimension": 4}

"""No masked value reaches an embedding service, a sink, a Lance dataset, a webhook or the log."""

import json
import sys
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from embeddings import Meanings
from lake import ROOT, Node, wait_until
from notes import by_model, current, feed, installed

sys.path.insert(0, str(ROOT / "tests" / "standin"))
from pinecone import KEY, Pinecone


@pytest.fixture(scope="module")
def service() -> Iterator[Meanings]:
    service = Meanings()
    yield service
    service.shutdown()


@pytest.fixture(scope="module")
def notes(tmp_path_factory: pytest.TempPathFactory, service: Meanings) -> Iterator[Node]:
    settings = [*service.settings, "webhooks.allow_private=true"]
    with Node(tmp_path_factory.mktemp("masked"), settings=settings) as node:
        installed(node, node.dir / "pack", by_model())
        root = (node.data / "admin.token").read_text().strip()
        roles = "--role=admin,operator,engineer,analyst"
        node.cli("user", "create", "--tenant=acme", "--email=a@x.example", roles, token=root)
        created = node.json("token", "create", "--tenant=acme", "--user=a@x.example", token=root)
        node.token = created["secret"]
        yield node


def mask(node: Node, column: str, action: str = "SET") -> None:
    node.cli("sql", f"ALTER TABLE note ALTER COLUMN {column} {action} MASK")


def test_a_mask_stops_the_exports_until_the_index_allows_them(
    notes: Node, service: Meanings
) -> None:
    with Pinecone(dimension=4) as store:

        def awaits(count: int) -> None:
            wait_until(f"{count} rows", lambda: len(store.namespaces.get("note_text", {})) == count)

        def publication_error() -> str:
            return notes.cli("lance", "publish", check=False).stderr

        (notes.dir / "secret").write_text(KEY)
        sink = ["--index=note_text", "--kind=pinecone", f"--url={store.address}"]
        sink.append(f"--secret-file={notes.dir / 'secret'}")
        feed(notes, "1.ndjson", {"id": "a", "at": 1, "title": "car"})
        current(notes)
        notes.cli("sink", "create", "out", *sink)
        awaits(1)

        mask(notes, "id")
        awaits(0)
        assert "the key of note is masked" in publication_error()
        assert "pii: true" in notes.cli("sink", "create", "other", *sink, check=False).stderr
        mask(notes, "id", "DROP")
        awaits(1)

        mask(notes, "title")
        feed(notes, "2.ndjson", {"id": "b", "at": 1, "title": "confidential rain"})
        failure = "SELECT 1 FROM system.alerts WHERE kind = 'mart_failed' AND message LIKE '%pii%'"
        wait_until("the vectors stop", lambda: notes.sql(failure))
        awaits(0)
        assert "column title is masked" in publication_error()
        assert notes.json("lance", "list") == []
        assert "confidential" not in str(service.texts)

        (notes.dir / "pack" / "platinum.yaml").write_text(by_model() + "    pii: true\n")
        notes.cli("pack", "load", str(notes.dir / "pack"), "--pin")
        current(notes)
        awaits(2)
        notes.cli("sink", "delete", "out")
        store.shutdown()


def test_a_webhook_and_the_log_get_no_values(notes: Node) -> None:
    posted: list[dict[str, str]] = []

    class Receiver(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            posted.append(json.loads(self.rfile.read(int(self.headers["content-length"])))["data"])
            self.send_response(204)
            self.end_headers()

    with ThreadingHTTPServer(("127.0.0.1", 0), Receiver) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        notes.cli("webhook", "create", "ops", f"http://127.0.0.1:{server.server_port}/")
        file = notes.dir / "wages.csv"
        file.write_text("Wages of Quimby\nid,wage,unit\n1,5 net,h\n2,6 net,h\n")
        notes.cli("load", str(file), "--key", "id")
        total = "sum(replace(wage, ' net', '')::int)"
        notes.cli("sql", f"CREATE MATERIALIZED VIEW paid AS SELECT {total} AS n FROM wages")
        file.write_text("id,wage,unit\n3,Quimby,h\n")
        notes.cli("load", str(file), "--mode", "merge")
        subjects = {"title_passed": "wages", "mart_failed": "paid"}

        def has_arrived(kind: str) -> bool:
            return any(
                alert["kind"] == kind and subjects[kind] in alert["subject"] for alert in posted
            )

        wait_until("the alerts arrive", lambda: all(map(has_arrived, subjects)), 90)
        server.shutdown()
    assert str(notes.json("quality", "alerts")).count("Quimby") >= 2
    assert "Quimby" not in str(posted) + (notes.dir / "node.log").read_text()

"""Index builds with an embedding service that refuses texts."""

import json
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler
from pathlib import Path

import pytest
from embeddings import Embeddings
from lake import Node, wait_until
from notes import by_model, current, feed, found, installed


class Selective(BaseHTTPRequestHandler):
    """Refuses some texts, and omits `index` from its responses."""

    server: Embeddings

    def do_POST(self) -> None:
        texts = json.loads(self.rfile.read(int(self.headers["content-length"])))["input"]
        self.server.texts += texts
        crashes = self.server.fails or "crash" in texts or max(map(len, texts)) > 250
        data = [{"embedding": [None if text == "nan" else 1, len(text)]} for text in texts]
        body = json.dumps({"data": data}).encode()
        self.send_response(500 if crashes else 400 if "forbidden" in texts else 200)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass


@pytest.fixture
def service() -> Iterator[Embeddings]:
    service = Embeddings()
    service.RequestHandlerClass = Selective
    yield service
    service.shutdown()


@pytest.fixture
def stopped(tmp_path: Path, service: Embeddings) -> Iterator[Node]:
    node = Node(tmp_path, settings=service.settings)
    yield node
    node.kill()


def test_refused_texts_do_not_block_others(stopped: Node, service: Embeddings) -> None:
    node = stopped
    node.start()
    installed(node, node.dir / "pack", by_model())

    def add(*texts: str) -> None:
        feed(node, f"{texts[0]}.ndjson", *({"id": t[:9], "at": 1, "title": t} for t in texts))

    def alerts(kind: str) -> list[tuple[str]]:
        return node.sql(f"SELECT message FROM system.alerts WHERE kind = '{kind}'")

    add("crash", "nan", *(f"note {n}" for n in range(40)), "oversized " * 35, "forbidden")
    current(node)
    assert node.sql("SELECT chunks, vectors FROM system.indexes") == [(44, 41)]
    assert found(node, "crashes")[0] == "crash"
    reported = alerts("embedding_refused")
    assert sum(int(message.split()[0]) for (message,) in reported) == 3
    admin, acme = (node.data / "admin.token").read_text().strip(), "--tenant=acme"
    node.cli("user", "create", acme, "--email=ops@x.example", "--role=operator", token=admin)
    operator = node.json("token", "create", acme, "--user=ops@x.example", token=admin)["secret"]
    assert "is in row" in node.cli("quality", "alerts").stdout
    assert "is in row" not in node.cli("quality", "alerts", token=operator).stdout

    service.texts.clear()
    add("later")
    current(node)
    assert service.texts == ["later"]

    # The same status for every text is an outage.
    service.fails.add("meanings")
    add("outage")
    wait_until("the build fails", lambda: alerts("mart_failed"), 60)
    assert alerts("embedding_refused") == reported
    assert found(node, "outage") == ["outage"]

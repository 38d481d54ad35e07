"""A tenant that reads messages into one table, and a proxy that denies AWS operations."""

import json
import threading
import urllib.error
import urllib.request
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from lake import Node

PACK = """
pack: events
entities:
  - name: Event
    table: event
    streams: [events]
    key: {path: $.id}
    operation: {path: $._lakewright.headers.x-action, delete: [removed]}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: n, type: int64, from: $.n}
      - {name: topic, type: string, from: $.TopicArn}
      - {name: log_group, type: string, from: $.logGroup}
      - {name: action, type: string, from: $._lakewright.attributes.action}
"""


def event(key: int, n: int = 0) -> str:
    return json.dumps({"id": key, "n": n})


class Consumer:
    def __init__(self, node: Node) -> None:
        self.node, self.name = node, f"t{uuid.uuid4().hex[:8]}"
        node.token = node.tenant(self.name)

    def connect(self, kind: str, **config: object) -> None:
        (self.node.source / "entities.yaml").write_text(PACK)
        self.node.cli("pack", "load", str(self.node.source), "--pin")
        settings = json.dumps({"stream": "events", **config})
        self.node.cli(
            "connector", "create", "--name", "events", "--kind", kind, "--config", settings
        )

    def run(self, status: str = "succeeded") -> dict[str, Any]:
        run = self.node.settled(self.node.run(self.name, "events"), self.name)
        assert run["status"] == status, run
        return run

    def follow(self) -> None:
        self.node.cli("run", "start", "events", "--mode", "streaming")

    def failure_of_test(self) -> str:
        done = self.node.cli("connector", "test", "events", check=False)
        return done.stdout + done.stderr if done.returncode else ""

    def rows(self, column: str = "n") -> dict[int, Any]:
        return dict(self.node.sql(f"SELECT id, {column} FROM event"))

    def alerts(self, kind: str = "source_gap") -> list[str]:
        rows = self.node.sql(f"SELECT message FROM system.alerts WHERE kind = '{kind}'")
        return [message for (message,) in rows]


class Policy(ThreadingHTTPServer):
    """Forwards every operation except `denied` to a local server."""

    def __init__(self, target: str, denied: str = "") -> None:
        super().__init__(("127.0.0.1", 0), Forwarder)
        self.target, self.denied = target, denied
        self.address = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def respond(self, operation: str, request: urllib.request.Request) -> tuple[int, bytes]:
        if operation == self.denied:
            return 400, b'{"__type": "AccessDeniedException", "message": "denied"}'
        try:
            with urllib.request.urlopen(request, timeout=60) as response:
                return response.status, response.read()
        except urllib.error.HTTPError as error:
            return error.code, error.read()


class Forwarder(BaseHTTPRequestHandler):
    server: Policy

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["content-length"]))
        request = urllib.request.Request(self.server.target, body, dict(self.headers))
        status, body = self.server.respond(self.headers["x-amz-target"].split(".")[1], request)
        self.send_response(status)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: object) -> None:
        pass

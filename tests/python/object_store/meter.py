"""A proxy that records the requests to an S3 server."""

import threading
import time
from collections.abc import Iterable, Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import unquote


@dataclass
class Call:
    method: str
    target: str
    has_checksum: bool
    # One more than the highest round that had been answered when the request arrived.
    round: int = 0

    @property
    def is_listing(self) -> bool:
        return "list-type=" in self.target

    @property
    def has_write_price(self) -> bool:
        is_write = self.method in ("PUT", "POST") and not self.target.endswith("?delete")
        return is_write or self.is_listing


def listings(calls: Iterable[Call], below: str) -> int:
    return sum(call.is_listing and below in call.target for call in calls)


class Meter(ThreadingHTTPServer):
    request_queue_size = 256

    def __init__(self, upstream: int) -> None:
        super().__init__(("127.0.0.1", 0), Relay)
        self.upstream = upstream
        self.calls: list[Call] = []
        # Query parameters that are answered with AccessDenied.
        self.denied: set[str] = set()
        self.held: str | None = None
        self.rounds, self.last_held = 0, 0.0
        threading.Thread(target=self.serve_forever, daemon=True).start()

    @contextmanager
    def recording(self, rounds_of: str | None = None) -> Iterator[list[Call]]:
        """Collects requests, and counts the sequential rounds of those that contain a text."""
        self.calls, self.held, self.rounds = [], rounds_of, 0
        try:
            yield self.calls
        finally:
            self.calls, self.held = [], None

    def admit(self, call: Call) -> None:
        self.calls.append(call)
        if self.held and self.held in call.target:
            call.round, self.last_held = self.rounds + 1, time.monotonic()
            # A round ends when the client sends nothing more without an answer.
            while time.monotonic() < self.last_held + 0.5:
                time.sleep(0.05)
            self.rounds = max(self.rounds, call.round)


class Relay(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Meter

    def handle(self) -> None:
        with suppress(ConnectionError):
            super().handle()

    def relay(self) -> None:
        sent = self.rfile.read(int(self.headers["content-length"] or 0))
        has_checksum = "x-amz-checksum-sha256" in self.headers
        self.server.admit(Call(self.command, unquote(self.path), has_checksum))
        if self.path.partition("?")[2].rstrip("=") in self.server.denied:
            self.reply(403, {}, b"<Error><Code>AccessDenied</Code></Error>")
            return
        with closing(HTTPConnection("127.0.0.1", self.server.upstream)) as connection:
            connection.request(self.command, self.path, sent, dict(self.headers))
            answer = connection.getresponse()
            headers = {name.lower(): value for name, value in answer.getheaders()}
            self.reply(answer.status, headers, answer.read())

    def reply(self, status: int, headers: dict[str, str], body: bytes) -> None:
        headers.pop("transfer-encoding", None)
        headers.setdefault("content-length", str(len(body)))
        self.send_response_only(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    do_DELETE = do_GET = do_HEAD = do_POST = do_PUT = relay

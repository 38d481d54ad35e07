"""What servers of a stand-in share: an HTTP server on a port of its own, which answers JSON."""

import datetime
import json
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit


def instant(days=0):
    """So many days ago, to the millisecond."""
    at = datetime.datetime.now(datetime.UTC) - datetime.timedelta(days=days)
    return at.isoformat(timespec="milliseconds").replace("+00:00", "Z")


class Refused(Exception):
    """An answer with another status than 200."""

    def __init__(self, status, body, headers=None):
        super().__init__(status, body)
        self.status, self.body = status, (json.dumps(body), headers or {})


class Server(ThreadingHTTPServer):
    """`calls` has each request, as its method and path.

    `answer` gives what is sent: JSON, or a text with its headers.
    """

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.calls, self.lock = [], threading.Lock()
        self.address = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def answer(self):
        parts = urlsplit(self.path)
        body = self.rfile.read(int(self.headers.get("content-length", 0))).decode()
        status, headers = 200, {}
        with self.server.lock:
            self.server.calls.append((self.command, parts.path))
            try:
                reply = self.server.answer(
                    parts.path, dict(parse_qsl(parts.query)), body, self.headers
                )
            except Refused as refused:
                status, reply = refused.status, refused.body
        text, headers = reply if isinstance(reply, tuple) else (json.dumps(reply), {})
        self.send_response(status)
        for name, value in {**headers, "content-length": str(len(text.encode()))}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(text.encode())

    do_GET = do_POST = answer

    def log_message(self, *_):
        pass

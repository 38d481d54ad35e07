"""A mock Amazon OpenSearch Service domain with one index. botocore verifies the signatures."""

import json
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials

AWS_SETTINGS = {"region": "eu-west-1", "access_key_id": "AKTEST", "secret_access_key": "SKTEST"}


class Domain(ThreadingHTTPServer):
    kind = "opensearch"

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.mapping: dict | None = None
        self.ids: set[str] = set()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def respond(self, method: str, path: str, body: bytes) -> tuple[int, dict]:
        if method == "PUT":
            self.mapping = json.loads(body)["mappings"]["properties"]
            return 200, {"acknowledged": True}
        if "/_bulk" in path:
            # OpenSearch creates a missing index with dynamic types.
            self.mapping = self.mapping or {"embedding": {"type": "float"}}
            self.ids.update(json.loads(line)["index"]["_id"] for line in body.splitlines()[::2])
            return 200, {"errors": False}
        if self.mapping is None:
            return 404, {"error": {"type": "index_not_found_exception"}}
        return 200, {"hits": {"hits": [{"_id": i} for i in sorted(self.ids)]}}


class Handler(BaseHTTPRequestHandler):
    def is_signed(self, body: bytes) -> bool:
        header = self.headers["authorization"] or ""
        match = re.search(r"SignedHeaders=([^,]+), Signature=(\w+)", header)
        if not match:
            return False
        headers = {name: self.headers[name] for name in match[1].split(";")}
        request = AWSRequest(self.command, self.server.url + self.path, headers, body)
        request.context["timestamp"] = self.headers["x-amz-date"]
        region, *keys = AWS_SETTINGS.values()
        auth = SigV4Auth(Credentials(*keys), "es", region)
        text = auth.string_to_sign(request, auth.canonical_request(request))
        return auth.signature(text, request) == match[2]

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["content-length"] or 0))
        status, response = 403, {"message": "the signature does not match"}
        if self.is_signed(body):
            status, response = self.server.respond(self.command, self.path, body)
        encoded = json.dumps(response).encode()
        self.send_response(status)
        self.send_header("content-length", str(len(encoded)))
        self.end_headers()
        self.wfile.write(encoded)

    do_PUT = do_POST

    def log_message(self, *_: object) -> None:
        pass

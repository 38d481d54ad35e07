"""A proxy that adds what moto and ministack lack: request validation, signatures, the guide's IAM
policy and table optimizers."""

import json
import re
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import botocore.session
import requests
from botocore.auth import SigV4Auth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from botocore.validate import validate_parameters
from stores import KEY, SECRET

from .clients import examples

Json = dict[str, Any]


class GlueProxy(ThreadingHTTPServer):
    def __init__(self, upstream: str) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.upstream, self.url = upstream, f"http://127.0.0.1:{self.server_port}"
        self.model = botocore.session.get_session().get_service_model("glue")
        self.allowed = json.loads(examples("glue", "json")[0])["Statement"][0]["Action"]
        self.invalid: list[str] = []
        # The action, input and output of each call.
        self.calls: list[tuple[str, Json, Json]] = []
        # Whether an optimizer is enabled, by database, table and type.
        self.optimizers: dict[tuple[str, str, str], bool] = {}
        # The error that every call of an action returns.
        self.errors: dict[str, str] = {}
        # Runs once before the next update of a table, and may return an error.
        self.before_update: dict[str, Callable[[], str | None]] = {}
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def updates(self, table: str) -> list[tuple[Json, str | None]]:
        """Returns the input and error of each update of a table."""
        return [
            (sent, output.get("__type"))
            for action, sent, output in self.calls
            if action == "UpdateTable" and sent["TableInput"]["Name"] == table
        ]

    def validate(self, action: str, headers: dict[str, str], body: bytes) -> None:
        assert f"glue:{action}" in self.allowed
        validate_parameters(json.loads(body), self.model.operation_model(action).input_shape)
        names = re.search(r"SignedHeaders=([^,]+)", headers["authorization"])[1].split(";")
        request = AWSRequest("POST", self.url, {name: headers[name] for name in names}, body)
        request.context["timestamp"] = headers["x-amz-date"]
        auth = SigV4Auth(Credentials(KEY, SECRET), "glue", "us-east-1")
        assert headers["x-amz-content-sha256"] == auth.payload(request)
        text = auth.string_to_sign(request, auth.canonical_request(request))
        assert headers["authorization"].endswith(auth.signature(text, request))

    def respond(self, action: str, headers: dict[str, str], sent: Json) -> tuple[int, Json]:
        hook = action == "UpdateTable" and self.before_update.pop(sent["TableInput"]["Name"], None)
        if error := self.errors.get(action) or (hook and hook()):
            return 400, {"__type": error, "Message": "injected"}
        if action.endswith("Optimizer"):
            return 200, self.optimizer(action, sent)
        kept = {name: headers[name] for name in ("authorization", "content-type", "x-amz-target")}
        response = requests.post(self.upstream, json.dumps(sent), headers=kept, timeout=60)
        return response.status_code, json.loads(response.text or "{}")

    def optimizer(self, action: str, sent: Json) -> Json:
        if action == "BatchGetTableOptimizer":
            optimizers, failures = [], []
            for entry in sent["Entries"]:
                key = (entry["databaseName"], entry["tableName"], entry["type"])
                if key in self.optimizers:
                    state = {"type": key[2], "configuration": {"enabled": self.optimizers[key]}}
                    optimizers.append({"tableOptimizer": state})
                else:
                    failures.append({**entry, "error": {"ErrorCode": "EntityNotFoundException"}})
            return {"TableOptimizers": optimizers, "Failures": failures}
        key = (sent["DatabaseName"], sent["TableName"], sent["Type"])
        if action == "DeleteTableOptimizer":
            self.optimizers.pop(key, None)
        else:
            self.optimizers[key] = sent["TableOptimizerConfiguration"]["enabled"]
        return {}


class Handler(BaseHTTPRequestHandler):
    server: GlueProxy

    def do_POST(self) -> None:
        headers = {name.lower(): value for name, value in self.headers.items()}
        body = self.rfile.read(int(headers["content-length"]))
        action, sent = headers["x-amz-target"].removeprefix("AWSGlue."), json.loads(body)
        try:
            self.server.validate(action, headers, body)
        except Exception as e:
            self.server.invalid.append(f"{action}: {e!r}")
        status, output = self.server.respond(action, headers, sent)
        self.server.calls.append((action, sent, output))
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(output).encode())

    def log_message(self, *_: Any) -> None:
        pass

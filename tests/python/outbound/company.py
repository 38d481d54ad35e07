"""A company's network on loopback: an AWS account behind a private CA, a proxy and RDS."""

import base64
import contextlib
import dataclasses
import datetime
import http.client
import re
import select
import socket
import socketserver
import ssl
import subprocess
import threading
import uuid
from collections.abc import Iterator
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import TypeVar
from urllib.parse import parse_qsl, urlsplit

from botocore.auth import SigV4Auth, SigV4QueryAuth
from botocore.awsrequest import AWSRequest
from botocore.credentials import Credentials
from lake import BINARY
from stores import SECRET

# The source address of the proxy's connections.
PROXIED = "127.0.0.2"
Server = TypeVar("Server", bound=socketserver.BaseServer)


@contextlib.contextmanager
def running(server: Server) -> Iterator[Server]:
    with server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()


def issue_certificates(folder: Path) -> Path:
    names = [f"--address={name}" for name in ("127.0.0.1", "localhost", "node.invalid")]
    for command in (["init-ca", folder], ["issue", folder, "--node=1", *names]):
        subprocess.run([BINARY, "cluster", *command], check=True, capture_output=True)
    return folder


def server_tls(certs: Path) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certs / "node-1.pem", certs / "node-1.key")
    return context


def relay(a: socket.socket, b: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while True:
            for ready in select.select([a, b], [], [])[0]:
                if not (data := ready.recv(1 << 16)):
                    return
                (b if ready is a else a).sendall(data)


@dataclasses.dataclass
class Call:
    service: str
    # The role of the session, or else the access key.
    caller: str
    method: str
    path: str
    headers: Message
    is_proxied: bool


class Account(ThreadingHTTPServer):
    """Implements STS with trust policies, records all calls, and leaves other services to moto."""

    request_queue_size = 128

    def __init__(self, moto_port: int, tls: ssl.SSLContext) -> None:
        super().__init__(("127.0.0.1", 0), AccountHandler)
        self.socket = tls.wrap_socket(self.socket, server_side=True, do_handshake_on_connect=False)
        self.url, self.moto_port = f"https://127.0.0.1:{self.server_port}", moto_port
        self.calls: list[Call] = []
        self.external_ids: dict[str, str] = {}
        self.sessions: dict[str, str] = {}
        self.session_seconds = 3600
        self.outages: set[str] = set()
        self.denied_paths: set[str] = set()

    def callers(self, service: str, path: str = "") -> set[str]:
        return {c.caller for c in self.calls if c.service == service and path in c.path}

    def assume_role(self, form: dict[str, str]) -> tuple[int, str]:
        if self.external_ids.get(form["RoleArn"], "") != form.get("ExternalId"):
            return 403, "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>"
        token = f"{uuid.uuid4().hex}+/="
        self.sessions[token] = form["RoleArn"]
        end = datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=self.session_seconds)
        return 200, (
            "<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>ASIATEST</AccessKeyId>"
            f"<SecretAccessKey>{SECRET}</SecretAccessKey><SessionToken>{token}</SessionToken>"
            f"<Expiration>{end:%Y-%m-%dT%H:%M:%SZ}</Expiration>"
            "</Credentials></AssumeRoleResult></AssumeRoleResponse>"
        )


def signature(auth: SigV4Auth, request: AWSRequest, timestamp: str) -> str:
    request.context["timestamp"] = timestamp
    return auth.signature(auth.string_to_sign(request, auth.canonical_request(request)), request)


class AccountHandler(BaseHTTPRequestHandler):
    protocol_version, disable_nagle_algorithm = "HTTP/1.1", True
    server: Account

    def do_GET(self) -> None:
        account, body = self.server, self.rfile.read(int(self.headers["content-length"] or 0))
        pattern = r"Credential=(\w+)/\d+/([^/]+)/([^/]+)/.*SignedHeaders=([^,]+), Signature=(\w+)"
        match = re.search(pattern, self.headers["authorization"] or "")
        key, region, service, names, sent_signature = match.groups() if match else [""] * 5
        caller = account.sessions.get(self.headers["x-amz-security-token"], key)
        is_proxied = self.client_address[0] == PROXIED
        account.calls.append(
            Call(service, caller, self.command, self.path, self.headers, is_proxied)
        )
        if service in ("secretsmanager", "es"):
            headers = {name: self.headers[name] for name in names.split(";")}
            request = AWSRequest(self.command, account.url + self.path, headers, body)
            auth = SigV4Auth(Credentials(key, SECRET), service, region)
            assert signature(auth, request, self.headers["x-amz-date"]) == sent_signature
        if service in account.outages:
            self.reply(503, "{}")
        elif self.path in account.denied_paths:
            self.reply(403, "<Error><Code>AccessDenied</Code></Error>")
        elif service == "sts":
            self.reply(*account.assume_role(dict(parse_qsl(body.decode()))))
        elif service == "es":
            self.reply(200, '{"hits": {"hits": []}}')
        elif service:
            self.forward(body)
        else:
            self.reply(200, f"<urlset><url><loc>{account.url}/page</loc></url></urlset>")

    do_PUT = do_POST = do_HEAD = do_DELETE = do_GET

    def reply(self, status: int, body: str) -> None:
        self.send_response_only(status)
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def forward(self, body: bytes) -> None:
        with contextlib.closing(
            http.client.HTTPConnection("127.0.0.1", self.server.moto_port)
        ) as moto:
            moto.request(self.command, self.path, body, dict(self.headers))
            response = moto.getresponse()
            self.send_response_only(response.status)
            for name, value in response.getheaders():
                if name.lower() != "connection":
                    self.send_header(name, value)
            self.end_headers()
            self.wfile.write(response.read())


class Proxy(ThreadingHTTPServer):
    """Requires a password, and takes every host name to mean 127.0.0.1."""

    request_queue_size = 128

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), ProxyHandler)
        self.url = f"http://user:pass%40word@127.0.0.1:{self.server_port}"
        self.targets: list[str] = []


class ProxyHandler(BaseHTTPRequestHandler):
    disable_nagle_algorithm = True
    server: Proxy

    def admit(self) -> None:
        assert base64.b64decode(self.headers["proxy-authorization"].split()[1]) == b"user:pass@word"
        self.server.targets.append(self.path)
        self.send_response_only(200)
        self.end_headers()

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["content-length"]))
        self.admit()

    def do_CONNECT(self) -> None:
        address = ("127.0.0.1", int(self.path.rsplit(":", 1)[1]))
        with socket.create_connection(address, source_address=(PROXIED, 0)) as upstream:
            upstream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.admit()
            relay(self.connection, upstream)


class Rds(socketserver.ThreadingTCPServer):
    """Checks IAM tokens with botocore, and relays the session to PostgreSQL."""

    daemon_threads = True

    def __init__(self, account: Account, tls: ssl.SSLContext, database_port: int) -> None:
        super().__init__(("127.0.0.1", 0), RdsHandler)
        self.account, self.tls, self.database_port = account, tls, database_port
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.roles: set[str] = set()

    def verify(self, token: str) -> None:
        query = dict(parse_qsl(urlsplit(f"https://{token}").query))
        sent_signature = query.pop("X-Amz-Signature")
        assert token.startswith(f"{self.address}/?Action=connect&DBUser=postgres&")
        request = AWSRequest("GET", f"https://{self.address}/", params=query)
        auth = SigV4QueryAuth(Credentials("ASIATEST", SECRET), "rds-db", "eu-west-1")
        assert signature(auth, request, query["X-Amz-Date"]) == sent_signature
        self.roles.add(self.account.sessions[query["X-Amz-Security-Token"]])


class RdsHandler(socketserver.BaseRequestHandler):
    server: Rds

    def handle(self) -> None:
        self.request.recv(8)
        self.request.sendall(b"S")
        with self.server.tls.wrap_socket(self.request, server_side=True) as client:
            startup = client.recv(1 << 14)
            # AuthenticationCleartextPassword
            client.sendall(b"R\0\0\0\x08\0\0\0\x03")
            self.server.verify(client.recv(1 << 14)[5:-1].decode())
            with socket.create_connection(("127.0.0.1", self.server.database_port)) as upstream:
                upstream.sendall(startup)
                relay(client, upstream)

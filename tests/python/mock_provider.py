"""An OpenID Connect provider whose responses a test sets, including ones that no real one sends."""

import base64
import contextlib
import http.server
import json
import ssl
import threading
import time
import urllib.parse
from collections.abc import Iterator
from typing import Any

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey


def encode(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Handler(http.server.BaseHTTPRequestHandler):
    server: "MockProvider"

    def do_GET(self) -> None:
        response = self.server.responses[self.path.rsplit("/", 1)[1]]
        self.send_response(400 if "error" in response else 200)
        body = json.dumps(response).encode()
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["content-length"])).decode()
        self.server.forms.append(dict(urllib.parse.parse_qsl(body)))
        self.do_GET()

    def log_message(self, *_: object) -> None:
        pass


class MockProvider(http.server.ThreadingHTTPServer):
    def __init__(self, host: str, tls: ssl.SSLContext | None) -> None:
        super().__init__((host, 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://{host}:{self.server_port}"
        self.flags = ["--issuer", self.url, "--client-id", "lake"]
        self.forms: list[dict[str, str]] = []
        endpoints = ("authorization", "device_authorization", "token", "userinfo")
        self.metadata = {
            "issuer": self.url,
            "jwks_uri": f"{self.url}/keys",
            "token_endpoint_auth_methods_supported": ["client_secret_post"],
            **{f"{name}_endpoint": f"{self.url}/{name}" for name in endpoints},
        }
        device = {"device_code": "d", "user_code": "u", "verification_uri": self.url, "interval": 1}
        self.responses: dict[str, Any] = {
            "openid-configuration": self.metadata,
            "device_authorization": device,
        }
        self.issue()

    def publish_new_key(self) -> Ed25519PrivateKey:
        key = Ed25519PrivateKey.generate()
        public = {"kty": "OKP", "crv": "Ed25519", "x": encode(key.public_key().public_bytes_raw())}
        self.responses["keys"] = {"keys": [{"kty": "unknown"}, public]}
        return key

    def issue(self, alg: str = "EdDSA", **changes: Any) -> None:
        """Sets the next ID token. A claim that is `None` is omitted."""
        claims = {"iss": self.url, "aud": "lake", "sub": "1", "exp": int(time.time()) + 3600}
        claims |= {"email": "kim@corp.example", "email_verified": True, **changes}
        claims = {name: value for name, value in claims.items() if value is not None}
        text = ".".join(encode(json.dumps(part).encode()) for part in ({"alg": alg}, claims))
        signature = encode(self.publish_new_key().sign(text.encode()))
        self.responses["token"] = {"id_token": f"{text}.{signature}", "access_token": "a"}
        self.responses["userinfo"] = {"sub": claims.get("sub")}


@contextlib.contextmanager
def mock_provider(
    host: str = "127.0.0.1", tls: ssl.SSLContext | None = None
) -> Iterator[MockProvider]:
    with MockProvider(host, tls) as provider:
        threading.Thread(target=provider.serve_forever, args=[0.02], daemon=True).start()
        try:
            yield provider
        finally:
            provider.shutdown()

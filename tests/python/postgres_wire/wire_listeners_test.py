"""The settings of the PostgreSQL and console listeners, and TLS."""

import contextlib
import http.client
import socket
import ssl
import subprocess
from pathlib import Path

import psycopg
import pytest
from lake import BINARY, Node, free_ports


@pytest.mark.parametrize("name", ["postgres", "console"])
def test_public_address_requires_tls(tmp_path: Path, name: str) -> None:
    command = [BINARY, "check-config", "--set", f"{name}.listen=0.0.0.0:9000"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert f"{name}.listen: 0.0.0.0:9000 is reachable from other machines" in done.stderr


def test_only_a_configured_port_must_be_free(tmp_path: Path) -> None:
    node = Node(tmp_path, [f"admin.listen=127.0.0.1:{free_ports(1)[0]}", "console.enabled=false"])
    with contextlib.ExitStack() as stack:
        # Another test's node may hold the port, and release it at any time.
        is_held = False
        with contextlib.suppress(OSError):
            is_held = bool(stack.enter_context(socket.create_server(("127.0.0.1", 8432))))
        node.start()
        stack.callback(node.kill)
        assert "console" not in node.addresses()
        assert not (is_held and node.postgres()["port"] == 8432)
        second = Node(tmp_path / "second", [f"postgres.listen={node.addresses()['postgres']}"])
        stack.callback(second.kill)
        with pytest.raises(AssertionError, match=r"postgres\.listen"):
            second.start()


def test_tls_with_client_certificates(tmp_path: Path) -> None:
    for words in ["init-ca", "certs"], ["issue", "certs", "--node", "1", "--address", "127.0.0.1"]:
        subprocess.run([BINARY, "cluster", *words], cwd=tmp_path, check=True, capture_output=True)
    ca, cert, key = (str(tmp_path / "certs" / n) for n in ("ca.pem", "node-1.pem", "node-1.key"))
    with Node(tmp_path) as node:
        node.token = node.tenant("acme")
        node.kill()
        node.settings += [f"tls.cert={cert}", f"tls.key={key}", f"tls.ca={ca}"]
        node.start()
        verified = node.postgres(
            sslmode="verify-full", sslrootcert=ca, dbname="acme", channel_binding="require"
        )
        for negotiation in "postgres", "direct":
            with psycopg.connect(
                **verified, sslcert=cert, sslkey=key, sslnegotiation=negotiation
            ) as c:
                assert c.execute("SELECT repeat('x', 500000)").fetchone() == ("x" * 500_000,)
        with pytest.raises(psycopg.OperationalError):
            psycopg.connect(**verified)
        with pytest.raises(psycopg.OperationalError, match="requires TLS"):
            psycopg.connect(**node.postgres(sslmode="disable"))
        browser = http.client.HTTPSConnection(
            node.addresses()["console"], context=ssl.create_default_context(cafile=ca)
        )
        browser.request("GET", "/login")
        assert browser.getresponse().status == 200

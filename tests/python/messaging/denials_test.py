"""A fault that needs a person ends a run at the restart limit, whereas an outage does not."""

import ssl
import subprocess
import urllib.request
from collections.abc import Iterator
from pathlib import Path

import pytest
from lake import Node

from messaging.consumer import Consumer, Policy, event
from messaging.kinesis_test import Stream


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    limits = ["restart.max_restarts=1", "restart.backoff_max=200ms"]
    with Node(
        tmp_path_factory.mktemp("node"), [*limits, "ingest.silver_commit_interval=200ms"]
    ) as shared:
        yield shared


class Throttle(Policy):
    remaining = 9

    def respond(self, operation: str, request: urllib.request.Request) -> tuple[int, bytes]:
        if operation == "GetRecords" and self.remaining:
            self.remaining -= 1
            return 400, b'{"__type": "KMSThrottlingException", "message": "slow down"}'
        return super().respond(operation, request)


def test_a_run_outlasts_throttling_but_not_a_denial(consumer: Consumer, kinesis: str) -> None:
    proxy = Throttle(kinesis)
    Stream(consumer, proxy).put(event(1))
    assert (consumer.run()["read"], proxy.remaining) == (1, 0)
    proxy.denied = "GetRecords"
    assert "AccessDenied" in consumer.run("failed")["error"]


def test_an_untrusted_certificate_ends_a_run(consumer: Consumer, tmp_path: Path) -> None:
    command = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=other -keyout key -out cert"
    subprocess.run(command.split(), cwd=tmp_path, check=True, capture_output=True)
    context, server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), Policy("")
    context.load_cert_chain(tmp_path / "cert", tmp_path / "key")
    server.socket = context.wrap_socket(server.socket, server_side=True)
    consumer.connect("sitemap", url=f"https://127.0.0.1:{server.server_port}/sitemap.xml")
    assert "certificate" in consumer.run("failed")["error"]

"""A source whose policy is limited to its prefix is throttled."""

import json
from pathlib import Path

from lake import Node
from stores import Seaweed

from .meter import Meter, Relay


class Throttled(Relay):
    """Denies HeadBucket, as such a policy does, and throttles all listings."""

    def do_HEAD(self) -> None:
        self.reply(403, {}, b"")

    def do_GET(self) -> None:
        self.reply(503, {}, b"<Error><Code>SlowDown</Code></Error>")


def test_throttling_is_not_reported_as_a_denial(store: Seaweed, tmp_path: Path) -> None:
    with Meter(store.port) as proxy, Node(tmp_path) as node:
        proxy.RequestHandlerClass = Throttled
        node.token = node.tenant("acme")
        config = json.dumps(store.connector("in", proxy.server_port))
        node.cli("connector", "create", "--name", "in", "--kind", "files", "--config", config)
        refused = node.cli("pack", "infer", "--connector", "in", check=False)
        proxy.shutdown()
    assert "HTTP 503 (SlowDown)" in refused.stderr and "denied" not in refused.stderr

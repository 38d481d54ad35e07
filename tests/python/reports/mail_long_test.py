"""Each occurrence gives one message, across restarts, crashes, restores and copies."""

import contextlib
import shutil
import subprocess
import time
from datetime import datetime
from pathlib import Path

from cluster import Cluster
from lake import Node, clock, wait_until

from .conftest import SETTINGS
from .mail_server import MailServer, sheets_of
from .shop import Shop


def restart(node: Node, at: str) -> None:
    node.kill()
    node.env = clock(int(datetime.fromisoformat(at).timestamp() - time.time()))
    node.start()


def await_status(shop: Shop, text: str, next_at: str) -> None:
    def has_status() -> bool:
        (mailing,) = shop.json("mail", "list")
        return text in mailing["status"] and mailing["next_at"].startswith(next_at)

    wait_until(f"the status is {text} until {next_at}", has_status, 90)


def assert_quiet(server: MailServer) -> None:
    """The job runs a second after a node has started."""
    time.sleep(5)
    assert server.received == []


def test_one_message_per_occurrence(tmp_path: Path) -> None:
    node = Node(tmp_path, SETTINGS, lake=tmp_path / "lake")
    node.env = clock(int(datetime.fromisoformat("2026-06-03T12:00Z").timestamp() - time.time()))
    with node, MailServer() as server:
        shop = Shop(node)
        shop.run("metric", "calendar", "--zone=Europe/Berlin")
        shop.run("mail", "set", *server.flags())
        shop.run("mail", "schedule", "shop", "--every=week", f"--to={shop.email}")
        await_status(shop, "not sent yet", "2026-06-08T06:00")

        restart(node, "2026-06-08T05:59:45Z")
        assert sheets_of(server.take(1)[shop.email])
        await_status(shop, "sent", "2026-06-15T06:00")
        assert shop.json("mail", "list")[0]["last_at"].startswith("2026-06-08T06:00")
        # It is not yet 08:00 there, but this week's report has been sent.
        shop.run("metric", "calendar", "--zone=America/New_York")
        await_status(shop, "sent", "2026-06-15T12:00")

        # Three Mondays were missed. The node dies after the server has the message.
        server.is_silent = True
        restart(node, "2026-07-01T12:00Z")
        server.take(1)
        restart(node, "2026-07-01T12:10Z")
        server.is_silent = False
        await_status(shop, "may still have arrived", "2026-07-06T12:00")
        assert "mail_failed" in shop.run("quality", "alerts").stdout and not server.received

        # The journal has what was sent after the backup.
        node.cli("backup", "create")
        restart(node, "2026-07-06T13:00Z")
        server.take(1)
        await_status(shop, "sent", "2026-07-13T12:00")
        node.kill()
        shutil.move(node.data, tmp_path / "lost")
        node.data.mkdir()
        shutil.copy(tmp_path / "lost" / "cluster.key", node.data)
        restore = [node.binary, "backup", "restore", *node.configured(), "--yes"]
        subprocess.run(restore, check=True, env=node.env)
        restart(node, "2026-07-06T14:00Z")
        await_status(shop, "sent", "2026-07-13T12:00")
        assert_quiet(server)
        restart(node, "2026-07-13T13:00Z")
        server.take(1)


def test_another_node_finishes_the_round_of_a_dead_one(tmp_path: Path) -> None:
    """Each node dies once, so one of them is the tenant's home."""
    recipients = {"a@outside.example", "b@outside.example"}
    with (
        contextlib.closing(Cluster(tmp_path, settings=SETTINGS)) as cluster,
        MailServer() as server,
    ):
        shop = Shop(cluster.start().any())
        shop.run("mail", "set", *server.flags(), "--allow-outside=outside.example")
        shop.run("mail", "schedule", "shop", "--every=month", f"--to={','.join(recipients)}")
        for victim, survivor in zip(
            cluster.nodes, [*cluster.nodes[1:], cluster.nodes[0]], strict=True
        ):
            shop.node = survivor
            server.refusals = dict.fromkeys(recipients, "451 Try later")
            assert "will be retried" in shop.run("mail", "send", "shop", check=False).stderr
            victim.kill()
            server.refusals = {}
            assert set(server.take(2)) == recipients
            wait_until("the round ends", lambda: shop.json("mail", "list")[0]["status"] == "sent")
            victim.start()
            cluster.ready(3)
        assert_quiet(server)


def test_a_copy_of_the_lake_sends_nothing(tmp_path: Path) -> None:
    with MailServer() as server:
        with Node(tmp_path / "original", SETTINGS) as node:
            shop = Shop(node)
            shop.run("mail", "set", *server.flags())
            shop.run("mail", "schedule", "shop", "--every=week", f"--to={shop.email}")
            node.stop()
        shutil.copytree(
            tmp_path / "original", tmp_path / "copy", ignore=shutil.ignore_patterns("*.sock")
        )
        with Node(tmp_path / "copy", SETTINGS) as shop.node:
            assert "this lake is a copy" in shop.run("mail", "send", "shop", check=False).stderr
            assert server.received == []
            shop.node.cli("cluster", "place", "--moved")
            server.take(1)


def test_a_private_server_must_be_allowed(tmp_path: Path) -> None:
    settings = ["network.private_addresses=listed=127.0.0.1"]
    with Node(tmp_path, settings) as node, MailServer() as server:
        other = node.tenant("other", ["admin"])
        refused = node.cli("mail", "set", *server.flags(), token=other, check=False)
        assert "network.private_addresses" in refused.stderr
        node.cli("mail", "set", *server.flags(), token=node.tenant("listed", ["admin"]))

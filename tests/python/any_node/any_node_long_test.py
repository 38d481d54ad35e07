"""Reads and local folders while nodes fail, and sign-in limits behind a proxy."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import psycopg
import pytest
from cluster import Cluster
from console_logins import PASSWORD, accept, invite
from console_site import Client, Site
from lake import Node, run_id, wait_until
from own_folders import create, deliver, readers, sales, sign_in


@pytest.fixture
def three(tmp_path: Path) -> Iterator[Cluster]:
    with closing(Cluster(tmp_path, 3, faulty=True)) as cluster:
        sign_in(cluster.start(), "acme")
        yield cluster


def test_a_deposed_leader_never_answers_with_old_rows_silently(three: Cluster) -> None:
    old = three.leader()
    others = [node for node in three.nodes if node is not old]
    old.cli("sql", "CREATE TABLE quota AS SELECT 1 AS seats")
    notices: list[str] = []
    with psycopg.connect(**old.postgres(), autocommit=True) as reader:
        reader.add_notice_handler(lambda notice: notices.append(notice.message_primary))
        assert (reader.execute("SELECT seats FROM quota").fetchone(), notices) == ((1,), [])
        for node in others:
            three.proxy.tell(f"cut {old.id}-{node.id}")
            three.proxy.tell(f"cut {node.id}-{old.id}")
        update = ["sql", "UPDATE quota SET seats = 2"]
        wait_until("a write succeeds", lambda: not others[0].cli(*update, check=False).returncode)
        assert reader.execute("SELECT seats FROM quota").fetchone() == (1,)
        assert "may lack recent changes" in notices[0]
        assert others[1].sql("SELECT seats FROM quota") == [(2,)]


def test_a_stream_finds_the_node_to_which_files_are_later_delivered(three: Cluster) -> None:
    first = three.nodes[0]
    for node in three.nodes:
        deliver(node.dir / "in")
    create(first, "in")
    run = run_id(first.cli("run", "start", "in", "--mode", "streaming").stdout)
    busy = wait_until("it is placed", lambda: [m["id"] for m in three.status() if m["shards"]])
    holder = next(node for node in three.nodes[1:] if node.id not in busy)
    deliver(holder.dir / "in", 1, 2)
    wait_until("the files are read", lambda: sales(first) == [1, 2], 90)
    assert readers(first, "in") == [holder.id]

    # The empty folders of the other nodes are no substitute.
    first.cli("run", "cancel", run)
    holder.kill()
    deliver(holder.dir / "in", 3)
    refused = first.cli("run", "start", "in", check=False)
    assert f"is read on node {holder.id}, where it is not available" in refused.stderr
    holder.start()
    three.ready(3)
    assert first.settled(first.run(connector="in"))["status"] == "succeeded"
    assert sales(first) == [1, 2, 3]


def test_sign_in_limits_tell_the_clients_of_a_proxy_apart(tmp_path: Path) -> None:
    with Node(tmp_path, ["network.trusted_proxies=127.0.0.1"]) as node:
        site, email = Site(node), "lou@acme.example"
        accept(Client(site.url), invite(site, site.tenant("acme"), email, "--role=analyst"))

        def status(password: str, client: str) -> int:
            form = {"method": "password", "email": email, "password": password, "next": "/find"}
            return Client(site.url).post("/login", form, {"X-Forwarded-For": client}).status

        assert [status("typo", "192.0.2.1") for _ in range(6)] == [401] * 5 + [429]
        assert status(PASSWORD, "192.0.2.2") == 200

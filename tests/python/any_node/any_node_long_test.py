"""Reads and local folders while nodes fail, and sign-in limits behind a proxy."""

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import closing
from pathlib import Path

import psycopg
import pytest
from cluster import Cluster
from console_logins import PASSWORD, accept, invite
from console_site import Client, Site
from lake import Node, run_id, wait_until
from listeners.clients import Calls
from own_folders import alerts, create, deliver, readers, sales, sign_in
from pyarrow.flight import FlightUnauthenticatedError, FlightUnavailableError


@pytest.fixture
def three(tmp_path: Path) -> Iterator[Cluster]:
    with closing(Cluster(tmp_path, 3, faulty=True)) as cluster:
        sign_in(cluster.start(), "acme")
        yield cluster


def test_a_deposed_leader_never_answers_with_old_rows(three: Cluster) -> None:
    old = three.leader()
    others = [node for node in three.nodes if node is not old]
    old.cli("sql", "CREATE TABLE quota AS SELECT 1 AS seats")
    with psycopg.connect(**old.postgres(), autocommit=True) as reader:
        assert reader.execute("SELECT seats FROM quota").fetchone() == (1,)
        for node in others:
            three.proxy.tell(f"cut {old.id}-{node.id}")
            three.proxy.tell(f"cut {node.id}-{old.id}")
        update = ["sql", "UPDATE quota SET seats = 2"]
        wait_until("a write succeeds", lambda: not others[0].cli(*update, check=False).returncode)
        with pytest.raises(psycopg.OperationalError, match="cannot confirm"):
            reader.execute("SELECT seats FROM quota")
        assert others[1].sql("SELECT seats FROM quota") == [(2,)]


def test_an_election_delays_a_query(three: Cluster) -> None:
    leader = three.leader()
    node = next(node for node in three.nodes if node is not leader)
    with psycopg.connect(**node.postgres(), autocommit=True) as reader:
        leader.kill()
        assert reader.execute("SELECT 1").fetchone() == (1,)


def test_a_stale_node_accepts_no_write_from_a_revoked_token(tmp_path: Path) -> None:
    with closing(Cluster(tmp_path, 2, faulty=True)) as cluster:
        sign_in(cluster.start(), "acme")
        leader, node = cluster.nodes
        leader.cli("sql", "CREATE TABLE log (id int)")
        node.cli("cluster", "serve-without-leader", "--data-dir", str(node.data))
        cluster.ready(2)
        created = leader.json("token", "create")
        calls = Calls(node, created["secret"])
        calls.update("DELETE FROM log")
        cluster.proxy.tell("cut *")
        leader.cli("token", "revoke", created["id"])
        assert calls.query("TABLE log") == []
        with ThreadPoolExecutor(1) as pool:
            # The write either finds no leader, or meets the revocation when the leader returns.
            writing = pool.submit(calls.update, "INSERT INTO log VALUES (1)")
            wait([writing], 0.5)
            cluster.proxy.tell("heal *")
            cluster.proxy.tell("reset *")
            refusal = writing.exception()
        assert isinstance(refusal, FlightUnavailableError | FlightUnauthenticatedError)
        cluster.ready(2)
        with pytest.raises(FlightUnauthenticatedError):
            calls.update("INSERT INTO log VALUES (2)")
        assert leader.sql("TABLE log") == []


def test_a_run_waits_for_a_node_that_has_its_tap(tmp_path: Path) -> None:
    tap = Path(__file__).parents[1] / "applications" / "scripted_tap.py"
    (vendor := tmp_path / "vendor.json").write_text(json.dumps({"streams": ["sale"]}))
    config = json.dumps({"tap": tap.name, "config": {"vendor": str(vendor)}})
    with closing(Cluster(tmp_path, 2)) as cluster:
        equipped, bare = cluster.nodes
        equipped.settings.append(f"sources.taps={tap}")
        sign_in(cluster.start(), "acme")
        create_app = [
            "connector",
            "create",
            "--name",
            "app",
            "--kind",
            "singer",
            "--config",
            config,
        ]
        assert "sources.taps" in bare.cli(*create_app, check=False).stderr
        equipped.cli(*create_app)
        equipped.cli("cluster", "drain", str(equipped.id), token=cluster.admin())
        run = run_id(equipped.cli("run", "start", "app").stdout)
        [alert] = wait_until("there is an alert", lambda: alerts(bare, "source_refused"), 60)
        assert "sources.taps" in alert
        equipped.cli("cluster", "resume", str(equipped.id), token=cluster.admin())
        assert bare.settled(run)["status"] == "succeeded"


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

"""Identical nodes form a cluster and replace each other, as in an Auto Scaling group."""

import secrets
import socket
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from lake import ROOT, Node, wait_until

Launch = Callable[..., Node]


@pytest.fixture
def launch(tmp_path: Path) -> Iterator[Launch]:
    nodes: list[Node] = []
    template = [f"cluster.join_secret={secrets.token_hex(32)}", "cluster.remove_dead_after=2s"]

    def start(*settings: str) -> Node:
        node = Node(tmp_path / str(len(nodes)), [*template, *settings], lake=tmp_path / "lake")
        nodes.append(node)
        node.start(wait=False)
        return node

    yield start
    for node in nodes:
        node.kill()


def wait_for_voters(node: Node, *ids: int) -> None:
    def check() -> bool:
        try:
            members = node.json("cluster", "status")
        except AssertionError:
            return False
        states = [(member["id"], member["state"], member["voter"]) for member in members]
        return states == [(n, "active", True) for n in ids]

    wait_until(f"the members are {ids}", check, 120)


def test_a_group_forms_a_cluster_and_replaces_its_first_node(launch: Launch) -> None:
    nodes = [launch() for _ in range(3)]
    for node in nodes:
        assert node.is_up(120), node.tail()
    first, second, _ = sorted(nodes, key=lambda node: (node.data / "node-id").read_text())
    second.token = (first.data / "admin.token").read_text().strip()
    wait_for_voters(second, 1, 2, 3)
    second.cli("tenant", "create", "acme")
    address = second.json("cluster", "status")[0]["cluster_address"]

    first.kill()
    # Messages for node 1 now reach node 4, which must not answer them.
    replacement = launch(f"cluster.listen={address}")
    replacement.token = second.token
    assert replacement.is_up(120), replacement.tail()
    wait_for_voters(replacement, 2, 3, 4)

    second.kill()
    wait_until(
        "the replacement completes the quorum",
        lambda: replacement.cli("tenant", "suspend", "acme", check=False).returncode == 0,
        60,
    )
    second.start()
    wait_for_voters(second, 2, 3, 4)


@pytest.mark.parametrize("auto_tls", ["true", "false"])
def test_another_secret_is_rejected(launch: Launch, auto_tls: str) -> None:
    member = launch(f"cluster.auto_tls={auto_tls}")
    assert member.is_up(), member.tail()
    other = launch(f"cluster.auto_tls={auto_tls}", f"cluster.join_secret={secrets.token_hex(32)}")
    wait_until("the cause is logged", lambda: "cluster.join_secret differs" in other.logged(), 60)
    assert not (other.data / "cluster.key").exists()
    wait_for_voters(member, 1)


def test_a_node_that_found_no_member_can_restore_the_cluster(launch: Launch) -> None:
    lost = launch()
    assert lost.is_up(), lost.tail()
    lost.cli("tenant", "create", "acme")
    wait_until("its address is listed", (lost.lake / "_lakewright/nodes/addresses").exists)
    lost.kill()
    node = launch()
    wait_until("it tries to join", lambda: "no cluster member is reachable" in node.logged(), 60)
    node.kill()
    for name in ("cluster.key", "admin.token"):
        (lost.data / name).rename(node.data / name)
    subprocess.run([node.binary, "backup", "restore", "--yes", *node.configured()], check=True)
    node.start()
    assert "acme" in [tenant["slug"] for tenant in node.json("tenant", "list")]
    wait_for_voters(node, 2)


def test_a_short_secret_is_a_configuration_error(launch: Launch) -> None:
    node = launch("cluster.join_secret=hunter2")
    assert node.process.wait(60) == 78
    assert "at least 32" in node.logged() and "hunter2" not in node.logged()


def test_systemd_is_notified_when_the_node_serves(tmp_path: Path) -> None:
    node, name = Node(tmp_path), secrets.token_hex()
    node.env["NOTIFY_SOCKET"] = f"@{name}"
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as systemd:
        systemd.bind(f"\0{name}")
        systemd.settimeout(60)
        node.start(wait=False)
        try:
            assert systemd.recv(100) == b"READY=1"
            assert len(node.json("cluster", "status")) == 1
        finally:
            node.kill()


def test_systemd_rates_the_unit_as_confined() -> None:
    unit = ROOT / "packaging" / "lakewright.service"
    command = ["systemd-analyze", "security", "--offline=true", "--threshold=25", unit]
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr

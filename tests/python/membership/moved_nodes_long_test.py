"""Nodes keep their disks and return at other addresses."""

import shutil
import socket
import time
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from lake import Node, free_ports, wait_until
from node_group import Group, expect_voters, expect_writes

FOUND = "found a node's new address"


@pytest.fixture
def group(tmp_path: Path) -> Iterator[Group]:
    with closing(Group(tmp_path)) as group:
        for port in free_ports(3):
            group.add(f"cluster.listen=127.0.0.1:{port}")
        expect_voters(group.nodes[0], 1, 2, 3)
        yield group


def addresses(node: Node) -> list[str]:
    return [member["cluster_address"] for member in node.json("cluster", "status")]


def new_address() -> str:
    return f"127.0.0.1:{free_ports(1)[0]}"


def start_at(node: Node, address: str) -> None:
    node.overrides = [f"cluster.listen={address}"]
    node.start(wait=False)


def expect_tenant(nodes: list[Node], slug: str) -> None:
    for node in nodes:
        assert node.is_up(180), node.tail()
    for node in nodes:
        expect_writes(node)
        assert slug in [tenant["slug"] for tenant in node.json("tenant", "list")]


@pytest.mark.parametrize("swaps", [False, True], ids=["new", "swapped"])
def test_a_cluster_starts_after_all_addresses_have_changed(group: Group, swaps: bool) -> None:
    first, second, late = nodes = group.nodes
    first.cli("tenant", "create", "acme")
    before = addresses(first)
    after = before[1:] + before[:1] if swaps else [new_address() for _ in nodes]
    for node in nodes:
        node.kill()
    start_at(first, after[0])
    start_at(second, after[1])
    expect_tenant([first, second], "acme")
    start_at(late, after[2])
    expect_tenant([late], "acme")
    assert addresses(late) == after

    # No remaining node depends on what it found in the lake.
    first.kill()
    expect_writes(late)
    expect_tenant([group.add()], "acme")


def test_an_old_disk_elects_nobody_at_a_new_address(group: Group) -> None:
    absent, current, old = group.nodes
    old.stop(60)
    shutil.copytree(old.data, old.dir / "snapshot", ignore=shutil.ignore_patterns("*.sock"))
    old.start()
    expect_voters(absent, 1, 2, 3)
    current.kill()
    expect_writes(absent)
    absent.cli("tenant", "create", "recent")
    old.stop(60)
    absent.kill()
    shutil.rmtree(old.data)
    (old.dir / "snapshot").rename(old.data)

    for node in (current, old):
        start_at(node, new_address())
    wait_until("they find each other", lambda: FOUND in current.logged() + old.logged(), 120)
    # Enough for several elections.
    time.sleep(15)
    assert not any((node.data / "addresses.json").exists() for node in (current, old))
    start_at(absent, new_address())
    expect_tenant(group.nodes, "recent")


def test_copies_of_running_nodes_form_no_second_cluster(group: Group) -> None:
    originals, before = list(group.nodes), addresses(group.nodes[0])
    for node in originals:
        node.kill()
    copies = [Node(node.dir / "copy", node.settings, lake=node.lake) for node in originals]
    for node, copy in zip(originals, copies, strict=True):
        shutil.copytree(node.data, copy.data, ignore=shutil.ignore_patterns("*.sock"))
        node.start(wait=False)
    expect_tenant(originals, "system")
    with socket.socket() as closed:
        # The copies share the lake, but not the network.
        closed.bind(("127.0.0.1", 0))
        routes = ",".join(f"{address}=127.0.0.1:{closed.getsockname()[1]}" for address in before)
        for copy in copies:
            copy.settings.append(f"cluster.routes={routes}")
            start_at(copy, new_address())
            group.nodes.append(copy)
        for copy in copies:
            assert copy.process.wait(120) != 0
            assert "another address" in copy.tail() and FOUND not in copy.logged()
    expect_tenant(originals, "system")
    assert addresses(originals[0]) == before

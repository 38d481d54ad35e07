#!/usr/bin/env python3
"""Checks consensus in a cluster of an earlier build and the current one.

    tests/compat/mixed.py EARLIER_BINARY

Each build leads in turn, and replicates, sends a snapshot and transfers leadership to the other.
"""

import itertools
import pathlib
import signal
import sys
import tempfile
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "python"))

from cluster import Cluster
from lake import BINARY, Node, wait_until

ELECTION = "no leader made contact; starting an election"
SNAPSHOT = "installed a catalog snapshot from the leader"
SNAPSHOT_ENTRIES = 100


class Mixed:
    """Three nodes that start with the earlier build, which could not join a newer cluster."""

    def __init__(self, directory: str, earlier: pathlib.Path) -> None:
        settings = [f"catalog.snapshot_entries={SNAPSHOT_ENTRIES}"]
        self.cluster = Cluster(directory, settings=settings, faulty=True, binary=earlier)
        self.nodes: list[Node] = self.cluster.nodes
        self.slugs = (f"t{n}" for n in itertools.count())
        self.tenants: set[str] = set()

    def count(self, message: str) -> int:
        return sum(node.logged().count(message) for node in self.nodes)

    def raft(self, node: Node) -> dict:
        return node.json("status", token=self.cluster.admin())["raft"]

    def write(self, node: Node) -> None:
        slug = next(self.slugs)
        node.cli("tenant", "create", slug, token=self.cluster.admin())
        self.tenants.add(slug)

    def settle(self) -> Node:
        """Writes through every node, checks that each has every write, and returns the leader."""
        self.cluster.ready(3)
        for node in self.nodes:
            self.write(node)
        for node in self.nodes:

            def has_all(node: Node = node) -> bool:
                listed = node.json("tenant", "list", token=self.cluster.admin())
                return {tenant["slug"] for tenant in listed} >= self.tenants

            wait_until(f"node {node.id} has every tenant", has_all)
        return wait_until("there is a leader", self.cluster.leader)

    def send_snapshots(self) -> None:
        leader = self.settle()
        for node in (node for node in self.nodes if node is not leader):
            installed = node.logged().count(SNAPSHOT)
            node.kill()
            missed = int(self.raft(leader)["last_log"])
            while int(self.raft(leader)["last_purged"]) <= missed:
                for _ in range(20):
                    leader.cli("tenant", "update", "t0", "--name", "T", token=self.cluster.admin())
            node.start()
            self.settle()
            assert node.logged().count(SNAPSHOT) > installed

    def isolate_current_followers(self) -> None:
        """Neither a partition nor a pause of a follower may cause an election."""
        leader = self.settle()
        term = self.raft(leader)["term"]
        for node in (n for n in self.nodes if n is not leader and n.binary == str(BINARY)):
            for other in (other for other in self.nodes if other is not node):
                self.cluster.proxy.tell(f"cut {node.id}-{other.id}")
                self.cluster.proxy.tell(f"cut {other.id}-{node.id}")
            time.sleep(7)
            self.cluster.proxy.tell("heal *")
            self.settle()
            node.process.send_signal(signal.SIGSTOP)
            time.sleep(5)
            node.process.send_signal(signal.SIGCONT)
            assert (self.settle(), self.raft(leader)["term"]) == (leader, term)

    def restart(self, node: Node, binary: str) -> None:
        """Leadership must move without an election timeout."""
        elections = self.count(ELECTION)
        node.stop()
        self.write(self.cluster.any())
        node.binary = binary
        node.start()
        self.settle()
        assert self.count(ELECTION) == elections

    def transfer(self) -> None:
        leader = self.settle()
        self.restart(leader, leader.binary)
        assert self.settle() is not leader

    def fail_over(self) -> None:
        leader = self.settle()
        leader.kill()
        wait_until("another node leads", lambda: self.cluster.leader() not in (None, leader))
        self.write(self.cluster.any())
        leader.start()

    def take_turns(self) -> None:
        """Node 1 and node 2, which run different builds, each lead once."""
        while self.settle().id == 3:
            self.transfer()
        leaders = set()
        for _ in range(2):
            for step in (self.send_snapshots, self.isolate_current_followers, self.transfer):
                leader = self.settle()
                leaders.add(leader.id)
                print(f"node {leader.id} leads: {step.__name__}", flush=True)
                step()
        assert leaders >= {1, 2}
        for _ in range(2):
            print(f"node {self.settle().id} leads: fail_over", flush=True)
            self.fail_over()


def main(earlier: pathlib.Path) -> None:
    with tempfile.TemporaryDirectory() as directory:
        mixed = Mixed(directory, earlier)
        try:
            mixed.cluster.start()
            for node in (*mixed.nodes[1:], mixed.nodes[0]):
                print(f"upgrading node {node.id}", flush=True)
                mixed.settle()
                mixed.restart(node, str(BINARY))
                if node.id != 1:
                    mixed.take_turns()
            mixed.transfer()
            print("passed")
        except BaseException:
            print(mixed.cluster.tails())
            raise
        finally:
            mixed.cluster.close()


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]).absolute())

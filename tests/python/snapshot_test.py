"""Nodes that are behind the log of the others take the catalog from a snapshot: one that was down, one that joins, and one that
dies over it. Then each has what the others have, byte for byte."""
import itertools, re, urllib.request
from concurrent.futures import ThreadPoolExecutor

import pytest

from cluster import Cluster
from crash_test import settle_all
from lake import cut, generate, wait_until
from oracle import compare

# Little stays in the log, and each batch is a command.
SMALL = ["catalog.snapshot_entries=100", "ingest.batch_rows=20", "ingest.commit_interval=100ms", "ingest.silver_commit_interval=200ms"]
RECEIVED = re.compile(r"^lakewright_catalog_snapshots_received_total (\d+)", re.M)


@pytest.fixture
def cluster(tmp_path):
    c = Cluster(tmp_path, settings=SMALL)
    try:
        yield c.start()
    finally:
        c.close()


def raft(node):
    return node.json("status", token=(node.data / "admin.token").read_text().strip())["raft"]


def received(node):
    """How many snapshots the node took since it started."""
    with urllib.request.urlopen(f"http://{node.addresses()['metrics']}/metrics", timeout=5) as answer:
        return sum(int(n) for n in RECEIVED.findall(answer.read().decode()))


def outrun(cluster, entry):
    """Has commands done until no node has this entry any more."""
    def gone():
        if min(raft(node)["last_purged"] for node in cluster.nodes if node.alive()) >= entry:
            return True
        # Each look is as slow as a command.
        for _ in range(10):
            cluster.any().cli("tenant", "update", "acme", "--name", "Acme", token=cluster.admin())
    wait_until(f"entry {entry} is in no log", gone, 120)


def assert_equal(cluster):
    """The catalogs of all nodes, copied at one position of the log, are the same bytes."""
    def copy(node):
        file = cluster.dir / f"copy-{node.id}"
        file.unlink(missing_ok=True)
        return node.json("backup", "create", "--to", str(file), token=cluster.admin())

    ids = [node.id for node in cluster.nodes]
    equal = {n: {n} for n in ids}

    def all_compared():
        # Each export adds an audit entry, so only some of the copies are of the same position.
        with ThreadPoolExecutor(len(ids)) as pool:
            made = dict(zip(ids, pool.map(copy, cluster.nodes)))
        for a, b in itertools.combinations(ids, 2):
            if made[a]["log_index"] == made[b]["log_index"]:
                assert made[a]["sha256"] == made[b]["sha256"], made
                both = equal[a] | equal[b]
                equal.update(dict.fromkeys(both, both))
        return equal[ids[0]] == set(ids)
    wait_until("equal copies link all nodes", all_compared, 60)


def test_nodes_that_are_far_behind_go_on_from_a_snapshot(cluster):
    cluster.setup()
    whole, truth_file = cluster.dir / "all.ndjson", cluster.dir / "truth.ndjson"
    truth = generate(whole, 3_000, seed=8, truth=truth_file, dup=0.05, upd=0.20, bad=0.01, late=0.02, delete=0.03, reinsert=0.015)
    pieces = cut(whole, cluster.dir, 4)

    def take_in(piece):
        piece.rename(cluster.source / piece.name)
        assert cluster.any().settled(cluster.any().run())["status"] == "succeeded"

    take_in(pieces[0])
    behind = next(n for n in cluster.nodes[1:] if n is not cluster.leader())
    last = raft(behind)["last_log"]
    behind.kill()
    take_in(pieces[1])
    outrun(cluster, last)
    # It dies while the snapshot comes, and when it has its name but is not loaded yet.
    for point in ("catalog.snapshot.receiving", "catalog.snapshot.written"):
        assert not behind.start(crash_at=point), f"{point} was never passed"
    behind.start()
    cluster.ready(3)
    assert received(behind) <= 1, "the one that it had already is not sent again"
    assert raft(behind)["last_purged"] > last
    take_in(pieces[2])
    assert_equal(cluster)

    # A new node gets one too, and asks again if it died before it had it.
    joining = cluster.add(crash_at="catalog.snapshot.receiving")
    assert not joining.alive()
    joining.start()
    cluster.ready(4)
    assert received(joining) == 1
    take_in(pieces[3])
    settle_all(joining)
    assert_equal(cluster)
    for node in (behind, joining):
        compare(node, truth, truth_file)

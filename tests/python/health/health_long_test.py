"""Clusters in which some nodes lose the object store or the majority."""

import itertools
from contextlib import ExitStack, closing
from pathlib import Path

import pytest
from cluster import Cluster
from lake import INGEST_PACK, generate, run_id, wait_until
from object_store.meter import Meter, Relay
from probes import alerts, expect_state
from stores import Moto


class FaultyRelay(Relay):
    """Fails the methods that its server denies."""

    def respond(self) -> None:
        if self.command not in self.server.denied:
            self.relay()
            return
        self.rfile.read(int(self.headers["content-length"] or 0))
        self.reply(503 if "GET" in self.server.denied else 403, {}, b"")

    do_GET = do_PUT = respond


@pytest.mark.parametrize("methods", ["GET PUT", "PUT"])
def test_work_and_leadership_leave_a_node_without_the_store(
    tmp_path: Path, moto: Moto, methods: str
) -> None:
    with ExitStack() as stack:
        proxies = [Meter(moto.port) for _ in range(3)]
        cluster = stack.enter_context(closing(Cluster(tmp_path)))
        for node, proxy in zip(cluster.nodes, proxies, strict=True):
            proxy.RequestHandlerClass = FaultyRelay
            stack.callback(proxy.shutdown)
            node.settings += moto.settings(proxy.server_port, prefix=f"health-{len(methods)}")
            node.env["AWS_EC2_METADATA_DISABLED"] = "true"
        cluster.start().setup(pack=INGEST_PACK, settle_ms=0, shards=1)
        admin, leader = cluster.admin(), cluster.leader()
        others = [node for node in cluster.nodes if node is not leader]
        for node in others:
            leader.cli("cluster", "drain", str(node.id), token=admin)
        generate(cluster.source / "a.ndjson", 20, bad=0, dup=0, upd=0)
        run = run_id(leader.cli("run", "start", "opps", "--mode", "streaming").stdout)
        wait_until("the leader reads", lambda: leader.get_run(run)["read"] == 20, 60)
        for node in others:
            leader.cli("cluster", "resume", str(node.id), token=admin)

        proxies[leader.id - 1].denied = set(methods.split())
        generate(cluster.source / "b.ndjson", 20, bad=0, dup=0, upd=0, start_id=10_000)
        expect_state(leader, "no object store" if "GET" in methods else "ready")
        count = "SELECT count(*) FROM partner_central_opportunity"
        wait_until("other nodes ingest", lambda: others[0].sql(count) == [(40,)], 60)
        wait_until("another node leads", lambda: cluster.leader() in others)
        subject = f"node {leader.id}"
        wait_until("an alert", lambda: alerts(leader, subject, admin) == ["lake_away"])

        proxies[leader.id - 1].denied = set()
        expect_state(leader, "ready")
        wait_until("it ends", lambda: alerts(leader, subject, admin) == ["lake_away", "lake_back"])
        wait_until("no problem remains", lambda: leader.json("status")["health"] == "ok", 60)
        assert leader.get_run(run)["read"] == 40


def test_the_follower_of_a_deposed_leader_is_not_ready(tmp_path: Path) -> None:
    with closing(Cluster(tmp_path, 5, faulty=True)) as cluster:
        leader = cluster.start().leader()
        follower, *majority = [node for node in cluster.nodes if node is not leader]
        for a, b in itertools.product([leader, follower], majority):
            cluster.proxy.tell(f"cut {a.id}-{b.id}")
            cluster.proxy.tell(f"cut {b.id}-{a.id}")
        expect_state(leader, "no leader")
        expect_state(follower, "no leader")
        expect_state(majority[0], "ready")
        cluster.proxy.tell("heal *")
        expect_state(follower, "ready")

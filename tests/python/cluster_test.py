"""Three nodes are one system: any of them answers, work spreads, and what one did goes on elsewhere when it dies."""
import json, re, shutil, signal, threading, time
from pathlib import Path

import pytest

from cluster import Cluster
from lake import INGEST_PACK, cut, free_ports, generate, run_id, wait_until
from oracle import compare

FAST = ["ingest.silver_commit_interval=200ms", "ingest.commit_interval=100ms", "ingest.batch_rows=200"]


@pytest.fixture
def cluster(tmp_path):
    c = Cluster(tmp_path, settings=FAST)
    try:
        yield c.start()
    finally:
        c.close()


def spread(cluster):
    return {m["id"]: m["shards"] for m in cluster.status()}


def election_timeouts(cluster: Cluster) -> int:
    return sum(node.logged().count("no leader made contact; starting an election") for node in cluster.nodes)


def ask(session, query):
    with session.cursor() as cursor:
        cursor.execute(query)
        return cursor.fetchall()


def test_any_node_answers_any_client_and_work_spreads(cluster):
    cluster.setup(shards=6, pack=INGEST_PACK)
    one, two, three = cluster.nodes
    truth = generate(cluster.source / "a.ndjson", 3_000, seed=3, truth=cluster.dir / "truth.ndjson")
    # What one node acknowledged the next one knows: in the admin API always, in SQL if the session asks for it.
    sessions = {node.id: node.connect() for node in cluster.nodes}
    for session in sessions.values():
        ask(session, "SET fresh = true")
    for i, (writer, reader) in enumerate([(one, two), (two, three), (three, one)] * 2):
        writer.cli("tenant", "update", "acme", "--name", f"name {i}", token=cluster.admin())
        if i < 3:
            assert reader.json("tenant", "show", "acme", token=cluster.admin())["name"] == f"name {i}"
        else:
            assert ask(sessions[reader.id], "SELECT name FROM system.tenants") == [(f"name {i}",)]
    for session in sessions.values():
        session.close()
    run = two.run()
    assert three.settled(run)["status"] == "succeeded"
    for node in cluster.nodes:
        assert node.sql("SELECT COUNT(*) FROM partner_central_opportunity") == [(truth["live"],)]
    streaming = json.loads(one.cli("run", "start", "--tenant", "acme", "opps", "--mode", "streaming").stdout)
    assert streaming
    wait_until("each node reads some of the shards", lambda: min(spread(cluster).values()) > 0 and sum(spread(cluster).values()) == 6, 20)
    # Rows go to the node that merges them; reading them from Bronze there would do, at twice the cost.
    for i in range(6):
        generate(cluster.source / f"b{i}.ndjson", 100, seed=i, start_id=10_000 * (i + 1))
    wait_until("rows travel to the merge", lambda: cluster.parcels().get("taken"), 20)

    # A leader that is stopped hands the lead over first: nobody waits for the lease and the election timeout, 3.6 s at least.
    leader = cluster.leader()
    other = next(n for n in cluster.nodes if n is not leader)
    before, stopped = election_timeouts(cluster), False
    leader.process.send_signal(signal.SIGTERM)
    while not stopped:
        stopped = not leader.alive()
        other.cli("tenant", "update", "acme", "--name", f"name at {time.monotonic()}", token=cluster.admin())
    assert "leadership transferred" in leader.logged(), leader.tail()
    assert election_timeouts(cluster) == before
    cluster.leader().kill()
    wait_until("a killed leader causes an election timeout", lambda: election_timeouts(cluster) > before)


# With one shard, the node that reads also merges.
@pytest.mark.parametrize("shards", [1, 2])
def test_nothing_is_lost_or_doubled_when_nodes_die_and_their_work_goes_on(cluster, shards):
    cluster.setup(shards=shards)
    whole, truth_file = cluster.dir / "all.ndjson", cluster.dir / "truth.ndjson"
    truth = generate(whole, 4_000, seed=5, truth=truth_file, dup=0.05, upd=0.20, bad=0.01, late=0.02, delete=0.03, reinsert=0.015)
    for i, piece in enumerate(cut(whole, cluster.dir, 6)):
        piece.rename(cluster.source / piece.name)
        run = cluster.nodes[i % 3].run()
        # The leader and whoever reads the shard, in turn; where the run is over already, any other.
        members = cluster.status()
        victim = next((m["id"] for m in members if (m["leader"] if i % 2 else m["shards"])), 1 + i % 3)
        dead = cluster.nodes[victim - 1]
        dead.kill()
        begun = time.monotonic()
        settled = cluster.any().settled(run, seconds=30)
        assert settled["status"] == "succeeded", settled
        print(f"node {victim} died, and the run ended {time.monotonic() - begun:.1f} s later")
        dead.start()
        cluster.ready(3)
    for node in cluster.nodes:
        wait_until("the node has caught up", lambda: node.sql("SELECT COUNT(*) FROM partner_central_opportunity") == [(truth["live"],)], 20)
    compare(cluster.nodes[2], truth, truth_file)


def test_a_cluster_grows_drains_and_shrinks(cluster):
    cluster.setup(shards=4, pack=INGEST_PACK)
    one, two, three = cluster.nodes
    one.cli("run", "start", "--tenant", "acme", "opps", "--mode", "streaming")
    four, five = cluster.add(), cluster.add()
    cluster.ready(5)
    # A drain gives everything away before it answers; then the node can go without anybody noticing.
    busy = max(cluster.status(), key=lambda m: m["shards"])["id"]
    one.cli("cluster", "drain", str(busy), token=cluster.admin())
    assert next(m for m in cluster.status() if m["id"] == busy)["shards"] == 0
    one.cli("cluster", "resume", str(busy), token=cluster.admin())
    one.cli("cluster", "remove", str(four.id), token=cluster.admin())
    wait_until("a removed node ends", lambda: not four.alive(), 20)
    # The other one cannot hear of it.
    five.kill()
    one.cli("cluster", "remove", str(five.id), token=cluster.admin())
    cluster.ready(3)
    # Their numbers and their disks are refused for good.
    for node in (four, five):
        node.start(wait=False)
    for node in (four, five):
        wait_until("it is refused", lambda: not node.alive(), 90)
        assert f"node {node.id} was removed from the cluster" in node.tail()
        assert node.process.returncode == 78, "systemd would start it again and again"
    generate(cluster.source / "a.ndjson", 500, seed=4)
    wait_until("its records arrive", lambda: two.sql("SELECT COUNT(*) FROM partner_central_opportunity")[0][0] > 0, 30)
    two.cli("table", "compact", "silver.partner_central_opportunity", "--tenant", "acme")


def pack_of_the_previous_release(directory: Path) -> Path:
    """Writes the pack without the tables that people fill by hand, whose keys 1.1 cannot read."""
    text = (INGEST_PACK / "entities.yaml").read_text()
    for entity in re.findall(r"^  - name: .*\n(?:    .*\n)*", text, re.M):
        if "loose_names:" in entity:
            text = text.replace(entity, "")
    directory.mkdir()
    (directory / "entities.yaml").write_text(text)
    return directory


def test_a_rolling_upgrade_under_load(tmp_path):
    """The old version is the same program, which registers the level of the previous release."""
    cluster = Cluster(tmp_path, settings=FAST)
    over = threading.Event()
    try:
        for node in cluster.nodes:
            node.env = {"LAKEWRIGHT_CATALOG_LEVEL": "26"}
        cluster.start()
        cluster.setup(pack=pack_of_the_previous_release(tmp_path / "pack"), shards=3, poll_ms=100)
        one = cluster.nodes[0]
        run = run_id(one.cli("run", "start", "--tenant", "acme", "opps", "--mode", "streaming").stdout)
        truth_file = cluster.dir / "truth.ndjson"
        # Each record once: the order in which shards are read does not matter.
        truth = generate(cluster.dir / "all.ndjson", 6_000, seed=6, truth=truth_file, dup=0, upd=0)
        pieces = cut(cluster.dir / "all.ndjson", cluster.dir, 600)

        def load():
            for piece in pieces:
                piece.rename(cluster.source / piece.name)
                over.wait(0.1)
        feeding = threading.Thread(target=load)
        feeding.start()
        wait_until("records come", lambda: one.sql("SELECT COUNT(*) FROM partner_central_opportunity") > [(0,)])

        def use_new_feature():
            return cluster.any().cli("retention", "set", "--tenant", "acme", "--undecided", "expire", token=cluster.admin(), check=False)
        timeouts = election_timeouts(cluster)
        for node in cluster.nodes:
            refused = use_new_feature()
            named = [n.id for n in cluster.nodes if f"node {n.id} (" in refused.stderr]
            assert refused.returncode and named == [n.id for n in cluster.nodes if n.env], refused.stderr
            one.cli("cluster", "drain", str(node.id), token=cluster.admin())
            # Ingestion waits neither for failure detection nor for an election.
            shards = spread(cluster)
            assert shards[node.id] == 0 and sum(shards.values()) == 3, shards
            node.stop()
            node.env = {}
            node.start()
            cluster.ready(3)
        assert use_new_feature().returncode == 0
        over.set()
        feeding.join()
        every = "SELECT COUNT(*) FROM partner_central_opportunity"
        # The backlog's size depends on the machine, but it must never stop shrinking.
        while (rows := one.sql(every)) != [(truth["live"],)]:
            wait_until("more records arrive", lambda rows=rows: one.sql(every) != rows)
        assert election_timeouts(cluster) == timeouts
        one.cli("run", "cancel", "--tenant", "acme", run)
        wait_until("the run is over", lambda: one.get_run(run)["status"] in ("cancelled", "succeeded"))
        compare(one, truth, truth_file, ended=("cancelled", "succeeded"))

        # There is no way back: the old version might lose what the new one has done.
        one.stop()
        one.env = {"LAKEWRIGHT_CATALOG_LEVEL": "26"}
        one.start(wait=False)
        wait_until("the old version is refused", lambda: not one.alive(), 60)
        assert "this lakewright is older than the cluster" in one.tail()
    finally:
        over.set()
        cluster.close()


def test_labels_say_who_works_and_a_node_that_slept_says_that_others_do_now(cluster):
    cluster.setup(shards=8, poll_ms=100, pack=INGEST_PACK)
    one = cluster.nodes[0]
    four = cluster.add(["node.labels=query="])
    cluster.ready(4)
    one.cli("run", "start", "--tenant", "acme", "opps", "--mode", "streaming")
    wait_until("all others read", lambda: [n > 0 for _, n in sorted(spread(cluster).items())] == [True, True, True, False])
    truth = generate(cluster.source / "a.ndjson", 500, seed=4)
    wait_until("it answers", lambda: four.sql("SELECT COUNT(*) FROM partner_central_opportunity") == [(truth["live"],)])
    done = {node.id: [sum(cluster.metrics(node, name).values()) for name in ("records_total", "merged_records_total")] for node in cluster.nodes}
    assert done[4] == [0, 0] and all(sum(column) > 0 for column in zip(*done.values())), done

    # One that stood still has work of before, which is others' by now.
    slept = next(n for n in cluster.nodes if spread(cluster)[n.id] and n is not cluster.leader())
    slept.process.send_signal(signal.SIGSTOP)
    awake = next(n for n in cluster.nodes if n is not slept)
    wait_until("others read its shards", lambda: {m["id"]: m["shards"] for m in cluster.status(awake)}[slept.id] == 0)
    superseded = lambda: len(re.findall(r"shards? superseded", (slept.dir / "node.log").read_text(errors="replace")))
    before = superseded()
    slept.process.send_signal(signal.SIGCONT)
    wait_until("it says so", lambda: superseded() > before)
    cluster.ready(4)

    # With nobody left who may, everybody is told.
    for node in cluster.nodes[:3]:
        one.cli("cluster", "drain", str(node.id), "--no-wait", token=cluster.admin())
    said = "all active nodes are query-only (labelled query but not ingest)"
    wait_until("the status says it", lambda: said in one.cli("cluster", "status", token=cluster.admin(), as_json=False).stderr)
    leader = cluster.leader()
    wait_until("a metric says it", lambda: sum(cluster.metrics(leader, "cluster_unplaced_units").values()) >= 8)
    # These are told twice a second.
    states = {'{state="active"}': 1, '{state="draining"}': 3, '{state="dead"}': 0}
    wait_until("a metric counts the nodes", lambda: cluster.metrics(leader, "cluster_nodes") == states)
    assert cluster.metrics(four, "cluster_leader") == {"": leader.id}


def test_a_node_that_moved_or_lost_its_disk_and_a_founder_that_leaves(cluster):
    cluster.setup(shards=2, pack=INGEST_PACK)
    one, two, three = cluster.nodes
    # At another address it is found again.
    three.stop()
    moved = f"127.0.0.1:{free_ports(1)[0]}"
    three.settings = [s.replace(cluster.addresses[3], moved) if s.startswith("cluster.listen") else s for s in three.settings]
    three.start()
    cluster.ready(3)
    # With an empty disk it is not taken for the member that it was, whatever it has for a key.
    three.kill()
    key = (three.data / "cluster.key").read_bytes()
    shutil.rmtree(three.data)
    three.data.mkdir()
    (three.data / "cluster.key").write_bytes(key)
    three.settings = [s for s in three.settings if not s.startswith("cluster.join")]
    three.start(wait=False)
    wait_until("it is refused", lambda: not three.alive(), 60)
    one.cli("cluster", "remove", "3", token=cluster.admin())
    wait_until("one votes", lambda: sum(m["voter"] for m in cluster.status()) == 1, 60)
    # Whoever votes alone goes when another one can.
    (last,) = [m["id"] for m in cluster.status() if m["voter"]]
    leaving, staying = (one, two) if last == 1 else (two, one)
    staying.cli("cluster", "remove", str(last), token=cluster.admin())
    wait_until("the founder ends", lambda: not leaving.alive(), 60)
    generate(cluster.source / "a.ndjson", 100, seed=4)
    wait_until("the other one works", lambda: staying.cli("run", "start", "--tenant", "acme", "opps", "--follow", check=False).returncode == 0, 60)
    assert staying.sql("SELECT COUNT(*) FROM partner_central_opportunity")[0][0] > 0

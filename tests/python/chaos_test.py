"""Nodes are killed and stopped, and their links cut, slowed and healed, while the cluster works: nothing is lost or doubled,
every answer of the catalog is current, and after each fault all go on within 15 seconds.

LAKEWRIGHT_CHAOS_SEED chooses victims. `make chaos` is the long form, with real networks, disks and clocks.
"""
import os, signal

import pytest

import tiers
from chaos import FAST, Chaos
from cluster import Cluster

SEED = int(os.environ.get("LAKEWRIGHT_CHAOS_SEED", tiers.SEED))


@pytest.fixture
def cluster(tmp_path):
    c = Cluster(tmp_path, settings=FAST, faulty=True)
    try:
        yield c
    finally:
        c.close()


@pytest.fixture
def chaos(cluster):
    c = Chaos(cluster, SEED)
    try:
        yield c.start()
    finally:
        c.close()


def test_processes_that_die_or_stand_still(chaos):
    for role in ["leader", "merger"]:
        victim = chaos.find(role)
        chaos.feed.put()
        chaos.kill_and_take_over(victim)
        chaos.work(f"the {role} is killed", chaos.others(victim))
        victim.start()
        chaos.work(f"the {role} is back", chaos.cluster.nodes)
    for role in ["leader", "reader"]:
        victim = chaos.find(role)
        chaos.feed.put()
        victim.process.send_signal(signal.SIGSTOP)
        others = chaos.others(victim)
        chaos.work(f"the {role} stands still", others)
        with chaos.undisturbed(*others):
            victim.process.send_signal(signal.SIGCONT)
            chaos.work(f"the {role} goes on", chaos.cluster.nodes)
    chaos.finish()


def test_links_that_are_cut_or_slow(chaos):
    proxy = chaos.cluster.proxy

    def cut(*ways):
        for a, b in ways:
            proxy.tell(f"cut {a.id}-{b.id}")

    leader = chaos.find("leader")
    others = chaos.others(leader)
    chaos.feed.put()
    cut(*[way for node in others for way in ((leader, node), (node, leader))])
    chaos.work("the leader is cut off", others)
    proxy.tell("heal *")
    chaos.work("the leader is reached again", chaos.cluster.nodes)

    leader, follower = chaos.find("leader"), chaos.find("reader")
    chaos.feed.put()
    cut((follower, leader))
    chaos.work("a follower does not reach the leader", chaos.others(follower))
    proxy.tell("heal *")
    chaos.work("it does again", chaos.cluster.nodes)

    leader, follower = chaos.find("leader"), chaos.find("reader")
    chaos.feed.put()
    cut((leader, follower))
    # It still reaches the leader, which hears it live; its shards have to go on elsewhere, whichever get files.
    for _ in range(6):
        chaos.feed.put()
    chaos.work("the leader does not reach a follower", chaos.others(leader, follower))
    proxy.tell("heal *")
    chaos.work("it does again", chaos.cluster.nodes)

    proxy.tell("delay * 200")
    proxy.tell("loss * 5")
    chaos.work("each way takes 200 ms, and 5% are lost", chaos.cluster.nodes)
    chaos.work("and goes on like that", chaos.cluster.nodes)
    proxy.tell("heal *")
    chaos.work("links are fast again", chaos.cluster.nodes)
    chaos.finish()


def test_a_cluster_without_a_majority_waits_for_it(chaos):
    one, two, three = chaos.cluster.nodes
    chaos.feed.put()
    for node in chaos.cluster.nodes:
        node.kill()
    one.start(wait=False)
    chaos.feed.prepare(3)
    # It says what it waits for, and does not give up.
    two.start(wait=False)
    assert one.is_up() and two.is_up()
    chaos.work("two of three are enough", [one, two])
    three.start()
    chaos.work("all are back", chaos.cluster.nodes)
    chaos.finish()

#!/usr/bin/env python3
"""Measures what a cluster costs and how soon it goes on, release build, all nodes on this machine.

  cluster.py [barrier] [failover]     both by default

barrier     the time that the read barrier adds to `SELECT 1` over the PostgreSQL protocol, on a leader and on a follower, against a
            single node, which has no barrier (limit: 1 ms)
failover    from SIGKILL of a node to the first accepted commit of the new owner of its shards; the leader and another node in turn,
            20 kills while records keep coming (limits for the worst: 5 s, and 10 s for the last of its shards)
"""
import argparse, pathlib, shutil, statistics, sys, time

import psycopg
from lakewright import BINARY, ROOT
from measure import say, spread, table
# Of tests/python, not this file.
from cluster import Cluster
from failover_job import failover as fail_over

results, failed = [], []


def judge(what, values, unit="", most=None, worst=False):
    """A line of the last table: the median, or the worst value, against its limit."""
    value = max(values) if worst else statistics.median(values)
    ok = most is None or value <= most
    limit = f"at most {most}" if most is not None else ""
    results.append([what, spread(values) + unit, limit + (" (worst)" if worst else ""), ("ok" if ok else "MISSED") if limit else ""])
    if not ok:
        failed.append(what)


class Fresh:
    """A cluster on an empty directory, until the end of the block."""

    def __init__(self, a, size):
        self.folder = a.dir / f"cluster-of-{size}"
        shutil.rmtree(self.folder, ignore_errors=True)
        self.cluster = Cluster(self.folder, size=size, binary=a.binary)

    def __enter__(self):
        try:
            return self.cluster.start()
        except BaseException:
            self.cluster.close()
            raise

    def __exit__(self, *_):
        self.cluster.close()
        shutil.rmtree(self.folder, ignore_errors=True)


def barrier(a: argparse.Namespace) -> None:
    say(f"barrier: {a.runs} alternating runs of 1,000 statements")

    def median_ms(session: psycopg.Connection) -> float:
        times = []
        for _ in range(1000):
            begun = time.perf_counter()
            assert session.execute("SELECT 1", prepare=False).fetchone() == (1,)
            times.append(time.perf_counter() - begun)
        return statistics.median(times) * 1e3

    with Fresh(a, 1) as one, Fresh(a, 3) as three:
        leader = three.leader()
        follower = next(node for node in three.nodes if node is not leader)
        alone, token = one.nodes[0], three.nodes[0].tenant("acme")
        logins = {"single node": alone.postgres(alone.tenant("acme")), "leader": leader.postgres(token), "follower": follower.postgres(token)}
        sessions = {where: psycopg.connect(**login, autocommit=True) for where, login in logins.items()}
        runs = [{where: median_ms(session) for where, session in sessions.items()} for _ in range(a.runs)]
    judge("SELECT 1 on a single node", [run["single node"] for run in runs], " ms")
    for where in "leader", "follower":
        judge(f"  added on the {where}", [run[where] - run["single node"] for run in runs], " ms", most=1)


def failover(a):
    say(f"failover: {a.kills} kills of nodes that read shards, the leader and another in turn, while records keep coming")
    folder = a.dir / "failover"
    shutil.rmtree(folder, ignore_errors=True)
    seen = fail_over(folder, a.binary, a.kills, say)
    shutil.rmtree(folder)
    for who, led in (("the leader", True), ("another node", False)):
        judge(f"failover, s to the first commit, {who}", [k["first"] for k in seen if k["leader"] == led] or [0])
    judge("failover, s to the first commit, all kills", [k["first"] for k in seen], most=5, worst=True)
    judge("failover, s until each of its shards has one", [k["last"] for k in seen], most=10, worst=True)


def main():
    jobs = {"barrier": barrier, "failover": failover}
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("what", nargs="*", choices=[[], *jobs])
    ap.add_argument("--runs", type=int, default=5)
    ap.add_argument("--kills", type=int, default=20)
    ap.add_argument("--dir", type=pathlib.Path, default=ROOT / "bench-data", help="for the nodes (removed)")
    ap.add_argument("--binary", type=pathlib.Path, default=BINARY, help="another node binary")
    a = ap.parse_args()
    a.dir = a.dir.resolve()
    for name in a.what or jobs:
        jobs[name](a)
        say()
    table(["median (least-most)", "", "limit", ""], results)
    if failed:
        sys.exit(f"bench: beyond its limit: {', '.join(failed)}")


if __name__ == "__main__":
    main()

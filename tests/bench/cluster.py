#!/usr/bin/env python3
"""Measures what a cluster costs and how soon it goes on, release build, all nodes on this machine.

  cluster.py [placement] [ingest] [exchange] [commits] [barrier] [failover]     all of them by default (about 10 minutes)

ingest      CPU per record of three nodes against one on the same cores (limit: 1.25 times): the same 200,000 records in 12 shards,
            alternating runs; the counts of both are compared with the generator's truth before a ratio is printed
exchange    rows on their way from the node that checked them to the one that merges them, against pyarrow's raw DoPut of the same
            batches (limit: 0.7 of its throughput). Ours: the product's courier in one process, which sends parcels as shards do, and a
            real node in another, which takes credit for them, decodes them and offers them to its merge. The records as received are
            compressed before, once, as Bronze needs them anyway, and travel so. pyarrow's: one endless stream, plain, to a server
            that drops what it reads.
commits     small catalog commands a second, and how long one takes, with one node and with three: proposed to the leader from
            another process, as other nodes propose theirs; each is answered when most nodes have it on disk and it is applied
barrier     the time that the read barrier adds to `SELECT 1` over the PostgreSQL protocol, on a leader and on a follower, against a
            single node, which has no barrier (limit: 1 ms)
failover    from SIGKILL of a node to the first accepted commit of the new owner of its shards; the leader and another node in turn,
            20 kills while records keep coming (limits for the worst: 5 s, and 10 s for the last of its shards)
placement   100,000 shards and buckets on 1,000 nodes, from nothing and after the death of 10 (limit: 1 s)
"""
import argparse, json, os, pathlib, re, shutil, statistics, subprocess, sys, time

import psycopg
from bench import MIX, compare, generated
from lakewright import BINARY, ROOT, read_back, sealed
from measure import cpu_seconds, p99, say, settle_disk, spread, table, warm
# Of tests/python, not this file.
from cluster import Cluster
from failover_job import failover as fail_over

FILES, SHARDS = 48, 12
# As a node cuts them: a fetch is 4 MiB of payload.
BATCH_ROWS = 1_800
results, failed = [], []


def judge(what, values, unit="", most=None, least=None, worst=False, digits=2):
    """A line of the last table: the median, or the worst value, against its limit."""
    value = (max(values) if most is not None else min(values)) if worst else statistics.median(values)
    ok = (most is None or value <= most) and (least is None or value >= least)
    limit = f"at most {most}" if most is not None else f"at least {least}" if least is not None else ""
    results.append([what, spread(values, digits) + unit, limit + (" (worst)" if worst else ""), ("ok" if ok else "MISSED") if limit else ""])
    if not ok:
        failed.append(what)


def built(*target):
    """Builds a program that measures; answers where it is."""
    done = subprocess.run(["cargo", "build", "--release", "-p", "lakewright-node", *target, "--message-format=json-render-diagnostics"],
                          cwd=ROOT, check=True, stdout=subprocess.PIPE)
    return [m["executable"] for m in map(json.loads, done.stdout.splitlines()) if m.get("executable")][-1]


def records(a):
    """The input, in files of keys of their own, so that their order does not count; and the truth of all of them."""
    each, files, truth = a.records // FILES, [], {"outcomes": {}}
    for i in range(FILES):
        path, one = generated(a.dir / "cluster" / f"{i:02}", f"{i:02}", each, [*MIX, "--seed", str(i + 1), "--start-id", str(i * each)])
        files.append(path)
        for k in ("lines", "live", "warned"):
            truth[k] = truth.get(k, 0) + one[k]
        for k, n in one["outcomes"].items():
            truth["outcomes"][k] = truth["outcomes"].get(k, 0) + n
    return files, truth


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


def take_in(cluster, files):
    """A run over these files: what it cost all nodes together, and what it counted."""
    for i, path in enumerate(files):
        (cluster.source / f"{i:02}.ndjson").hardlink_to(path)
        warm(path)
    settle_disk()
    cpu = lambda: sum(cpu_seconds(n.process.pid) for n in cluster.nodes)
    before, begun = cpu(), time.perf_counter()
    got = sealed(cluster.nodes[0].cli("run", "start", "--tenant", "acme", "opps", "--follow", timeout=600).stdout)
    return {"cpu": cpu() - before, "seconds": time.perf_counter() - begun, **got}


def ingest(a):
    say(f"ingest: {a.records:,} records in {SHARDS} shards, {a.runs} alternating runs of one node and of three")
    files, truth = records(a)
    runs = {1: [], 3: []}
    for i in range(a.runs):
        for size, done in runs.items():
            with Fresh(a, size) as cluster:
                cluster.setup(shards=SHARDS)
                got = take_in(cluster, files)
                got.update(read_back(cluster.nodes[-1]), parcels=cluster.parcels())
            compare(f"a cluster of {size}", got, truth)
            done.append(got)
        say(f"  run {i + 1}: " + ", ".join(f"{n} nodes {r[-1]['seconds']:.2f} s and {r[-1]['cpu']:.2f} s of CPU" for n, r in runs.items())
            + f"; batches between them: {runs[3][-1]['parcels']}")
    for size, done in runs.items():
        judge(f"ingest, CPU us a record, nodes: {size}", [r["cpu"] / truth["lines"] * 1e6 for r in done], digits=1)
        judge(f"ingest, records/s, nodes: {size}", [truth["lines"] / r["seconds"] for r in done], digits=0)
    judge("ingest, CPU a record, three nodes : one", [three["cpu"] / one["cpu"] for one, three in zip(runs[1], runs[3])], most=1.25)


def batches(cluster, path):
    """Rows of the cluster's Silver table, with the four columns that travel beside them, in batches of a fetch's size; answers their bytes."""
    import pyarrow as pa
    import pyarrow.parquet as pq
    found = sorted((cluster.lake / "silver").glob("*/entity=partner_central_opportunity/year=*/*/*.parquet"))
    rows = pa.concat_tables([pq.read_table(f, partitioning=None) for f in found]).combine_chunks()
    digests = lambda: pa.array([os.urandom(16) for _ in range(len(rows))], pa.binary(16))
    beside = {"keys": digests(), "versions": pa.array(range(len(rows)), pa.int64()), "operations": pa.array([0] * len(rows), pa.int8()), "hashes": digests()}
    for name, column in beside.items():
        rows = rows.append_column(f"_exchange_{name}", column)
    # Copied, so that no batch holds more than its own rows.
    cut = [rows.take(list(range(i, min(i + BATCH_ROWS, len(rows))))).combine_chunks().to_batches()[0] for i in range(0, len(rows), BATCH_ROWS)]
    with pa.ipc.new_file(path, rows.schema) as out:
        for batch in cut:
            out.write_batch(batch)
    return sum(b.nbytes for b in cut)


def exchange(a):
    say(f"exchange: {a.gigabytes:g} GB of batches to another process, {a.runs} alternating runs with pyarrow's DoPut")
    peer = built("--bench", "peer")
    files, _ = records(a)
    with Fresh(a, 1) as cluster:
        cluster.setup(shards=SHARDS)
        take_in(cluster, files[:FILES // 4])
        node, path = cluster.nodes[0], cluster.dir / "batches.arrow"
        size = batches(cluster, path)
        rounds = max(1, round(a.gigabytes * 1e9 / size))
        silver = node.sql("SELECT table_id FROM system.tables WHERE schema = 'silver' AND name = 'partner_central_opportunity'")[0][0]
        tenant = node.sql("SELECT tenant_id FROM system.tenants")[0][0]
        put_job = [sys.executable, pathlib.Path(__file__).with_name("put_job.py")]
        ours = [peer, "exchange", cluster.addresses[1], node.data / "cluster.key", tenant, silver, path, rounds]
        server = subprocess.Popen([*put_job, "serve"], stdout=subprocess.PIPE, text=True)
        try:
            theirs = [*put_job, "put", server.stdout.readline().strip(), path, rounds]
            took = []
            for i in range(a.runs + 1):
                pair = [json.loads(subprocess.run([str(c) for c in command], check=True, stdout=subprocess.PIPE).stdout)["seconds"] for command in (ours, theirs)]
                # The first time buffers grow and connections find their pace, here and there.
                if i:
                    took.append(pair)
        finally:
            server.kill()
            server.wait()
    rate = lambda seconds: size * rounds / seconds / 1e6
    judge("exchange, MB/s, Lakewright", [rate(one) for one, _ in took], digits=0)
    judge("exchange, MB/s, pyarrow DoPut", [rate(other) for _, other in took], digits=0)
    judge("exchange, throughput, Lakewright : DoPut", [other / one for one, other in took], least=0.7)


def commits(a):
    say(f"commits: {a.runs} alternating runs of 2 s with one node and three, 1 and 64 at once")
    peer = built("--bench", "peer")
    seen = {(size, at_once): [] for size in (1, 3) for at_once in (1, 64)}
    with Fresh(a, 1) as one, Fresh(a, 3) as three:
        clusters = {1: one, 3: three}
        tenants = {size: c.nodes[0].json("tenant", "create", "acme")["id"] for size, c in clusters.items()}
        for _ in range(a.runs):
            for (size, at_once), runs in seen.items():
                leader = clusters[size].leader()
                command = [peer, "commits", clusters[size].addresses[leader.id], leader.data / "cluster.key", tenants[size], at_once, 2]
                runs.append(json.loads(subprocess.run([str(c) for c in command], check=True, stdout=subprocess.PIPE).stdout))
    rates = {}
    for (size, at_once), runs in seen.items():
        rates[size, at_once] = [len(r["ms"]) / r["seconds"] for r in runs]
        judge(f"commits/s, nodes: {size}, at once: {at_once}", rates[size, at_once], digits=0)
        judge("  latency p50", [statistics.median(r["ms"]) for r in runs], " ms", digits=1)
        judge("  latency p99", [p99(r["ms"]) for r in runs], " ms", digits=1)
    judge("commits/s, three nodes : one, at once: 64", [b / a for a, b in zip(rates[1, 64], rates[3, 64])])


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


def placement(a):
    say(f"placement: 100,000 shards and buckets on 1,000 nodes, {a.runs} times")
    program = built("-p", "lakewright-actors", "--example", "placement")
    seen = {}
    for _ in range(a.runs):
        done = subprocess.run([program], stdout=subprocess.PIPE, text=True)
        for what, ms in re.findall(r"(.*): \d+ units got a node in (\d+) ms", done.stdout):
            seen.setdefault(what, []).append(int(ms) / 1e3)
        if done.returncode:
            failed.append("placement")
    for what, seconds in seen.items():
        judge(f"placement, s, {what}", seconds, most=1, worst=True)


def main():
    jobs = {"placement": placement, "ingest": ingest, "exchange": exchange, "commits": commits, "barrier": barrier, "failover": failover}
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("what", nargs="*", choices=[[], *jobs])
    ap.add_argument("--records", type=int, default=200_000)
    ap.add_argument("--runs", type=int, default=5)
    ap.add_argument("--kills", type=int, default=20)
    ap.add_argument("--gigabytes", type=float, default=2)
    ap.add_argument("--dir", type=pathlib.Path, default=ROOT / "bench-data", help="inputs (kept) and outputs (removed)")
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

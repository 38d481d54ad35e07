#!/usr/bin/env python3
"""Measures Lakewright's release build on this machine, and DuckDB doing the same work beside it.

  bench.py [throughput] [memory] [idle] [flight]     all of them by default

throughput  200,000 records of 2.3 KB (5% re-delivered, 20% newer versions, late ones, deletes, re-inserts, 1% invalid), 5
            alternating runs of both sides; counts are compared with the generator's truth before a ratio is printed (limit: twice
            DuckDB's throughput)
memory      peak resident memory of the node over 1,000,000 such records (limit 512 MiB)
flight      Flight SQL in turns with Sail's server on the same data, answers compared (limit: as fast in each): fetch of 10,000,000
            rows, an aggregate over 1M rows, point look-ups at 1 and 8 clients; and SELECT 1 (limit: 1.25 times Sail's time)
idle        memory and CPU of a node with a tenant and a connector and nothing to do, over 30 s (limits 150 MiB, 1%)
"""
import argparse, json, pathlib, shutil, statistics, subprocess, sys, time

from flight_job import flight_job, need_sail
from lakewright import ROOT, Lakewright, lake
from measure import child, cpu_seconds, directory_bytes, memory_mib, quiet, say, settle_disk, spread, table, warm, written_bytes

MIX = ["--dup", "0.05", "--upd", "0.20", "--bad", "0.01", "--late", "0.02", "--delete", "0.03", "--reinsert", "0.015"]
OUTCOMES = ["inserted", "updated", "deleted", "unchanged", "stale", "rejected", "flagged"]
LEAST = 2  # times DuckDB's throughput
failed = []


def generated(folder, name, lines, options):
    """A generated file in a folder of its own, made once; answers it and its truth."""
    folder.mkdir(parents=True, exist_ok=True)
    path, truth = folder / "opps.ndjson", folder.parent / f"{name}.truth.json"
    wanted = [str(lines), *options]
    if truth.exists():
        kept = json.loads(truth.read_text())
        if kept["options"] == wanted and path.exists() and path.stat().st_size == kept["bytes"]:
            return path, kept
    say(f"generating {lines:,} records into {path} ({lines / 8000:.0f} s)")
    done = subprocess.run([sys.executable, ROOT / "tests/tools/gen_opportunities.py", "-n", str(lines), "-o", path, *options], check=True, capture_output=True)
    kept = {**json.loads(done.stdout), "options": wanted}
    truth.write_text(json.dumps(kept))
    return path, kept


def compare(side, got, truth):
    """Every number of a side against the generator's truth: a wrong answer has no speed."""
    expected = {"read": truth["lines"], "bronze_rows": truth["lines"], "quality_rows": truth["lines"], "dead_rows": truth["outcomes"]["rejected"],
                "live": truth["live"], "keys": truth["live"], "changes_net": truth["live"], "warned": truth["warned"], **{k: truth["outcomes"][k] for k in OUTCOMES}}
    wrong = {k: (got[k], v) for k, v in expected.items() if got[k] != v}
    if wrong:
        sys.exit(f"bench: {side} is wrong (got, truth): {wrong}")


def limit(what, value, most, unit):
    ok = value <= most
    say(f"  {what}: {value:.2f} {unit}, limit {most} {unit}: {'ok' if ok else 'TOO MUCH'}")
    if not ok:
        failed.append(what)


def throughput(a):
    say(f"throughput: {a.records:,} records, {a.runs} alternating runs (about {a.runs * a.records / 10000:.0f} s)")
    source, truth = generated(a.dir / "throughput", "throughput", a.records, MIX)
    ours, theirs = [], []
    for i in range(a.runs):
        warm(source)
        settle_disk()
        node = Lakewright(a.dir / "node", source.parent, a.binary)
        got = node.run()
        got.update(node.read_back())
        node.close()
        compare("lakewright", got, truth)
        ours.append(got)
        out = a.dir / "duckdb"
        shutil.rmtree(out, ignore_errors=True)
        warm(source)
        settle_disk()
        got = child([sys.executable, pathlib.Path(__file__).with_name("duckdb_job.py"), source, out])
        got["written"] = directory_bytes(out)
        shutil.rmtree(out)
        compare("duckdb", got, truth)
        if got["revenue"] != ours[-1]["revenue"]:
            sys.exit(f"bench: the sums of revenue differ: lakewright {ours[-1]['revenue']}, duckdb {got['revenue']}")
        theirs.append(got)
        say(f"  run {i + 1}: lakewright {ours[-1]['seconds']:.2f} s, duckdb {got['seconds']:.2f} s")
    n, mb = truth["lines"], truth["bytes"] / 1e6
    rows = []
    for name, per, digits in [("wall, s", lambda r: r["seconds"], 2), ("records/s", lambda r: n / r["seconds"], 0), ("input, MB/s", lambda r: mb / r["seconds"], 1),
                              ("CPU, us/record", lambda r: r["cpu"] / n * 1e6, 1), ("peak memory, MiB", lambda r: r["peak_mib"], 0),
                              ("written, MB", lambda r: r["written"] / 1e6, 0)]:
        rows.append([name, spread([per(r) for r in ours], digits), spread([per(r) for r in theirs], digits)])
    say()
    table(["median (least-most)", "lakewright", "duckdb"], rows)
    ratios = [d["seconds"] / l["seconds"] for l, d in zip(ours, theirs)]
    ratio = statistics.median(d["seconds"] for d in theirs) / statistics.median(l["seconds"] for l in ours)
    cpu = statistics.median(d["cpu"] for d in theirs) / statistics.median(l["cpu"] for l in ours)
    say("\n  counts of both sides equal the generator's truth in every run")
    say(f"  throughput, lakewright : duckdb = {ratio:.2f} (pairs {min(ratios):.2f}-{max(ratios):.2f}); at least {LEAST}, aim 3.5: {'ok' if ratio >= LEAST else 'TOO SLOW'}")
    say(f"  CPU per record, duckdb : lakewright = {cpu:.2f}")
    if ratio < LEAST:
        failed.append("throughput")
    limit("peak memory", max(r["peak_mib"] for r in ours), 512, "MiB")


def memory(a):
    say(f"memory: {a.rows:,} records of the same mix (2.3 GB a million; generating takes 2 minutes once)")
    source, truth = generated(a.dir / "million", "million", a.rows, MIX)
    settle_disk()
    node = Lakewright(a.dir / "node-million", source.parent, a.binary)
    try:
        got = node.run()
        got.update(node.read_back())
        compare("lakewright", got, truth)
        say(f"  {got['seconds']:.1f} s, {a.rows / got['seconds']:,.0f} records/s, {got['cpu'] / a.rows * 1e6:.1f} CPU us/record")
        limit("peak memory", got["peak_mib"], 512, "MiB")
        built_index = lambda: node.node.sql("SELECT 1 FROM system.files WHERE schema = 'platinum' AND \"table\" = 'opportunity_text'")
        lake.wait_until("the search index is built", built_index, 900)
        say(f"  until the search index is built, beside compaction and marts: {memory_mib(node.pid, 'VmHWM'):.0f} MiB")
    finally:
        node.close()


def idle(a):
    say("idle: a node with a tenant, a pack and a connector, 30 s")
    empty = a.dir / "empty"
    empty.mkdir(parents=True, exist_ok=True)
    node = Lakewright(a.dir / "node-idle", empty, a.binary)
    try:
        quiet(lambda: written_bytes(node.pid), 3)
        before = cpu_seconds(node.pid)
        time.sleep(30)
        limit("CPU", (cpu_seconds(node.pid) - before) / 30 * 100, 1, "% of a core")
        limit("memory", memory_mib(node.pid, "VmRSS"), 150, "MiB")
    finally:
        node.close()


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("what", nargs="*", choices=[[], "throughput", "memory", "idle", "flight"])
    ap.add_argument("--flight-rows", type=int, default=10_000_000)
    ap.add_argument("--records", type=int, default=200_000)
    ap.add_argument("--runs", type=int, default=5)
    ap.add_argument("--rows", type=int, default=1_000_000, help="of memory")
    ap.add_argument("--dir", type=pathlib.Path, default=ROOT / "bench-data", help="inputs (kept) and outputs (removed)")
    ap.add_argument("--binary", type=pathlib.Path, help="another node binary")
    a = ap.parse_args()
    a.dir = a.dir.resolve()
    what = a.what or ["throughput", "idle", "memory", "flight"]
    if "flight" in what:
        need_sail()  # before minutes of work, not after them
    jobs = {"throughput": throughput, "memory": memory, "idle": idle, "flight": lambda a: flight_job(a, failed)}
    for name in what:
        jobs[name](a)
        say()
    if failed:
        sys.exit(f"bench: beyond its limit: {', '.join(failed)}")


if __name__ == "__main__":
    main()

"""`make demo-cluster`: three nodes on this machine, a connector with many shards, one node killed, and the numbers that prove that
nothing was lost or doubled, then one query on all nodes. Needs Python alone. `--exit` ends it; otherwise it serves on until Ctrl-C."""
import argparse, pathlib, shutil, signal, sys, tempfile, time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "python"))
from cluster import Cluster  # noqa: E402
from lake import Node, generate, wait_until  # noqa: E402

SHARDS = 12


def say(text):
    print(f"\n\033[1m{text}\033[0m" if sys.stdout.isatty() else f"\n{text}", flush=True)


def show(node, *args, token):
    """What a person sees of a command."""
    print(node.cli(*args, token=token, as_json=False).stdout.rstrip(), flush=True)


def number(node, query):
    import json
    done = node.cli("sql", query)
    return int(list(json.loads(done.stdout)[0].values())[0])


def distributed_query(cluster: Cluster, node: Node) -> None:
    """Shows the stages and the result of a query, and how many tasks each node ran."""
    forced = ["sql", "--set", "distributed_queries=always"]
    query = "SELECT lifecycle_stage, count(*) AS opportunities FROM partner_central_opportunity GROUP BY 1 ORDER BY 2 DESC"
    print(f"  lakewright {' '.join(forced)} '{query}'")
    plans = {row["plan_type"]: row["plan"] for row in node.json(*forced, f"EXPLAIN {query}")}
    print("\n".join(line[:110] for line in plans["distributed_plan"].splitlines()))
    show(node, *forced, query, token=cluster.token)
    for member in cluster.nodes:
        tasks = int(sum(cluster.metrics(member, "query_tasks_total").values()))
        print(f"  tasks on node {member.id}: {tasks}")
        if not tasks:
            sys.exit("demo: the query did not run on every node")


def main():
    options = argparse.ArgumentParser()
    options.add_argument("--records", type=int, default=24_000)
    options.add_argument("--exit", action="store_true", help="end when all is shown")
    options = options.parse_args()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    directory = pathlib.Path(tempfile.mkdtemp(prefix="lakewright-cluster-"))
    cluster = Cluster(directory, settings=["ingest.batch_rows=500"])
    try:
        say("1/6 Starting three nodes: the first creates the cluster, and the others join with one-time tokens")
        cluster.start()
        show(cluster.nodes[1], "cluster", "status", token=cluster.admin())

        say(f"2/6 Ingesting the first half of {options.records:,} records from a directory with {SHARDS} shards")
        cluster.setup(shards=SHARDS)
        truths, waiting = [], []
        for i in range(SHARDS):
            path = directory / f"{i:02}.ndjson"
            each = options.records // SHARDS
            truths.append(generate(path, each, seed=i + 1, start_id=i * each, dup=0.05, upd=0.2))
            waiting.append(path)
        lines, live = sum(t["lines"] for t in truths), sum(t["live"] for t in truths)
        for path in waiting[::2]:
            path.rename(cluster.source / path.name)
        one = cluster.nodes[0]
        one.cli("run", "start", "--tenant", "acme", "opps", "--mode", "streaming")
        spread = lambda: [m for m in cluster.status() if m["shards"]]
        wait_until("every node reads some of the shards", lambda: len(spread()) == 3, 30)
        show(cluster.nodes[2], "cluster", "status", token=cluster.admin())

        victim = cluster.nodes[max(spread(), key=lambda m: (m["leader"], m["shards"]))["id"] - 1]
        say(f"3/6 Killing the leader, node {victim.id}, with SIGKILL and adding the remaining records")
        for path in waiting[1::2]:
            path.rename(cluster.source / path.name)
        victim.kill()
        begun = time.monotonic()
        node = cluster.any()
        read = lambda: number(node, "SELECT COUNT(*) FROM bronze.files_opportunity")

        def all_read():
            try:
                return read() == lines
            except AssertionError:
                return False  # there is no leader for a moment
        wait_until("all records are read", all_read, 120)
        print(f"  {time.monotonic() - begun:.1f} s after the kill all {lines:,} records are in Bronze")
        show(node, "cluster", "status", token=cluster.admin())

        say("4/6 Verifying that no record was lost or duplicated")
        wait_until("Silver has all of them", lambda: number(node, "SELECT COUNT(*) FROM partner_central_opportunity") >= live, 60)
        rows = [("records written to the directory", lines), ("records in Bronze", read()),
                ("distinct addresses of them", number(node, "SELECT COUNT(DISTINCT _shard * 1000000000 + _offset) FROM bronze.files_opportunity")),
                ("opportunities that the generator made", live), ("rows in Silver", number(node, "SELECT COUNT(*) FROM partner_central_opportunity")),
                ("distinct opportunities of them", number(node, "SELECT COUNT(DISTINCT pc_opportunity_id) FROM partner_central_opportunity"))]
        for name, n in rows:
            print(f"  {name:40} {n:>9,}")
        if len({n for _, n in rows[:3]}) != 1 or len({n for _, n in rows[3:]}) != 1:
            sys.exit("demo: the numbers do not meet")

        say("5/6 Restarting the killed node")
        victim.start()
        cluster.ready(3)
        wait_until("it reads again", lambda: any(m["id"] == victim.id for m in spread()), 60)
        show(victim, "cluster", "status", token=cluster.admin())

        say("6/6 Running one query on three nodes (forced, because the table is small)")
        distributed_query(cluster, node)
        if not options.exit:
            print(f"\nThe cluster is still running. Flight SQL addresses: {', '.join(n.addresses()['flight'] for n in cluster.nodes)}")
            at = victim.addresses()
            print(f"  export LAKEWRIGHT_SERVER=http://{at['admin']} LAKEWRIGHT_FLIGHT=http://{at['flight']} LAKEWRIGHT_TOKEN={cluster.token}")
            print("Press Ctrl-C to stop it.")
            victim.process.wait()
    except KeyboardInterrupt:
        print()
    finally:
        cluster.close()
        shutil.rmtree(directory, ignore_errors=True)


if __name__ == "__main__":
    main()

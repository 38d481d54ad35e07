"""The real process is killed at every named point and at random instants, over records with
re-deliveries, newer versions, late older ones, deletes, re-inserts and invalid ones, and the lake is
compared with an oracle: nothing lost, nothing doubled, ledgers exact, lineage closed, no named file missing, no vector without a live row.

LAKEWRIGHT_CRASH_RECORDS and LAKEWRIGHT_CRASH_KILLS set the size; the defaults are a seeded sample.
"""
import os, random, shutil, time

from lake import ROOT, Node, cut, generate, wait_until
from oracle import compare, no_orphans, rows

RECORDS = int(os.environ.get("LAKEWRIGHT_CRASH_RECORDS", 6_000))
KILLS = int(os.environ.get("LAKEWRIGHT_CRASH_KILLS", 15))
SEED = int(os.environ.get("LAKEWRIGHT_CRASH_SEED", 1))
POINTS = ["fetch.done", "bronze.file.written", "bronze.commit.before", "bronze.commit.after", "raft.append.before_sync", "raft.append.after_sync",
          "catalog.apply.before", "catalog.apply.after", "silver.files.written", "silver.commit.before", "silver.commit.after",
          "platinum.files.written", "catalog.snapshot.written"]


def with_vectors(pack):
    """The pack for Partner Central, with a model for the texts of opportunities."""
    shutil.copytree(ROOT / "packs" / "aws-partner", pack)
    platinum, table = pack / "platinum.yaml", "    table: partner_central_opportunity\n    text:"
    platinum.write_text(platinum.read_text().replace(table, "    model: meanings\n" + table))
    return pack


def test_nothing_is_lost_or_doubled_when_the_process_is_killed(tmp_path, service):
    r = random.Random(SEED)
    whole, truth_file = tmp_path / "all.ndjson", tmp_path / "truth.ndjson"
    truth = generate(whole, RECORDS, seed=SEED, truth=truth_file, dup=0.05, upd=0.20, bad=0.01, late=0.02, delete=0.03, reinsert=0.015)
    pieces = cut(whole, tmp_path, KILLS)
    node = Node(tmp_path, settings=["catalog.snapshot_entries=100", "ingest.silver_commit_interval=200ms", "ingest.commit_interval=100ms",
                                    "ingest.batch_rows=200", *service.settings])
    node.start()
    node.setup(pack=with_vectors(tmp_path / "pack"))
    kills = {}
    for i, piece in enumerate(pieces):
        # Every point in turn, then random instants; the n-th pass, so that early and late ones are hit.
        point = POINTS[i] if i < len(POINTS) else r.choice(POINTS + ["random"] * len(POINTS))
        node.kill()
        piece.rename(node.source / piece.name)
        once = i < len(POINTS) or point == "catalog.snapshot.written"
        armed = None if point == "random" else f"{point}:{1 if once else r.randint(1, 3)}"
        if node.start(crash_at=armed):
            try:
                node.run(check=False)
            except (AssertionError, OSError, ValueError):
                pass  # the node died while it was asked
            if point == "catalog.snapshot.written":
                propose_until_dead(node)
            elif point == "platinum.files.written" and once:
                wait_until("the node dies as it builds the index", lambda: not node.alive(), 120)
            elif armed is None:
                time.sleep(r.uniform(0, 0.7))  # a random instant is what this waits for
                node.kill()
            else:
                died_or_done(node, 20)
        kills[point] = kills.get(point, 0) + (not node.alive())
        node.kill()
        node.start()
        # A run that was open goes on by itself; else the file is still to be read.
        settle_all(node)
        run = node.run(check=False)
        if run:
            node.settled(run)
        settle_all(node)
    print(f"\n{sum(kills.values())} kills: {kills}")
    assert sum(kills.values()) >= KILLS * 0.6, f"too few of the kills happened: {kills}"
    compare(node, truth, truth_file)
    assert no_orphans(node, "opportunity_text", "partner_central_opportunity") > 0
    took = node.stop()
    assert took < 10, f"SIGTERM took {took:.1f} s"
    node.start()
    compare(node, truth, truth_file)
    node.kill()


def propose_until_dead(node):
    """A snapshot is cut after a number of log entries: proposes until one is, and the node dies of it."""
    admin = (node.data / "admin.token").read_text().strip()
    for i in range(300):
        try:
            node.cli("tenant", "create", f"filler-{node.starts}-{i}", token=admin, check=False)
        except OSError:
            pass
        if not node.alive():
            return


def died_or_done(node, seconds):
    """Until the armed node has died, or there is nothing more that could reach the point."""
    def check():
        if not node.alive():
            return True
        try:
            runs = node.json("run", "list", "--tenant", "acme")
        except AssertionError:
            return not node.alive()
        return all(run["status"] in ("succeeded", "failed", "cancelled") for run in rows(runs, "runs"))
    wait_until("the armed node dies or has nothing to do", check, seconds)


def settle_all(node):
    def check():
        return all(run["status"] in ("succeeded", "failed", "cancelled") for run in rows(node.json("run", "list", "--tenant", "acme"), "runs"))
    wait_until("all runs are over", check, 120)

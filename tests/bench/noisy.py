#!/usr/bin/env python3
"""What a noisy tenant does to its neighbour on the same node.

  noisy.py [--seconds 30] [--binary FILE] [--only floods,queries,marts,listing,stall]

The neighbour asks for a sum over its 2,000 rows again and again, and each second a file with 10 records comes for it: what is measured is
how long an answer takes, and how long until the records are in its table. First it is alone; then the other tenant floods the node with
records, runs heavy queries and a heavy mart, lists a directory of 50,000 files and has a source that stalls. It fails if a median of the
neighbour grows by 20 % or more.
"""
import argparse, json, multiprocessing, os, pathlib, shutil, socket, statistics, sys, threading, time

from lakewright import BINARY, ROOT, lake as lakes
from measure import say, table

LIMIT = 1.2
SUM = "SELECT lifecycle_stage, COUNT(*), SUM(expected_revenue_usd) FROM partner_central_opportunity GROUP BY 1"
HEAVY = ("SELECT COUNT(*), SUM(LENGTH(a.title) * b.n) FROM partner_central_opportunity a "
         "JOIN (SELECT lifecycle_stage, COUNT(*) AS n FROM partner_central_opportunity GROUP BY 1) b ON a.lifecycle_stage <> b.lifecycle_stage "
         "WHERE regexp_replace(a.title, '[aeiou]', '') <> 'x'")


def connector(node, slug, token, directory, **config):
    directory.mkdir(parents=True, exist_ok=True)
    config = {"url": str(directory), "stream": "opportunity", "poll_ms": 200, **config}
    node.cli("pack", "load", str(ROOT / "packs" / "aws-partner"), "--pin", "--tenant", slug, token=token)
    node.cli("connector", "create", "--tenant", slug, "--name", "opps", "--kind", "files", "--config", json.dumps(config), token=token)
    node.cli("run", "start", "--tenant", slug, "opps", "--mode", "streaming", token=token)


class Neighbour:
    def __init__(self, node, token, directory):
        self.node, self.token, self.directory, self.next = node, token, directory, 100_000

    def count(self, cursor):
        cursor.execute("SELECT COUNT(*) FROM partner_central_opportunity")
        return cursor.fetchone()[0]

    def measure(self, seconds):
        """Milliseconds of answers, and until records are there."""
        answers, arrivals, until = [], [], time.monotonic() + seconds
        with self.node.connect(self.token) as c, c.cursor() as cursor:
            while time.monotonic() < until:
                before = self.count(cursor)
                lakes.generate(self.directory / ".next", 10, seed=self.next, start_id=self.next, dup=0, upd=0, bad=0, late=0, delete=0, reinsert=0)
                self.next += 10
                begun = time.perf_counter()
                (self.directory / ".next").rename(self.directory / f"{self.next}.ndjson")
                while self.count(cursor) < before + 10:
                    asked = time.perf_counter()
                    cursor.execute(SUM)
                    cursor.fetchall()
                    answers.append((time.perf_counter() - asked) * 1e3)
                    if asked - begun > 60:
                        sys.exit("bench: the neighbour's records did not come within a minute")
                arrivals.append((time.perf_counter() - begun) * 1e3)
        return {"answer, ms": answers, "arrival, ms": arrivals}


def noise(node, token, directory, begun, over, kinds, answered):
    """Disturbs from `begun` until `over`. What its clients compute is not the node's doing: they leave the machine to it."""
    os.nice(19)
    begun.wait()

    def floods():
        i = 0
        whole = (directory.parent / "flood.ndjson").read_bytes()
        while not over.is_set():
            (directory / ".next").write_bytes(whole)
            (directory / ".next").rename(directory / f"flood{i}.ndjson")
            i += 1
            over.wait(1)

    def queries():
        while not over.is_set():
            try:
                node.sql(HEAVY, token)
                with answered:
                    answered.value += 1
            except Exception as e:  # noqa: BLE001 - refused for its budget: as good
                if over.wait(0.1):
                    return
                del e

    def listing():
        while not over.is_set():
            node.cli("connector", "discover", "--tenant", "noisy", "many", token=token, check=False)

    def marts():
        while not over.is_set():
            node.cli("mart", "rebuild", "--tenant", "noisy", "pipeline_mart", token=token, check=False)

    def stall():
        # It takes calls and answers none.
        with socket.create_server(("127.0.0.1", 0)) as silent:
            config = json.dumps({"url": f"http://127.0.0.1:{silent.getsockname()[1]}/sitemap.xml"})
            for name in ("silent1", "silent2", "silent3"):
                node.cli("connector", "create", "--tenant", "noisy", "--name", name, "--kind", "sitemap", "--config", config, token=token)
                node.cli("run", "start", "--tenant", "noisy", name, "--mode", "streaming", token=token)
            over.wait()
    threads = {"floods": [floods], "queries": [queries] * 3, "marts": [marts], "listing": [listing], "stall": [stall]}
    started = [threading.Thread(target=t, daemon=True) for kind in kinds for t in threads.get(kind, [])]
    for t in started:
        t.start()
    for t in started:
        t.join()


def main():
    ap = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    ap.add_argument("--seconds", type=float, default=30)
    ap.add_argument("--binary", type=pathlib.Path, default=BINARY)
    ap.add_argument("--rows", type=int, default=100_000, help="of the noisy tenant")
    ap.add_argument("--only", default="floods,queries,marts,listing,stall")
    ap.add_argument("--dir", type=pathlib.Path, default=ROOT / "bench-data")
    a = ap.parse_args()
    folder = a.dir.resolve() / "noisy"
    shutil.rmtree(folder, ignore_errors=True)
    node = lakes.Node(folder, binary=a.binary, settings=["ingest.commit_interval=100ms", "ingest.silver_commit_interval=200ms"])
    begun, over, answered = multiprocessing.Event(), multiprocessing.Event(), multiprocessing.Value("i")
    try:
        node.start()
        tokens = {slug: node.tenant(slug) for slug in ("quiet", "noisy")}
        quiet, noisy = folder / "source" / "quiet", folder / "source" / "noisy"
        quiet.mkdir(parents=True)
        noisy.mkdir(parents=True)
        # Begun before this process has a connection: no driver lives on in a copy of it.
        noises = multiprocessing.Process(target=noise, args=(node, tokens["noisy"], noisy, begun, over, a.only.split(","), answered), daemon=True)
        noises.start()
        lakes.generate(quiet / "base.ndjson", 2_000, seed=1)
        lakes.generate(noisy / "base.ndjson", a.rows, seed=2)
        lakes.generate(noisy.parent / "flood.ndjson", 5_000, seed=3)
        many = folder / "source" / "many"
        many.mkdir()
        for i in range(50_000):
            (many / f"{i}.ndjson").touch()
        for slug, directory in (("quiet", quiet), ("noisy", noisy)):
            connector(node, slug, tokens[slug], directory)
        config = json.dumps({"url": str(many), "stream": "opportunity"})
        node.cli("connector", "create", "--tenant", "noisy", "--name", "many", "--kind", "files", "--config", config, token=tokens["noisy"])
        for slug, rows in (("quiet", 1_000), ("noisy", a.rows / 2)):
            lakes.wait_until(f"{slug} has its rows", lambda: node.sql("SELECT COUNT(*) FROM partner_central_opportunity", tokens[slug])[0][0] > rows, 300)
        neighbour = Neighbour(node, tokens["quiet"], quiet)
        neighbour.measure(5)
        alone = neighbour.measure(a.seconds)
        begun.set()
        time.sleep(2)
        beside = neighbour.measure(a.seconds)
    finally:
        over.set()
        node.kill()
    lines, wrong = [], False
    for what in alone:
        before, after = statistics.median(alone[what]), statistics.median(beside[what])
        wrong |= after >= LIMIT * before
        lines.append([what, len(alone[what]), f"{before:.1f}", len(beside[what]), f"{after:.1f}", f"{after / before:.2f}"])
    say()
    say(f"heavy queries answered meanwhile: {answered.value}")
    table(["medians of the neighbour", "n", "alone", "n", "beside the noisy one", f"ratio, limit {LIMIT}"], lines)
    shutil.rmtree(folder, ignore_errors=True)
    if wrong:
        sys.exit("bench: the noisy tenant disturbs its neighbour")


if __name__ == "__main__":
    main()

"""What a noisy tenant does. Each noise is a generator, which yields behind each of its rounds."""

import collections
import itertools
import json
import os
import pathlib
import socket
import tempfile
import threading
import time

from lakewright import lake

# isort: split
from partner import Standin
from partner_central_test import connect
from search_test import pdf

HEAVY = """SELECT COUNT(*), SUM(LENGTH(a.project_title) * b.n) FROM partner_central_opportunity a
    JOIN (SELECT lifecycle_stage, COUNT(*) AS n FROM partner_central_opportunity GROUP BY 1) b
    ON a.lifecycle_stage <> b.lifecycle_stage
    WHERE regexp_replace(a.project_title, '[aeiou]', '') <> 'x'"""


def create(node, name, kind, token=None, **config):
    flags = ["--name", name, "--kind", kind, "--config", json.dumps(config)]
    node.cli("connector", "create", *flags, token=token)


def prepare(node, token):
    """What takes long to make."""
    lake.generate(node.dir / "flood.ndjson", 5_000, seed=3)
    (many := node.source / "many").mkdir()
    for number in range(50_000):
        (many / f"{number}.ndjson").touch()
    create(node, "many", "files", token, url=str(many), stream="opportunity")
    node.cli("pack", "load", "documents", "--pin", token=token)


def end(node, token):
    """Sources would go on stalling and panicking by themselves."""
    for connector in node.json("connector", "list", token=token):
        if connector["name"] not in ("opps", "many"):
            node.cli("connector", "delete", connector["name"], "--yes", token=token)


def drop(directory, name, content):
    (directory / f".{name}").write_bytes(content)
    (directory / f".{name}").rename(directory / name)


def floods(node, directory):
    """5,000 records a second."""
    records = (node.dir / "flood.ndjson").read_bytes()
    while True:
        drop(directory, f"flood{time.time_ns()}.ndjson", records)
        time.sleep(1)
        yield


def queries(node, _):
    with node.connect() as connection, connection.cursor() as cursor:
        while True:
            cursor.execute(HEAVY)
            yield cursor.fetchall()


def marts(node, _):
    while True:
        yield node.cli("mart", "rebuild", "pipeline_mart", timeout=600)


def listing(node, _):
    while True:
        yield node.cli("connector", "discover", "many", timeout=600)


def stall(node, _):
    """Three sources take calls and answer none."""
    with socket.create_server(("127.0.0.1", 0)) as silent:
        url, calls = f"http://127.0.0.1:{silent.getsockname()[1]}/sitemap.xml", []
        for name in ("silent1", "silent2", "silent3"):
            create(node, name, "sitemap", url=url)
            node.cli("run", "start", name, "--mode", "streaming")
        while True:
            yield calls.append(silent.accept())


def panics(node, _):
    """Documents that name a font which they lack: the parser of PDF panics at each."""
    directory = pathlib.Path(tempfile.mkdtemp(dir=node.source))
    create(node, "pdfs", "files", url=str(directory), stream="documents", format="document")
    node.cli("run", "start", "pdfs", "--mode", "streaming")
    broken = pdf("Hello").replace("BT /F1", "BT /F2").encode()
    for number in itertools.count():
        drop(directory, f"{number}.pdf", broken)
        time.sleep(0.1)
        if b"bad_document" in (node.dir / "node.log").read_bytes()[-20_000:]:
            yield


def quota(node, _):
    """A connector uses up the calls of its day at Partner Central."""
    with Standin(generate=60, reads_per_second=0) as source:
        connect(node, source, slug="noisy", reads_per_day=20)
        run = lake.run_id(node.cli("run", "start", "pc").stdout)
        while True:
            time.sleep(2)
            if "calls per 24 hours" in (node.get_run(run, "noisy")["waits_for"] or ""):
                yield


KINDS = {
    "floods": [floods],
    "queries": [queries] * 3,
    **{noise.__name__: [noise] for noise in (marts, listing, stall, panics, quota)},
}


def make(tenant, kinds, begun, over, done):
    """Disturbs until `over`, and tells `done` how many rounds each noise made."""
    # What its clients compute is not the node's doing.
    os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
    folder, binary, token, directory = tenant
    node, rounds = lake.Node(folder, binary=binary), collections.Counter(dict.fromkeys(kinds, 0))
    node.token, broken = token, set()

    def run(kind, noise):
        try:
            for _ in noise(node, directory):
                if over.is_set():
                    return
                rounds[kind] += 1
        except Exception:
            if not over.is_set():
                broken.add(kind)
                raise

    threads = [
        threading.Thread(target=run, args=(kind, noise), daemon=True)
        for kind in kinds
        for noise in KINDS[kind]
    ]
    for thread in threads:
        thread.start()
    begun.set()
    over.wait()
    # The stand-in ends with its noise.
    for thread in threads:
        thread.join(3)
    done.put({kind: 0 if kind in broken else count for kind, count in rounds.items()})

"""What every source does alike. A new one joins sources.py or api_sources.py."""

import contextlib
import json
import os
import random
import threading
from concurrent.futures import ThreadPoolExecutor

import pyarrow as pa
import pyarrow.flight as flight
import pytest
import sources
from api_sources import ASKED
from lake import Node, clock, run_id, wait_until
from oracle import sound

ALL = [*sources.HANDED, *ASKED]
# The soak kills each source by itself, so often, and gives each a wrong clock. Without it there are
# samples of both.
SOAK = int(os.environ.get("LAKEWRIGHT_SOURCE_KILLS", "0"))
PACK = """
pack: events
entities:
  - name: Event
    table: event
    streams: [{0.stream}]
    key: {{path: {0.key}}}
    operation: {{path: {0.n}, delete: ["-1"]}}
    fields:
      - {{name: id, type: string, from: {0.id}}}
      - {{name: n, type: int64, from: {0.n}}}
"""
VERSION = "    version: {path: $.version, type: int64}\n"


def start(directory, ahead=0):
    (tap := directory / "tap-lines").write_text(sources.TAP)
    tap.chmod(0o755)
    quick = ["ingest.commit_interval=100ms", "ingest.silver_commit_interval=200ms"]
    node = Node(directory, settings=[f"sources.taps={tap}", *quick])
    node.env = clock(ahead) if ahead else {}
    node.start()
    return node


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    node = start(tmp_path_factory.mktemp("conformance"))
    yield node
    node.kill()


@pytest.fixture(scope="module", params=[3_600, -3_600] if SOAK else [3_600])
def skewed(request, tmp_path_factory):
    node = start(tmp_path_factory.mktemp("skewed"), ahead=request.param)
    yield node
    node.kill()


class Tenant:
    """Reads a source of its own, and knows what was sent there."""

    def __init__(self, kind, node, request):
        self.node, self.source = node, kind(node, request.getfixturevalue)
        # The number of keys and of records sent, and the rows that should result.
        self.sent, self.records, self.rows = 0, 0, {}
        request.addfinalizer(self.source.held.close)
        (pack := node.dir / f"pack-{self.source.name}").mkdir()
        (pack / "entities.yaml").write_text(
            PACK.format(kind) + ("" if kind.is_ordered else VERSION)
        )
        self.cli("pack", "load", str(pack), "--pin")
        self.create("events")

    def cli(self, *args, **how):
        return self.node.cli(*args, token=self.source.token, **how)

    def create(self, name, check=True, **other):
        config = json.dumps({**self.source.config, **other})
        flags = ["--name", name, "--kind", self.source.kind, "--config", config]
        return self.cli("connector", "create", *flags, check=check)

    def start(self, *flags):
        return self.cli("run", "start", "events", "--stream", self.source.stream, *flags).stdout

    def end(self):
        self.cli("connector", "delete", "events", "--yes")

    def send(self, count, first=None):
        first = self.sent if first is None else first
        self.write([(f"k{n}", n) for n in range(first, first + count)])
        self.sent = max(self.sent, first + count)

    def write(self, changes):
        numbered = enumerate(changes, self.records)
        self.source.send(
            [json.dumps({"id": key, "n": n, "version": v}) for v, (key, n) in numbered]
        )
        self.records += len(changes)
        self.rows = {
            key: n for key, n in (self.rows | dict(changes)).items() if n != sources.DELETED
        }

    def edit(self):
        """Changes a recent key. No later edit hides the loss of an update or a re-insert."""
        last, before = f"k{self.sent - 1}", f"k{self.sent - 2}"
        steps = [
            [(last, 1_000_000 + self.sent)],
            [(last, sources.DELETED)],
            [(last, sources.DELETED)],
            [(before, self.sent - 2)],
            [(last, sources.DELETED), (last, 2_000_000 + self.sent)],
        ]
        self.write(steps[self.sent % len(steps)])

    def read(self):
        """A batch run; answers how many records it has read."""
        run = json.loads(self.start("--follow"))
        run = run[0] if isinstance(run, list) else run
        assert run["status"] == "succeeded", run
        return run["read"]

    def follow(self):
        return run_id(self.start("--mode", "streaming"))

    def begin(self, count):
        """A streaming run, and records that come while it starts."""
        if not self.source.copies_first:
            run = self.follow()
            self.send(count)
            return run
        self.send(count)
        run = self.follow()
        self.catch_up()
        return run

    def sql(self, query):
        return self.node.sql(query, self.source.token)

    def has_all(self):
        return self.sql("SELECT id, n FROM event ORDER BY id") == sorted(self.rows.items())

    def catch_up(self):
        wait_until(f"{self.source.kind} has brought {self.sent} records", self.has_all, 120)

    def stored(self):
        name = f"{self.source.kind}_{self.source.stream}".replace("-", "_")
        prefix = self.source.kind.replace("-", "_")
        name = self.source.stream if self.source.stream.startswith(prefix) else name
        return self.sql(f"SELECT count(*) FROM bronze.{name}")[0][0]


def each(has=None):
    kinds = [k for k in [*ALL, sources.KinesisOfMinistack] if has is None or hasattr(k, has)]
    return pytest.mark.parametrize("kind", kinds, ids=lambda kind: kind.__name__)


@each()
def test_each_run_goes_on_behind_the_one_before(kind, node, request):
    tenant = Tenant(kind, node, request)
    assert tenant.read() == 0, "an empty source"
    for count in (1, 1, 40):
        tenant.send(count)
        read = tenant.read()
        # A queue may give a message twice, and a site is read whole.
        assert tenant.has_all() and (read == count or kind.kind in ("sqs", "sitemap"))


@each()
def test_a_streaming_run_passes_poison_doubles_and_a_cancellation(kind, node, request):
    tenant = Tenant(kind, node, request)
    run = tenant.begin(5)
    tenant.source.send([kind.poison])
    tenant.catch_up()
    tenant.send(10, first=3)
    tenant.catch_up()
    letters = wait_until(
        "the poison is set aside", lambda: tenant.sql("SELECT detail FROM system.dead_letters")
    )
    # A site, a CRM or Partner Central may give a record again: its poison is set aside again.
    is_repeated = kind.kind in ("sitemap", "salesforce", "hubspot", "partner-central")
    assert len(set(letters) if is_repeated else letters) == 1 and letters[0][0]
    tenant.send(kind.many)
    tenant.cli("run", "cancel", run)
    tenant.send(5)
    tenant.follow()
    tenant.catch_up()
    assert not kind.is_read_once or tenant.stored() == 5 + 1 + 10 + kind.many + 5
    tenant.end()


@each("away")
def test_a_source_that_refuses_for_a_while_is_read_afterwards(kind, node, request):
    tenant = Tenant(kind, node, request)
    tenant.follow()
    tenant.send(5)
    tenant.catch_up()
    with tenant.source.away():
        tenant.send(5)
    tenant.catch_up()
    tenant.end()


@each("refusal")
def test_wrong_credentials_are_told_and_not_shown(kind, node, request):
    tenant = Tenant(kind, node, request)
    done = tenant.create("wrong", check=False, **tenant.source.wrong)
    done = done if done.returncode else tenant.cli("connector", "test", "wrong", check=False)
    output = done.stdout + done.stderr
    assert done.returncode and kind.refusal in output and "another-key" not in output, output


def test_secrets_that_a_new_configuration_lacks_stay_unless_they_are_dropped(node, request):
    tenant = Tenant(sources.Postgres, node, request)
    config = json.dumps({"url": tenant.source.config["url"]})
    tenant.cli("connector", "update", "events", "--config", config)
    tenant.cli("connector", "test", "events")
    tenant.cli("connector", "update", "events", "--config", config, "--drop-secrets")
    tested = tenant.cli("connector", "test", "events", check=False)
    assert tested.returncode and "password" in tested.stdout + tested.stderr


@pytest.mark.parametrize("kind", ALL if SOAK else ASKED[:4], ids=lambda kind: kind.kind)
def test_a_clock_that_is_an_hour_wrong_loses_nothing(kind, skewed, request):
    tenant = Tenant(kind, skewed, request)
    if kind.minds_clocks:
        output = tenant.cli("connector", "test", "events", check=False).stdout
        assert "this machine's clock is wrong" in output, output
        return
    for _ in range(2):
        run = tenant.follow()
        for _ in range(2):
            tenant.send(2)
            tenant.catch_up()
        tenant.cli("run", "cancel", run)
    tenant.end()


class Putter:
    """Appends ten rows a call by Flight. Of a call without an answer it is unknown what became."""

    kind = "flight"

    def __init__(self, node):
        self.node, self.token, self.calls, self.acknowledged = node, node.tenant("flight"), 0, set()
        self.before_last_kill = set()

    def put(self):
        self.calls += 1
        rows = pa.table({"call": [self.calls] * 10})
        options = flight.FlightCallOptions(
            60, headers=[(b"authorization", f"Bearer {self.token}".encode())]
        )
        with contextlib.suppress(OSError, ValueError, pa.ArrowException):
            with flight.connect("grpc://" + self.node.addresses()["flight"]) as client:
                writer, _ = client.do_put(
                    flight.FlightDescriptor.for_path("silver", "put"), rows.schema, options
                )
                writer.write_table(rows)
                writer.close()
                self.acknowledged.add(self.calls)
                return True

    def check(self):
        assert self.before_last_kill, "no call between the kills was acknowledged"
        wait_until("a last call is acknowledged", self.put, 120)
        counts = dict(self.node.sql('SELECT "call", count(*) FROM put GROUP BY 1', self.token))
        assert self.acknowledged <= counts.keys() and set(counts.values()) == {10}, counts


def killed():
    kinds = [*sources.HANDED, Putter]
    groups = [[kind] for kind in [*kinds, *ASKED]] if SOAK else [kinds]
    return pytest.mark.parametrize("kinds", groups, ids=lambda g: "+".join(k.kind for k in g))


@killed()
def test_no_record_is_lost_or_doubled_by_kills(kinds, tmp_path, request):
    node, is_over, dice = start(tmp_path), threading.Event(), random.Random(24)
    points = ["fetch.done", "bronze.file.written", "bronze.commit.before", "bronze.commit.after"]
    kills = SOAK or 3

    def write(tenant):
        while not is_over.wait(tenant.source.pause):
            tenant.send(1)
            tenant.edit()
            if hasattr(tenant.source, "reshard") and tenant.sent % 20 == 5 and tenant.sent < 500:
                tenant.source.reshard()

    def put(putter):
        while not is_over.wait(0.3):
            putter.put()

    try:
        tenants = [Tenant(kind, node, request) for kind in kinds if kind is not Putter]
        putters = [Putter(node) for kind in kinds if kind is Putter]
        runs = [tenant.begin(1) for tenant in tenants]
        for tenant in tenants:
            tenant.catch_up()
        with ThreadPoolExecutor(len(kinds)) as pool:
            writers = [pool.submit(put, putter) for putter in putters]
            writers += [pool.submit(write, tenant) for tenant in tenants]
            try:
                node.kill()
                for _ in range(kills - 1):
                    passed = dice.randint(1, 4) * len(kinds)
                    node.start(crash_at=f"{dice.choice(points)}:{passed}")
                    wait_until("the armed node dies", lambda: not node.alive(), 120)
                if not SOAK:
                    # A few short-lived nodes may all die before they acknowledge a call.
                    node.start()
                    wait_until("a call succeeds", lambda: all(p.acknowledged for p in putters), 120)
                    node.kill()
                    kills += 1
                for putter in putters:
                    putter.before_last_kill = set(putter.acknowledged)
                node.start()
                wait_until("shards split and merge", lambda: all(t.sent > 26 for t in tenants), 120)
            finally:
                is_over.set()
            for writer in writers:
                writer.result()
        for tenant, run in zip(tenants, runs, strict=True):
            tenant.catch_up()
            if tenant.source.is_read_once:
                # The last records may leave the rows as they were.
                wait_until("Bronze is complete", lambda t=tenant: t.stored() >= t.records, 120)
            sent, stored = tenant.records, tenant.stored()
            print(f"{tenant.source.kind}: {kills} kills, {sent} records, {stored} in Bronze")
            assert not tenant.source.is_read_once or stored == sent
            tenant.cli("run", "cancel", run)
            node.token = tenant.source.token
            assert sound(node, ("cancelled",), tenant.source.name)["event"]["rows"] == len(
                tenant.rows
            )
        for putter in putters:
            putter.check()
            print(f"flight: {kills} kills, {len(putter.acknowledged)} calls acknowledged")
    finally:
        node.kill()

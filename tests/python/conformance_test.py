"""What every source that is handed records does alike. A new one joins `ALL` in sources.py."""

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
from lake import Node, run_id, wait_until

KILLS = int(os.environ.get("LAKEWRIGHT_SOURCE_KILLS", "3"))
PACK = """
pack: events
entities:
  - name: Event
    table: event
    streams: [events]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: n, type: int64, from: $.n}
"""


def start(directory):
    (tap := directory / "tap-lines").write_text(sources.TAP)
    tap.chmod(0o755)
    (directory / "pack").mkdir()
    (directory / "pack" / "entities.yaml").write_text(PACK)
    quick = ["ingest.commit_interval=100ms", "ingest.silver_commit_interval=200ms"]
    node = Node(directory, settings=[f"sources.taps={tap}", *quick])
    node.start()
    return node


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    node = start(tmp_path_factory.mktemp("conformance"))
    yield node
    node.kill()


class Tenant:
    """Reads a source of its own, and knows what was sent there."""

    def __init__(self, kind, node, request):
        self.node, self.source = node, kind(node, request.getfixturevalue)
        self.sent = 0
        self.cli("pack", "load", str(node.dir / "pack"), "--pin")
        self.create("events")

    def cli(self, *args, **how):
        return self.node.cli(*args, token=self.source.token, **how)

    def create(self, name, **other):
        config = json.dumps({**self.source.config, **other})
        self.cli(
            "connector", "create", "--name", name, "--kind", self.source.kind, "--config", config
        )

    def send(self, count, first=None):
        first = self.sent if first is None else first
        self.source.send([json.dumps({"id": f"k{n}", "n": n}) for n in range(first, first + count)])
        self.sent = max(self.sent, first + count)

    def read(self):
        """A batch run; answers how many records it has read."""
        run = json.loads(self.cli("run", "start", "events", "--follow").stdout)
        run = run[0] if isinstance(run, list) else run
        assert run["status"] == "succeeded", run
        return run["read"]

    def follow(self):
        return run_id(self.cli("run", "start", "events", "--mode", "streaming").stdout)

    def sql(self, query):
        return self.node.sql(query, self.source.token)

    def has_all(self):
        return self.sql("SELECT id, n FROM event ORDER BY n") == [
            (f"k{n}", n) for n in range(self.sent)
        ]

    def catch_up(self):
        wait_until(f"{self.source.kind} has brought {self.sent} records", self.has_all, 120)

    def stored(self):
        return self.sql(f"SELECT count(*) FROM bronze.{self.source.kind}_events")[0][0]


def each(has=None):
    kinds = [kind for kind in sources.ALL if has is None or hasattr(kind, has)]
    return pytest.mark.parametrize("kind", kinds, ids=lambda kind: kind.kind)


@each()
def test_each_run_goes_on_behind_the_one_before(kind, node, request):
    tenant = Tenant(kind, node, request)
    assert tenant.read() == 0, "an empty source"
    for count in (1, 1, 40):
        tenant.send(count)
        read = tenant.read()
        # A queue may give a message twice.
        assert tenant.has_all() and (read == count or kind is sources.Sqs)


@each()
def test_a_streaming_run_passes_poison_doubles_and_a_cancellation(kind, node, request):
    tenant = Tenant(kind, node, request)
    run = tenant.follow()
    tenant.send(5)
    tenant.source.send([kind.poison])
    tenant.catch_up()
    tenant.send(10, first=3)
    tenant.catch_up()
    letters = wait_until(
        "the poison is set aside", lambda: tenant.sql("SELECT detail FROM system.dead_letters")
    )
    assert len(letters) == 1 and letters[0][0]
    tenant.send(100)
    tenant.cli("run", "cancel", run)
    tenant.send(5)
    tenant.follow()
    tenant.catch_up()
    assert not kind.is_read_once or tenant.stored() == 5 + 1 + 10 + 100 + 5
    tenant.cli("connector", "delete", "events", "--yes")


@each("away")
def test_a_source_that_refuses_for_a_while_is_read_afterwards(kind, node, request):
    tenant = Tenant(kind, node, request)
    tenant.follow()
    tenant.send(5)
    tenant.catch_up()
    with tenant.source.away():
        tenant.send(5)
    tenant.catch_up()
    tenant.cli("connector", "delete", "events", "--yes")


@pytest.mark.parametrize(
    "kind", [sources.Singer, sources.Airbyte, sources.Postgres], ids=lambda kind: kind.kind
)
def test_wrong_credentials_are_told_and_not_shown(kind, node, request):
    tenant = Tenant(kind, node, request)
    tenant.create("wrong", **tenant.source.wrong)
    told = tenant.cli("connector", "test", "wrong", check=False)
    told = told.stdout + told.stderr
    assert "key is not known" in told or "authentication failed" in told, told
    assert "another-key" not in told


class Putter:
    """Appends ten rows a call by Flight. Of a call without an answer it is unknown what became."""

    def __init__(self, node):
        self.node, self.token, self.calls, self.acknowledged = node, node.tenant("flight"), 0, set()

    def put(self):
        self.calls += 1
        rows = pa.table({"call": [self.calls] * 10})
        options = flight.FlightCallOptions(
            60, headers=[(b"authorization", f"Bearer {self.token}".encode())]
        )
        with contextlib.suppress(OSError, ValueError, pa.ArrowException):
            with flight.connect("grpc://" + self.node.addresses()["flight"]) as client:
                writer, _ = client.do_put(
                    flight.FlightDescriptor.for_path("put"), rows.schema, options
                )
                writer.write_table(rows)
                writer.close()
                self.acknowledged.add(self.calls)
                return True

    def check(self):
        wait_until("a last call is acknowledged", self.put, 120)
        found = dict(self.node.sql('SELECT "call", count(*) FROM put GROUP BY 1', self.token))
        assert self.acknowledged <= found.keys() and set(found.values()) == {10}, found


def test_no_record_is_lost_or_doubled_by_kills(tmp_path, request):
    node, is_over, dice = start(tmp_path), threading.Event(), random.Random(24)
    points = ["fetch.done", "bronze.file.written", "bronze.commit.before", "bronze.commit.after"]

    def write(tenant):
        # Few at a time: moto takes long over a queue of thousands.
        while not is_over.wait(0.3):
            tenant.send(1)
            if hasattr(tenant.source, "reshard") and tenant.sent % 20 == 5 and tenant.sent < 500:
                tenant.source.reshard()

    def put():
        while not is_over.wait(0.3):
            putter.put()

    try:
        tenants, putter = [Tenant(kind, node, request) for kind in sources.ALL], Putter(node)
        for tenant in tenants:
            tenant.follow()
            tenant.send(1)
        for tenant in tenants:
            tenant.catch_up()
        with ThreadPoolExecutor(len(tenants) + 1) as pool:
            writers = [pool.submit(put), *(pool.submit(write, tenant) for tenant in tenants)]
            try:
                node.kill()
                for _ in range(KILLS - 1):
                    node.start(crash_at=f"{dice.choice(points)}:{dice.randint(5, 30)}")
                    wait_until("the armed node dies", lambda: not node.alive(), 120)
                node.start()
                wait_until(
                    "shards have split and merged", lambda: min(t.sent for t in tenants) > 26, 120
                )
            finally:
                is_over.set()
            for writer in writers:
                writer.result()
        for tenant in tenants:
            tenant.catch_up()
            print(f"{tenant.source.kind}: {tenant.sent} records, {tenant.stored()} in Bronze")
            assert not tenant.source.is_read_once or tenant.stored() == tenant.sent
        putter.check()
        print(f"flight: {len(putter.acknowledged)} calls acknowledged; {KILLS} kills")
    finally:
        node.kill()

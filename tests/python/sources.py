"""Sources that the conformance suite writes into. Each makes its own queue, stream, table or file.

A source has a `kind` and a `config`, and `send` hands it records as texts. Where it has the matter,
it also has `wrong` (settings with false credentials) with its `refusal`, `away` and `reshard`.
Those that read an API are in api_sources.py.
"""

import contextlib
import datetime
import json
import threading
import urllib.error
import urllib.request
import uuid
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import psycopg
from data_subscriptions import Deliveries
from lake import wait_until
from push_test import post
from servers import KEYS, client

UNKNOWN_KEYS = {"access_key_id": "AKIDUNKNOWN", "secret_access_key": "another-key"}
# The value of `n` that deletes a record. Sources with deletes of their own use those.
DELETED = -1
NO_NUMBER = json.dumps({"id": "poison", "n": "no number"})
# Prints the lines of the file that its configuration names, from its state on, in either protocol.
TAP = """#!/usr/bin/env python3
import json, os, pathlib, sys
def read(flag):
    return json.loads(pathlib.Path(sys.argv[sys.argv.index(flag) + 1]).read_text())
def say(kind, **message):
    print(json.dumps({"type": kind, **message}))
airbyte = not sys.argv[1].startswith("-")
config = read("--config") if "--config" in sys.argv else None
if config and config["key"] != "sesame-open":
    sys.exit("the key is not known")
if "--discover" in sys.argv:
    print(json.dumps({"streams": [{"stream": "events", "replication_method": "INCREMENTAL"}]}))
elif "discover" in sys.argv:
    stream = {"name": "events", "json_schema": {}, "source_defined_cursor": True}
    say("CATALOG", catalog={"streams": [{**stream, "supported_sync_modes": ["incremental"]}]})
elif "check" in sys.argv:
    say("CONNECTION_STATUS", connectionStatus={"status": "SUCCEEDED"})
elif config and os.path.exists(away := config["log"] + ".away"):
    with open(away, "r+") as mark:
        mark.write("refused")
    sys.exit("429 Too Many Requests")
elif config:
    state = read("--state") if "--state" in sys.argv else None
    begin = (state[0]["stream"]["stream_state"] if airbyte else state)["line"] if state else 0
    lines = pathlib.Path(config["log"]).read_text().split("\\n")[:-1]
    for number, line in enumerate(lines[begin:], begin + 1):
        if airbyte:
            print('{"type": "RECORD", "record": {"stream": "events", "data": %s}}' % line)
            about = {"stream_descriptor": {"name": "events"}, "stream_state": {"line": number}}
            say("STATE", state={"type": "STREAM", "stream": about})
        else:
            print('{"type": "RECORD", "stream": "events", "record": %s}' % line)
            say("STATE", value={"line": number})
"""


class Throttle(ThreadingHTTPServer):
    """Stands before a server of AWS, and refuses calls as that does while `error` is set."""

    def __init__(self, behind):
        super().__init__(("127.0.0.1", 0), self.Handler)
        self.behind, self.address = behind, f"http://127.0.0.1:{self.server_port}"
        self.error, self.refused = None, 0
        # The operation of each call; iterators of Kinesis that were given, and that have ended.
        self.calls, self.iterators, self.expired = [], set(), set()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    @contextlib.contextmanager
    def refusing(self, error):
        """Until more calls were refused than the SDK repeats by itself."""
        self.error, self.refused = error, 0
        try:
            yield
            wait_until("calls are refused", lambda: self.refused > 3, 60)
        finally:
            self.error = None

    def handle_error(self, *_):
        """A node that is killed leaves its calls."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            body, server = self.rfile.read(int(self.headers["content-length"])), self.server
            server.calls.append(self.headers["x-amz-target"].split(".")[1])
            error = server.error
            if f"={KEYS['access_key_id']}/" not in self.headers["authorization"]:
                error = "UnrecognizedClientException"
            elif json.loads(body).get("ShardIterator") in server.expired:
                error = "ExpiredIteratorException"
            if error:
                server.refused += 1
                status, body = 400, json.dumps({"__type": error, "message": error}).encode()
            else:
                request = urllib.request.Request(server.behind, body, dict(self.headers))
                try:
                    answer = urllib.request.urlopen(request, timeout=60)
                except urllib.error.HTTPError as e:
                    answer = e
                status, body = answer.status, answer.read()
                if b"ShardIterator" in body:
                    server.iterators.add(json.loads(body).get("NextShardIterator") or "")
            self.send_response(status)
            self.send_header("content-length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        def log_message(self, *_):
            pass


class Source:
    # Whether a crash never brings a record into Bronze twice.
    is_read_once = True
    # Whether it copies what there is before it follows a log: what comes meanwhile is in both.
    copies_first = False
    # Whether the records of one key arrive in order. Otherwise the pack needs a version.
    is_ordered = True
    # What no record is.
    poison = "no JSON"
    # Its stream, and the paths of the key and of what `send` calls `id` and `n`.
    stream, key, id, n = "events", "$.id", "$.id", "$.n"
    # Whether it refuses a caller whose clock is wrong.
    minds_clocks = False
    # Records that are under way when a run is cancelled.
    many = 100
    # Seconds between two records among kills: moto takes long over a queue of thousands.
    pause = 0.3

    def __init__(self, node, fixture):
        self.node, self.name = node, f"{self.kind}-{uuid.uuid4().hex[:8]}"
        self.token = node.tenant(self.name)
        self.held = contextlib.ExitStack()
        self.config = self.make(fixture)


class Files(Source):
    kind = "files"

    def make(self, _):
        self.directory, self.files = self.node.source / self.name, 0
        self.directory.mkdir()
        return {"url": str(self.directory), "stream": "events", "poll_ms": 200, "settle_ms": 0}

    def send(self, records):
        self.files += 1
        (self.directory / ".next").write_text("".join(record + "\n" for record in records))
        (self.directory / ".next").rename(self.directory / f"{self.files:06}.ndjson")


class DataSubscriptions(Source):
    kind, stream, poison = "data-subscriptions", "data_subscriptions_events", NO_NUMBER

    def make(self, _):
        self.directory = self.node.source / self.name
        self.aws = Deliveries(self.put)
        self.day = datetime.datetime(2026, 1, 1)
        return {"url": str(self.directory), "poll_ms": 200}

    def put(self, key, content):
        (self.directory / key).parent.mkdir(parents=True, exist_ok=True)
        (self.directory / ".next").write_bytes(content)
        (self.directory / ".next").rename(self.directory / key)

    def send(self, records):
        """Each call is a day."""
        self.day += datetime.timedelta(days=1)
        rows = [
            {
                "event_id_pk": fields["id"],
                "id": fields["id"],
                "n": str(fields["n"]),
                "row_type": "DELETE" if fields["n"] == DELETED else "UPDATE",
                "row_modified_date": self.day + datetime.timedelta(seconds=number),
            }
            for number, fields in enumerate(map(json.loads, records))
        ]
        self.aws.deliver("events", self.day.date(), rows)


class Push(Source):
    kind = "push"

    def make(self, _):
        return {"stream": "events", "poll_seconds": 0.2}

    def send(self, records):
        """As a webhook's sender does: again, with the same key, until it is acknowledged."""
        headers = {"Authorization": f"Bearer {self.token}", "Idempotency_Key": uuid.uuid4().hex}

        def is_taken():
            with contextlib.suppress(OSError, ValueError):
                path = f"/push/{self.name}/events"
                return post(self.node, "\n".join(records), path, **headers)[0] == 200

        wait_until("the request is taken", is_taken, 120)


class Sqs(Source):
    kind, is_read_once, is_ordered = "sqs", False, False
    wrong, refusal = UNKNOWN_KEYS, "UnrecognizedClient"

    def make(self, fixture):
        self.front = Throttle(fixture("sqs"))
        self.queues = client("sqs", self.front.behind)
        self.url = self.queues.create_queue(QueueName=self.name)["QueueUrl"]
        url = self.url.replace(self.front.behind, self.front.address)
        quick = {"window_seconds": 0.2, "visibility_seconds": 30}
        return {**KEYS, "queue_url": url, "stream": "events", **quick}

    def send(self, records):
        for first in range(0, len(records), 10):
            some = enumerate(records[first : first + 10])
            entries = [{"Id": str(n), "MessageBody": record} for n, record in some]
            self.queues.send_message_batch(QueueUrl=self.url, Entries=entries)

    def away(self):
        return self.front.refusing("RequestThrottled")


class Kinesis(Source):
    kind, server = "kinesis", "kinesis"
    wrong, refusal = UNKNOWN_KEYS, "UnrecognizedClient"

    def make(self, fixture):
        self.front, self.named = Throttle(fixture(self.server)), {"StreamName": self.name}
        self.streams = client("kinesis", self.front.behind)
        self.streams.create_stream(**self.named, ShardCount=1)
        self.open_shards()
        where = {"kinesis_stream": self.name, "endpoint_url": self.front.address}
        return {**KEYS, **where, "stream": "events", "poll_seconds": 0.2}

    def open_shards(self):
        def active():
            description = self.streams.describe_stream(**self.named)["StreamDescription"]
            return description["StreamStatus"] == "ACTIVE" and description["Shards"]

        shards = wait_until("the stream is active", active)
        return [
            s["ShardId"] for s in shards if "EndingSequenceNumber" not in s["SequenceNumberRange"]
        ]

    def send(self, records):
        # The first field is the key, whose records must share a shard.
        entries = [{"Data": record, "PartitionKey": record.split(",")[0]} for record in records]
        assert self.streams.put_records(**self.named, Records=entries)["FailedRecordCount"] == 0

    def reshard(self):
        """Splits its one shard, or merges its two."""
        first, *other = self.open_shards()
        if other:
            self.streams.merge_shards(
                **self.named, ShardToMerge=first, AdjacentShardToMerge=other[0]
            )
        else:
            self.streams.split_shard(
                **self.named, ShardToSplit=first, NewStartingHashKey=str(2**127)
            )
        self.open_shards()

    def away(self):
        return self.front.refusing("ProvisionedThroughputExceededException")


class KinesisOfMinistack(Kinesis):
    """It keeps no closed shards, so splits and merges are left to kinesalite."""

    server = "ministack"


class Singer(Source):
    kind, is_read_once, refusal = "singer", False, "key is not known"

    def make(self, _):
        self.log = self.node.dir / f"{self.name}.log"
        self.log.touch()
        self.wrong = {"config": {"log": str(self.log), "key": "another-key"}}
        tap_config = {"log": str(self.log), "key": "sesame-open"}
        return {"tap": "tap-lines", "config": tap_config, "poll_seconds": 1}

    def send(self, records):
        with self.log.open("a") as log:
            log.write("".join(record + "\n" for record in records))

    @contextlib.contextmanager
    def away(self):
        """Until the tap has failed for it."""
        (mark := self.log.with_suffix(".log.away")).touch()
        yield
        wait_until("the tap is refused", mark.read_text)
        mark.unlink()


class Airbyte(Singer):
    kind = "airbyte"


class Postgres(Source):
    kind, poison, copies_first = "postgres", NO_NUMBER, True
    wrong, refusal = {"password": "another-key"}, "authentication failed"

    def make(self, fixture):
        self.url, connection = fixture("database").create()
        with connection:
            connection.execute("CREATE TABLE events (id text PRIMARY KEY, n text)")
            connection.execute("CREATE PUBLICATION lakewright FOR TABLE events")
        url = self.url.replace("postgres@", "guarded@")
        return {"url": url, "password": "sesame-open", "poll_seconds": 0.2}

    def send(self, records):
        upsert = """INSERT INTO events SELECT * FROM json_populate_record(NULL::events, %s)
            ON CONFLICT (id) DO UPDATE SET n = excluded.n"""
        with psycopg.connect(self.url) as connection:
            for record in records:
                if (fields := json.loads(record))["n"] == DELETED:
                    connection.execute("DELETE FROM events WHERE id = %s", [fields["id"]])
                else:
                    connection.execute(upsert, [record])

    @contextlib.contextmanager
    def away(self):
        """The server ends the connector's session, as at a restart."""
        end = """SELECT pg_terminate_backend(pid) FROM pg_stat_activity
            WHERE application_name = 'lakewright' AND datname = current_database()"""
        with psycopg.connect(self.url, autocommit=True) as connection:
            assert connection.execute(end).fetchall()
        yield


HANDED = [Files, DataSubscriptions, Push, Sqs, Kinesis, Singer, Airbyte, Postgres]

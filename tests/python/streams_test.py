"""Queues and streams of AWS: messages and records become rows, each once, whatever dies."""

import hashlib
import json
import time

from lake import Node, wait_until
from servers import KEYS, client
from sources import Throttle

PACK = """
pack: events
entities:
  - name: Event
    table: event
    streams: [events]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: n, type: int64, from: $.detail.n}
"""


def connected(node, directory, kind, config):
    """A tenant whose connector `events` reads events."""
    pack = directory / "events"
    pack.mkdir()
    (pack / "entities.yaml").write_text(PACK)
    node.token = node.tenant("acme")
    node.cli("pack", "load", str(pack), "--pin", "--tenant", "acme")
    config = json.dumps({**KEYS, "stream": "events", **config})
    create = ["--name", "events", "--kind", kind, "--config", config]
    node.cli("connector", "create", "--tenant", "acme", *create)


def follow(node):
    node.cli("run", "start", "--tenant", "acme", "events", "--mode", "streaming")


def numbers(node):
    return [row[0] for row in node.sql("SELECT n FROM event ORDER BY n")]


def test_events_of_a_queue_are_deleted_once_they_are_stored(node, tmp_path, sqs):
    queues, events = client("sqs", sqs), client("events", sqs)
    url = queues.create_queue(QueueName="events")["QueueUrl"]
    arn = queues.get_queue_attributes(QueueUrl=url, AttributeNames=["QueueArn"])["Attributes"]
    events.put_rule(Name="all", EventPattern=json.dumps({"source": ["shop"]}))
    events.put_targets(Rule="all", Targets=[{"Id": "1", "Arn": arn["QueueArn"]}])

    def put(*ns):
        entry = {"Source": "shop", "DetailType": "Sold"}
        events.put_events(Entries=[{**entry, "Detail": json.dumps({"n": n})} for n in ns])

    def left():
        names = ["ApproximateNumberOfMessages", "ApproximateNumberOfMessagesNotVisible"]
        attributes = queues.get_queue_attributes(QueueUrl=url, AttributeNames=names)["Attributes"]
        return sum(int(n) for n in attributes.values())

    def probe():
        queues.send_message(QueueUrl=url, MessageBody="{}")
        # The mock polls for a request that still waits, which must get the message first.
        time.sleep(1)
        return queues.receive_message(QueueUrl=url).get("Messages")

    put(1, 2, 3)
    queues.send_message(QueueUrl=url, MessageBody="no JSON")
    config = {"queue_url": url, "window_seconds": 0.2}
    connected(node, tmp_path, "sqs", config)
    assert "4 messages" in node.cli("connector", "test", "--tenant", "acme", "events").stdout
    run = node.settled(node.run(connector="events"))
    assert (run["status"], left()) == ("succeeded", 0), run
    assert numbers(node) == [1, 2, 3]
    (letter,) = node.json("deadletter", "list", "--tenant", "acme")
    assert "expected a JSON object" in letter["detail"], letter
    # Killed between commit and deletion: the message comes again, and makes no second row.
    node.kill()
    node.start(crash_at="bronze.commit.after")
    again = json.dumps({"id": "again", "detail": {"n": 4}})
    queues.send_message(QueueUrl=url, MessageBody=again)
    node.run(connector="events", check=False)
    wait_until("the node dies", lambda: not node.alive(), 60)
    assert left() == 1
    # The dead node's last request still waits at the queue, and takes what comes first.
    wait_until("the queue knows that the node is dead", probe)
    # The queue hides the message for minutes: here it comes at once.
    queues.purge_queue(QueueUrl=url)
    queues.send_message(QueueUrl=url, MessageBody=again)
    put(5)
    node.start()
    wait_until("all are there once", lambda: numbers(node) == [1, 2, 3, 4, 5], 60)
    wait_until("all are deleted", lambda: left() == 0, 30)


def test_a_stream_is_read_once_through_kills_splits_and_merges(tmp_path, kinesis):
    streams = client("kinesis", kinesis)
    streams.create_stream(StreamName="Events", ShardCount=1)
    wait_until("the stream is there", lambda: status(streams) == "ACTIVE")
    node = Node(tmp_path)
    node.start()
    sent = 0

    def put(n):
        nonlocal sent
        records = [
            {"Data": json.dumps({"id": str(i), "detail": {"n": i}}), "PartitionKey": str(i)}
            for i in range(sent, sent + n)
        ]
        assert streams.put_records(StreamName="Events", Records=records)["FailedRecordCount"] == 0
        sent += n

    def reshard(change, **shards):
        getattr(streams, change)(StreamName="Events", **shards)
        wait_until("the stream has other shards", lambda: status(streams) == "ACTIVE")

    try:
        put(100)
        config = {"kinesis_stream": "Events", "endpoint_url": kinesis, "poll_seconds": 0.2}
        connected(node, tmp_path, "kinesis", config)
        follow(node)
        wait_until("the first records are there", lambda: len(numbers(node)) == 100, 60)
        middle = str(2**127)
        reshard("split_shard", ShardToSplit="shardId-000000000000", NewStartingHashKey=middle)
        put(200)
        node.kill()
        node.start()
        wait_until("both halves are read", lambda: len(numbers(node)) == sent, 60)
        halves = {
            "ShardToMerge": "shardId-000000000001",
            "AdjacentShardToMerge": "shardId-000000000002",
        }
        reshard("merge_shards", **halves)
        put(100)
        wait_until("what they became is read", lambda: len(numbers(node)) == sent, 60)
        assert numbers(node) == list(range(sent))
        stored = 'SELECT count(*), count(DISTINCT "_location") FROM bronze.kinesis_events'
        assert node.sql(stored) == [(sent, sent)], "no record is read twice"
        shards = node.json("connector", "show", "--tenant", "acme", "events")["shards"]
        assert sorted(s["ended"] for s in shards) == [False, True, True, True], shards
    finally:
        node.kill()


def status(streams):
    summary = streams.describe_stream_summary(StreamName="Events")["StreamDescriptionSummary"]
    return summary["StreamStatus"]


def test_records_are_pushed_to_a_consumer_of_enhanced_fan_out(node, tmp_path, ministack):
    streams = client("kinesis", ministack)
    streams.create_stream(StreamName="Events", ShardCount=2)
    about = streams.describe_stream_summary(StreamName="Events")["StreamDescriptionSummary"]
    registered = streams.register_stream_consumer(StreamARN=about["StreamARN"], ConsumerName="lake")
    consumer = registered["Consumer"]["ConsumerARN"]

    def put(ns):
        data = [json.dumps({"id": str(n), "detail": {"n": n}}) for n in ns]
        records = [{"Data": text, "PartitionKey": text} for text in data]
        streams.put_records(StreamName="Events", Records=records)

    put(range(50))
    config = {"kinesis_stream": "Events", "endpoint_url": ministack, "consumer_arn": consumer}
    # A reader that asked for records would not ask again within the test.
    connected(node, tmp_path, "kinesis", {**config, "poll_seconds": 60})
    follow(node)
    wait_until("the first records are there", lambda: len(numbers(node)) == 50, 30)
    put(range(50, 80))
    wait_until("others are pushed", lambda: len(numbers(node)) == 80, 30)
    node.kill()
    put(range(80, 100))
    node.start()
    wait_until("it goes on", lambda: numbers(node) == list(range(100)), 30)
    assert node.sql("SELECT count(*) FROM bronze.kinesis_events") == [(100,)]


def test_messages_stay_hidden_until_their_window_is_full(node, tmp_path, sqs):
    queues, front = client("sqs", sqs), Throttle(sqs)
    url = queues.create_queue(QueueName="window")["QueueUrl"]
    slow = {"window_seconds": 300, "visibility_seconds": 30}
    connected(node, tmp_path, "sqs", {"queue_url": url.replace(sqs, front.address), **slow})
    follow(node)

    def send(n):
        body = json.dumps({"id": str(n), "detail": {"n": n}, "text": "." * 200_000})
        queues.send_message(QueueUrl=url, MessageBody=body)

    send(0)
    wait_until("it is hidden for longer", lambda: "ChangeMessageVisibilityBatch" in front.calls)
    assert numbers(node) == [] and "DeleteMessageBatch" not in front.calls
    # 4 MiB end the window before its time.
    for n in range(1, 21):
        send(n)
    wait_until("all are there", lambda: numbers(node) == list(range(21)), 60)


def packed(*records):
    """As the Kinesis Producer Library packs short records that have one partition key."""

    def field(number, content):
        return bytes([number << 3 | 2, len(content)]) + content

    entries = (field(3, b"\x08\x00" + field(3, record)) for record in records)
    message = field(1, b"key") + b"".join(entries)
    return bytes.fromhex("f3899ac2") + message + hashlib.md5(message).digest()


def test_packed_records_are_read_once_though_iterators_expire(node, tmp_path, kinesis):
    streams, front, named = client("kinesis", kinesis), Throttle(kinesis), {"StreamName": "Packed"}
    streams.create_stream(**named, ShardCount=1)
    streams.get_waiter("stream_exists").wait(**named, WaiterConfig={"Delay": 1})
    config = {"kinesis_stream": "Packed", "endpoint_url": front.address, "poll_seconds": 0.2}
    connected(node, tmp_path, "kinesis", config)
    follow(node)

    def put(ns):
        records = (json.dumps({"id": str(n), "detail": {"n": n}}).encode() for n in ns)
        streams.put_record(**named, Data=packed(*records), PartitionKey="key")
        wait_until("they are rows", lambda: numbers(node) == list(range(ns.stop)))

    def is_refused():
        front.expired = set(front.iterators)
        return front.refused

    put(range(3))
    wait_until("an iterator has expired", is_refused)
    put(range(3, 6))
    assert node.sql("SELECT count(*) FROM bronze.kinesis_events") == [(6,)]

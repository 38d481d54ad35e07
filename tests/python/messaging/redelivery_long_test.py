"""The inferred key of a queue whose sample repeats an ID."""

import json

import pytest
from servers import KEYS

from messaging.consumer import Consumer, event
from messaging.sqs_test import Queue


@pytest.mark.parametrize(
    ("repeat", "notice", "rows"),
    [
        (event(1), "the same id are merged", [(1, 0), (2, 0)]),
        (event(1, 5), "No unique key was found", [(1, 0), (1, 5), (2, 0)]),
    ],
    ids=["copy", "different"],
)
def test_only_different_records_rule_out_a_key(
    consumer: Consumer, sqs: str, repeat: str, notice: str, rows: list[tuple[int, int]]
) -> None:
    node, queue = consumer.node, Queue(sqs, consumer.name)
    queue.send(event(1))
    queue.send(event(2))
    queue.send(repeat, MessageAttributes={"attempt": {"DataType": "Number", "StringValue": "2"}})
    settings = {"stream": "events", "queue_url": queue.url, "window_seconds": 0, **KEYS}
    done = node.cli("connect", "sqs", "--config", json.dumps(settings), as_json=False)
    assert node.sql("SELECT id, n FROM events ORDER BY id, n") == rows
    assert notice in done.stdout + done.stderr

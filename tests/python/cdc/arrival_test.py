"""A streaming run reads a change after a quiet interval at once, and further ones in batches."""

import json
import time
from collections.abc import Callable
from datetime import datetime
from pathlib import Path

import pytest
import requests
from lake import Node, wait_until

from cdc.replica import Replica, table

POLL_SECONDS = 5
LAST_QUERY = """SELECT max(query_start) FROM pg_stat_activity
    WHERE datname = current_database() AND application_name = 'lakewright'"""


def await_poll(db: Replica) -> datetime:
    """Waits for a poll that follows a whole interval without queries, and returns its time."""
    [(last,)] = db.execute(LAST_QUERY)
    for _ in range(40 * POLL_SECONDS):
        time.sleep(0.1)
        [(latest,)] = db.execute(LAST_QUERY)
        if (latest - last).total_seconds() > POLL_SECONDS - 1:
            return latest
        last = latest
    raise AssertionError("the connector does not rest")


@pytest.mark.serial
def test_a_change_in_postgresql_wakes_its_reader(replicate: Callable[..., Replica]) -> None:
    db = replicate(table("t"))
    config = json.dumps({"url": db.url, "poll_seconds": POLL_SECONDS})
    db.node.cli("connector", "update", "db", "--config", config)
    db.infer()
    db.stream()
    db.converge("t")
    db.execute("UPDATE t SET note = 'opens the connection' WHERE id = 1")
    db.await_sender()
    db.converge("t")

    polled = await_poll(db)
    time.sleep(0.5)
    db.execute("UPDATE t SET note = 'wakes the reader' WHERE id = 2")
    db.converge("t")
    [(elapsed,)] = db.execute(f"SELECT now() - '{polled}'")
    assert elapsed.total_seconds() < POLL_SECONDS - 1


def test_a_pushed_request_wakes_a_quiet_reader_only(node: Node, tmp_path: Path) -> None:
    def push(key: int) -> None:
        url = f"http://{node.addresses()['admin']}/push/woken/hook"
        headers = {"authorization": f"Bearer {node.token}"}
        requests.post(url, json={"id": key}, headers=headers, timeout=60).raise_for_status()

    def records() -> int:
        return node.sql("SELECT count(*) FROM sale")[0][0]

    node.token = node.tenant("woken")
    config = json.dumps({"stream": "sale", "poll_seconds": 60})
    node.cli("connector", "create", "--name", "hook", "--kind", "push", "--config", config)
    push(1)
    pack = node.cli("pack", "infer", "--connector", "hook", as_json=False).stdout
    (tmp_path / "entities.yaml").write_text(pack)
    node.cli("pack", "load", str(tmp_path), "--pin")
    node.cli("run", "start", "hook", "--follow")
    node.cli("run", "start", "hook", "--mode", "streaming")
    # The reader's first poll must find nothing.
    time.sleep(2)
    push(2)
    wait_until("the request is read before the next poll", lambda: records() == 2, 30)
    push(3)
    time.sleep(2)
    assert records() == 2

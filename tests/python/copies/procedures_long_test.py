"""Runs the procedures of docs/operations/copies.md beside the systems that a copy could harm."""

import json
import re
import shlex
import shutil
import subprocess
import sys
import threading
import uuid
from collections.abc import Iterator
from contextlib import ExitStack, closing, suppress
from http.server import ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
from cluster import Cluster
from console.console_site import Site
from embeddings import Meanings
from lake import ROOT, Node, wait_until
from notes import by_model, current, feed, installed
from servers import KEYS, client
from sinks_test import PineconeIndex, create, note
from stores import FaultProxy, Moto
from webhook_test import Taker

from .places import admin, copy_folder, load, place, refusal

sys.path.insert(0, str(ROOT / "tests"))

from compat.record import ARCHIVE, opened

PAGE = (ROOT / "docs/operations/copies.md").read_text()


def steps(heading: str) -> list[list[str]]:
    block = re.search(rf"## {heading}\n.*?```sh\n(.*?)```", PAGE, re.S)[1]
    return [shlex.split(line, comments=True) for line in block.splitlines()]


class Account:
    """The buckets, queues and Glue catalog of one test."""

    def __init__(self, moto: Moto) -> None:
        self.moto, self.name = moto, f"t{uuid.uuid4().hex[:8]}"
        self.url = f"http://127.0.0.1:{moto.port}"
        self.s3, self.sqs, self.glue = (client(name, self.url) for name in ("s3", "sqs", "glue"))

    def locate(self, url: str) -> tuple[str, str]:
        bucket, prefix = url.removeprefix("s3://").split("/")
        self.s3.create_bucket(Bucket=bucket)
        return bucket, f"{self.name}/{prefix}/"

    def settings(self, url: str) -> list[str]:
        glue = [
            "glue.enabled=true",
            f"glue.endpoint={self.url}",
            f"glue.database_prefix={self.name}",
        ]
        lake = "storage.url=s3://{}/{}".format(*self.locate(url))
        return [*self.moto.settings(), lake, *glue, "webhooks.allow_private=true"]

    def keys(self, bucket: str, prefix: str) -> set[str]:
        pages = self.s3.get_paginator("list_objects_v2").paginate(Bucket=bucket, Prefix=prefix)
        return {o["Key"].removeprefix(prefix) for page in pages for o in page.get("Contents", [])}

    def sync(self, source: str, target: str, *flags: str) -> None:
        (old, before), (new, after) = self.locate(source), self.locate(target)
        keys = self.keys(old, before)
        for key in sorted(keys):
            with suppress(self.s3.exceptions.NoSuchKey):
                body = self.s3.get_object(Bucket=old, Key=before + key)["Body"].read()
                self.s3.put_object(Bucket=new, Key=after + key, Body=body)
        if "--delete" in flags:
            for key in self.keys(new, after) - keys:
                self.s3.delete_object(Bucket=new, Key=after + key)

    def queue(self, name: str) -> dict[str, Any]:
        url = self.sqs.create_queue(QueueName=f"{self.name}-{name}")["QueueUrl"]
        return {
            **KEYS,
            "queue_url": url,
            "endpoint_url": self.url,
            "stream": "orders",
            "window_seconds": 0.2,
            # A stopped node's long poll still hides the next message for this long.
            "visibility_seconds": 30,
        }

    def send(self, queue: str, key: int) -> None:
        self.sqs.send_message(
            QueueUrl=self.queue(queue)["queue_url"], MessageBody=json.dumps({"id": key})
        )

    def glue_buckets(self) -> dict[str, str]:
        """Returns the bucket of each Silver table in Glue."""
        names = (database["Name"] for database in self.glue.get_databases()["DatabaseList"])
        (name,) = (name for name in names if name.startswith(self.name) and "silver" in name)
        tables = self.glue.get_tables(DatabaseName=name)["TableList"]
        return {t["Name"]: t["Parameters"]["metadata_location"].split("/")[2] for t in tables}


@pytest.fixture
def stack() -> Iterator[ExitStack]:
    with ExitStack() as stack:
        yield stack


def stream(node: Node, name: str, kind: str, config: dict[str, Any]) -> None:
    node.cli("connector", "create", "--name", name, "--kind", kind, "--config", json.dumps(config))
    node.cli("run", "start", name, "--mode", "streaming")


def await_orders(node: Node, *keys: int) -> None:
    def found() -> set[int]:
        return {
            json.loads(row[0])["id"] for row in node.sql("SELECT payload FROM bronze.sqs_orders")
        }

    wait_until(f"the orders are {keys}", lambda: found() == set(keys), 90)


def offline(node: Node, *args: str) -> subprocess.CompletedProcess[str]:
    command = [node.binary, "-o", "json", *args, *node.configured()]
    return subprocess.run(command, cwd=node.dir, capture_output=True, text=True, timeout=300)


def with_key(original: Node, directory: Path, settings: list[str]) -> Node:
    node = Node(directory, settings)
    node.data.mkdir()
    for name in ("cluster.key", "admin.token"):
        shutil.copy(original.data / name, node.data)
    node.token = original.token
    return node


def test_drill_and_staging(
    moto: Moto, database: Any, service: Meanings, stack: ExitStack, tmp_path: Path
) -> None:
    account, index = Account(moto), PineconeIndex(stack)
    receiver = ThreadingHTTPServer(("127.0.0.1", 0), Taker)
    receiver.came, receiver.status = [], 204
    threading.Thread(target=receiver.serve_forever, daemon=True).start()
    stack.callback(receiver.shutdown)
    hook = f"http://127.0.0.1:{receiver.server_port}/"
    url, shop = database.create()
    shop.execute("CREATE TABLE events (id int PRIMARY KEY)")
    shop.execute("CREATE PUBLICATION lakewright FOR TABLE events")
    slots = (
        "SELECT confirmed_flush_lsn FROM pg_replication_slots WHERE database = current_database()"
    )

    sync, second_sync, restore, start, recover, verify = steps("Run a restore drill")
    settings = [*service.settings, f"sources.directories={tmp_path}", *account.settings(sync[3])]
    production = stack.enter_context(Node(tmp_path / "production", settings))
    installed(production, tmp_path / "pack", by_model())
    feed(production, "1.ndjson", note(1))
    create(production, index).check_returncode()
    production.cli("webhook", "create", "ops", hook)
    production.cli("webhook", "create", "lineage", hook, "--format", "openlineage")
    stream(production, "orders", "sqs", account.queue("production"))
    stream(
        production,
        "shop",
        "postgres",
        {"url": url.replace("postgres@", "guarded@"), "password": "sesame-open"},
    )
    account.send("production", 1)
    await_orders(production, 1)
    wait_until(
        "the sink and the slot exist", lambda: index.rows() and shop.execute(slots).fetchall(), 90
    )
    production.cli("table", "publish")

    drill = with_key(production, tmp_path / "drill", settings)
    (drill.dir / "drill.toml").touch()
    assert "own lake" in offline(drill, *restore[1:]).stderr
    account.sync(*sync[3:])
    account.sync(*second_sync[3:])
    drill.settings += account.settings(sync[4])
    restored = offline(drill, *restore[1:])
    assert "is a clone" in restored.stdout, restored.stderr
    # From here on, only the copy could change the other systems.
    original_id = place(production)["cluster_id"]
    production.stop(60)

    def outside() -> list[Any]:
        return [
            index.rows(),
            len(receiver.came),
            account.glue_buckets(),
            shop.execute(slots).fetchall(),
        ]

    before = outside()
    account.send("production", 2)
    shop.execute("INSERT INTO events VALUES (1)")
    assert start[1] == "node"
    stack.enter_context(drill)
    offline(drill, *recover[1:]).check_returncode()
    drill.cli(*verify[1:], token=admin(drill))
    assert place(drill)["cluster_id"] != original_id and len(place(drill)["paused"]) == 6
    for command in (
        "connector resume orders",
        "connector test shop",
        "run start shop",
        "webhook test ops",
    ):
        assert "this lake is a copy" in drill.cli(*command.split(), check=False).stderr
    drill.source = production.source
    feed(drill, "2.ndjson", note(2))
    current(drill)
    drill.cli("table", "publish")
    drill.cli("connector", "delete", "shop", "--yes")

    (file := tmp_path / "staging-orders.json").write_text(json.dumps(account.queue("staging")))
    for step in steps("Make a staging copy"):
        args = [word.replace(file.name, str(file)) for word in step[1:]]
        drill.cli(*args, token=admin(drill) if args[0] == "cluster" else None)
    account.send("staging", 3)
    await_orders(drill, 1, 3)
    place(drill, "--resume", "glue")
    published = drill.cli("table", "publish", check=False)
    assert "did not create it" in published.stdout + published.stderr
    assert outside() == before

    place(drill, "--resume", "acme/sink/pinecone", "--resume", "acme/webhook/lineage")
    wait_until("both resume", lambda: len(index.rows()) == 2 and len(receiver.came) > before[1], 60)
    drill.kill()
    production.start()
    await_orders(production, 1, 2)


def test_move_to_another_bucket(moto: Moto, stack: ExitStack, tmp_path: Path) -> None:
    account = Account(moto)
    early, stop, final, start, verify, declare = steps("Move to another bucket")
    assert (stop[1], start[1]) == ("stop", "start")
    cluster = stack.enter_context(
        closing(
            Cluster(tmp_path, storage=account.settings(early[3]), settings=["publish.interval=2s"])
        )
    )
    one, _, three = cluster.nodes
    three.settings.append(f"storage.endpoint=http://localhost:{moto.port}")
    cluster.start()
    one.token = one.tenant("acme")
    load(one, "dropped")
    stream(one, "orders", "sqs", account.queue("orders"))
    stream(one, "idle", "sqs", account.queue("idle"))
    one.cli("connector", "pause", "idle")
    before = place(one)
    assert before["state"] == "original"

    account.sync(*early[3:])
    moved = account.settings(early[4])
    three.stop(60)
    three.settings += moved
    assert "is a copy of the cluster's lake" in refusal(three)
    load(one, "sales")
    one.cli("table", "publish")
    for node in cluster.nodes[:2]:
        node.stop(60)
        node.settings += moved
    account.sync(*final[3:])
    account.send("orders", 1)
    for node in cluster.nodes:
        node.start(wait=False)
    assert all(node.is_up() for node in cluster.nodes), cluster.tails()
    assert one.sql("SELECT sum(amount) FROM sales") == [(30,)]
    one.cli("table", "delete", "dropped", "--yes")
    one.cli("table", "publish")
    one.cli(*verify[1:], token=cluster.admin())
    assert account.glue_buckets()["sales"] == "company-lake"
    await_orders(one)

    after = one.json(*declare[1:], token=cluster.admin())
    assert (after["cluster_id"], after["paused"]) == (before["cluster_id"], [])
    await_orders(one, 1)
    assert one.json("connector", "show", "idle")["status"] == "paused"
    wait_until("Glue follows", lambda: set(account.glue_buckets().values()) == {"company-new"}, 90)
    assert "dropped" not in account.glue_buckets()


def test_a_copy_neither_joins_nor_fences_the_original(stack: ExitStack, tmp_path: Path) -> None:
    cluster = stack.enter_context(closing(Cluster(tmp_path))).start()
    one, two, three = cluster.nodes
    for node in cluster.nodes:
        node.stop(60)
    copy = f"storage.url=file://{copy_folder(cluster.lake, tmp_path / 'copy')}"
    # No node is serving, so the majority decides.
    one.settings.append(copy)
    for node in (two, three):
        node.start(wait=False)
    assert "is a copy of the cluster's lake" in refusal(one)
    assert two.is_up() and three.is_up() and place(two)["state"] == "original"

    new = with_key(
        two, tmp_path / "new", [copy, "node.id=4", f"cluster.join={cluster.addresses[2]}"]
    )
    stack.callback(new.kill)
    assert "is a copy of the cluster's lake" in refusal(new)
    # The same directory takes the restore, and runs at the address of the stopped member.
    new.settings = [copy, f"cluster.listen={cluster.addresses[1]}"]
    assert "--moved" in offline(new, "backup", "restore", "--yes").stdout
    new.start()
    assert place(new)["state"] == "undecided"
    assert "cluster place --moved" in Site(new).http(admin(new)).get("/cluster").text
    two.token = two.tenant("acme")
    load(two, "orders")
    assert three.alive() and len(cluster.status(two)) == 3


def test_another_endpoint_is_the_same_place_if_both_answer(
    moto: Moto, stack: ExitStack, tmp_path: Path
) -> None:
    node = stack.enter_context(Node(tmp_path, moto.settings(prefix="endpoints")))
    node.stop()
    proxy = stack.enter_context(closing(FaultProxy(moto.port)))
    node.settings = moto.settings(proxy.port, "endpoints")
    node.start()
    assert place(node)["state"] == "original"


def test_a_lake_without_a_recorded_place(stack: ExitStack, tmp_path: Path) -> None:
    recorded, manifest = opened(
        ROOT / "tests/compat/0.4" / ARCHIVE, tmp_path / "recorded", "stopped"
    )
    # Release 0.4 left its place only in its Iceberg tables, so the original must return there.
    metadata = json.loads(next(recorded.lake.rglob("*.metadata.json")).read_text())
    directory = Path(metadata["location"].removeprefix("file://").partition("/node/lake/")[0])
    directory.parent.mkdir()
    stack.callback(shutil.rmtree, directory.parent)
    original = Node(directory)
    original.token = manifest["tokens"]["acme"]
    copy_folder(recorded.data, original.data)

    lake = copy_folder(original.lake, tmp_path / "lake")
    drill = with_key(original, tmp_path / "drill", [f"storage.url=file://{lake}"])
    assert "--moved" in offline(drill, "backup", "restore", "--yes").stdout
    assert place(stack.enter_context(recorded))["state"] == "undecided"

    original.env = recorded.env
    stack.enter_context(original)
    wait_until("the place is recorded", lambda: place(original)["places"])
    assert place(original)["state"] == "original"

"""An input that crashes a node twice is set aside. `LAKEWRIGHT_CRASH_ON` causes the crashes."""

import json
import signal
from contextlib import closing
from pathlib import Path

import openpyxl
from cluster import Cluster
from lake import Node, wait_until

PACK = """pack: shop
entities:
  - name: Sale
    table: sale
    streams: [sales]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
"""


def connect(node: Node, tmp_path: Path, files: dict[str, str]) -> None:
    (tmp_path / "shop").mkdir()
    (tmp_path / "shop" / "entities.yaml").write_text(PACK)
    for name, text in files.items():
        (node.source / name).write_text(text + "\n")
    node.setup(pack=tmp_path / "shop", stream="sales")


def await_crash(node: Node) -> None:
    assert node.process.wait(60) == -signal.SIGABRT, node.tail()


def crash_twice_in_a_run(node: Node) -> None:
    node.run(check=False)
    await_crash(node)
    node.start(wait=False)
    await_crash(node)
    node.start()


def last_run(node: Node) -> dict:
    return node.settled(node.json("run", "list")[0]["id"])


def alerts(node: Node, kind: str) -> list[str]:
    return [a["message"] for a in node.json("quality", "alerts") if a["kind"] == kind]


def ids(node: Node) -> list[int]:
    return [key for (key,) in node.sql("SELECT id FROM sale ORDER BY id")]


FILES = {"a.ndjson": '{"id": 1}', "poison.ndjson": '{"id": 2}', "z.ndjson": '{"id": 3}'}


def test_a_file_is_skipped_until_it_is_renamed(tmp_path: Path) -> None:
    node = Node(tmp_path)
    node.env["LAKEWRIGHT_CRASH_ON"] = "file.decode:poison"
    with node:
        connect(node, tmp_path, FILES)
        crash_twice_in_a_run(node)
        assert node.logged().count("has overflowed its stack") == 2
        assert last_run(node)["status"] == "succeeded"
        assert ids(node) == [1, 3]
        [message] = alerts(node, "file_set_aside")
        assert "poison.ndjson" in message

        node.kill()
        node.start()
        node.cli("run", "start", "opps", "--full", "--follow")
        assert ids(node) == [1, 3]
        (node.source / "poison.ndjson").rename(node.source / "renamed.ndjson")
        node.settled(node.run())
        assert ids(node) == [1, 2, 3]


def test_a_workbook_that_crashes_the_search_for_streams_is_skipped(tmp_path: Path) -> None:
    node = Node(tmp_path)
    node.env["LAKEWRIGHT_CRASH_ON"] = "file.decode:poison"
    with node:
        connect(node, tmp_path, {})
        config = json.dumps({"url": str(node.source), "stream_by": "sheet"})
        node.cli("connector", "create", "--name", "books", "--kind", "files", "--config", config)
        book = openpyxl.Workbook()
        book.active.title = "sales"
        for row in ["id"], [1]:
            book.active.append(row)
        book.save(node.source / "poison.xlsx")
        for _ in range(2):
            node.run(connector="books", check=False)
            await_crash(node)
            node.start()
        assert "set aside" in node.cli("run", "start", "books", check=False).stderr
        # A workbook with the same bytes would be skipped as a copy.
        book.active.append([2])
        book.save(node.source / "sound.xlsx")
        node.settled(node.run(connector="books"))
        assert ids(node) == [1, 2] and alerts(node, "file_set_aside")


def test_kills_set_nothing_aside(tmp_path: Path) -> None:
    with Node(tmp_path) as node:
        connect(node, tmp_path, FILES)
        node.kill()
        node.start(crash_at="file.decode")
        node.run(check=False)
        for _ in range(2):
            assert node.process.wait(60) == -signal.SIGKILL
            assert '"File"' in (node.data / "decoding").read_text()
            node.start(crash_at="file.decode", wait=False)
        node.process.wait(60)
        node.start()
        assert last_run(node)["status"] == "succeeded"
        assert ids(node) == [1, 2, 3]


def test_records_stop_their_stream_until_it_is_retried(tmp_path: Path) -> None:
    node = Node(tmp_path)
    node.env["LAKEWRIGHT_CRASH_ON"] = "validate:poison"
    with node:
        connect(node, tmp_path, {"a.ndjson": '{"id": 1}\n{"id": 2, "note": "poison"}'})
        crash_twice_in_a_run(node)
        assert last_run(node)["status"] == "failed"
        [message] = alerts(node, "records_set_aside")
        assert "stream sales" in message

        node.kill()
        node.env.clear()
        node.start()
        node.cli("connector", "clear-broken", "opps")
        assert node.settled(node.run())["status"] == "succeeded"
        assert ids(node) == [1, 2]


def test_a_repeated_load_is_refused_for_its_tenant_only(tmp_path: Path) -> None:
    node, file = Node(tmp_path), tmp_path / "poison.csv"
    node.env["LAKEWRIGHT_CRASH_ON"] = "load.examine:poison"
    file.write_text("id,amount\n1,10\n")
    with node:
        node.token, other = node.tenant("acme"), node.tenant("globex")
        for _ in range(2):
            assert node.cli("load", str(file), check=False).returncode
            await_crash(node)
            node.start()
        refused = node.cli("load", str(file), check=False)
        assert refused.returncode and "set aside" in refused.stderr
        assert alerts(node, "file_set_aside")

        node.kill()
        node.env.clear()
        node.start()
        node.cli("load", str(file), token=other)
        assert node.sql("SELECT amount FROM poison", token=other) == [(10,)]


def test_the_crashes_of_different_nodes_add_up(tmp_path: Path) -> None:
    with closing(Cluster(tmp_path)) as cluster:
        for node in cluster.nodes:
            node.env["LAKEWRIGHT_CRASH_ON"] = "file.decode:poison"
        first = cluster.start().any()
        connect(first, tmp_path, FILES)
        for node in cluster.nodes:
            node.token = first.token
        first.run(check=False)

        def await_victim() -> Node:
            return wait_until(
                "a crash", lambda: next((n for n in cluster.nodes if not n.alive()), None), 60
            )

        # The first node stays down until its shard has moved and crashed another.
        victim = await_victim()
        others = [node for node in cluster.nodes if node is not victim]
        second = wait_until(
            "the next crash", lambda: next((n for n in others if not n.alive()), None), 60
        )
        victim.start(wait=False)
        second.start(wait=False)

        def has_ended() -> bool:
            for node in cluster.nodes:
                if not node.alive():
                    node.start(wait=False)
                    return False
            if not all((node.data / "addresses.json").exists() for node in cluster.nodes):
                return False
            runs = cluster.any().cli("run", "list", check=False)
            return not runs.returncode and json.loads(runs.stdout)[0]["status"] == "succeeded"

        wait_until("the run succeeds", has_ended, 120)
        wait_until("the other files are read", lambda: ids(cluster.any()) == [1, 3])
        assert len(alerts(cluster.any(), "file_set_aside")) == 1
        # A third node can get the shard before both crashes are reported.
        assert sum(node.logged().count("overflowed its stack") for node in cluster.nodes) <= 3

"""A restore reports lost objects, and continues without them or without the cluster key."""

import json
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from lake import wait_until

from .delivery_test import FEBRUARY, JANUARY
from .folder import Folder
from .journal_test import load
from .server import Server

TOTAL = "SELECT sum(amount) FROM deals"
SETTINGS = ("catalog.backup_every=0s", "publish.enabled=false")


def flip(path: Path) -> None:
    data = bytearray(path.read_bytes())
    data[min(len(data) // 2, 60)] ^= 4
    path.write_bytes(data)


def empty(path: Path) -> None:
    path.write_bytes(b"")


@pytest.fixture(scope="module")
def archived(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("damage"), "catalog.keep_records=2", *SETTINGS) as node:
        for number in range(1, 7):
            load(node, f"{number},10\n", "--key", "id")
        wait_until("records are archived", lambda: len(node.objects("_lakewright/archive")) > 3)
        node.stop()
        (node.data / "recover.sock").unlink()
        for part in (node.lake, node.data):
            shutil.copytree(part, part.with_suffix(".saved"))
        yield node


@pytest.fixture
def stopped(archived: Server) -> Server:
    """A stopped node with six loads, whose older history is in the archive."""
    archived.kill()
    for part in (archived.lake, archived.data):
        shutil.rmtree(part)
        shutil.copytree(part.with_suffix(".saved"), part)
    return archived


@pytest.mark.parametrize(
    ("pattern", "damage"),
    [
        *(("_lakewright/archive/*", damage) for damage in (Path.unlink, flip)),
        *(("_lakewright/backups/*/00000.part", damage) for damage in (Path.unlink, flip)),
        *(("_lakewright/backups/*/backup.json", damage) for damage in (Path.unlink, flip)),
        *(("bronze/**/*.parquet", damage) for damage in (Path.unlink, empty)),
        ("silver/**/entity=deals/year=*/**/*.parquet", empty),
    ],
)
def test_damage_is_named_and_loads_continue(
    stopped: Server, pattern: str, damage: Callable[[Path], None]
) -> None:
    for path in (paths := list(stopped.lake.glob(pattern))):
        damage(path)
    report = json.dumps(stopped.restore())
    assert any(str(path.relative_to(stopped.lake)) in report for path in paths), report
    assert stopped.sql(TOTAL) == [(60,)]
    load(stopped, "1,11\n7,10\n")
    assert stopped.sql(TOTAL) == [(71,)]


def test_a_damaged_marker_and_journal_head_are_replaced(stopped: Server) -> None:
    for name in ("cluster.json", "journal.head"):
        empty(stopped.lake / "_lakewright" / name)
    assert stopped.restore()["incarnation"] == 2
    assert stopped.sql(TOTAL) == [(60,)]


def test_a_table_without_any_files_does_not_stop_the_restore(stopped: Server) -> None:
    for layer in ("bronze", "silver"):
        shutil.rmtree(stopped.lake / layer)
    assert "cannot rebuild" in str(stopped.restore()["gone"])
    stopped.error("sql", TOTAL)
    load(stopped, "1,11\n7,10\n", "--replace")
    assert stopped.sql(TOTAL) == [(21,)]


def test_verify_finds_wrong_sizes_and_contents(stopped: Server) -> None:
    stopped.start()
    files = stopped.sql("SELECT path FROM system.files WHERE path LIKE 'bronze/%' LIMIT 2")
    for (key,), damage in zip(files, (empty, flip), strict=True):
        damage(stopped.lake / key)
    for path in stopped.lake.glob("_lakewright/archive/*"):
        flip(path)
    message = stopped.error("backup", "verify", token=stopped.admin)
    assert all(f"{key} is damaged" in message for (key,) in files) and "/archive/" in message


def test_a_hold_and_a_mode_survive_without_their_commands(tmp_path: Path) -> None:
    with Server(tmp_path, *SETTINGS) as node:
        items = Folder(node, f"id,month,n {JANUARY}")
        backup = node.back_up()
        items.fix("id,month,n 50,2031-01,1")
        items.undo()
        items.put("w2.csv", f"id,month,n {FEBRUARY}")
        node.kill()
        node.start(crash_at="bronze.commit.before")
        node.cli("run", "start", "folder", "--follow", check=False)
        assert node.restore()["adopted"]["records"] == 2
        followed = node.cli("run", "follow", node.json("run", "list")[0]["id"], check=False)
        assert "has held files" in followed.stderr
        assert (items.text(), items.held()) == (JANUARY, ["w2.csv"])

        node.cli("load", "--name", "items", "--mode", "replace")
        assert (items.text(), items.held()) == (FEBRUARY, [])
        node.restore("--from", backup)
        node.settle("items")
        assert (items.text(), items.held()) == (FEBRUARY, [])
        assert node.json("table", "describe", "items")["mode"] == "replace"
        items.verify()


def test_a_lost_key_costs_only_the_secrets(tmp_path: Path) -> None:
    with Server(tmp_path, *SETTINGS) as node:
        load(node, "1,10\n2,20\n")
        config = json.dumps({"stream": "events", "secret": "a long signing secret"})
        node.cli("connector", "create", "--name", "hook", "--kind", "push", "--config", config)
        erase = ("erase", "run", "--subject", "kim@example.com", "--yes")
        node.cli(*erase)
        node.cli("hold", "create", "case", "--subject", "lee@example.com")
        (node.data / "cluster.key").unlink()
        steps = str(node.restore("--new-key")["next"])
        assert all(text in steps for text in ("secret of connector hook", "erasure 1", "hold case"))
        assert node.sql(TOTAL) == [(30,)]
        assert node.json("connector", "show", "hook")["status"] == "paused"
        assert "hold" in node.error("table", "delete", "deals", "--yes")
        node.cli("hold", "release", "case")
        node.cli(*erase)
        node.cli("connector", "resume", "deals")
        load(node, "3,30\n")
        assert not node.restore()["gone"] and node.sql(TOTAL) == [(60,)]

"""What the `files` connector makes of files that are rewritten, moved, copied or partitioned."""

import gzip
import json
import os
import shutil
import uuid
import zipfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pyarrow as pa
import pyarrow.parquet as pq
import pytest
from lake import Node, run_id, wait_until

SETTINGS = ["ingest.silver_commit_interval=100ms", "node.pause_busy_tenants=false"]
KEYED, KEYLESS = "path: $.k", "per_record: true"
PACK = """pack: cells
entities:
  - name: cell
    table: cell
    streams: [cell]
    key: {%s}
    fields: [{name: k, type: string, from: $.k}, {name: v, type: string, from: $.v}]
"""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    node = Node(tmp_path_factory.mktemp("ledger"), settings=SETTINGS)
    node.start()
    yield node
    node.kill()


class Folder:
    """A new tenant's watched folder. The word `a1` stands for the row with k = a and v = 1."""

    def __init__(self, node: Node, key: str | None, **config: Any) -> None:
        self.node, self.tenant = node, f"t{uuid.uuid4().hex[:8]}"
        node.token = node.tenant(self.tenant)
        self.path: Path = node.source / self.tenant
        self.path.mkdir()
        self.config = json.dumps({"url": str(self.path), "stream": "cell", "settle_ms": 0} | config)
        self.connect()
        if key:
            self.pin(PACK % key)

    def connect(self) -> None:
        self.node.cli("connector", "create", "--name=in", "--kind=files", "--config", self.config)

    def pin(self, pack: str) -> None:
        directory = self.node.dir / self.tenant
        directory.mkdir(exist_ok=True)
        (directory / "entities.yaml").write_text(pack)
        self.node.cli("pack", "load", str(directory), "--pin")

    def __truediv__(self, name: str) -> Path:
        (self.path / name).parent.mkdir(parents=True, exist_ok=True)
        return self.path / name

    def write(self, name: str, words: str) -> None:
        rows = [(word[0], word[1:]) for word in words.split()]
        text = "k,v\n" + "".join(f"{k},{v}\n" for k, v in rows)
        if name.endswith(".parquet"):
            pq.write_table(pa.Table.from_pylist([{"k": k, "v": v} for k, v in rows]), self / name)
        elif name.endswith(".zip"):
            with zipfile.ZipFile(self / name, "w") as archive:
                archive.writestr(f"{len(rows)}.csv", text)
        else:
            pack = gzip.compress if name.endswith(".gz") else bytes
            (self / name).write_bytes(pack(text.encode()))

    def move(self, old: str, new: str) -> None:
        (self / old).rename(self / new)

    def run(self, *flags: str) -> str:
        started = self.node.cli("run", "start", "in", *flags)
        run = self.node.settled(run_id(started.stdout), self.tenant)
        assert run["status"] == "succeeded", run
        return self.rows()

    def rows(self) -> str:
        return " ".join(sorted(f"{k}{v}" for k, v in self.node.sql("SELECT k, v FROM cell")))

    def records(self) -> int:
        return self.node.sql("SELECT count(*) FROM bronze.files_cell")[0][0]

    def alerts(self) -> list[str]:
        return [alert["kind"] for alert in self.node.json("quality", "alerts")]

    def verify(self) -> None:
        report = self.node.json("table", "verify", "silver.cell", "--from-bronze")
        assert report["fault_count"] == 0, report


def test_old_content_does_not_undo_later_updates(node: Node) -> None:
    folder = Folder(node, KEYED)
    # The position has no room for an entry for each file.
    for n in range(200):
        folder.write(f"in/{n}.csv", f"a{n}")
    assert folder.run() == "a199"
    (folder / "in/0.csv").chmod(0o600)
    folder.write("in/1.csv", "a1")
    folder.move("in/2.csv", "moved.csv")
    shutil.copy(folder / "in/3.csv", folder / "copy.csv")
    folder.move("in", "done")
    assert (folder.run(), folder.records()) == ("a199", 200)
    assert "file_repeated" in folder.alerts()
    for edit in ["ax", "a4"]:
        before = (folder / "done/4.csv").stat()
        folder.write("done/4.csv", edit)
        os.utime(folder / "done/4.csv", ns=(before.st_atime_ns, before.st_mtime_ns))
        assert folder.run() == edit
    folder.write("in/200.csv", "a7")
    assert folder.run() == "a7", "the next file of a series may return to an earlier state"
    assert "files_read_again" in folder.alerts()


@pytest.mark.parametrize("row_keys", [False, True])
def test_a_keyless_file_replaces_its_own_rows(node: Node, row_keys: bool) -> None:
    folder = Folder(node, KEYLESS, row_keys=row_keys)
    names = {"a": "a.csv", "b": "b.csv.gz", "c": "c.parquet", "d": "d.zip"}
    folder.write("other.csv", "z1")
    for values in ["112", "13"]:
        for k, name in names.items():
            folder.write(name, " ".join(k + v for v in values))
        assert folder.run() == " ".join(k + v for k in names for v in values) + " z1"
    folder.move("a.csv", "renamed.csv")
    (folder / "b.csv.gz").write_text("")
    (folder / "c.parquet").write_text("PAR1")
    (folder / "other.csv").write_text("<html>Service Unavailable</html>\n")
    shutil.copy(folder / "d.zip", folder / "copy.zip")
    assert folder.run() == "a1 a3 c1 c3 d1 d3 z1", "a damaged file keeps its rows"
    (folder / "renamed.csv").write_text("k,v\na,4")
    folder.write("c.parquet", "c5")
    folder.write("d.zip", "d6")
    assert folder.run() == "a4 c5 d1 d3 d6 z1", "the copy still has the old content"
    folder.write("renamed.csv", "a40")
    assert folder.run() == folder.run("--full") == "a40 c5 d1 d3 d6 z1"
    folder.verify()


def test_rotated_logs_keep_each_row_once(node: Node) -> None:
    folder = Folder(node, KEYLESS)
    for name in ["app", "bus", "cron"]:
        folder.write(f"{name}.csv", f"{name[0]}1")
    folder.run()
    folder.write("app.csv", "a1 a2")
    folder.move("app.csv", "app.1.csv")
    folder.write("app.csv", "a3")
    folder.move("bus.csv", "bus.csv.1")
    folder.write("bus.csv", "b2")
    shutil.copy(folder / "cron.csv", folder / "cron.1.csv")
    folder.write("cron.csv", "c2")
    assert folder.run() == "a1 a2 a3 b1 b2 c1 c2"
    folder.write("app.2.csv.gz", "a1 a2")
    for name in ["app", "cron"]:
        folder.move(f"{name}.csv", f"{name}.1.csv")
        folder.write(f"{name}.csv", f"{name[0]}4")
    expected = "a1 a2 a3 a4 b1 b2 c1 c2 c4"
    assert folder.run() == expected
    node.cli("connector", "delete", "in", "--yes")
    folder.connect()
    assert folder.run() == expected


def test_the_records_of_a_new_file_decide_whether_it_replaces_a_removed_one(node: Node) -> None:
    folder = Folder(node, KEYLESS)
    for name in ["a.csv", "b.parquet", "c.csv", "d.csv", "e.csv"]:
        folder.write(name, f"{name[0]}1 {name[0]}2")
    folder.run()
    for name in ["a.csv", "b.parquet", "c.csv"]:
        (folder / name).unlink()
    for k in "de":
        folder.write(f"{k}.csv", f"{k}1 {k}2 {k}3")
    folder.run()
    for k in "de":
        (folder / f"{k}.csv").rename(node.dir / f"rotated_{k}")
    corrections = {"a.csv": "a0 a2", "b.parquet": "b1 b2 b3", "e.csv": "e0 e2 e3"}
    for name, words in (corrections | {"c.csv": "c3", "d.csv": "d4"}).items():
        folder.write(name, words)
    assert folder.run() == "a0 a2 b1 b2 b3 c1 c2 c3 d1 d2 d3 d4 e0 e2 e3"
    folder.verify()


@pytest.mark.parametrize("shards", [1, 5])
def test_a_copy_from_any_time_while_a_file_grew_adds_nothing(node: Node, shards: int) -> None:
    folder = Folder(node, KEYLESS, shards=shards)
    folder.write("live.csv", "a1")
    folder.run()
    for name in ["live.csv", "backup.csv"]:
        folder.write(name, "a1 a2 a3")
    for n in range(4):
        folder.write(f"midway_{n}.csv", "a1 a2")
    assert folder.run() == "a1 a2 a3"
    for name, words in {"first.csv": "a1", "between.csv": "a1 a2", "other.csv": "a1 b2"}.items():
        folder.write(name, words)
    assert folder.run() == "a1 a1 a2 a3 b2"
    for name in ["backup.csv", "first.csv", "other.csv"]:
        (folder / name).unlink()
    folder.write("live.csv", "c1")
    # Other shards learn of the rewrite from its commit.
    folder.run()
    assert folder.run() == "a1 a1 a2 b2 c1", "the copies no longer have an original"


@pytest.mark.parametrize("shards", [1, 4])
def test_rows_follow_their_content_through_copies_and_edits(node: Node, shards: int) -> None:
    folder, numbers = Folder(node, KEYLESS, shards=shards), range(8)

    def step(expected: str, **files: str) -> None:
        for n in numbers:
            for name, keys in files.items():
                folder.write(f"{name}/{n}.csv", " ".join(f"{k}{n}" for k in keys))
        assert folder.run().split() == sorted(f"{k}{n}" for k in expected for n in numbers)

    step("a", first="a")
    step("a", left="a", right="a")
    shutil.rmtree(folder / "first")
    step("bc", left="b", right="c")
    step("abc", again="a")
    shutil.rmtree(folder / "again")
    step("abc", one="a", two="a")
    step("bcde", one="d", two="e")
    folder.move("one", "moved")
    step("bcef", moved="f")
    assert "file_overlaps" not in folder.alerts()
    step("bceffg", edited="fg")
    assert "file_overlaps" in folder.alerts()


def test_rewriting_an_early_copy_keeps_the_rows_of_a_deleted_file(node: Node) -> None:
    folder = Folder(node, KEYLESS, shards=4)
    for name, keys in [("live", "a"), ("live", "ab"), ("early", "a"), ("early", "c")]:
        if keys == "c":
            shutil.rmtree(folder / "live")
        for n in range(4):
            folder.write(f"{name}/{n}.csv", " ".join(f"{k}{n}" for k in keys))
        rows = folder.run()
    assert rows.split() == [f"{k}{n}" for k in "abc" for n in range(4)]


def test_a_copy_that_outlives_its_original_can_grow(node: Node) -> None:
    folder = Folder(node, KEYLESS, shards=4)
    for name, keys in [("live", "a"), ("copy", "a"), ("live", "b"), ("copy", "ac")]:
        for n in range(4):
            folder.write(f"{name}/{n}.csv", " ".join(f"{k}{n}" for k in keys))
        rows = folder.run()
    assert rows.split() == [f"{k}{n}" for k in "abc" for n in range(4)]


def test_a_copy_that_outlives_a_grown_original_can_be_rewritten(node: Node) -> None:
    folder = Folder(node, KEYLESS)
    for name, words in [("live.csv", "a1"), ("live.csv", "a1 b1"), ("copy.csv", "a1 b1")]:
        folder.write(name, words)
        folder.run()
    (folder / "live.csv").unlink()
    assert folder.run() == "a1 b1"
    folder.write("copy.csv", "c2")
    assert folder.run() == "c2"


def test_files_are_followed_between_shards(node: Node) -> None:
    folder = Folder(node, KEYLESS, shards=3)
    # So many files fill a segment of each ledger.
    numbers = range(60)

    def rows(keys: str) -> str:
        return " ".join(sorted(f"{k}{n}" for k in keys for n in numbers))

    for n in numbers:
        folder.write(f"{n}.csv", f"a{n}")
    folder.run()
    for n in numbers:
        shutil.copy(folder / f"{n}.csv", folder / f"copies/{n}.csv")
    assert folder.run() == rows("a")
    shutil.rmtree(folder / "copies")
    for n in numbers:
        folder.write(f"{n}.csv", f"a{n} b{n}")
        folder.move(f"{n}.csv", f"done/{n}.csv")
    assert (folder.run(), folder.records()) == (rows("ab"), 120)
    for n in numbers:
        folder.write(f"done/{n}.csv", f"c{n}")
    assert folder.run() == rows("c")
    for n in numbers:
        keep = shutil.copy if n % 2 else os.rename
        keep(folder / f"done/{n}.csv", folder / f"backup_{n}.csv")
        folder.write(f"done/{n}.csv", f"d{n}")
        for twin in ["left", "right"]:
            folder.write(f"{twin}_{n}.csv", f"e{n}")
    assert folder.run() == rows("cde")


def test_the_lines_of_an_oversize_record_are_not_rows(node: Node) -> None:
    folder = Folder(node, KEYLESS, max_record_bytes=1024)
    for k, lines in {"a": 1_000, "b": 100_000}.items():
        (folder / f"{k}.csv").write_text(f'k,v\n{k},1\nx,"' + "y,0\n" * lines + f'"\n{k},2\n')
    inner = ",\n".join(['{"k":"y"}'] * 40_000)
    (folder / "c.json").write_text(f'[{{"k":"c","v":1}},\n{{"k":"x","all":[\n{inner}]}}]\n')
    (folder / "d.csv").write_text('k,v\nd,1\nx,"unclosed\n' + "d,1\n" * 400)
    assert folder.run() == "a1 a2 b1 b2 c1" + " d1" * 401
    assert node.sql("SELECT count(*) FROM system.dead_letters") == [(4,)]


def test_a_wider_pack_does_not_revive_a_line_that_was_corrected(node: Node) -> None:
    folder = Folder(node, None)
    folder.pin((PACK % KEYLESS).replace("v, type: string", "v, type: int64"))
    for words in ["a1 bx cx", "a1 b2 cx"]:
        folder.write("report.csv", words)
        folder.run()
    folder.pin(PACK % KEYLESS)
    wait_until("the rebuild", lambda: "cx" in folder.rows())
    assert folder.rows() == "a1 b2 cx"


def test_settings_keep_copies_and_earlier_versions(node: Node) -> None:
    folder = Folder(node, KEYLESS, read_copies=True, keep_rewritten=True)
    folder.write("drop.csv", "a1")
    folder.write("twin.csv", "a1")
    folder.run()
    folder.write("drop.csv", "a2")
    assert folder.run() == "a1 a1 a2"


def test_the_latest_export_decides_which_rows_stay(node: Node) -> None:
    folder = Folder(node, KEYED, mode="snapshot")
    folder.write("day_8.csv", "a1 b1 c1")
    folder.run()
    folder.write("day_9.csv", "a2 b2 c2 d2")
    folder.write("day_10.csv", "a3 b3")
    assert folder.run() == "a3 b3"
    (folder / "day_8.csv").touch()
    shutil.copy(folder / "day_8.csv", folder / "saved.csv")
    assert folder.run() == "a3 b3"
    (folder / "day_9.csv").touch()
    assert folder.run() == "a3 b3"
    folder.write("day_10.csv", "a4 b4")
    assert folder.run() == "a4 b4"
    shutil.copy(folder / "day_8.csv", folder / "day_11.csv")
    assert folder.run() == "a1 b1 c1"
    assert "export_ambiguous" not in folder.alerts()
    folder.write("draft.csv", "a5 b5")
    folder.write("final.csv", "a6")
    assert folder.run() == "a6 b5"
    assert "export_ambiguous" in folder.alerts()


def test_partition_folders_become_columns(node: Node) -> None:
    folder = Folder(node, None)
    folder.write("year=2025/shop=a%2Fb%2C %22c%22/1.csv", "a1")
    folder.write("year=2026/shop=NULL/1.csv", "a1")
    folder.write("year=2026/shop=__HIVE_DEFAULT_PARTITION__/1.parquet", "b2")
    folder.write("year=2026/shop=caf%C3%A9/1.parquet", "b2")
    (folder / "year=2027/shop=x/1.json").write_text('{"k":"c","v":3}\n{"k":"d","shop":"own"}\n')
    (folder / "year=2028/shop=x y/1.tsv").write_text('k\tv\n"e\t5\n')
    with zipfile.ZipFile(folder / "year=2029/1.zip", "w") as archive:
        archive.writestr("shop=z/k=ignored/1.csv", "k,v\nf,6\n")
    folder.pin(node.cli("pack", "infer", "--connector", "in", as_json=False).stdout)
    folder.run()
    assert node.sql("SELECT year, k, shop FROM cell ORDER BY 1, 2, 3") == [
        (2025, "a", 'a/b, "c"'),
        (2026, "a", "NULL"),
        (2026, "b", "café"),
        (2026, "b", None),
        (2027, "c", "x"),
        (2027, "d", "own"),
        (2028, '"e', "x y"),
        (2029, "f", "z"),
    ]
    folder.verify()
    folder.move("year=2025", "year=2024")
    folder.run()
    assert node.sql("SELECT year FROM cell WHERE year < 2026") == [(2024,)]
    (folder / "_delta_log").mkdir()
    refused = node.cli("run", "start", "in", "--follow", check=False)
    assert refused.returncode and "Delta Lake" in refused.stdout + refused.stderr


def test_a_kept_rewrite_can_skip_the_records_that_stay_in_place(node: Node) -> None:
    folder = Folder(node, KEYLESS, keep_rewritten=True, skip_unchanged=True)
    for words in ("a1", "b2 c3", "b2 d4"):
        folder.write("drop.csv", words)
        folder.run()
    assert folder.rows() == folder.run("--full") == "a1 b2 c3 d4"


def test_a_kill_during_a_rewrite_leaves_no_old_rows(tmp_path: Path) -> None:
    with Node(tmp_path, settings=SETTINGS) as node:
        folder = Folder(node, KEYLESS)
        for n in range(3):
            folder.write(f"{n}.csv", f"b{n}")
        folder.run()
        node.stop()
        folder.move("1.csv", "moved.csv")
        folder.write("0.csv", "a1")
        node.start(crash_at="bronze.commit.after")
        node.cli("run", "start", "in", check=False)
        wait_until("the kill", lambda: not node.alive())
        folder.write("0.csv", "a2")
        node.start()
        wait_until("the replacement", lambda: folder.rows() == "a2 b1 b2")

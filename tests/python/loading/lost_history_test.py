"""A folder that has lost its file history neither doubles rows nor restores old values."""

import json
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from lake import Node

from .loader import Loader
from .typed_keys_test import pin, watch

# So many long names move the history from the stream's position to the lake.
FILLERS = 60


@pytest.fixture
def folder(tmp_path: Path) -> Iterator[Loader]:
    with Node(tmp_path, settings=["ingest.silver_commit_interval=100ms"]) as node:
        node.token = node.tenant("acme")
        yield watch(node, "t", pattern="*.{csv,txt}")


def run(folder: Loader, *options: str) -> None:
    folder.node.cli("run", "start", "t", "--follow", *options)


def start(folder: Loader, filler: Callable[[int], str]) -> None:
    for number in range(FILLERS):
        folder.write(f"{'p' * 200}{number}.csv", filler(number))
    pack = folder.node.cli("pack", "infer", "--connector", "t", as_json=False).stdout
    pin(Loader(folder.node, folder.node.dir), pack)
    run(folder)


def lose_history(node: Node) -> None:
    node.stop()
    segments = list(node.lake.glob("ledgers/**/*.*"))
    assert segments
    for segment in segments:
        segment.unlink()
    node.start()


def test_a_full_run_adds_no_rows_of_renamed_or_copied_files(folder: Loader) -> None:
    moved = Path(folder.write("moved.csv", "kind,n / a,-1 / a,-2"))
    copied = Path(folder.write("copied.csv", "kind,n / b,-3 / b,-4"))
    start(folder, lambda number: f"kind,n / c,{number}")
    moved.rename(moved.with_name("moved9.csv"))
    copied.with_name("copied (1).csv").write_bytes(copied.read_bytes())
    run(folder)
    lose_history(folder.node)
    run(folder)
    run(folder, "--full")
    assert folder.values("t") == list(range(-4, FILLERS))


def test_a_file_that_is_read_again_yields_to_later_ones(folder: Loader) -> None:
    def match(pattern: str) -> None:
        config = {"url": str(folder.directory), "stream": "t", "settle_ms": 0, "pattern": pattern}
        folder.node.cli("connector", "update", "t", "--config", json.dumps(config))

    folder.write("a.txt", "id,n / K1,1")
    start(folder, lambda number: f"id,n / F{number},0")
    for name, lines in [("a.txt", "id,n / K1,1 / K2,2"), ("z.csv", "id,n / K1,3")]:
        folder.write(name, lines)
        run(folder)
    match("*.csv")
    run(folder)
    lose_history(folder.node)
    match("*.{csv,txt}")
    run(folder)
    assert folder.values("t WHERE n > 0") == [2, 3]

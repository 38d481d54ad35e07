"""A large file is stored once, while it is examined, and no upload outlives its load."""

from pathlib import Path

from lake import wait_until
from transactions.server import Server

from .loader import Loader

ROWS = 1_700


def lines(*last: str) -> str:
    rows = [f"V-{n},{n},{'x' * 10_000}" for n in range(ROWS)]
    return " / ".join(["id,n,note", *rows, *last])


def uploads(loader: Loader) -> list[str]:
    return [str(path) for path in loader.node.dir.rglob("*.csv")]


def test_a_keyed_file_is_loaded_or_refused(loader: Loader) -> None:
    assert loader.load("visits.csv", lines())["key"] == ["id"]
    assert "it is not unique" in loader.refusal("visits.csv", lines("V-0,-1,y"))
    assert uploads(loader) == []
    assert loader.values("visits") == list(range(ROWS))


def test_a_file_whose_key_fails_late_still_replaces_its_rows(loader: Loader) -> None:
    assert loader.load("views.csv", lines("V-0,-1,y", "V-0,-2,y"))["key"] == []
    summary = loader.load("views.csv", lines("V-0,-3,y"), "--slice", "file")
    assert (summary["inserted"], summary["deleted"]) == (ROWS + 1, ROWS + 2)
    assert uploads(loader) == []
    assert loader.values("views") == [-3, *range(ROWS)]


def test_a_killed_load_has_stored_one_copy_and_can_be_repeated(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        loader = Loader(node, tmp_path)
        loader.load("stays.csv", "id,n,note / W-1,-1,y")
        path = loader.write("more.csv", lines())
        node.kill()
        node.start(crash_at="bronze.commit.after")
        assert node.cli("load", path, "--name", "stays", check=False).returncode
        wait_until("the node has ended", lambda: not node.alive())
        (spooled,) = node.data.rglob("*more.csv")
        (uploaded,) = node.lake.rglob("*more.csv")
        assert spooled.samefile(uploaded)
        node.start()
        assert loader.values("stays") == [-1]
        node.cli("load", path, "--name", "stays")
        assert loader.values("stays") == list(range(-1, ROWS))
        node.cli("table", "verify", "stays", "--from-bronze")

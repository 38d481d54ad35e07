"""The machine's other users cannot read a node's data directory or its lake."""

import stat
from pathlib import Path

from lake import Node


def mode(path: Path) -> int:
    return stat.S_IMODE(path.stat().st_mode)


def test_directories_are_private_unless_a_group_was_chosen(tmp_path: Path) -> None:
    lake = tmp_path / "lake"
    people = tmp_path / "people.csv"
    people.write_text("id,email\n1,kim@acme.example\n")
    with Node(tmp_path, lake=lake) as node:
        node.cli("load", str(people), token=node.tenant("acme"))
        assert [mode(node.data), mode(node.lake)] == [0o700, 0o700]
        files = list(node.lake.rglob("*.parquet"))
        assert files
        assert [file for file in files if mode(file) & stat.S_IRWXO] == []

        node.stop()
        # Version 1.1 created the first mode. With the second, another engine reads the lake.
        node.data.chmod(0o755)
        node.lake.chmod(0o750)
        node.start()
        assert [mode(node.data), mode(node.lake)] == [0o700, 0o750]

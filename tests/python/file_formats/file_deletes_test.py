"""A file's absence deletes rows only after a complete listing."""

import json
import shutil
import zipfile
from collections.abc import Iterator
from pathlib import Path

import pytest
from lake import INGEST_PACK, Node

PARTS = """pack: parts
entities:
  - name: part
    table: part
    streams: [parts]
    key: {path: $.id}
    fields: [{name: id, type: string, from: $.id}]
"""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(
        tmp_path_factory.mktemp("absent"), settings=["ingest.silver_commit_interval=100ms"]
    ) as node:
        node.setup(pack=INGEST_PACK)
        yield node


def connect(node: Node, stream: str, pack: str, file_format: str) -> Path:
    folder: Path = node.dir / "source" / stream
    folder.mkdir()
    node.cli("pack", "load", pack, "--pin", "--tenant", "acme")
    config = {"url": str(folder), "stream": stream, "format": file_format, "mode": "snapshot"}
    create = ["connector", "create", "--tenant", "acme", "--name", stream, "--kind", "files"]
    node.cli(*create, "--config", json.dumps(config))
    return folder


def test_the_document_table_mirrors_its_folder(node: Node) -> None:
    folder = connect(node, "documents", "documents", "document")

    def table() -> dict[str, str]:
        node.settled(node.run(connector="documents"))
        return dict(node.sql("SELECT path, text FROM document"))

    def files() -> dict[str, str]:
        return {str(file.relative_to(folder)): file.read_text() for file in folder.rglob("*.md")}

    for directory, count in [("guides", 5), ("drafts", 30)]:
        (folder / directory).mkdir()
        for number in range(count):
            (folder / directory / f"{number}.md").write_text(f"text {number}")
    assert table() == files()
    (folder / "guides/1.md").write_text("edited")
    (folder / "new.md").write_text("added")
    assert table() == files()
    shutil.rmtree(folder / "drafts")
    (folder / "guides").rename(folder / "manual")
    assert table() == files()

    (folder / "new.md").unlink()
    expected = files()
    (folder / "manual/2.md").write_text("%PDF-1.7")
    assert table() == expected, "an unreadable file keeps its row and does not block deletes"
    shutil.rmtree(folder / "manual")
    assert table() == expected, "an empty folder may be an unmounted one"


def test_part_of_an_export_deletes_no_rows_of_the_other_parts(node: Node, tmp_path: Path) -> None:
    (tmp_path / "entities.yaml").write_text(PARTS)
    folder = connect(node, "parts", str(tmp_path), "auto")

    def keys() -> str:
        node.settled(node.run(connector="parts"))
        return "".join(key for (key,) in node.sql("SELECT id FROM part ORDER BY id"))

    (folder / "1.csv").write_text("id\na\nb\n")
    (folder / "2.csv").write_text("id\nc\nd\n")
    assert keys() == "abcd"
    (folder / "2.csv").write_text("id\nc\n")
    assert keys() == "abc"
    with zipfile.ZipFile(folder / "next.zip", "w") as export:
        export.writestr("1.csv", "id\na\n")
        export.writestr("2.parquet", "PAR1")
    assert keys() == "abc"

"""`lakewright load` with documents, `--search` and `--model`."""

from collections.abc import Iterator
from pathlib import Path

import pytest
from embeddings import Meanings
from lake import Node
from search_test import pdf


@pytest.fixture(scope="module")
def lake(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    service = Meanings()
    node = Node(tmp_path_factory.mktemp("lake"), settings=service.settings)
    node.start()
    try:
        node.token = node.tenant("acme")
        yield node
    finally:
        node.kill()
        service.shutdown()


def write(folder: Path, files: dict[str, str | bytes]) -> str:
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content.encode() if isinstance(content, str) else content)
    return str(folder)


def test_a_directory_is_searchable_when_load_returns(lake: Node, tmp_path: Path) -> None:
    files: dict[str, str | bytes] = {
        "fleet/_index.md": "# The *fleet*\n\nEach car is leased.",
        "50% [draft].HTML": "<title>Café</title><p>Pay in cash".encode("utf-16"),
        "forecast.pdf": pdf("A storm is expected"),
        "notes.txt": "First, some prose.\nSecond, more of it.\n",
        "broken.pdf": "%PDF-1.7 truncated",
        "logo.png": b"\x89PNG\0",
        "prices.csv": "item,price\nbolt,2\n",
    }
    # The directory has the name of a built-in pack.
    data, loaded = lake.json("load", write(tmp_path / "documents", files), "--model", "meanings")
    assert (data["table"], loaded["table"], loaded["documents"]) == ("prices", "documents", 4)
    assert [Path(s["location"]).name for s in loaded["skipped_documents"]] == ["broken.pdf"]
    for query, expected in [
        ("automobile", ("fleet/_index.md", "The fleet")),
        ("money", ("50% [draft].HTML", "Café")),
        ("rain", ("forecast.pdf", "forecast")),
    ]:
        hits = lake.sql(f"SELECT path, title FROM search('documents_text', '{query}', 1)")
        assert hits == [expected]


def test_a_reload_deletes_only_removed_documents(lake: Node, tmp_path: Path) -> None:
    def load(*args: str) -> list[str]:
        lake.cli("load", *args)
        return sorted(text for (text,) in lake.sql("SELECT text FROM wiki"))

    wiki = tmp_path / "wiki"
    other = write(tmp_path / "other" / "wiki", {"a.md": "other"})
    write(wiki, {"a.md": "first", "b.md": "removed", "c.pdf": pdf("kept")})
    assert load(str(wiki), other) == ["first", "kept", "other", "removed"]
    (wiki / "b.md").unlink()
    write(wiki, {"a.md": "edited", "c.pdf": "unreadable"})
    assert load(str(wiki), "--append") == ["edited", "kept", "other", "removed"]
    assert load(str(wiki)) == ["edited", "kept", "other"]
    write(wiki, {"b.md": "back"})
    assert load(str(wiki / "b.md")) == ["back", "edited", "kept", "other"]
    assert load(other, "--replace") == ["other"]


def test_accompanying_documents_do_not_hinder_data(lake: Node, tmp_path: Path) -> None:
    for data, document in [("meters.export", "README.md"), ("gauges.dat", "unreadable.pdf")]:
        table = Path(data).stem
        folder = write(tmp_path / table, {data: "id,level\n1,7\n2,8\n", document: "Notes"})
        assert [loaded["table"] for loaded in lake.json("load", folder)] == [table]
        assert lake.sql(f"SELECT sum(level) FROM {table}") == [(15,)]


def test_columns_of_a_data_file_become_searchable(lake: Node, tmp_path: Path) -> None:
    rows = "id,Subject,Full Text\n1,Lease,The car broke down\n2,Refund,Send the funds back\n"
    folder = write(tmp_path, {"tickets.csv": rows, "README.md": "# Exported tickets"})
    refused = lake.cli("load", folder, "--search", "id", check=False)
    assert refused.returncode and "text columns: subject, full_text" in refused.stderr
    (loaded,) = lake.json("load", folder, "--search", "Full Text", "--model", "meanings")
    search = f"SELECT subject FROM search('{loaded['index']}', '{{}}', 1, mode => '{{}}')"
    assert lake.sql(search.format("refund", "words")) == []
    lake.cli("load", folder, "--search", "subject,full_text")
    assert lake.sql(search.format("refund", "words")) == [("Refund",)]
    assert lake.sql(search.format("vehicle", "vectors")) == [("Lease",)], "the model is kept"

"""Vector indexes as Lance datasets, read with pylance and LanceDB."""

import re
from collections.abc import Iterator
from pathlib import Path

import lance
import pyarrow as pa
import pytest
from embeddings import Meanings
from lake import ROOT, Node, wait_until
from notes import by_model, current, feed, installed

LIVE = (
    "SELECT DISTINCT _key_scope, _source_key, text, vector "
    "FROM platinum.note_text JOIN platinum.note_text__vectors USING (text_id)"
)


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    service = Meanings()
    settings = [*service.settings, "ingest.silver_commit_interval=100ms", "lance.publish_every=1h"]
    node = Node(tmp_path_factory.mktemp("lance"), settings=settings)
    node.start()
    try:
        installed(node, node.dir / "pack", by_model())
        assert node.json("lance", "publish") == []
        change(node, {f"n{n}": f"Funds of {n}" for n in range(40)} | {"é": "A car", "blank": ""})
        yield node
    finally:
        node.kill()
        service.shutdown()


def change(node: Node, titles: dict[str, str | None]) -> None:
    """Upserts notes, deletes those without a title, and waits for the index."""
    at = len(list(node.source.iterdir())) + 1
    records = [
        {"id": key, "at": at, "title": title, "op": "delete" if title is None else "upsert"}
        for key, title in titles.items()
    ]
    feed(node, f"{at}.ndjson", *records)
    current(node)


def published(
    node: Node, verb: str = "publish", options: dict[str, str] | None = None
) -> lance.LanceDataset:
    """Waits for a current dataset and compares it with Flight SQL."""
    (listed,) = wait_until(
        "it is published", lambda: [d for d in node.json("lance", verb) if d["is_current"]], 60
    )
    dataset = lance.dataset(listed["uri"], storage_options=options)
    dataset.validate()
    rows = sorted(tuple(row.values()) for row in dataset.to_table().to_pylist())
    assert rows == sorted(node.sql(LIVE))
    assert (listed["rows"], listed["version"]) == (len(rows), dataset.version)
    return dataset


def folder(dataset: lance.LanceDataset) -> Path:
    return Path(dataset.uri.removeprefix("file://"))


def test_the_guide_searches_with_pylance_and_lancedb(
    node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    uri = published(node).uri
    assert re.search(r"/platinum/tenant_id=[^/]+/type=note_text/version=[^/]+/vectors.lance$", uri)
    monkeypatch.setenv("LANCE_URI", uri)
    (code,) = re.findall(r"```py\n(.*?)```", (ROOT / "docs/guides/lance.md").read_text(), re.S)
    scope: dict = {}
    exec(code, scope)
    assert scope["nearest"]["vector"][0].as_py() == scope["hits"][0]["vector"] == scope["query"]
    assert scope["table"].search([0, 1, 0, 0]).limit(1).to_list()[0]["_source_key"] == "é"


def test_changes_keep_the_other_rows_in_place(node: Node) -> None:
    first = published(node)
    rows, file = first.to_table(), first.get_fragments()[0].data_files()[0].path
    assert published(node).version == first.version
    change(node, {"n1": "A storm", "n2": None, "twin": "A storm"})
    assert not node.json("lance", "list")[0]["is_current"]
    assert published(node).version == first.version + 1
    change(node, {"n1": "Funds of 1", "n3": None, "long": " ".join(f"w{n}" for n in range(99))})
    kept = published(node).get_fragments()[0]
    assert (kept.data_files()[0].path, kept.num_deletions) == (file, 3)
    assert lance.dataset(first.uri, version=first.version).to_table() == rows


def test_foreign_changes_and_lost_files_are_repaired(node: Node) -> None:
    dataset = published(node)
    dataset.insert(dataset.head(2))
    dataset.delete("_source_key = 'n7'")
    published(node).drop_columns(["text"])
    edit = pa.table({"_source_key": ["n8"], "text": ["Edited"]})
    dataset = published(node)
    fragment, fields = dataset.get_fragments()[0].update_columns(edit, "_source_key")
    update = lance.LanceOperation.Update(updated_fragments=[fragment], fields_modified=fields)
    lance.LanceDataset.commit(dataset.uri, update, read_version=dataset.version)
    published(node).create_index("vector", "IVF_FLAT", num_partitions=1)
    assert not published(node).has_index
    dataset = published(node)
    (folder(dataset) / "data" / dataset.get_fragments()[0].data_files()[0].path).unlink()
    assert published(node).version == dataset.version + 1


def test_roles_and_tenants_are_enforced(node: Node) -> None:
    token = node.tenant("globex", roles=("analyst",))
    assert node.json("lance", "list", token=token) == []
    assert node.cli("lance", "publish", token=token, check=False).returncode
    assert node.cli("lance", "list", "--tenant", "acme", token=token, check=False).returncode

"""The life cycle of Lance datasets: clean-up, models, crashes, restores, S3 and deletion."""

import shutil
from collections.abc import Iterator
from pathlib import Path

import lance
import lancedb
import pytest
from backup_test import Lost
from embeddings import Meanings
from lake import wait_until
from lance_test import change, folder, published
from notes import by_model, feed, installed
from stores import KEY, SECRET, Moto

TITLES: dict[str, str | None] = {f"n{n}": f"Car {n}" for n in range(30)}


@pytest.fixture
def node(tmp_path: Path, service: Meanings) -> Iterator[Lost]:
    node = Lost(tmp_path, *service.settings, "lance.publish_every=1s", "lance.keep_versions=2s")
    yield node
    node.kill()


def begin(node: Lost, *settings: str) -> None:
    node.settings += settings
    node.start()
    installed(node, node.dir / "pack", by_model())
    change(node, TITLES)


def pin(node: Lost, platinum: str) -> None:
    (node.dir / "pack/platinum.yaml").write_text(platinum)
    node.cli("pack", "load", str(node.dir / "pack"), "--pin")


def files(node: Lost) -> list[str]:
    return [key for key in node.objects("platinum") if "/vectors.lance/" in key]


def test_old_versions_models_and_indexes_are_deleted(node: Lost) -> None:
    begin(node)
    old = published(node, "list")
    change(node, dict.fromkeys(TITLES))
    assert published(node, "list").count_rows() == 0
    wait_until("the data is deleted", lambda: not list(folder(old).glob("data/*")))
    wait_until("one version remains", lambda: len(list(folder(old).glob("_versions/*"))) == 1)
    change(node, TITLES)
    assert published(node, "list").count_rows() == 30
    pin(node, by_model("wider"))
    wait_until("the model has changed", lambda: node.json("lance", "list")[0]["dimensions"] == 5)
    assert published(node, "list").uri != old.uri
    wait_until("one model remains", lambda: len({key.split("/")[3] for key in files(node)}) == 1)
    pin(node, "search: []")
    node.cli("table", "delete", "platinum.note_text", "--yes")
    wait_until("the dataset is deleted", lambda: not files(node))


def test_crashes_and_a_restore_converge(node: Lost) -> None:
    begin(node, "lance.publish_every=1h")
    uri = published(node).uri
    node.cli("backup", "create", token=node.admin())
    for n, (point, rows) in enumerate([("lance.files.written", 30), ("lance.commit.after", 32)]):
        change(node, {f"n{n}": "A storm", f"new{n}": "Rain"})
        node.kill()
        node.start(crash_at=point)
        assert node.cli("lance", "publish", check=False).returncode
        node.process.wait(30)
        assert lance.dataset(uri).to_table().num_rows == rows
        node.start()
        published(node)
    node.kill()
    shutil.rmtree(node.data)
    node.restore("--yes")
    node.settings.append("lance.publish_every=1s")
    node.start()
    change(node, {"n9": None})
    dataset = published(node, "list")
    assert dataset.count_rows() == 31
    used = {fragment.data_files()[0].path for fragment in dataset.get_fragments()}
    wait_until(
        "orphans are deleted", lambda: {p.name for p in folder(dataset).glob("data/*")} == used
    )
    node.kill()
    node.settings.append("lance.enabled=false")
    node.start()
    wait_until("the dataset is deleted", lambda: not files(node))
    assert "lance.enabled" in node.cli("lance", "publish", check=False).stderr


def test_s3_datasets_are_read_and_deleted_with_the_tenant(node: Lost, moto: Moto) -> None:
    options = {
        "aws_endpoint": f"http://127.0.0.1:{moto.port}",
        "aws_region": "us-east-1",
        "aws_access_key_id": KEY,
        "aws_secret_access_key": SECRET,
        "allow_http": "true",
    }
    begin(node, *moto.settings(prefix="lance"))
    published(node, "list", options)
    change(node, {"n1": None, "n2": "Cash"})
    uri = published(node, "list", options).uri
    table = lancedb.connect(uri.rsplit("/", 1)[0], storage_options=options).open_table("vectors")
    assert table.search([0, 0, 1, 0]).limit(1).to_list()[0]["_source_key"] == "n2"
    node.cli("tenant", "delete", "acme", "--yes", token=node.admin())
    wait_until("the objects are deleted", lambda: not moto.objects("lance", "platinum"), 60)


def test_a_large_index_has_few_files(node: Lost) -> None:
    begin(node)
    change(node, {f"m{n}": f"Funds {n % 50}" for n in range(20_000)})
    for n in range(4):
        node.cli("lance", "publish")
        change(node, {f"m{n}": "Rain"})
    assert 2 <= len(published(node).get_fragments()) <= 4


def test_a_lasting_failure_raises_an_alert(node: Lost) -> None:
    begin(node)
    root = folder(published(node, "list"))
    pin(node, by_model() + by_model().replace("search:", "").replace("note_text", "other"))
    other = Path(str(root).replace("type=note_text", "type=other"))
    (first, *_) = wait_until("both are published", lambda: list(other.glob("_versions/*.manifest")))
    min(root.glob("_versions/*.manifest")).write_text("This is not the manifest of a dataset.")
    feed(node, "gone.ndjson", {"id": "n1", "at": 9, "op": "delete"})
    wait_until("an alert is raised", lambda: "lance_failed" in node.cli("quality", "alerts").stdout)
    wait_until("the other dataset is still cleaned", lambda: not first.exists(), 60)
    shutil.rmtree(root)
    assert [dataset["rows"] for dataset in node.json("lance", "publish")] == [29, 29]


def test_an_erasure_ends_all_versions_and_the_rest_is_published_again(node: Lost) -> None:
    begin(node, "lance.keep_versions=1h")
    change(node, {"ada": "The car of Zanzibarova"})

    def is_stored() -> bool:
        return any(b"Zanzibarova" in (node.lake / key).read_bytes() for key in files(node))

    assert published(node, "list").count_rows() == 31 and is_stored()
    flags = ["--tenant", "acme", "--yes", "--mention", "Zanzibarova"]
    node.cli("erase", "run", *flags)
    assert published(node, "list").count_rows() == 30 and not is_stored()

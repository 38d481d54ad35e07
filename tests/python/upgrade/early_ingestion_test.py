"""Tables that releases before 1.0 filled keep their rows, and take further records."""

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from compat_test import COMPAT
from lake import Node, wait_until
from loading.loader import Loader
from loading.typed_keys_test import PACK, alerts, pin, read
from transactions.decisions_test import visits

# isort: split
# The import of compat_test puts this package on the path.
from compat.early_ingestion import LARGE, install_tap, read_tap
from compat.record import opened

Lake = tuple[Node, dict[str, str]]


@pytest.fixture(scope="module")
def lake(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Lake]:
    archive = COMPAT / "1.1" / "early_ingestion.tar.xz"
    node, manifest = opened(archive, tmp_path_factory.mktemp("early"), "stopped")
    install_tap(node)
    with node:
        yield node, manifest["tokens"]


@pytest.fixture
def loader(lake: Lake, request: pytest.FixtureRequest, tmp_path: Path) -> Loader:
    """Uses the tenant that the test's parameter names."""
    node, tokens = lake
    node.token = tokens[request.param]
    return Loader(node, tmp_path)


def tenant(filler: str) -> pytest.MarkDecorator:
    return pytest.mark.parametrize("loader", [filler], indirect=True)


def moved(node: Node, connector: str) -> Loader:
    """Points a recorded connector to an empty folder."""
    folder = Loader(node, node.source / connector)
    folder.directory.mkdir()
    config = node.json("connector", "show", connector)["config_json"]
    config["url"] = str(folder.directory)
    node.cli("connector", "update", connector, "--config", json.dumps(config))
    return folder


@tenant("unordered_records")
def test_rows_stay_until_they_change_or_are_rebuilt(loader: Loader) -> None:
    node = loader.node
    records = [{"id": "b", "x": 1}, {"id": "c", "x": 2}, {"id": "d"}]
    read(moved(node, "items"), "2.ndjson", " / ".join(map(json.dumps, records)))
    run = node.json("run", "show", node.json("run", "list")[0]["id"])
    assert (run["ledger"][0]["updated"], run["ledger"][0]["unchanged"]) == (2, 1)
    assert loader.values("item", "id") == ["b", "c", "d"]
    node.cli("table", "verify", "item", "--from-bronze")
    node.cli("table", "rebuild", "item")
    wait_until("the rebuild restores the row", lambda: "a" in loader.values("item", "id"), 60)
    node.cli("table", "verify", "item", "--from-bronze")


@tenant("text_keys")
def test_keys_that_differ_in_spelling_are_merged_only_by_a_repair(loader: Loader) -> None:
    node = loader.node
    node.cli("table", "rebuild", "bins")
    assert loader.values("bins") == [1, 2, 3]
    failed = node.cli("table", "verify", "bins", check=False)
    assert failed.returncode and "key (5)" in failed.stderr and "--repair" in failed.stderr
    assert node.json("table", "verify", "bins", "--repair")["merged_rows"] == 1
    assert loader.values("bins") == [2, 3]
    node.cli("undo", "bins", "--yes")
    assert loader.values("bins") == [1, 2, 3]
    node.cli("table", "verify", "bins", "--repair")
    # The user's own copy of the pack does not revert the repair.
    pin(loader, PACK.replace("NAME", "bins"))
    read(moved(node, "bins"), "2.csv", "id,n / 6.00,4")
    assert loader.values("bins") == [3, 4]
    node.cli("table", "verify", "bins", "--from-bronze")

    # The second export marked both 5.0 and 6.0 as absent.
    node.cli("table", "verify", "stock", "--repair")
    assert loader.values("stock") == [3]


@tenant("suppressed_key")
def test_a_repair_keeps_suppression_and_a_connector_inherits_rows(loader: Loader) -> None:
    node = loader.node
    node.cli("table", "verify", "people", "--repair")
    read(moved(node, "people"), "2.csv", "id,n,mail / 5.0,3, / 6,4,")
    assert loader.values("people") == [4]
    read_tap(node)
    assert loader.values("seats") == [11]
    assert "takes over" in alerts(node, "key_scope_changed")[0]


@tenant("unlogged_loads")
def test_loads_without_a_log_are_not_repeated(loader: Loader) -> None:
    assert "cannot be compared" in loader.refusal("fuel.csv", "car,n / b,1 / b,2")
    assert "--mode append" in loader.refusal("copy.csv", LARGE, "--name", "fuel")
    assert loader.load("next.csv", "car,n / c,3", "--name=fuel", "--mode=append")["inserted"] == 1
    assert loader.load("last.csv", "car,n / d,4", "--name=fuel")["inserted"] == 1

    assert "--repair" in str(loader.load("bins.ndjson", '{"id":5.0,"n":2}')["notices"])
    wait_until("the alert", lambda: alerts(loader.node, "key_duplicated"), 120)
    loader.load("bins.csv", "id,n / 5,3", "--replace")
    assert loader.load("bins.csv", "id,n / 5.0,4")["updated"] == 1


@tenant("unlisted_deliveries")
def test_a_folder_without_a_file_history_holds_an_ambiguous_file(loader: Loader) -> None:
    folder = moved(loader.node, "folder")
    read(folder, "2.csv", visits(13, 14).strip())
    folder.write("3.csv", visits(13, 14, 15).strip())
    assert loader.node.cli("run", "start", "folder", "--follow", check=False).returncode
    assert "3.csv repeats records of 2.csv" in str(alerts(loader.node, "delivery_held"))
    assert loader.values("items", "count(*)") == [4]


@tenant("separate_scopes")
def test_the_rows_of_a_load_and_a_folder_are_merged_on_request(loader: Loader) -> None:
    node = loader.node
    node.cli("table", "rebuild", "items")
    assert loader.values("items") == [1, 2, 3]
    assert "key (71)" in node.cli("table", "verify", "items", check=False).stderr
    assert node.json("table", "verify", "items", "--repair")["merged_rows"] == 1
    loader.load("fix.csv", "id,n / 93,4", "--name", "items")
    assert loader.values("items") == [3, 4]
    loader.load("fix.csv", "id,n / 85,5 / 88,6", "--name", "items", "--replace")
    assert loader.values("items") == [5, 6]
    node.cli("table", "verify", "items", "--from-bronze")

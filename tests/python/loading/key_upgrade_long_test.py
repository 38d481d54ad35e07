"""The loads, erasures and deleted connectors of an earlier release keep their effect on keys."""

from pathlib import Path

import pytest
from lake import Node, wait_until

from .loader import Loader
from .typed_keys_test import PACK, TAP, alerts, connect, pin, read, watch


def test_upgrade_keeps_suppression_and_inherited_rows(
    tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    tap = tmp_path / "tap-seats"
    tap.write_text(TAP)
    tap.chmod(0o755)
    node = Node(tmp_path, settings=[f"sources.taps={tap}"])
    node.env = {"LAKEWRIGHT_CATALOG_LEVEL": "12"}
    node.start()
    request.addfinalizer(node.kill)
    node.token = node.tenant("acme", roles=("admin", "operator", "engineer"))
    loader, people = Loader(node, tmp_path / "input"), watch(node, "people")
    pin(loader, PACK.replace("NAME", "seats"))
    pin(loader, PACK.replace("NAME", "people") + "      - {name: mail, type: string, from: $.mail}")

    def read_tap() -> None:
        connect(node, "seats", "singer", tap="tap-seats", config={"token": 11})
        node.cli("run", "start", "seats", "--follow")
        node.cli("connector", "delete", "seats", "--yes")

    read_tap()
    read(people, "1.csv", "id,n,mail / 5.0,1,ann@example.com / 6.0,2,bob@example.com")
    node.cli("erase", "run", "--subject", "ann@example.com", "--yes", timeout=600)
    node.kill()
    node.env = {}
    node.start()

    node.cli("table", "verify", "people", "--repair")
    read(people, "2.csv", "id,n,mail / 5.0,3, / 6,4,")
    assert loader.values("people") == [4]
    read_tap()
    assert loader.values("seats") == [11]
    assert "takes over" in alerts(node, "key_scope_changed")[0]


def test_tables_from_before_the_ledger(tmp_path: Path, request: pytest.FixtureRequest) -> None:
    node = Node(tmp_path)
    node.env = {"LAKEWRIGHT_CATALOG_LEVEL": "12"}
    node.start()
    request.addfinalizer(node.kill)
    node.token = node.tenant("acme")
    loader = Loader(node, tmp_path / "input")
    large = "car,n" + "".join(f" / a,{n}" for n in range(9_000))
    loader.load("sub/../fuel.csv", "car,n / b,1 / b,2")
    loader.load("large/fuel.csv", large)
    loader.load("bins.csv", "id,n / 5,1", "--key", "id")
    node.kill()
    node.env = {}
    node.start()

    node.set_compatibility("acme", "70f37cf")
    assert loader.load("fuel.csv", "car,n / b,1 / b,2")["inserted"] == 0
    assert loader.load("copy.csv", large, "--name", "fuel")["inserted"] == 0
    edited = loader.load("edited.csv", large + "9", "--name", "fuel")
    assert edited["inserted"] == 9_000 and "if a file was moved" in str(edited["notices"])

    assert "--repair" in str(loader.load("bins.ndjson", '{"id":5.0,"n":2}')["notices"])
    wait_until("the alert", lambda: alerts(node, "key_duplicated"), 120)
    loader.load("bins.csv", "id,n / 5,3", "--replace")
    assert loader.load("bins.csv", "id,n / 5.0,4")["updated"] == 1

"""Taps: rotated credentials, declared types, unknown messages and cleanup."""

import datetime
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from application_tenant import Tenant, serve
from lake import Node, wait_until

TAP = Path(__file__).resolve().with_name("scripted_tap.py")


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    yield from serve(tmp_path_factory.mktemp("taps"), f"sources.taps={TAP}")


def script(directory: Path, **behaviour: Any) -> dict[str, str]:
    (vendor := directory / "vendor.json").write_text(json.dumps(behaviour))
    return {"vendor": str(vendor)}


@pytest.mark.parametrize("kind", ["singer", "airbyte"])
def test_no_token_is_used_twice_or_shown(node: Node, tmp_path: Path, kind: str) -> None:
    config = script(tmp_path, rows=[("RECORD", {"id": "41"})]) | {"refresh_token": "token-0"}
    tenant = Tenant(node, None, kind, tap=TAP.name, config=config)
    tenant.infer()
    script(tmp_path, fails=True)
    assert "no access with ***" in tenant.failed_test()
    node.cli("connector", "update", "app", "--config", json.dumps({"tap": TAP.name}))
    script(tmp_path, rows=[("RECORD", {"id": "0041", "due": "2026-05-01"})])
    renewed = json.dumps(config | {"refresh_token": "token-100"}, indent=2)
    node.cli("connector", "set-secret", "app", stdin=renewed)
    tenant.read()
    rows = node.sql("SELECT id, due FROM a UNION ALL SELECT id, due FROM b")
    assert rows == [("0041", datetime.date(2026, 5, 1))] * 2
    assert not (tmp_path / "revoked").exists()


def test_settings_that_keep_no_secret_are_tested_without_it(node: Node, tmp_path: Path) -> None:
    config = script(tmp_path, rows=[("RECORD", {"id": "41"})]) | {"refresh_token": "token-0"}
    Tenant(node, None, "singer", tap=TAP.name, config=config)
    settings = json.dumps({"tap": TAP.name, "config": None})
    done = node.cli("connect", "singer", "--name=app", "--config", settings, check=False)
    assert "KeyError" in done.stdout + done.stderr
    assert not (tmp_path / "token-0").exists()


def test_streams_with_similar_names_get_separate_tables(node: Node, tmp_path: Path) -> None:
    names = ["Sales EU", "sales-eu", "sales.eu", "sales/eu"]
    tenant = Tenant(node, None, "singer", tap=TAP.name, config=script(tmp_path, streams=names))
    tenant.infer()
    tenant.read()
    tables = re.findall(r" table: (\w+)", (node.dir / tenant.slug / "entities.yaml").read_text())
    assert sorted(node.sql(f"SELECT id FROM {t}") for t in tables) == [[(n,)] for n in names]


def test_unknown_message_is_a_gap_and_deletes_nothing(node: Node, tmp_path: Path) -> None:
    rows = [
        ("Record", {"id": "1", "_sdc_deleted_at": ""}),
        ("RECORD", {"id": "2", "owner": {"_sdc_deleted_at": "2026-05-01"}}),
    ]
    tenant = Tenant(node, None, "singer", tap=TAP.name, config=script(tmp_path, rows=rows))
    tenant.infer()
    tenant.read("--stream", "a")
    script(tmp_path, rows=[rows[0], ("UPSERT", {"id": "2"})])
    tenant.read("--stream", "a")
    assert node.sql("SELECT id FROM a ORDER BY 1") == [("1",), ("2",)]
    [gap] = tenant.gaps()
    assert "UPSERT" in gap


def test_killed_node_leaves_no_configuration_on_disk(node: Node, tmp_path: Path) -> None:
    link = tmp_path / "config"
    Tenant(node, None, "singer", tap=TAP.name, config=script(tmp_path)).infer()
    script(tmp_path, hangs=str(link))
    node.cli("run", "start", "app", "--stream", "a")
    wait_until("the tap runs", link.exists)
    node.kill()
    wait_until("its directory is deleted", lambda: not link.readlink().parent.exists())
    script(tmp_path)
    node.start()

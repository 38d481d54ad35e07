"""Repair and restore read the files in bundles."""

import shutil
from collections.abc import Iterator
from pathlib import Path

import bundles
import pytest
from bundled_stream import REJECTED, ROWS, Stream
from checksums.objects import faults
from iceberg_tables.readers import ON_REQUEST
from lake import wait_until
from repair.harm import await_repairs
from rewrite_shop import others
from transactions.server import Server


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("bundles"), ON_REQUEST) as node:
        yield node


def test_a_damaged_part_is_repaired(node: Server) -> None:
    stream = Stream(node)
    before = stream.objects()
    stream.push(*others(0, 5, version=2))
    expected = node.sql(ROWS)
    for key in stream.objects() - before:
        if key.startswith("bundles/"):
            bundles.zero_parts(node.lake / key, "/_index/")
    assert all("/_index/" in key for key in faults(node))
    wait_until(
        "the repair", lambda: node.sql("SELECT 1 FROM system.alerts WHERE kind = 'object_damaged'")
    )
    await_repairs(node)
    assert node.sql(ROWS) == expected
    node.cli("table", "verify", "silver.customer", "--from-bronze")


def test_a_restore_finds_the_records_in_bundles(tmp_path: Path) -> None:
    with Server(tmp_path, "publish.enabled=false") as node:
        stream = Stream(node)
        stream.push(*others(0, 5, version=2), REJECTED)
        backup = node.back_up()
        stream.push(*others(3, 10, version=3))
        expected = node.sql(ROWS)

        node.kill()
        shutil.rmtree(node.lake / "_lakewright/journal", ignore_errors=True)
        report = node.restore("--from", backup)

        assert report["adopted"]["records"] == 11
        assert (report["lost"], report["gone"], report["rebuilt"]) == ([], [], [])
        wait_until("the records are merged", lambda: node.sql(ROWS) == expected)
        assert node.sql("SELECT source_key FROM system.dead_letters") == [("bad",)]
        node.cli("table", "verify", "silver.customer", "--from-bronze")

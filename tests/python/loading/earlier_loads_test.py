"""What a load concludes from the loads before it."""

import json
import os
from pathlib import Path

import pytest
from lake import Node

from .loader import Loader

# 2020-01-01, long before any load of the test.
WRITTEN = 1_577_836_800


def test_a_replacement_takes_back_the_widening_of_an_undone_load(own_tenant: Node) -> None:
    loader = Loader(own_tenant, own_tenant.source)
    options = ("--name", "stock", "--key", "id")
    loader.load("a.csv", "id,n / A,1", *options)
    widening = loader.load("b.csv", "id,n / B,TBD", *options)["run"]
    loader.load("c.csv", "id,n / C,open", *options)
    own_tenant.cli("undo", "stock", "--yes", "--run", widening)
    loader.load("d.csv", "id,n / A,4 / C,10", "--name", "stock", "--replace")
    assert loader.values("stock") == [4, 10]


@pytest.mark.parametrize("is_watched", [False, True])
@pytest.mark.parametrize(("later", "expected"), [(0, [1, 2]), (60, [1, 1, 2, 2])])
def test_only_an_equal_time_makes_the_next_file_of_a_series_a_renamed_one(
    own_tenant: Node, is_watched: bool, later: int, expected: list[int]
) -> None:
    node = own_tenant
    loader = Loader(node, node.source / "in")

    def write(name: str, modified: int) -> Path:
        path = Path(loader.write(name, "kind,n / sale,1 / sale,2"))
        os.utime(path, (modified, modified))
        return path

    def deliver() -> None:
        if is_watched:
            node.cli("run", "start", "sales", "--follow")
        else:
            node.cli("load", str(loader.directory), "--name", "sales", "--mode", "append")

    first = write("sales_1.csv", WRITTEN)
    if is_watched:
        config = json.dumps({"url": str(loader.directory), "stream": "sales", "settle_ms": 0})
        node.cli("connector", "create", "--name", "sales", "--kind", "files", "--config", config)
        pack = node.cli("pack", "infer", "--connector", "sales", as_json=False).stdout
        (node.source / "pack").mkdir()
        (node.source / "pack/entities.yaml").write_text(pack)
        node.cli("pack", "load", str(node.source / "pack"), "--pin")
    deliver()
    if is_watched:
        node.cli("resolve", "sales", "append")
    write("sales_2.csv", WRITTEN + later)
    first.unlink()
    deliver()
    assert loader.values("sales") == expected

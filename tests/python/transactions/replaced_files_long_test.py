"""A replacement of one file is atomic when its node is killed, and beside another one."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from .doors import Doors, write
from .folder import csv
from .server import Server

BEFORE = [(11, 1), (12, 1), (13, 2)]
AFTER = [(11, 5), (13, 2), (14, 5)]


@pytest.mark.parametrize("key", ["id", "none"])
def test_a_killed_replacement_is_repeated(node: Server, key: str) -> None:
    items = Doors(node)
    items.load({"jan.csv": csv("id,n 11,1 12,1")}, "--key", key)
    items.load({"feb.csv": csv("id,n 13,2")})
    write(items.home, {"fixed.csv": csv("id,n 11,5 14,5")})
    command = "load", str(items.home / "fixed.csv"), "--name=items", "--replace-file=jan.csv"
    for point in "silver.commit.before", "rebuild.swap.before":
        node.crash(point, *command)
        assert items.rows() == BEFORE, point
        node.settle("items")
    node.crash("rebuild.swap.after", *command)
    assert items.rows() == AFTER
    node.settle("items")
    assert "already replaced" in node.error(*command)
    node.cli("table", "rebuild", "items")
    assert items.rows() == AFTER
    node.cli("undo", "items", "--yes")
    assert items.rows() == BEFORE


@pytest.mark.parametrize("key", ["id", "none"])
def test_one_of_two_simultaneous_replacements_is_refused(node: Server, key: str) -> None:
    items = Doors(node)
    items.load({"jan.csv": csv("id,n 11,1 12,1")}, "--key", key)

    def replace(n: int) -> str:
        return items.load({f"v{n}.csv": csv(f"id,n {n},{n}")}, "--replace-file=jan.csv")

    with ThreadPoolExecutor() as pool:
        reports = list(pool.map(replace, (21, 22)))
    assert items.rows() in ([(21, 21)], [(22, 22)]), reports

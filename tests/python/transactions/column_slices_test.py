"""A column's slice is replaced in any row order, and without the Bronze records of its rows."""

import json
import random
from pathlib import Path

import pytest
from loading.loader import Loader
from tiers import SEED

from .doors import Doors
from .server import Server
from .slices_test import amounts, costs


def test_rows_may_alternate_between_slices(node: Server) -> None:
    table = Doors(node)
    table.load({"a_2026-03-03.csv": costs("1:1 2:1 " * 20_100)}, "--slice", "column:day")
    table.load({"a_2026-03-09.csv": costs("2:7")})
    total = "SELECT count(*), sum(amount) FROM items"
    assert node.sql(total) == [(20_101, 20_107)]
    node.kill()
    node.start()
    node.cli("table", "verify", "items", "--from-bronze")
    node.cli("undo", "items", "--yes")
    assert node.sql(total) == [(40_200, 40_200)]


def test_expired_records_are_replaced_by_their_rows(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        table = Doors(node)
        table.load({"a_2026-03-03.csv": costs("1:5 2:1 3:2")}, "--slice", "column:day")
        node.set_clock(740)
        node.accept_clock()
        node.cli("retention", "run")
        table.load({"a_2028-04-03.csv": costs("4:7")})
        table.load({"a_2028-04-04.csv": costs("5:9")})
        table.load({"a_2028-04-05.csv": costs("4:6 5:7")})
        assert amounts(table) == [1, 2, 5, 6, 7]
        assert node.sql("SELECT DISTINCT _origin FROM items") == [("source",)], "none was copied"
        table.load({"a_2028-04-06.csv": costs("2:8")})
        assert amounts(table) == [2, 5, 6, 7, 8]
        assert node.sql("SELECT DISTINCT _origin FROM items") == [("source",)]
        assert "expired" in node.error("undo", "items", "--yes")
        node.cli("table", "verify", "items", "--from-bronze")


def test_files_are_replaced_without_their_expired_records(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        table = Doors(node)
        files = {"north.csv": costs("1:5 2:1"), "south.csv": costs("1:10 " * 9)}
        table.load(files, "--slice", "file")
        node.set_clock(740)
        node.accept_clock()
        node.cli("retention", "run")
        table.load({"west.csv": costs("4:7")})
        table.load({"north.csv": costs("1:6")})
        assert amounts(table) == [6, 7, *[10] * 9]
        assert node.sql("SELECT DISTINCT _origin FROM items") == [("source",)], "none was copied"
        node.cli("table", "verify", "items", "--from-bronze")


@pytest.mark.parametrize("prefix", ["", "m"])
@pytest.mark.parametrize("is_keyed", [False, True])
def test_slices_equal_their_model(loader: Loader, is_keyed: bool, prefix: str) -> None:
    """Exports arrive in any order. Those of a keyed table have overwritten records."""
    node, rng = loader.node, random.Random(SEED + is_keyed)
    Doors(node)
    flags = ["--name=items", "--slice=column:month", "--key=" + ("id" if is_keyed else "none")]
    model: dict[int, tuple[int, list[int]]] = {}
    numbers = iter(range(10, 1_000))
    for day in rng.sample(range(1, 29), 8):
        rows = [(rng.randint(1, 5), next(numbers)) for _ in range(rng.randint(2, 6))]
        lines = [f"k{amount},{prefix}{month},{amount}" for month, amount in rows]
        overwritten = [f"k{amount},{prefix}{month},0" for month, amount in rows[:1] * is_keyed]
        text = " / ".join(["id,month,amount", *overwritten, *lines])
        loader.load(f"spend_2026-02-{day:02}.csv", text, *flags)
        for month in {month for month, _ in rows}:
            delivered = (day, [amount for other, amount in rows if other == month])
            model[month] = max(model.get(month, delivered), delivered)
        expected = sorted(amount for _, kept in model.values() for amount in kept)
        assert loader.values("items", "amount") == expected, day
    node.cli("table", "verify", "items", "--from-bronze")


@pytest.mark.parametrize("key", ["id", "none"])
def test_only_the_elements_of_a_slice_are_rebuilt(loader: Loader, key: str) -> None:
    """In a keyed table, an order can move to another month, or be overwritten within its file."""
    node, rng = loader.node, random.Random(SEED)
    Doors(node)
    flags = ["--name=orders", "--slice=column:month", "--nested=tables", f"--key={key}"]

    def deliver(day: int, orders: list[tuple[int, int, int]]) -> None:
        records = (
            {
                "id": f"k{number}",
                "month": month,
                "lines": [{"n": day * 10 + n} for n in range(size)],
            }
            for number, month, size in orders
        )
        loader.load(f"orders_2026-02-{day:02}.ndjson", " / ".join(map(json.dumps, records)), *flags)

    deliver(1, [(number, 9, 1) for number in range(100, 150)])
    for day in range(2, 8):
        deliver(day, [(rng.randrange(6), rng.randrange(3), rng.randrange(4)) for _ in range(4)])
        lists = node.sql("SELECT lines FROM orders")
        expected = sorted(line["n"] for (lines,) in lists for line in json.loads(lines))
        assert loader.values("orders_lines") == expected, day
        node.cli("table", "verify", "orders_lines", "--from-bronze")
    rebuilds = [line for line in node.logged().splitlines() if "table rebuilt" in line]
    assert all("partial=true" in line for line in rebuilds[-10:]), rebuilds


@pytest.mark.parametrize("key", ["id", "none"])
def test_only_the_elements_of_a_file_are_rebuilt(loader: Loader, key: str) -> None:
    node, rng = loader.node, random.Random(SEED)
    Doors(node)
    flags = ["--name=orders", "--slice=file", "--nested=tables", f"--key={key}"]
    model: dict[str, list[int]] = {}

    def deliver(name: str, version: int, sizes: list[int]) -> None:
        records = (
            {
                "id": f"{name}{at}",
                "v": version,
                "lines": [{"n": version * 10 + n} for n in range(size)],
            }
            for at, size in enumerate(sizes)
        )
        loader.load(f"{name}.ndjson", " / ".join(map(json.dumps, records)), *flags)
        model[name] = [version * 10 + n for size in sizes for n in range(size)]

    deliver("south", 1, [1] * 50)
    for version in range(2, 8):
        sizes = [rng.randrange(4) for _ in range(rng.randint(1, 4))]
        deliver(rng.choice(["north", "west"]), version, sizes)
        assert loader.values("orders_lines") == sorted(
            n for amounts in model.values() for n in amounts
        )
        node.cli("table", "verify", "orders_lines", "--from-bronze")
    rebuilds = [line for line in node.logged().splitlines() if "table rebuilt" in line]
    assert all("partial=true" in line for line in rebuilds[-10:]), rebuilds

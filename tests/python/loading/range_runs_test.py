"""A load of new, ascending keys stores almost no key index, and its rows can still be changed."""

from collections.abc import Iterable

import pytest
from lake import Node
from scale.index_files import stored_runs

from .loader import Loader
from .typed_keys_test import pin, read, watch

ROWS = 50_000
# A little more than the smallest range run.
FEW_ROWS = 5_000


def index_bytes(node: Node, table: str) -> int:
    sizes = [run.stat().st_size for run in stored_runs(node, table)]
    assert sizes
    return sum(sizes)


def lines(header: str, rows: Iterable[str]) -> str:
    return " / ".join([header, *rows])


def totals(node: Node, table: str) -> tuple[int, int, int]:
    """Returns the rows, their sum and the number of change rows."""
    changes = f"(SELECT count(*) FROM {table}__changes)"
    (row,) = node.sql(f"SELECT count(*), sum(n)::bigint, {changes} FROM {table}")
    return row


def test_keyed_rows_are_updated_restored_and_loaded_again(loader: Loader) -> None:
    node = loader.node
    orders = lines("order_id,n", (f"O{2 * i:07},1" for i in range(ROWS)))
    loader.load("orders.csv", orders, "--key", "order_id")
    assert index_bytes(node, "orders") < ROWS / 2

    # Two rows change and one does not. A key in a gap and one with other padding are new.
    loader.load(
        "orders.csv", "order_id,n / O0000000,2 / O0099998,2 / O0000004,1 / O0000003,5 / O4,5"
    )
    assert totals(node, "orders") == (ROWS + 2, ROWS + 12, ROWS + 6)
    assert index_bytes(node, "orders") < ROWS / 2
    node.cli("undo", "orders", "--yes")
    restored = (ROWS, ROWS, ROWS + 12)
    assert totals(node, "orders") == restored

    loader.load("again.csv", orders + " / O0000002,1", "--name", "orders")
    assert totals(node, "orders") == restored
    node.cli("table", "verify", "orders", "--from-bronze")


def test_keyless_rows_are_appended_and_undone(loader: Loader) -> None:
    node = loader.node
    loader.load("clicks.csv", lines("page,n", (f"p{i % 9},1" for i in range(ROWS))))
    more = lines("page,n", (f"q{i % 9},2" for i in range(FEW_ROWS)))
    loader.load("more.csv", more, "--name", "clicks")
    assert totals(node, "clicks")[:2] == (ROWS + FEW_ROWS, ROWS + 2 * FEW_ROWS)
    assert index_bytes(node, "clicks") < ROWS / 2
    node.cli("undo", "clicks", "--yes")
    assert totals(node, "clicks")[:2] == (ROWS, ROWS)
    node.cli("table", "verify", "clicks", "--from-bronze")


def test_a_damaged_range_run_is_repaired(loader: Loader) -> None:
    node = loader.node
    loader.load("parts.csv", lines("id,n", (f"{i},1" for i in range(FEW_ROWS))), "--key", "id")
    assert index_bytes(node, "parts") < FEW_ROWS
    (run,) = stored_runs(node, "parts")
    damaged = bytearray(run.read_bytes())
    damaged[20] ^= 1
    run.write_bytes(damaged)
    node.cli("table", "verify", "parts", "--repair")
    loader.load("parts.csv", "id,n / 3,2 / 4,1")
    assert totals(node, "parts") == (FEW_ROWS, FEW_ROWS + 1, FEW_ROWS + 2)
    node.cli("table", "verify", "parts", "--from-bronze")


@pytest.mark.parametrize("stream", ["copies", "conflicts"])
def test_a_growing_file_may_repeat_a_guessed_key_only_with_its_content(
    loader: Loader, stream: str
) -> None:
    node = loader.node
    folder = watch(node, stream)
    rows = lines("id,n", (f"{3 * i + 31},{i % 2}" for i in range(FEW_ROWS)))
    folder.write("1.csv", rows)
    pin(loader, node.cli("pack", "infer", "--connector", stream, as_json=False).stdout)
    read(folder, "1.csv", rows)
    assert index_bytes(node, stream) < FEW_ROWS
    folder.write("1.csv", f"{rows} / 34,{1 if stream == 'copies' else 7}")
    run = node.cli("run", "start", stream, "--follow", check=False)
    assert bool(run.returncode) == (stream == "conflicts"), run.stderr
    assert totals(node, stream) == (FEW_ROWS, FEW_ROWS // 2, FEW_ROWS)


PACK = """
pack: seats
entities:
  - name: Seat
    table: seats
    streams: [seats]
    key: {path: $.id}
    fields:
      - {name: id, type: int64, from: $.id}
      - {name: n, type: int64, from: $.n}
      - {name: unused, type: string, from: $.unused}
"""


def test_a_redelivery_under_a_pack_without_a_field_can_be_verified(loader: Loader) -> None:
    node = loader.node
    node.token = node.tenant("repinned")
    folder = watch(node, "seats", pattern="*.ndjson")
    pin(loader, PACK)
    records = [f'{{"id": {i}, "n": 1}}' for i in range(FEW_ROWS)]
    read(folder, "1.ndjson", " / ".join(records))
    assert index_bytes(node, "seats") < FEW_ROWS
    pin(loader, PACK.replace("      - {name: unused, type: string, from: $.unused}\n", ""))
    read(folder, "2.ndjson", " / ".join(records[:10]))
    assert totals(node, "seats")[:2] == (FEW_ROWS, FEW_ROWS)
    node.cli("table", "verify", "seats", "--from-bronze")

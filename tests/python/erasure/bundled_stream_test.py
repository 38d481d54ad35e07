"""The commits of a streaming run write one object each, which no reader or operation notices."""

from collections.abc import Iterator

import bundles
import pytest
from bundled_stream import REJECTED, ROWS, Stream
from checksums.objects import faults
from erased import holders
from iceberg_tables.readers import ON_REQUEST, shared_duckdb
from pyiceberg.table import StaticTable
from rewrite_shop import others
from transactions.server import Server

TABLES = [
    "bronze.push_customers",
    "silver.customer",
    "silver.customer__changes",
    "system.data_quality_results",
    "system.dead_letters",
]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with Server(tmp_path_factory.mktemp("bundles"), ON_REQUEST) as node:
        yield node


def test_a_small_change_writes_two_objects_that_iceberg_readers_never_see(node: Server) -> None:
    stream = Stream(node)
    before = stream.objects()
    stream.push(*others(5, 10, version=2), REJECTED)
    written = [key for key in stream.objects() - before if "/_iceberg/" not in key]
    bundle_keys = sorted(key for key in written if key.startswith("bundles/"))
    parts = [list(bundles.parts((node.lake / key).read_bytes())) for key in bundle_keys]
    bronze, silver = ([key.rpartition(".")[2] for key in keys] for keys in parts)
    assert bronze == ["parquet"] * 3, parts
    # Each data file with updated rows has a deletion vector.
    assert set(silver) == {"parquet", "run", "puffin"} and silver.count("parquet") == 2, parts
    # A table's first snapshot is not delayed, and extracts its files.
    assert all(bundles.place(key) for key in set(written) - set(bundle_keys)), written

    states = {state["table"]: state["path"] for state in node.json("table", "publish")}
    for table in TABLES:
        [(count,)] = node.sql(f"SELECT count(*) FROM {table}")
        assert StaticTable.from_metadata(states[table]).scan().to_arrow().num_rows == count > 0
        assert (
            len(shared_duckdb().sql(f"FROM iceberg_scan('{states[table]}')").to_arrow_table())
            == count
        )
    assert not faults(node)


def test_an_erasure_leaves_no_byte_in_a_bundle(node: Server) -> None:
    stream = Stream(node)
    stream.push(stream.person(1, email=stream.email), *others(10, 5))
    stream.push(stream.person(2), stream.person(3, email=stream.email, spent="x"), REJECTED)
    # Only the change rows of this commit's Silver bundle have the person.
    stream.push({"id": f"{stream.marker}-1", "v": 4, "op": "delete"}, *others(0, 3, version=2))
    stream.push(*others(20, 5))
    assert len([key for key in holders(node.lake, stream.marker) if "bundles/" in key]) == 6
    before = node.sql(ROWS)

    stream.erase()

    stream.verify("customer")
    assert node.sql(ROWS) == before
    assert node.sql("SELECT source_key FROM system.dead_letters") == [("bad",)]
    assert not faults(node)

"""A source never writes into a table that it did not create, unless the user names that table."""

import json
import uuid
from collections.abc import Iterator

import psycopg
import pytest
from lake import Node
from servers import Database

from .loader import Loader


@pytest.fixture
def shop(database: Database) -> Iterator[psycopg.Connection]:
    name = f"shop_{uuid.uuid4().hex[:12]}"
    server = f"postgresql://postgres@127.0.0.1:{database.port}"
    with psycopg.connect(f"{server}/postgres", autocommit=True) as admin:
        admin.execute(f"CREATE DATABASE {name}")
    with psycopg.connect(f"{server}/{name}", autocommit=True) as connection:
        connection.execute("CREATE PUBLICATION lakewright FOR ALL TABLES")
        yield connection


def add_table(shop: psycopg.Connection, name: str) -> None:
    shop.execute(f"CREATE TABLE {name} (id int PRIMARY KEY, n int)")
    shop.execute(f"INSERT INTO {name} VALUES (71, 7), (2, 8)")


def test_a_database_leaves_loaded_tables_alone(loader: Loader, shop: psycopg.Connection) -> None:
    node = loader.node
    for table in ("orders", "refunds"):
        loader.load(f"{table}.csv", "id,n / 71,1 / 84,2")
    add_table(shop, "orders")
    url = f"url=postgresql://postgres@127.0.0.1:{shop.info.port}/{shop.info.dbname}"
    node.cli("connect", "postgres", url, "--name=shop", "--schedule=none")
    assert (loader.values("orders"), loader.values("shop_orders")) == ([1, 2], [7, 8])

    shop.execute("UPDATE orders SET n = 9 WHERE id = 71")
    add_table(shop, "refunds")
    add_table(shop, "carts")
    node.cli("sync", "shop")
    assert (loader.values("orders"), loader.values("shop_orders")) == ([1, 2], [8, 9])
    assert loader.values("refunds") == [1, 2]

    # The stream `carts` has no table yet, and a load must not become its table.
    loader.load("carts.csv", "id,n / 71,1")
    shop.execute("UPDATE carts SET n = 9")
    node.cli("sync", "shop")
    assert loader.values("carts") == [1]
    node.cli("connector", "delete", "shop", "--yes")


def test_a_stream_can_leave_the_table_of_a_written_pack(
    own_tenant: Node, shop: psycopg.Connection
) -> None:
    node = own_tenant
    loader = Loader(node, node.source / "written")
    entity = "{name: parts, table: parts, streams: [parts], key: {path: $.id}, fields: [FIELD]}"
    entity = entity.replace("FIELD", "{name: n, type: int64, from: $.n}")
    pack = loader.write("pack/entities.yaml", f"pack: yard\nentities: [{entity}]")
    node.cli("pack", "load", pack, "--pin")
    for table in ("parts", "bins"):
        add_table(shop, table)
    url = f"url=postgresql://postgres@127.0.0.1:{shop.info.port}/{shop.info.dbname}"
    command = ("connect", "postgres", url, "--name=depot", "--schedule=none")
    assert "parts already exists" in node.cli(*command, "--table=bins=parts", check=False).stderr
    assert node.json("connector", "list") == []
    for _ in range(2):
        node.cli(*command, "--table=parts=stock")
    assert [loader.values(table) for table in ("parts", "stock", "bins")] == [[], [7, 8], [7, 8]]
    node.cli("connector", "delete", "depot", "--yes")


def test_each_folder_has_its_own_table(node: Node) -> None:
    loader = Loader(node, node.source)
    for n, folder in enumerate(("seats", "partners")):
        loader.write(f"{folder}/1.csv", f"id,n / a,{n}")
        settings = (f"url={node.source / folder}", "--config", '{"settle_ms": 0}')
        for _ in range(2):
            node.cli("connect", "files", *settings, "--name", f"f{n}", "--schedule=none")
    assert (loader.values("seats"), loader.values("partners")) == ([0], [1])
    assert "--name seats" in loader.refusal("seats.csv", "id,n / a,5")
    loader.load("seats.csv", "id,n / a,5", "--name", "seats")
    assert loader.values("seats") == [5]


def test_a_table_is_kept_for_a_connector_that_has_not_run(own_tenant: Node) -> None:
    node = own_tenant
    loader = Loader(node, node.source / "unread")
    for n, name in enumerate(("first", "second")):
        loader.write(f"{name}/1.csv", f"id,n / k{n},{n}")
        config = json.dumps({"url": str(loader.directory / name), "settle_ms": 0})
        node.cli("connector", "create", "--name", name, "--kind", "files", "--config", config)
    pack = node.cli("pack", "infer", "--connector", "first", as_json=False).stdout
    node.cli("pack", "load", loader.write("pack/entities.yaml", pack), "--pin")
    for name in ("second", "first"):
        node.cli("sync", name)
    assert loader.values("records") == [0]


def test_a_default_stream_is_shared_only_by_name(node: Node) -> None:
    loader = Loader(node, node.source)
    for n, (name, settings) in enumerate({"a": {}, "b": {}, "c": {"stream": "records"}}.items()):
        loader.write(f"{name}/1.csv", f"id,n / k{n},{n}")
        config = json.dumps({"url": str(node.source / name), "settle_ms": 0, **settings})
        node.cli("connector", "create", "--name", name, "--kind", "files", "--config", config)
        if not settings:
            pack = node.cli("pack", "infer", "--connector", name, as_json=False).stdout
            node.cli("pack", "load", loader.write(f"packs/{name}/entities.yaml", pack), "--pin")
        node.cli("sync", name)
    assert (loader.values("records"), loader.values("b_records")) == ([0, 2], [1])

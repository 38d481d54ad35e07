"""Views: statements, clients, rights, dependencies and metadata."""

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pyarrow as pa
import pytest
from flightwire import command
from jdbc_calls_test import Driver
from lake import Node, wait_until
from pyarrow import flight
from view_shop import ENTITIES, GOLD, METRICS, Shop, sale


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("views")) as node:
        yield node


@pytest.fixture(scope="module")
def shop(node: Node) -> Shop:
    shop = Shop(node, GOLD)
    shop.cli("mart", "rebuild", "regions")
    shop.sql("CREATE VIEW north AS SELECT * FROM sale WHERE region = 'north'")
    return shop


@pytest.mark.parametrize("kind", ["VIEW", "MATERIALIZED VIEW"])
@pytest.mark.parametrize(
    "query",
    [
        "SELECT * FROM sale",
        "SELECT * FROM north",
        "SELECT region, n FROM regions",
        "SELECT * FROM sale WHERE false",
        "SELECT region, count(*), sum(amount) / 2, avg(amount) FROM sale GROUP BY ROLLUP (region)",
        'SELECT \'é;\'\'\' AS "Odd ""name"".x",\n\t[1, 2] AS l, NULL AS n -- comment',
        "WITH sale AS (SELECT id FROM sale) SELECT * FROM sale JOIN north USING (id)",
        "WITH RECURSIVE r AS (SELECT 1 n UNION ALL SELECT n+1 FROM r WHERE n < 3) SELECT n FROM r",
        "SELECT id, known_from FROM sale__history ORDER BY amount DESC LIMIT 2",
        "SELECT id, (SELECT max(amount) FROM north n WHERE n.id <> s.id) AS m FROM sale s",
        "SELECT id, _source_key AS k FROM sale",
        "SELECT [[1], NULL] l, ['a', NULL] t, named_struct('a', 1) s, TIME '10:00:00' c",
        "VALUES (1, 1.5), (2, NULL)",
        "SELECT region, MEASURE(mean_sale) AS m, MEASURE(total) FROM metrics.sales GROUP BY 1",
    ],
)
def test_a_view_returns_what_its_query_returns(shop: Shop, kind: str, query: str) -> None:
    shop.sql(f"/* é */ create or replace {kind} gold.Same AS {query}\n;")
    expected, actual = shop.client().sql(query), shop.client().sql("SELECT * FROM same")
    assert sorted(actual.to_pylist(), key=str) == sorted(expected.to_pylist(), key=str)
    listed = shop.client().table("CommandGetTables", f3="same", f5=1)["table_schema"][0]
    assert pa.ipc.read_schema(listed.as_buffer()).equals(actual.schema)


@pytest.mark.parametrize(
    ("statement", "message"),
    [
        ("CREATE VIEW north AS SELECT 1", "already exists"),
        ("CREATE VIEW sale AS SELECT 1", "table silver.sale already exists"),
        ("CREATE OR REPLACE VIEW regions AS SELECT 1", "table gold.regions already exists"),
        ("CREATE VIEW audit AS SELECT 1", "table system.audit already exists"),
        ("CREATE VIEW pg_class AS SELECT 1", "reserved"),
        ("CREATE VIEW sale__history AS SELECT 1", "is not valid"),
        ("CREATE VIEW silver.v AS SELECT 1", "schema silver is read-only"),
        ("CREATE VIEW other.gold.v AS SELECT 1", "is not in database"),
        ("CREATE VIEW v AS SELECT nothing FROM sale", "nothing"),
        ("CREATE VIEW v AS SELECT * FROM nowhere", "nowhere"),
        ("CREATE VIEW v AS SELECT * FROM sale WHERE id = $1", "parameters"),
        ("CREATE VIEW v AS DELETE FROM sale", "defined by a query"),
        ("CREATE VIEW v AS SELECT 1; SELECT 2", "statement"),
        ("CREATE VIEW v AS", "expected a query"),
        ("CREATE VIEW v (a, b) AS SELECT 1", "names 2 columns"),
        ("CREATE VIEW v AS SELECT a.id, b.id FROM sale a, sale b", "more than once"),
        ("CREATE VIEW v AS SELECT sum(mean_sale) FROM metrics.sales", "MEASURE"),
        ("CREATE OR REPLACE VIEW north AS SELECT * FROM north", "would read itself"),
        ("CREATE MATERIALIZED VIEW v AS SELECT _snapshot FROM regions", "_snapshot is reserved"),
        ("DROP VIEW v", "does not exist"),
        ("DROP VIEW IF EXISTS regions", "is a table"),
        ("DROP MATERIALIZED VIEW north", "use DROP VIEW"),
        ("REFRESH MATERIALIZED VIEW north", "materialized view north"),
    ],
)
def test_invalid_statements(shop: Shop, statement: str, message: str) -> None:
    assert message in shop.error(statement)


def test_names_in_a_view_are_independent_of_the_reader(shop: Shop) -> None:
    assert shop.sql("WITH sale AS (SELECT 1 AS amount) SELECT sum(amount) FROM north") == [(40,)]
    assert shop.sql("WITH north AS (SELECT 1 AS amount) SELECT amount FROM north") == [(1,)]
    assert shop.sql(f"SELECT max(gold.north.amount) FROM {shop.tenant}.gold.north") == [(30,)]
    info = shop.client().info("CommandStatementQuery", f1="SELECT * FROM north")
    assert b"sale" in info.app_metadata
    assert "north" in shop.error("SELECT * FROM north", shop.node.tenant("another"))


@pytest.mark.parametrize("kind", ["VIEW", "MATERIALIZED VIEW"])
def test_column_lists_and_conditions(shop: Shop, kind: str) -> None:
    query = "SELECT a.id, b.id, b.amount FROM north a JOIN north b ON a.id < b.id"
    shop.sql(f'CREATE {kind} IF NOT EXISTS pairs (x, "Y") AS {query}')
    shop.sql(f"CREATE {kind} IF NOT EXISTS pairs AS SELECT 1")
    rows = shop.client().sql("SELECT * FROM pairs").to_pylist()
    assert rows == [{"x": "a", "Y": "b", "amount": 30}]
    shop.sql(f"DROP {kind} IF EXISTS absent, pairs")
    assert "pairs" in shop.error("SELECT * FROM pairs")


def test_a_star_over_a_mart(shop: Shop) -> None:
    shop.sql("CREATE VIEW starred AS SELECT * FROM regions")
    for query in ("SELECT * FROM regions", "SELECT region, n FROM starred"):
        shop.sql(f"CREATE OR REPLACE MATERIALIZED VIEW copied AS {query}")
        shop.sql("CREATE OR REPLACE VIEW outermost AS SELECT * FROM copied ORDER BY n")
        assert shop.sql("SELECT * FROM outermost") == [("south", 1), ("north", 2)]
    shop.sql("CREATE OR REPLACE VIEW copied AS SELECT 'x' AS region, 0 AS n")
    assert shop.sql("SELECT * FROM outermost") == [("x", 0)]


def test_a_natural_join_ignores_build_columns(shop: Shop) -> None:
    shop.sql("CREATE MATERIALIZED VIEW tops AS SELECT region, max(amount) m FROM sale GROUP BY 1")
    query = "SELECT region, tops.m, r.n FROM gold.tops NATURAL JOIN regions AS r ORDER BY 1"
    assert shop.sql(query) == [("north", 30, 2), ("south", 5, 1)]
    shop.sql("DROP VIEW tops")


def test_a_view_keeps_its_order(shop: Shop) -> None:
    shop.sql("CREATE VIEW ranked AS SELECT id, region FROM sale ORDER BY amount")
    assert shop.sql("SELECT id FROM ranked LIMIT 2") == [("c",), ("a",)]
    peers = "SELECT count(*) FROM ranked r WHERE r.region = s.region"
    assert shop.sql(f"SELECT ({peers}) FROM sale s ORDER BY id") == [(2,), (2,), (1,)]


def test_ratios_cannot_be_added_up_through_a_view(shop: Shop) -> None:
    shop.sql(
        "CREATE VIEW means AS SELECT region, MEASURE(mean_sale) m FROM metrics.sales GROUP BY 1"
    )
    assert "MEASURE" in shop.error("SELECT sum(m) FROM means")


def test_every_client_route_changes_views_and_no_plan_is_stale(shop: Shop) -> None:
    client = shop.client()

    def update(name: str, value: str | bytes) -> None:
        descriptor = flight.FlightDescriptor.for_command(command(name, f1=value))
        writer, reader = client.client.do_put(descriptor, pa.schema([]), client.options)
        writer.done_writing()
        reader.read()
        writer.close()

    def jdbc(statement: str) -> None:
        handle, columns, _ = Driver.prepared(client, statement)
        assert not columns.names
        update("CommandPreparedStatementUpdate", handle)

    with shop.node.connect(shop.token) as connection, connection.cursor() as cursor:
        routes = [
            cursor.execute,
            cursor.executescript,
            jdbc,
            lambda statement: update("CommandStatementUpdate", statement),
            lambda statement: shop.cli("sql", statement),
        ]
        for n, route in enumerate(routes):
            route(f"CREATE VIEW routed AS SELECT {n} AS c{n}")
            cursor.execute("SELECT * FROM routed")
            assert cursor.fetch_arrow_table().to_pylist() == [{f"c{n}": n}]
            assert Driver.prepared(client, "SELECT * FROM routed")[1].names == [f"c{n}"]
            route("DROP VIEW routed")
        client.prepare("CREATE VIEW routed AS SELECT 1")
        cursor.adbc_execute_schema("CREATE VIEW routed AS SELECT 1")
        assert "routed" in shop.error("SELECT * FROM routed")

        cursor.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        for n in range(2):
            shop.sql(f"CREATE OR REPLACE VIEW routed AS SELECT {n} AS n")
            cursor.execute("SELECT n FROM routed")
            assert cursor.fetchall() == [(n,)]


def test_only_the_owner_or_an_engineer_changes_a_view(shop: Shop) -> None:
    owner, other = shop.user("analyst"), shop.user("analyst")
    shop.sql("CREATE VIEW owned AS SELECT 1 AS n", owner)
    for statement in ("DROP VIEW owned", "CREATE OR REPLACE VIEW owned AS SELECT 2 AS n"):
        assert "owner or an engineer" in shop.error(statement, other)
    shop.sql("CREATE OR REPLACE VIEW owned AS SELECT 3 AS n", shop.user("engineer"))
    shop.sql("CREATE VIEW borrowed AS SELECT n FROM owned", other)
    assert shop.sql("SELECT n FROM borrowed", owner) == [(3,)]
    assert "view borrowed" in shop.error("DROP VIEW owned CASCADE", owner)
    shop.sql("DROP VIEW borrowed", other)
    shop.sql("DROP VIEW owned", owner)
    assert "role" in shop.error("CREATE VIEW v AS SELECT 1", shop.user("operator"))


def test_a_view_uses_the_rights_of_its_reader(shop: Shop) -> None:
    analyst = shop.user("analyst")
    shop.sql("CREATE VIEW people AS SELECT email FROM users")
    assert shop.sql("SELECT * FROM people")
    for statement in ("SELECT * FROM people", "CREATE VIEW v AS SELECT * FROM people"):
        assert "reads system.users" in shop.error(statement, analyst)
    assert "system.users" in shop.error("CREATE MATERIALIZED VIEW v AS SELECT * FROM people")
    shop.sql("CREATE VIEW emails AS SELECT 'none' AS email")
    shop.sql("CREATE MATERIALIZED VIEW kept AS SELECT * FROM emails")
    assert "break view kept" in shop.error("CREATE OR REPLACE VIEW emails AS SELECT * FROM people")


def test_materialized_views_follow_their_inputs_and_definitions(node: Node) -> None:
    shop = Shop(node)
    shop.sql("CREATE VIEW base AS SELECT amount FROM sale")
    shop.sql("CREATE MATERIALIZED VIEW summed AS SELECT sum(amount) AS n FROM base")
    shop.sql("CREATE MATERIALIZED VIEW doubled AS SELECT n * 2 AS n FROM summed")
    assert shop.sql("SELECT * FROM doubled") == [(90,)]
    shop.sql("CREATE OR REPLACE VIEW base AS SELECT amount + 1 AS amount FROM sale")
    assert shop.sql("SELECT * FROM doubled") == [(96,)]
    failing = "AS SELECT sum(region::int) AS n FROM sale"
    for name in ("summed", "fresh"):
        assert "rolled back" in shop.error(f"CREATE OR REPLACE MATERIALIZED VIEW {name} {failing}")
    assert shop.sql("SELECT matviewname FROM pg_matviews") == [("doubled",), ("summed",)]
    shop.sql("CREATE OR REPLACE MATERIALIZED VIEW summed AS SELECT 'x' x, max(amount) n FROM sale")
    assert shop.sql("SELECT * FROM doubled") == [(60,)]
    shop.ingest({"id": "b", "op": "delete"})
    shop.sql("REFRESH MATERIALIZED VIEW doubled")
    assert shop.sql("SELECT * FROM doubled") == [(20,)]
    shop.ingest(sale("a", None, 50))
    wait_until("the refresh", lambda: shop.sql("SELECT * FROM doubled") == [(100,)], 120)

    assert "drop doubled first" in shop.error("DROP VIEW summed")
    assert "break view doubled" in shop.error("CREATE OR REPLACE VIEW summed AS SELECT 1 AS x")
    assert "itself" in shop.error("CREATE OR REPLACE VIEW summed AS SELECT * FROM doubled")
    assert "DROP VIEW" in shop.cli("table", "delete", "doubled", "--yes", check=False).stderr
    shop.sql("DROP VIEW summed CASCADE")
    assert shop.sql("SELECT name FROM system.tables WHERE schema = 'gold'") == []


def test_packs_cannot_break_views(node: Node) -> None:
    shop = Shop(node, GOLD)
    shop.sql("CREATE VIEW everything AS SELECT * FROM sale")
    shop.sql("CREATE VIEW counts AS SELECT n FROM regions")
    shop.sql("CREATE VIEW totals AS SELECT MEASURE(total) AS n FROM metrics.sales")

    def refused(files: dict[str, str]) -> set[str]:
        plan = json.loads(shop.cli("pack", "plan", shop.pack(GOLD | files)).stdout)
        return {entry["entity"] for entry in plan if entry["action"] == "refused"}

    assert refused({}) == set()
    renamed = {"entities.yaml": ENTITIES.replace("name: id,", "name: code,")}
    assert refused(renamed) == {"view everything"}
    assert refused({"regions.sql": "SELECT region FROM sale"}) == {"view counts"}
    assert refused({"marts.yaml": "marts: []"}) == {"view counts"}
    assert refused({"metrics.yaml": METRICS.replace("total", "gross")}) == {"view totals"}
    assert "mart regions" in refused({"regions.sql": "SELECT 1 AS n FROM everything"})
    colliding = ENTITIES.replace("shop", "other").replace("table: sale", "table: totals")
    for files, view in ((GOLD | renamed, "everything"), ({"entities.yaml": colliding}, "totals")):
        pinned = shop.cli("pack", "load", shop.pack(files), "--pin", check=False)
        assert pinned.returncode and f"view {view}" in pinned.stderr
    assert "everything" in shop.cli("table", "delete", "sale", "--yes", check=False).stderr
    assert shop.cli("pack", "delete", "views", "--yes", check=False).returncode

    wider = ENTITIES.replace("int64", '"decimal(30,2)"')
    wider += "      - {name: note, type: string, from: $.note}\n"
    shop.cli("pack", "load", shop.pack(GOLD | {"entities.yaml": wider}), "--pin")
    columns = {row[3]: row[4] for row in shop.sql("SHOW COLUMNS FROM everything")}
    assert "note" not in columns and columns["amount"] == "Decimal128(30, 2)"
    assert shop.client().sql("SELECT * FROM everything").column_names == list(columns)


def test_concurrent_changes_are_kept_and_a_version_can_be_restored(node: Node) -> None:
    shop = Shop(node)
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda n: shop.sql(f"CREATE VIEW v{n} AS SELECT {n} AS n"), range(16)))
    assert len(shop.sql("SHOW VIEWS")) == 16
    versions = [p for p in json.loads(shop.cli("pack", "list").stdout) if p["name"] == "views"]
    assert len(versions) == 10
    shop.sql("DROP VIEW v7")
    shop.cli("pack", "pin", versions[0]["hash"])
    assert shop.sql("SELECT n FROM v7") == [(7,)]


def test_clients_list_views_models_and_days(shop: Shop) -> None:
    client = shop.client()
    assert "metrics" in client.table("CommandGetDbSchemas")["db_schema_name"].to_pylist()
    assert ("metrics",) in shop.sql("SHOW SCHEMAS")
    tables = {t["table_name"]: t for t in client.table("CommandGetTables", f5=1).to_pylist()}
    for schema, name, kind, relkind in (
        ("gold", "north", "VIEW", "v"),
        ("gold", "regions__days", "TABLE", "r"),
        ("metrics", "sales", "TABLE", "r"),
    ):
        assert (tables[name]["db_schema_name"], tables[name]["table_type"]) == (schema, kind)
        listed = pa.ipc.read_schema(pa.py_buffer(tables[name]["table_schema"]))
        actual = client.sql(f"SELECT * FROM {schema}.{name}").schema
        assert [listed.field(f.name).type for f in actual] == actual.types
        assert [row[3] for row in shop.sql(f"SHOW COLUMNS FROM {schema}.{name}")] == listed.names
        assert kind in shop.sql(f"SHOW TABLES FROM {schema} LIKE '{name}'")[0][3]
        oid = f"'{schema}.{name}'::regclass"
        rows = shop.sql(f"SELECT relkind, relnatts FROM pg_class WHERE oid = {oid}")
        assert rows == [(relkind, len(listed))]
    assert b"Sum of amounts" in listed.field("total").metadata[b"ARROW:FLIGHT:SQL:REMARKS"]
    [(description,)] = shop.sql(
        "SELECT col_description(attrelid, attnum) FROM pg_attribute "
        f"WHERE attrelid = {oid} AND attname = 'total'"
    )
    assert "Sum of amounts" in description
    for statement in (
        "SHOW CREATE VIEW north",
        "SELECT pg_get_viewdef('north')",
        "SELECT definition FROM pg_views WHERE viewname = 'north'",
    ):
        assert shop.sql(statement)[0][-1] == "SELECT * FROM sale WHERE region = 'north'"
    assert ("amount", "Int64", "YES") in shop.sql("DESCRIBE north")


def test_audit_days_count_the_actions_of_users_without_naming_them(node: Node) -> None:
    shop = Shop(node)
    analyst = shop.user("analyst")
    shop.sql("CREATE VIEW v AS SELECT 1")
    shop.error("DROP VIEW v", analyst)
    node.cli("user", "create", "--email", "a@b.c", "--role", "admin", token=analyst, check=False)
    query = "SELECT kind, sum(actions), sum(refused) FROM system.audit_days GROUP BY 1 ORDER BY 1"
    wait_until("both denials", lambda: sum(row[2] for row in shop.sql(query, analyst)) == 2)
    assert shop.sql(query, analyst) == [
        ("create_connector", 1, 0),
        ("create_tenant", 1, 0),
        ("create_token", 2, 0),
        ("create_user", 3, 1),
        ("create_view", 1, 0),
        ("drop_view", 1, 1),
        ("pin_pack", 1, 0),
        ("start_run", 1, 0),
    ]

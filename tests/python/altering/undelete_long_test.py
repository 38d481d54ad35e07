"""Undeleting a table where it meets access rules, packs, SQL, erasure and the sweeps."""

from pathlib import Path

import psycopg
from console.console_site import Site
from lake import wait_until
from transactions.server import Server

from .shop import Shop

ENTITY = """- {{name: {0}, table: {0}, streams: [{0}], key: {{path: $.id}},
   fields: [{{name: n, type: int64, from: $.n}}]}}
"""


def viewer(shop: Shop, name: str) -> str:
    shop.node.cli("user", "create", "--email", f"{name}@x.example", "--role", "viewer")
    return shop.node.json("token", "create", "--user", f"{name}@x.example")["secret"]


def test_rules_return_and_nobody_gains_access(shop: Shop) -> None:
    node, query = shop.node, "SELECT id, phone FROM staff"
    shop.load("staff.csv", "id,site,phone / 11,elm,secret / 25,fir,secret")
    shop.load("sites.csv", "id,site / 71,elm / 93,oak")
    ann, *others = (viewer(shop, name) for name in ("ann", "bob", "cy", "dee"))
    node.cli(
        "sql",
        """GRANT USAGE ON SCHEMA silver TO PUBLIC; CREATE GROUP crew;
        GRANT SELECT ON staff TO "ann@x.example", "bob@x.example", crew;
        ALTER TABLE staff ENABLE ROW LEVEL SECURITY;
        CREATE POLICY near ON staff USING (site IN (SELECT site FROM sites));
        ALTER TABLE staff ALTER COLUMN phone SET MASK""",
    )
    seen = node.sql(query, ann)
    assert len(seen) == 1 and "secret" not in str(seen)
    shop.alter("delete", "staff")
    node.cli(
        "sql",
        """DROP GROUP crew; CREATE GROUP crew WITH USER "cy@x.example";
        REVOKE ALL ON ALL TABLES IN SCHEMA silver FROM "bob@x.example";
        ALTER DEFAULT PRIVILEGES IN SCHEMA silver GRANT SELECT ON TABLES TO "dee@x.example" """,
    )
    node.cli("table", "undelete", "staff")
    assert node.sql(query, ann) == seen
    assert all(node.cli("sql", query, token=token, check=False).returncode for token in others)

    shop.alter("delete", "staff")
    assert "policy near of silver.staff" in shop.refused("delete", "sites")
    node.cli("table", "undelete", "staff")
    assert node.sql(query, ann) == seen


def test_dropping_a_group_does_not_lift_its_restriction(shop: Shop) -> None:
    node, ann = shop.node, viewer(shop, "ann")
    shop.load("staff.csv", "id,site / 11,elm / 25,fir")
    node.cli(
        "sql",
        """GRANT USAGE ON SCHEMA silver TO PUBLIC; GRANT SELECT ON staff TO PUBLIC;
        CREATE GROUP crew WITH USER "ann@x.example"; ALTER TABLE staff ENABLE ROW LEVEL SECURITY;
        CREATE POLICY anyone ON staff USING (true);
        CREATE POLICY near ON staff AS RESTRICTIVE TO crew USING (site = 'elm')""",
    )
    shop.alter("delete", "staff")
    assert "names group crew" in node.cli("sql", "DROP GROUP crew", check=False).stderr
    node.cli("table", "undelete", "staff")
    assert node.sql("SELECT site FROM staff", ann) == [("elm",)]


def test_later_records_and_pack_changes_are_kept(shop: Shop) -> None:
    def pin(*tables: str) -> None:
        entities = "".join(map(ENTITY.format, tables))
        shop.pin("yard", {"entities.yaml": f"pack: yard\nentities:\n{entities}"})

    pin("bolt", "nut")
    shop.feed("bolt", "id,n / 11,1 / 25,2")
    shop.alter("delete", "bolt")
    shop.feed("bolt", "id,n / 25,3 / 47,4")
    pin("nut", "washer")
    shop.node.cli("table", "undelete", "bolt")
    shop.node.cli("run", "start", "from_bolt", "--follow")
    assert shop.values("bolt") == [1, 3, 4]
    shop.feed("washer", "id,n / 11,7")
    for table in ("bolt", "nut", "washer"):
        shop.alter("delete", table)
    for table in ("bolt", "washer"):
        shop.node.cli("table", "undelete", table)
    shop.feed("bolt", "id,n / 11,5")
    assert (shop.values("bolt"), shop.values("washer")) == ([3, 4, 5], [7])
    assert [of["table"] for of in shop.node.json("table", "list", "--deleted")] == ["silver.nut"]
    shop.verify("bolt")


def test_a_streaming_connector_loses_no_record(shop: Shop) -> None:
    node, entities = shop.node, ENTITY.format("bolt") + ENTITY.format("nut")
    shop.pin("yard", {"entities.yaml": f"pack: yard\nentities:\n{entities}"})
    shop.feed("bolt", "id,n / 0,0")
    node.cli("run", "start", "from_bolt", "--mode", "streaming")
    for n, command in enumerate([("delete", "bolt", "--yes"), ("undelete", "bolt")] * 2, 1):
        node.cli("table", *command)
        Path(shop.write("next.csv", f"id,n / {n},{n}")).rename(shop.directory / f"bolt/p{n}.csv")
        if command[0] == "delete":
            continue
        count = "SELECT count(*) FROM bronze.files_bolt"
        wait_until("the file is read", lambda n=n, count=count: node.sql(count) == [(n + 1,)], 60)
    wait_until("the table catches up", lambda: shop.values("bolt") == [0, 1, 2, 3, 4], 60)
    node.cli("connector", "pause", "from_bolt")
    shop.verify("bolt")


def test_tables_that_sql_created_return(shop: Shop) -> None:
    node, ann = shop.node, viewer(shop, "ann")
    shop.load("parts.csv", "id,n / 11,1 / 25,2")
    with psycopg.connect(**node.postgres(), autocommit=True) as session:
        for statement in [
            "CREATE TABLE frozen AS SELECT n FROM parts",
            "GRANT USAGE ON SCHEMA gold TO PUBLIC",
            "GRANT SELECT ON frozen TO PUBLIC",
            "CREATE SCHEMA own",
            "CREATE TABLE own.typed (n integer NOT NULL)",
            "INSERT INTO own.typed VALUES (5)",
            "DROP TABLE frozen",
            "DROP SCHEMA own CASCADE",
            # Only ten versions of the views are kept.
            *(f"CREATE VIEW v{n} AS SELECT 1 AS n" for n in range(11)),
        ]:
            session.execute(statement)
        shop.load("parts.csv", "id,n / 25,3")
        for table in ("frozen", "own.typed"):
            node.cli("table", "undelete", table)
        session.execute("INSERT INTO own.typed VALUES (6)")
    assert node.sql("SELECT n FROM frozen ORDER BY n", ann) == [(1,), (2,)]
    assert shop.values("own.typed") == [5, 6]


def test_the_console_undeletes(shop: Shop) -> None:
    shop.load("parts.csv", "id,n / 11,1 / 25,2")
    table, client = shop.alter("delete", "parts")["id"], Site(shop.node).http(shop.node.token)
    assert "/deleted-tables" in client.get("/tables").text
    assert table in client.get("/deleted-tables").text
    assert "Undeleted silver.parts" in client.post("/deleted-tables", {"id": table}).text
    assert shop.values("parts") == [1, 2]


def test_an_erasure_reaches_deleted_and_undeleted_tables(shop: Shop) -> None:
    node = shop.node
    for table in ("guests", "members"):
        shop.load(f"{table}.csv", "id,email / 11,kim@example.com / 25,lee@example.com")
        shop.alter("delete", table)
    node.cli("table", "undelete", "members")
    node.cli("erase", "run", "--subject", "kim@example.com", "--yes", timeout=300)
    assert shop.values("members", "id") == [25]
    assert not list(node.lake.glob("silver/**/entity=guests/**/*.parquet"))
    assert "no deleted table" in node.cli("table", "undelete", "guests", check=False).stderr


def test_a_table_expires_without_the_files_of_its_namesake(tmp_path: Path) -> None:
    with Server(tmp_path) as node:
        node.set_clock(0)
        shop = Shop(node)
        shop.load("parts.csv", "id,n / 11,1 / 25,2")
        first = shop.alter("delete", "parts")["id"]
        shop.load("parts.csv", "id,n / 47,3 / 59,4")
        node.set_clock(1)
        shop.alter("delete", "parts")
        node.set_clock(2)
        wait_until("the first expires", lambda: len(node.json("table", "list", "--deleted")) == 1)
        assert "no deleted table" in node.error("table", "undelete", first)
        assert not node.restore()["gone"]
        node.cli("table", "undelete", "parts")
        node.cli("backup", "verify", token=node.admin)
        assert shop.values("parts") == [3, 4]

"""A SQL table has its own record, masks and policies."""

import json
from typing import Any

import psycopg
import pytest
from dbt_projects.project import Database, Tenant

from .server import Server

OPEN = """GRANT USAGE ON SCHEMA silver, gold TO PUBLIC;
    ALTER DEFAULT PRIVILEGES IN SCHEMA silver, gold GRANT SELECT ON TABLES TO PUBLIC"""
MAIL = "ana@x.example"


class Office:
    """A tenant whose viewer is granted every new table, so that a lost rule shows a value."""

    def __init__(self, node: Server) -> None:
        self.node, self.tenant = node, Tenant(node)
        self.viewer_token = self.tenant.user("viewer")
        self.owner.sql(OPEN)

    @property
    def owner(self) -> Database:
        return Database(self.node.postgres(dbname=self.tenant.slug))

    @property
    def viewer(self) -> Database:
        return Database(self.node.postgres(self.viewer_token, dbname=self.tenant.slug))

    def copy(self, table: str) -> None:
        """Creates a table that has no source in Silver."""
        self.owner.sql(f"CREATE TABLE {table} (id int, mail text)")
        with (
            self.owner.connect() as connection,
            connection.cursor().copy(f"COPY {table} FROM STDIN") as copy,
        ):
            copy.write_row((1, MAIL))

    def reads(self, relation: str) -> list[tuple[Any, ...]]:
        return self.viewer.sql(f"SELECT * FROM {relation} ORDER BY 1")

    def pinned_views(self) -> dict[str, Any]:
        packs = self.node.json("pack", "list")
        (views_pack,) = (pack for pack in packs if pack["name"] == "views" and pack["pinned_by"])
        return views_pack

    def stored_views(self) -> set[str]:
        """Returns the relations in the pinned pack of views."""
        files = {file["path"]: file["content"] for file in self.node.json("pack", "show", "views")}
        return set(json.loads(files["views.json"]))


@pytest.fixture(scope="module")
def office(node: Server) -> Office:
    return Office(node)


def test_only_a_change_that_views_see_pins_their_pack(office: Office) -> None:
    office.copy("read")
    office.owner.sql("CREATE VIEW reader AS SELECT id FROM read")
    before = office.pinned_views()["hash"]
    office.copy("unread")
    office.owner.sql("UPDATE read SET id = 2", "ALTER TABLE unread ADD n int", "DROP TABLE unread")
    assert office.pinned_views()["hash"] == before
    assert office.reads("reader") == [(2,)]
    office.owner.sql("ALTER TABLE read ADD n int")
    assert office.pinned_views()["hash"] != before


def test_a_mask_covers_earlier_and_later_copies(office: Office) -> None:
    office.copy("lead")
    office.owner.sql(
        "CREATE TABLE early AS SELECT id, upper(mail) AS loud FROM lead",
        "CREATE MATERIALIZED VIEW kept AS SELECT * FROM early",
        "ALTER TABLE lead RENAME mail TO address",
        "ALTER TABLE lead RENAME TO prospect",
        "ALTER TABLE prospect ALTER address SET MASK",
        "CREATE TEMP TABLE between_ AS TABLE prospect",
        "CREATE TABLE late AS TABLE between_",
    )
    copies = ["prospect", "early", "kept", "late"]
    assert [office.reads(name) for name in copies] == [[(1, None)]] * 4
    assert "gold.prospect ALTER COLUMN address SET MASK" in str(office.node.json("access", "list"))
    office.owner.sql("GRANT UNMASK ON late TO PUBLIC")
    assert office.reads("late") == [(1, MAIL)]
    office.owner.sql("ALTER TABLE prospect ALTER address DROP MASK")
    assert [office.reads(name)[0][1].lower() for name in copies] == [MAIL] * 4


def test_a_mask_covers_a_copy_from_names_that_were_never_committed(office: Office) -> None:
    office.owner.sql(
        "BEGIN",
        f"CREATE TABLE arrival AS SELECT 1 AS id, '{MAIL}' AS m",
        "CREATE TABLE extract_ AS TABLE arrival",
        "ALTER TABLE arrival RENAME m TO mail",
        "ALTER TABLE arrival RENAME TO guest",
        "COMMIT",
        "ALTER TABLE guest ALTER mail SET MASK",
    )
    assert office.reads("extract_") == [(1, None)]


def test_a_mask_covers_a_copy_within_a_new_table(office: Office) -> None:
    office.owner.sql(
        "BEGIN",
        f"CREATE TABLE twin AS SELECT 1 AS id, '{MAIL}' AS m, '' AS spare",
        "UPDATE twin SET spare = m",
        "ALTER TABLE twin RENAME m TO mail",
        "COMMIT",
        "ALTER TABLE twin ALTER mail SET MASK",
    )
    assert office.reads("twin") == [(1, None, None)]


def test_a_mask_outlasts_its_rows_and_its_table(office: Office) -> None:
    office.copy("staff")
    office.owner.sql("ALTER TABLE staff ALTER mail SET MASK", "ALTER TABLE staff RENAME mail TO m")
    for change in (
        ["TRUNCATE staff", f"INSERT INTO staff SELECT 1, '{MAIL}'"],
        ["DROP TABLE staff", f"CREATE TABLE staff AS SELECT 1 AS id, '{MAIL}' AS m"],
    ):
        office.owner.sql(*change)
        assert office.reads("staff") == [(1, None)]
    office.owner.sql("DROP TABLE staff", f"CREATE VIEW staff AS SELECT '{MAIL}' AS m")
    assert "whose column m is masked" in office.viewer.error("TABLE staff")
    office.owner.sql("ALTER TABLE staff ALTER m DROP MASK")
    assert office.reads("staff") == [(MAIL,)]


def test_rules_commit_with_a_model_on_every_run(office: Office) -> None:
    def hook(status: str) -> str:
        return f"""ALTER TABLE won ENABLE ROW LEVEL SECURITY;
            CREATE POLICY own ON won USING (status = '{status}');
            ALTER TABLE won ALTER customer_id SET MASK"""

    build = "CREATE TABLE won__dbt_tmp AS SELECT id, customer_id, status FROM orders"
    swap = "ALTER TABLE won__dbt_tmp RENAME TO won"
    office.owner.sql("BEGIN", build, swap, hook("open"), "COMMIT")
    assert office.reads("won") == [(1, None, "open"), (3, None, "open")]
    again = ["BEGIN", build, "ALTER TABLE won RENAME TO won__dbt_backup", swap, hook("shipped")]
    office.owner.sql(*again, "ROLLBACK")
    assert [row[0] for row in office.reads("won")] == [1, 3]
    office.owner.sql(*again, "COMMIT")
    assert [row[0] for row in office.reads("won")] == [2, 4]
    assert "already exists" in office.owner.error("BEGIN", "DELETE FROM won", hook("open"))


def test_a_rule_cannot_be_left_behind_by_a_rename(office: Office) -> None:
    begin = ["BEGIN", "CREATE TABLE a (mail text)", "ALTER TABLE a ALTER mail SET MASK"]
    for rename in ("TO b", "mail TO address"):
        assert "before that change" in office.owner.error(*begin, f"ALTER TABLE a RENAME {rename}")


def test_only_engineers_write_and_only_administrators_mask(office: Office) -> None:
    office.copy("note")
    assert "not allowed to write tables" in office.viewer.error("INSERT INTO note VALUES (2)")
    with pytest.raises(psycopg.errors.InsufficientPrivilege):
        office.tenant.sql("BEGIN", "DELETE FROM note", "ALTER TABLE note ALTER mail SET MASK")

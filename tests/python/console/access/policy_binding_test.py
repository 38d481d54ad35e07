"""No change of a table, view or group alters the meaning of a row policy."""

from pathlib import Path

import psycopg
import pytest
from access_company import Company
from console_site import Site
from lake import wait_until

OWN = "account IN (SELECT account FROM {} WHERE email = current_user)"
TERRITORY = "id,email,account\n1,ann@x.example,alder\n2,bob@x.example,beech\n"
COPY = "SELECT email, account FROM silver.territory"
RENAMED = "SELECT email, account AS name FROM silver.territory"
TITLE = "policy own of silver.deal"


class Sales(Company):
    """Ann's territory includes deal 1 of three."""

    def __init__(self, site: Site, slug: str) -> None:
        super().__init__(site, slug)
        self.load("deal", "id,account,amount\n1,alder,70\n2,beech,1000\n3,cork,800\n")
        self.load("territory", TERRITORY)
        self.ann = self.viewer("ann")
        self.owner.execute("""GRANT USAGE ON SCHEMA silver, gold TO PUBLIC;
            GRANT SELECT ON deal TO PUBLIC; ALTER TABLE deal ENABLE ROW LEVEL SECURITY;
            CREATE POLICY own ON deal USING (false)""")

    def admit(self, condition: str) -> None:
        self.owner.execute(f"ALTER POLICY own ON silver.deal USING ({condition})")
        assert self.seen() == [1]

    def seen(self, table: str = "silver.deal") -> list[int]:
        with self.connect(self.ann) as ann:
            return [id_ for (id_,) in ann.execute(f"SELECT id FROM {table} ORDER BY 1")]

    def file(self, name: str, text: str) -> Path:
        (path := self.directory / name).write_text(text)
        return path

    def refuses(self, *command: object) -> None:
        done = self.node.cli(*map(str, command), token=self.token, check=False)
        assert done.returncode and TITLE in done.stderr, (command, done.stdout, done.stderr)
        assert self.seen() == [1]

    def refuses_sql(self, sql: str, message: str = TITLE) -> None:
        with pytest.raises(psycopg.Error, match=message):
            self.owner.execute(sql)
        assert self.seen() == [1]

    def pinned(self, name: str) -> str:
        packs = self.cli("pack", "list")
        return next(pack["hash"] for pack in packs if pack["name"] == name and pack["pinned_by"])

    def await_alerts(self, *kinds: str) -> None:
        def raised() -> list[str]:
            return sorted(a["kind"] for a in self.cli("quality", "alerts") if a["subject"] == TITLE)

        wait_until(f"the alerts are {kinds}", lambda: raised() == sorted(kinds), 60)


def rebuild(table: str, query: str) -> str:
    """Returns the transaction with which dbt replaces a table."""
    return f"""BEGIN; CREATE TABLE gold.{table}__dbt_tmp AS {query};
        ALTER TABLE gold.{table} RENAME TO {table}__dbt_backup;
        ALTER TABLE gold.{table}__dbt_tmp RENAME TO {table}; COMMIT"""


@pytest.fixture(scope="module")
def sales(site: Site) -> Sales:
    return Sales(site, "bound")


def test_changes_of_a_silver_table_are_refused(sales: Sales) -> None:
    sales.admit(OWN.format("territory") + " AND deal.amount < 500")
    for command in (
        "rename-column territory account name",
        "drop-column territory account",
        "rename territory patch",
        "delete territory",
        "rename-column deal account name",
        "retype-column deal amount string",
        "rename deal sale",
    ):
        sales.refuses("table", *command.split(), "--yes")
    unrelated = sales.file("territory.csv", "rep,firm\nann,alder\n")
    # A replacement keeps the columns that a policy needs, and says why.
    assert TITLE in str(sales.cli("load", unrelated, "--replace", "--key", "rep"))
    assert sales.seen() == []
    sales.cli("undo", "territory", "--yes")
    sales.refuses("load", sales.file("deal.csv", "id,account,amount\n4,alder,unknown\n"))


def test_a_new_column_captures_no_name_and_cannot_be_taken_back(site: Site) -> None:
    sales = Sales(site, "captured")
    first, wider = sales.pinned("territory"), "id,email,account,amount\n1,ann@x.example,alder,75\n"
    exists = "EXISTS (SELECT * FROM territory t WHERE email = current_user AND {})"
    sales.admit(exists.format("amount < 500"))
    sales.refuses("load", sales.file("territory.csv", wider))

    sales.admit(exists.format("deal.amount < 500"))
    sales.load("territory", wider)
    sales.load("deal", "id,account,amount,email\n2,beech,1000,ann@x.example\n")
    assert sales.seen() == [1]

    sales.admit(exists.format("deal.amount <= amount"))
    sales.refuses("undo", "territory", "--yes")
    sales.refuses("pack", "pin", first)

    sales.admit(OWN.format("territory"))
    sales.owner.execute("ALTER TABLE deal RENAME TO sale")
    sales.owner.execute("ALTER TABLE sale DROP COLUMN email")
    sales.owner.execute("CREATE TABLE gold.territory AS SELECT 'ann@x.example' AS email")
    assert sales.seen("sale") == [1]
    assert OWN.format("silver.territory") in str(sales.cli("access", "list"))


@pytest.mark.parametrize(
    "condition",
    [
        OWN.format("public.patch").replace("email", "public.patch.email"),
        OWN.format("(SELECT * FROM patch) p"),
        "account IN (WITH patch AS (SELECT account, email FROM patch)\n"
        "SELECT account FROM patch WHERE email = current_user)",
        "account = (SELECT account FROM patch ORDER BY email LIMIT 1)",
        "SELECT min(account) = deal.account FROM patch",
        "EXISTS (SELECT 1 FROM patch deal WHERE deal.account = 'alder') AND id = 1",
        "id IN (SELECT id FROM silver.deal NATURAL JOIN patch WHERE email = current_user)",
    ],
)
def test_a_view_keeps_the_columns_that_a_policy_reads(sales: Sales, condition: str) -> None:
    sales.cli("sql", f"CREATE OR REPLACE VIEW patch AS {COPY}")
    sales.admit(condition)
    sales.refuses("sql", f"CREATE OR REPLACE VIEW patch AS {RENAMED}")


def test_a_view_can_be_created_again_but_not_rolled_back(sales: Sales) -> None:
    sales.cli("sql", f"CREATE VIEW area AS {RENAMED}")
    first = sales.pinned("views")
    sales.cli("sql", f"CREATE OR REPLACE VIEW area AS {COPY}")
    sales.admit(OWN.format("area"))
    sales.refuses("pack", "pin", first)
    sales.cli("sql", "DROP VIEW area")
    assert sales.seen() == []
    sales.cli("sql", f"CREATE VIEW area AS {COPY}")
    assert sales.seen() == [1]


def test_no_name_moves_within_a_view_that_a_policy_reads(sales: Sales) -> None:
    sales.cli("sql", f"CREATE VIEW assigned AS {COPY}")
    sales.cli("sql", f"CREATE VIEW mine AS SELECT id FROM deal WHERE {OWN.format('assigned')}")
    sales.admit("id IN (SELECT id FROM mine)")
    sales.refuses("sql", f"CREATE OR REPLACE VIEW assigned AS {RENAMED}")
    correlated = f"{COPY} t WHERE EXISTS (SELECT 1 FROM deal d WHERE d.id = t.id)"
    sales.cli("sql", f"CREATE OR REPLACE VIEW assigned AS {correlated}")
    assert sales.seen() == [1]


def test_dbt_can_rebuild_a_mapping_table(site: Site) -> None:
    sales = Sales(site, "rebuilt")
    sales.owner.execute(f"CREATE TABLE gold.reps AS {COPY}")
    sales.admit(OWN.format("reps"))
    sales.refuses_sql(rebuild("reps", RENAMED))
    sales.refuses_sql("ALTER TABLE reps RENAME TO staff")
    sales.owner.execute(rebuild("reps", "SELECT id, 'cork' AS account, email FROM territory"))
    assert sales.seen() == [3]

    sales.owner.execute("DROP TABLE reps")
    assert sales.seen() == []
    sales.await_alerts("policy_broken")
    analyst = sales.site.user(sales.slug, "analyst")
    sales.site.cli(analyst, "sql", f"CREATE VIEW reps AS {COPY}")
    sales.owner.execute("ALTER POLICY own ON deal TO PUBLIC")
    assert sales.seen() == []
    sales.owner.execute(f"BEGIN; DROP VIEW reps; CREATE TABLE gold.reps AS {COPY}; COMMIT")
    assert sales.seen() == [1]
    sales.await_alerts("policy_broken", "policy_restored")


def test_a_model_keeps_its_own_policies(sales: Sales) -> None:
    sales.admit("id = 1")
    as_text = "SELECT id, amount::text AS amount FROM deal"
    sales.owner.execute("CREATE TABLE gold.sums AS SELECT id, amount FROM deal")
    sales.owner.execute("""GRANT SELECT ON sums TO PUBLIC;
        ALTER TABLE sums ENABLE ROW LEVEL SECURITY; CREATE POLICY every ON sums USING (true);
        CREATE POLICY small ON sums AS RESTRICTIVE USING (amount < '500')""")
    sales.refuses_sql(rebuild("sums", as_text), "policy small of gold.sums")
    assert sales.seen("sums") == [1]
    sales.owner.execute("DROP TABLE sums")
    sales.owner.execute(f"CREATE TABLE gold.sums AS {as_text}")
    assert sales.seen("sums") == []


def test_an_unknown_group_admits_no_row(sales: Sales) -> None:
    sales.owner.execute('CREATE GROUP alder; CREATE GROUP beech WITH USER "ann@x.example"')
    sales.admit("NOT pg_has_role(account, 'member')")
    sales.admit("id = 1 OR NOT pg_has_role('beech', 'member')")
    sales.refuses_sql("DROP GROUP beech")
    misspelled = "CREATE POLICY p ON deal USING (NOT pg_has_role(current_user, 'beach', 'member'))"
    sales.refuses_sql(misspelled, "group beach does not exist")
    branch = "CASE WHEN pg_has_role('beach', 'member') THEN id = 1 ELSE true END"
    sales.refuses_sql(f"ALTER POLICY own ON deal USING ({branch})", "group beach does not exist")


def test_a_group_that_only_gains_rows_can_come_later(site: Site) -> None:
    sales = Sales(site, "audited")
    sales.admit("id = 1 OR pg_has_role('audit', 'member')")
    sales.await_alerts("policy_broken")
    sales.owner.execute('CREATE GROUP audit WITH USER "ann@x.example"')
    assert sales.seen() == [1, 2, 3]
    sales.owner.execute("DROP GROUP audit")
    assert sales.seen() == [1]

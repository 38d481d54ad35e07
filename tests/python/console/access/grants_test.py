"""Groups, grants and row policies, compared with PostgreSQL."""

import contextlib
from concurrent.futures import ThreadPoolExecutor

import psycopg
import pytest
from access_company import Company, outcome
from console_site import Site
from servers import Database

TABLES = {
    "sale": (
        "id bigint, region text, owner text, amount bigint",
        "id,region,owner,amount\n1,eu,ann@x.example,10\n2,us,bob@x.example,20\n"
        "3,eu,bob@x.example,300\n4,,ann@x.example,0\n5,asia,,50\n",
    ),
    "territory": (
        "id bigint, person text, region text",
        "id,person,region\n1,ann@x.example,asia\n2,bob@x.example,eu\n",
    ),
    "later": ("id bigint, word text", "id,word\n1,a\n2,b\n"),
}
STEPS = """
CREATE ROLE eu; CREATE GROUP staff; GRANT eu TO "ann@x.example"; GRANT staff TO eu
GRANT SELECT ON silver.sale TO staff
GRANT USAGE ON SCHEMA silver TO PUBLIC
GRANT SELECT ON ALL TABLES IN SCHEMA silver TO "bob@x.example"
ALTER DEFAULT PRIVILEGES IN SCHEMA silver GRANT SELECT ON TABLES TO eu
later
REVOKE SELECT ON silver.later FROM eu; REVOKE ALL ON TABLE silver.territory FROM "bob@x.example"
CREATE POLICY europe ON silver.sale FOR SELECT TO eu USING (region = 'eu')
ALTER TABLE silver.sale ENABLE ROW LEVEL SECURITY
CREATE POLICY own ON silver.sale USING (owner = current_user)
CREATE POLICY small ON silver.sale AS RESTRICTIVE TO staff USING (amount BETWEEN 1 AND 99)
ALTER GROUP staff ADD USER "bob@x.example"; GRANT ALL ON silver.territory TO PUBLIC
ALTER POLICY own ON silver.sale USING (EXISTS (SELECT 1 FROM silver.territory t \
    WHERE t.person = current_user AND t.region = sale.region))
ALTER POLICY europe ON silver.sale TO PUBLIC USING (pg_has_role('eu', 'member') AND id < 3)
BEGIN; DROP POLICY small ON silver.sale; ROLLBACK
BEGIN; ALTER POLICY own ON silver.sale RENAME TO mine; DROP POLICY mine ON silver.sale; COMMIT
ALTER TABLE silver.sale RENAME TO sold
REVOKE staff FROM eu; ALTER TABLE silver.sold DISABLE ROW LEVEL SECURITY
GRANT SELECT ON silver.later TO eu
DROP TABLE silver.later
later
REVOKE USAGE ON SCHEMA silver FROM PUBLIC
"""
QUERIES = [
    "SELECT id, region, owner FROM silver.{sale} ORDER BY id",
    "SELECT count(*) FROM silver.{sale}",
    "SELECT id FROM silver.{sale} WHERE id IN (1, 2, 5) AND region > 'b' ORDER BY amount LIMIT 1",
    "SELECT t.id, s.id FROM silver.territory t LEFT JOIN silver.{sale} s USING (region) "
    "ORDER BY 1, 2",
]


@pytest.fixture(scope="module")
def company(site: Site) -> Company:
    company = Company(site, "rules")
    company.load("sale", TABLES["sale"][1])
    return company


def test_viewers_read_what_postgresql_lets_them_read(site: Site, database: Database) -> None:
    company, (url, postgres) = Company(site, "compared"), database.create()

    def create(table: str) -> None:
        columns, text = TABLES[table]
        company.load(table, text)
        postgres.execute(f"CREATE TABLE silver.{table} ({columns})")
        with postgres.cursor().copy(f"COPY silver.{table} FROM STDIN (FORMAT csv, HEADER)") as copy:
            copy.write(text)

    postgres.execute("CREATE SCHEMA silver")
    create("sale")
    create("territory")
    with postgres, contextlib.ExitStack() as stack:
        readers, seen = {}, set()
        for name in ("ann", "bob"):
            postgres.execute(f'CREATE USER "{name}@x.example"')
            reference = psycopg.connect(url, user=f"{name}@x.example", autocommit=True)
            both = company.connect(company.viewer(name)), reference
            readers[name] = [stack.enter_context(connection) for connection in both]
        for step in STEPS.strip().splitlines():
            if step in TABLES:
                create(step)
            else:
                assert (
                    company.owner.execute(step).statusmessage
                    == postgres.execute(step).statusmessage
                )
            tables = {name for (name,) in postgres.execute("SELECT tablename FROM pg_tables")}
            queries = [q.format(sale="sale" if "sale" in tables else "sold") for q in QUERIES]
            for sql in queries + ["SELECT max(id) FROM silver.later"] * ("later" in tables):
                for name, (lakewright, reference) in readers.items():
                    expected = outcome(reference, sql, prepare=False)
                    assert outcome(lakewright, sql, prepare=True) == expected, (step, name, sql)
                    seen.add(str(expected))
        assert len(seen) > 15
    assert outcome(company.owner, "SELECT count(*) FROM sold") == [(5,)]


@pytest.mark.parametrize(
    ("sql", "message"),
    [
        ("GRANT SELECT ON absent TO PUBLIC", "relation absent does not exist"),
        ("GRANT SELECT ON sale TO nobody", "nobody does not exist"),
        ("GRANT INSERT ON sale TO PUBLIC", "not supported"),
        ("GRANT SELECT (id) ON sale TO PUBLIC", "column privileges"),
        ("GRANT SELECT ON SCHEMA silver TO PUBLIC", "USAGE, FILES"),
        ("GRANT SELECT ON bronze.files_sale TO PUBLIC", "RAW ON DATABASE"),
        ("REVOKE SELECT ON sale FROM analyst", "only to viewers"),
        ("CREATE POLICY p ON sale USING (absent = 1)", "absent"),
        ("CREATE POLICY p ON sale USING (id = $1)", "parameters"),
        ("CREATE POLICY p ON sale__history USING (true)", "follows the rules of sale"),
        ("CREATE GROUP b; GRANT a TO b; GRANT b TO a", "itself"),
        ("CREATE POLICY p ON sale TO a USING (true); DROP GROUP a", "names group a"),
    ],
)
def test_a_mistake_changes_nothing(company: Company, sql: str, message: str) -> None:
    done = company.node.cli("sql", f"CREATE GROUP a; {sql}", token=company.token, check=False)
    assert done.returncode and message in done.stderr
    assert "CREATE GROUP a" not in company.cli("access", "list")["statements"]


def test_only_administrators_change_access(company: Company) -> None:
    site, sql = company.site, "GRANT SELECT ON sale TO PUBLIC"
    for role in ("viewer", "engineer"):
        token = site.user(company.slug, role)
        with company.connect(token) as connection:
            assert outcome(connection, sql) == "denied"
        with pytest.raises(Exception, match="not allowed to manage access"):
            company.node.sql(sql, token)
    site.cli(site.user(company.slug, "admin"), "sql", sql)
    assert sql in str(company.cli("audit"))


def test_concurrent_changes_all_take_effect(company: Company) -> None:
    statements = [f"CREATE GROUP team{n}" for n in range(6)]
    with ThreadPoolExecutor(6) as pool:
        list(pool.map(lambda sql: company.node.sql(sql, company.token), statements))
    assert set(statements) <= set(company.cli("access", "list")["statements"])

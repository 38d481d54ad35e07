"""Masks follow a value through each SQL construct, and policies keep values of every type."""

import pytest
from access_company import Company, outcome
from console_site import Site

COPIES = [
    "SELECT x FROM person, LATERAL regexp_split_to_table(email, '@') AS t (x)",
    "SELECT value::text AS x FROM person, jsonb_each(contact)",
    "SELECT x FROM person, unnest(ARRAY[bio, email]) WITH ORDINALITY AS t (x, n)",
    "SELECT t.email AS x FROM person, jsonb_to_record(contact) AS t (email text)",
    "SELECT x FROM person p, LATERAL (VALUES (p.bio), (p.email)) AS t (x)",
    "SELECT x FROM person p LEFT JOIN LATERAL (SELECT p.email AS x) AS t ON true",
    "SELECT row_to_json(p)::text AS x FROM (SELECT id, email FROM person) AS p",
    "SELECT mode() WITHIN GROUP (ORDER BY email) AS x FROM person",
    "SELECT percentile_disc(0.5) WITHIN GROUP (ORDER BY email) AS x FROM person",
    "SELECT lag(email) OVER (ORDER BY id) AS x FROM person",
    "SELECT email AS x FROM person GROUP BY ROLLUP (id, email)",
    "SELECT DISTINCT ON (id) email AS x FROM person",
    "SELECT bio AS x FROM person UNION SELECT email FROM person",
    "SELECT email AS x FROM (SELECT 'a' AS email) AS t FULL JOIN person USING (email)",
    "SELECT (SELECT p.email FROM person q WHERE q.id = p.id) AS x FROM person p",
    "SELECT ARRAY(SELECT email FROM person)::text AS x",
    "WITH RECURSIVE r (n, x, y) AS (SELECT 1, bio, email FROM person UNION ALL "
    "SELECT n + 1, y, x FROM r WHERE n < 2) SELECT x FROM r",
    "SELECT email AS x FROM person__history",
    "SELECT payload_json ->> 'login' AS x FROM person",
]


@pytest.fixture(scope="module")
def company(site: Site) -> Company:
    company = Company(site, "constructs")
    company.pin()
    people = (
        {"id": n, "login": f"zanzibar{n}", "bio": "b", "contact": {"email": f"zanzibar{n}@x"}}
        for n in (1, 2)
    )
    company.ingest("person", *people)
    company.owner.execute(
        "GRANT USAGE ON SCHEMA gold TO PUBLIC;"
        "ALTER DEFAULT PRIVILEGES IN SCHEMA gold GRANT SELECT ON TABLES TO PUBLIC"
    )
    return company


def test_masks_follow_every_construct(company: Company) -> None:
    wrong = {}
    with company.connect(company.viewer("masked")) as reader:
        for at, sql in enumerate(COPIES):
            created = outcome(company.owner, f"CREATE TABLE copy{at} AS {sql}")
            read = f"SELECT DISTINCT x FROM copy{at}"
            if "zanzibar" not in str(outcome(company.owner, read)):
                wrong[sql] = created
            elif (rows := outcome(reader, read)) != [(None,)]:
                wrong[sql] = rows
    assert not wrong, str(wrong)


def test_a_policy_changes_no_value_or_type(company: Company) -> None:
    company.owner.execute(
        """CREATE TABLE typed AS SELECT id, 1.50::numeric(8, 2) AS n, 0.1::real AS r, 7::int2 AS s,
        TIMESTAMPTZ '2026-01-01 00:30Z' AS at, TIMESTAMP '2026-01-01 00:30' AS wall,
        DATE '2026-01-01' AS d, ARRAY[1, 2] AS a, '{"k": 1}'::jsonb AS j, id / 3.0 AS q,
        INTERVAL '1 day' AS i, 'ab'::bytea AS b, md5('a')::uuid AS u FROM person"""
    )
    company.owner.execute(
        "ALTER TABLE typed ENABLE ROW LEVEL SECURITY;"
        "CREATE POLICY p ON typed USING (id = 1 AND at >= '2026-01-01')"
    )
    sql = (
        "SELECT *, at::text, j ->> 'k' FROM typed WHERE id = 1 AND s = 7 AND at < '2026-01-01' "
        "AND wall = '2026-01-01 00:30' AND d = '2026-01-01'"
    )
    results = []
    for token in (company.token, company.viewer("filtered")):
        with company.connect(token) as connection:
            connection.execute("SET timezone = 'America/New_York'")
            cursor = connection.execute(sql)
            results.append((cursor.fetchall(), [column.type_code for column in cursor.description]))
    assert results[0] == results[1] and len(results[0][0]) == 1


def test_a_later_mark_covers_earlier_copies_and_survives_changes(company: Company) -> None:
    company.load("staff", "id,phone\n1,ext-1\n")
    company.owner.execute("CREATE TABLE phones AS SELECT phone FROM staff")
    company.owner.execute("GRANT USAGE ON SCHEMA silver TO PUBLIC; GRANT SELECT ON staff TO PUBLIC")
    with company.connect(company.viewer("later")) as reader:
        assert outcome(reader, "SELECT * FROM phones") == [("ext-1",)]
        company.load("staff", "id,phone,room\n3,ext-3,r\n")
        text = company.node.cli("pack", "show", "staff", token=company.token, as_json=False).stdout
        file = company.directory / "staff.yaml"
        file.write_text(text.replace("{name: phone,", "{name: phone, pii: true,"))
        company.cli("pack", "load", file, "--pin")
        company.load("staff", "id,phone,desk\n2,ext-2,a\n")
        for change, table in [
            (["load", company.directory / "staff.csv", "--replace"], "staff"),
            *[(["undo", "staff", "--yes"], "staff")] * 3,
            (["table", "rename", "staff", "crew", "--yes"], "crew"),
        ]:
            company.cli(*change)
            sql = f"SELECT phone FROM {table} UNION SELECT phone FROM phones"
            assert outcome(reader, sql) == [(None,)], change
        company.owner.execute("ALTER TABLE crew RENAME COLUMN phone TO line")
        assert outcome(reader, "SELECT line FROM crew UNION SELECT phone FROM phones") == [(None,)]


def test_masked_names_hide_no_amount_of_the_reconciliation(site: Site) -> None:
    seller = Company(site, "reconciled")
    for pack in ("aws-partner", "aws-feeds"):
        seller.cli("pack", "load", pack, "--pin")
    sql = "GRANT USAGE ON SCHEMA gold TO PUBLIC; GRANT SELECT ON gold.reconciliation TO PUBLIC"
    done = seller.node.cli("sql", sql, token=seller.token, as_json=False)
    assert "reconciliation (masked: customer_name, reseller)" in done.stdout + done.stderr

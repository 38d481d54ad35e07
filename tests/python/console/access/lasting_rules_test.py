"""Grants and masks through changes of names, packs and columns, and SQL's account of them."""

import io
import re
from pathlib import Path

import openpyxl
import psycopg
import pytest
import yaml
from access_company import Company, Rows, outcome
from console_site import Site


class Office(Company):
    def __init__(self, site: Site) -> None:
        super().__init__(site, "lasting")
        self.reader = self.connect(self.viewer("vi"))
        self.load("staff", "id,desk,pay\n1,a,50\n2,b,70\n")
        self.run("GRANT USAGE ON SCHEMA silver, gold TO PUBLIC")

    def run(self, *statements: str) -> None:
        for statement in statements:
            self.owner.execute(statement)

    def read(self, sql: str) -> Rows | str:
        return outcome(self.reader, sql)


@pytest.fixture(scope="module")
def office(site: Site) -> Office:
    return Office(site)


@pytest.mark.parametrize("kind", ["TABLE", "VIEW"])
def test_a_grant_follows_its_relation_and_not_its_name(office: Office, kind: str) -> None:
    first, second = f"first_{kind}", f"second_{kind}"
    create = f"CREATE {kind} {{}} AS SELECT {{}} FROM staff WHERE id = 1".format
    office.run(
        create(first, "desk"),
        f"GRANT SELECT ON {first} TO PUBLIC",
        f"ALTER {kind} {first} RENAME TO {second}",
        create(first, "pay"),
    )
    assert [office.read(f"SELECT * FROM {name}") for name in (first, second)] == [
        "denied",
        [("a",)],
    ]
    for columns, expected in (("desk", [("a",)]), ("desk, pay", "denied")):
        office.run(f"DROP {kind} {second}", create(second, columns))
        assert office.read(f"SELECT * FROM {second}") == expected
    office.run(
        f"GRANT SELECT ON {first} TO PUBLIC", f"DROP {kind} {first}", create(first, "pay") + " + 1"
    )
    assert office.read(f"SELECT * FROM {first}") != "denied", "an edited query keeps its grants"


def test_a_reloaded_table_keeps_its_restrictions(site: Site) -> None:
    company = Company(site, "reloaded")
    reader = company.connect(company.viewer("vi"))
    company.owner.execute("GRANT USAGE ON SCHEMA silver TO PUBLIC")
    company.owner.execute(
        "ALTER DEFAULT PRIVILEGES IN SCHEMA silver GRANT SELECT ON TABLES TO PUBLIC"
    )

    def reload(header: str) -> Rows | str:
        company.cli("table", "delete", "crew", "--yes")
        company.load("crew", f"{header}\n1,a,50\n2,b,70\n")
        return outcome(reader, f"SELECT {header} FROM crew ORDER BY id")

    company.load("crew", "id,desk,pay\n1,a,50\n2,b,70\n")
    company.owner.execute("ALTER TABLE crew ALTER COLUMN pay SET MASK")
    company.owner.execute("ALTER TABLE crew ENABLE ROW LEVEL SECURITY")
    company.owner.execute("CREATE POLICY own ON crew USING (desk = 'a')")
    assert reload("id,desk,pay") == [(1, "a", None)]
    assert reload("id,desk,wage") == [(1, "a", None)], "the masked column may have been renamed"
    assert reload("id,room,wage") == [], "the policy reads a column that is missing"
    company.owner.execute("REVOKE SELECT ON crew FROM PUBLIC")
    assert reload("id,desk,pay") == "denied"

    assert "gets its policies and masks" in str(company.cli("table", "delete", "crew", "--yes"))
    company.owner.execute("ALTER TABLE silver.crew ALTER COLUMN pay DROP MASK")
    company.owner.execute("ALTER TABLE silver.crew DISABLE ROW LEVEL SECURITY")
    company.load("crew", "id,desk,pay\n1,a,50\n2,b,70\n")
    company.owner.execute("GRANT SELECT ON crew TO PUBLIC")
    assert outcome(reader, "SELECT pay FROM crew ORDER BY id") == [(50,), (70,)]


def test_a_mart_or_model_returns_with_its_grants_only_if_it_is_the_same(office: Office) -> None:
    (pack := office.directory / "reports").mkdir()
    (pack / "entities.yaml").write_text("pack: reports\nentities: []\n")

    def pin(name: str, where: str) -> None:
        (pack / "query.sql").write_text(f"SELECT id FROM staff WHERE {where}")
        (pack / "marts.yaml").write_text(
            f"marts: [{{name: {name}, description: d, sql: query.sql, grain: [id]}}]"
        )
        (pack / "metrics.yaml").write_text(
            f"models: [{{name: {name}, table: staff, where: {where}}}]\n"
            f"metrics: [{{name: wages, model: {name}, expression: SUM(pay)}}]"
        )
        office.cli("pack", "load", pack, "--pin")

    pin("roster", "id = 0")
    office.run("GRANT SELECT ON gold.roster, metrics.roster TO PUBLIC")
    pin("roster", "id = 1")
    for where, grants in (("id = 1", 2), ("id = 2", 0)):
        pin("interim", where)
        pin("roster", where)
        assert str(office.cli("access", "list")).count(".roster TO PUBLIC") == grants


def test_a_masked_value_is_shown_as_hidden_under_any_header(office: Office) -> None:
    office.load("lead", "id,mail,note\n1,l@x.example,\n")
    office.run("ALTER TABLE lead ALTER mail SET MASK; GRANT SELECT ON lead TO PUBLIC")
    (file := office.directory / "lead.csv").write_text("id,Address,note\n1,l@x.example,\n")
    assert "DROP MASK" in str(office.cli("load", file, "--replace"))
    token, sql = office.viewer("shown"), "SELECT address, note FROM lead"
    assert re.search(
        r"\(hidden\)\W+NULL", office.node.cli("sql", sql, token=token, as_json=False).stdout
    )
    assert office.node.json("sql", sql, token=token) == [{"address": None, "note": None}]
    client = office.site.http(token)
    book = openpyxl.load_workbook(
        io.BytesIO(client.post("/sql/csv", {"q": sql, "format": "xlsx"}).body)
    )
    assert list(book.active.values)[1] == ("(hidden)", None)
    text = client.post("/sql/csv", {"q": sql})
    assert "-masked.csv" in text.headers["Content-Disposition"] and "hidden" not in text.text


def test_a_mask_ends_only_when_it_is_dropped(office: Office) -> None:
    office.load("guest", "id,mail,room,floor\n1,g@x.example,r1,f1\n")
    office.run(
        "CREATE TABLE register AS SELECT mail, room, floor FROM guest",
        "GRANT SELECT ON guest, register TO PUBLIC",
        "CREATE POLICY upstairs ON guest USING (id > 0)",
    )
    plain = office.node.cli("pack", "show", "guest", token=office.token, as_json=False).stdout
    file, drop = office.directory / "guest.yaml", "ALTER TABLE guest ALTER COLUMN mail DROP MASK"
    file.write_text(plain.replace("{name: mail,", "{name: mail, pii: true,"))
    office.cli("pack", "load", file, "--pin")
    assert "marks guest.mail" in outcome(office.owner, drop)
    file.write_text(plain)
    done = office.node.cli("pack", "load", str(file), "--pin", token=office.token, as_json=False)
    assert drop in done.stdout + done.stderr
    assert office.read("SELECT mail FROM guest") == [(None,)]
    assert "mail SET MASK" in str(office.cli("access", "list"))
    office.run(drop)
    assert office.read("SELECT mail FROM guest") == [("g@x.example",)]

    assert "table gold.register" in str(
        office.cli("table", "drop-column", "guest", "floor", "--yes")
    )
    assert "policy upstairs" in str(
        office.cli("table", "retype-column", "guest", "id", "decimal(20,0)", "--yes")
    )
    for change in ("ALTER mail SET MASK", "RENAME mail TO old", "RENAME room TO mail", "DROP old"):
        office.run(f"ALTER TABLE guest {change}")
        assert office.read("SELECT * FROM register") == [(None, "r1", "f1")], change


def test_a_materialized_view_stays_readable_while_its_input_is_rebuilt(office: Office) -> None:
    rebuild = """BEGIN; CREATE TABLE desks__dbt_tmp AS SELECT {} AS x FROM staff;
        ALTER TABLE desks RENAME TO desks__dbt_backup;
        ALTER TABLE desks__dbt_tmp RENAME TO desks; COMMIT""".format
    office.run(
        "CREATE TABLE desks AS SELECT desk AS x FROM staff",
        "CREATE MATERIALIZED VIEW last_desk AS SELECT max(x) AS x FROM desks",
        "GRANT SELECT ON last_desk TO PUBLIC",
    )
    for _ in range(2):
        office.run(rebuild("desk"))
        assert office.read("SELECT x FROM last_desk") == [("b",)]
    office.run("ALTER TABLE staff ALTER desk SET MASK", rebuild("id::text"))
    rows = office.read("SELECT x FROM last_desk")
    office.run("ALTER TABLE staff ALTER desk DROP MASK")
    assert rows in ("denied", [("2",)])


def test_a_replacement_needs_the_columns_of_a_block_list(office: Office) -> None:
    office.load("ticket", "id,queue,title\n1,hr,a\n2,it,b\n")
    office.run(
        "CREATE VIEW closed AS SELECT id FROM ticket WHERE queue = 'hr'",
        "CREATE MATERIALIZED VIEW stored AS SELECT * FROM closed",
        "CREATE TABLE built AS SELECT * FROM stored",
        "ALTER TABLE ticket ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON ticket USING (false)",
    )
    (file := office.directory / "ticket.csv").write_text("id,title\n1,a\n2,b\n")
    for condition, is_refused in (
        ("queue IS DISTINCT FROM 'hr'", True),
        ("id NOT IN (SELECT id FROM closed)", True),
        ("id NOT IN (SELECT id FROM stored)", True),
        ("id NOT IN (SELECT id FROM built)", True),
        ("queue <> 'hr'", False),
    ):
        office.run(f"ALTER POLICY p ON ticket USING ({condition})")
        done = office.node.cli("load", str(file), "--replace", token=office.token, check=False)
        assert bool(done.returncode) == ("may admit more" in done.stderr) == is_refused, done.stderr


def test_functions_answer_for_the_named_user(office: Office) -> None:
    office.viewer("other")
    office.run(
        "CREATE TABLE plans AS SELECT 1 AS n UNION SELECT 2",
        """CREATE GROUP team WITH USER "vi@x.example"; CREATE GROUP floor; GRANT floor TO team;
        GRANT SELECT ON plans TO floor; ALTER TABLE plans ENABLE ROW LEVEL SECURITY;
        CREATE POLICY one ON plans TO team USING (n = 1) WITH CHECK (n = 2);
        CREATE POLICY two ON plans WITH CHECK (n = 2)""",
    )
    assert office.read("SELECT n FROM plans") == [(1,)]
    ask = """SELECT has_table_privilege({0}'plans', 'select'), pg_has_role({0}'floor', 'member'),
        has_column_privilege({0}'staff__history', 'pay', 'select'),
        has_schema_privilege({0}'metrics', 'usage')"""
    member = (True, True, False, False)
    for name, expected in (
        ("Vi@x.example", member),
        ("team", member),
        ("other@x.example", (False,) * 4),
        ("analyst", (True, False, True, True)),
    ):
        assert outcome(office.owner, ask.format(f"'{name}', ")) == [expected], name
    assert office.read(ask.format("")) == [member]
    assert office.read(ask.format("'other@x.example', ")) == "denied"
    with pytest.raises(psycopg.Error, match='role "teem" does not exist'):
        office.run("SELECT pg_has_role('teem', 'member')")
    flags = """SELECT rowsecurity, relrowsecurity, row_security_active(oid),
        (SELECT count(*) FROM pg_policies p WHERE p.tablename = relname)
        FROM pg_tables JOIN pg_class ON relname = tablename WHERE relname = '{}'""".format
    assert office.read(flags("plans")) == [(True, True, True, 0)]
    assert outcome(office.owner, flags("plans")) == [(True, True, False, 2)]
    assert outcome(office.owner, flags("staff")) == [(False, False, False, 0)]
    policies = """SELECT polname, pg_get_expr(polqual, polrelid), rolname FROM pg_policy
        LEFT JOIN pg_roles r ON r.oid = ANY(polroles)
        WHERE polrelid = 'plans'::regclass ORDER BY 1"""
    assert outcome(office.owner, policies) == [("one", "n = 1", "team"), ("two", "false", None)]
    assert office.read(policies) == []


def test_a_group_with_an_address_is_checked_like_any_other(office: Office) -> None:
    policy = "CREATE POLICY p ON staff USING (NOT pg_has_role('temps@x.example', 'member'))"
    assert "does not exist" in outcome(office.owner, policy)
    office.run('CREATE GROUP "temps@x.example"', policy)
    assert "change it first" in outcome(office.owner, 'DROP GROUP "temps@x.example"')


def test_built_in_packs_mark_the_same_kinds_of_values() -> None:
    kinds = r"(company|(company|customer|legal|first|last|owner)_name|account\.name|aws_team)$"
    kinds += "|(email|phone|street_address|tax_registration_number)$"
    kinds += r"|((proposer|subscriber)_name|manual_entry\.author)$"
    marked, personal = set(), set()
    for file in (Path(__file__).parents[4] / "packs").glob("*/entities.yaml"):
        for entity in yaml.safe_load(file.read_text()).get("entities", []):
            names = {f"{entity['table']}.{field['name']}": field for field in entity["fields"]}
            marked |= {name for name, field in names.items() if field.get("pii")}
            personal |= {name for name in names if re.search(kinds, name)}
    assert marked == personal and len(marked) > 15

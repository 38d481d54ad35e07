"""The definitions of SQL tables and sequences in configuration files."""

from typing import Any

import psycopg
import pytest
import yaml
from lake import Node

from .definitions_test import planned, rows, view
from .tenant import Tenant

VIEWER = "ann@example.com"
SCHEMA = """
CREATE SCHEMA hr;
CREATE SEQUENCE hr.badge AS integer START 100 INCREMENT 10;
CREATE TABLE hr.office (code char(2) PRIMARY KEY, "Rent %" numeric(8, 2) CHECK ("Rent %" > 0));
CREATE TABLE staff (
  id bigint GENERATED ALWAYS AS IDENTITY (START WITH 5) PRIMARY KEY, turn serial,
  email varchar(40) NOT NULL UNIQUE, badge int DEFAULT nextval('hr.badge'),
  office char(2) REFERENCES hr.office ON DELETE SET NULL, note text DEFAULT 'it''s new',
  tags text[], token uuid, hired timestamptz DEFAULT now(), share numeric, details jsonb
);
CREATE UNIQUE INDEX staff_lower ON staff (lower(email) DESC) WHERE office IS NOT NULL;
COMMENT ON TABLE staff IS 'Who: works here'; COMMENT ON COLUMN staff.note IS 'Free text';
CREATE TABLE copied AS SELECT 1 AS n, 2.50 AS price, date '2026-01-01' AS day;
CREATE VIEW emails AS SELECT email FROM staff;
GRANT USAGE ON SCHEMA hr TO PUBLIC; GRANT SELECT ON hr.office TO PUBLIC;
ALTER TABLE hr.office ENABLE ROW LEVEL SECURITY;
CREATE POLICY mine ON hr.office
  USING (code IN (SELECT office FROM staff WHERE email = current_user));
ALTER TABLE hr.office ALTER COLUMN "Rent %" SET MASK
"""
CATALOG = [
    "SELECT table_schema, table_name, column_name, data_type, character_maximum_length, "
    "numeric_precision, numeric_scale, is_nullable, column_default, is_identity "
    "FROM information_schema.columns WHERE table_name IN ('staff', 'office')",
    "SELECT conname, pg_get_constraintdef(oid) FROM pg_constraint",
    "SELECT indexdef FROM pg_indexes",
    "SELECT sequencename, data_type::text, start_value, increment_by, max_value FROM pg_sequences",
]


def table(*columns: dict[str, Any], **fields: object) -> dict[str, Any]:
    return {"sql/tables/quota.yaml": {"columns": list(columns), **fields}}


def column(name: str, sql_type: str, **fields: object) -> dict[str, Any]:
    return {"name": name, "type": sql_type, **fields}


def described(tenant: Tenant) -> list[list[str]]:
    with psycopg.connect(**tenant.node.postgres(tenant.token), autocommit=True) as session:
        return [sorted(map(str, session.execute(query).fetchall())) for query in CATALOG]


def test_an_export_with_tables_sets_up_another_tenant(lake: Node, tenant: Tenant) -> None:
    with psycopg.connect(**lake.postgres(tenant.token), autocommit=True) as session:
        for statement in SCHEMA.split(";"):
            session.execute(statement)
    files, copy = tenant.export(), Tenant(lake)
    assert tenant.apply(files) == []
    files["users.yaml"] = yaml.safe_dump({VIEWER: {"roles": ["viewer"]}})
    assert "create table staff" in copy.apply(files)
    assert copy.apply(files) == []
    assert copy.export() | {"users.yaml": ""} == files | {"users.yaml": ""}
    assert described(copy) == described(tenant)

    copy.run("sql", "INSERT INTO hr.office VALUES ('no', 10), ('so', 20)")
    copy.run("sql", f"INSERT INTO staff (email, office) VALUES ('{VIEWER}', 'no')")
    assert rows(copy, "SELECT id, turn, badge, note FROM staff") == [(5, 1, 100, "it's new")]
    assert lake.sql("SELECT * FROM hr.office", copy.token_of(VIEWER)) == [("no", None)]
    with pytest.raises(Exception, match="foreign key"):
        lake.sql("INSERT INTO staff (email, office) VALUES ('b', 'xx')", copy.token)


def test_a_table_is_altered_and_loses_no_value(tenant: Tenant) -> None:
    region, seats = column("region", "VARCHAR(10)"), column("seats", "int")
    key = {"constraints": {"quota_pkey": "primary key(region)"}}
    first = table(region, seats, column("spare", "text"), **key)
    assert tenant.apply(first | view("v", "SELECT spare FROM quota")) == [
        "create table quota",
        "create view v",
    ]
    assert tenant.apply(first) == []
    tenant.run("sql", "INSERT INTO quota VALUES ('north', 10), ('south', NULL)")

    before = tenant.export()
    for files, why in [
        (table(region, **key), "omits column seats, which has values"),
        (table(region, column("seats", "real"), **key), "could change its values"),
        (table(column("region", "varchar(3)"), seats, **key), "too long"),
        (table(region, seats | {"not_null": True}, **key), "not-null"),
        (table(region, column("seats", "serial"), **key), "could repeat the values"),
        (table(region, seats, **key), "would break view v"),
        (table(region, column("seats", "integr"), **key), "integr"),
    ]:
        assert why in tenant.refused(files, "--dry-run")
    assert "it has rows" in tenant.refused({"tenant.yaml": {}}, "--prune")
    assert tenant.export() == before

    wider = column("seats", "bigint", default="1", comment="Sold")
    rules = key["constraints"] | {"positive": "CHECK (seats > 0)"}
    second = table(region, wider, column("tier", "text", default="'a'"), constraints=rules)
    second |= view("v", "SELECT tier FROM quota", materialized=True)
    notes = planned(tenant, second)["changes"][0]["notes"]
    assert 'ALTER TABLE "gold"."quota" ALTER COLUMN "seats" TYPE bigint' in notes
    assert tenant.apply(second) == ["update table quota", "update view v"]
    assert tenant.apply(second) == []
    assert rows(tenant, "SELECT * FROM quota") == [("north", 10, "a"), ("south", None, "a")]
    assert rows(tenant, "SELECT tier FROM v") == [("a",), ("a",)]

    tenant.run("sql", "ALTER TABLE quota DROP CONSTRAINT positive, ADD COLUMN extra int")
    (drift,) = planned(tenant, second)["changes"]
    assert "extra" in drift["before"] and "positive" in drift["after"]
    tenant.apply(second)
    assert tenant.apply(second) == []

    tenant.run("sql", "TRUNCATE quota")
    assert tenant.apply({"tenant.yaml": {}}, "--prune") == ["delete table quota", "delete view v"]


def test_a_sequence_keeps_its_counter(tenant: Tenant) -> None:
    def files(increment: int) -> dict[str, Any]:
        options = {"start": 10, "increment": increment}
        shared = column("shared", "bigint", default="nextval('ticket')")
        columns = [column("a", "serial", sequence=options), column("b", "int", identity="always")]
        columns[1]["sequence"] = options
        return table(*columns, shared) | {"sql/sequences.yaml": {"ticket": options}}

    for increment in (1, 5):
        assert len(tenant.apply(files(increment))) == 2 and tenant.apply(files(increment)) == []
        tenant.run("sql", "INSERT INTO quota DEFAULT VALUES")
    assert rows(tenant, "SELECT * FROM quota") == [(10, 10, 10), (15, 15, 15)]

"""dbt builds a project, and its statements are transactional."""

from decimal import Decimal
from pathlib import Path

import psycopg
import pytest

from dbt_projects.project import Database, Project, Tenant


def test_a_project_is_built_twice_and_documented(ours: Tenant, tmp_path: Path) -> None:
    project = Project(tmp_path)
    project.run(ours, "build", "build", "docs generate")
    assert ours.sql("SELECT * FROM gold_finance.best_customers") == [("Bo, Jr.", Decimal(107))]
    nodes = project.artifact("catalog")["nodes"]
    kinds = [nodes[f"model.shop.{name}"] for name in ("orders", "order_count", "best_customers")]
    assert [k["metadata"]["type"] for k in kinds] == ["BASE TABLE", "MATERIALIZED VIEW", "VIEW"]
    assert list(kinds[0]["columns"]) == ["order_id", "customer_id", "status", "amount"]
    assert kinds[0]["metadata"]["comment"] == "One row for each order"
    assert kinds[0]["columns"]["order_id"]["comment"] == "The order's number"
    # As in PostgreSQL, a key keeps its name when its table is renamed.
    left = ours.sql("SELECT relname, relkind FROM pg_class WHERE relname ~ '__dbt_'")
    assert left == [("customers__dbt_tmp_pkey", "i")]


def test_changes_are_private_until_they_commit(ours: Tenant) -> None:
    create = "CREATE TABLE t AS SELECT count(*) FROM orders"
    with ours.connect() as first:
        first.execute(f"BEGIN; {create}; SAVEPOINT s; DROP TABLE t; ROLLBACK TO s")
        assert first.execute("SELECT count FROM t").fetchall() == [(4,)]
        assert ours.error("SELECT * FROM t").startswith("42P01")
        ours.sql("CREATE TABLE t AS SELECT 1 AS n")
        with pytest.raises(psycopg.errors.SerializationFailure):
            first.execute("COMMIT")
        first.execute("BEGIN; DROP TABLE t; ROLLBACK")
    assert "zero" in ours.error("DROP TABLE t; CREATE TABLE t AS SELECT 1 / (id - 2) FROM orders")
    assert ours.error("BEGIN", "DROP TABLE t", "SELECT * FROM t").startswith("42P01")
    assert ours.error("BEGIN READ ONLY", "DROP TABLE t").startswith("25006")
    analyst = Database(ours.node.postgres(ours.user("analyst")))
    for statement in ("DROP TABLE t", "DROP TABLE orders", "CREATE VIEW v AS SELECT 1"):
        assert "engineer" in analyst.error(statement)
    assert analyst.sql("SELECT * FROM t") == [(1,)]

    ours.sql("BEGIN", "DROP TABLE orders", "ROLLBACK", "ALTER TABLE orders RENAME TO sales")
    assert ours.sql("SELECT count(*) FROM silver.sales") == [(4,)]
    assert ours.error("DROP TABLE sales", "SELECT * FROM sales").startswith("42P01")

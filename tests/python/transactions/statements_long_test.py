"""The model test of tables that SQL creates. PostgreSQL is the model."""

import random
from collections import Counter
from pathlib import Path

import pytest
from bulk.client import connect as connect_adbc
from dbt_projects.project import Database, Tenant
from lake import wait_until
from listeners import clients
from pyiceberg.table import StaticTable
from sql_compare.postgres import postgres

from .model_test import FIRST, LAST, STEPS
from .server import Server

SOURCE = "(SELECT g AS id, {n} AS n FROM generate_series({k}, {k} + {n}) g)"
STATEMENTS = [
    "INSERT INTO t (id, n) VALUES ({k}, {n}), ({k} + 1, NULL) ON CONFLICT DO NOTHING",
    f"INSERT INTO t (id, n) {SOURCE} ON CONFLICT (id) DO UPDATE SET n = t.n + excluded.n",
    "INSERT INTO t (id, n) SELECT coalesce(max(id), 0) + 1, count(*) FROM t",
    "UPDATE t SET n = coalesce(n, 0) + id WHERE id % {n} = 1",
    "DELETE FROM t WHERE id BETWEEN {k} AND {k} + {n}",
    "UPDATE t SET n = {n} WHERE ctid IN (SELECT ctid FROM t WHERE id % {n} = 0) RETURNING id",
    "WITH gone AS (DELETE FROM t WHERE id % {n} = 1 RETURNING id, n)"
    " INSERT INTO t (id, n) SELECT id, coalesce(n, 0) + 1 FROM gone WHERE id < {k}",
    f"MERGE INTO t USING {SOURCE} s ON s.id = t.id WHEN MATCHED AND t.n % 2 = 0 THEN DELETE"
    " WHEN MATCHED THEN UPDATE SET n = s.n WHEN NOT MATCHED THEN INSERT (id, n) VALUES (id, n)",
] * 3 + [
    "ALTER TABLE t ADD IF NOT EXISTS note text; UPDATE t SET note = n WHERE id < {k}",
    "ALTER TABLE t DROP IF EXISTS note",
    "ALTER TABLE t ALTER n TYPE bigint",
    "UPDATE t SET id = (SELECT max(id) FROM t) + id WHERE id % {n} = 0",
    "CREATE INDEX IF NOT EXISTS by_n ON t (n)",
    "DROP INDEX IF EXISTS by_n",
    "CREATE SCHEMA aside; ALTER TABLE log SET SCHEMA aside;"
    " ALTER TABLE aside.log SET SCHEMA public; DROP SCHEMA aside",
    "CREATE TEMP VIEW v AS SELECT id FROM t WHERE id > {k};"
    " DELETE FROM t WHERE id - 1 IN (TABLE v); DROP VIEW v",
    "SAVEPOINT s; DELETE FROM t; ROLLBACK TO s",
    "SELECT setval('log_id_seq', {k})",
    "SELECT nextval('log_id_seq'), (SELECT count(*) FROM (SELECT 1 FROM t FOR UPDATE) l)",
    "ALTER TABLE log ALTER id SET INCREMENT BY {n} RESTART WITH {k}",
    "TRUNCATE log RESTART IDENTITY",
    "CREATE TEMP TABLE u AS TABLE t; TRUNCATE t CASCADE; INSERT INTO t TABLE u; DROP TABLE u",
]
LINK = "ALTER TABLE child ADD FOREIGN KEY (id) REFERENCES t ON DELETE CASCADE ON UPDATE CASCADE"
EVENTS = ["commit"] * 8 + ["rollback", "crash", "restore", "next day", "undelete", "ingest"]


def published(node: Server, columns: list[str]) -> Counter[tuple[object, ...]]:
    (path,) = (t["path"] for t in node.json("table", "publish", "gold.t") if t["table"] == "gold.t")
    rows = StaticTable.from_metadata(path).scan().to_arrow().select(columns).to_pylist()
    return Counter(tuple(row.values()) for row in rows)


@pytest.mark.parametrize("seed", range(FIRST, LAST + 1, 3))
def test_a_sql_table_equals_its_model(seed: int, tmp_path: Path) -> None:
    rng = random.Random(seed)
    with Server(tmp_path) as node, postgres() as connect, connect() as server:
        tenant = Tenant(node)
        model = Database({"host": server.info.host, "port": server.info.port, "user": "postgres"})
        node.back_up()
        for side in (tenant, model):
            side.sql("CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 1)")
            side.sql("CREATE TABLE log (id int GENERATED ALWAYS AS IDENTITY, rows int8)")
            side.sql("CREATE TABLE child (id int)")
            side.sql(LINK)
        for event in rng.choices(EVENTS, k=STEPS) or rng.sample(EVENTS * 2, len(EVENTS) * 2):
            chosen = rng.choices(STATEMENTS, k=rng.randint(1, 3))
            script = [sql.format(k=rng.randint(1, 60), n=rng.randint(2, 20)) for sql in chosen]
            level = rng.choice(["READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"])
            script.insert(0, f"SET TRANSACTION ISOLATION LEVEL {level}")
            script.append("INSERT INTO child SELECT id FROM t WHERE id % 3 = 0")
            script.append("INSERT INTO log (rows) SELECT count(*) FROM t")
            print(event, script)
            if event == "crash":
                node.kill()
                node.start(crash_at="sql.tables.built")
                tenant.error("BEGIN", *script, "INSERT INTO t (id) VALUES (0)", "COMMIT")
                model.sql("BEGIN", *script, "ROLLBACK")
                wait_until("the crash", lambda: not node.alive())
                node.start()
            block = ["BEGIN", *script, "ROLLBACK" if event == "rollback" else "COMMIT"]
            model.sql(*block)
            if rng.random() < 0.5:
                tenant.sql(*block)
            else:
                with clients.connect(node, tenant.token) as flight:
                    for sql in clients.statements("; ".join(block)):
                        clients.rows(flight, sql)
            if event == "restore":
                assert not node.restore()["gone"]
            elif event == "next day":
                node.day += 1
                node.set_clock(node.day)
            elif event == "ingest":
                ((first,),) = model.sql("SELECT coalesce(max(id), 0) + 1 FROM t")
                model.sql(f"INSERT INTO t (id) SELECT generate_series({first}, {first + 9})")
                with connect_adbc(node) as client:
                    client.send("t", {"id": range(first, first + 10)}, "append")
            elif event == "undelete":
                tenant.sql("DROP TABLE t CASCADE")
                node.cli("table", "undelete", "gold.t")
                tenant.sql(LINK)
            columns, rows = model.content("t")
            assert tenant.content("t") == (columns, rows)
            for other in ("log", "child"):
                assert tenant.content(other) == model.content(other)
            assert published(node, columns) == rows
        node.cli("backup", "verify", token=node.admin)

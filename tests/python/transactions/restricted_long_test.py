"""Restrictions through incomplete files, copies of an entity, and a return to an earlier backup."""

import json
from pathlib import Path

import psycopg
from lake import wait_until

from .doors import Doors, write
from .folder import Folder
from .server import Server

OPEN = """GRANT USAGE ON SCHEMA silver, gold TO PUBLIC;
    GRANT SELECT ON ALL TABLES IN SCHEMA silver TO PUBLIC;
    ALTER DEFAULT PRIVILEGES IN SCHEMA silver, gold GRANT SELECT ON TABLES TO PUBLIC"""
ROWS = "id,firm,n 71,elm,1 93,fir,1"
ENTITY = """
  - name: {0}
    table: {1}
    streams: [feed]
    key: {{path: $.id}}
    fields:
      - {{name: id, type: int64, from: $.id}}
      - {{name: firm, type: string, from: $.card.firm, pii: {2}}}"""


class Viewer:
    def __init__(self, node: Server) -> None:
        node.cli("user", "create", "--email", "vi@x.example", "--role", "viewer")
        self.node, self.token = (
            node,
            node.json("token", "create", "--user", "vi@x.example")["secret"],
        )
        node.cli("sql", OPEN)

    def reads(self, table: str, column: str = "id") -> list[object] | None:
        with psycopg.connect(**self.node.postgres(self.token), autocommit=True) as session:
            try:
                return [
                    row[0] for row in session.execute(f"SELECT {column} FROM {table} ORDER BY 1")
                ]
            except psycopg.errors.InsufficientPrivilege:
                return None


def policy(table: str, condition: str) -> str:
    return f"""ALTER TABLE {table} ENABLE ROW LEVEL SECURITY;
        CREATE POLICY p ON {table} USING ({condition})"""


def block_elm(node: Server) -> Viewer:
    node.cli("sql", "CREATE VIEW blocked AS SELECT id FROM items WHERE firm = 'elm'")
    node.cli("sql", policy("items", "id NOT IN (SELECT id FROM blocked)"))
    return Viewer(node)


def test_an_export_needs_the_column_that_a_policy_reads_through_a_view(node: Server) -> None:
    items, viewer = Folder(node, ROWS, mode="snapshot"), block_elm(node)
    items.read(w2="id,n 71,2 93,2")
    assert viewer.reads("items") == [93] and len(items.held()) == 1


def test_json_clears_a_value_only_with_an_explicit_null(node: Server) -> None:
    items, viewer = Folder(node, ROWS), block_elm(node)
    partial = '{"id":71,"n":2}\n{"id":93,"firm":"fir","n":2}\n'
    assert "may admit more rows" in items.load({"fix.ndjson": partial})
    items.put("w2.ndjson", partial)
    items.put("w3.ndjson", '{"id":95,"n":3}')
    items.read()
    assert viewer.reads("items") == [93, 95] and len(items.held()) == 1
    items.resolve("skip")
    items.load({"meant.ndjson": '{"id":71,"firm":null,"n":4}\n'})
    assert viewer.reads("items") == [71, 93, 95]


def test_a_renamed_header_stays_masked(node: Server) -> None:
    items, viewer = Folder(node, ROWS), Viewer(node)
    node.cli("sql", "ALTER TABLE items ALTER firm SET MASK")
    items.read(w2="id,firm,n,size 71,elm,1,s 93,fir,1,m")
    items.read(w3="id,buyer,n,size 71,elm,1,s 93,fir,1,m")
    assert "DROP MASK" in str(node.json("quality", "alerts"))
    assert viewer.reads("items", "coalesce(buyer, size)") == ["m", "s"]


def test_the_tables_of_one_stream_keep_their_limits(node: Server) -> None:
    home = Doors(node).home

    def pin(pack: str, *entities: tuple[str, str, str]) -> None:
        text = f"pack: {pack}\nentities:" + "".join(ENTITY.format(*entity) for entity in entities)
        write(home / pack, {"entities.yaml": text})
        node.cli("pack", "load", str(home / pack), "--pin")

    pin("shop", ("Other", "other", "true"), ("Item", "items", "false"))
    write(
        home / "in",
        {"1.ndjson": '{"id":1,"card":{"firm":"elm"}}\n{"id":2,"card":{"firm":"fir"}}\n'},
    )
    config = json.dumps({"url": str(home / "in"), "stream": "feed", "settle_ms": 0})
    node.cli("connector", "create", "--name", "feed", "--kind", "files", "--config", config)
    node.cli("run", "start", "feed", "--follow")
    node.cli("sql", policy("items", "firm IS DISTINCT FROM 'elm'"))
    viewer = Viewer(node)
    write(home / "in", {"2.ndjson": '{"id":1,"card":{}}\n'})
    assert "may admit more rows" in node.error("run", "start", "feed", "--follow")
    assert viewer.reads("items") == [2]

    pin("shop", ("Other", "other", "true"), ("Item", "goods", "false"))
    pin("second", ("Twin", "twin", "false"))
    for table in ("goods", "twin"):
        wait_until(table, lambda table=table: len(node.sql(f"SELECT id FROM {table}")) == 2)
    assert (viewer.reads("goods"), viewer.reads("twin", "firm")) == ([2], [None, None])


def test_an_earlier_backup_lifts_no_restriction(tmp_path: Path) -> None:
    expected = {
        "plain": [1, 2],
        "deleted": [1],
        "renamed": [1],
        "mapped": [],
        "dropped": [1, 2],
        **dict.fromkeys(["granted", "narrowed", "moved"]),
    }
    with Server(tmp_path) as node:

        def run(*statements: str) -> None:
            with psycopg.connect(**node.postgres(), autocommit=True) as session:
                for statement in statements:
                    session.execute(statement)

        for name in ("plain", "deleted", "renamed", "mapped"):
            (file := node.dir / f"{name}.csv").write_text("id,mail,pay\n1,a,5\n2,b,6\n")
            node.cli("load", str(file), "--key", "id")
        viewer = Viewer(node)
        for name in ("granted", "narrowed", "moved", "dropped"):
            run(f"CREATE VIEW {name} AS SELECT id FROM plain")
        run(
            "REVOKE ALL ON granted FROM PUBLIC; GRANT ALL ON dropped TO PUBLIC",
            policy("mapped", "id IN (SELECT id FROM narrowed)"),
        )
        backup = node.back_up()
        run(
            "GRANT SELECT ON granted TO PUBLIC; ALTER TABLE plain ALTER pay SET MASK",
            policy("deleted", "id = 1"),
            "DROP TABLE deleted",
            "ALTER TABLE renamed RENAME TO later",
            policy("later", "true"),
            'CREATE GROUP temps WITH USER "vi@x.example"',
            "CREATE POLICY few ON later AS RESTRICTIVE TO temps USING (id = 1)",
            "CREATE OR REPLACE VIEW narrowed AS SELECT id FROM plain WHERE id = 1",
            "ALTER VIEW moved RENAME TO away",
            "REVOKE ALL ON away FROM PUBLIC",
            "DROP VIEW dropped",
        )
        pack = node.cli("pack", "show", "plain", as_json=False).stdout
        write(
            node.dir / "marked",
            {"entities.yaml": pack.replace("{name: mail,", "{name: mail, pii: true,")},
        )
        node.cli("pack", "load", str(node.dir / "marked"), "--pin")
        for is_first in (True, False):
            report = str(node.restore("--from", backup))
            assert not is_first or (
                "review gold.narrowed" in report and "p of silver.mapped" in report
            )
            assert {name: viewer.reads(name) for name in expected} == expected
            assert viewer.reads("plain", "mail") == viewer.reads("plain", "pay") == [None, None]

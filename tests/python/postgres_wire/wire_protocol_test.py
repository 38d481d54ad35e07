"""The listener sends the same messages as PostgreSQL, apart from the wording of errors."""

from typing import Any

import pytest
from lake import Node

from postgres_wire.client import SYNC, bind, client, execute, message, parse, query

IDS = "SELECT id FROM orders ORDER BY id"
PAIRS = "SELECT id, name FROM orders ORDER BY id"
BAD = "SELECT * FROM missing"
TOKYO = "TIME ZONE 'Asia/Tokyo'"
STATEMENT, PORTAL = message("D", "S"), message("D", "P")
RUN = bind() + PORTAL + execute()
ODD = r"""(SELECT '' AS "a,b", NULL AS n, E'\t\n\r\\|' AS c,
                  'x"y' AS q, 'nil' AS z, ARRAY['a b'] l)"""

# A string is a simple query. Bytes are extended messages, to which Sync is appended.
SCRIPTS: dict[str, list[str | bytes]] = {
    "empty": ["", " ;; ", "-- ping", parse("") + STATEMENT + RUN, f"{IDS} LIMIT 0"],
    "names": [
        "SELECT id, id, name AS id FROM orders WHERE id = 1",
        "SELECT count(*), 'a' FROM orders",
    ],
    "several statements": [
        f"SELECT 'é;' AS a; /* ; */ {IDS};",
        f"SET {TOKYO}; {BAD}; {IDS}",
        "SHOW timezone",
        f"DECLARE c CURSOR FOR {IDS}; FETCH c",
        parse(f"{IDS}; {IDS}"),
    ],
    "failed transaction": [
        "BEGIN",
        "BEGIN",
        BAD,
        IDS,
        parse(IDS),
        "COMMIT",
        "COMMIT",
        f"START TRANSACTION; {BAD}",
        parse("ROLLBACK") + RUN,
    ],
    "isolation": [
        "BEGIN ISOLATION LEVEL READ COMMITTED",
        "SET TRANSACTION READ ONLY",
        "COMMIT AND CHAIN",
        "SHOW transaction_isolation",
        "END",
        "SHOW transaction_isolation",
    ],
    "settings": [
        f"BEGIN; SET LOCAL {TOKYO}",
        "SET application_name = /* x */ E'a\\'b'",
        "COMMIT",
        f"BEGIN; SET {TOKYO}",
        "ROLLBACK",
        "RESET ALL",
        "SET nothing = 1",
        "SHOW nothing",
        "SET TIME ZONE 'Mars'",
        "SET statement_timeout = '0s'",
    ],
    "savepoints": [
        "SAVEPOINT a",
        "BEGIN; SAVEPOINT a; SAVEPOINT a; RELEASE a",
        f"SET {TOKYO}; SAVEPOINT b",
        "ROLLBACK TO a",
        "RELEASE b",
        "ROLLBACK TO SAVEPOINT a",
        f"DECLARE c CURSOR FOR {IDS}; ROLLBACK TO a; FETCH c",
        "ROLLBACK TO a; RELEASE a; RELEASE a",
    ],
    "cursors": [
        f"DECLARE c CURSOR FOR {IDS}",
        f'BEGIN; DECLARE "C" NO SCROLL CURSOR FOR {IDS} FOR READ ONLY',
        message("D", "PC"),
        'FETCH 0 "C"; FETCH "C"; MOVE 1 IN "C"',
        parse('FETCH FORWARD 5 FROM "C"') + bind(results=(1,)) + PORTAL + execute(),
        'FETCH ALL "C"',
        'MOVE BACKWARD 1 "C"',
    ],
    "held cursors": [
        f"BEGIN; DECLARE h BINARY CURSOR WITH HOLD FOR {IDS}; DECLARE c CURSOR FOR {IDS}; END",
        "FETCH c",
        "FETCH ABSOLUTE 2 h",
        f"DECLARE h CURSOR WITH HOLD FOR {IDS}",
        "FETCH NEXT FROM h; CLOSE h",
        "CLOSE h",
    ],
    "cursor parameters": [
        "BEGIN",
        parse(f"DECLARE c CURSOR FOR {IDS} LIMIT $1") + STATEMENT + bind(b"2") + execute(),
        "FETCH ALL c",
    ],
    "suspended portals": [
        "BEGIN",
        parse(IDS) + bind(portal="a") + bind(portal="b") + execute("a", 2),
        execute("b", 3) + execute("a", 2) + execute("b", 1) + execute("b"),
        "COMMIT",
        execute("a"),
        parse(IDS) + bind() + execute(rows=1),
        execute(),
    ],
    "prepare": [
        "PREPARE p (bigint, varchar(9)) AS SELECT id FROM orders WHERE id = $1 OR name = $2",
        "EXECUTE p(1 + 1, NULL); EXECUTE p(-5, 'Ann')",
        "EXECUTE p(1)",
        bind(b"3", b"", name="p") + execute(),
        f"PREPARE p AS {IDS}",
        "DEALLOCATE p",
        "EXECUTE p",
        f"PREPARE q AS {BAD}",
    ],
    "pool reset": [
        parse(IDS, "s"),
        f"SET {TOKYO}",
        "DISCARD ALL",
        bind(name="s"),
        "SET SESSION AUTHORIZATION DEFAULT; CLOSE ALL; UNLISTEN *; DISCARD TEMP; DEALLOCATE ALL",
        "BEGIN",
        "DISCARD ALL",
    ],
    "describe": [
        parse("SELECT name FROM orders WHERE id = $1 AND day > $2 AND at < $3 LIMIT $4")
        + STATEMENT,
        parse("SELECT $1::int AS a, CAST($2 AS text[]) AS b, $3 AS c") + STATEMENT,
        parse("SELECT id FROM orders WHERE id = $1 OR $1 IS NULL") + STATEMENT,
        parse("SELECT id FROM orders WHERE id = ANY($1)") + STATEMENT,
        parse("SELECT date_trunc($1, at) AS t, amount * $2 AS a FROM orders WHERE id = 1")
        + STATEMENT
        + bind(b"day", b"1.5")
        + execute(),
        parse("SELECT $2 AS b", types=(23, 16)) + STATEMENT + bind(b"1", b"t") + execute(),
    ],
    "formats": [parse(PAIRS) + bind(results=(1, 0)) + PORTAL + execute(), bind(results=(0, 0, 0))],
    "extended errors": [
        parse(BAD, "s") + parse(IDS) + RUN,
        parse(IDS, "s") + parse(IDS, "s"),
        bind(b"1", name="s"),
        message("C", "Ss") * 2 + bind(name="s"),
        parse("SELECT $1", types=(20,)) + bind(b"1; --"),
        bind(b"123456789", binary=True),
        parse("SELECT $1", types=(701,)) + bind(b"1e400"),
        parse("SELECT $1", types=(700,)) + bind(b"1e-50"),
        parse("SELECT $1") + bind(b"\xff"),
        message("P", "", b"SELECT '\xff'\0\0\0"),
    ],
    "copy": [
        f"COPY {ODD} TO STDOUT {options}"
        for options in [
            "",
            "(FORMAT binary)",
            "(FORMAT csv, HEADER)",
            "WITH CSV HEADER FORCE QUOTE z, n",
            "(DELIMITER '|', NULL 'x', HEADER true)",
            "(FORMAT 'csv', NULL 'nil', QUOTE '|', ESCAPE '!', HEADER false)",
            "(FORMAT csv, FORCE_QUOTE *, ENCODING 'UTF8')",
        ]
    ],
    "copy rows": [
        "COPY orders (id, amount, at) TO STDOUT",
        f"COPY ({IDS} LIMIT 0) TO STDOUT BINARY",
        parse(f"COPY ({PAIRS}) TO STDOUT (FORMAT binary)") + RUN,
        "COPY orders TO STDOUT (colour)",
    ],
}
ERRORS = [
    "SELEC 1",
    "SELECT 'open",
    "SELECT $1",
    "SELECT * FROM nowhere.orders",
    "SELECT nothing FROM orders",
    "SELECT nothing(1)",
    "SELECT id FROM orders a, orders b",
    "SELECT id, count(*) FROM orders",
    "SELECT id / 0 FROM orders",
    "SELECT id FROM orders WHERE 1 / (id - 1) > 0",
    "SELECT 'x'::int",
    "SELECT 'x'::date",
    "SELECT 'x'::timestamp",
    "SELECT 1::nothing",
    "SELECT 100000::smallint",
    "SELECT id + 9223372036854775807 FROM orders",
    "SELECT (SELECT id FROM orders)",
    "SELECT name ~ '(' FROM orders",
    "SELECT day + true FROM orders",
    "SELECT sum(day) FROM orders",
    "INSERT INTO orders VALUES (1)",
    "DROP TABLE orders",
    "CREATE VIEW v AS SELECT 1",
    "SELECT 1 INTO t",
    "COPY orders FROM STDIN",
]


@pytest.mark.parametrize("name", SCRIPTS)
def test_conversation(node: Node, reference: dict[str, Any], name: str) -> None:
    with client(node.postgres()) as lakewright, client(reference) as postgres:
        for step in SCRIPTS[name]:
            data = query(step) if isinstance(step, str) else step + SYNC
            assert lakewright.send(data) == postgres.send(data), step


def test_sqlstates(node: Node, reference: dict[str, Any]) -> None:
    with client(node.postgres()) as lakewright, client(reference) as postgres:
        lakewright.send(query("SET default_transaction_read_only = on"))
        actual, expected = (
            {sql: c.errors(query(sql)) for sql in ERRORS} for c in (lakewright, postgres)
        )
    assert actual == expected


@pytest.mark.parametrize(
    ("data", "state"),
    [
        (b"Q\x7f\0\0\0", "54000"),
        (b"Q\0\0\0\0", "08P01"),
        (message("?"), "08P01"),
        (message("B", "", "", b"\x7f"), "08P01"),
        (query("COPY orders TO 'orders.txt'"), "42501"),
        (query("SET ROLE admin"), "42501"),
        (parse("SET application_name = $1") + bind(b"x") + SYNC, "42601"),
        (parse("SELECT $1", types=(1700,)) + bind(b"1e999999999") + SYNC, "22003"),
        (parse("SELECT $1" + ", $1" * 900, types=(25,)) + bind(b"x" * 10_000) + SYNC, "54000"),
    ],
    ids=range(9),
)
def test_rejected_input(node: Node, data: bytes, state: str) -> None:
    with client(node.postgres()) as session:
        assert session.errors(data) == [state]


def test_limits_per_connection(node: Node) -> None:
    with client(node.postgres()) as session:
        assert not session.errors(b"".join(parse("", f"s{n}") for n in range(1000)) + SYNC)
        assert session.errors(parse("", "more") + SYNC) == ["54000"]
        portals = b"".join(bind(name="s0", portal=f"p{n}") for n in range(64))
        assert not session.errors(portals + SYNC)
        assert session.errors(portals + bind(name="s0", portal="more") + SYNC) == ["54000"]
        assert not session.errors(query("BEGIN;" + "SAVEPOINT same;" * 1001))
        assert session.errors(query("SAVEPOINT a; SAVEPOINT b;" * 500)) == ["54000"]

"""`RETURNING`, `ctid` and changes by key, on large tables and with other features."""

import re

import pytest
from monitoring.scraped import scrape

from dbt_projects.project import Database, Tenant

NEW_YORK = "SET TIME ZONE 'America/New_York'"


def test_a_change_by_key_reads_little_of_the_table(ours: Tenant) -> None:
    ours.sql(
        """CREATE TABLE t AS SELECT n AS id, md5(n::text) AS code, 0 AS hits,
            md5(n || 'a') || md5(n || 'b') || md5(n || 'c') || md5(n || 'd') AS text
            FROM generate_series(1, 400000) n""",
        "ALTER TABLE t ADD PRIMARY KEY (id), ADD UNIQUE (code)",
        "CREATE TABLE child (code text REFERENCES t (code)); INSERT INTO child VALUES (md5('1'))",
        "CREATE TABLE staged AS SELECT md5(n::text) AS code FROM generate_series(7000, 7001) n",
    )
    [(place,)] = ours.sql("SELECT ctid FROM t WHERE id = 77")

    def bytes_read(sql: str, rows: int) -> float:
        def total() -> float:
            samples = scrape(ours.node).items()
            return sum(
                n for name, n in samples if name.startswith('object_store_bytes_total{op="get')
            )

        with ours.connect() as c:
            before = total()
            assert c.execute(sql).rowcount == rows, sql
        return total() - before

    # The first lookup reads the column to index it.
    assert ours.error("INSERT INTO child VALUES ('none')").startswith("23503")
    scan = bytes_read("UPDATE t SET hits = 1 WHERE id + 0 = 5", 1)
    for sql, rows in {
        "UPDATE t SET hits = 1 WHERE id = 200000": 1,
        "INSERT INTO child VALUES (md5('99999'))": 1,
        "DROP TABLE child": -1,
        "DELETE FROM t WHERE id IN (9, 10) RETURNING *": 2,
        "DELETE FROM t WHERE code = md5('300000')": 1,
        f"UPDATE t SET hits = 2 WHERE ctid = '{place}'": 1,
        "INSERT INTO t VALUES (0, 'new')": 1,
        "INSERT INTO t VALUES (123456, 'x') ON CONFLICT (id) DO UPDATE SET hits = 3": 1,
        "INSERT INTO t VALUES (-1, md5('4000')), (4001, 'y'), (-2, 'z') ON CONFLICT DO NOTHING": 1,
        """MERGE INTO t USING (VALUES (6000), (-4)) v (id) ON t.id = v.id
            WHEN MATCHED THEN UPDATE SET hits = 4
            WHEN NOT MATCHED THEN INSERT VALUES (id, 'm')""": 2,
        """MERGE INTO t USING staged s ON (s.code = t.code AND id > 7000)
            WHEN MATCHED THEN DELETE""": 1,
    }.items():
        read = bytes_read(sql, rows)
        print(sql, read, scan)
        assert read < scan / 8, sql
    for values in ("(250000, 'other')", "(-3, md5('250000'))"):
        assert ours.error(f"INSERT INTO t VALUES {values}").startswith("23505")
    changed = ours.sql("SELECT id, hits FROM t WHERE hits > 0 ORDER BY 1")
    assert changed == [(5, 1), (77, 2), (6000, 4), (123456, 3), (200000, 1)]


def test_a_large_result_is_refused_but_can_be_stored(ours: Tenant) -> None:
    ours.sql("CREATE TABLE t AS SELECT n, repeat('x', 999) AS s FROM generate_series(1, 70000) n")
    assert "CREATE TABLE" in ours.error("DELETE FROM t RETURNING *")
    assert ours.sql(
        """CREATE TEMP TABLE gone AS WITH d AS (DELETE FROM t USING generate_series(2, 70000) g (k)
            WHERE n = k RETURNING t.*, -k AS negated) SELECT * FROM d""",
        "SELECT count(*), sum(length(s)), (SELECT count(*) FROM t) FROM gone WHERE n = -negated",
    ) == [(69999, 69999 * 999, 1)]


def test_a_ctid_outlasts_the_writes_of_its_transaction(ours: Tenant) -> None:
    ours.sql("CREATE TABLE t (n int, s text)")
    with ours.connect() as c:
        c.execute(
            "BEGIN; INSERT INTO t VALUES (1), (2), (3); SAVEPOINT s; INSERT INTO t VALUES (4)"
        )
        places = dict(c.execute("SELECT n, ctid FROM t").fetchall())
        c.execute("ROLLBACK TO s")
        # These are combined in memory, and then moved to a file.
        for n in range(10, 40):
            c.execute("INSERT INTO t VALUES (%s, repeat('x', 100000))", [n])
        delete = "DELETE FROM t WHERE ctid = %s RETURNING n"
        deleted = [c.execute(delete, [places[n]]).fetchall() for n in (4, 2, 2, 3)]
        assert deleted == [[], [(2,)], [], [(3,)]]
        c.execute("COMMIT")
    assert ours.sql("SELECT min(n), count(*) FROM t") == [(1, 31)]


def test_later_rows_have_higher_ctids(ours: Tenant) -> None:
    ours.sql("CREATE TABLE t AS SELECT 0 AS n, '' AS s")
    large = "INSERT INTO t SELECT {}, repeat('x', 999) FROM generate_series(1, 3000)".format
    seen = ours.sql("SELECT ctid FROM t")
    for n, script in enumerate(
        [
            "INSERT INTO t SELECT 1",
            large(2),
            # The next file must not take the place of one that has gone.
            "DELETE FROM t WHERE n = 2; COMMIT; INSERT INTO t SELECT 3",
            f"{large(4)}; {large(4)}; INSERT INTO t SELECT 4",
            f"TRUNCATE t; {large(5)}",
            "TRUNCATE t; INSERT INTO t SELECT 6",
        ],
        start=1,
    ):
        ours.sql(script)
        new = ours.sql(f"SELECT ctid FROM t WHERE n = {n} ORDER BY ctid")
        assert new[0] > seen[-1] and len(set(new)) == len(new), script
        seen = new
    ours.sql("INSERT INTO t SELECT 6, 'new'")
    ours.sql("DELETE FROM t a USING t b WHERE a.n = b.n AND a.ctid < b.ctid")
    assert ours.sql("TABLE t") == [(6, "new")]


def test_a_ctid_has_postgresqls_type_and_order(ours: Tenant) -> None:
    ours.sql("CREATE TABLE t AS SELECT n FROM generate_series(1, 50000) n ORDER BY n")
    with ours.connect() as c:
        query = "SELECT ctid FROM t WHERE n = 30000"
        cursor = c.execute(query)
        [(text,)] = cursor
        assert [(column.name, column.type_code) for column in cursor.description or []] == [
            ("ctid", 27)
        ]
        block, offset = map(int, re.findall(r"\d+", text))
        [(binary,)] = c.execute(query, binary=True)
        assert binary == block.to_bytes(4) + offset.to_bytes(2)
        for condition, count in {
            "ctid BETWEEN '(0,0)'::tid AND '(4294967295,0)'::tid": 50000,
            "ctid BETWEEN '(0,0)'::tid AND '(9,0)'::tid": 0,
            "ctid > '(9,0)'": 50000,
            f"ctid <= '{text}'": 30000,
        }.items():
            assert c.execute(f"SELECT count(*) FROM t WHERE {condition}").fetchall() == [(count,)]
    assert "invalid input" in ours.error("SELECT '(1)'::tid")
    assert "commit can change" in ours.error("DELETE FROM t RETURNING ctid")
    # A column with the same name stays unambiguous.
    ours.load("copied", "id,ctid\n1,x\n")
    assert ours.sql("SELECT ctid FROM copied JOIN t ON n = id") == [("x",)]


@pytest.mark.parametrize(
    "change",
    [
        "UPDATE t SET v = p.email FROM people p WHERE p.id = t.id RETURNING t.id, v",
        "DELETE FROM t USING people p WHERE p.id = t.id RETURNING t.id, p.email AS v",
    ],
)
def test_masks_follow_returned_values(ours: Tenant, change: str) -> None:
    ours.load("people", "id,email\n1,ann@x.example\n")
    ours.sql(
        "CREATE TABLE t AS SELECT id, status AS v FROM orders",
        f"CREATE TABLE kept AS WITH changed AS ({change}) SELECT * FROM changed",
    )
    assert ours.sql("TABLE kept") == [(1, "ann@x.example")]
    viewer = Database(ours.node.postgres(ours.user("viewer"), dbname=ours.slug))
    Database(ours.node.postgres(dbname=ours.slug)).sql(
        "ALTER TABLE people ALTER email SET MASK",
        "GRANT USAGE ON SCHEMA gold TO PUBLIC",
        "GRANT SELECT ON kept, t TO PUBLIC",
    )
    assert viewer.sql("SELECT id, v, ctid IS NULL FROM kept") == [(1, None, False)]
    assert viewer.error("DELETE FROM t RETURNING v").startswith("42501")


def test_an_erasure_repeats_a_query_in_its_zone(ours: Tenant) -> None:
    rows = "11,ann@x.example,2026-03-02T02:00:00Z\n12,bo@x.example,2026-03-05T03:00:00Z\n"
    ours.load("people", f"id,email,seen\n{rows}")
    query = "SELECT md5('salt' || email) AS h, seen::date::text AS day, seen FROM people"
    ours.sql(NEW_YORK, f"CREATE TABLE t AS {query}", f"CREATE TABLE u AS {query} WHERE false")
    ours.sql(NEW_YORK, f"INSERT INTO u {query}")
    explained = ours.node.cli("explain", "row", "gold.t", "day=2026-03-04").stdout
    assert "silver.people" in explained
    ours.node.cli("erase", "run", "--subject", "ann@x.example", "--yes", timeout=600)
    assert ours.sql("SELECT day FROM t UNION ALL SELECT day FROM u") == [("2026-03-04",)] * 2


def test_widened_dates_have_one_day_in_every_statement(ours: Tenant) -> None:
    ours.load("sale", "id,sold\n1,2026-03-01\n2,2026-03-02\n")
    ours.load("sale", "id,sold\n3,2026-03-03T15:00:00Z\n")
    ours.sql("CREATE TABLE t AS SELECT id, sold FROM sale")
    old = "FROM t WHERE sold < '2026-03-02'"
    ours.sql(NEW_YORK, f"CREATE TABLE u AS SELECT * {old}; DELETE {old}; UPDATE t SET id = -id")
    days = "SELECT id, sold::date::text FROM (TABLE t UNION ALL TABLE u) v ORDER BY 2"
    expected = [(1, "2026-03-01"), (-2, "2026-03-02"), (-3, "2026-03-03")]
    assert ours.sql(NEW_YORK, days) == ours.sql(days) == expected
    assert ours.sql("SELECT sold::time::text FROM t WHERE id = -2") == [("00:00:00",)]


def test_long_lists_are_accepted_and_deep_expressions_refused(ours: Tenant) -> None:
    ours.sql("CREATE TABLE t (n int, s text)")
    ours.sql("INSERT INTO t VALUES " + ", ".join(f"(-{n}, 'x'::text)" for n in range(60000)))
    for deep in ("1" + "+1" * 200000, "(" * 5000 + "1" + ")" * 5000, "1" + "::int" * 100000):
        for sql in (f"INSERT INTO t VALUES ({deep})", f"DELETE FROM t WHERE n = {deep}"):
            assert "limit is" in ours.error(sql)
    assert ours.sql("SELECT count(*), min(n) FROM t") == [(60000, -59999)]

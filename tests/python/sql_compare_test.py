"""SQL beside a private PostgreSQL: stored tables, single cases, combinations, and generated queries.

`make sql-compare` asks more of the last kind.
"""
import concurrent.futures
import contextlib
import datetime as dt
import threading

import pyarrow.parquet as pq
import pytest

from analytics.short_path import short_queries
from lake import Node
from sql_compare.__main__ import WORKERS, Comparison
from sql_compare.answers import same_rows
from sql_compare.cases import SHOP, Case
from sql_compare.cases_queries import CASES as QUERIES
from sql_compare.cases_times import CASES as TIMES
from sql_compare.combinations import combinations
from sql_compare.constructs import CONSTRUCTS, STORAGE
from sql_compare.constructs.events import with_events
from sql_compare.each import each, instances
from sql_compare.one_column import one_column
from sql_compare.partitions import compare_parts, partitioned
from sql_compare.postgres import postgres
from sql_compare.sides import UNOPTIMIZED, Sides
from sql_compare.tables import TABLES
from sql_compare.upper_case import in_upper_case
from tiers import SEED as TIER_SEED

SEED, COUNT = 2026, 300


@pytest.fixture(scope="module")
def sql_node(tmp_path_factory):
    # With one batch per source file, the row groups of `event` do not depend on when merges start.
    settings = ["ingest.batch_bytes=64MiB", "ingest.tenant_credit_bytes=96MiB", "ingest.commit_interval=1m"]
    with Node(tmp_path_factory.mktemp("sql"), settings) as node:
        yield node


@pytest.fixture(scope="module")
def served(sql_node):
    """A function that connects to a data set on the node and in PostgreSQL, loading it on first use."""
    tokens, loading = {}, threading.Lock()
    with postgres() as connect:
        def sides(data, both_ways=False):
            with loading:
                if data.name not in tokens:
                    tokens[data.name] = data.load_node(sql_node)
                    with connect() as connection:
                        data.load_postgres(connection)
            return Sides(sql_node, connect, data, tokens[data.name], both_ways)

        yield sides


@pytest.fixture(scope="module")
def shop(served):
    sides = served(SHOP)
    yield sides
    sides.close()


def different(connect, queries):
    """The queries that are answered otherwise; some are asked at once, over connections of their own.

    A quarter, which the seed of the tier selects, is also asked in upper case.
    """
    queries = [*queries, *((in_upper_case(sql), is_ordered) for sql, is_ordered in queries[TIER_SEED % 4::4])]

    def ask(share):
        sides = connect()
        try:
            verdicts = [(sql, sides.compare(sql, is_ordered)) for sql, is_ordered in share]
        finally:
            sides.close()
        return [(sql, verdict) for sql, verdict in verdicts if verdict.kind != "same"]

    with concurrent.futures.ThreadPoolExecutor(WORKERS) as pool:
        return [found for some in pool.map(ask, [queries[i::WORKERS] for i in range(WORKERS)]) for found in some]


def readable(value):
    """Times as cases write them: a day where it is midnight, spans in seconds."""
    if isinstance(value, dt.datetime):
        return value.isoformat(sep=" ") if value.time() != dt.time() else value.date().isoformat()
    if isinstance(value, list):
        return [readable(v) for v in value]
    return value[1] if isinstance(value, tuple) else value


def test_tables_have_deleted_rows_and_several_files(served):
    """The other tests mean something for such tables alone."""
    sides = served(TABLES)
    for table, columns in TABLES.columns.items():
        stored = sides.answered(f"SELECT count(*), sum(deleted_rows) FROM system.files WHERE schema = 'silver' AND \"table\" = '{table}'")
        assert stored[0][0] > 1 and stored[0][1] > 0, (table, stored)
        verdict = sides.compare(f"SELECT {', '.join(columns)} FROM {table}")
        assert verdict.kind == "same", (table, verdict)
    sides.close()


@pytest.mark.parametrize("case", [*QUERIES, *TIMES], ids=lambda case: case.name)
def test_case(shop, case: Case):
    if isinstance(case.rows, str):
        with pytest.raises(Exception, match=case.rows):
            shop.answered(case.sql)
        return
    is_ordered = " ORDER BY " in case.sql
    if case.postgres is not None:
        want = [[readable(v) for v in row] for row in shop.expected(case.postgres or case.sql)]
        assert same_rows(want, case.rows, is_ordered), f"PostgreSQL answers {want}"
    for sql in case.sql, in_upper_case(case.sql):
        got = [[readable(v) for v in row] for row in shop.answered(sql)]
        assert same_rows(got, case.rows, is_ordered), f"{case.what}: {sql}: {got}"


def test_combinations(served):
    queries = list(combinations())
    assert len(queries) == 496
    assert not different(lambda: served(SHOP), queries)


def test_each_expression(served):
    assert not different(lambda: served(TABLES), [(sql, False) for _, sql in each()])


@pytest.mark.parametrize("subject", CONSTRUCTS)
def test_constructs(served, subject):
    assert not different(lambda: served(TABLES), instances(CONSTRUCTS[subject]))


def test_functions_of_one_column(served):
    queries = [one_column(SEED, number) for number in range(80)]
    assert not different(lambda: served(TABLES), [(str(sql), is_ordered) for sql, is_ordered in queries])


def test_a_query_is_the_union_of_its_parts(served):
    with contextlib.closing(served(TABLES)) as sides:
        verdicts = {query: compare_parts(sides, query) for query in (partitioned(SEED, number) for number in range(12))}
    assert not {query: verdict for query, verdict in verdicts.items() if verdict.kind != "same"}


@pytest.mark.parametrize("sql, equivalent", [
    ("SELECT customer_id, name, qty FROM customer NATURAL JOIN sale",
     "SELECT customer_id, name, qty FROM customer JOIN sale USING (customer_id)"),
    ("WITH c AS (SELECT * FROM customer) SELECT region, name, page FROM c NATURAL FULL JOIN (SELECT * FROM visit) v",
     "SELECT region, name, page FROM customer FULL JOIN visit USING (customer_id, region)"),
    ("SELECT n, label, region FROM customer AS c (n, label)", "SELECT customer_id, name, region FROM customer"),
    ("SELECT n, name FROM (SELECT * FROM customer) c (n)", "SELECT customer_id, name FROM customer"),
])
def test_natural_joins_and_column_aliases_ignore_system_columns(served, sql, equivalent):
    with contextlib.closing(served(TABLES)) as sides:
        verdict = sides.compare(sql, other=equivalent)
    assert verdict.kind == "same" and verdict.got, verdict


@pytest.mark.parametrize("sql, message", [
    ("SELECT 1 FROM customer JOIN sale USING (name)", "does not exist in the right table"),
    ("SELECT 1 FROM customer a CROSS JOIN customer b JOIN sale USING (customer_id)", "ambiguous in the left table"),
    ("SELECT * FROM (SELECT 1, 2) t (a, b, c)", "has 2 columns, but 3 column aliases"),
    ("SELECT (SELECT sum(s.qty) FROM customer) FROM sale s", "must reference a column of that subquery"),
])
def test_errors_name_the_cause(shop, sql, message):
    with pytest.raises(Exception, match=message):
        shop.answered(sql)


def test_optional_optimizations_change_the_plan(served):
    sql = "EXPLAIN SELECT name FROM customer LEFT JOIN sale USING (customer_id) WHERE qty > 1"
    with contextlib.closing(served(TABLES, both_ways=True)) as sides:
        assert "Left Join" not in str(sides.answered(sql))
        assert "Left Join" in str(sides.answered(sql, UNOPTIMIZED))


def test_generated_queries(served, sql_node):
    data = with_events()
    with contextlib.closing(served(data)) as sides:
        paths = sides.answered("SELECT path FROM system.files WHERE schema = 'silver' AND \"table\" = 'event' AND deleted_rows > 0")
        changes = sides.answered("SELECT path FROM system.files WHERE \"table\" = 'event__changes'")
    assert {"weight" in pq.read_schema(sql_node.lake / path).names for path, in changes} == {True, False}
    files = [pq.read_metadata(sql_node.lake / path) for path, in paths]
    assert any(file.num_row_groups > 1 for file in files)
    assert not different(lambda: served(data, both_ways=True), instances(STORAGE))

    before = short_queries(sql_node)
    done = Comparison(lambda: served(data, both_ways=True), SEED, seconds_to_shrink=2).run(range(COUNT))
    text = "\n\n".join(fault.text for fault in done.faults)
    assert not done.faults, text
    assert short_queries(sql_node) > before
    assert done.counts["invalid"] <= COUNT * 3 / 100, done.counts

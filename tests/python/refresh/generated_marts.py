"""Generates chains of marts, and checks their refreshes against DuckDB and a full build.

Every relation has the columns `k` (text), `g` and `v` (integers), so all operators fit together.
"""

from collections import Counter
from collections.abc import Callable
from random import Random

import duckdb
import pyarrow as pa
from lake import Node
from refresh_shop import Record, Shop, mart, start_on

MAX_ROWS = 3000
TABLES = [
    "SELECT customer AS k, product_id AS g, amount AS v FROM sale",
    "SELECT customer AS k, id AS g, product_id AS v FROM sale",
    "SELECT label AS k, product_id AS g, id AS v FROM sale",
    "SELECT payee AS k, id AS g, amount AS v FROM refund",
    "SELECT label AS k, id AS g, id % 50 AS v FROM product",
]


def start_by_key(node: Node) -> Node:
    """Starts a node that refreshes by key whenever it can, although small tables do not pay."""
    return start_on(node, LAKEWRIGHT_REFRESH_BY_KEY="1")


class Queries:
    def __init__(self, seed: int) -> None:
        self.random, self.tables = Random(seed), list(TABLES)

    def pick(self, *choices: str) -> str:
        return self.random.choice(choices)

    def query(self, depth: int) -> str:
        if depth == 0:
            return self.pick(*self.tables)
        unary: list[Callable[[str], str]] = [self.rows, self.group, self.group, self.window]
        binary: list[Callable[[str, str], str]] = [self.join, self.join, self.subquery, self.union]
        first = f"({self.query(depth - 1)})"
        if self.random.random() < 0.5:
            return self.random.choice(unary)(first)
        return self.random.choice(binary)(first, f"({self.query(self.random.randrange(depth))})")

    def rows(self, a: str) -> str:
        return self.pick(
            f"SELECT k, g, v FROM {a} a WHERE v % 3 <> 0 OR k IS NULL",
            f"SELECT upper(k) AS k, v AS g, g AS v FROM {a} a",
            f"SELECT coalesce(k, 'c1') AS k, nullif(g % 90, 3) AS g, v FROM {a} a",
            f"SELECT CASE WHEN v % 2 = 0 THEN k END AS k, g + v AS g, v FROM {a} a",
            f"SELECT k, unnest([g, v]) AS g, v FROM {a} a",
            f"SELECT DISTINCT k, g % 5 AS g, 1::bigint AS v FROM {a} a",
            f"SELECT DISTINCT ON (g) k, g, v FROM {a} a ORDER BY g, v, k",
            f"SELECT k, g, v FROM {a} a ORDER BY v, g, k LIMIT 100",
        )

    def group(self, a: str) -> str:
        total = self.pick("sum(v)::bigint", "count(*)", "max(v)", "count(DISTINCT v)")
        having = self.pick("", "", "HAVING count(*) > 1")
        return self.pick(
            f"SELECT k, min(g) AS g, {total} AS v FROM {a} a GROUP BY k {having}",
            f"SELECT max(k) AS k, g, {total} AS v FROM {a} a GROUP BY g {having}",
            f"SELECT k, g, {total} AS v FROM {a} a GROUP BY k, g",
            f"SELECT k, g, {total} AS v FROM {a} a GROUP BY k, ROLLUP (g)",
        )

    def window(self, a: str) -> str:
        part = f"PARTITION BY {self.pick('k', 'g', 'k, g', 'v')}"
        order = f"{part} ORDER BY v, g, k"
        call = self.pick(
            f"sum(v) OVER ({part})", f"rank() OVER ({order})", f"lag(v) OVER ({order})"
        )
        return self.pick(
            f"SELECT k, g, ({call})::bigint AS v FROM {a} a",
            f"SELECT max(k) OVER ({part}) AS k, g, v FROM {a} a",
            f"SELECT k, g, v FROM {a} a QUALIFY row_number() OVER ({order}) = 1",
        )

    def condition(self) -> str:
        return self.pick(
            "a.k = b.k",
            "a.g = b.g",
            "a.v = b.g",
            "a.k = b.k AND a.v < b.v",
            "a.k = b.k AND a.g = b.g",
            "a.g % 150 = b.g",
        )

    def join(self, a: str, b: str) -> str:
        kind = self.pick("INNER", "INNER", "LEFT", "LEFT", "RIGHT", "FULL")
        k, g, v = (
            self.pick(f"a.{c}", f"a.{c}", f"b.{c}", f"coalesce(a.{c}, b.{c})") for c in "kgv"
        )
        condition = self.pick(self.condition(), self.condition(), "a.k IS NOT DISTINCT FROM b.k")
        return f"SELECT {k} AS k, {g} AS g, {v} AS v FROM {a} a {kind} JOIN {b} b ON {condition}"

    def subquery(self, a: str, b: str) -> str:
        matches, column = f"FROM {b} b WHERE {self.condition()}", self.pick("k", "g")
        equal = f"FROM {b} b WHERE a.{column} = b.{column}"
        return self.pick(
            f"SELECT k, g, v FROM {a} a WHERE EXISTS (SELECT 1 {matches})",
            f"SELECT k, g, v FROM {a} a WHERE NOT EXISTS (SELECT 1 {matches})",
            f"SELECT k, g, v FROM {a} a WHERE {column} IN (SELECT {column} FROM {b} b)",
            f"SELECT k, g, v FROM {a} a WHERE {column} NOT IN (SELECT {column} FROM {b} b)",
            f"SELECT k, g, (SELECT count(*) {equal}) AS v FROM {a} a",
            f"SELECT k, (SELECT max(b.v) {equal}) AS g, v FROM {a} a",
            f"SELECT k, g, n AS v FROM {a} a, LATERAL (SELECT count(*) AS n {equal}) l",
        )

    def union(self, a: str, b: str) -> str:
        operator = self.pick("UNION ALL", "UNION ALL", "UNION", "EXCEPT", "EXCEPT ALL", "INTERSECT")
        return f"SELECT k, g, v FROM {a} a {operator} SELECT k, g, v FROM {b} b"


def generate(shop: Shop, seed: int, count: int) -> dict[str, Record]:
    """Returns marts of a moderate size. Later ones may read earlier ones."""
    queries, peer, marts = Queries(seed), duckdb.connect(), {}
    for table, rows in shop.rows.items():
        peer.register(table, pa.Table.from_pylist(list(rows.values())))
    while len(marts) < count:
        sql, name = queries.query(queries.random.randint(1, 3)), f"m{len(marts)}"
        rows = len(peer.execute(f"FROM ({sql}) LIMIT {MAX_ROWS}").fetchall())
        if 10 < rows < MAX_ROWS:
            peer.execute(f"CREATE TABLE {name} AS {sql}")
            marts[name] = mart(sql, by=queries.random.choice([None, None, "k", "g", ["k", "g"]]))
            queries.tables.append(f"SELECT k, g, v FROM {name}")
    return marts


def check(node: Node, seed: int, count: int, changes: int) -> None:
    shop = Shop(node, {}, seed)
    shop.pin(generate(shop, seed, count))
    before, methods = shop.settle(), Counter[str]()
    for turn in range(changes):
        if turn % 3 == 2:
            # The label is also a lookup of each sale of the product.
            shop.send("product", shop.record(shop.random.randrange(200)), shop.record(200 + turn))
            shop.await_labels()
        else:
            shop.change(["sale", "refund"][turn % 3])
        assert {shop.marts[name]["sql"]: rows for name, rows in shop.wrong().items()} == {}, turn
        marts = shop.settle()
        for name, state in marts.items():
            reason = state["full_reason"] or ""
            assert "failed" not in reason, (reason, shop.marts[name]["sql"])
            if state["snapshot"] != before[name]["snapshot"] and (reason or state["changed_keys"]):
                methods[state["refresh"]] += 1
        before = marts
    for name, keys in shop.marts.items():
        stored = node.sql(f"SELECT k, g, v FROM {name}")
        assert Counter(stored) == Counter(node.sql(keys["sql"])), keys["sql"]
    assert methods["incremental"] > 2 * methods["full"], methods

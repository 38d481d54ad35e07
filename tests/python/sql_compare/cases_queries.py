"""Queries with their right answers: NULLs, subqueries, numbers, windows, groups, texts, lists and JSON."""
from .cases import Case

CASES = [
    Case(
        "not-in-null",
        "a list with a NULL has nobody outside it",
        "SELECT name FROM customer WHERE customer_id NOT IN (SELECT customer_id FROM sale) ORDER BY 1",
        [],
        source="datafusion#23103",
    ),
    Case(
        "not-in-correlated",
        "customers without an order of 3 pieces, where one order has no quantity",
        "SELECT c.customer_id FROM customer c WHERE 3 NOT IN (SELECT s.qty FROM sale s WHERE s.customer_id = "
        "c.customer_id) ORDER BY 1",
        [(2,), (4,)],
        source="datafusion#25347",
    ),
    Case(
        "not-in-constant",
        "a value that the list lacks may still be its NULL",
        "SELECT name FROM customer WHERE 99 NOT IN (SELECT customer_id FROM sale) ORDER BY 1",
        [],
        source="datafusion#25340",
    ),
    Case(
        "not-in-parquet",
        "a column with NULLs outside a list without",
        "SELECT name FROM customer WHERE parent_id NOT IN (SELECT sale_id FROM sale WHERE sale_id > 3) ORDER BY 1",
        [("Bo 50% off",), ("Çelik",)],
        source="datafusion#23126",
    ),
    Case(
        "intersect-null",
        "INTERSECT keeps a NULL that both sides have",
        "SELECT parent_id FROM customer INTERSECT SELECT customer_id FROM sale ORDER BY 1",
        [(1,), (2,), (None,)],
        source="datafusion#22964",
    ),
    Case(
        "in-select-list",
        "IN (subquery) as a column",
        "SELECT customer_id, customer_id IN (SELECT customer_id FROM sale WHERE customer_id IS NOT NULL) AS buys FROM "
        "customer ORDER BY 1",
        [(1, True), (2, True), (3, True), (4, False)],
        source="datafusion#23022",
    ),
    Case(
        "as-of-lookup",
        "the newest order of each customer: ORDER BY and LIMIT 1 in a subquery",
        "SELECT c.name, (SELECT s.amount FROM sale s WHERE s.customer_id = c.customer_id ORDER BY s.sold_at DESC LIMIT 1) "
        "AS newest FROM customer c ORDER BY 1",
        [("Ada & Co", -20), ("Bo 50% off", 0.05), ("dee", None), ("Çelik", 33.33)],
        source="datafusion#6140",
    ),
    Case(
        "count-bug",
        "a customer without orders has a label, too",
        "SELECT c.name, (SELECT CASE WHEN max(s.amount) > 100 THEN 'big' ELSE 'small' END FROM sale s WHERE s.customer_id "
        "= c.customer_id) AS size FROM customer c ORDER BY 1",
        [("Ada & Co", "big"), ("Bo 50% off", "big"), ("dee", "small"), ("Çelik", "small")],
        source="datafusion#15032",
    ),
    Case(
        "left-lateral-sum",
        "LEFT JOIN LATERAL with an aggregate keeps customers without orders",
        "SELECT c.name, t.n, t.total FROM customer c LEFT JOIN LATERAL (SELECT count(*) AS n, sum(s.amount) AS total FROM "
        "sale s WHERE s.customer_id = c.customer_id) t ON true ORDER BY 1",
        [("Ada & Co", 3, 330.5), ("Bo 50% off", 2, 1000), ("dee", 0, None), ("Çelik", 2, 33.33)],
        source="datafusion#21199",
    ),
    Case(
        "round-decimal",
        "a decimal that gets one more digit when it is rounded",
        "SELECT round(999.9::decimal(4,1)), round(max(amount), 1) FROM sale",
        [(1000, 1000)],
        source="datafusion#19921",
    ),
    Case(
        "round-half",
        "money is rounded to the cent",
        "SELECT round(173975140545.855::decimal(38,10), 2)",
        [(173975140545.86,)],
        source="datafusion#17054",
    ),
    Case(
        "median-int",
        "the median of whole numbers is not cut",
        "SELECT median(qty) FROM sale WHERE qty < 7",
        [(2,)],
        source="datafusion#18867",
        postgres="SELECT percentile_cont(0.5) WITHIN GROUP (ORDER BY qty) FROM sale WHERE qty < 7",
    ),
    Case(
        "percentile-money",
        "percentile_cont over money",
        "SELECT percentile_cont(0.9) WITHIN GROUP (ORDER BY amount) FROM sale",
        [(550.28,)],
        source="datafusion#22042",
    ),
    Case(
        "condition-on-both-tables",
        "two tables with a column of one name, and a condition on both",
        "SELECT s.sale_id, s.customer_id FROM sale s JOIN customer c ON s.sale_id = c.customer_id + 0 "
        "WHERE s.customer_id > 1 OR c.name = 'dee' ORDER BY 1",
        [(3, 2), (4, 2)],
    ),
    Case(
        "using-of-the-other-side",
        "the key of a join is that of the side whose rows are all there",
        "SELECT customer_id, count(sale_id) FROM sale FULL JOIN customer USING (customer_id) WHERE customer_id > 1 GROUP BY customer_id ORDER BY 1",
        [(2, 2), (3, 2), (4, 0)],
    ),
    Case(
        "everything-of-a-join-by-key",
        "the key stands first, and once",
        "SELECT * FROM (SELECT customer_id, name FROM customer) c RIGHT JOIN (SELECT customer_id, sale_id FROM sale) s USING (customer_id) "
        "WHERE sale_id < 3 ORDER BY sale_id",
        [(1, "Ada & Co", 1), (1, "Ada & Co", 2)],
    ),
    Case(
        "keys-as-they-are-written",
        "keys stand as the join names them",
        "SELECT * FROM (SELECT 1 AS a, 2 AS b) x FULL JOIN (SELECT 2 AS b, 1 AS a, 3 AS c) y USING (b, a)",
        [(2, 1, 3)],
    ),
    Case(
        "union-of-columns-and-words",
        "a column stands beside a word that is elsewhere its place",
        "SELECT 'sold', status FROM sale WHERE sale_id = 1 UNION ALL SELECT status, 'open' FROM sale WHERE sale_id = 3",
        [("sold", "won"), ("won", "open")],
    ),
    Case(
        "counts-in-order",
        "groups by their counts, and those of one count by their keys",
        "SELECT count(*), status FROM sale GROUP BY status ORDER BY 1, 2 DESC",
        [(1, "refund"), (1, "lost"), (2, "open"), (4, "won")],
    ),
    Case(
        "distinct-counts",
        "the different counts of groups",
        "SELECT DISTINCT n FROM (SELECT count(*) AS n, status FROM sale GROUP BY status) t ORDER BY 1",
        [(1,), (2,), (4,)],
    ),
    Case(
        "counts-of-counts",
        "how many groups have at most so many rows",
        "SELECT DISTINCT n, count(*) OVER (ORDER BY n) FROM (SELECT count(*) AS n, status FROM sale GROUP BY status) t ORDER BY 1",
        [(1, 2), (2, 3), (4, 4)],
    ),
    Case(
        "share-of-total",
        "a percentage from counts is a fraction",
        "SELECT status, 100 * count(*) / sum(count(*)) OVER () AS pct FROM sale GROUP BY status ORDER BY 1",
        [("lost", 12.5), ("open", 25), ("refund", 12.5), ("won", 50)],
        source="datafusion#13781",
    ),
    Case(
        "to-char-number",
        "a number with thousands",
        "SELECT to_char(1234567.891, 'FM9,999,999.00')",
        [("1,234,567.89",)],
        source="databend#16524",
    ),
    Case(
        "distinct-window-limit",
        "SELECT DISTINCT with a window function and LIMIT",
        "SELECT DISTINCT status, count(*) OVER (PARTITION BY status) AS n FROM sale WHERE status = 'won' LIMIT 30",
        [("won", 4)],
        source="datafusion#25350",
    ),
    Case(
        "row-number-only",
        "row_number alone over a filtered set",
        "SELECT row_number() OVER (PARTITION BY status ORDER BY amount DESC) AS rn FROM sale WHERE amount > (SELECT "
        "avg(amount) FROM sale) ORDER BY 1",
        [(1,), (1,)],
        source="datafusion#17770",
    ),
    Case(
        "qualify",
        "QUALIFY: newest order of each customer",
        "SELECT customer_id, sale_id FROM sale WHERE customer_id IS NOT NULL QUALIFY row_number() OVER (PARTITION BY "
        "customer_id ORDER BY sold_at DESC) = 1 ORDER BY 1",
        [(1, 8), (2, 4), (3, 7)],
        postgres="SELECT DISTINCT ON (customer_id) customer_id, sale_id FROM sale WHERE customer_id IS NOT NULL ORDER BY "
        "customer_id, sold_at DESC",
    ),
    Case(
        "lead-limit",
        "lead() with LIMIT",
        "SELECT sale_id, lead(sale_id) OVER (ORDER BY sale_id) FROM sale ORDER BY sale_id LIMIT 3",
        [(1, 2), (2, 3), (3, 4)],
        source="datafusion#18028",
    ),
    Case(
        "rollup",
        "subtotals with grouping()",
        "SELECT status, paid, grouping(status, paid) AS g, sum(amount) FROM sale WHERE paid IS NOT NULL GROUP BY ROLLUP "
        "(status, paid) ORDER BY 3, 1, 2",
        [("lost", False, 0, 0.05), ("open", False, 0, 250.5), ("refund", True, 0, -20), ("won", False, 0, 33.33),
         ("won", True, 0, 1109.95), ("lost", None, 1, 0.05), ("open", None, 1, 250.5), ("refund", None, 1, -20),
         ("won", None, 1, 1143.28), (None, None, 3, 1373.83)],
        source="datafusion-python#925",
    ),
    Case(
        "string-agg",
        "string_agg DISTINCT in order",
        "SELECT customer_id, string_agg(DISTINCT status, ', ' ORDER BY status) FROM sale GROUP BY customer_id ORDER BY "
        "customer_id NULLS FIRST",
        [(None, "won"), (1, "open, refund, won"), (2, "lost, won"), (3, "open, won")],
        source="datafusion#8260",
    ),
    Case(
        "distinct-on",
        "DISTINCT ON",
        "SELECT DISTINCT ON (customer_id) customer_id, sale_id FROM sale WHERE customer_id IS NOT NULL ORDER BY "
        "customer_id, sold_at DESC",
        [(1, 8), (2, 4), (3, 7)],
    ),
    Case(
        "same-names",
        "two columns of one name in an answer",
        "SELECT count(*), count(*), s.customer_id, c.customer_id FROM sale s JOIN customer c ON s.customer_id = "
        "c.customer_id GROUP BY 3, 4 ORDER BY 3",
        [(3, 3, 1, 1), (2, 2, 2, 2), (2, 2, 3, 3)],
        source="datafusion#9130",
    ),
    Case(
        "union-literals",
        "UNION ALL with equal literals",
        "SELECT 1 AS a, 0 AS b, 0 AS c UNION ALL SELECT 2, 0, 0 ORDER BY 1",
        [(1, 0, 0), (2, 0, 0)],
        source="datafusion#20818",
    ),
    Case(
        "pivot",
        "PIVOT as in Snowflake, Redshift and DuckDB",
        "SELECT * FROM (SELECT customer_id, status, amount FROM sale WHERE customer_id IS NOT NULL) PIVOT (sum(amount) "
        "FOR status IN ('won', 'open')) ORDER BY customer_id",
        [(1, 100, 250.5), (2, 999.95, None), (3, 33.33, None)],
        source="datafusion#12907",
        postgres=None,
    ),
    Case(
        "is-distinct-join",
        "LEFT JOIN with IS TRUE in WHERE keeps rows",
        "SELECT c.name, s.sale_id FROM customer c LEFT JOIN sale s ON s.customer_id = c.customer_id AND s.paid WHERE "
        "(s.paid IS TRUE) IS NOT NULL ORDER BY 1, 2",
        [("Ada & Co", 1), ("Ada & Co", 8), ("Bo 50% off", 3), ("dee", None), ("Çelik", None)],
        source="datafusion#22441",
    ),
    Case(
        "who-am-i",
        "current_database(), current_schema(), current_user, version()",
        "SELECT current_database() IS NOT NULL, current_schema() IS NOT NULL, current_user IS NOT NULL, version() IS NOT "
        "NULL",
        [(True, True, True, True)],
        source="datafusion-postgres#158",
    ),
    Case(
        "pg-catalog",
        "list of schemas from pg_catalog",
        "SELECT count(*) > 0 FROM pg_catalog.pg_namespace",
        [(True,)],
        source="datafusion-postgres#158",
    ),
    Case(
        "columns",
        "columns by information_schema, names in capitals",
        "SELECT COLUMN_NAME, DATA_TYPE IS NOT NULL FROM INFORMATION_SCHEMA.COLUMNS WHERE TABLE_NAME = 'customer' AND "
        "column_name NOT LIKE '\\_%' ORDER BY ORDINAL_POSITION",
        [("customer_id", True), ("name", True), ("parent_id", True), ("since", True)],
        source="dbeaver#6247",
        postgres="SELECT column_name, true FROM information_schema.columns WHERE table_schema = 'shop' AND table_name = 'customer' "
        "AND column_name NOT LIKE '\\_%' ORDER BY ordinal_position",
    ),
    Case(
        "like-escape",
        "LIKE with an escaped % and ILIKE",
        "SELECT name FROM customer WHERE name LIKE '%50\\%%' OR name ILIKE 'çel%' OR name ~* '^ADA' ORDER BY 1",
        [("Ada & Co",), ("Bo 50% off",), ("Çelik",)],
        source="dbeaver#4782",
    ),
    Case(
        "text-functions",
        "split_part, regexp_replace 'g', initcap, left, lpad, format-free concatenation",
        "SELECT split_part(name, ' ', 1), regexp_replace(name, '[aeiou]', '_', 'g'), initcap(name), left(name, 2), "
        "lpad(customer_id::text, 4, '0'), name || NULL FROM customer ORDER BY customer_id",
        [("Ada", "Ad_ & C_", "Ada & Co", "Ad", "0001", None), ("Bo", "B_ 50% _ff", "Bo 50% Off", "Bo", "0002", None),
         ("Çelik", "Ç_l_k", "Çelik", "Çe", "0003", None), ("dee", "d__", "Dee", "de", "0004", None)],
    ),
    Case(
        "list-any",
        "value = ANY(list), unnest and count",
        "SELECT t, count(*) FROM (SELECT unnest(tags) AS t FROM sale WHERE 'vip' = ANY(tags)) u GROUP BY t ORDER BY 2 "
        "DESC, 1",
        [("vip", 3), ("eu", 1)],
    ),
    Case(
        "json",
        "->> in WHERE and GROUP BY",
        "SELECT note ->> 'region' AS region, sum((note ->> 'n')::int) FROM sale WHERE note ->> 'region' <> 'US' GROUP BY "
        "1 ORDER BY 1",
        [("APAC", None), ("EU", 3)],
        source="datafusion-functions-json",
    ),
    Case(
        "recursive",
        "a tree of customers WITH RECURSIVE",
        "WITH RECURSIVE t AS (SELECT customer_id, name, 0 AS depth FROM customer WHERE parent_id IS NULL UNION ALL SELECT "
        "c.customer_id, c.name, t.depth + 1 FROM customer c JOIN t ON c.parent_id = t.customer_id) SELECT name, depth "
        "FROM t ORDER BY 2, 1",
        [("Ada & Co", 0), ("dee", 0), ("Bo 50% off", 1), ("Çelik", 2)],
    ),
    Case(
        "text-number",
        "numbers compared with quoted numbers, as filters of BI tools write them",
        "SELECT array_agg(sale_id ORDER BY sale_id) FILTER (WHERE qty > '2'), array_agg(sale_id ORDER BY sale_id) FILTER "
        "(WHERE amount >= '99'), array_agg(sale_id ORDER BY sale_id) FILTER (WHERE qty IN ('3', '10')), array_agg(sale_id "
        "ORDER BY sale_id) FILTER (WHERE qty BETWEEN '2' AND '10') FROM sale",
        [([1, 4, 6, 7], [1, 2, 3], [1, 4], [1, 3, 4, 6, 7])],
        source="datafusion#15161",
    ),
    Case(
        "overflow-sum",
        "a sum beyond 64 bits fails; it is never another number",
        "SELECT sum(v) FROM (SELECT 9223372036854775807 - sale_id + sale_id AS v FROM sale WHERE sale_id < 3) t",
        "out of range for a 64-bit integer",
        source="datafusion#12140",
    ),
    Case(
        "decimal-overflow",
        "a product of money beyond 38 digits fails; it is never another number",
        "SELECT sum((amount * 10000000000000000) * (amount * 10000000000000000)) FROM sale WHERE sale_id = 3",
        "out of range for decimal",
        source="datafusion#16406",
    ),
    Case(
        "newest-by-array",
        "(array_agg(x ORDER BY t DESC))[1]",
        "SELECT customer_id, (array_agg(sale_id ORDER BY sold_at DESC))[1] FROM sale WHERE customer_id IS NOT NULL GROUP "
        "BY 1 ORDER BY 1",
        [(1, 8), (2, 4), (3, 7)],
        source="datafusion#12371",
    ),
    Case(
        "star-and-more",
        "SELECT s.*, c.name with a join",
        "SELECT s.*, c.name FROM (SELECT sale_id, customer_id, amount, qty, sold_at, shipped, due, status, paid, tags "
        "FROM sale) s JOIN customer c USING (customer_id) WHERE s.sale_id = 2",
        [(2, 1, 250.5, 1, "2026-01-31 23:30:00", "2026-02-05", "2026-03-01", "open", False, ["eu"], "Ada & Co")],
    ),
    Case(
        "casts",
        "casts of bool, text and money to int; division by zero is null-safe",
        "SELECT sum(paid::int), max(amount::int), '5'::int + 1, sum(amount) / NULLIF(sum(0 * qty), 0) FROM sale",
        [(4, 1000, 6, None)],
    ),
]

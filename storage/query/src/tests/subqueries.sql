-- Queries over the tables of subqueries.rs, each with its PostgreSQL result. Rows are sorted, and | separates columns.

SELECT id FROM c WHERE id NOT IN (SELECT buyer FROM s)
=

SELECT id FROM c WHERE id NOT IN (SELECT buyer FROM s WHERE buyer IS NOT NULL)
= 4

SELECT id FROM c WHERE parent NOT IN (SELECT buyer FROM s WHERE buyer > 100)
= 1 2 3 4

SELECT id FROM c WHERE parent NOT IN (SELECT buyer FROM s WHERE buyer > 2)
= 2 3

SELECT id FROM c WHERE id NOT IN (SELECT buyer FROM s) OR id = 1
= 1

SELECT id FROM c WHERE id NOT IN (SELECT buyer FROM s WHERE buyer > 1) OR id = 1
= 1 4

SELECT id FROM c WHERE NOT (id IN (SELECT buyer FROM s) AND id > 0)
=

SELECT id FROM c WHERE 3 NOT IN (SELECT qty FROM s WHERE s.buyer = c.id)
= 2 4

SELECT id FROM c WHERE 99 NOT IN (SELECT buyer FROM s)
=

SELECT id FROM c WHERE NULL NOT IN (SELECT buyer FROM s WHERE buyer > 100)
= 1 2 3 4

SELECT id FROM c WHERE id NOT IN (SELECT buyer FROM s WHERE s.qty > c.id)
= 4

SELECT id, id IN (SELECT buyer FROM s) FROM c
= 1|true 2|true 3|true 4|NULL

SELECT id, parent NOT IN (SELECT buyer FROM s WHERE buyer IS NOT NULL) FROM c
= 1|NULL 2|false 3|false 4|NULL

SELECT id, id IN (SELECT qty FROM s WHERE s.buyer = c.id) FROM c
= 1|true 2|true 3|NULL 4|false

SELECT id, EXISTS (SELECT 1 FROM s WHERE s.buyer = c.id AND qty > 2) AS e FROM c
= 1|true 2|true 3|true 4|false

SELECT id, CASE WHEN EXISTS (SELECT 1 FROM s WHERE s.buyer = c.id) THEN 'buys' ELSE 'no' END FROM c
= 1|buys 2|buys 3|buys 4|no

SELECT id, (SELECT qty FROM s WHERE s.buyer = c.id ORDER BY at DESC LIMIT 1) FROM c
= 1|1 2|10 3|7 4|NULL

SELECT id, (SELECT qty FROM s WHERE s.buyer = c.id ORDER BY at DESC LIMIT 1 OFFSET 1) FROM c
= 1|1 2|2 3|NULL 4|NULL

SELECT id, (SELECT count(*) FROM s WHERE s.buyer = c.id) FROM c
= 1|3 2|2 3|2 4|0

SELECT id, (SELECT count(*) + coalesce(sum(qty), -1) FROM s WHERE s.buyer = c.id) FROM c
= 1|8 2|14 3|9 4|-1

SELECT id, (SELECT CASE WHEN max(qty) > 5 THEN 'big' ELSE 'small' END FROM s WHERE s.buyer = c.id) FROM c
= 1|small 2|big 3|big 4|small

SELECT id, (SELECT count(*) FROM s WHERE s.buyer < c.id) FROM c
= 1|0 2|3 3|5 4|7

SELECT id, (SELECT max(qty) FROM s WHERE s.buyer = c.id HAVING count(*) > 1) FROM c
= 1|3 2|10 3|7 4|NULL

SELECT id, (SELECT p.id FROM c p WHERE p.id = c.parent) FROM c
= 1|NULL 2|1 3|2 4|NULL

SELECT id, (SELECT c.id + 1) FROM c
= 1|2 2|3 3|4 4|5

SELECT c.id, t.qty FROM c, LATERAL (SELECT qty FROM s WHERE s.buyer = c.id ORDER BY at DESC LIMIT 2) t
= 1|1 1|1 2|10 2|2 3|7 3|NULL

SELECT c.id, t.qty FROM c LEFT JOIN LATERAL (SELECT qty FROM s WHERE s.buyer = c.id ORDER BY at LIMIT 1) t ON true
= 1|3 2|2 3|NULL 4|NULL

SELECT c.id, t.n, t.total FROM c LEFT JOIN LATERAL (SELECT count(*) AS n, sum(qty) AS total FROM s WHERE s.buyer = c.id) t ON t.n > 1
= 1|3|5 2|2|12 3|2|7 4|NULL|NULL

SELECT c.id, t.k FROM c CROSS JOIN LATERAL (SELECT c.id * 2 AS k UNION ALL SELECT s.id FROM s WHERE s.buyer = c.id) t
= 1|1 1|2 1|2 1|8 2|3 2|4 2|4 3|5 3|6 3|7 4|8

SELECT id FROM c WHERE id > ALL (SELECT buyer FROM s WHERE buyer < 3)
= 3 4

SELECT id FROM c WHERE id > ALL (SELECT buyer FROM s)
=

SELECT id FROM c WHERE id <= ANY (SELECT qty FROM s WHERE s.buyer = c.id)
= 1 2 3

SELECT id, id = ANY (SELECT buyer FROM s) FROM c
= 1|true 2|true 3|true 4|NULL

SELECT id FROM c WHERE EXISTS (SELECT 1 FROM s WHERE s.buyer = c.id AND EXISTS (SELECT 1 FROM c p WHERE p.id = c.parent AND p.id = s.qty))
=

SELECT id FROM c WHERE EXISTS (SELECT max(qty) FROM s WHERE s.buyer = c.id)
= 1 2 3 4

SELECT id FROM c WHERE id IN (SELECT s.buyer FROM s GROUP BY s.buyer HAVING sum(s.qty) > c.id)
= 1 2 3

SELECT c.id, s.id FROM c LEFT JOIN s ON s.buyer = c.id AND s.qty IN (SELECT id FROM c WHERE id < 3)
= 1|2 1|8 2|3 3|NULL 4|NULL

SELECT c.id, s.id FROM c JOIN s ON s.buyer = c.id AND s.qty IN (SELECT id FROM c p WHERE p.id = c.id)
= 1|2 1|8 2|3

SELECT buyer, sum((SELECT count(*) FROM c p WHERE p.id < s.qty)) FROM s GROUP BY buyer
= 1|2 2|5 3|4 NULL|3

SELECT id FROM c ORDER BY (SELECT count(*) FROM s WHERE s.buyer = c.id) DESC, id LIMIT 2
= 1 2

SELECT buyer FROM s GROUP BY buyer HAVING sum(qty) > (SELECT avg(qty) FROM s) AND buyer IN (SELECT id FROM c)
= 1 2 3

SELECT c.id, s.id FROM c JOIN s ON c.parent IS NOT DISTINCT FROM s.buyer
= 1|6 2|1 2|2 2|8 3|3 3|4 4|6

SELECT c.id, s.id FROM c JOIN s ON c.parent IS NOT DISTINCT FROM s.buyer WHERE c.id = s.qty
= 4|6

SELECT c.id, s.id FROM c, s WHERE c.parent IS NOT DISTINCT FROM s.buyer AND c.id < s.id
= 1|6 2|8 3|4 4|6

SELECT parent FROM c EXCEPT SELECT buyer FROM s WHERE buyer > 1
= 1 NULL

SELECT parent FROM c INTERSECT SELECT buyer FROM s
= 1 2 NULL

SELECT id, (SELECT string_agg(x::text, ',' ORDER BY x) FROM (SELECT DISTINCT qty AS x FROM s WHERE s.buyer = c.id) d) FROM c
= 1|1,3 2|2,10 3|7 4|NULL

SELECT id, (SELECT sum(q) FROM (SELECT qty AS q FROM s WHERE s.buyer = c.id ORDER BY qty DESC LIMIT 2) d) FROM c
= 1|4 2|12 3|7 4|NULL

SELECT id FROM c WHERE (SELECT count(*) FROM s WHERE s.buyer = c.id) = 0
= 4

SELECT id FROM c WHERE id IN (WITH w AS (SELECT buyer FROM s WHERE qty > 2) SELECT buyer FROM w)
= 1 2 3

SELECT id, (SELECT max(v) FROM (VALUES (c.id), (c.parent)) t(v)) FROM c
= 1|1 2|2 3|3 4|4

SELECT c.id, w.r FROM c, LATERAL (SELECT id, row_number() OVER (ORDER BY qty) AS r FROM s WHERE s.buyer = c.id) w
= 1|1 1|2 1|3 2|1 2|2 3|1 3|2

SELECT c.id, j.qty FROM c, LATERAL (SELECT s.qty FROM s LEFT JOIN c p ON p.id = s.qty AND p.id = c.id WHERE s.buyer = c.id) j
= 1|1 1|1 1|3 2|10 2|2 3|7 3|NULL

SELECT id FROM c WHERE (id, parent) IN (SELECT buyer + 1, buyer FROM s)
= 2 3

SELECT id FROM c WHERE (id, parent) NOT IN (SELECT buyer + 1, buyer FROM s WHERE buyer > 1)
= 1 2

SELECT id FROM c WHERE (id, parent) NOT IN (SELECT buyer, buyer FROM s WHERE buyer = 1)
= 2 3 4

SELECT id FROM s WHERE (buyer, qty) > (1, 2)
= 1 3 4 5 7

SELECT id FROM s WHERE (buyer, qty) <= (2, 2)
= 1 2 3 8

SELECT id FROM s WHERE (buyer, qty) IN ((1, 3), (3, 7), (9, 9))
= 1 7

SELECT id FROM s WHERE (buyer, qty) NOT IN ((1, 3), (3, 7))
= 2 3 4 6 8

SELECT id FROM s WHERE (buyer, qty) <> (1, 3)
= 2 3 4 5 6 7 8

SELECT 0.05 FROM s GROUP BY qty ORDER BY 1 LIMIT 2
= 0.05 0.05

SELECT t.k FROM (SELECT id::text FROM c) AS t(k)
= 1 2 3 4

SELECT s.id, x.u FROM s, unnest(ARRAY[s.qty, s.buyer]) AS x(u) WHERE s.id > 5
= 6|4 6|NULL 7|3 7|7 8|1 8|1

SELECT s.id, x FROM s CROSS JOIN LATERAL unnest(ARRAY[s.qty, s.buyer]) AS x WHERE s.id > 6
= 7|3 7|7 8|1 8|1

SELECT c.id, g FROM c, generate_series(1, c.id) AS g WHERE c.id < 4
= 1|1 2|1 2|2 3|1 3|2 3|3

SELECT c.id, x.v, x.n FROM c, unnest(ARRAY[c.id, 7]) WITH ORDINALITY AS x(v, n) WHERE c.id < 3
= 1|1|1 1|7|2 2|2|1 2|7|2

SELECT qty FROM s EXCEPT ALL SELECT 1
= 1 10 2 3 4 7 NULL

SELECT buyer FROM s INTERSECT ALL SELECT parent FROM c
= 1 2 NULL

SELECT buyer FROM s EXCEPT ALL SELECT parent FROM c
= 1 1 2 3 3

SELECT buyer, qty FROM s INTERSECT ALL SELECT buyer, qty FROM s WHERE qty < 5
= 1|1 1|1 1|3 2|2 NULL|4

SELECT c.id, t.k FROM c, LATERAL (SELECT c.id * 2 AS k) t
= 1|2 2|4 3|6 4|8

SELECT sum(v), sum(v::int), sum(v::int::bigint) FROM (VALUES (1.5), (1.5), (2.25)) t(v)
= 5.25|6|6

SELECT b, max(q), max(q::text) FROM (SELECT buyer AS b, qty AS q FROM s) t WHERE b < 3 GROUP BY b
= 1|3|3 2|10|2

SELECT id, (SELECT sum(g) FROM generate_series(0, 3) AS x(g) WHERE g IS NOT DISTINCT FROM c.parent) FROM c
= 1|NULL 2|1 3|2 4|NULL

SELECT c.id, g FROM c JOIN generate_series(0, 3) AS x(g) ON g IS NOT DISTINCT FROM c.parent
= 2|1 3|2

SELECT DISTINCT n FROM (SELECT count(*) AS n, buyer FROM s WHERE buyer > 1 GROUP BY buyer) t
= 2

SELECT n, count(*) FROM (SELECT count(*) + 0 AS n, buyer FROM s GROUP BY buyer) t GROUP BY n
= 1|1 2|2 3|1

SELECT * FROM (WITH t AS (SELECT count(*) AS n, buyer FROM s GROUP BY buyer) SELECT n, count(*) OVER (ORDER BY n) FROM t) w
= 1|1 2|3 2|3 3|4

SELECT n, b, count(*) FROM (SELECT count(*) AS n, buyer AS b FROM s GROUP BY buyer) t GROUP BY n, b
= 1|NULL|1 2|2|1 2|3|1 3|1|1

SELECT qty + 1, count(*) FROM s WHERE qty > 4 GROUP BY ROLLUP (qty + 1)
= 11|1 8|1 NULL|2

SELECT a.id, b.id FROM s a JOIN s b ON a.id = b.id WHERE a.id = 1 UNION ALL SELECT 7, 8
= 1|1 7|8

SELECT 'x', id FROM s WHERE id = 1 UNION SELECT id::text, buyer FROM s WHERE id = 1 EXCEPT SELECT 'y', id FROM s
= 1|1 x|1

SELECT count(*) FROM s HAVING 5 > 1
= 8

SELECT (array_agg(id ORDER BY id))[1], (array_agg(id ORDER BY id DESC))[1] FROM s
= 1|8

SELECT 123456789.12::float, 33554433::float(53), 0.1::float
= 123456789.12|33554433.0|0.1

SELECT a, b FROM (VALUES (1, 10)) v(a, b) UNION ALL BY NAME SELECT b, a FROM (VALUES (2, 20)) v(a, b)
= 1|10 2|20

SELECT x FROM (SELECT 0 AS x, 0 AS y UNION ALL BY NAME SELECT b.x FROM (VALUES (1, 1), (2, 2)) a(k, x) JOIN (VALUES (1, 20), (2, 10)) b(k, x) ON a.k = b.k) t WHERE x IN (1, 10)
= 10

SELECT x, y FROM (SELECT 0 AS x, 0 AS y, 0 AS z UNION ALL BY NAME SELECT x, y FROM (VALUES (1), (5)) a(x) JOIN (VALUES (2), (3)) b(y) ON x < y) t WHERE x + y = 4
= 1|3

SELECT row_number() OVER (PARTITION BY a::int), row_number() OVER (PARTITION BY a) FROM (VALUES (1.5)) t(a)
= 1|1

SELECT DISTINCT date_trunc('month', a)::date FROM (VALUES (timestamp '2024-01-05')) t(a) ORDER BY date_trunc('month', a)::date
= 2024-01-01

SELECT id FROM s ORDER BY id OFFSET 1 ROWS FETCH FIRST 2 ROWS ONLY
= 2 3

SELECT encode('a'::bytea, 'base64'), decode(encode('a'::bytea, 'base64'), 'base64') = 'a'::bytea, round(variance(v)::numeric, 2) FROM (VALUES (1), (2), (4)) t(v) GROUP BY 1, 2
= YQ==|true|2.33

SELECT k, x, y FROM (VALUES (1, 0), (2, 10)) AS a(k, x) RIGHT JOIN (VALUES (1, 5), (3, 6)) AS b(k, y) USING (k)
= 1|0|5 3|NULL|6

SELECT k + 1, count(*) FROM (VALUES (1, 0), (2, 10)) AS a(k, x) FULL JOIN (VALUES (1, 5), (3, 6)) AS b(k, y) USING (k) GROUP BY k + 1 HAVING max(k) > 1
= 3|1 4|1

SELECT * FROM (VALUES (1, 0), (2, 10)) AS a(k, x) FULL JOIN (VALUES (1, 5), (3, 6)) AS b(k, y) USING (k) WHERE k > 1 ORDER BY k
= 2|10|NULL 3|NULL|6

SELECT x, y FROM (VALUES (1, 0), (2, 10)) AS a(k, x) LEFT JOIN (VALUES (1, 5), (3, 6)) AS b(k, y) USING (k) WHERE k = 2
= 10|NULL

SELECT DISTINCT rank() OVER (ORDER BY k), k FROM (VALUES (1, 0), (2, 10)) AS a(k, x) RIGHT JOIN (VALUES (1, 5), (3, 6)) AS b(k, y) USING (k)
= 1|1 2|3

SELECT c.k FROM (VALUES (1, 0), (2, 10)) AS a(k, x) FULL JOIN (VALUES (1, 5), (3, 6)) AS b(k, y) USING (k) RIGHT JOIN (VALUES (3), (4)) AS c(k) USING (k) WHERE k = 3
= 3

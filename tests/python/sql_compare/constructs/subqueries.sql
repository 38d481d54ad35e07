-- The order of a subquery.
/* ordered */ SELECT sale_id FROM (SELECT sale_id FROM sale ORDER BY qty $direction, sale_id) s LIMIT $n;
/* ordered */ WITH s AS (SELECT * FROM sale ORDER BY amount $direction, sale_id)
  SELECT sale_id + 1, $any FROM s WHERE $bool OFFSET $n;
/* ordered */ SELECT * FROM (SELECT * FROM (SELECT status, count(*) AS n FROM sale GROUP BY 1
  ORDER BY 2 DESC, 1 LIMIT 4) a WHERE n > 1) b LIMIT 2 OFFSET 1;
/* ordered */ SELECT sale_id FROM (SELECT DISTINCT ON (customer_id) customer_id, sale_id FROM sale
  ORDER BY customer_id $direction, sale_id) s WHERE sale_id > 1 LIMIT $n;
SELECT array_agg(sale_id), string_agg(status, ',') FROM (SELECT * FROM sale ORDER BY due $direction, sale_id) s;
SELECT sale_id, row_number() OVER (), lag(qty) OVER (), count(*) OVER ()
  FROM (SELECT * FROM sale ORDER BY status $direction, sale_id) s;
SELECT sum(qty) FROM (SELECT qty FROM sale ORDER BY amount $direction, sale_id OFFSET 30) s;
SELECT * FROM (SELECT sale_id, qty FROM sale ORDER BY sale_id LIMIT 9 OFFSET $n) s ORDER BY sale_id, qty;
SELECT * FROM (SELECT sale_id, qty FROM sale ORDER BY sale_id DESC LIMIT 9) s ORDER BY qty, sale_id LIMIT $n;
-- Rows that are computed once.
SELECT count(*) FROM (SELECT random() AS r FROM sale) s WHERE r < 0.3 AND r > 0.3;
SELECT count(*) FROM (SELECT r AS a, r AS b FROM (SELECT random() AS r FROM sale) s) t WHERE a <> b;
SELECT coalesce(max(r), 0) < 0.5 FROM (SELECT random() AS r FROM sale GROUP BY 1) s WHERE r < 0.5;
WITH s AS (SELECT sale_id, random() AS r FROM sale) SELECT count(*) FROM s a JOIN s b USING (sale_id, r);
WITH s AS (SELECT sale_id FROM sale WHERE random() < 0.5) SELECT * FROM s EXCEPT SELECT * FROM s;
WITH s AS (SELECT sale_id FROM sale ORDER BY random() LIMIT $n)
  SELECT count(*) FROM s WHERE sale_id IN (SELECT sale_id FROM s);
WITH s AS (SELECT random() AS r) SELECT (SELECT r FROM s) = (SELECT max(r) FROM s);
WITH s AS (SELECT * FROM sale WHERE $bool LIMIT 7) SELECT count(*) FROM s a JOIN s b USING (sale_id);
SELECT count(DISTINCT r) FROM (SELECT r FROM (SELECT random() AS r) s
  UNION ALL SELECT r FROM (SELECT random() AS r) s) u;
SELECT min((SELECT count(*) FROM visit WHERE visit_id > r)) FROM (SELECT random() AS r FROM sale) s;
WITH a AS MATERIALIZED (SELECT qty FROM sale WHERE $bool), b AS NOT MATERIALIZED (SELECT * FROM a)
  SELECT count(*) FROM a JOIN b USING (qty);
SELECT (SELECT count(*) FROM generate_series(1, 3)) AS a, (SELECT count(*) FROM generate_series(1, 8)) AS b;
-- Nested and recursive WITH.
WITH t AS (SELECT 1 AS n) SELECT * FROM t, (WITH t AS (SELECT n + 1 AS m FROM t) SELECT t.m FROM t) s;
WITH RECURSIVE t (n, path) AS (VALUES (1, 'a'), (2, 'b') UNION ALL SELECT n + $n, path || n FROM t WHERE n < 9)
  SELECT * FROM t;
WITH RECURSIVE t (a, b) AS (SELECT 1, 1 UNION SELECT b, (a + b) % 7 FROM t) SELECT a FROM t;
WITH RECURSIVE t (id) AS (SELECT * FROM (VALUES (1::bigint)) v UNION ALL
  SELECT customer_id FROM t JOIN customer ON parent_id = id) SELECT count(*) FROM t a, t b;
WITH RECURSIVE t (n) AS (VALUES (1) UNION ALL SELECT n + 1 FROM t) SELECT n FROM t LIMIT $n;
WITH RECURSIVE t AS (SELECT qty FROM sale GROUP BY qty UNION ALL SELECT qty + 1 FROM t WHERE qty < 3)
  SELECT DISTINCT qty FROM t;
-- Aggregates of no rows.
SELECT name, (SELECT $aggregate FROM sale s WHERE s.customer_id = c.customer_id) FROM customer c;
SELECT name, (SELECT regr_count(qty, sale_id) FROM sale s WHERE s.customer_id = c.customer_id) FROM customer c;
SELECT name, a, b FROM customer c, LATERAL (SELECT $aggregate AS a, regr_count(qty, qty) AS b
  FROM sale s WHERE s.qty > c.customer_id) l;
SELECT name FROM customer c WHERE 0 IN (SELECT regr_count(qty, 1) FROM sale WHERE qty = c.customer_id);
SELECT name, l.* FROM customer c, LATERAL (SELECT paid, count(*) FROM sale s
  WHERE s.customer_id = c.customer_id GROUP BY ROLLUP (paid)) l;
SELECT name, (SELECT count(*) FROM sale s WHERE s.customer_id = c.customer_id GROUP BY s.customer_id)
  FROM customer c;
-- Subqueries in other places.
SELECT * FROM (VALUES (1, (SELECT min(qty) FROM sale)), ((SELECT count(*) FROM visit), 2)) v (a, b);
SELECT * FROM (VALUES (EXISTS (SELECT 1 FROM sale WHERE $bool)), (3 IN (SELECT qty FROM sale))) v;
SELECT name, n FROM customer c, LATERAL (VALUES (c.parent_id),
  ((SELECT max(qty) FROM sale s WHERE s.customer_id = c.customer_id))) v (n);
SELECT name, ARRAY(SELECT status FROM sale s WHERE s.customer_id = c.customer_id
  ORDER BY qty $direction, sale_id LIMIT $n) FROM customer c;
SELECT ARRAY(SELECT DISTINCT qty FROM sale ORDER BY 1 DESC), ARRAY(SELECT due FROM sale WHERE false);
SELECT name FROM customer WHERE customer_id = ANY (ARRAY(SELECT qty FROM sale UNION SELECT 9));
SELECT sale_id FROM sale ORDER BY sale_id LIMIT (SELECT count(*) FROM customer) OFFSET (SELECT $n);
SELECT sale_id, (SELECT (SELECT CASE WHEN s.paid THEN (SELECT s.qty) END)) FROM sale s;
SELECT name FROM customer c WHERE EXISTS (SELECT 1 FROM sale WHERE qty = c.customer_id OFFSET $n);
SELECT name FROM customer c WHERE EXISTS (SELECT 1 FROM sale WHERE qty = c.customer_id LIMIT NULL);
SELECT sale_id FROM sale WHERE (customer_id, qty) NOT IN (SELECT customer_id, minutes FROM visit);
SELECT name
  FROM customer c ORDER BY (SELECT count(*) FROM sale s WHERE s.customer_id = c.customer_id), 1;
-- Outer rows with equal values get separate random results.
SELECT count(*), count(DISTINCT r) FROM (SELECT (SELECT random() + qty) AS r FROM sale) s;
SELECT count(*), count(DISTINCT r) FROM (SELECT (SELECT max(random()) FROM visit WHERE minutes = qty) AS r FROM sale) s;
SELECT count(*), count(DISTINCT r) FROM sale,
  LATERAL (SELECT random() AS r FROM visit WHERE minutes = qty ORDER BY 1 LIMIT 1) v;

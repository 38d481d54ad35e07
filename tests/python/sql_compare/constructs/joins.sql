-- USING keys in every clause and scope.
SELECT name FROM customer WHERE customer_id IN
  (SELECT customer_id FROM sale $join visit USING (customer_id) WHERE qty > $n);
SELECT name, (SELECT max(customer_id) FROM sale $join visit USING (customer_id)) FROM customer;
SELECT customer_id, (SELECT count(*) FROM generate_series(1, 9) g(n) WHERE n < customer_id)
  FROM customer $join visit USING (customer_id);
SELECT customer_id, name, qty, page FROM customer $join sale USING (customer_id)
  $join visit USING (customer_id);
SELECT customer_id, c.customer_id, v.customer_id FROM customer c FULL JOIN visit v USING (customer_id);
SELECT customer_id, visit_id FROM customer c FULL JOIN visit v USING (customer_id)
  ORDER BY c.customer_id, customer_id, visit_id;
SELECT customer_id, visit_id FROM customer FULL JOIN visit USING (customer_id)
  ORDER BY -customer_id, visit_id;
SELECT customer_id, count(*), rank() OVER (ORDER BY customer_id)
  FROM customer FULL JOIN (sale $join visit USING (customer_id)) USING (customer_id)
  GROUP BY customer_id HAVING customer_id > 1 ORDER BY customer_id;
SELECT customer_id, region, count(*) FROM customer FULL JOIN visit USING (customer_id, region)
  GROUP BY ROLLUP (customer_id, region);
SELECT DISTINCT ON (customer_id) customer_id, visit_id FROM customer FULL JOIN visit USING (customer_id)
  ORDER BY customer_id, visit_id;
SELECT customer_id, n FROM (VALUES (1), (2)) k(n), customer $join visit USING (customer_id)
  WHERE customer_id > n;
SELECT customer_id, n FROM customer $join visit USING (customer_id)
  JOIN (VALUES (2), (13)) k(n) ON n = customer_id;
SELECT j.customer_id, j.name, j.page FROM (customer $join visit USING (customer_id)) j;
SELECT twice FROM customer $join visit USING (customer_id), LATERAL (SELECT customer_id * 2 AS twice) l;
SELECT * FROM (SELECT name, customer_id FROM customer) c
  FULL JOIN (SELECT customer_id, minutes AS qty FROM visit) v USING (customer_id)
  $join (SELECT sale_id, qty FROM sale) s USING (qty);
SELECT * FROM (SELECT customer_id FROM customer) c $join (SELECT customer_id FROM visit) v USING (customer_id);
-- Natural joins.
SELECT * FROM (SELECT name, region, customer_id FROM customer) c
  NATURAL $join (SELECT customer_id, page, region FROM visit) v;
WITH c AS (SELECT customer_id, name FROM customer), s (customer_id, total) AS
  (SELECT customer_id, sum(qty) FROM sale GROUP BY 1)
  SELECT * FROM c NATURAL $join s NATURAL $join (VALUES (12, 'x'), (1, 'y')) v (customer_id, flag);
SELECT * FROM (SELECT name FROM customer) c NATURAL LEFT JOIN (SELECT qty FROM sale WHERE qty > 9) s;
SELECT * FROM generate_series(1, 3) a(n) NATURAL $join generate_series(2, 5) b(n);
-- Column alias lists.
SELECT n, status FROM (SELECT sale_id, $any, status FROM sale) t (n, other);
SELECT a, b FROM (SELECT sale_id AS b, qty AS a FROM sale ORDER BY b DESC LIMIT $n) t (a, b);
WITH t (n) AS (SELECT sale_id, status FROM sale) SELECT n, status FROM t;
SELECT "Y", column2 FROM (VALUES (1, 2)) v ("Y");
SELECT a, b, c FROM (SELECT qty, qty, 1 AS qty FROM sale) t (a, b, c);
SELECT a, b FROM (SELECT c.region, v.region FROM customer c, visit v WHERE visit_id = 1) t (a, b);
SELECT * FROM ((VALUES (1, 2)) a (x, y) CROSS JOIN (VALUES (3, 4)) b (x, z)) t (p, q, r);
-- Constants and empty inputs below outer joins.
SELECT name, one, one IS NULL FROM customer c $join (SELECT customer_id, 1 AS one FROM visit) v
  ON c.customer_id = v.customer_id ORDER BY one, name;
SELECT one, count(*) FROM customer c $join (SELECT customer_id, 1 AS one FROM visit) v
  ON c.customer_id = v.customer_id GROUP BY one;
SELECT name, v.region FROM customer c $join (SELECT * FROM visit WHERE region = 'EU') v
  ON c.customer_id = v.customer_id ORDER BY 2, 1;
SELECT name, visit_id FROM customer $join visit ON false;
SELECT sale_id FROM sale s JOIN customer c ON 1 = s.customer_id AND c.customer_id = 2
  WHERE s.customer_id = 1;
-- Set operations.
SELECT qty FROM sale WHERE false $setop SELECT DISTINCT qty FROM sale;
SELECT qty a, qty b FROM sale WHERE false $setop SELECT DISTINCT qty b, -qty a FROM sale;
SELECT a FROM (SELECT qty a, qty b FROM sale WHERE false
  UNION ALL (SELECT qty b, -qty a FROM sale LIMIT 100000) UNION ALL SELECT qty, qty FROM sale) u;
SELECT a FROM (SELECT qty a, qty b FROM sale UNION ALL SELECT DISTINCT qty b, -qty a FROM sale) u
  WHERE b < 0 UNION ALL SELECT qty FROM sale;
SELECT qty a, qty b FROM sale WHERE false
  UNION ALL (SELECT qty b, -qty a FROM sale $setop SELECT DISTINCT qty a, -qty b FROM sale WHERE paid);
SELECT * FROM (SELECT qty, customer_id FROM sale WHERE false UNION ALL SELECT customer_id, qty FROM sale) u;
SELECT * FROM (SELECT sale_id FROM sale $setop SELECT qty FROM sale) u ORDER BY 1 LIMIT $n;
SELECT qty FROM sale $setop SELECT score FROM visit $setop SELECT parent_id FROM customer;
SELECT qty, qty FROM sale $setop SELECT customer_id, minutes FROM visit;
(SELECT qty FROM sale ORDER BY sale_id LIMIT 9) $setop (SELECT minutes FROM visit ORDER BY visit_id OFFSET 3)
  ORDER BY 1 DESC LIMIT 4 OFFSET 1;
SELECT k, n
  FROM (SELECT 1 AS k, qty n FROM sale UNION ALL SELECT 2, minutes FROM visit) u ORDER BY k DESC, n LIMIT 20;
-- Lateral references and subqueries across nested joins.
SELECT count(*)
  FROM customer c, visit v LEFT JOIN LATERAL (SELECT c.parent_id + v.minutes AS x) l ON x > 3;
SELECT count(*)
  FROM customer c LEFT JOIN (visit v CROSS JOIN LATERAL (SELECT c.parent_id + v.minutes AS x) l) ON x > 3;
SELECT count(*)
  FROM customer c LEFT JOIN visit v ON v.visit_id = (SELECT max(visit_id) FROM visit w WHERE w.customer_id = c.customer_id);
SELECT s.sold_at, s.customer_id FROM (VALUES (1)) v LEFT JOIN sale s
  ON NOT EXISTS (SELECT 1 FROM customer c WHERE c.region < s.channel);

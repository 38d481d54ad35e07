-- A condition on a function of a column does not make the column constant.
SELECT sold_at FROM sale WHERE sold_at::date = '2026-01-31' ORDER BY 1;
SELECT sold_at FROM sale WHERE sold_at::date = '2026-03-29' ORDER BY 1;
SELECT sold_at FROM sale WHERE sold_at::date = '2026-03-29' ORDER BY 1 DESC LIMIT 1;
SELECT count(DISTINCT sold_at) FROM sale WHERE sold_at::date = '2026-03-29';
SELECT sale_id FROM sale WHERE sale_id / 10 = 2 ORDER BY 1 DESC;
SELECT n FROM (SELECT sale_id AS n FROM sale WHERE sale_id / 10 <= 2 LIMIT 99) s WHERE n >= 20 ORDER BY 1 DESC;
SELECT count(DISTINCT n) FROM (SELECT g % 30 AS n FROM generate_series(1, 30000) g LIMIT 30000) s WHERE n / 10 = 1;
-- Functions that do not preserve the order of their arguments.
SELECT t, rank() OVER (ORDER BY t + interval '1 month'), n FROM (SELECT t, rank() OVER (ORDER BY t) AS n
  FROM (VALUES (timestamp '2026-01-30 23:00'), (timestamp '2026-01-31 01:00')) v (t)) s;
SELECT sale_id, rank() OVER (ORDER BY t + interval '12 hours'), n
  FROM (SELECT sale_id, t, rank() OVER (ORDER BY t) AS n FROM (SELECT sale_id, sold_at::time AS t FROM sale) a) b;
SELECT sale_id, rank() OVER (ORDER BY concat(status, status)), n
  FROM (SELECT *, rank() OVER (ORDER BY status) AS n FROM sale) s;
-- The count of a sliding frame can fall, and a running maximum can start with NULL.
SELECT sale_id, rank() OVER (ORDER BY n)
  FROM (SELECT sale_id, count(*) OVER (PARTITION BY status ORDER BY sale_id ROWS $n PRECEDING) AS n FROM sale) s;
SELECT sale_id, rank() OVER (ORDER BY n)
  FROM (SELECT sale_id, max(qty) OVER (ORDER BY qty NULLS FIRST) AS n FROM sale) s;
-- Tied probe rows of a join each repeat the order of the build side.
SELECT sale_id, g, n, rank() OVER (ORDER BY qty, g) FROM generate_series(1, 6) g
  JOIN (SELECT sale_id, qty, rank() OVER (ORDER BY qty) AS n FROM sale) s ON g % 2 = sale_id % 2;
-- A merge preserves only its own order, not every order of its inputs.
SELECT qty, sale_id, NULL::bigint FROM sale UNION ALL SELECT minutes, NULL, visit_id FROM visit ORDER BY 1, 2, 3;
SELECT n, rank() OVER (ORDER BY a, c) FROM (SELECT *, rank() OVER (ORDER BY a, b, c) AS n
  FROM (SELECT qty, sale_id, NULL::bigint FROM sale UNION ALL SELECT minutes, NULL, visit_id FROM visit) u (a, b, c)) s;

-- The first groups.
SELECT sale_id, max(due) AS last FROM sale GROUP BY sale_id ORDER BY last $direction, 1 LIMIT $n;
SELECT max(qty) AS most FROM sale GROUP BY sale_id ORDER BY most DESC LIMIT 9;
SELECT min($int) AS least FROM sale GROUP BY sale_id ORDER BY least $direction LIMIT 50;
SELECT DISTINCT status FROM sale ORDER BY status $direction LIMIT $n;
SELECT min(qty), max(qty + sale_id), max($date) FROM sale;
SELECT min(qty), max(qty), count(qty) FROM sale WHERE qty = 2 AND sale_id = $n;
SELECT sale_id, lead(qty, 5) OVER (ORDER BY sale_id), ntile(3) OVER (ORDER BY sale_id) FROM sale
  ORDER BY sale_id LIMIT $n;
-- Keys that are no longer unique.
SELECT DISTINCT g.region FROM (SELECT region FROM customer GROUP BY 1) g $join visit v ON g.region = v.region;
SELECT DISTINCT status FROM (SELECT status, unnest(array_agg(qty)) FROM sale GROUP BY status) s;
SELECT status, n, count(*) OVER (ORDER BY status) FROM
  (SELECT status, unnest(ARRAY[2, 1]) AS n FROM sale GROUP BY status) s ORDER BY status, n;
SELECT status, count(*) FROM (SELECT status, unnest(ARRAY[2, 1]) AS n FROM sale GROUP BY status) s
  GROUP BY status, n;
SELECT g.region, v.page, count(*) FROM (SELECT region FROM customer GROUP BY 1) g
  JOIN visit v ON g.region = v.region GROUP BY 1, 2 ORDER BY 1, 2 DESC;
SELECT sold_at::date, sum(n) FROM (SELECT sold_at, count(*) AS n FROM sale GROUP BY 1) s GROUP BY 1;
SELECT n FROM (SELECT sold_at, sum(sale_id) AS n FROM sale GROUP BY 1) s ORDER BY sold_at::date, n;
-- Constant keys and conditions.
SELECT 'all' AS label, 1 + 1, $aggregate FROM sale WHERE qty > $n GROUP BY 1, 2;
SELECT k, count(*) FROM (SELECT 7 AS k FROM sale WHERE qty > 9) s GROUP BY k;
SELECT count(*) FROM sale WHERE qty > 9 GROUP BY ();
SELECT * FROM (SELECT 'a' AS kind, count(*) FROM sale UNION ALL SELECT 'b', count(*) FROM visit) u WHERE kind = 'b';
SELECT status, paid, count(*) FROM (SELECT * FROM sale WHERE status = 'won' OFFSET 0) s
  GROUP BY ROLLUP (status, paid) ORDER BY 1, 2, 3;
SELECT qty, count(*) FROM (SELECT qty FROM sale ORDER BY qty LIMIT 30) s GROUP BY CUBE (qty);
SELECT min(qty + 1), max(qty + 1) FROM sale s GROUP BY CUBE (s.sold_at::date, customer_id);
SELECT array_agg(DISTINCT (SELECT max(page) FROM visit WHERE minutes = qty) ORDER BY (SELECT max(page) FROM visit WHERE minutes = qty) DESC) FROM sale;
SELECT status, paid, count(*) FROM sale GROUP BY status, ROLLUP (paid) HAVING count(*) > $n AND status <> 'won';
SELECT status, count(*) FROM sale WHERE qty > 9 GROUP BY ROLLUP (status);
SELECT qty, paid FROM sale GROUP BY (qty, paid);
-- Filters on window keys.
SELECT coalesce(status, 'x'), sum(qty) OVER (PARTITION BY coalesce(status, 'x') ORDER BY due) FROM sale
  WHERE coalesce(status, 'x') = 'x';
SELECT coalesce(status, 'x'), sale_id FROM sale WHERE coalesce(status, 'x') = 'x' ORDER BY 1, 2;
SELECT sale_id, sum(qty) OVER (PARTITION BY lower(status) ORDER BY sale_id) FROM sale WHERE lower(status) = 'open';
SELECT * FROM (SELECT sale_id, k, row_number() OVER (PARTITION BY k ORDER BY sale_id)
  FROM (SELECT sale_id, upper(status) AS k FROM sale) a) b WHERE k = 'OPEN';
SELECT * FROM (SELECT sale_id, k, count(*) OVER (PARTITION BY k, paid), rank() OVER (PARTITION BY k ORDER BY due)
  FROM (SELECT *, $int % 3 AS k FROM sale) a) b WHERE k = 1;
SELECT * FROM (SELECT qty % 2 AS k, paid, sum(count(*)) OVER (PARTITION BY qty % 2) FROM sale GROUP BY 1, 2) s
  WHERE k = 1;
SELECT * FROM (SELECT sale_id, $text_ || '' AS k, count(*) OVER (PARTITION BY $text_ || '') FROM sale) s WHERE k = 'won';
SELECT k, sale_id FROM (SELECT sale_id, upper(status) AS k FROM sale) s WHERE k = 'OPEN' ORDER BY k, sale_id;
-- Simplifications that must keep NULL.
SELECT sale_id, $int_ $in (1, 2, 3, 7) $logic $int_ $in (4, 5, 6, 8) FROM sale;
SELECT sale_id, qty IN (1, 2) AND qty IN (3, 4) AS a, qty NOT IN (1, 2) OR qty NOT IN (3, 4) AS b,
  (qty = 1 OR qty = 2) AND (qty = 3 OR qty = 4) AS c, qty IN (1, 2) AND qty NOT IN (2, NULL) AS d FROM sale;
SELECT sale_id FROM sale WHERE NOT (qty $in (1, customer_id) $logic qty $in (2, 3));
SELECT sale_id, qty $in (7, 8, 9, 10, CASE WHEN paid THEN 1 ELSE 2 END) FROM sale;
SELECT sale_id, power(qty, 0), power(amount, 1), log(qty + 2, 1), log(qty + 2, qty + 2) FROM sale;
SELECT sale_id, qty * 0, qty - qty, qty & 0, -(qty & 3), -coalesce(qty, 1) & coalesce(qty, 1),
  coalesce(amount, 0) % 1, coalesce(amount, 0) * 0 FROM sale;
SELECT sale_id, status ~ '.*', status !~ '.*', status LIKE '%', status ~* '^open$', qty = qty FROM sale;
SELECT sale_id FROM (SELECT sale_id, NULL::bigint AS bound FROM sale) s WHERE sale_id > bound AND sale_id > 3;
-- Conditions that protect an expression.
SELECT sale_id, CASE WHEN qty <> 0 THEN 10 / qty > 2 ELSE false END FROM sale;
SELECT status, sum(10 / qty) FILTER (WHERE qty <> 0), count(qty ORDER BY due) FROM sale GROUP BY 1;
SELECT sum(qty + 1), sum(qty + 2), sum(amount + 1), sum(amount + 2) FROM sale;
-- Casts that change values.
SELECT sale_id FROM sale WHERE sold_at::timestamp(0) $compare timestamp '2026-01-31 23:59:59';
SELECT sale_id FROM (SELECT sale_id, sold_at::timestamptz(0) AS t FROM sale) s
  WHERE t IN ('2026-02-28 23:59:59+00', '2025-12-31 23:59:59+00', '2024-02-29 23:59:59+00');
SELECT sale_id FROM sale WHERE amount::numeric(10, 1) $compare 33.3;
SELECT sale_id FROM sale WHERE amount::int $compare 33;
SELECT sale_id FROM sale WHERE sold_at::time $compare time '12:15:30';
SELECT sale_id FROM sale WHERE sale_id::text $compare '3';
SELECT sale_id FROM sale WHERE round(amount, $scale) $compare amount;
SELECT count(*) FROM (SELECT round(amount, 1) AS r FROM sale) a JOIN sale b ON r = b.amount;
-- Computed sort keys that are not in the output.
SELECT sale_id FROM sale ORDER BY CASE WHEN sale_id > 0 THEN $any END $direction, sale_id;
SELECT sale_id FROM sale ORDER BY abs(qty - $int) $direction, -amount, sale_id LIMIT 9 OFFSET $n;
SELECT sale_id FROM sale ORDER BY length(status) > 3, ln(qty + 1) $direction, sale_id;
SELECT sale_id FROM sale ORDER BY CASE WHEN qty + 1 > $n THEN status END, sale_id;
SELECT sale_id FROM sale ORDER BY CASE WHEN qty IN (SELECT minutes FROM visit) THEN 0 ELSE 1 END, 1;
SELECT sale_id, rank() OVER (ORDER BY CASE WHEN qty + 1 > $n THEN status END) FROM sale;
SELECT name, (SELECT visit_id FROM visit ORDER BY abs(minutes - c.customer_id) $direction, 1 LIMIT 1) FROM customer c;
SELECT count(power(CASE WHEN random() > 2 THEN 1 END, 0)), count(log(qty + 2, qty + 2)) FROM sale;
-- Conditions that are tested with a null join key.
SELECT count(*) FROM sale a LEFT JOIN sale b ON a.due = b.due AND a.due + interval '10 hours' IS NOT NULL;
SELECT count(*) FROM sale a $join sale b ON a.due = b.due WHERE date_trunc('month', b.due) IS NOT NULL;
-- Calls that share a sort key.
SELECT sale_id, rank() OVER w, count(*) OVER w FROM sale
  WINDOW w AS (PARTITION BY status ORDER BY (SELECT max(c.customer_id) FROM customer c WHERE c.vip = paid));

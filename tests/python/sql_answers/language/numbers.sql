-- Fractions are exact. The results are compared in SQL, because the test tolerates small errors.
SELECT id, n * 0.1 = 0.3, n * 1.1 >= 3.3, n + 0.1 + 0.2 = 3.3, n - 2.9 = 0.1, n % 0.1 = 0 FROM item
SELECT 0.1 + 0.2 = 0.3, 0.3 / 0.1 = 3, floor(0.29 * 100), ceil(1.1 * 100), 0 * -0.5 = 0, -0.0 = 0
SELECT id FROM item WHERE n * 0.1 IN (0.3, 0.7) OR n * 0.1 BETWEEN 1.1 AND 1.2
SELECT id FROM (SELECT id, n / 10.0 AS tenth FROM item) t WHERE tenth * 3 = 0.9
SELECT id FROM item, (VALUES (0.1), (2)) v (rate) WHERE n * rate = 0.3
SELECT id FROM item WHERE n * (SELECT 0.1) = 0.3 AND n * CASE WHEN id < 0 THEN 1 ELSE 0.1 END = 0.3
SELECT kind, sum(0.1) = count(*) * 0.1, sum(n * 0.1) = sum(n) / 10.0 FROM item GROUP BY kind
SELECT sum(0.1) = 100 FROM generate_series(1, 1000)
SELECT id, sum(0.1) OVER (ORDER BY id) = id * 0.1, sum(0.1) OVER (ORDER BY id ROWS 2 PRECEDING) = 0.3 FROM item
SELECT n * 0.1, count(*) FROM item GROUP BY ROLLUP (n * 0.1)
SELECT id, f * 0.1 = 0.3, 0.1::float8 + 0.2 = 0.3 FROM (SELECT id, n::float8 AS f FROM item) t
SELECT id, price IN (8191.95, 19.99), price = 8191.9 + 0.05, coalesce(price, 8191.95) = 8191.95 FROM item
SELECT id FROM item WHERE price BETWEEN 0.06 - 0.01 AND 0.06 + 0.01
SELECT id, price = ANY (ARRAY[8191.95, 0.07]), price + 0 BETWEEN 19.99 AND 8191.95 FROM item
SELECT price FROM item UNION SELECT 8191.95
SELECT round(1.005, 2), trunc(0.29, 2), 1.005::numeric(5, 2), round(1250.0, -2), round(2.5), (-2.5)::int
SELECT id, round(n * 0.335, 2), trunc(price, 1), trunc(price, 2), round(price, 1), ceil(price), floor(price) FROM item
SELECT (12345678901234567.89 + 0.01)::text, 20.00::text, 123456789012345678901234 % 10
-- Quotients and averages are rounded.
SELECT id, round(price / 3, 6)::text, round(price / 7, 6)::text FROM item
SELECT kind, round(avg(price), 6)::text, round(avg(DISTINCT price), 6)::text FROM item GROUP BY kind
SELECT id, round(avg(price) OVER (ORDER BY id), 6)::text, round(avg(price) OVER (ORDER BY id ROWS 2 PRECEDING), 6)::text FROM item
SELECT avg(price), sum(n * 0.5) FROM item WHERE id < 0
-- A zero divisor is an error unless the query excludes it.
SELECT price / n FROM item
SELECT price / 0.0 FROM item
SELECT price::float8 / n FROM item
SELECT sum(price) / sum(n - n) FROM item
SELECT sum(n) / sum(n - n) FROM item
SELECT id, price / nullif(n, 0), CASE WHEN n <> 0 THEN price / n END, n <> 0 AND price / n > 1 FROM item
SELECT id FROM item WHERE n <> 0 AND price / n > 1
SELECT * FROM (SELECT id, price / n AS unit FROM item WHERE n <> 0) t WHERE unit > 1 AND unit < 50
SELECT sum(price / n) FILTER (WHERE n <> 0) FROM item
SELECT kind, sum(price / n) FILTER (WHERE n <> 0) FROM item GROUP BY kind
-- Quoted literals take the type of their context.
SELECT max(CASE WHEN ok THEN '5' ELSE n END), sum(CASE WHEN ok THEN '5' ELSE n END), min(CASE WHEN ok THEN price ELSE '0.005' END) FROM item
SELECT id, coalesce(n, '9'), greatest(n, '9'), least(price, '9.125'), nullif(n, '3'), n + '1', '2' * price FROM item
SELECT id, ok = 't', 'no' <> ok, ok IN ('yes'), coalesce(ok, 'false'), ok IS DISTINCT FROM 'on', ok AND 'true', CASE ok WHEN 'f' THEN 1 END FROM item
SELECT id, price = '0.074', price > '19.985', n IN ('3', '12'), n + 0 BETWEEN '3' AND '12', day - '2025-05-01', at + '1 day' FROM item
SELECT max(n) FROM (SELECT n FROM item UNION ALL SELECT '9') t
SELECT max(n) FROM (SELECT '9' AS n UNION SELECT n FROM item UNION SELECT '8') t
SELECT n FROM item INTERSECT SELECT '12'
SELECT max(n) FROM (VALUES (10), ('9')) t (n)
SELECT id, coalesce(day, '2020-01-01'), coalesce(item.at, '2020-01-01 10:30:00'), greatest(day, '2025-06-01'), nullif(day, '2025-05-02'), coalesce(kind, '2020-01-01') FROM item
SELECT kind, count(DISTINCT n), CASE WHEN sum(price) > 20 THEN sum(price) ELSE 0 END FROM item GROUP BY 1 HAVING sum(price) > 10
SELECT id, kinds FROM item JOIN (SELECT count(DISTINCT kind) AS kinds, sum(price) AS total FROM item GROUP BY n) t ON total = price
SELECT id, coalesce(kind, '0'), CASE WHEN ok THEN '1' ELSE kind END, ARRAY[n, '4'] FROM item
-- Powers, negation and unsigned results.
SELECT id, power(1.1, 2) = 1.21, power(n, 0), power(n, 0.5), -(n * 0.5) = 0, sum(price / n) FILTER (WHERE n > 0) OVER (ORDER BY id ROWS 1 PRECEDING) FROM item
SELECT place / 2, (place - 1) / 3, id / place, cardinality(ARRAY[1, 2, 3]) / 2, place / 2.0 FROM (SELECT id, row_number() OVER (ORDER BY id DESC) AS place FROM item) t
-- Types that are known only after coercion.
SELECT kind, sum(n * 0.1 + 1), sum(n * 0.1 + 2), avg(price), count(DISTINCT n), sum(DISTINCT n * 0.1) FROM item GROUP BY CUBE (kind, day + 1)
SELECT id, (SELECT avg(price) / 3 + sum(n * 0.1) FROM item b WHERE b.n > a.n * 1.1), (SELECT mode() WITHIN GROUP (ORDER BY n) FROM item b WHERE b.id < a.id) FROM item a
WITH RECURSIVE r(x, d) AS (SELECT 0.1, date '2020-01-01' UNION ALL SELECT x + 0.1, d + 1 FROM r WHERE x < 0.8) SELECT count(*), max(d) FROM r
SELECT id, CASE WHEN ok THEN 0 ELSE price END / 3, (CASE WHEN ok THEN 1 ELSE 0.5 END) / 2, (CASE WHEN ok THEN 1 ELSE n * 0.5 END)::int, coalesce(n, 0.5) / 2 FROM item
SELECT id, (lag(n, 1, 0.5) OVER (ORDER BY id))::int, (row_number() OVER (ORDER BY id) + CASE WHEN ok THEN 1 ELSE 0.5 END) / 2 FROM item
-- Text keeps the scale of the literals.
SELECT id, (n * 1.50)::text, '$' || (price * 0.10), round(n * 0.255, 2)::text, (n::float8 * 1.5)::text, (interval '1 day' * 1.5)::text FROM item
SELECT (id + 0.5)::text, count(*) FROM item GROUP BY id + 0.5
-- Aggregates whose grouped or DISTINCT form has its own implementation.
SELECT kind, bit_xor(DISTINCT n % 2), count(id), regr_r2(5, id), regr_r2(id, 5), regr_r2(n, id) FROM item GROUP BY kind
SELECT kind, round(corr(n + 1e9::float8, id + 1e9::float8)::numeric, 4) FROM item GROUP BY kind
SELECT sum(DISTINCT id % 3 * 0.1) = 0.3, sum(DISTINCT n), sum(DISTINCT n) FILTER (WHERE id > 9) FROM item
-- Negation, and differences of ranks.
SELECT id, -n, -price, -rank() OVER (ORDER BY n), rank() OVER (ORDER BY n) - rank() OVER (ORDER BY id) FROM item
SELECT m, count(*), sum(-m) FROM (SELECT -i AS m FROM generate_series(1, 3) t (i) ORDER BY 1 LIMIT 2) s GROUP BY m
-- Arithmetic binds more tightly than concatenation and the bitwise operators.
SELECT 'Q' || id + 1, 'x' || id * 2 - 1 || 'y', 9 - id || '-' || id - 1 - 1, 8 | id & 3, id & 3 << 1 FROM item
-- Integers that are derived from lists or floats.
SELECT id FROM tagged WHERE array_position(tags, 'eu') * 0.1 > 0.3
SELECT id, cardinality(tags) * 0.1 = 0.3, length(tags[1]) * 0.1 = 0.3 FROM tagged
SELECT id, cardinality(a) * 0.1 = 0.3, a[1] * 0.1 = 0.3 FROM (SELECT id, ARRAY[id::float8, 1, 2] AS a FROM item) t
SELECT id, a[1] * 0.1 = 0.3 FROM (SELECT id, ARRAY[id]::float8[] AS a FROM item) t
-- A rank stays an integer in division after it is combined with other integers.
SELECT id, r / 3, r / id, 10 / (r + 1), r / 2 / 2, r / 2.0 FROM (SELECT id, row_number() OVER (ORDER BY id) - 1 AS r FROM item) t
SELECT r / 3 AS page, count(*), max(r) / 2 FROM (SELECT row_number() OVER (ORDER BY id) - 1 AS r FROM item) t GROUP BY 1
SELECT page + 1, round(page, 1), page::text FROM (SELECT r / 3 AS page FROM (SELECT rank() OVER (ORDER BY id) - 1 AS r FROM item) t) u WHERE page > 0
SELECT coalesce(n, rank() OVER (ORDER BY id)) / 2, CASE WHEN ok THEN n ELSE rank() OVER (ORDER BY id) END / 2 FROM item
SELECT x / 2 FROM (SELECT n AS x FROM item UNION ALL SELECT regr_count(n, id) FROM item GROUP BY kind) t
SELECT x / 2 FROM (SELECT n AS x FROM item UNION ALL SELECT price FROM item UNION ALL SELECT rank() OVER (ORDER BY id) FROM item) t
SELECT r::numeric(20, 0) / 2 FROM (SELECT row_number() OVER (ORDER BY id) - 1 AS r FROM item) t

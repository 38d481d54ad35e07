-- Named windows.
SELECT id, sum(n) OVER (w), rank() OVER (v), sum(n) OVER (v ROWS 1 PRECEDING) FROM item WINDOW w AS (PARTITION BY kind), v AS (w ORDER BY id)
SELECT id FROM item WINDOW "W" AS (PARTITION BY kind) ORDER BY count(*) OVER ("W" ORDER BY id), sum(id) OVER "W", id
SELECT kind, sum(sum(n)) OVER (W ORDER BY kind), (SELECT count(*) OVER w FROM item WINDOW w AS () LIMIT 1) FROM item GROUP BY kind WINDOW w AS (PARTITION BY kind > 'a')
SELECT id, sum(n) OVER (account ORDER BY id) FROM item WINDOW account AS (PARTITION BY kind)
-- Sort keys of every type.
SELECT id, rank() OVER w, sum(n) OVER w FROM item WINDOW w AS (ORDER BY at::time)
SELECT id, rank() OVER w, sum(n) OVER w FROM item WINDOW w AS (ORDER BY at - timestamptz '2025-01-01' DESC)
SELECT id, dense_rank() OVER w, sum(n) OVER w FROM item WINDOW w AS (ORDER BY CASE WHEN ok THEN interval '1 month' ELSE n * interval '10 days' END)
SELECT id, cume_dist() OVER w, sum(n) OVER w FROM item WINDOW w AS (ORDER BY kind::bytea)
SELECT id, rank() OVER w, sum(n) OVER w FROM item WINDOW w AS (ORDER BY ARRAY[id % 2, n])
SELECT id, rank() OVER w, sum(n) OVER w FROM item WINDOW w AS (ORDER BY (kind, ok))
SELECT id, sum(n) OVER (ORDER BY ok, at::time RANGE BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING), count(*) OVER (ORDER BY NULL::int) FROM item
SELECT id, sum(n) OVER (ORDER BY at::time RANGE BETWEEN '70 min'::interval PRECEDING AND interval '13 hours' FOLLOWING) FROM item
SELECT id, sum(n) OVER (ORDER BY n * interval '10 days' RANGE interval '1 month' PRECEDING), sum(n) OVER (ORDER BY at - timestamptz '2025-01-01' RANGE '2 days' PRECEDING) FROM item
SELECT id, count(*) OVER (ORDER BY day RANGE BETWEEN interval '36 hours' PRECEDING AND interval '12 hours' PRECEDING) FROM item
SELECT id, count(*) OVER (ORDER BY price RANGE 0.015 PRECEDING), count(*) OVER (ORDER BY price DESC RANGE BETWEEN 20 PRECEDING AND 1::int FOLLOWING) FROM item
-- Offsets and defaults.
SELECT id, lag(n, 1, 0.25) OVER w, lead(n, 2, -1.5) OVER w, lag(price, 1, 0.001) OVER w, lag(n, 1, '7') OVER w, lag(n, 1, 0.5) OVER w / 2 FROM item WINDOW w AS (ORDER BY id)
SELECT id, lag(n, 1, price) OVER w, lead(kind, 1, kind || '!') OVER w, lag(id, n::int) OVER w, lead(id, n::int - 3, -id) OVER w, lag(id, NULL) OVER w FROM item WINDOW w AS (ORDER BY id)
SELECT kind, lag(sum(n), 1, sum(n)) OVER (ORDER BY kind), lead(min(day), 1, max(day)) OVER (ORDER BY kind) FROM item GROUP BY kind
SELECT id, nth_value(n, (id % 3 + 1)::int) OVER (ORDER BY id) FROM item
-- Moving frames.
SELECT id, string_agg(kind, '-') OVER w, array_agg(n) OVER w, first_value(n) OVER w, last_value(n) OVER w, nth_value(n, 2) OVER w, rank() OVER w FROM item WINDOW w AS (ORDER BY id ROWS BETWEEN 2 PRECEDING AND CURRENT ROW EXCLUDE CURRENT ROW)
SELECT id, string_agg(kind, '-') OVER (w ROWS 1 PRECEDING), string_agg(kind, '-') OVER w, sum(n) OVER (w ROWS 1 PRECEDING EXCLUDE GROUP), sum(n) OVER (w ROWS 1 PRECEDING EXCLUDE NO OTHERS) FROM item WINDOW w AS (PARTITION BY ok ORDER BY id)
SELECT id, sum(n) OVER (ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING EXCLUDE TIES), sum(n) OVER (RANGE CURRENT ROW EXCLUDE CURRENT ROW) FROM item
SELECT id, bool_and(ok) OVER (ORDER BY id), bool_and(ok) OVER (ORDER BY id DESC), min(n) OVER (ORDER BY id), min(n) OVER (ORDER BY id DESC) FROM item
SELECT id, sum(x) OVER (ORDER BY id ROWS 1 PRECEDING) FROM (VALUES (1, 1e20::float8), (2, 1), (3, 2), (4, 'NaN'), (5, 1), (6, 1)) t (id, x)
SELECT id, var_samp(n) OVER (ORDER BY id ROWS 1 PRECEDING), var_samp(n) OVER (ORDER BY id ROWS 2 PRECEDING) FROM item
SELECT max(n) OVER (ORDER BY id ROWS 1 PRECEDING EXCLUDE TIES), lag(n, 1, id) OVER () FROM item WHERE id < 0
-- Large frames over several batches.
SELECT sum(a), sum(b) FROM (SELECT avg(g % 97) OVER w AS a, sum(g) FILTER (WHERE g % 3 = 0) OVER w AS b FROM generate_series(1, 9000) t (g) WINDOW w AS (ORDER BY g / 10 + g / 8500 * 900 RANGE BETWEEN 600 PRECEDING AND 2 PRECEDING)) t
SELECT sum(a), sum(b) FROM (SELECT stddev(g % 97) OVER w AS a, max(g * 7 % 501) OVER w AS b FROM generate_series(1, 600) t (g) WINDOW w AS (ORDER BY g ROWS BETWEEN 200 PRECEDING AND 200 FOLLOWING EXCLUDE CURRENT ROW)) t
SELECT min(c), max(c) FROM (SELECT count(*) OVER (ORDER BY CASE WHEN g < 9 THEN g END RANGE BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS c, g FROM generate_series(1, 8300) t (g)) t WHERE g > 9
SELECT id, row_number() OVER () > 0, rank() OVER (ORDER BY id % 2, abs(id - 5)) FROM (SELECT id FROM item ORDER BY -id) t

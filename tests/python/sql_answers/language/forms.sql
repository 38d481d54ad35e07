-- Operators.
SELECT id, coalesce((id, n) IN (SELECT 4, 3), true), NOT (id > 0 AND (id, n) IN (SELECT 5, 3)) FROM item
SELECT id FROM item WHERE (kind, n) = ANY (SELECT kind, max(n) FROM item GROUP BY kind)
SELECT doc@>'{"a": [1]}', doc#>>'{a,0}', doc#>'{a}', doc#-'{a}' FROM (SELECT '{"a": [1]}'::jsonb AS doc) d
SELECT 2 ^ 3 ^ 2, -2 ^ 2, 2 * n ^ 2 + 1, |/ 25, ||/ 27, @ -5, n # 3, ~n, 'Q' || n + 1, kind ^@ 'b' FROM item
SELECT n BETWEEN SYMMETRIC 7 AND 3, n IN ((SELECT 3), 7), n > ANY (ARRAY[5, NULL]), kind ~ ANY (ARRAY['^b', 'g$']) FROM item
SELECT (id, n) IN (SELECT 4, 3), (id, n) BETWEEN (4, 1) AND (6, 1), (day, day + 3) OVERLAPS (date '2025-05-02', date '2025-06-21') FROM item
-- Casts and quoted literals.
SELECT coalesce(at, 'infinity') > '9999-12-31', day BETWEEN '-infinity' AND 'infinity'::date, coalesce(at::timestamp, date '9999-12-31') FROM item
SELECT (id + 1, kind)::text, to_char(n, 'FM99th'), to_char(day, 'I'), scale(1.230), coalesce(at::time, '12:00') FROM item
SELECT (' ' || n)::bigint, ('{' || n || '}')::int[], (n || ':30')::interval, ('1/' || id || '/17 2100 US/Eastern')::timestamptz FROM item
SELECT '7/4/1999'::date, 'March 14, 2026'::date, '14-Mar-26'::date, '3/14/2026 4:05 PM'::timestamp, '2022-12-31 23:00:00-08'::date, '2026-03-01 +00'::timestamptz
SELECT day > '5/1/2025', at - '2025-01-01', '2026-01-01' - day, coalesce(at - day, '0'), ARRAY[n] @> '{3}', 'yesterday'::date = current_date - 1 FROM item
SELECT ARRAY[kind, 'a b', '']::text, (id, kind)::text, concat(ok), (day + interval '1 day')::text, to_char(at::time, 'HH12:MI am'), at::time(4) FROM item
-- Intervals.
SELECT total, mean, extract(day FROM mean), clock FROM (SELECT sum(at - day) total, avg(at - '2025-01-01') mean, avg(at::time) clock FROM item) s
SELECT (at - day) * 2, (at - day) + (at - day), day + (at - day), sum(at - day) OVER (ORDER BY id) FROM item
SELECT sum(n * interval '1 day'), avg(age(at, '2020-01-01')), percentile_cont(0.5) WITHIN GROUP (ORDER BY at - day), extract(hour FROM sum(at - day)) FROM item
SELECT date_trunc('hour', at - day), time '05:00' * id, extract(day FROM (day + interval '1 month') - day) FROM item
-- Strings and arrays.
SELECT substring(id || kind FROM '\d+|\w+'), regexp_replace('1a 2 3b', '\d|\w\w', '<\&>', 'g'), regexp_match('abcd', '(ab|a)(c|bcd)'), regexp_match('ab', '(a)|(.b)') FROM item
SELECT trim(LEADING FROM '  a'), format('%2$-5s|%1$3s', n, kind), kind SIMILAR TO kind || '%', (ARRAY[1, 2, 3])[2:] FROM item
SELECT regexp_count(kind, '[aeo]'), regexp_replace(kind, '.', 'x', 1, 3), substring('Mrs' FROM 'Mr|Mrs'), 'a[b' ~ '[[]', 'é' ~ '[[:alpha:]]' FROM item
SELECT array_agg(DISTINCT kind), string_agg(DISTINCT kind, ','), percentile_disc(NULL::float) WITHIN GROUP (ORDER BY n) FROM item
-- Set-returning functions.
SELECT * FROM item, generate_series(1, 2)
SELECT id, (SELECT count(*) FROM generate_series(date_trunc('month', at), at::date, '1 day') d WHERE extract(isodow FROM d) < 6) FROM item
SELECT * FROM regexp_matches('ab', '(a)(b)') WITH ORDINALITY
SELECT array_agg(part) FROM (SELECT unnest(ARRAY[n, id]) part FROM (SELECT * FROM item ORDER BY id DESC) sorted) parts
SELECT id, regexp_matches(kind, '[aeo]', 'g') FROM item
SELECT id, part, place FROM item LEFT JOIN LATERAL regexp_split_to_table(kind, 'l') WITH ORDINALITY t (part, place) ON true
SELECT generate_series, unnest FROM generate_series(0, 1, 0.25), unnest(ARRAY[1, 2])
SELECT * FROM generate_series(5, 6) WITH ORDINALITY
SELECT id, (SELECT sum(g) FROM generate_series(1, n) g) FROM item
-- Names and clauses.
SELECT t.user, exclude FROM (SELECT 1 AS user, 2 AS exclude) t
SELECT a.id, c.id FROM item a LEFT JOIN item b JOIN item c ON b.n = c.id ON a.id = b.id
WITH item AS (SELECT * FROM public.item WHERE id < 3) SELECT * FROM item UNION ALL SELECT * FROM ONLY public.item
SELECT a.*, count(*) FROM item a JOIN item b ON a.kind = b.kind GROUP BY a.id
SELECT id, upper(kind) FROM item GROUP BY 1 HAVING n > 0 ORDER BY price
SELECT * FROM (item i JOIN (SELECT 3 AS wanted) w ON n = wanted) both_sides
SELECT a.id, b IS NULL, b::text FROM item a LEFT JOIN item b ON b.n = a.id
SELECT date(at), count(*) FROM item GROUP BY date ORDER BY date
SELECT rank FROM (SELECT *, rank() OVER (ORDER BY id) FROM item) top
SELECT DISTINCT ON (kind) id FROM (SELECT * FROM item ORDER BY kind, id DESC) sample
SELECT n FROM item ORDER BY n FETCH FIRST 2 ROWS WITH TIES
SELECT count(*) FROM item TABLESAMPLE BERNOULLI (0)
TABLE item
-- A subquery runs only for the rows that need it.
SELECT (SELECT sum(132 / b.n) FROM item b WHERE b.kind = a.kind) FROM item a WHERE id = 2
SELECT CASE WHEN kind = 'axle' THEN (SELECT sum(132 / b.n) FROM item b WHERE b.kind = a.kind) END FROM item a
-- A condition guards any function that rejects some values.
SELECT id FROM item WHERE n > 0 AND (at - day) / n > '1 hour' AND substr(kind, 1, n::int - 1) <> split_part(kind, 'l', n::int)
SELECT id, sum(100 / n) FILTER (WHERE n > 0) OVER (ORDER BY id) FROM item WHERE price < 99 AND price::numeric(4, 2) > 0
SELECT kind, array_agg(100 / n ORDER BY id) FILTER (WHERE n > 0) FROM item GROUP BY kind
-- DuckDB's postgres_query selects a subquery's columns by PostgreSQL's names.
SELECT "count", "?column?" FROM (SELECT count(*), max(n) + 1 FROM item) t
-- Malloy and dbt's packages turn a hash into a number through a bit string.
SELECT id, ('x' || md5(kind))::bit(64)::bigint, ('x' || md5(kind))::bit(32)::int, ('x' || md5(kind))::bit(32)::int8, CAST(CAST('x' || md5(kind) AS bit(30)) AS integer) FROM item
SELECT 'xff'::bit(16)::int, ('101'::bit(2))::int, 'b1'::bit::int, 'X8'::bit(64)::bigint, NULL::bit(8)::int
SELECT id, round(price, 9) + n::numeric(65, 0) * 18446744073709551616, n::numeric(76, 0) - price FROM item
-- Calls that differ only in a cast or inside a subquery are different calls.
SELECT unnest((SELECT array_agg(id) FROM item WHERE id = 1)) a, unnest((SELECT array_agg(id) FROM item WHERE id = 2)) b
SELECT unnest(ARRAY[price::int]) a, unnest(ARRAY[price]) b, unnest(ARRAY[1.5::int]) c, unnest(ARRAY[1.5]) d FROM item
SELECT sum((SELECT max(id) FROM item WHERE id = 1)) a, sum((SELECT max(id) FROM item WHERE id = 2)) b FROM item
-- A lateral subquery whose only outer reference is in a nested one.
SELECT i.id, t FROM item i LEFT JOIN unnest(ARRAY(SELECT o.id FROM item o WHERE o.n > i.n)) t ON true
SELECT i.id, t.m FROM item i, LATERAL (SELECT (SELECT max(o.id) FROM item o WHERE o.kind = i.kind) AS m) t

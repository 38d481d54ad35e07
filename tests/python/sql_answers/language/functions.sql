-- Patterns.
SELECT s, s LIKE 'a#%%' ESCAPE '#', s NOT ILIKE 'A#_b' ESCAPE '#', s LIKE 'a\b' ESCAPE '', s LIKE 'a##b' ESCAPE '#', 'ab' LIKE s ESCAPE '#', s LIKE 'a%%b' ESCAPE '%' FROM (VALUES ('a%b'), ('a_b'), ('a\b'), ('a#b'), (NULL)) t (s)
SELECT id, kind ILIKE ANY (ARRAY['A%', NULL]), kind NOT LIKE ALL (ARRAY['a%', 'b%']), kind NOT LIKE ANY ('{a%,"%"}'), kind LIKE ALL (ARRAY[]::text[]), 'bolt' LIKE SOME (ARRAY[kind]) FROM item
SELECT id FROM item WHERE kind LIKE ANY (SELECT left(kind, 1) || '%' FROM item WHERE id < 3)
SELECT id FROM item WHERE kind NOT LIKE ALL (SELECT left(kind, 1) || '%' FROM item WHERE id < 3)
SELECT id, n = ANY ('{3, 12}'), n <> ALL ('{3,7}'::int[]), kind = ANY ('{bolt,NULL}') FROM item
SELECT id, replace(kind, '', 'x'), replace('bolt', coalesce(kind, ''), 'x'), replace(kind, '', NULL), replace(kind, 'l', '$1') FROM item
SELECT r, regexp_replace('ab12', '([a-z])(\d)', r), regexp_replace('a1', '(.)', r, 'g') FROM (VALUES ('$3'), ('$US'), ('\2\1'), ('[\&]'), ('\\1'), ('\10'), ('\1x'), ('$$'), ('\n'), (NULL)) t (r)
SELECT regexp_replace(kind, '(l)', '$\1\\1\&'), regexp_replace(kind, '^(.).*$', '\1'), regexp_replace(kind, '(L)', '', 'gi') FROM item
SELECT regexp_split_to_array(' a  b', '\s+'), regexp_split_to_array('ab c', '\s*'), regexp_split_to_array('', ','), regexp_split_to_array('aXb,', '[x,]', 'i'), regexp_split_to_array(NULL, ',')
SELECT regexp_substr('a12b345', '\d+'), regexp_substr('ä12b345', '\d+', 3, 2), regexp_substr('aB', '(a)(b)', 1, 1, 'i', 2), regexp_substr('a', 'a', 5)
SELECT regexp_split_to_table('a,b', ',')
SELECT string_to_table('a,b', ',')
-- Empty and negative arguments.
SELECT split_part('abc', '', 1), split_part('abc', '', 2), split_part('a,b', ',', -1), strpos('abc', ''), translate('abc', '', 'x'), translate('aba', 'aa', 'xy'), btrim(' a', '')
SELECT string_to_array('abc', ''), string_to_array('', ','), string_to_array('ab', NULL), lpad('abc', 5, ''), rpad('abc', -1), repeat('a', -1), left('abc', -1), substr('abc', -1, 3)
SELECT regexp_replace('abc', '', '-'), regexp_replace('abc', '', '-', 'g'), regexp_replace('', '^', 'x'), regexp_count('abc', ''), 'abc' ~ '', regexp_match('abc', '')
SELECT format('%I = %L, %L', 'A b', 'it''s', NULL), quote_nullable(NULL), num_nulls(1, NULL), ceiling(1.2), array_lower(ARRAY[4], 1), array_upper(ARRAY[4, 5], 1) / 3
SELECT json_array_length('[1, 2]'), json_extract_path_text('{"a": {"b": "c"}}', 'a', 'b'), length(gen_random_uuid()::text), transaction_timestamp() = now()
-- Numbers.
SELECT id, width_bucket(price, 0, 20, 4), width_bucket(n, 12, 0, 4), width_bucket(n * 0.1, 0, 1, 10), width_bucket(n, ARRAY[0, 3, 10]), width_bucket(price, ARRAY[0.07, 8191.95]), div(price, 0.07), num_nonnulls(n, kind, 1) FROM item
SELECT width_bucket(n, 1, 1, 4) FROM item
SELECT div(id, n) FROM item
-- Dates and times.
SELECT id, day + 400000, 400000 + day, day - 400000, day + n::int FROM item
SELECT day + 2147483647 FROM item
SELECT id, at::timestamp(0), at::timestamptz(3), '2025-12-31 23:59:59.5'::timestamp(0), timestamp '1990-01-01 00:00:00.5'::timestamp(0) FROM item
SELECT to_timestamp('2025-06-07 12:05', 'YYYY-MM-DD HH:MI'), to_timestamp('2025-06-07 15', 'YYYY-MM-DD HH24'), to_timestamp('7 jun 25 3 pm', 'DD Mon YY HH12 AM'), to_timestamp('20250607150102', 'YYYYMMDDHH24MISS')
SELECT to_timestamp('2025/6/7 1:2:3.4', 'YYYY-MM-DD HH24:MI:SS.MS'), to_timestamp('2025-06-07T10:00 -03:30', 'YYYY-MM-DD"T"HH24:MI TZH:TZM'), to_timestamp('2025-06-07', 'YYYY-MM-DD HH24:MI'), to_timestamp('2025 45', 'YYYY MI')
SELECT to_date('July 4th, 1976', 'Month DDth, YYYY'), to_date('2025-060', 'YYYY-DDD'), to_date('2025-01-3', 'IYYY-IW-ID'), to_date('9999-12-31', 'YYYY-MM-DD'), to_date(NULL, 'YYYY')
SELECT to_timestamp('2025-06-07 15:00', 'YYYY-MM-DD HH:MI')
SELECT to_date('2025-02-30', 'YYYY-MM-DD')
-- Ordered-set aggregates.
SELECT ok, mode() WITHIN GROUP (ORDER BY n), mode() WITHIN GROUP (ORDER BY kind DESC), mode() WITHIN GROUP (ORDER BY price) FILTER (WHERE id > 6) FROM item GROUP BY ok
SELECT mode() WITHIN GROUP (ORDER BY day), percentile_cont(ARRAY[0.5]) WITHIN GROUP (ORDER BY n), percent_rank(1) WITHIN GROUP (ORDER BY n) FROM item WHERE id < 0
SELECT percentile_cont(ARRAY[0.25, 0.5]) WITHIN GROUP (ORDER BY n), percentile_disc(ARRAY[0, 0.5, 1]) WITHIN GROUP (ORDER BY kind) FROM item
SELECT rank(3) WITHIN GROUP (ORDER BY n), dense_rank(3) WITHIN GROUP (ORDER BY n DESC), percent_rank(7) WITHIN GROUP (ORDER BY n NULLS FIRST), cume_dist('bolt', 3) WITHIN GROUP (ORDER BY kind, n) FROM item
-- Other functions.
SELECT regexp_match('ab', '(a)(x)?(b)'), regexp_match('a', 'b'), E'a\nb' ~ 'a.b', regexp_replace(E'a\nb', '.+', 'x'), regexp_replace(E'a\nb', '.+', 'x', 'm'), 'a b' ~ '\yb\M', 'ab' ~ '\mb'
SELECT to_number('1,234.56', '9,999.9'), to_number('-12', '999'), to_number('12,454.8-', '99G999D9S'), to_number('$5.25', 'L9.99'), to_number(NULL, '9')
SELECT id, array_remove(ARRAY[kind, 'bolt', 'cog'], 'bolt'), array_replace(ARRAY[kind, 'bolt'], 'bolt', 'nut') FROM item
SELECT date(at), array_remove(array_agg(n ORDER BY id), NULL) FROM item GROUP BY 1
SELECT to_timestamp('7:38 pm', 'HH:MI AM')::time
SELECT * FROM generate_series(1::smallint, 5::int, 2::int)
SELECT encode('\x00ff'::bytea, 'hex'), encode('\x'::bytea, 'hex'), encode('ab'::bytea, 'hex')
-- Timestamps of different precisions.
SELECT id, at = at::timestamptz(0), at > at::timestamptz(3), at - at::timestamptz(0), at IN (at::timestamptz(0), NULL) FROM item
SELECT id, coalesce(at, at::timestamptz(0)), CASE WHEN ok THEN at ELSE at::timestamptz(3) END FROM item
SELECT id FROM item WHERE at > '2025-05-01 09:00:00'::timestamp(0)
SELECT id FROM item WHERE at IN (SELECT at::timestamptz(0) FROM item)
SELECT at::timestamptz(0) FROM item UNION SELECT at FROM item UNION SELECT at::timestamptz(3) FROM item
SELECT at FROM item EXCEPT SELECT at::timestamptz(0) FROM item
-- A date plus an interval is a local time, unlike a date.
SELECT id, (day + interval '2 weeks') AT TIME ZONE 'Europe/Berlin', (day - interval '1 month') AT TIME ZONE 'Europe/Berlin', (interval '1 day' + day) AT TIME ZONE 'Europe/Berlin' FROM item
SELECT id, day AT TIME ZONE 'Europe/Berlin', (day + 1) AT TIME ZONE 'Europe/Berlin', (day + interval '1 day')::date AT TIME ZONE 'Europe/Berlin' FROM item
SELECT a.id, (t.due AT TIME ZONE 'Europe/Berlin')::date FROM item a CROSS JOIN (SELECT day + interval '2 weeks' FROM item) t (due)
SELECT id, coalesce(due, day) AT TIME ZONE 'Europe/Berlin', (CASE WHEN ok THEN day ELSE due END) AT TIME ZONE 'Europe/Berlin', lag(due) OVER (ORDER BY id) AT TIME ZONE 'Europe/Berlin' FROM (SELECT id, ok, day, day + interval '1 day' AS due FROM item) t
SELECT (day + interval '1 day') AT TIME ZONE 'Europe/Berlin', max(day + interval '1 month') AT TIME ZONE 'Europe/Berlin' FROM item GROUP BY day + interval '1 day'
SELECT day AT TIME ZONE 'Europe/Berlin' FROM (SELECT day FROM item UNION ALL SELECT day + interval '1 day' FROM item) t
SELECT id, (SELECT b.day + interval '1 day' FROM item b WHERE b.id = a.n) AT TIME ZONE 'Europe/Berlin' FROM item a
SELECT id, due AT TIME ZONE 'Europe/Berlin', date_trunc('day', due) AT TIME ZONE 'Europe/Berlin' FROM (SELECT id, (day + interval '1 day') AT TIME ZONE 'Asia/Tokyo' AS due FROM item) t
-- Negated differences of timestamps.
SELECT id, -(at - day::timestamptz), at + -(at - day::timestamptz) FROM item
SELECT id FROM (SELECT id, at - day::timestamptz AS span FROM item) t ORDER BY -span, id
SELECT id FROM item WHERE NOT (id, n) IN (SELECT id, nullif(n, 12) FROM item WHERE id < 3)
SELECT * FROM unnest(ARRAY[1], ARRAY[4, 5, 6]) WITH ORDINALITY x(p, q, n)
SELECT '5' SIMILAR TO '\d', 'a_b' SIMILAR TO '[[:alpha:]_]+', 'a1' SIMILAR TO '[[:alpha:]_]+'

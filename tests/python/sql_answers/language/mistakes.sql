-- Each statement must be rejected as an invalid argument.
SELECT kind ~ '(' FROM item
SELECT id FROM item WHERE kind ~* '[a'
SELECT id FROM item WHERE kind ~ (kind || '(')
SELECT id FROM item WHERE kind SIMILAR TO '(a'
SELECT regexp_replace(kind, '(', '') FROM item
SELECT regexp_replace(kind, 'a', '', 'z') FROM item
SELECT regexp_replace(kind, '(a{1000}){1000}', '') FROM item
SELECT regexp_like(kind, '*'), regexp_match(kind, '(') FROM item
SELECT regexp_count(kind, '('), regexp_substr(kind, '(') FROM item
SELECT * FROM item WHERE kind::int = 1
SELECT * FROM item WHERE id / n = 1
SELECT sum(kind) FROM item
SELECT sqrt(day) FROM item
SELECT -kind FROM item
SELECT NOT day FROM item
SELECT kind LIKE 'a' ESCAPE 'xy' FROM item
SELECT kind LIKE ANY (1) FROM item
SELECT id FROM item WHERE ok = 'perhaps'
SELECT id FROM item WHERE sum(n) > 1
SELECT id FROM item WHERE rank() OVER () = 1
SELECT sum(sum(n)) FROM item
SELECT sum(n) OVER (v ORDER BY id) FROM item
SELECT sum(n) OVER (w ORDER BY n) FROM item WINDOW w AS (ORDER BY id)
SELECT sum(n) OVER (ORDER BY kind RANGE 1 PRECEDING) FROM item
SELECT sum(n) OVER (ORDER BY day RANGE '-1 day' PRECEDING) FROM item
SELECT sum(n) OVER (ORDER BY id RANGE '1 day' PRECEDING) FROM item
SELECT sum(n) OVER (ORDER BY id ROWS BETWEEN 1 FOLLOWING AND CURRENT ROW) FROM item
SELECT ntile(0) OVER () FROM item
SELECT ntile(n) OVER () FROM item
SELECT lag(n, 'x') OVER () FROM item
SELECT lag() OVER () FROM item
SELECT first_value() OVER () FROM item
SELECT nth_value(n) OVER (ROWS 1 PRECEDING EXCLUDE TIES) FROM item
SELECT grouping(n) FROM item GROUP BY kind
SELECT approx_percentile_cont(n) WITHIN GROUP (ORDER BY id) FROM item
SELECT to_char(at, '%Q') FROM item
SELECT date_trunc(kind, at) FROM item
SELECT extract(fortnight FROM at) FROM item
SELECT decode(kind, 'hex') FROM item
SELECT chr(-1)
SELECT substr(kind, 1, -1) FROM item
SELECT kind[1] FROM item
SELECT unnest(n) FROM item
SELECT array_length(n, 1) FROM item
SELECT (1, 2) = (1, 2, 3)
SELECT (SELECT id, n FROM item)
SELECT id FROM item LIMIT -1
SELECT id FROM item LIMIT 'x'
SELECT a.b.c.d.e.f FROM item
SELECT 1e30::numeric(10, 2)
SELECT width_bucket(1)
SELECT no_such_function(1)
SELECT * FROM generate_series(1, 5, 0)
SELECT justify_days()
SELECT to_number(kind, '999') FROM item
SELECT ('x' || kind)::bit(8)::int FROM item
SELECT ('x' || md5(kind))::bit(64)::int FROM item
SELECT id::bit(8)::int FROM item

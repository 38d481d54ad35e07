SELECT id, x FROM item, generate_series(1, 6 / n) x WHERE n <> 0
SELECT id, x FROM (SELECT id, coalesce(n || ',1', kind) AS list FROM item) i, unnest(string_to_array(list, ',')::int[]) x WHERE list LIKE '1%'
SELECT * FROM (SELECT id, n, x FROM item LEFT JOIN LATERAL (SELECT 12 / n AS x) l ON x > 1) s WHERE n <> 0
SELECT a.id, x FROM item a, item b, LATERAL (SELECT 12 / a.n AS x) l WHERE a.n = b.id
SELECT id, CASE WHEN n <> 0 THEN x END FROM item, LATERAL (SELECT 12 / n AS x) l
SELECT * FROM (SELECT n, (SELECT count(*) FROM item b WHERE b.id < 12 / a.n) FROM item a) s WHERE n <> 0
SELECT id FROM item a WHERE n = 0 OR EXISTS (SELECT 1 FROM item b WHERE b.id = 6 / a.n)
SELECT id, n <> 0 AND 6 / n NOT IN (SELECT id FROM item) FROM item
SELECT id, coalesce(nullif(n = 0, false), (SELECT ok FROM item b WHERE b.id = 6 / a.n)) FROM item a
SELECT count((SELECT max(id) FROM item b WHERE b.id = 6 / a.n)) FILTER (WHERE n <> 0) FROM item a
SELECT id, (SELECT count(*) FROM item b WHERE b.kind = a.kind AND 12 / b.n > 1) FROM item a WHERE id > 6
SELECT id FROM item a WHERE 4 IN (SELECT 12 / b.n FROM item b WHERE b.id = a.id + 3)
SELECT max(CASE WHEN id > 8 THEN (SELECT max(1 / n) FROM item) WHEN id > 7 THEN (SELECT max(9 / id) FROM item) END) FROM item
SELECT CASE WHEN (SELECT count(*) FROM item) = 1 THEN (SELECT id FROM item) END
SELECT id member, kind operator, n match FROM item WHERE id = 1
SELECT length('\x00ffc3a9'::bytea), octet_length('\xff'::bytea), octet_length('é')
SELECT (SELECT max(1 / n) FROM item), (SELECT id FROM item) FROM item WHERE id > (SELECT max(id) FROM item)
SELECT CASE WHEN id < 0 THEN (SELECT id FROM item) ELSE (SELECT min(id) FROM item) END FROM item
SELECT CASE WHEN id < 0 THEN (SELECT max(x) FROM (SELECT 1 / n AS x FROM item) s) END FROM item
SELECT CASE WHEN id < 0 THEN EXISTS (SELECT 1 FROM item WHERE 1 / n > 5) END FROM item
SELECT id FROM item WHERE id > 0 OR id IN (SELECT 1 / n FROM item)
SELECT coalesce(id, (SELECT id FROM item)) FROM item
SELECT sum((SELECT id FROM item)) FILTER (WHERE n > 999), sum((SELECT 2)) FILTER (WHERE ok) FROM item
SELECT CAST(('\x00ff') AS bytea), '\x00ff'::text::bytea, bytea '\x00ff', '\x00 ff'::bytea, E'\\x00ff'::bytea, 'a\000\\'::bytea, '\x'::bytea
SELECT '\x00ff'::bytea = '\x00ff', '\x00'::bytea IN ('\x00', '\x01'), '\x00'::bytea || '\x01', 'a' || '\x00'::bytea, convert_to('\x00', 'utf8')
SELECT id, t + interval '0.5 s', '0.25 s'::interval + t, t + '0.5 s', t - id * interval '1 ms', t + interval '1 day' FROM item, (SELECT '2026-01-31 10:00'::timestamp(0) AS t) s
SELECT at::timestamptz(3) - interval '0.0005 s', at::timestamptz(0) + (timestamp '2026-01-01 00:00:00.5' - timestamp '2026-01-01') FROM item
SELECT * FROM (VALUES ('2026-01-31'::timestamp(0) + interval '0.5 s'), ('2026-01-31'::timestamp)) v
SELECT u.* FROM (SELECT ARRAY[id, n] AS a FROM item) s, unnest(a, a::text[]) u (x, y)
SELECT * FROM unnest(ARRAY[1, 2], ARRAY[1, 2]::text[]) u (x, y)
SELECT * FROM unnest(ARRAY[1, 2], ARRAY[1, 2]::text[]) WITH ORDINALITY u (x, y, n)
SELECT DISTINCT coalesce(nullif(floor(random() * 2), 0), 5), coalesce(NULL, nullif(random() < 0.5, false), true) FROM generate_series(1, 200)
SELECT count(*) FROM (SELECT coalesce(nullif(floor(random() * 2), 0), 1) AS k FROM generate_series(1, 200)) s GROUP BY k

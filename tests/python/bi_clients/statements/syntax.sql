-- Catalog syntax and functions. Column names and rows must match PostgreSQL's.

-- result names
SELECT 1, 1, line, line, line::text, 'a'::varchar, count(*), max(line) + 1, (SELECT 2 AS two),
  CASE WHEN line = 1 THEN 'a' END, date '2026-01-01', rank() OVER (ORDER BY line)
FROM sale GROUP BY line ORDER BY count(*)

-- names around a wildcard
SELECT upper("order"), *, "Lines", "Lines" + 1 FROM totals ORDER BY 1 DESC

-- vectors start at zero
SELECT indkey, indoption::varchar, indkey[0], i.indkey[1], indkey[2], array_lower(indkey, 1),
  array_upper(indkey, 1), generate_subscripts(indkey, 1) AS n
FROM pg_index i WHERE indrelid = 'sale'::regclass ORDER BY n

-- expanded arrays
SELECT (e).x, (t.e).n FROM (SELECT information_schema._pg_expandarray(ARRAY[7, 5]) AS e) t ORDER BY 1

-- series in the select list
SELECT generate_series(1, 3), generate_subscripts(ARRAY['a', NULL, 'c'], 1) ORDER BY 1

-- object identifiers
SELECT 'silver.sale'::regclass, to_regclass('nothing'), to_regtype('int8')::text, indexrelid::regclass,
  indrelid::regclass::oid = indrelid
FROM pg_index WHERE indrelid::regclass = 'silver.sale'::regclass

-- conversion functions
SELECT typname, typreceive, typinput FROM pg_type
WHERE typreceive != 0 AND oid IN (16, 20, 114, 1009, 1082, 1186, 1700) ORDER BY oid

-- sizes
SELECT pg_size_pretty(n::bigint)
FROM (VALUES (0), (10239), (10240), (10752), (-10752), (10485247), (10485248), (99999999999), (NULL)) t (n)
ORDER BY n

-- values
SELECT json_build_object('a"', 1, 'b', NULL, 'c', json_build_object('d', ARRAY['x', NULL]), 'e', true)::text,
  parse_ident('Silver."A.b"'), quote_ident('order'), pg_typeof(now())::text, 'a'::character varying,
  '{1}'::pg_catalog.int2[], 'A0EEBC999C0B4EF8BB6D6BB9BD380A11'::uuid::text, localtimestamp > '2020-01-01'

-- functions in FROM
SELECT * FROM current_database(), pg_catalog.unnest(ARRAY[1, 2]) n ORDER BY n

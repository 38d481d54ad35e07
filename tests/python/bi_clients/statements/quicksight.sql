-- Modelled on the QuickSight statements in Cube's tests, which come from an older pgJDBC.

-- schemas
SELECT nspname FROM pg_namespace
WHERE has_schema_privilege('user@acme.example', nspname, 'USAGE') = TRUE AND nspname LIKE '%l%r'

-- foreign keys
SELECT NULL::text AS CAT, k.conname, a.attname, place.n, x.relname
FROM pg_attribute a, pg_constraint k, pg_catalog.generate_series(1, 32) place(n), pg_depend d, pg_class x
WHERE a.attrelid = k.confrelid AND a.attnum = k.confkey[place.n] AND k.contype = 'f' AND k.oid = d.objid
  AND x.oid = d.refobjid AND x.relkind = 'i'
  AND d.classid = 'pg_constraint'::regclass::oid AND d.refclassid = 'pg_class'::regclass::oid

-- primary keys
SELECT a.attname, (x.keys).n AS PLACE FROM pg_attribute a
JOIN (SELECT x.indrelid, x.indisprimary, information_schema._pg_expandarray(x.indkey) AS keys FROM pg_index x) x
  ON (a.attnum = (x.keys).x AND a.attrelid = x.indrelid)
WHERE a.attrelid = 'sale'::regclass AND x.indisprimary ORDER BY place

-- visual
SELECT date_trunc('month', "sold_at") AS "a.month", COUNT(*) AS "count",
  DENSE_RANK() OVER (ORDER BY date_trunc('month', "sold_at") DESC NULLS LAST) AS "$RANK_1"
FROM "silver"."sale" WHERE "sold_at" >= TO_TIMESTAMP('2026-01-01 00:00:00', 'yyyy-MM-dd HH24:mi:ss')
GROUP BY date_trunc('month', "sold_at") ORDER BY date_trunc('month', "sold_at") DESC NULLS LAST LIMIT 2500

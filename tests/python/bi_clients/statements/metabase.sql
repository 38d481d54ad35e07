-- Modelled on the queries that Metabase builds in src/metabase/driver/postgres.clj.

-- time zone
show timezone;

-- enumerations
SELECT s.nspname, y.typname FROM pg_namespace s JOIN pg_type y ON s.oid = y.typnamespace
WHERE y.oid IN (SELECT DISTINCT enumtypid FROM pg_enum)

-- tables
SELECT s.nspname AS "schema", r.relname AS "name", note.description,
  CASE r.relkind WHEN 'r' THEN 'TABLE' WHEN 'v' THEN 'VIEW' ELSE NULL END AS "type",
  nullif(used.n_live_tup, -1) IS NULL AS "uncounted"
FROM "pg_catalog"."pg_class" r JOIN "pg_catalog"."pg_namespace" s ON r.relnamespace = s.oid
LEFT JOIN pg_description note ON r.oid = note.objoid AND note.objsubid = 0 AND note.classoid = 'pg_class'::regclass
LEFT JOIN pg_stat_user_tables used ON s.nspname = used.schemaname AND r.relname = used.relname
WHERE s.nspname !~ '^pg_' AND r.relname IN ('sale', 'totals') ORDER BY "type", "schema", "name"

-- privileges
SELECT NULL AS role, t.name AS table,
  has_any_column_privilege(current_user, '"' || t.schemaname || '"."' || t.name || '"', 'select') AS select,
  has_table_privilege(current_user, '"' || t.schemaname || '"."' || t.name || '"', 'delete') AS delete
FROM (SELECT schemaname, tablename AS name FROM pg_tables UNION SELECT schemaname, viewname FROM pg_views
  UNION SELECT schemaname, matviewname FROM pg_matviews) t
WHERE t.name IN ('sale', 'totals') AND has_schema_privilege(current_user, t.schemaname, 'usage') ORDER BY 2

-- fields
SELECT f.column_name AS "name", format('%s', f.udt_name) AS "type", f.ordinal_position - 1 AS "position",
  k.column_name IS NOT NULL AS "pk?",
  col_description(CAST(CAST(format('%I.%I', CAST(f.table_schema AS text), CAST(f.table_name AS text))
    AS regclass) AS oid), f.ordinal_position) AS "comment",
  column_default IS NULL AND is_nullable = 'NO' AND is_identity = 'NO' AS "required", column_default
FROM information_schema.columns f LEFT JOIN (
  SELECT u.table_name, u.column_name FROM information_schema.table_constraints t
  JOIN information_schema.key_column_usage u ON t.constraint_name = u.constraint_name
  WHERE t.constraint_type = 'PRIMARY KEY') k ON f.table_name = k.table_name AND f.column_name = k.column_name
WHERE f.table_name IN ('sale')
UNION ALL
SELECT a.attname, format('%s', y.typname), a.attnum - 1, false, col_description(r.oid, a.attnum), false, NULL
FROM pg_class r JOIN pg_attribute a ON a.attrelid = r.oid JOIN pg_type y ON y.oid = a.atttypid
WHERE r.relkind = 'm' ORDER BY "position"

-- foreign keys
SELECT k.conname, child.attname, parent.attname FROM pg_constraint k
JOIN pg_attribute child ON k.conrelid = child.attrelid JOIN pg_attribute parent ON k.confrelid = parent.attrelid
WHERE k.contype = 'f'::char AND child.attnum = ANY(k.conkey) AND parent.attnum = ANY(k.confkey)

-- indexes
SELECT trim(BOTH '"' FROM pg_catalog.pg_get_indexdef(t.indexrelid, t.place, false)) AS "field"
FROM (SELECT x.indexrelid, (INFORMATION_SCHEMA._PG_EXPANDARRAY("x"."indkey"))."n" AS place FROM pg_index x
  WHERE pg_get_expr(x.indpred, x.indrelid) IS NULL AND x.indrelid = 'customer'::regclass) t
WHERE t.place = 1 ORDER BY 1

-- question
SELECT date_trunc('week', "silver"."sale"."sold_at" + INTERVAL '1 day') + INTERVAL '-1 day' AS "sold_at",
  sum("silver"."sale"."amount") AS "sum", count(*) AS "count"
FROM "silver"."sale" WHERE CAST(extract(dow FROM "silver"."sale"."sold_at") AS integer) + 1 > 0
GROUP BY date_trunc('week', "silver"."sale"."sold_at" + INTERVAL '1 day') + INTERVAL '-1 day'
ORDER BY date_trunc('week', "silver"."sale"."sold_at" + INTERVAL '1 day') + INTERVAL '-1 day' ASC

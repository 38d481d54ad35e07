-- Modelled on the Tableau statements in Cube's tests. Most of its catalog queries are those of
-- pgJDBC and psqlODBC, which are tested with the drivers themselves.

-- result columns
SELECT a.attname, a.attnotnull OR (y.typtype = 'd' AND y.typnotnull),
  a.attidentity != '' OR pg_catalog.Pg_get_expr(d.adbin, d.adrelid) LIKE '%nextval(%'
FROM pg_attribute a JOIN pg_type y ON a.atttypid = y.oid
LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
JOIN (SELECT 1 AS attnum UNION ALL SELECT 4) wanted ON a.attnum = wanted.attnum
WHERE a.attrelid = 'sale' :: regclass ORDER BY 1

-- total
SELECT SUM("sale"."amount") AS "sum:amount:ok" FROM "silver"."sale" "sale" HAVING (COUNT(1) > 0)

-- date parts
SELECT CAST(TRUNC(EXTRACT(QUARTER FROM "sale"."sold_at")) AS INTEGER) AS "qr:sold_at:ok",
  DATE_TRUNC('DAY', CAST("sale"."due" AS TIMESTAMP)) + (-EXTRACT(DOW FROM "sale"."due") * INTERVAL '1 DAY') AS "twk"
FROM "silver"."sale" "sale" GROUP BY 1, 2 ORDER BY 1 ASC NULLS FIRST, 2

-- top filter
SELECT CAST("sale"."sale_no" AS TEXT) AS "sale_no" FROM "silver"."sale" "sale" INNER JOIN (
  SELECT "sale"."email" AS "email", SUM("sale"."amount") AS "$__alias__0" FROM "silver"."sale" "sale"
  GROUP BY 1 ORDER BY 2 DESC NULLS LAST LIMIT 1) "t0" ON ("sale"."email" IS NOT DISTINCT FROM "t0"."email")
GROUP BY 1 ORDER BY 1

-- Modelled on Npgsql's PostgresDatabaseInfo.cs and on the Power BI statements in Cube's tests.

-- types in older Npgsql
/*** A leading comment ***/
SELECT s.nspname, y.typname, y.oid, y.typbasetype,
  CASE WHEN pg_proc.proname = 'array_recv' THEN y.typelem WHEN y.typtype = 'r' THEN rngsubtype ELSE 0 END AS element
FROM pg_type y JOIN pg_namespace s ON (s.oid = y.typnamespace) JOIN pg_proc ON pg_proc.oid = y.typreceive
LEFT OUTER JOIN pg_class r ON (r.oid = y.typrelid) LEFT OUTER JOIN pg_range ON (pg_range.rngtypid = y.oid)
WHERE y.typname ~ '^_?(int8|text|numeric|timestamptz|void)$' ORDER BY 3

-- types in newer Npgsql
SELECT y.oid, y.typtype, element.typname
FROM (SELECT y.oid, typname, CASE WHEN f.proname = 'array_recv' THEN 'a' ELSE y.typtype END AS typtype,
    CASE WHEN f.proname = 'array_recv' THEN y.typelem
      WHEN y.typtype = 'm' THEN (SELECT rngtypid FROM pg_range WHERE rngmultitypid = y.oid) END AS inner_oid
  FROM pg_type y LEFT JOIN pg_proc f ON f.oid = y.typreceive LEFT JOIN pg_range ON pg_range.rngtypid = y.oid) y
LEFT JOIN pg_type element ON element.oid = inner_oid LEFT JOIN pg_proc g ON g.oid = element.typreceive
WHERE y.typname ~ '^_?(bool|date|record)$' ORDER BY CASE WHEN y.typtype IN ('b', 'p') THEN 0 ELSE 1 END, 1

-- enumerations
SELECT pg_type.oid, enumlabel FROM pg_type JOIN pg_enum ON enumtypid = pg_type.oid ORDER BY oid, enumsortorder

-- character set
select character_set_name from INFORMATION_SCHEMA.character_sets

-- tables
select TABLE_SCHEMA, TABLE_NAME, TABLE_TYPE from INFORMATION_SCHEMA.tables
where TABLE_NAME in ('sale', 'totals') order by TABLE_SCHEMA, TABLE_NAME

-- columns
select COLUMN_NAME, ORDINAL_POSITION, IS_NULLABLE, DATETIME_PRECISION,
  case when data_type like '%unsigned%' then 'unsigned' else DATA_TYPE end as DATA_TYPE
from INFORMATION_SCHEMA.columns where TABLE_SCHEMA = 'silver' and TABLE_NAME = 'sale'
order by TABLE_SCHEMA, TABLE_NAME, ORDINAL_POSITION

-- relationships
select parent.COLUMN_NAME as PARENT, child.TABLE_NAME, link.CONSTRAINT_NAME || '_' || child.COLUMN_NAME as LABEL
from (select distinct constraint_name, unique_constraint_name from INFORMATION_SCHEMA.REFERENTIAL_CONSTRAINTS) link
join INFORMATION_SCHEMA.KEY_COLUMN_USAGE child on link.CONSTRAINT_NAME = child.CONSTRAINT_NAME
join INFORMATION_SCHEMA.KEY_COLUMN_USAGE parent on link.UNIQUE_CONSTRAINT_NAME = parent.CONSTRAINT_NAME
where parent.ORDINAL_POSITION = child.ORDINAL_POSITION order by LABEL, child.ORDINAL_POSITION

-- DirectQuery
select "_"."email", "_"."a0" from (
  select "rows"."email" as "email", sum(cast("rows"."amount" as decimal)) as "a0"
  from (select "$Table"."email", "$Table"."amount" from "silver"."sale" "$Table") "rows" group by "email") "_"
where not "_"."a0" is null order by "_"."a0" desc limit 1000001

-- Queries about the tables of tables.sql. Column names and rows must match PostgreSQL's.

-- constraints
SELECT conname, contype, conrelid::regclass::text AS own, conkey, confkey, confupdtype = 'n' AS nulls, confdeltype = 'c' AS cascades,
  convalidated, CASE WHEN conname !~ '^Refund.*check' THEN pg_get_constraintdef(oid) END AS definition
FROM pg_constraint WHERE connamespace IN ('shop'::regnamespace, 'public'::regnamespace) ORDER BY 1

-- indexes
SELECT indexdef, indisunique, indisprimary, indnatts, indnkeyatts, indkey::text AS key, indoption::text AS options,
  pg_get_expr(indpred, indrelid) AS condition, pg_get_expr(indexprs, indrelid) AS expressions, pg_get_indexdef(indexrelid, 1, true) AS first
FROM pg_indexes JOIN pg_class c ON relname = indexname JOIN pg_index ON indexrelid = c.oid WHERE schemaname IN ('shop', 'public') ORDER BY 1

-- operator classes
SELECT DISTINCT indexrelname, opcname FROM pg_stat_user_indexes s JOIN pg_index i USING (indexrelid) JOIN pg_opclass o ON o.oid = ANY (i.indclass)
WHERE schemaname = 'shop' ORDER BY 1, 2

-- columns
SELECT table_name, column_name, column_default, is_nullable, is_identity, identity_generation, identity_start, identity_increment,
  identity_maximum, identity_minimum, identity_cycle, is_updatable
FROM information_schema.columns WHERE table_schema = 'shop' AND column_name <> 'details' ORDER BY 1, ordinal_position

-- defaults of one table
SELECT column_name, column_default FROM information_schema.columns WHERE table_name = 'customer' ORDER BY ordinal_position

-- standard constraints
SELECT table_name, constraint_type, count(*) FROM information_schema.table_constraints WHERE table_schema = 'shop' GROUP BY 1, 2 ORDER BY 1, 2

-- key columns
SELECT constraint_name, table_name, column_name, ordinal_position, position_in_unique_constraint
FROM information_schema.key_column_usage WHERE table_schema = 'shop' ORDER BY 1, 4

-- used columns
SELECT constraint_name, table_name, column_name FROM information_schema.constraint_column_usage WHERE table_schema = 'shop' ORDER BY 1, 3

-- used tables
SELECT constraint_name, table_name FROM information_schema.constraint_table_usage WHERE table_schema = 'shop' ORDER BY 1

-- references
SELECT * FROM information_schema.referential_constraints ORDER BY 3

-- checks
SELECT check_clause FROM information_schema.check_constraints WHERE constraint_schema = 'shop' AND constraint_name !~ '^Refund' ORDER BY 1

-- sequences
SELECT schemaname, sequencename, data_type::text, start_value, min_value, max_value, increment_by, cycle, cache_size, last_value FROM pg_sequences ORDER BY 2

-- standard sequences
SELECT * FROM information_schema.sequences ORDER BY 3

-- owned sequences
SELECT attrelid::regclass::text AS own, attname, pg_get_serial_sequence(attrelid::regclass::text, attname) AS sequence,
  pg_get_expr(adbin, adrelid) = 'nextval(''' || pg_get_serial_sequence(attrelid::regclass::text, attname)::regclass || '''::regclass)' AS is_serial
FROM pg_attribute LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
WHERE attrelid IN ('shop.customer'::regclass, 'shop.sale'::regclass) AND attnum > 0 AND atttypid = ANY ('{int,int8}'::regtype[]) ORDER BY 1, 2

-- elements
SELECT c.column_name, e.data_type, e.udt_name FROM information_schema.columns c JOIN information_schema.element_types e
  ON (c.table_catalog, c.table_schema, c.table_name, 'TABLE', c.dtd_identifier) = (e.object_catalog, e.object_schema, e.object_name, e.object_type, e.collection_type_identifier)
WHERE c.table_schema = 'shop' ORDER BY 1

-- arrays of OID types
SELECT '{int2,text}'::regtype[]::text[] AS names, ARRAY[20, 25]::oid[]::regtype[]::text[] AS others, NULL::oid[]::regtype[]::text[] AS unknown,
  'shop.sale'::regclass::oid = ANY ('{shop.customer,shop.sale}'::regclass[]) AS found

-- privileges
SELECT has_table_privilege('shop.sale', 'insert') AS a, has_table_privilege('region', 'DELETE') AS b, has_column_privilege('shop.sale', 'note', 'update') AS c,
  has_sequence_privilege('shop.ticket', 'usage') AS d, has_schema_privilege('shop', 'create') AS e, has_table_privilege('pg_class', 'insert') AS f,
  pg_sequence_last_value('shop.ticket') AS g

-- listed relations
SELECT table_schema, table_name, is_insertable_into FROM information_schema.tables WHERE table_schema IN ('shop', 'public') ORDER BY 1, 2

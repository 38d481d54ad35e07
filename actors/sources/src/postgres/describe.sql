-- Describes the tables of publication $1, and the partitioned tables whose partitions it lists.
-- Column lists and row filters are accessed through JSON, because servers before 15 lack them.
WITH RECURSIVE publication AS (
  SELECT xmin AS version, * FROM pg_publication WHERE pubname::text = $1
), published_schemas AS MATERIALIZED (
  SELECT s.objid AS entry, s.refobjid AS id FROM publication b
  JOIN pg_depend p ON (p.refclassid, p.refobjid) = ('pg_publication'::regclass, b.oid)
  JOIN pg_depend s ON (s.classid, s.objid) = (p.classid, p.objid)
  WHERE p.classid = to_regclass('pg_catalog.pg_publication_namespace')
    AND s.refclassid = 'pg_namespace'::regclass
), listed AS (
  SELECT c.oid AS id, to_jsonb(p) AS entry,
    CASE WHEN c.relispartition AND NOT b.pubviaroot THEN nullif(coalesce(
      (SELECT a.id::oid FROM pg_partition_ancestors(c.oid) WITH ORDINALITY a(id, n)
        JOIN pg_publication_rel r ON (r.prpubid, r.prrelid) = (b.oid, a.id::oid)
        ORDER BY a.n DESC LIMIT 1),
      pg_partition_root(c.oid)::oid), c.oid) END AS root
  FROM publication b, pg_publication_tables p
  JOIN pg_namespace n ON n.nspname = p.schemaname
  JOIN pg_class c ON (c.relnamespace, c.relname) = (n.oid, p.tablename)
  WHERE p.pubname::text = $1
), described AS (
  SELECT * FROM listed UNION SELECT root, NULL, NULL FROM listed WHERE root IS NOT NULL
), used_types AS (
  SELECT DISTINCT a.atttypid AS id FROM described d
  JOIN pg_attribute a ON a.attrelid = d.id AND a.attnum > 0 AND NOT a.attisdropped
), members(id, member) AS (
  SELECT id, id FROM used_types
  UNION
  SELECT m.id, inside FROM members m JOIN pg_type t ON t.oid = m.member,
    unnest(ARRAY[t.typbasetype, t.typelem]
      || ARRAY(SELECT rngsubtype FROM pg_range WHERE rngtypid = t.oid)
      || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = t.typrelid AND attnum > 0)) inside
  WHERE inside <> 0
), bases(id, base, modifier) AS (
  SELECT DISTINCT member, member, -1 FROM members
  UNION ALL
  SELECT b.id, t.typbasetype, greatest(b.modifier, t.typtypmod)
  FROM bases b JOIN pg_type t ON t.oid = b.base AND t.typtype = 'd'
), types AS MATERIALIZED (
  SELECT b.*, (SELECT e.oid FROM pg_type e
    WHERE e.oid = t.typelem AND e.typarray = t.oid AND e.typdelim = ',') AS element,
    (SELECT string_agg(nullif(concat(
      (SELECT sum(e.xmin::text::int8) FROM pg_enum e WHERE e.enumtypid = y.oid),
      (SELECT array_agg(atttypid ORDER BY attnum) FROM pg_attribute
        WHERE attrelid = y.typrelid AND attnum > 0)), ''), ' ' ORDER BY y.oid)
    FROM members m JOIN pg_type y ON y.oid = m.member WHERE m.id = b.id) AS version
  FROM bases b JOIN pg_type t ON t.oid = b.base AND t.typtype <> 'd'
)
SELECT json_build_object(
  'id', c.oid::int8, 'schema', n.nspname, 'name', c.relname, 'is_partitioned', c.relkind = 'p',
  'file', c.relfilenode::int8, 'root', d.root::int8, 'is_offered', d.entry IS NOT NULL,
  'filter', d.entry ->> 'rowfilter', 'bytes', greatest(c.relpages, 0)::int8 * 8192,
  'rows', CASE WHEN c.reltuples >= 0 THEN c.reltuples::int8 END,
  'membership', concat(b.oid, ' ', b.version, ' ', r.oid),
  -- Servers before 15 lack pg_publication_namespace, so its rows are found through pg_depend.
  -- A table's dependency on its schema is rewritten when the table moves.
  'routes', ARRAY(
    WITH family(id) AS (SELECT c.oid UNION SELECT relid::oid FROM pg_partition_ancestors(c.oid))
    SELECT p.oid::text FROM family f
    JOIN pg_publication_rel p ON (p.prpubid, p.prrelid) = (b.oid, f.id)
    UNION
    SELECT concat(s.entry, ' ', home.xmin) FROM family f
    JOIN pg_depend home ON (home.classid, home.objid, home.refclassid)
      = ('pg_class'::regclass, f.id, 'pg_namespace'::regclass)
    JOIN published_schemas s ON s.id = home.refobjid
    ORDER BY 1),
  'has_all_changes', b.pubinsert AND b.pubupdate AND b.pubdelete AND b.pubtruncate,
  'last_column', c.relnatts,
  -- Stored generated columns can be published from version 18.
  'columns', ARRAY(SELECT json_build_object(
      'name', a.attname, 'type_id', a.atttypid::int8, 'modifier', a.atttypmod,
      'base_type', t.base::int8, 'base_modifier', greatest(a.atttypmod, t.modifier),
      'element', (SELECT json_build_array(e.base::int8, greatest(a.atttypmod, t.modifier, e.modifier))
        FROM types e WHERE e.id = t.element AND a.attndims <= 1),
      'labels', (SELECT json_agg(enumlabel ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = t.base),
      'money', CASE WHEN t.base = 'pg_catalog.money'::regtype THEN json_build_object(
        'places', scale(1::money::numeric),
        'million', 1000000::money::text, 'minus_million', (-1000000)::money::text) END,
      'number', a.attnum, 'version', a.xmin::text, 'type_version', t.version,
      'has_missing', a.atthasmissing OR c.relkind = 'p' AND EXISTS (
        SELECT FROM pg_partition_tree(c.oid) p JOIN pg_attribute l ON l.attrelid = p.relid
        WHERE l.attname = a.attname AND l.atthasmissing))
    FROM pg_attribute a JOIN types t ON t.id = a.atttypid
    WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
      AND (a.attgenerated = ''
        OR a.attgenerated = 's' AND current_setting('server_version_num')::int >= 180000)
      AND coalesce(d.entry -> 'attnames' ? a.attname::text, true) ORDER BY a.attnum),
  'generated', ARRAY(SELECT a.attname FROM pg_attribute a
    WHERE a.attrelid = c.oid AND a.attgenerated <> '' AND NOT a.attisdropped
      AND to_jsonb(r) ->> 'prattrs' IS NULL ORDER BY a.attnum),
  'key', coalesce(k.names, '{}'), 'operator_schemas', coalesce(k.schemas, '{}'),
  'partitions', ARRAY(
    WITH RECURSIVE tree(id, link) AS (
      SELECT c.oid, 0::int8 WHERE c.relkind = 'p'
      UNION ALL
      SELECT i.inhrelid, greatest(tree.link, i.xmin::text::int8)
      FROM tree JOIN pg_inherits i ON i.inhparent = tree.id)
    SELECT json_build_object('id', l.oid::int8, 'file', l.relfilenode::int8, 'link', tree.link,
      'was_attached', tree.link <> y.xmin::text::int8)
    FROM tree JOIN pg_class l ON l.oid = tree.id JOIN pg_type y ON y.oid = l.reltype
    WHERE l.relkind <> 'p' ORDER BY l.oid)
)::text
FROM described d JOIN pg_class c ON c.oid = d.id JOIN pg_namespace n ON n.oid = c.relnamespace
CROSS JOIN publication b
LEFT JOIN pg_publication_rel r ON (r.prpubid, r.prrelid) = (b.oid, c.oid)
CROSS JOIN LATERAL (
  SELECT array_agg(a.attname ORDER BY k.n) AS names, array_agg(s.nspname ORDER BY k.n) AS schemas
  FROM pg_index i, unnest(i.indkey::int2[], i.indclass::oid[]) WITH ORDINALITY k(attnum, class, n),
    pg_attribute a, pg_opclass o, pg_namespace s
  WHERE k.n <= i.indnkeyatts
    AND (a.attrelid, a.attnum) = (c.oid, k.attnum) AND o.oid = k.class AND s.oid = o.opcnamespace
    AND i.indexrelid = (
      SELECT u.indexrelid FROM pg_index u WHERE u.indrelid = c.oid AND u.indimmediate
        AND CASE c.relreplident WHEN 'i' THEN u.indisreplident WHEN 'n' THEN false
          WHEN 'd' THEN u.indisprimary
          -- The log has all columns of the old row, so any unique ones identify it.
          ELSE u.indisprimary OR u.indisunique AND u.indisvalid AND u.indpred IS NULL AND u.indnkeyatts = (
            SELECT count(*) FROM pg_attribute v WHERE v.attrelid = c.oid AND v.attnotnull
              AND v.attnum = ANY ((u.indkey::int2[])[0:u.indnkeyatts - 1])) END
      ORDER BY u.indisprimary DESC, u.indkey::int2[], u.indexrelid LIMIT 1)
) k
ORDER BY n.nspname, c.relname

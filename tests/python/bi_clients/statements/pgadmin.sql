-- Modelled on the source of pgAdmin 9.18: its login, object tree and dashboard.

-- binary format
SELECT set_config('bytea_output', 'hex', false) FROM pg_show_all_settings() WHERE name = 'bytea_output'

-- database
SELECT d.datname, d.datallowconn, pg_encoding_to_char(d.encoding) AS encoding, has_database_privilege(d.oid, 'CONNECT') AS usable, datistemplate FROM pg_catalog.pg_database d WHERE d.datname = current_database()

-- encryption
SELECT gss_authenticated, encrypted FROM pg_catalog.pg_stat_gssapi WHERE pid = pg_backend_pid()

-- role
SELECT me.rolname, CASE WHEN me.rolsuper THEN true ELSE me.rolcreatedb END AS creates, CASE WHEN 'pg_signal_backend' = ANY(ARRAY(WITH RECURSIVE granted AS (SELECT pg_roles.oid, pg_roles.rolname FROM pg_catalog.pg_roles WHERE pg_roles.oid = me.oid UNION ALL SELECT m.roleid, r.rolname FROM granted g JOIN pg_catalog.pg_auth_members m ON m.member = g.oid JOIN pg_catalog.pg_roles r ON r.oid = m.roleid) SELECT rolname FROM granted)) THEN True ELSE False END AS signals FROM pg_catalog.pg_roles AS me WHERE rolname = current_user

-- recovery
SELECT pg_catalog.pg_is_in_recovery(), CASE WHEN usesuper AND pg_catalog.pg_is_in_recovery() THEN pg_is_wal_replay_paused() ELSE FALSE END AS paused FROM pg_catalog.pg_user WHERE usename = current_user

-- replication
SELECT CASE WHEN (SELECT count(extname) FROM pg_catalog.pg_extension WHERE extname = 'bdr') > 0 THEN 'pgd' WHEN (SELECT COUNT(*) FROM pg_replication_slots) > 0 THEN 'log' ELSE NULL END AS type

-- user databases
SELECT d.datname, t.spcname, s.description FROM pg_catalog.pg_database d LEFT OUTER JOIN pg_catalog.pg_tablespace t ON d.dattablespace = t.oid LEFT OUTER JOIN pg_catalog.pg_shdescription s ON (d.oid = s.objoid AND s.classoid = 'pg_database'::regclass) WHERE d.oid > 16383::OID ORDER BY datname

-- schemas
SELECT n.nspname, pg_catalog.has_schema_privilege(n.oid, 'USAGE') AS usable FROM pg_catalog.pg_namespace n WHERE nspname NOT LIKE E'pg\\_%' AND nspname IN ('silver', 'information_schema') AND NOT ((n.nspname = 'pg_catalog' AND EXISTS (SELECT 1 FROM pg_catalog.pg_class WHERE relname = 'pg_class' AND relnamespace = n.oid LIMIT 1)) OR (n.nspname = 'information_schema' AND EXISTS (SELECT 1 FROM pg_catalog.pg_class WHERE relname = 'tables' AND relnamespace = n.oid LIMIT 1)))

-- tables
SELECT c.relname, (SELECT count(*) FROM pg_catalog.pg_trigger WHERE tgrelid = c.oid AND tgisinternal = FALSE) AS triggers, (SELECT count(1) FROM pg_catalog.pg_inherits WHERE inhrelid = c.oid LIMIT 1) AS parents FROM pg_catalog.pg_class c WHERE c.relkind IN ('r', 's', 't', 'p') AND c.relname = 'sale' AND NOT c.relispartition

-- columns
SELECT DISTINCT a.attname, a.attnum AS OID, pg_catalog.format_type(t.oid, NULL) AS type, a.atthasdef OR a.attidentity != '' AS has_default, q.seqtypid FROM pg_catalog.pg_attribute a JOIN pg_catalog.pg_type t ON t.oid = atttypid LEFT OUTER JOIN (pg_catalog.pg_depend JOIN pg_catalog.pg_class s ON classid = 'pg_class'::regclass AND objid = s.oid AND s.relkind = 'S') ON refobjid = a.attrelid AND refobjsubid = a.attnum LEFT OUTER JOIN pg_catalog.pg_sequence q ON s.oid = q.seqrelid WHERE a.attrelid = 'silver.sale'::regclass AND a.attnum > 0 AND a.attisdropped IS FALSE ORDER BY a.attnum

-- activity
SELECT datname, usename, state, backend_type, wait_event_type || ': ' || wait_event AS waits, array_to_string(pg_catalog.pg_blocking_pids(pid), ', ') AS blockers FROM pg_catalog.pg_stat_activity WHERE pid = pg_backend_pid()

-- chart
SELECT pg_catalog.row_to_json(t)::text AS chart FROM (SELECT (SELECT sum(deadlocks) FROM pg_catalog.pg_stat_database WHERE datname = current_database()) AS "Deadlocks") t

-- locks
SELECT pid, relation::regclass, classid::regclass, mode FROM pg_catalog.pg_locks l LEFT OUTER JOIN pg_catalog.pg_database d ON (l.database = d.oid) WHERE NOT granted

-- Modelled on published logs of DataGrip's login and introspection.

-- start time
select round(extract(epoch from pg_postmaster_start_time() at time zone 'UTC')) > 0 as started

-- encryption
select ssl from pg_stat_ssl where pid = pg_backend_pid()

-- oldest transaction
select L.transactionid::varchar::bigint as id from pg_catalog.pg_locks L where not granted order by pg_catalog.age(L.transactionid) desc limit 1

-- current transaction
select case when pg_catalog.pg_is_in_recovery() then null else (pg_catalog.txid_current() % 4294967296)::varchar::bigint end > 0 as known

-- databases
select datname as name, pg_catalog.pg_get_userbyid(N.datdba) as "owner" from pg_catalog.pg_database N order by case when datname = pg_catalog.current_database() then -1::bigint else N.oid::bigint end limit 1

-- time zones
select * from (select name, is_dst from pg_catalog.pg_timezone_names union distinct select abbrev as name, is_dst from pg_catalog.pg_timezone_abbrevs) z where name in ('Asia/Tokyo', 'CEST', 'UTC') order by 1

-- memberships
select member id, roleid role_id, admin_option from pg_catalog.pg_auth_members where admin_option order by id, roleid::text

-- tablespaces
select T.spcname as name, T.xmin is null as unversioned, T.spcoptions as options from pg_catalog.pg_tablespace T where T.oid = 1663

-- access methods
select A.amname, A.amhandler::oid as handler from pg_am A join pg_proc P on A.amhandler::oid = P.oid where A.oid > 16383

-- extensions
select E.xmin, array(select unnest from unnest(versions) where unnest > extversion) as updates from pg_catalog.pg_extension E left join (select name, array_agg(version) as versions from pg_available_extension_versions() group by name) V on E.extname = V.name where E.oid > 16383

-- comments
select case when 'pg_catalog.pg_class'::regclass = classoid then 'T' end as kind, D.objsubid, D.description from pg_catalog.pg_description D where classoid in ('pg_catalog.pg_class'::regclass, 'pg_catalog.pg_am'::regclass) and objoid = 'sale'::regclass::oid

-- changed tables
select pg_catalog.translate(T.relkind, 'rp', 'rr') as kind, (select pg_catalog.array_agg(inhparent::bigint order by inhseqno)::varchar from pg_catalog.pg_inherits where T.oid = inhrelid) as parents from pg_catalog.pg_class T where relname = 'sale' and pg_catalog.age(T.xmin) <= coalesce(nullif(greatest(pg_catalog.age('1'::varchar::xid), -1), -1), 2147483647)

-- indexes
select distinct I.indisprimary from pg_catalog.pg_index I left join pg_catalog.pg_opclass on pg_opclass.oid = ANY(indclass) where indrelid = 'sale'::regclass

-- index columns
select k, I.indkey[k-1] column_position, pg_catalog.pg_get_indexdef(I.indexrelid, k::int, true) as expression, ordered can_order from pg_catalog.pg_index I join pg_catalog.pg_class C on C.oid = I.indexrelid cross join unnest(I.indkey) with ordinality u(u, k) cross join pg_catalog.pg_indexam_has_property(C.relam, 'can_order') ordered left join pg_catalog.pg_opclass on pg_opclass.oid = I.indclass[k-1] where indrelid = 'sale'::regclass order by k

-- constraints
select conname, C.xmin::varchar::bigint > 0 as versioned, conkey, conexclop::int[] operators, array(select unnest::regoper::varchar from unnest(conexclop)) names from pg_catalog.pg_constraint C where conrelid = 'sale'::regclass order by 1

-- aggregates
select A.aggtransfn::oid as id, A.aggtransfn::regproc::text as name, A.aggsortop::regoper::varchar as sort from pg_catalog.pg_aggregate A join pg_catalog.pg_proc P on A.aggfnoid = P.oid where P.oid > 16383

-- operators
select O.amopopr::regoperator as signature from pg_catalog.pg_amop O where O.oid > 16383

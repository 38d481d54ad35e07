-- Each line must have PostgreSQL's result, completion tag or class of error.
-- The table t is compared after each line. A blank line starts a scenario.

-- upserts
CREATE TABLE t (a int PRIMARY KEY, b text UNIQUE, n int NOT NULL DEFAULT 7 CHECK (n > 0))
INSERT INTO t (a, b) VALUES (1, 'a'), (2, 'a'), (2, 'b'), (3, NULL), (4, NULL) ON CONFLICT DO NOTHING
INSERT INTO t VALUES (1, 'x', 2), (5, 'e', DEFAULT) ON CONFLICT (a) DO UPDATE SET n = t.n + excluded.n
INSERT INTO t AS o SELECT id, status || id FROM silver.orders ON CONFLICT ("a") DO UPDATE SET b = excluded.b WHERE o.b IS NULL
INSERT INTO t VALUES (9, 'p'), (9, 'q') ON CONFLICT (a) DO UPDATE SET n = 1
INSERT INTO t VALUES (1, 'p'), (1, 'q') ON CONFLICT (a) DO UPDATE SET n = 1
INSERT INTO t VALUES (9, 'a') ON CONFLICT (a) DO NOTHING
INSERT INTO t VALUES (9, 'z') ON CONFLICT (n) DO NOTHING
UPDATE t SET n = NULL WHERE a = 1
UPDATE t SET n = 0
UPDATE t SET a = 1 WHERE a = 2
CREATE UNIQUE INDEX lowered ON t (lower(b))
INSERT INTO t VALUES (10, 'A') ON CONFLICT (LOWER(b)) DO UPDATE SET (b, n) = (excluded.b, DEFAULT)
DROP INDEX lowered; INSERT INTO t VALUES (10, 'a')

-- updates
CREATE TABLE t AS SELECT id, status, 0 AS "Mixed Case" FROM silver.orders
INSERT INTO t SELECT * FROM t
UPDATE t SET "Mixed Case" = 12 / (id - 2), status = status IS DISTINCT FROM 'open' WHERE id <> 2
UPDATE t x SET status = 'bought' FROM silver.orders o WHERE o.customer_id = x.id AND x.id > 1
UPDATE t SET "Mixed Case" = (SELECT count(*) FROM silver.orders WHERE customer_id = t.id) WHERE id > 1
DELETE FROM t a USING t b WHERE a.id = b.id AND a.ctid < b.ctid
WITH low AS (SELECT min(id) AS id FROM t) DELETE FROM public.t WHERE public.t.id IN (SELECT id FROM low)
WITH more AS (SELECT 8 AS id) INSERT INTO t (id) SELECT id FROM more
INSERT INTO t (id) WITH more AS (SELECT 9 AS id) SELECT id FROM more
UPDATE t SET (id, status) = (SELECT 20, 'both') WHERE id = 9
UPDATE t SET id = 1 WHERE false
UPDATE t SET id = max(id)
UPDATE t SET missing = 1
DELETE FROM t WHERE 1 / (id - 3) = 0
DELETE FROM t
INSERT INTO t DEFAULT VALUES

-- merges
CREATE TABLE t AS SELECT id, status FROM silver.orders
MERGE INTO t USING (VALUES (1, 'a'), (2, NULL), (3, 'gone'), (7, 'new'), (8, 'gone')) s (id, status) ON s.id = t.id WHEN MATCHED AND s.status = 'gone' THEN DELETE WHEN MATCHED THEN UPDATE SET status = CASE WHEN s.status IS NULL THEN 'none' ELSE s.status END WHEN NOT MATCHED AND status = 'gone' THEN DO NOTHING WHEN NOT MATCHED THEN INSERT VALUES (id, status)
MERGE INTO t AS d USING silver.orders o ON o.customer_id = d.id WHEN MATCHED THEN UPDATE SET status = 'twice'
MERGE INTO t USING silver.orders ON (FALSE) WHEN NOT MATCHED THEN INSERT (id) VALUES (id + 100)
MERGE INTO t AS d USING silver.orders s ON d.id > 1 AND (s.id = d.id OR s.id IS NULL AND d.id IS NULL) WHEN MATCHED THEN UPDATE SET status = s.status WHEN NOT MATCHED THEN INSERT (id, status) VALUES (id, status)

-- merges of few rows into many
CREATE TABLE t AS SELECT n AS id, n / 2 AS parent, md5(n::text) AS code, 0 AS hits FROM generate_series(1, 70000) n
CREATE TABLE u (id bigint, code char(34)); INSERT INTO u VALUES (5, md5('6')), (NULL, NULL), (70001, 'new')
MERGE INTO t USING u ON t.id = u.id WHEN MATCHED THEN UPDATE SET hits = 1 WHEN NOT MATCHED THEN INSERT (id) VALUES (u.id)
MERGE INTO t USING u ON t.code = u.code WHEN MATCHED THEN UPDATE SET hits = 2
MERGE INTO t USING u ON t.id = u.id OR t.id = u.id + 100 WHEN MATCHED THEN UPDATE SET hits = 3
MERGE INTO t USING (VALUES (8.0), (9.5)) v (id) ON t.id = v.id WHEN MATCHED THEN DELETE
MERGE INTO t AS d USING (VALUES (10)) v (id) ON d.id = v.id WHEN MATCHED THEN UPDATE SET hits = (SELECT count(*) FROM t)
MERGE INTO t USING (VALUES (11, 5), (12, 7)) v (id, parent) ON t.id = v.id AND v.parent = t.parent WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT (id) VALUES (-v.id)
MERGE INTO t USING (SELECT id + 1 AS id FROM t WHERE id = 20) s ON t.id = s.id WHEN MATCHED THEN DELETE
MERGE INTO t USING (SELECT n FROM generate_series(69000, 70100) n) s ON t.id = s.n WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT (id) VALUES (n)
MERGE INTO t USING (VALUES (30, 'D')) s (id, _op) ON t.id = s.id WHEN MATCHED AND _op = 'D' THEN DELETE
DELETE FROM t WHERE id > 900
MERGE INTO t USING t AS s ON t.parent = s.id WHEN MATCHED THEN UPDATE SET hits = s.id WHEN NOT MATCHED THEN INSERT (id) VALUES (1000 + s.id)
CREATE TEMP TABLE w AS SELECT * FROM t WHERE id BETWEEN 1 AND 900; MERGE INTO w USING w AS s ON w.parent = s.id WHEN NOT MATCHED THEN INSERT (id) VALUES (-s.id)

-- columns
CREATE TABLE t (id serial PRIMARY KEY, a varchar(3), b int CHECK (b > 0))
INSERT INTO t (a, b) VALUES ('abc', 1), ('d', 2)
ALTER TABLE t ADD COLUMN c numeric(6, 2), ADD d text DEFAULT 'old' NOT NULL, ADD IF NOT EXISTS a int
ALTER TABLE t ADD e date
INSERT INTO t (id, c, e) VALUES (DEFAULT, 1.005, '2026-01-31')
ALTER TABLE t ADD f int NOT NULL
ALTER TABLE t RENAME b TO "B"
UPDATE t SET "B" = 0
ALTER TABLE t DROP COLUMN "B", ADD "B" text
ALTER TABLE t ALTER a TYPE varchar(9), ALTER c TYPE int USING c * 100, ALTER d DROP NOT NULL, ALTER d DROP DEFAULT
INSERT INTO t (a) SELECT 'abcdefg'
ALTER TABLE t ADD c2 text; UPDATE t SET c2 = c; ALTER TABLE t DROP c CASCADE; ALTER TABLE t RENAME c2 TO c
ALTER TABLE t ADD UNIQUE (d)
TRUNCATE t RESTART IDENTITY; INSERT INTO t (a) VALUES ('new')

-- numbers
CREATE TABLE t AS SELECT 2::numeric AS a, 1.5::numeric(4, 1) AS b, NULL AS c, sum(id) AS d, ARRAY[1.5] AS e FROM silver.orders
INSERT INTO t VALUES (19.49, 19.49, 'text', 5, '{0.125}')
UPDATE t SET d = d / 8.0
INSERT INTO t (b) VALUES (1000)

-- padding
CREATE TABLE t (id char(5) PRIMARY KEY, n int)
INSERT INTO t VALUES ('a', 1), ('b    ', 2), ('c      ', 3)
INSERT INTO t SELECT 'd' || '  ', 4
UPDATE t SET id = 'e ' WHERE id = 'a'
UPDATE t SET n = n + 10 WHERE id IN ('b', 'c', 'd', 'e')
INSERT INTO t VALUES ('b', 5)

-- values
CREATE TABLE t (a bytea, b int[], c jsonb, d interval, e bool, f numeric, g timestamptz, h char(3), i uuid, j int2, k real, l timestamp)
SET timezone = 'Asia/Tokyo'
INSERT INTO t VALUES ('\x00ff', '{1,2}', '{"a":1}', '1 day 2 hours', 'yes', 12345678901234567.125, '2026-03-01 08:00', 'a ', 'A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11', 2.5, 0.1, '2026-03-01')
INSERT INTO t VALUES ('é', ARRAY[3], '[]'::jsonb, interval '-3 months', true, -1e-3, date '2026-03-01', E'\n', NULL, (SELECT max(id) FROM silver.orders), 'NaN', '2026-03-01 00:00Z'::timestamptz), (NULL, '{}', NULL, NULL, 1 > 2, 1 + 1, '2026-03-01'::date, 7, NULL, '3', 1, NULL)
UPDATE t SET j = j + 1 WHERE h = 'a' OR e
INSERT INTO t (j) VALUES (40000)
INSERT INTO t (c) VALUES ('{')
CREATE TABLE u (a bytea, b int[], c jsonb); INSERT INTO u VALUES ('\x00ff', '{1}', '{}'); INSERT INTO t SELECT * FROM u

-- temporary
CREATE TABLE t AS SELECT 1 AS a; CREATE VIEW v AS SELECT a FROM t
CREATE TEMP TABLE t AS SELECT a + 1 AS a FROM t
INSERT INTO t SELECT a + 10 FROM v
BEGIN; DELETE FROM t; ROLLBACK
BEGIN; UPDATE t SET a = -a; SAVEPOINT s; TRUNCATE pg_temp.t; ROLLBACK TO s; COMMIT
INSERT INTO public.t SELECT * FROM t; DROP TABLE t
BEGIN; CREATE TEMP TABLE u (LIKE t) ON COMMIT DROP; INSERT INTO u VALUES (5); INSERT INTO t TABLE u; COMMIT
SELECT * FROM u
SELECT a INTO TEMP "Kept" FROM t WHERE a > 0
SELECT column_name::text FROM information_schema.columns WHERE table_name = 'Kept'
CREATE TABLE w AS SELECT * FROM t; TRUNCATE t; INSERT INTO t SELECT * FROM w NATURAL JOIN "Kept"

-- search_path
CREATE SCHEMA s; SET search_path = s; CREATE TABLE orders AS SELECT 9 AS id; CREATE TABLE t AS SELECT * FROM orders
INSERT INTO t SELECT id + 1 FROM orders
UPDATE t SET id = t.id * 2 FROM orders WHERE orders.id = t.id

-- files
CREATE TABLE t (n bigint, total numeric)
BEGIN; CREATE TABLE big AS SELECT n, n::numeric AS x FROM generate_series(1, 90000) n
DELETE FROM big WHERE n % 1000 = 0; INSERT INTO t SELECT count(*), sum(x) FROM big
COMMIT
INSERT INTO big SELECT -n, CASE WHEN n > 89000 THEN 0.5 ELSE 1 END FROM big
UPDATE big SET x = 0 WHERE n IN (5, -5, 80001); ALTER TABLE big RENAME TO large
INSERT INTO t SELECT count(*), sum(x) FROM large

-- foreign keys
CREATE TABLE t (boss int REFERENCES t, a int PRIMARY KEY, b text, UNIQUE (a, b))
INSERT INTO t VALUES (2, 1, 'x'), (NULL, 2, 'y'), (3, 3, 'z')
INSERT INTO t VALUES (9, 4)
CREATE TABLE c (n int, s text, CONSTRAINT own FOREIGN KEY (s, n) REFERENCES t (b, a) ON DELETE RESTRICT)
CREATE TABLE d (n int REFERENCES t (boss))
INSERT INTO c VALUES (1, 'x'), (9, NULL)
INSERT INTO c SELECT 1, 'y'
ALTER TABLE c ADD FOREIGN KEY (n) REFERENCES t
ALTER TABLE t RENAME b TO label; ALTER TABLE c RENAME s TO label; ALTER TABLE c RENAME TO d
UPDATE t SET label = 'w' WHERE a = 1
DELETE FROM t WHERE a = 2
DELETE FROM t WHERE a = 3
DROP TABLE t
ALTER TABLE t DROP CONSTRAINT t_a_b_key
ALTER TABLE t DROP CONSTRAINT t_a_b_key CASCADE
UPDATE t SET label = 'w' WHERE a = 1
DELETE FROM d WHERE n = 9; ALTER TABLE d ADD CONSTRAINT own FOREIGN KEY (n) REFERENCES t
DELETE FROM t
DROP TABLE d, t

-- hooks
CREATE TABLE t WITH (fillfactor = 70) AS SELECT 1 AS a, 1 AS b
ALTER TABLE t DROP CONSTRAINT IF EXISTS pk, ADD CONSTRAINT pk PRIMARY KEY (a), ADD CONSTRAINT low CHECK (b < 5)
ALTER TABLE t ADD CONSTRAINT pk UNIQUE (b)
ALTER TABLE t ADD PRIMARY KEY (b)
INSERT INTO t VALUES (1, 2), (2, 0) ON CONFLICT ON CONSTRAINT pk DO UPDATE SET b = excluded.b
CREATE UNIQUE INDEX positive ON t (b DESC NULLS LAST) INCLUDE (a) WITH (fillfactor = 90) WHERE b > 0
INSERT INTO t VALUES (3, 0)
INSERT INTO t VALUES (4, 2)
INSERT INTO t VALUES (4, 7)
ALTER TABLE t SET (autovacuum_enabled = false), SET LOGGED, CLUSTER ON pk
VACUUM ANALYZE t
CLUSTER t
ALTER TABLE t DROP CONSTRAINT pk, DROP CONSTRAINT low; INSERT INTO t VALUES (1, 7)
ALTER TABLE t DROP CONSTRAINT pk

-- lengths
CREATE TABLE t AS SELECT 'abc'::varchar(3) AS v, 'ab'::char(2) AS c
INSERT INTO t (v) VALUES ('abcd')
UPDATE t SET c = v
ALTER TABLE t ALTER v TYPE varchar(4)
INSERT INTO t (v) VALUES ('abcd')

-- grammar
CREATE TABLE t (a int PRIMARY KEY, b text, live bool DEFAULT true)
CREATE UNIQUE INDEX one_live ON t (b) WHERE live
INSERT INTO t SELECT 1, 'it''''s \'' - -' || - -1 ON CONFLICT DO NOTHING
INSERT INTO t VALUES (2, $$x'$$), (3, E'y\n') ORDER BY 1 LIMIT 1
INSERT INTO t VALUES (4, 'x''', true), (5, 'x''', false) ON CONFLICT (b) WHERE live DO UPDATE SET a = 20
INSERT INTO t VALUES (6, 'x''') ON CONFLICT (b) DO NOTHING
INSERT INTO t VALUES (1, 'z') ON CONFLICT (a) WHERE live DO NOTHING
INSERT INTO t VALUES (1, 'z') ON CONFLICT ON CONSTRAINT t_pkey DO UPDATE SET live = false
INSERT INTO t VALUES (1, 'z') ON CONFLICT ON CONSTRAINT missing DO NOTHING
MERGE INTO t USING silver.orders o JOIN silver.orders p ON p.id = o.customer_id ON t.a = o.id WHEN MATCHED THEN UPDATE SET live = p.id > 1 WHEN NOT MATCHED THEN INSERT VALUES (o.id, p.status || o.id)
UPDATE ONLY t SET (b, live) = ROW(a || 'é', DEFAULT) /* returning */ WHERE a IN (2, 3) -- from
UPDATE t SET (a, b) = (1, 2, 3)
DELETE FROM t WHERE
SET search_path = public, silver; INSERT INTO t SELECT id + 30, 'a''''b' || id FROM orders
DROP TABLE t; CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY, n int DEFAULT 3)
INSERT INTO t DEFAULT VALUES
INSERT INTO t VALUES (DEFAULT, 4), (DEFAULT, DEFAULT)
INSERT INTO t VALUES (9, 9)
INSERT INTO t OVERRIDING SYSTEM VALUE VALUES (9, 9)
INSERT INTO t OVERRIDING USER VALUE VALUES (9, 10)
INSERT INTO t (id, n) OVERRIDING USER VALUE SELECT 9, 11
INSERT INTO t SELECT 12, 12
INSERT INTO t (n) SELECT n FROM (VALUES (21, 2), (22, 0), (23, 1)) v (n, place) ORDER BY place RETURNING *
UPDATE t SET id = 1
UPDATE t SET id = DEFAULT WHERE n = 9
MERGE INTO t USING (SELECT 50 AS id) s ON s.id = t.id WHEN NOT MATCHED THEN INSERT OVERRIDING SYSTEM VALUE VALUES (id, 0)

-- returning
CREATE TABLE t (id serial PRIMARY KEY, name varchar(9) UNIQUE, n numeric(5, 1) DEFAULT 2, tags text[])
INSERT INTO t (name, n) VALUES ('a', 1.26), ('b', DEFAULT) RETURNING *
INSERT INTO t AS x (name, tags) SELECT 'c', '{p,q}' RETURNING x.id, id AS again, upper(name), n * 2, tags
INSERT INTO t (name) VALUES ('a'), ('d') ON CONFLICT DO NOTHING RETURNING name
INSERT INTO t (name) VALUES ('b'), ('e') ON CONFLICT (name) DO UPDATE SET n = t.n + 1 RETURNING public.t.name, n
INSERT INTO t (name) VALUES ('a') RETURNING id
UPDATE t SET n = n + 1 WHERE id < 3 RETURNING id, n, (SELECT sum(n) FROM t)
UPDATE t SET n = 0 WHERE false RETURNING *
UPDATE t SET name = o.status || o.id FROM silver.orders o WHERE o.id = t.id AND o.id < 3 RETURNING *
UPDATE t SET n = v.n FROM (VALUES (1, 7)) v (id, n), silver.orders WHERE v.id = t.id AND orders.id = 2 RETURNING t.n, v.n, customer_id
UPDATE t SET n = 1 RETURNING 1 / (id - 2)
UPDATE t SET n = 1 RETURNING count(*)
UPDATE t SET n = 1 RETURNING missing
DELETE FROM t USING silver.orders o WHERE o.customer_id = t.id AND t.id = 2 RETURNING t.*, o.customer_id
DELETE FROM t RETURNING name

-- changes in with
CREATE TABLE t AS SELECT id, status FROM silver.orders; CREATE TABLE u (LIKE t)
WITH gone AS (DELETE FROM t WHERE id = 1 RETURNING *) INSERT INTO u SELECT * FROM gone RETURNING id
WITH changed (k) AS (UPDATE t SET status = 'x' WHERE id = 2 RETURNING id) SELECT k, status FROM changed JOIN t ON id = k
WITH new AS (SELECT * FROM (VALUES (3, 'p'), (8, 'q')) v (id, status)), old AS (UPDATE t SET status = new.status FROM new WHERE new.id = t.id RETURNING t.id) INSERT INTO t SELECT * FROM new WHERE id NOT IN (SELECT id FROM old)
WITH a AS (DELETE FROM t WHERE id = 8 RETURNING id), b AS (DELETE FROM t WHERE id >= 4 AND EXISTS (TABLE a) RETURNING id) SELECT (SELECT count(*) FROM a) AS a, count(*) FROM b
WITH unread AS (INSERT INTO t VALUES (9, 'n')) SELECT count(*) FROM t
WITH k AS (SELECT gen_random_uuid()::text AS v), one AS (INSERT INTO u SELECT 0, v FROM k RETURNING status) SELECT status = v AS same FROM one, k
WITH gone AS (DELETE FROM t RETURNING id) SELECT 1 / (id - 2) FROM gone
CREATE TEMP TABLE w AS WITH s AS (SELECT 2 AS id), c AS (UPDATE t x SET status = 'y' FROM s WHERE s.id = x.id RETURNING x.*) SELECT * FROM c
CREATE TEMP TABLE e AS WITH c AS (DELETE FROM t RETURNING id) SELECT * FROM c WITH NO DATA
SELECT * FROM w UNION ALL SELECT * FROM u WHERE id > 0

-- addresses
CREATE TABLE t AS SELECT customer_id AS k FROM silver.orders; INSERT INTO t TABLE t
DELETE FROM t WHERE ctid NOT IN (SELECT min(ctid) FROM t GROUP BY k)
CREATE TEMP TABLE places AS SELECT k * 10 AS k, ctid::text AS place FROM t WHERE k > 1
UPDATE t SET k = places.k FROM places WHERE t.ctid = place::tid
CREATE TEMP TABLE typed (place tid); INSERT INTO typed SELECT ctid FROM t WHERE k = 1
DELETE FROM t USING typed WHERE t.ctid = place
SELECT *, ctid IS NULL AS missing FROM t

-- Each line must have PostgreSQL's result, completion tag or SQLSTATE. A blank line starts a scenario.

-- functions
CREATE SEQUENCE s
SELECT last_value, is_called FROM s
SELECT currval('s')
SELECT lastval()
SELECT nextval('s')
SELECT nextval('S'::regclass), 'x' AS x
SELECT currval('public.s'), lastval()
SELECT pg_catalog.nextval('s') FROM generate_series(1, 20000)
SELECT last_value, is_called FROM public.s
SELECT setval('s', 5)
SELECT currval('s')
SELECT setval('s', 9, false)
SELECT currval('s'), last_value, is_called FROM s
SELECT nextval('s')
SELECT count(*) FROM (SELECT setval('s', 30)) q
SELECT nextval('s')
WITH q AS (SELECT 1 AS a, setval('s', max(id) + 40) FROM silver.orders) SELECT a FROM q
SELECT nextval('s')
SELECT a FROM (SELECT 1 AS a, setval('s', 60) AS b) q WHERE a > 0
SELECT currval('s')
SELECT setval('s', n) FROM (SELECT n FROM generate_series(70, 79) n ORDER BY n DESC) q LIMIT 1
SELECT currval('s')
SELECT setval('s', 0)
SELECT nextval(NULL)
SELECT nextval('missing')
SELECT nextval(name) FROM (VALUES ('s'), (NULL), ('s')) v (name)
SELECT nextval(oid) FROM pg_class WHERE relname = 's'
SELECT n, n AS again, n::text AS shown, n::int % 100 AS small FROM (SELECT nextval('s') AS n) v
SELECT CASE WHEN n > 1 THEN nextval('s') END AS v FROM generate_series(1, 2) n
SELECT coalesce(nextval('s'), 0) AS v
SELECT coalesce(nextval('s'), nextval('s')) AS v
SELECT coalesce(nullif(n, 2), nextval('s')::int, 0) AS v FROM generate_series(1, 3) n
SELECT coalesce(nullif(nextval('s') % 2, 0), -1) AS v FROM generate_series(1, 4)
SELECT nextval('s') / 2 AS half
SELECT nextval('s') WHERE false
SELECT nextval('s') AS n FROM generate_series(1, 5) ORDER BY 1 DESC LIMIT 2
SELECT count(DISTINCT n), max(n) - min(n) AS span FROM (SELECT nextval('s') AS n FROM silver.orders) v
SELECT nextval('s') <> nextval('s') AS differ
BEGIN; SELECT nextval('s'); ROLLBACK
SELECT nextval('s')
BEGIN READ ONLY; SELECT nextval('s')
ROLLBACK
DISCARD SEQUENCES
SELECT currval('s')

-- options
CREATE SEQUENCE up MAXVALUE 7 START 3 AS smallint INCREMENT 2
SELECT nextval('up') FROM generate_series(1, 3)
SELECT nextval('up')
ALTER SEQUENCE up MAXVALUE 5
ALTER SEQUENCE up CYCLE
SELECT nextval('up') FROM generate_series(1, 11)
ALTER SEQUENCE up NO MAXVALUE RESTART WITH 32767 NO CYCLE
SELECT nextval('up')
ALTER SEQUENCE up AS integer
SELECT nextval('up')
BEGIN; ALTER SEQUENCE up RESTART
SELECT nextval('up')
ROLLBACK
SELECT nextval('up')
CREATE SEQUENCE down INCREMENT BY -3 MINVALUE -5
SELECT nextval('down') FROM generate_series(1, 2)
SELECT nextval('down')
CREATE SEQUENCE cached CACHE 10
SELECT nextval('cached')
SELECT nextval('cached')
SELECT last_value FROM cached
CREATE SEQUENCE edge START 9223372036854775807
SELECT nextval('edge')
SELECT nextval('edge')
CREATE SEQUENCE bad INCREMENT 0
CREATE SEQUENCE bad START 0
CREATE SEQUENCE bad MINVALUE 5 MAXVALUE 5
CREATE SEQUENCE bad AS smallint MAXVALUE 40000
CREATE SEQUENCE bad AS text
CREATE SEQUENCE bad CACHE 0
CREATE SEQUENCE bad CYCLE NO CYCLE
CREATE SEQUENCE IF NOT EXISTS up
ALTER TABLE down RENAME TO low; ALTER TABLE low OWNER TO CURRENT_USER
ALTER SEQUENCE low OWNER TO nobody
DROP SEQUENCE up, low
DROP SEQUENCE up
DROP SEQUENCE IF EXISTS up
ALTER SEQUENCE IF EXISTS up RESTART

-- defaults
CREATE SCHEMA app; CREATE SEQUENCE app.s START 10; SELECT nextval('app.s')
CREATE TABLE t (id int DEFAULT nextval('app.s'::regclass), code text DEFAULT 'A-' || nextval('app.s'), n int)
INSERT INTO t (n, code) VALUES (1, 'x'), (2, 'y')
INSERT INTO t (id, n) VALUES (0, 3)
ALTER SEQUENCE app.s RENAME TO renamed
INSERT INTO t VALUES (DEFAULT, 'z', 4), (7, 'z', 5), (DEFAULT, 'z', 6)
SET search_path = app, public
INSERT INTO t VALUES (nextval('renamed'), 'z', 7)
INSERT INTO t SELECT nextval('renamed'), 'z', 8
UPDATE t SET id = DEFAULT WHERE n = 1
RESET search_path
SELECT *, currval('app.renamed') FROM t
DROP SEQUENCE app.renamed
DROP SCHEMA app
DROP SCHEMA app CASCADE
INSERT INTO t (n) VALUES (9)
SELECT * FROM t
CREATE TABLE u (id int DEFAULT nextval('missing'))
CREATE SEQUENCE owned OWNED BY t.n; CREATE SEQUENCE freed OWNED BY t.id; ALTER SEQUENCE freed OWNED BY NONE
ALTER TABLE t RENAME n TO m
SELECT nextval('owned')
ALTER TABLE t DROP m
SELECT nextval('owned')
DROP TABLE t
SELECT nextval('freed')

-- serial
CREATE TABLE t (id serial PRIMARY KEY, n int); INSERT INTO t (n) VALUES (1), (2)
SELECT currval('t_id_seq'), pg_get_serial_sequence('t', 'id') LIKE '%.t_id_seq' AS is_named
INSERT INTO t (n) SELECT n FROM generate_series(3, 30000) n ORDER BY n DESC
SELECT count(*), min(id + n), max(id + n) FROM t WHERE n > 2
BEGIN; TRUNCATE t RESTART IDENTITY; INSERT INTO t (n) VALUES (1); ROLLBACK
TRUNCATE t; INSERT INTO t (n) VALUES (1)
ALTER TABLE t RENAME TO u; CREATE TABLE t (id smallserial); INSERT INTO t DEFAULT VALUES
SELECT nextval('t_id_seq') AS old, nextval('t_id_seq1') AS new
INSERT INTO u VALUES (50000, 2); SELECT setval(pg_get_serial_sequence('u', 'id'), max(id)) FROM u
SELECT setval(pg_get_serial_sequence('u', 'id'), (SELECT max(id) + 5 FROM u))
INSERT INTO u (n) VALUES (3) RETURNING id
CREATE TABLE copy (LIKE u INCLUDING DEFAULTS); INSERT INTO copy (n) VALUES (4)
SELECT * FROM u UNION ALL SELECT * FROM copy
DROP TABLE u
DROP TABLE u CASCADE
SELECT nextval('t_id_seq')
SELECT setval('t_id_seq1', 32767)
INSERT INTO t DEFAULT VALUES
BEGIN; CREATE TEMP TABLE own (id serial); SAVEPOINT a; INSERT INTO own DEFAULT VALUES; ROLLBACK TO a; COMMIT
INSERT INTO own DEFAULT VALUES
SELECT id, currval('own_id_seq') FROM own

-- identity
CREATE TABLE t (a int GENERATED ALWAYS AS IDENTITY (START WITH 5 INCREMENT BY 5), b int8 GENERATED BY DEFAULT AS IDENTITY, n int)
INSERT INTO t (n) VALUES (1), (2)
INSERT INTO t VALUES (1, 1, 3)
INSERT INTO t SELECT 1, 1, 3
INSERT INTO t VALUES (DEFAULT, 70, 3)
INSERT INTO t OVERRIDING SYSTEM VALUE VALUES (1, 1, 4)
INSERT INTO t (b) VALUES (NULL)
UPDATE t SET a = 2
UPDATE t SET a = DEFAULT, b = 80 WHERE n = 1
ALTER TABLE t ALTER a SET GENERATED BY DEFAULT SET INCREMENT BY 2 RESTART WITH 100
INSERT INTO t (a, n) VALUES (DEFAULT, 5), (6, 6), (DEFAULT, 7)
ALTER TABLE t ALTER a SET DEFAULT 1
ALTER TABLE t ALTER a TYPE text
DROP SEQUENCE t_a_seq
ALTER TABLE t ALTER b DROP IDENTITY
ALTER TABLE t ALTER b DROP IDENTITY
ALTER TABLE t ALTER b DROP IDENTITY IF EXISTS
ALTER TABLE t ALTER n ADD GENERATED ALWAYS AS IDENTITY
ALTER TABLE ONLY public.t ALTER COLUMN b ADD GENERATED ALWAYS AS IDENTITY (SEQUENCE NAME public.named START WITH 1 INCREMENT BY 1 NO MINVALUE NO MAXVALUE CACHE 1)
SELECT pg_catalog.setval('public.named', 200, true)
INSERT INTO t (n) VALUES (8)
SELECT * FROM t
ALTER TABLE t ADD c smallint GENERATED ALWAYS AS IDENTITY
SELECT c FROM t
CREATE TABLE u (LIKE t INCLUDING IDENTITY); INSERT INTO u (n) VALUES (1)
TRUNCATE t RESTART IDENTITY; INSERT INTO t (n) VALUES (1)
SELECT * FROM t UNION ALL SELECT * FROM u
CREATE TABLE bad (a text GENERATED ALWAYS AS IDENTITY)

-- each row reads its own value
CREATE SEQUENCE s; CREATE TABLE t (a int8, b int8)
SELECT nextval('s'), currval('s'), lastval() FROM generate_series(1, 3)
SELECT currval('s'), nextval('s') FROM silver.orders
SELECT CASE WHEN n % 2 = 0 THEN nextval('s') END AS a, currval('s') AS b FROM generate_series(1, 4) n
SELECT a, currval('s') FROM (SELECT nextval('s') AS a FROM unnest(ARRAY[1, 2, 3])) AS q
SELECT setval('s', n * 100), currval('s') FROM generate_series(1, 3) n
INSERT INTO t SELECT nextval('s'), currval('s') FROM silver.orders
INSERT INTO t VALUES (nextval('s'), currval('s')), (nextval('s'), lastval())
SELECT * FROM t
UPDATE t SET a = nextval('s'), b = currval('s')
SELECT count(DISTINCT a), bool_and(a = b) FROM t
CREATE TABLE node (id serial, root int8, n int); ALTER TABLE node ALTER root SET DEFAULT currval('node_id_seq')
INSERT INTO node (n) VALUES (1), (2)
INSERT INTO node (n) SELECT n FROM generate_series(3, 5) n
INSERT INTO node (root, n) VALUES (-currval('node_id_seq'), 6), (lastval(), 7)
SELECT * FROM node

-- Each line must have PostgreSQL's result on both listeners. A blank line starts a scenario.

-- blocks
CREATE TABLE t (id int PRIMARY KEY, note text NOT NULL DEFAULT 'none')
BEGIN
INSERT INTO t VALUES (1, 'a'), (2, 'b') RETURNING id, upper(note) AS loud
SAVEPOINT "First"
INSERT INTO t VALUES (2, 'again')
SELECT 1 AS refused
RELEASE SAVEPOINT "First"
ROLLBACK TO SAVEPOINT first
ROLLBACK TO SAVEPOINT "First"
UPDATE t SET note = note || '!' WHERE id > 1 RETURNING *
RELEASE "First"
COMMIT AND CHAIN
DELETE FROM t RETURNING id
ROLLBACK
SAVEPOINT outside
START TRANSACTION READ ONLY; SAVEPOINT s
DELETE FROM t WHERE false
ROLLBACK
BEGIN
DROP TABLE t
SELECT 1 / 0 AS n
SELECT 1 AS refused
ROLLBACK
BEGIN
UPDATE t SET id = 1 / (id - 1)
ROLLBACK
UPDATE t SET id = 0 WHERE false RETURNING id

-- definitions
CREATE SCHEMA shop
CREATE TABLE shop.item (id serial PRIMARY KEY, tags text ARRAY, price numeric(8, 2) CHECK (price > 0))
CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY, item int REFERENCES shop.item ON DELETE CASCADE)
INSERT INTO shop.item (tags, price) VALUES (ARRAY['a', 'b'], 1.5), (NULL, 2) RETURNING *
INSERT INTO shop.item (price) VALUES (0)
INSERT INTO t (item) SELECT id FROM shop.item ORDER BY id
INSERT INTO t (item) VALUES (9)
CREATE VIEW shop.dear AS SELECT id FROM shop.item WHERE price >= 2
SELECT * FROM shop.dear
DELETE FROM shop.item WHERE id = 1
ALTER TABLE t ADD seen boolean DEFAULT false
ALTER TABLE t RENAME seen TO known
CREATE UNIQUE INDEX one ON t (item)
INSERT INTO t (item) VALUES (2)
COMMENT ON TABLE t IS 'Orders'
SELECT obj_description('t'::regclass, 'pg_class') AS comment
MERGE INTO t USING shop.item i ON i.id = t.item WHEN MATCHED THEN UPDATE SET known = true
WITH gone AS (DELETE FROM t RETURNING item) SELECT count(*) AS n FROM gone
SELECT id INTO shop.copy FROM shop.item
TRUNCATE shop.copy
BEGIN; CREATE TABLE u AS SELECT 1 AS n; CREATE VIEW v AS SELECT n FROM u; SELECT * FROM v
ROLLBACK
SELECT * FROM v
DROP TABLE t
DROP SCHEMA shop CASCADE

-- temporary
CREATE TEMP TABLE t AS SELECT id FROM silver.orders
INSERT INTO t VALUES (7)
BEGIN; DELETE FROM t WHERE id < 3; CREATE TEMP TABLE brief ON COMMIT DROP AS SELECT 1 AS n; COMMIT
SELECT * FROM brief
BEGIN; DROP TABLE t; ROLLBACK
CREATE TEMP VIEW high AS SELECT max(id) AS id FROM t
SELECT * FROM high
DROP VIEW high
DISCARD TEMP

-- In ORDER BY, a bare name is an output and a name in an expression is an input.
SELECT -n AS n, count(*) FROM item GROUP BY 1 ORDER BY (-n) + 1
SELECT count(*) AS n FROM item GROUP BY n ORDER BY n + 0
SELECT id, -n AS n FROM item ORDER BY n, id
SELECT id, -n AS n FROM item ORDER BY n + 0, id
SELECT id AS n FROM item ORDER BY -n, n
SELECT id AS n, n AS id FROM item ORDER BY item.n DESC, 1 LIMIT 4
SELECT id, -n AS n FROM item ORDER BY rank() OVER (ORDER BY n), (n), id
SELECT id, -n AS n FROM item ORDER BY (n), id
SELECT upper(kind) AS label, sum(n) AS n FROM item GROUP BY label ORDER BY -sum(n), max(n), label
SELECT -n AS n, count(*) FROM item GROUP BY n ORDER BY n * 2
SELECT kind, count(*) AS n FROM item GROUP BY 1 ORDER BY sum(n) DESC, 1
SELECT kind, sum(n) FROM item GROUP BY kind ORDER BY sum, kind
SELECT kind, count(*) FROM item GROUP BY kind ORDER BY count DESC, kind
SELECT DISTINCT -n AS n FROM item ORDER BY -n
SELECT a.id AS id FROM item a JOIN item b ON a.id = 9 - b.id ORDER BY b.id
-- DISTINCT ON.
SELECT DISTINCT ON (upper(kind)) upper(kind), id AS first FROM item ORDER BY upper(kind), id
SELECT DISTINCT ON (kind) kind, ok, sum(id) AS total FROM item GROUP BY kind, ok HAVING count(*) > 0 ORDER BY kind, total DESC, ok
SELECT DISTINCT ON (i.ok) kind FROM item i GROUP BY ok, kind ORDER BY ok, max(id) DESC
SELECT DISTINCT ON (kind) id, sum(n) OVER (PARTITION BY kind) FROM item ORDER BY kind DESC, id LIMIT 3
SELECT DISTINCT ON (1) id % 3, n FROM item ORDER BY 1, 2
SELECT DISTINCT ON (third) id % 3 AS third, n FROM item ORDER BY third, id DESC
-- Output columns of one name.
SELECT id AS x, n AS x, kind AS X FROM item ORDER BY 2, 1
SELECT n AS id, item.id FROM item ORDER BY item.id
SELECT *, n + 1 AS n, upper(kind) AS kind FROM item
SELECT a.*, a.id, b.id, 1, 1 FROM item a JOIN item b ON a.id = b.n
SELECT * FROM (SELECT id AS x, n AS x FROM item) t
SELECT 1 AS x, 2 AS x UNION ALL SELECT 3 AS y, 4 AS y
SELECT sum(n) AS s, sum(id) AS s, count(*), count(*) FROM item
SELECT "Y" FROM (SELECT 1) AS v ("Y")
-- Whole rows.
SELECT a.kind, count(b.*), count(a.*), count(*) FROM item a LEFT JOIN item b ON a.n = b.id WHERE a.id > 1 GROUP BY 1 HAVING count(b.*) < 9
SELECT count(b.*), count(DISTINCT b.*) FROM item a LEFT JOIN (SELECT n FROM item) b ON a.id = 1
SELECT a.id, count(item.*) OVER (ORDER BY a.id) FROM item a FULL JOIN item ON a.n = item.id
SELECT id, (SELECT count(b.*) FROM item b WHERE b.n = a.id) FROM item a
SELECT id, (n, kind) IS NULL, (n + 1, ok) IS NOT NULL, NOT ROW(n) IS NULL, ROW(n, ok) = ROW(3, true), (n, ok) IS DISTINCT FROM (3, NULL) FROM item
SELECT n ISNULL, (n + 1) NOTNULL, 1 AS isnull FROM item
-- A call is named after its function.
SELECT t.count, max FROM (SELECT count(*), max(n) FROM item GROUP BY kind) t WHERE count > 1
-- A position in ORDER BY is not the literal of the same value, and counts the columns of a wildcard.
SELECT DISTINCT n, 1, kind FROM item ORDER BY 1 DESC, 3, 2
SELECT *, 1 FROM (SELECT id, price FROM item) t ORDER BY 2, 1
SELECT DISTINCT id AS n, n AS id FROM item ORDER BY id, n

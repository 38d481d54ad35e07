-- Projections above semi and anti joins whose inputs are swapped, because the subquery is smaller.
SELECT a.id, a.price, a.day FROM item a WHERE EXISTS (SELECT 1 FROM tagged t WHERE t.id > a.n)
SELECT a.id, a.price, a.day FROM item a WHERE NOT EXISTS (SELECT 1 FROM tagged t WHERE t.id > a.n)
SELECT count(*) FILTER (WHERE b.ok), min(a.price) FROM (SELECT DISTINCT ok, day FROM item) b RIGHT JOIN item a ON a.day = b.day WHERE EXISTS (SELECT 1 FROM tagged t WHERE t.id < a.id AND t.id <> 3) GROUP BY a.kind
SELECT a.id, b.id, b.n FROM item a FULL JOIN item b ON a.id = b.n WHERE EXISTS (SELECT 1 FROM tagged t WHERE t.id = a.id AND t.id < b.price)
-- OFFSET without LIMIT keeps its sort, although the outer query does not read the first key.
SELECT a.id, b.id FROM item a LEFT JOIN (SELECT price, id FROM item ORDER BY 1 DESC, 2 OFFSET 3) b ON a.id = b.id
SELECT sum(id), count(*) FROM (SELECT -price AS p, id FROM item ORDER BY 1, 2 OFFSET 3) b
SELECT id FROM item WHERE id IN (SELECT id FROM item ORDER BY price DESC, id OFFSET 3)
SELECT id FROM item ORDER BY price DESC, id OFFSET 3

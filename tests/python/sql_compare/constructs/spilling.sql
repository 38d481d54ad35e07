-- Joins without equal keys. The padding of `event` exceeds the smallest memory limit.
-- PostgreSQL refuses them as a FULL JOIN.
SELECT count(*), count(b.event_id), sum(length(a.padding)), sum(b.price) FROM event a
  LEFT JOIN (SELECT * FROM event WHERE event_id % 997 = $n) b
  ON a.event_id BETWEEN b.event_id - 2500 AND b.event_id - 2000;
SELECT a.kind, count(*), sum(length(a.padding)), sum(length(b.padding))
  FROM (SELECT * FROM event WHERE event_id % 6 = 0) a
  $join (SELECT * FROM event WHERE event_id % 6 = $n) b
  ON a.event_id BETWEEN b.event_id + 900 AND b.event_id + 905 GROUP BY 1;
SELECT count(*), sum(length(padding)) FROM event a
  WHERE EXISTS (SELECT 1 FROM sale s WHERE a.event_id < s.qty * 100 * $n);
SELECT count(*), sum(length(padding)) FROM event a
  WHERE NOT EXISTS (SELECT 1 FROM sale s WHERE a.event_id < s.qty * 100 * $n);

-- Hash joins.
SELECT count(*), sum(length(a.padding)), sum(length(b.padding)) FROM event a
  $join event b ON a.event_id = b.event_id * $n + 1;
SELECT count(*), sum(price) FROM event
  WHERE padding NOT IN (SELECT padding FROM event WHERE event_id % 7 <> $n);

-- Aggregates, set operations, sorts and windows.
SELECT count(*), max(n), sum(total)
  FROM (SELECT count(*) AS n, sum(price) AS total FROM event GROUP BY left(padding, 300 * $n)) g;
SELECT count(*) FROM (SELECT left(padding, 500) FROM event
  EXCEPT SELECT left(padding, 500) FROM event WHERE customer_id = $n) d;
SELECT sum(n * event_id), sum(length(part)) FROM (SELECT event_id, left(padding, 200 * $n) AS part,
  row_number() OVER (PARTITION BY kind ORDER BY price, event_id) AS n FROM event) w;

-- Pruning of files, row groups and pages, with deleted rows and the added column `weight`.
SELECT count(*), min(event_id), max(event_id), count(weight), max(weight), min(price) FROM event;
SELECT count(*), min(event_id), max(day), sum(price), sum(weight) FROM event WHERE $events;
SELECT kind, count(*), max(weight) FROM event WHERE $events $logic NOT ($events) GROUP BY ROLLUP (kind);
SELECT event_id, customer_id, kind, day, price, weight FROM event WHERE $events ORDER BY event_id $direction LIMIT $n;
SELECT event_id FROM event ORDER BY weight $direction, day $direction, event_id LIMIT $n OFFSET $event;
-- Deleted and replaced rows have a negative price.
SELECT count(*), min(price) >= 0 FROM (SELECT price FROM event WHERE $events LIMIT 200) e;
SELECT count(*), min(price) >= 0, max(length(padding)) >= 0, count(day), count(kind || customer_id || weight) >= 0
  FROM (SELECT * FROM event WHERE event_id > 0 LIMIT 200) e;
-- Joins and sorts of several batches.
SELECT name, count(*), sum(price) FROM (SELECT * FROM event WHERE $events) e $join customer USING (customer_id) GROUP BY 1;
SELECT sale_id, name, price FROM sale s JOIN event e ON event_id = sale_id * 500
  $join customer c ON c.customer_id = e.customer_id WHERE $events;
SELECT count(*) FROM event WHERE weight $in (SELECT qty FROM sale WHERE $bool);
SELECT name FROM customer c WHERE NOT EXISTS (SELECT 1 FROM event e WHERE e.customer_id = c.customer_id AND $events);
/* ordered */ SELECT event_id + 1 FROM (SELECT * FROM event ORDER BY price $direction, event_id) e WHERE event_id % 997 = 1;
-- A backfill rewrites the table but not its change table, whose first files lack `weight`.
SELECT count(*), count(weight), min(weight), sum(price) FROM event__changes WHERE _change = 'insert' AND ($events);
SELECT weight, count(*) FROM event__changes WHERE _change = 'insert' AND (weight IS NULL $logic $events) GROUP BY 1;
SELECT event_id FROM event__changes WHERE _change = 'insert' ORDER BY weight $direction, event_id LIMIT $n;
SELECT name, count(*) FROM (SELECT weight FROM event__changes WHERE _change = 'insert') e
  JOIN customer ON weight IS NOT DISTINCT FROM rating GROUP BY 1;
-- Lookups by key, the first rows of a sort, and the kernels for text and dates.
SELECT event_id, kind, price FROM event WHERE event_id = $event;
SELECT event_id, price, length(padding) FROM event WHERE event_id IN ($event, $event, 18, 101, 20000) $logic $events;
SELECT event_id, name FROM event $join customer USING (customer_id) WHERE event_id = $event OR event_id = 202;
/* ordered */ SELECT event_id, price FROM event WHERE kind = 'b' ORDER BY kind, weight $direction, price $direction, event_id LIMIT $n;
SELECT to_char(day, 'YYYY-MM'), date_trunc('week', day)::date, count(*) FROM event WHERE $events GROUP BY 1, 2;
SELECT count(*) FROM event WHERE event_id < 900 AND (padding LIKE '%ab%cd%' $logic padding NOT ILIKE '%xyz%');
-- Products of decimals on both sides of the 64-bit limit.
SELECT event_id, ((event_id + 9223372036854775800.)::numeric(20, 0) * (event_id - 5)::numeric(6, 0))::text FROM event WHERE event_id < 4 * $n;

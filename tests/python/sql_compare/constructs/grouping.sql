-- One integer key: in runs, on both sides of zero, and with a null.
SELECT count(*), sum(k * n), sum(total * (k % 7)), sum(n) FILTER (WHERE k IS NULL) FROM (
  SELECT nullif(i / 3 - 5000, $n) AS k, count(*) AS n, sum(i * 0.25) AS total
  FROM generate_series(1, 40000) t(i) GROUP BY 1) g;
SELECT shipped, count(qty), min(status), max(amount) FILTER (WHERE paid) FROM sale GROUP BY 1;
SELECT k, count(*) FROM sale, (VALUES (9223372036854775807), (-9223372036854775807), (-1), (0)) v(k) GROUP BY 1;
-- Later keys need too many pages, or the place of another page.
SELECT k, count(*), sum(i) FROM (
  SELECT i, nullif(i % 200, 9) * CASE WHEN i BETWEEN 20000 AND 30000 THEN 5000 ELSE 1 END AS k
  FROM generate_series(1, 45000) t(i)) s GROUP BY 1;
SELECT nullif(i % 5, 2) + i / 20000 * 33554432, count(*), sum(i) FROM generate_series(1, 45000) t(i) GROUP BY 1;

-- Short keys that differ only in where they are divided, and later ones that are long or numerous.
SELECT nullif(repeat('a', (i % 8)::int), 'aaa'), nullif(repeat('a', (i % 7)::int), 'a'), count(*), sum(i)
  FROM generate_series(1, 35000) t(i) GROUP BY 1, 2;
SELECT repeat('é', (i / 9000)::int) || (i % 3)::text, nullif(i % 4, 1), i % 5, count(*), sum(i)
  FROM generate_series(1, 45000) t(i) GROUP BY 1, 2, 3;
SELECT i % 3 - i / 30000, nullif(i % 4, 1), sum(i) FROM generate_series(1, 45000) t(i) GROUP BY 1, 2;
SELECT i % 11, i / 500 % 100, sum(i) FROM generate_series(1, 60000) t(i) GROUP BY 1, 2;

-- Unique keys pass the partial stage, and recur later.
SELECT n, odd, count(*), sum(total), min(low) FROM (
  SELECT count(nullif(i % 5, 0)) AS n, count(*) FILTER (WHERE i % 2 = 1) AS odd,
    sum(i) FILTER (WHERE i % 3 = 0) AS total, min(i::text) AS low
  FROM generate_series(1, 50000) t(i) GROUP BY i % 9001, i % 2) g GROUP BY 1, 2;
SELECT i % 3, count(DISTINCT i % 10007) FROM generate_series(1, 50000) t(i) GROUP BY 1;

-- Sums of decimals with other scales, with nulls, and on both sides of the 64-bit limit.
SELECT (1 - score)::text, (score + fee)::text, (fee - 0.125)::text, (score * (2 + fee))::text FROM visit;
SELECT region, sum(fee * (1 - score) * (1 + fee))::text FROM visit GROUP BY 1;
SELECT ((sale_id + 9223372036854775767.)::numeric(20, 0) - amount)::text,
  (amount - (sale_id + 9223372036854775800.)::numeric(20, 0))::text,
  ((qty * 0.1)::numeric(22, 20) + sale_id::numeric(5, 0))::text FROM sale;

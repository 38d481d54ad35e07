-- The first statement creates the objects. The others' parameters must have PostgreSQL's types.
CREATE SEQUENCE counter; CREATE TABLE t (small int2, n int PRIMARY KEY, big int8, price numeric(8, 2), x float8, r real, name text, code varchar(4), ok bool, day date, at timestamptz, clock time, span interval, raw bytea, id uuid, doc jsonb, list int[])
SELECT abs($1), sign($2), sqrt($3), exp($4), ln($5), cbrt($6), degrees($7), sin($8)
SELECT mod(n, $1), mod($2, big), $3 % 2, div($4, $5), gcd(n, $6) FROM t
SELECT width_bucket(price, $1, $2, $3) FROM t
SELECT width_bucket($1, $2, $3, $4), width_bucket(price, $5, $6, 4) FROM t
SELECT width_bucket(x, $1, $2, $3), width_bucket(n, $4, $5, 4) FROM t
SELECT make_date($1, $2, $3), make_time($4, $5, $6), make_interval(days => $7, secs => $8)
SELECT overlay(name PLACING $1 FROM $2 FOR $3), left(name, $4), lpad(name, $5, $6) FROM t
SELECT regexp_replace(name, $1, $2), strpos(name, $3), name LIKE $4, name ~ $5 FROM t
SELECT list[$1], list[$2:$3] FROM t
SELECT $1 = ANY (list), n = ANY ($2), n <> ALL ($3) FROM t
SELECT list @> $1, $2 <@ list, list && $3, $4 && list FROM t
SELECT list = $1 FROM t
SELECT array_append(list, $1), array_prepend($2, list), array_position(list, $3), array_remove(list, $4) FROM t
SELECT ARRAY[n, $1], coalesce($2, list) FROM t
SELECT doc -> $1, doc ->> $2, doc @> $3, doc ? $4, doc #>> $5 FROM t
SELECT $1 <@ doc, $2 @> doc, doc || $3, doc ?| $4 FROM t
SELECT doc = $1 FROM t
SELECT id = $1, id IN ($2, $3), id = ANY ($4) FROM t
SELECT n IN ($1, $2), price BETWEEN $3 AND $4, $5 BETWEEN day AND day FROM t
SELECT (n, day) > ($1, $2), (n, name) IN (($3, $4)) FROM t
SELECT n IS DISTINCT FROM $1, nullif(day, $2), greatest(at, $3), coalesce(x, $4) FROM t
SELECT CASE WHEN $1 THEN n ELSE $2 END, CASE day WHEN $3 THEN 1 END, NOT $4, $5 IS TRUE FROM t
SELECT n FROM t UNION SELECT $1
SELECT $1, $2 UNION ALL SELECT day, id FROM t
SELECT n FROM t EXCEPT SELECT $1
SELECT * FROM (VALUES (1, date '2026-01-01'), ($1, $2)) v
SELECT * FROM (VALUES ($1, $2), (1.5, true)) v
SELECT 1 FROM t a JOIN t b ON $1
UPDATE t SET at = at + $1, n = n + $2 WHERE at + $3 > now()
SELECT $1 IN (SELECT n FROM t), $2 > (SELECT max(day) FROM t)
SELECT at + $1, $2 + at, at - $3, day - $4, span + $5 FROM t
SELECT span * $1, $2 * span, span / $3 FROM t
SELECT clock + $1, clock > $2 FROM t
SELECT now() - $1 * interval '1 day', at AT TIME ZONE $2, date_trunc($3, at) FROM t
SELECT small + $1, n * $2, big - $3, price / $4, x * $5, r + $6 FROM t
SELECT n & $1, big | $2, big << $3, n ^ $4, price ^ $5 FROM t
SELECT power(price, $1), round(price, $2), log($3, price) FROM t
SELECT power(x, $1), power($2, price), $3 ^ price, $4 ^ n, power($5, 2), power(1.5, $6) FROM t
SELECT percentile_cont($1) WITHIN GROUP (ORDER BY x), count(*) FILTER (WHERE $2), string_agg(name, $3) FROM t
SELECT sum(n) OVER (ORDER BY n ROWS BETWEEN $1 PRECEDING AND $2 FOLLOWING) FROM t
SELECT sum(n) OVER (ORDER BY n ROWS BETWEEN CURRENT ROW AND $1 FOLLOWING) FROM t
SELECT lag(day, $1, $2) OVER (ORDER BY n), ntile($3) OVER (ORDER BY n) FROM t
SELECT * FROM generate_series(1, $1)
SELECT * FROM generate_series(1, 10, $1)
SELECT raw = $1, raw || $2, ok = $3, code = $4 FROM t
SELECT relname FROM pg_class WHERE oid = $1 AND relnamespace = ANY ($2)
SELECT 1 FROM pg_attribute a WHERE a.attrelid IN ($1, $2) AND attnum > $3
SELECT extract(year FROM day) = $1, date_part('year', day) = $2, length(name) > $3 FROM t
SELECT pg_get_indexdef($1), pg_get_constraintdef($2, $3), col_description($4, $5), obj_description($6, $7)
SELECT to_timestamp($1), to_timestamp($2, $3), to_date($4, $5), to_timestamp($6 / 1000)
SELECT setval('counter', $1, $2), current_setting($3, $4), set_config($5, $6, $7)
SELECT n FROM t ORDER BY n + $1 LIMIT $2 OFFSET $3
INSERT INTO t (small, n, big, price, x, r, name, ok, day, at, clock, span, raw, id, doc, list) VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16)
INSERT INTO t (n, at) VALUES ($1, to_timestamp($2)) ON CONFLICT (n) DO UPDATE SET price = t.price + $3 WHERE t.day < $4
INSERT INTO t (n) VALUES ($1) RETURNING n + $2
UPDATE t SET price = price * $1, list = array_append(list, $2), day = coalesce($3, day) WHERE id = $4
DELETE FROM t WHERE at < now() - $1::interval AND n = ANY ($2)
MERGE INTO t USING (SELECT 1 AS k) s ON n = k AND day > $1 WHEN MATCHED THEN UPDATE SET x = $2 WHEN NOT MATCHED THEN INSERT (n, day) VALUES (k, $3)

-- Windows.
SELECT sale_id, sum($int) OVER (w ORDER BY sale_id $frame), count(*) OVER w FROM sale WINDOW w AS (PARTITION BY status);
SELECT sale_id, rank() OVER b FROM sale WINDOW a AS (PARTITION BY paid), b AS (a ORDER BY qty);
SELECT sale_id, sum(qty) OVER (ORDER BY due $direction
  RANGE BETWEEN interval '40 days' PRECEDING AND interval '1 day' PRECEDING) FROM sale;
SELECT sale_id, $aggregate OVER (ORDER BY customer_id $direction RANGE BETWEEN 2 FOLLOWING AND 4 FOLLOWING) FROM sale;
SELECT sale_id, $aggregate OVER ($part $total $frame) FROM sale;
SELECT sale_id, stddev(qty) OVER w, bool_and(paid) OVER w, min(qty) OVER w FROM sale
  WINDOW w AS (ORDER BY sale_id ROWS 1 PRECEDING);
SELECT sale_id, $aggregate OVER ($part $total $frame EXCLUDE $excluded) FROM sale;
SELECT sale_id, sum(qty) OVER ($some GROUPS BETWEEN 1 PRECEDING AND 1 FOLLOWING EXCLUDE $excluded) FROM sale;
SELECT sale_id, lag(qty, $n, 0.25) OVER ($total), lead(qty, $n, sale_id) OVER ($part $total) FROM sale;
SELECT sale_id, rank() OVER (ORDER BY paid), count(*) OVER (ORDER BY sold_at::time), count(*) OVER (ORDER BY tags),
  sum(qty) OVER (ORDER BY sold_at - due::timestamptz) FROM sale;
-- Output names.
SELECT sale_id, -qty AS qty FROM sale ORDER BY abs(qty - $n), sale_id;
SELECT status, sum(amount) AS amount FROM sale GROUP BY status ORDER BY -sum(amount), status;
SELECT DISTINCT ON (status) status, paid, count(*) FROM sale GROUP BY 1, 2 ORDER BY status, count(*) DESC, paid;
SELECT $any AS x, $any AS x FROM sale;
-- Rows.
SELECT name, count(v.*) FROM customer c $join visit v ON v.customer_id = c.customer_id GROUP BY name;
SELECT sale_id, ($int, due) IS NULL, (qty, $date) IS NOT NULL FROM sale;
-- Literals.
SELECT max(CASE WHEN $bool THEN sale_id ELSE '9' END), min(coalesce(qty, '10')) FROM sale;
SELECT sale_id FROM sale WHERE paid = 'true' $logic paid <> 'f';
SELECT sale_id FROM sale WHERE $int * 0.1 $compare 0.3;
SELECT sale_id, round(amount / 3, 2), (amount * 0.175)::numeric(12, 2) FROM sale;
SELECT sum(amount / qty) FROM sale;
SELECT sale_id, amount::text, (amount * 0.19)::text, (qty * 1.5)::text FROM sale;
-- Functions.
SELECT sale_id, to_timestamp(due::text || ' 09:41:05', 'YYYY-MM-DD HH:MI:SS') FROM sale;
SELECT sale_id, replace($text, '', '-'), regexp_replace(status, '(o)', '<$ \1\&>') FROM sale;
SELECT sale_id, status || '%' LIKE '%n#%' ESCAPE '#', $text LIKE ANY (ARRAY[$like, $like]),
  status NOT ILIKE ALL (ARRAY['o%', $like]) FROM sale;
SELECT paid, mode() WITHIN GROUP (ORDER BY qty), mode() WITHIN GROUP (ORDER BY status DESC) FROM sale GROUP BY 1;
SELECT sale_id, width_bucket($num, 0, 300, $n) FROM sale;

-- Finds the agreement that continues each paid agreement, in any chain or account of the customer.
WITH paid AS (
  SELECT customer_id, chain_id, agreement_id, product, min(booked_on) AS booked_on, min(from_day) AS start_day,
         CASE WHEN count(until_day) = count(*) THEN max(until_day) END AS stop_day
  FROM gold.contract_spans
  WHERE (mrr_local IS DISTINCT FROM 0) AND (until_day IS NULL OR until_day > from_day)
  GROUP BY 1, 2, 3, 4
), chained AS (
  SELECT *, CASE WHEN lead(start_day) OVER chain <= stop_day THEN lead(booked_on) OVER chain END AS continued_on,
         coalesce(lag(stop_day) OVER chain >= start_day, false) AS continues
  FROM paid
  WINDOW chain AS (PARTITION BY customer_id, chain_id ORDER BY start_day, agreement_id)
)
SELECT a.agreement_id, a.customer_id, a.stop_day, coalesce(a.continued_on, min(b.booked_on)) AS renewed_on,
       CASE WHEN min(b.start_day) > a.stop_day THEN min(b.start_day) END AS bridged_until
FROM chained a
LEFT JOIN chained b
  ON b.customer_id = a.customer_id AND (b.product IS NOT DISTINCT FROM a.product) AND a.continued_on IS NULL AND NOT b.continues
     AND b.start_day > a.start_day AND (b.stop_day IS NULL OR b.stop_day > a.stop_day)
     AND abs(b.start_day - a.stop_day) <= ${grace_days}
GROUP BY a.agreement_id, a.customer_id, a.stop_day, a.continued_on

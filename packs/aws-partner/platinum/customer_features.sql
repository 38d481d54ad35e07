-- A row uses only its own and earlier months. See docs/marts/customers.md.
WITH renewals AS (
  SELECT customer_id, month, renewal_date FROM gold.contract_mart WHERE renewal_date IS NOT NULL
  QUALIFY row_number() OVER (PARTITION BY customer_id, month ORDER BY renewal_date) = 1
), months AS (
  SELECT m.*, r.renewal_date, datediff(month, DATE '1900-01-01', m.month) AS n,
         -- The months before the usage feed would count as 0, and show growth that did not happen.
         datediff(month, DATE '1900-01-01', (SELECT min(first_month) FROM gold.usage_coverage)) AS first_usage_n,
         least(dateadd(month, 1, m.month)::date - 1, current_date) AS reporting_day
  FROM gold.revenue_mart m
  LEFT JOIN renewals r ON r.customer_id = m.customer_id AND r.month = m.month
  WHERE m.customer_id IS NOT NULL
), compared AS (
  SELECT *, n - min(CASE WHEN is_active THEN n END) OVER (PARTITION BY customer_id ORDER BY n) AS tenure_months,
         sum(CASE WHEN unpriced = 0 THEN mrr_usd END) OVER (PARTITION BY customer_id ORDER BY n RANGE BETWEEN 3 PRECEDING AND 3 PRECEDING) AS earlier_mrr,
         sum(usage_usd) OVER (PARTITION BY customer_id ORDER BY n RANGE BETWEEN 3 PRECEDING AND 1 PRECEDING) AS recent_usage,
         sum(usage_usd) OVER (PARTITION BY customer_id ORDER BY n RANGE BETWEEN 6 PRECEDING AND 4 PRECEDING) AS earlier_usage,
         count(CASE WHEN usage_usd IS NULL THEN 1 END) OVER (PARTITION BY customer_id ORDER BY n RANGE BETWEEN 6 PRECEDING AND 1 PRECEDING) AS unconverted_months
  FROM months
)
SELECT customer_id, customer_name, month, reporting_day, is_active, tenure_months,
       CASE WHEN unpriced = 0 THEN mrr_usd END AS mrr_usd,
       CASE WHEN unpriced = 0 THEN mrr_usd::double / nullif(earlier_mrr, 0)::double - 1 END AS mrr_trend,
       known_usage_usd AS usage_usd,
       CASE WHEN n - 6 >= first_usage_n AND unconverted_months = 0
            THEN coalesce(recent_usage, 0)::double / nullif(earlier_usage, 0)::double - 1 END AS usage_trend,
       (renewal_date - reporting_day)::bigint AS days_to_renewal
FROM compared
WHERE tenure_months IS NOT NULL

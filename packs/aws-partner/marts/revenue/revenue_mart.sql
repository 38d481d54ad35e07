-- The MRR bridge by customer and month. See docs/marts/revenue.md.
-- Months are numbered from January 1900.
WITH contracts AS (
  SELECT customer_id, chain_id, datediff(month, DATE '1900-01-01', month) AS n, in_force, mrr_usd,
         CASE WHEN mrr_usd > 0 THEN revalued_usd END AS revalued_usd, usage_usd, billed_usd, unpriced
  FROM gold.contract_mart
), chains AS (
  SELECT *, CASE WHEN in_force AND max(mrr_usd) OVER chain > 0 THEN n END AS active_n
  FROM contracts
  WINDOW chain AS (PARTITION BY customer_id, chain_id ORDER BY n ROWS UNBOUNDED PRECEDING)
), customers AS (
  -- Windows share one sort, whereas GROUP BY would need memory for a group per customer and month.
  SELECT customer_id, n, sum(mrr_usd) OVER same_month AS mrr_usd, sum(revalued_usd) OVER same_month AS revalued_usd,
         sum(usage_usd) OVER same_month AS usage_usd, sum(billed_usd) OVER same_month AS billed_usd,
         sum(unpriced) OVER same_month AS unpriced,
         lead(n) OVER so_far AS next_n, max(active_n) OVER so_far AS last_active_n
  FROM chains
  WINDOW same_month AS (PARTITION BY customer_id ORDER BY n RANGE CURRENT ROW),
         so_far AS (PARTITION BY customer_id ORDER BY n ROWS UNBOUNDED PRECEDING)
), repeated AS (
  -- Twelve consecutive rows follow each active month, so lag() never carries MRR across a gap.
  SELECT *, unnest(range(n, least(next_n, greatest(n + 1, last_active_n + 13),
                                  greatest(n, datediff(month, DATE '1900-01-01', current_date)) + 1))) AS month_n
  FROM customers
  WHERE next_n IS DISTINCT FROM n
), months AS (
  SELECT customer_id, month_n, last_active_n,
         coalesce(CASE WHEN month_n = n THEN mrr_usd END, 0)::decimal(18, 2) AS mrr_usd,
         CASE WHEN month_n = n THEN revalued_usd END AS revalued_usd,
         CASE WHEN month_n = n THEN usage_usd END AS usage_usd,
         CASE WHEN month_n = n THEN billed_usd END AS billed_usd,
         CASE WHEN month_n = n THEN unpriced ELSE 0 END AS unpriced
  FROM repeated
), compared AS (
  SELECT customer_id, month_n, mrr_usd, usage_usd, billed_usd, unpriced,
         coalesce(lag(mrr_usd) OVER customer, 0) AS opening_usd,
         coalesce(lag(revalued_usd) OVER customer, 0) AS revalued_usd,
         coalesce(lag(mrr_usd, 12) OVER customer, 0) AS mrr_year_ago_usd,
         coalesce(last_active_n = month_n, false) AS is_active,
         coalesce(lag(last_active_n) OVER customer = month_n - 1, false) AS was_active,
         lag(last_active_n) OVER customer IS NULL AS is_first
  FROM months
  WINDOW customer AS (PARTITION BY customer_id ORDER BY month_n)
), changed AS (
  SELECT *, mrr_usd - revalued_usd AS change FROM compared
)
SELECT make_date((1900 + month_n / 12)::int, (month_n % 12 + 1)::int, 1) AS month, customer_id,
       opening_usd::decimal(18, 2) AS opening_usd,
       (CASE WHEN is_first THEN change ELSE 0 END)::decimal(18, 2) AS new_usd,
       (CASE WHEN was_active AND is_active AND change > 0 THEN change ELSE 0 END)::decimal(18, 2) AS expansion_usd,
       (CASE WHEN NOT was_active AND NOT is_first THEN change ELSE 0 END)::decimal(18, 2) AS reactivation_usd,
       (CASE WHEN was_active AND is_active AND change < 0 THEN change ELSE 0 END)::decimal(18, 2) AS contraction_usd,
       (CASE WHEN was_active AND NOT is_active THEN change ELSE 0 END)::decimal(18, 2) AS churn_usd,
       (revalued_usd - opening_usd)::decimal(18, 2) AS fx_usd,
       mrr_usd, (mrr_usd * 12)::decimal(18, 2) AS arr_usd,
       coalesce(usage_usd, 0)::decimal(18, 2) AS usage_usd,
       mrr_year_ago_usd::decimal(18, 2) AS mrr_year_ago_usd,
       was_active, is_active, unpriced, billed_usd::decimal(18, 2) AS billed_usd
FROM changed

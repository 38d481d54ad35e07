-- Usage from the usage feed or, before its first whole month and after it has stopped, from invoices.
WITH amounts AS (
  SELECT month, agreement_id, coalesce(currency, 'USD') AS currency, 'revenue' AS kind, usage_local::decimal(22, 6) AS amount
  FROM gold.contract_mart
  WHERE usage_local IS DISTINCT FROM 0
  UNION ALL
  SELECT month, agreement_id, currency, 'covered', (delivered - counted)::decimal(22, 6)
  FROM gold.usage_adjustments
  WHERE reason = 'committed' OR counted IS NULL
  UNION ALL
  SELECT usage_month, agreement_id, currency, 'invoiced', amount::decimal(22, 6) FROM gold.sales_invoices WHERE usage_month IS NOT NULL
  UNION ALL
  -- AWS issues the invoices of a month over several days. Until then, the previous invoice is the estimate.
  SELECT dateadd(month, 1, usage_month)::date, agreement_id, currency, 'awaited', amount::decimal(22, 6)
  FROM gold.sales_invoices
  WHERE datediff(month, usage_month, current_date) = 2 AND extract(day FROM current_date) <= 3 + ${invoice_lag_days}
), agreements AS (
  SELECT month, a.agreement_id, a.currency, count(amount) = count(*) AS is_known, bool_or(kind = 'invoiced' AND amount > 0) AS is_invoiced,
         sum(CASE WHEN kind = 'revenue' THEN amount ELSE 0 END) AS revenue,
         sum(CASE WHEN kind IN ('revenue', 'covered') THEN amount ELSE 0 END) AS used,
         coalesce(sum(amount) FILTER (WHERE kind = 'invoiced'), sum(amount) FILTER (WHERE kind = 'awaited')) - min(monthly_fee) AS invoiced,
         min(usage_allowance) > 0 AS is_committed, min(start_day) AS start_day, bool_or(mrr > 0) AS has_mrr
  FROM amounts a LEFT JOIN gold.billing_terms t ON t.agreement_id = a.agreement_id
  WHERE kind <> 'awaited' OR coalesce(stop_day > month, true)
  GROUP BY 1, 2, 3
), stopped AS (
  SELECT date_trunc('month', max(usage_time)::date + 1)::date AS since
  FROM silver.daily_usage
  HAVING current_date - max(usage_time)::date > ${invoice_lag_days}
), completed AS (
  SELECT *, CASE WHEN coalesce(month <= (SELECT min(first_month) FROM gold.usage_coverage), true) OR month >= (SELECT min(since) FROM stopped)
                 THEN greatest(invoiced - used, 0) ELSE 0 END AS undelivered
  FROM agreements
), months AS (
  SELECT month, customer_id, product, a.currency, min(customer_name) AS customer_name, bool_or(is_invoiced) AS is_invoiced,
         (CASE WHEN bool_and(is_known) THEN sum(used + undelivered) END)::decimal(18, 2) AS used,
         (CASE WHEN bool_and(is_known AND (is_invoiced OR undelivered = 0 OR is_committed) IS TRUE)
               THEN sum(revenue + CASE WHEN is_committed THEN 0 ELSE undelivered END) END)::decimal(18, 2) AS revenue,
         min(start_day) AS start_day, bool_or(has_mrr) IS TRUE AS has_mrr
  FROM completed a LEFT JOIN gold.contract_details d ON d.agreement_id = a.agreement_id
  WHERE is_service IS NOT TRUE AND (is_invoiced OR NOT is_known OR used + undelivered <> 0)
  GROUP BY 1, 2, 3, 4
), followed AS (
  -- An idle month, or one without overage, does not make the next one partial.
  SELECT *, lead(used) OVER series AS next_used, lead(revenue) OVER series AS next_revenue,
         datediff(month, month, lead(month) OVER series) = 1
           AND CASE WHEN start_day >= month THEN start_day > month AND coalesce(datediff(month, lag(month) OVER series, month) > 1, true)
                    ELSE lag(month) OVER series IS NULL AND NOT has_mrr END AS is_partial
  FROM months
  WINDOW series AS (PARTITION BY customer_id, product, currency ORDER BY month)
)
SELECT month, customer_id, product, currency, customer_name, is_invoiced, used, revenue,
       CASE WHEN is_partial AND next_used > used THEN next_used ELSE used END AS full_used,
       CASE WHEN is_partial AND next_revenue > revenue THEN next_revenue ELSE revenue END AS full_revenue
FROM followed

SELECT
  CAST(date_trunc('month', day) AS DATE) AS month,
  channel,
  count(*) FILTER (WHERE event = 'lead') AS leads,
  count(*) FILTER (WHERE is_mql) AS mqls,
  count(*) FILTER (WHERE is_sql) AS sqls,
  count(*) FILTER (WHERE event = 'customer') AS new_customers,
  CAST(coalesce(sum(amount_usd) FILTER (WHERE event = 'customer'), 0) AS DECIMAL(38, 2)) AS won_usd,
  CAST(coalesce(sum(amount_usd) FILTER (WHERE event = 'spend'), 0) AS DECIMAL(38, 2)) AS spend_usd,
  count(*) FILTER (WHERE event <> 'lead' AND amount_usd IS NULL) AS unpriced,
  count(*) FILTER (WHERE event = 'spend' AND amount_usd IS NULL) AS unpriced_spend
FROM gold.marketing_events
GROUP BY 1, 2

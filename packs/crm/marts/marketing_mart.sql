WITH months AS (
  SELECT
    month,
    channel,
    count(*) FILTER (WHERE event = 'lead') AS leads,
    count(*) FILTER (WHERE is_mql) AS mqls,
    count(*) FILTER (WHERE is_sql) AS sqls,
    count(*) FILTER (WHERE event = 'customer') AS new_customers,
    CAST(coalesce(sum(amount_usd) FILTER (WHERE event = 'customer'), 0) AS DECIMAL(38, 2)) AS won_usd,
    CAST(coalesce(sum(amount_usd) FILTER (WHERE event = 'spend'), 0) AS DECIMAL(38, 2)) AS spend_usd,
    max(unconverted_currency) FILTER (WHERE event = 'customer') AS won_currency,
    max(unconverted_currency) FILTER (WHERE event = 'spend') AS spend_currency,
    count(*) FILTER (WHERE event IN ('customer', 'spend') AND amount_usd IS NULL) AS unpriced,
    count(*) FILTER (WHERE event = 'spend' AND amount_usd IS NULL) AS unpriced_spend,
    count(*) FILTER (WHERE event = 'unassigned') AS unassigned_deals,
    count(*) FILTER (WHERE event = 'spend') AS spend_rows
  FROM gold.marketing_events
  GROUP BY 1, 2
)
SELECT
  month, channel, leads, mqls, sqls, new_customers,
  CASE WHEN won_currency IS NULL THEN won_usd END AS won_usd, CASE WHEN spend_currency IS NULL THEN spend_usd END AS spend_usd,
  unpriced, unpriced_spend, spend_rows, unassigned_deals,
  CASE WHEN sum(spend_rows) OVER (PARTITION BY month) = 0 THEN new_customers ELSE 0 END AS customers_without_spend,
  CASE WHEN sum(leads + new_customers + unassigned_deals) OVER (PARTITION BY channel) = 0 THEN spend_rows ELSE 0 END AS unmatched_spend,
  coalesce(spend_currency, won_currency) AS unconverted_currency
FROM months

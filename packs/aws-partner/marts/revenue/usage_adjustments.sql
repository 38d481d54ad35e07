-- The usage that is not the seller's usage revenue as delivered. See docs/marts/revenue.md.
WITH affected AS (
  -- Only these agreements need their usage by day.
  SELECT agreement_id, account_id, product, source
  FROM gold.contract_details
  WHERE source = 'resale'
     OR account_id IN (SELECT account_id FROM gold.contract_spans c JOIN gold.contract_details d ON d.agreement_id = c.agreement_id
                       WHERE usage_allowance > 0)
), records AS (
  SELECT coalesce(agreement_id, 'usage:' || end_user_account || '/' || coalesce(product_entity_id, '')) AS agreement_id,
         usage_time::date AS day, coalesce(currency, 'USD') AS currency, estimated_revenue, correlation_id, _key_scope AS key_scope
  FROM silver.daily_usage
  WHERE estimated_revenue <> 0 AND deleted_at IS NULL
), used AS (
  SELECT u.agreement_id, day, currency, account_id, product, source, sum(estimated_revenue)::decimal(22, 6) AS amount
  FROM affected a
  JOIN records u ON u.agreement_id = a.agreement_id
  WHERE day <= current_date
    AND NOT EXISTS (SELECT 1 FROM gold.usage_copies c WHERE c.correlation_id = u.correlation_id AND c.key_scope = u.key_scope)
  GROUP BY 1, 2, 3, 4, 5, 6
), covered AS (
  -- A principal agreement has no product, and covers the account's other agreements.
  SELECT u.agreement_id, day, u.currency, amount, c.agreement_id AS commitment, usage_allowance
  FROM gold.contract_spans c
  JOIN gold.contract_details d ON d.agreement_id = c.agreement_id
  JOIN used u ON u.account_id = d.account_id AND u.currency = c.currency
  WHERE usage_allowance > 0 AND day >= from_day AND coalesce(day < until_day, true) AND u.source <> 'resale'
    AND (u.agreement_id = c.agreement_id OR c.product IS NULL OR u.source = 'usage' AND u.product = c.product)
  QUALIFY row_number() OVER (PARTITION BY u.agreement_id, day, u.currency ORDER BY u.agreement_id <> c.agreement_id, c.agreement_id) = 1
), drawn AS (
  SELECT *, sum(amount) OVER (PARTITION BY commitment ORDER BY day, agreement_id ROWS UNBOUNDED PRECEDING) - usage_allowance AS excess
  FROM covered
), retail AS (
  SELECT u.agreement_id, date_trunc('month', day)::date AS month, u.currency, sum(amount) AS delivered
  FROM used u JOIN gold.feed_contracts c ON c.agreement_id = u.agreement_id
  WHERE u.source = 'resale'
  GROUP BY 1, 2, 3
), wholesale AS (
  SELECT agreement_id, date_trunc('month', period_start)::date AS month, currency, sum(amount) AS invoiced
  FROM gold.feed_sales
  WHERE is_usage AND line = 'invoiced'
  GROUP BY 1, 2, 3
), shares AS (
  -- No feed has the manufacturer's share, so the latest invoice supplies it. One above the retail price covers other charges too.
  SELECT r.*, CASE WHEN invoiced <= round(delivered, 2) AND delivered > 0 THEN invoiced::double / delivered::double END AS share,
         count(CASE WHEN invoiced <= round(delivered, 2) THEN 1 END) OVER (PARTITION BY r.agreement_id, r.currency ORDER BY r.month) AS nth_invoice
  FROM retail r LEFT JOIN wholesale w ON w.agreement_id = r.agreement_id AND w.month = r.month AND w.currency = r.currency
)
SELECT agreement_id, date_trunc('month', day)::date AS month, currency, 'committed' AS reason, sum(amount)::decimal(22, 6) AS delivered,
       sum(greatest(excess, 0) - greatest(excess - amount, 0))::decimal(22, 6) AS counted
FROM drawn
GROUP BY 1, 2, 3
UNION ALL
SELECT agreement_id, month, currency, 'resold', delivered::decimal(22, 6),
       (delivered::double * max(share) OVER (PARTITION BY agreement_id, currency, nth_invoice))::decimal(22, 6)
FROM shares

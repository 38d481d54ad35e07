-- The usage feed by month. Charges, credits, zeros and unknown amounts have separate rows, because contract_mart tests for each.
WITH records AS (
  -- AWS leaves the agreement of some usage blank.
  SELECT coalesce(agreement_id, 'usage:' || end_user_account || '/' || coalesce(product_entity_id, '')) AS agreement_id,
         date_trunc('month', usage_time)::date AS month, end_user_account, product_entity_id, currency,
         CASE WHEN estimated_revenue > 0 THEN 'charge' WHEN estimated_revenue < 0 THEN 'credit'
              WHEN estimated_revenue = 0 THEN 'zero' ELSE 'unknown' END AS kind,
         estimated_revenue, usage_time, deleted_at, correlation_id, _key_scope AS key_scope
  FROM silver.daily_usage
)
SELECT u.agreement_id, month, end_user_account, product_entity_id, currency, kind,
       count(*) FILTER (WHERE deleted_at IS NULL AND c.correlation_id IS NULL) AS records,
       sum(estimated_revenue) FILTER (WHERE deleted_at IS NULL AND c.correlation_id IS NULL) AS amount,
       min(usage_time) FILTER (WHERE deleted_at IS NULL) AS first_use, max(usage_time) FILTER (WHERE deleted_at IS NULL) AS last_use
FROM gold.usage_copies c
RIGHT JOIN records u ON u.correlation_id = c.correlation_id AND u.key_scope = c.key_scope
GROUP BY 1, 2, 3, 4, 5, 6

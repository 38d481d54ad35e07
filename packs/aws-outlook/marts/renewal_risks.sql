-- Agreements that end soon without an accepted renewal. See docs/marts/renewals.md.
WITH aged AS (
  SELECT customer_id, product, currency, full_used AS used, datediff(month, month, current_date) - 1 AS age
  FROM gold.monthly_usage
  WHERE used IS DISTINCT FROM 0
), trends AS (
  SELECT customer_id, product, currency,
         (CASE WHEN NOT bool_or(age = 0) THEN 0 ELSE sum(used) FILTER (WHERE age = 0) END * least(max(age), 5)
          / nullif(sum(used) FILTER (WHERE age BETWEEN 1 AND 5), 0) - 1)::decimal(18, 4) AS usage_change
  FROM aged
  GROUP BY 1, 2, 3
), owed AS (
  -- A credit memo has its own number, and offsets the oldest open invoices of its agreement.
  SELECT customer_id, invoice_id, days_overdue, usd_rate,
         least(awaiting_buyer, sum(awaiting_buyer) OVER (PARTITION BY agreement_id, currency
                                                         ORDER BY awaiting_buyer > 0, days_overdue DESC, invoice_id, product_id, account_id)) AS amount
  FROM gold.settlement_mart
  WHERE awaiting_buyer > 0 AND invoiced > 0 AND days_overdue > 0 OR awaiting_buyer < 0 AND refunded < 0
), debts AS (
  SELECT customer_id, count(DISTINCT invoice_id) AS overdue_invoices, max(days_overdue) AS days_overdue,
         (CASE WHEN count(usd_rate) = count(*) THEN sum(amount::decimal(18, 2) * usd_rate) END)::decimal(18, 2) AS overdue_usd
  FROM owed
  WHERE amount > 0
  GROUP BY 1
), examined AS (
  SELECT m.agreement_id, m.customer_id, m.customer_name, product_name AS product, reseller, m.currency, renewal_date,
         (contract_arr_usd + pending_arr_usd)::decimal(18, 2) AS renewal_arr_usd,
         (coalesce(unconverted_arr, 0) + coalesce(unconverted_pending_arr, 0))::decimal(18, 2) AS unconverted_arr,
         CASE end_reason WHEN 'acceptor_renew_opted_out' THEN 'buyer' WHEN 'proposer_renew_opted_out' THEN 'seller' END AS opted_out_by,
         renews, usage_change, coalesce(overdue_invoices, 0) AS overdue_invoices, days_overdue, overdue_usd
  FROM gold.contract_mart m
  LEFT JOIN gold.billing_terms b ON b.agreement_id = m.agreement_id
  LEFT JOIN trends t ON t.customer_id = m.customer_id AND (t.product IS NOT DISTINCT FROM product_name) AND t.currency = m.currency
  LEFT JOIN debts d ON d.customer_id = m.customer_id
  WHERE is_current AND renewal_date - current_date <= ${renewal_days}
)
SELECT *, nullif(concat_ws(', ', CASE WHEN opted_out_by IS NOT NULL THEN 'opted out' END,
                           CASE WHEN usage_change * -100 >= ${usage_drop_percent} THEN 'falling usage' END,
                           CASE WHEN overdue_invoices > 0 THEN 'overdue invoices' END), '') AS reasons
FROM examined

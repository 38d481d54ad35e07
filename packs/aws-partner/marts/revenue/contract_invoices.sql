-- An invoice counts once: from the seller feeds or else from the connector that read it last.
WITH invoices AS (
  SELECT agreement_id, invoice_id, day, currency, amount::decimal(22, 6) AS amount, NULL::bigint AS arrival FROM gold.feed_invoices
  UNION ALL
  SELECT agreement_id, invoice_id, issued_at::date, coalesce(currency, 'USD'),
         (CASE WHEN invoice_type = 'credit_memo' THEN -abs(amount) ELSE amount END)::decimal(22, 6), _commit_seq
  FROM silver.marketplace_invoice
)
SELECT agreement_id, invoice_id, day, currency, amount
FROM invoices
QUALIFY arrival IS NULL OR bool_and(arrival IS NOT NULL) OVER (PARTITION BY invoice_id)
  AND row_number() OVER (PARTITION BY invoice_id, agreement_id ORDER BY arrival DESC) = 1

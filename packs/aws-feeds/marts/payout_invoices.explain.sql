-- Lists the payout's lines for the invoice. The join adds the charges that they pay to the sources.
SELECT 'billing_event' AS _table, e._key_scope, e._source_key, e.action, e.transaction_type, e.amount, e.currency,
       $6::text AS account_id, $7::text AS payout_currency
FROM silver.billing_event e
LEFT JOIN silver.billing_event p
  ON p.billing_event_id = e.parent_billing_event_id AND e.action <> 'INVOICED' AND coalesce(p.recipient_account_id, $1) = $1
WHERE coalesce(e.recipient_account_id, $1) = $1 AND e.delete_date IS NULL
  AND (e.disbursement_billing_event_id IS NOT DISTINCT FROM $2) AND e.action = 'DISBURSED'
  AND coalesce(p.invoice_id, e.invoice_id, 'event:' || coalesce(p.billing_event_id, e.billing_event_id)) = $3
  AND coalesce(coalesce(p.agreement_id, e.agreement_id) = $4, true)
  AND coalesce(coalesce(p.product_id, e.product_id) = $5, true)

-- Lists the events of the invoice.
SELECT 'billing_event' AS _table, e._key_scope, e._source_key, e.action, e.transaction_type, e.amount, e.currency,
       $5::text AS account_id
FROM silver.billing_event e
LEFT JOIN silver.billing_event p
  ON p.billing_event_id = e.parent_billing_event_id AND e.action <> 'INVOICED' AND coalesce(p.recipient_account_id, $1) = $1
WHERE coalesce(e.recipient_account_id, $1) = $1 AND e.delete_date IS NULL
  AND coalesce(p.invoice_id, e.invoice_id, 'event:' || coalesce(p.billing_event_id, e.billing_event_id)) = $2
  AND coalesce(coalesce(p.agreement_id, e.agreement_id) = $3, true)
  AND coalesce(coalesce(p.product_id, e.product_id) = $4, true) AND coalesce(upper(e.currency), $6) = $6

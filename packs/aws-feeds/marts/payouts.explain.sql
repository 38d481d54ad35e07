-- Lists the payout, its failure and its lines. The join adds the charges that they pay to the sources.
SELECT 'billing_event' AS _table, e._key_scope, e._source_key, e.action, e.transaction_type, e.amount, e.currency,
       $3::text AS payout_currency
FROM silver.billing_event e
LEFT JOIN silver.billing_event p
  ON p.billing_event_id = e.parent_billing_event_id AND e.action <> 'INVOICED' AND coalesce(p.recipient_account_id, $1) = $1
WHERE coalesce(e.recipient_account_id, $1) = $1 AND e.delete_date IS NULL
  AND (e.billing_event_id = $2 OR e.parent_billing_event_id = $2 OR e.disbursement_billing_event_id = $2)

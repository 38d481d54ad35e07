-- Lists the event, without the others that supplied its parties.
SELECT 'billing_event' AS _table, e._key_scope, e._source_key, e.action, e.transaction_type, e.amount, e.currency
FROM silver.billing_event e
WHERE coalesce(e.recipient_account_id, $1) = $1 AND e.billing_event_id = $2

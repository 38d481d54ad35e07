-- Each billing event other than a payout, with the ID of the charge that it invoices, forgives, collects or pays.
SELECT e.seller, e.billing_event_id, e.action, e.transaction_type, e.amount, e.currency, e.balance_impacting, e.day,
       e.parent_id, e.payout_id, e.disbursement_amount, e.disbursement_currency,
       -- A line can name a collection, a write-off or another line, which names the charge.
       coalesce(own.charge_id, parent.charge_id, p.parent_id) AS charge_id
FROM gold.feed_events e
LEFT JOIN gold.feed_charge_links own ON own.seller = e.seller AND own.charge_id = e.billing_event_id
LEFT JOIN gold.feed_charge_links parent ON parent.seller = e.seller AND parent.charge_id = e.parent_id
LEFT JOIN gold.feed_events p ON p.seller = e.seller AND p.billing_event_id = e.parent_id
WHERE e.category NOT LIKE 'payout%'

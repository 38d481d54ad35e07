-- One row per invoiced event, and per later event whose parent is not in the feed, with the sale that it belongs to.
WITH children AS (
  SELECT seller, parent_id, min(currency) AS currency FROM gold.feed_events
  WHERE parent_id IN (SELECT billing_event_id FROM gold.feed_events WHERE currency IS NULL)
  GROUP BY 1, 2
)
-- A refund takes what it lacks from the sale that it names.
SELECT e.seller, e.billing_event_id AS charge_id, e.action = 'INVOICED' AS is_invoiced, e.category, e.invoice_id,
       e.buyer_invoice_id,
       coalesce(e.invoiced_at, CASE WHEN e.action = 'INVOICED' THEN e.day::timestamptz END) AS invoiced_at, e.due_date,
       coalesce(CASE WHEN e.action = 'INVOICED' THEN e.balance_impacting END, e.category <> 'aws_tax') AS in_balance,
       coalesce(e.currency, c.currency, p.currency) AS currency,
       coalesce(p.reference, p.buyer_invoice_id, e.reference, e.buyer_invoice_id, e.billing_event_id) AS sale,
       coalesce(p.invoice_id, e.invoice_id, e.billing_event_id) AS first_invoice,
       coalesce(e.agreement_id, p.agreement_id) AS agreement_id, coalesce(e.product_id, p.product_id) AS product_id,
       coalesce(e.offer_id, p.offer_id) AS offer_id, coalesce(e.end_user, p.end_user) AS end_user,
       coalesce(p.period_start, e.period_start) AS period_start, coalesce(p.period_end, e.period_end) AS period_end,
       CASE WHEN e.category IN ('invoiced', 'refunded') THEN nullif(e.from_account_id, e.seller) END AS payer,
       e.billing_address_id, e.charge_variant
FROM gold.feed_events e
LEFT JOIN gold.feed_events p ON p.seller = e.seller AND p.billing_event_id = e.parent_id AND p.category NOT LIKE 'payout%'
LEFT JOIN children c ON c.seller = e.seller AND c.parent_id = e.billing_event_id
WHERE e.category NOT LIKE 'payout%' AND (e.action = 'INVOICED' OR p.billing_event_id IS NULL)

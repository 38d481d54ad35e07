-- Each billing event other than a payout, with its charge. The charge's ID is stored in feed_entry_links, so that a
-- refresh can select entries by it.
WITH named AS (
  -- Some feeds reverse a failed payout with lines of the failure, so the lines of both are set aside.
  SELECT seller, billing_event_id AS payout_id, billing_event_id, category, day FROM gold.feed_events WHERE category LIKE 'payout%'
  UNION ALL
  SELECT seller, parent_id, billing_event_id, category, day FROM gold.feed_events WHERE category = 'payout_failure'
), payouts AS (
  SELECT seller, payout_id, bool_or(category = 'payout_failure') AS has_failed,
         min(CASE WHEN payout_id = billing_event_id THEN day END) AS day
  FROM named
  GROUP BY 1, 2
), invoices AS (
  SELECT DISTINCT seller, issued_invoice_id AS invoice_id FROM gold.feed_charges WHERE is_invoiced
)
SELECT e.seller, e.billing_event_id, e.charge_id, e.action, e.transaction_type,
       CASE WHEN action = 'DISBURSED' THEN coalesce(p.day, e.day) ELSE e.day END AS day,
       coalesce(e.currency, c.currency, 'USD') AS currency, coalesce(c.category, 'other') AS category,
       CASE WHEN action = 'FORGIVEN' AND c.category IN ('invoiced', 'refunded') THEN 'forgiven'
            WHEN action IN ('INVOICED', 'FORGIVEN') THEN coalesce(c.category, 'other')
            WHEN action = 'COLLECTED' THEN CASE WHEN c.in_balance THEN 'collected' ELSE 'collected_for_aws' END
            WHEN action = 'DISBURSED' THEN CASE WHEN p.has_failed THEN 'failed_payout' ELSE 'paid_out' END
            ELSE 'unknown_action' END AS line,
       CASE WHEN action = 'DISBURSED' THEN -amount ELSE amount END AS amount,
       action IN ('INVOICED', 'FORGIVEN') AND coalesce(e.balance_impacting, c.in_balance, true) AS is_payable,
       coalesce(c.is_invoiced OR e.parent_id IS NULL AND i.invoice_id IS NOT NULL, false) AS is_matched,
       CASE WHEN action = 'DISBURSED' THEN e.payout_id END AS payout_id,
       CASE WHEN action = 'DISBURSED' THEN -coalesce(disbursement_amount, amount) END AS payout_amount,
       CASE WHEN action = 'DISBURSED'
            THEN coalesce(CASE WHEN disbursement_amount IS NOT NULL THEN disbursement_currency END, e.currency, c.currency, 'USD')
       END AS payout_currency,
       c.* EXCEPT (seller, charge_id, currency, category, in_balance, is_invoiced)
FROM gold.feed_entry_links e
LEFT JOIN gold.feed_charges c ON c.seller = e.seller AND c.charge_id = e.charge_id
LEFT JOIN payouts p ON p.seller = e.seller AND p.payout_id = e.payout_id
LEFT JOIN invoices i ON i.seller = c.seller AND i.invoice_id = c.issued_invoice_id

-- Each transfer to the bank, compared with its lines. See docs/marts/settlement.md.
WITH lines AS (
  SELECT seller, payout_id, payout_currency AS currency, min(day) AS day, count(DISTINCT invoice_id) AS invoices,
         sum(payout_amount) AS total
  FROM gold.billing_ledger
  WHERE line = 'paid_out'
  GROUP BY 1, 2, 3
), failures AS (
  SELECT seller, parent_id, min(day) AS failed_on FROM gold.feed_events WHERE category = 'payout_failure' GROUP BY 1, 2
), stated AS (
  -- AWS's documents disagree on the sign of a payout.
  SELECT e.seller, billing_event_id AS payout_id, day, bank_trace_id, failed_on, abs(coalesce(disbursement_amount, amount)) AS amount,
         coalesce(CASE WHEN disbursement_amount IS NOT NULL THEN disbursement_currency END, currency, 'USD') AS currency
  FROM gold.feed_events e LEFT JOIN failures f ON f.seller = e.seller AND f.parent_id = e.billing_event_id
  WHERE category = 'payout'
), compared AS (
  SELECT coalesce(s.seller, l.seller) AS seller, coalesce(s.payout_id, l.payout_id) AS payout_id,
         coalesce(s.currency, l.currency) AS currency, coalesce(s.day, l.day) AS day, bank_trace_id,
         CASE WHEN s.payout_id IS NULL THEN 'missing' WHEN failed_on IS NULL THEN 'paid' ELSE 'failed' END AS status, failed_on,
         CASE WHEN total = -amount THEN total ELSE amount END AS amount, coalesce(invoices, 0) AS invoices, coalesce(total, 0) AS line_total
  FROM stated s FULL JOIN lines l ON l.seller = s.seller AND l.payout_id = s.payout_id AND l.currency = s.currency
)
SELECT p.*, CASE WHEN status = 'paid' THEN amount ELSE 0 END AS received,
       CASE WHEN status = 'paid' THEN amount ELSE 0 END - line_total AS difference,
       (CASE WHEN p.currency = 'USD' THEN 1 ELSE rate END)::decimal(18, 8) AS usd_rate
FROM compared p
LEFT JOIN system.rates r ON r.currency = p.currency AND p.day >= r.valid_from AND p.day < r.valid_to

-- Expected invoices, and the payouts of those and of the open ones. See docs/marts/forecast.md.
WITH collections AS (
  SELECT seller, invoice_id, max(day) AS collected_on FROM gold.billing_ledger WHERE line = 'collected' GROUP BY 1, 2
), invoices AS (
  -- A credit memo that offsets doubtful invoices is not deducted from the expected payouts.
  SELECT *, CASE WHEN awaiting_buyer > 0 THEN days_overdue > ${doubtful_days}
                 ELSE sum(CASE WHEN awaiting_buyer < 0 OR days_overdue > ${doubtful_days} THEN awaiting_buyer END)
                        OVER (PARTITION BY agreement_id, currency) >= 0 END AS is_doubtful
  FROM gold.settlement_mart
  WHERE outstanding <> 0
), items AS (
  SELECT unnest(ARRAY['billing', 'payout']) AS flow, basis, certainty, agreement_id, NULL AS invoice_id, customer_id, customer_name,
         product, currency, amount, day
  FROM gold.billing_schedule
  UNION ALL
  SELECT 'payout', unnest(ARRAY['open invoice', 'collected invoice']),
         unnest(ARRAY[CASE WHEN is_doubtful THEN 'doubtful' ELSE 'contracted' END, 'contracted']),
         agreement_id, s.invoice_id, customer_id, customer_name, product, currency,
         unnest(ARRAY[awaiting_buyer::decimal(18, 2), awaiting_payout::decimal(18, 2)]),
         unnest(ARRAY[coalesce(due_date, invoice_date), collected_on])
  FROM invoices s
  LEFT JOIN collections c ON c.seller = s.seller AND c.invoice_id = s.invoice_id
), delayed AS (
  -- With a join to the overall row, a trace would list every invoice.
  SELECT i.*, coalesce(terms_days, (SELECT max(terms_days) FROM gold.payment_delays WHERE is_overall), 0) AS terms_days,
         coalesce(delay_days, (SELECT max(delay_days) FROM gold.payment_delays WHERE is_overall), 0) AS delay_days,
         coalesce((SELECT max(transfer_days) FROM gold.payment_delays WHERE is_overall), 0) AS transfer_days,
         coalesce(payable_share, (SELECT max(payable_share) FROM gold.payment_delays WHERE is_overall)) AS payable_share
  FROM items i LEFT JOIN gold.payment_delays own ON own.customer_id = i.customer_id
  WHERE amount IS DISTINCT FROM 0
), dated AS (
  SELECT flow, basis, certainty, agreement_id, invoice_id, customer_id, customer_name, product, currency,
         CASE WHEN flow = 'billing' THEN day
              WHEN basis = 'collected invoice' THEN greatest(day + transfer_days, current_date)
              WHEN basis = 'open invoice' THEN greatest(day + delay_days, current_date + transfer_days)
              ELSE day + greatest(terms_days + delay_days, 0) END AS day,
         (CASE WHEN flow = 'payout' AND invoice_id IS NULL THEN amount * payable_share ELSE amount END)::decimal(18, 2) AS amount
  FROM delayed
  -- Only the feeds report fees and payouts.
  WHERE flow = 'billing' OR invoice_id IS NOT NULL OR payable_share IS NOT NULL
)
SELECT flow, day, basis, certainty, agreement_id, invoice_id, customer_id, product, d.currency, min(customer_name) AS customer_name,
       sum(amount)::decimal(18, 2) AS amount, sum(amount * rate::decimal(18, 8))::decimal(18, 2) AS amount_usd
FROM dated d
LEFT JOIN system.rates r ON r.currency = d.currency AND current_date >= r.valid_from AND current_date < r.valid_to
WHERE datediff(month, current_date, day) <= 12
GROUP BY 1, 2, 3, 4, 5, 6, 7, 8, 9

-- The invoices, credits, fees, payments and payouts of all channels, at the rates of their days. See docs/marts/journal.md.
WITH shares AS (
  -- A payment is divided among the contracts on its invoice.
  SELECT invoice_id, agreement_id, currency, bool_or(is_copy) AS is_copy, sum(amount + tax)::double AS part
  FROM gold.direct_invoices
  GROUP BY 1, 2, 3
), payments AS (
  SELECT payment_id, p.invoice_id, agreement_id, coalesce(s.currency, p.currency, 'USD') AS currency, paid_on, is_copy,
         CASE WHEN total < 0 THEN -abs(amount) ELSE amount END::double AS amount,
         abs(coalesce(fee, 0))::double AS fee, coalesce(so_far / nullif(total, 0), is_last::int, 1) AS upper_share,
         coalesce((so_far - part) / nullif(total, 0), 0) AS lower_share
  FROM gold.payment_records p
  LEFT JOIN (SELECT *, sum(part) OVER (PARTITION BY invoice_id) AS total, sum(part) OVER in_turn AS so_far, lead(part) OVER in_turn IS NULL AS is_last
             FROM shares WINDOW in_turn AS (PARTITION BY invoice_id ORDER BY agreement_id, currency)) AS s
    ON s.invoice_id = p.invoice_id AND coalesce(s.currency = p.currency, true)
       AND (NOT has_dollar_sign OR s.currency IN (${dollar_currencies}))
  WHERE is_valid
), events AS (
  SELECT entry_id, day, entry, account, counter_account, agreement_id, invoice_id, currency, amount, is_usage, has_period,
         service_start, service_end, bank_currency, bank_amount, 'aws' AS channel, 'billing_event' AS source_table, billing_event_id AS source_id
  FROM gold.feed_postings
  UNION ALL BY NAME
  -- No source reports the payment of these invoices.
  SELECT concat_ws(':', 'api', invoice_id, agreement_id, day::text, currency) AS entry_id, day, CASE WHEN amount < 0 THEN 'credit' ELSE 'invoice' END AS entry,
         'untracked_receivables' AS account, 'deferred_revenue' AS counter_account, agreement_id, invoice_id, currency, amount, channel,
         'marketplace_invoice' AS source_table, invoice_id AS source_id
  FROM gold.contract_invoices i
  WHERE NOT is_direct AND NOT EXISTS (SELECT 1 FROM gold.feed_postings f WHERE f.agreement_id = i.agreement_id AND f.day = i.day
                                      AND f.counter_account = 'deferred_revenue' AND coalesce(f.invoice_id = i.invoice_id, true))
  UNION ALL BY NAME
  SELECT unnest(ARRAY[entry, 'tax']) || ':direct:' || invoice_id || ':' || line AS entry_id, day, unnest(ARRAY[entry, 'tax']) AS entry,
         'receivables' AS account, unnest(ARRAY['deferred_revenue', 'tax_payable']) AS counter_account, agreement_id, invoice_id, currency,
         unnest(ARRAY[amount, tax])::decimal(22, 6) AS amount, service_end IS NOT NULL AS has_period, service_start, service_end, channel,
         'direct_invoice' AS source_table, invoice_id AS source_id
  FROM gold.direct_invoices
  WHERE NOT is_copy
  UNION ALL BY NAME
  SELECT concat_ws(':', entry, 'paid', payment_id, invoice_id, agreement_id, currency) AS entry_id, paid_on AS day, entry, 'bank' AS account,
         CASE WHEN entry = 'fee' THEN 'fees' WHEN agreement_id IS NULL THEN 'suspense' ELSE 'receivables' END AS counter_account,
         agreement_id, invoice_id, currency,
         ((whole * upper_share)::decimal(18, 2) - (whole * lower_share)::decimal(18, 2))::decimal(22, 6) AS amount, 'direct' AS channel,
         'direct_payment' AS source_table, payment_id AS source_id
  FROM (SELECT *, unnest(ARRAY['payment', 'fee']) AS entry, unnest(ARRAY[amount, -fee]) AS whole FROM payments WHERE is_copy IS NOT TRUE) AS parts
), assigned AS (
  SELECT e.* EXCEPT (channel), coalesce(s.contract_id, e.agreement_id) AS contract_id, coalesce(s.channel, e.channel) AS channel,
         coalesce(s.currency, e.currency) AS contract_currency
  FROM (SELECT agreement_id, contract_id, channel, currency FROM gold.contract_spans WHERE entry <> 'amendment') AS s
  RIGHT JOIN events e ON s.agreement_id = e.agreement_id
  WHERE amount <> 0 AND day <= current_date
)
SELECT entry_id, day, entry, account, counter_account, channel, contract_id, agreement_id, invoice_id, e.currency, amount,
       coalesce(bank_currency, e.currency) AS account_currency, coalesce(bank_amount, amount) AS account_amount,
       (coalesce(bank_amount, amount)::decimal(19, 6) * r.rate::decimal(18, 8))::decimal(18, 2) AS amount_usd, contract_currency,
       (CASE WHEN contract_currency = e.currency THEN amount::decimal(18, 2)
             ELSE (amount::double * r.rate::double / c.rate::double)::decimal(18, 2) END)::decimal(18, 2) AS contract_amount,
       coalesce(is_usage, false) AS is_usage, coalesce(has_period, false) AS has_period,
       CASE WHEN service_end > service_start THEN service_start END AS service_start,
       CASE WHEN service_end > service_start THEN service_end END AS service_end, source_table, source_id
FROM assigned e
LEFT JOIN system.rates r ON r.currency = coalesce(bank_currency, e.currency) AND day >= r.valid_from AND day < r.valid_to
LEFT JOIN system.rates c ON c.currency = contract_currency AND day >= c.valid_from AND day < c.valid_to

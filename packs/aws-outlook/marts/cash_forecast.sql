-- Expected invoices, and the payouts of those and of the open ones. See docs/marts/forecast.md.
WITH collections AS (
  SELECT seller, invoice_id, max(day) AS collected_on FROM gold.billing_ledger WHERE line = 'collected' GROUP BY 1, 2
), habits AS (
  SELECT *, CASE WHEN unpaid_since < current_date THEN current_date - unpaid_since END AS arrears_days,
         coalesce(current_date - unpaid_since > ${doubtful_days}
                  OR current_date - unpaid_since > ${first_payment_days} AND paid_invoices = 0 AND collection_days IS NULL, false) AS has_stopped
  FROM gold.payment_delays
), deciles AS (
  -- The usual delay of the middle customer in each tenth.
  SELECT array_agg(collection_days ORDER BY tenth) AS days
  FROM (SELECT collection_days, row_number() OVER (ORDER BY collection_days) - 1 AS place, count(*) OVER () AS customers
        FROM gold.payment_delays WHERE NOT is_overall AND collection_days IS NOT NULL) AS ranked
  JOIN generate_series(0, 9) AS tenths (tenth) ON place = (2 * tenth + 1) * customers / 20
), invoices AS (
  -- A credit memo that offsets doubtful invoices is not deducted from the expected payouts.
  SELECT s.*, CASE WHEN awaiting_buyer > 0 THEN has_stopped OR days_overdue > ${doubtful_days}
                   ELSE sum(CASE WHEN awaiting_buyer < 0 OR has_stopped OR days_overdue > ${doubtful_days} THEN awaiting_buyer END)
                          OVER (PARTITION BY agreement_id, currency) >= 0 END AS is_doubtful
  FROM gold.settlement_mart s LEFT JOIN habits h ON h.customer_id = s.customer_id
  WHERE outstanding <> 0
), items AS (
  SELECT unnest(ARRAY['billing', 'payout']) AS flow, basis, certainty, agreement_id, NULL AS invoice_id, customer_id, customer_name,
         product, currency, amount, day, payment_days
  FROM gold.billing_schedule
  UNION ALL
  SELECT 'payout', unnest(ARRAY['open invoice', 'collected invoice']),
         unnest(ARRAY[CASE WHEN is_doubtful THEN 'doubtful' ELSE 'contracted' END, 'contracted']),
         agreement_id, s.invoice_id, customer_id, customer_name, product, currency,
         unnest(ARRAY[awaiting_buyer::decimal(18, 2), awaiting_payout::decimal(18, 2)]),
         unnest(ARRAY[coalesce(due_date, invoice_date), collected_on]), NULL
  FROM invoices s
  LEFT JOIN collections c ON c.seller = s.seller AND c.invoice_id = s.invoice_id
), delayed AS (
  -- With a join to the overall row, a trace would list every invoice.
  SELECT i.*, has_stopped, CASE WHEN NOT has_stopped THEN arrears_days END AS arrears_days,
         flow = 'payout' AND basis <> 'collected invoice' AND has_stopped IS NOT TRUE AND certainty <> 'doubtful'
           AND collection_days IS NULL AND delay_days IS NULL AS is_unproven,
         (SELECT days FROM deciles) AS deciles, (current_date - unpaid_since + 1)::int AS least_days,
         coalesce(payment_days, terms_days, (SELECT max(terms_days) FROM gold.payment_delays WHERE is_overall), 0) AS terms_days,
         coalesce(collection_days, (SELECT max(collection_days) FROM gold.payment_delays WHERE is_overall)) AS collection_days,
         coalesce(delay_days, (SELECT max(delay_days) FROM gold.payment_delays WHERE is_overall)) AS delay_days,
         coalesce((SELECT max(transfer_days) FROM gold.payment_delays WHERE is_overall), 0) AS transfer_days,
         coalesce(payable_share, (SELECT max(payable_share) FROM gold.payment_delays WHERE is_overall)) AS payable_share,
         (SELECT max(payday) FROM gold.payment_delays WHERE is_overall) AS payday,
         (SELECT max(last_payout_on) FROM gold.payment_delays WHERE is_overall) AS last_payout_on
  FROM items i LEFT JOIN habits own ON own.customer_id = i.customer_id
  WHERE amount IS DISTINCT FROM 0
), usual AS (
  -- Older files have no collections. On average, those precede a monthly payout by half a month.
  SELECT *, coalesce(collection_days, delay_days - CASE WHEN payday IS NULL THEN 0 ELSE 15 END, 0) AS usual_days,
         -- The number of deciles that the customer has not yet exceeded.
         CASE WHEN NOT is_unproven OR deciles IS NULL THEN 0 WHEN least_days IS NULL THEN 10
              ELSE 11 - array_position(array_sort(array_append(deciles, least_days)), least_days)::bigint END AS possible
  FROM delayed
), parts AS (
  -- A customer without a history may pay like any other, so its payments are divided among their delays.
  SELECT *, greatest(possible, 1) AS parts, unnest(range(0, greatest(possible, 1))) AS part FROM usual
), collected AS (
  SELECT *, CASE WHEN basis = 'collected invoice' THEN day
                 WHEN basis = 'open invoice' THEN greatest(day + late_days, current_date)
                 ELSE day + greatest(terms_days + late_days, 0) END AS collected_on
  -- A customer that has exceeded its usual delay is expected to exceed it by as much again.
  FROM (SELECT *, CASE WHEN possible > 0 THEN deciles[10 - part] ELSE greatest(usual_days, 2 * arrears_days - usual_days) END AS late_days
        FROM parts) AS late
  -- Only the feeds report fees and payouts.
  WHERE flow = 'billing' OR invoice_id IS NOT NULL OR payable_share IS NOT NULL
), awaited AS (
  -- The feeds arrive late, so a payday that has just passed counts until they report its payout.
  SELECT *, dateadd(month, CASE WHEN extract(day FROM earliest) > payday THEN 1 ELSE 0 END, date_trunc('month', earliest))::date AS payout_month
  FROM (SELECT *, greatest(collected_on + 1, last_payout_on + 1, current_date - ${invoice_lag_days}) AS earliest FROM collected) AS payable
), dated AS (
  SELECT flow, basis, CASE WHEN flow = 'payout' AND invoice_id IS NULL AND has_stopped THEN 'doubtful' ELSE certainty END AS certainty,
         agreement_id, invoice_id, customer_id, customer_name, product, currency,
         CASE WHEN flow = 'billing' THEN day
              WHEN payday IS NULL THEN greatest(collected_on + transfer_days, current_date)
              ELSE greatest(least(payout_month + (payday - 1), last_day(payout_month)), current_date) END AS day,
         (CASE WHEN flow = 'payout' AND invoice_id IS NULL THEN amount * payable_share ELSE amount END)::decimal(18, 2) AS whole, part, parts
  FROM awaited
), divided AS (
  SELECT *, ((whole * (part + 1) / parts)::decimal(18, 2) - (whole * part / parts)::decimal(18, 2))::decimal(18, 2) AS amount FROM dated
)
SELECT flow, day, basis, certainty, agreement_id, invoice_id, customer_id, product, d.currency, min(customer_name) AS customer_name,
       sum(amount)::decimal(18, 2) AS amount, sum(amount * rate::decimal(18, 8))::decimal(18, 2) AS amount_usd
FROM divided d
LEFT JOIN system.rates r ON r.currency = d.currency AND current_date >= r.valid_from AND current_date < r.valid_to
WHERE datediff(month, current_date, day) <= 12
GROUP BY 1, 2, 3, 4, 5, 6, 7, 8, 9

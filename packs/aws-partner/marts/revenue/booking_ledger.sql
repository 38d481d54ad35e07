-- One row for each change in what a buyer has committed to pay. See docs/marts/bookings.md.
WITH signed AS (
  SELECT agreement_id, unnest(ARRAY[booked_on, reversed_on]) AS booked_on, unnest(ARRAY[entry, 'reversal']) AS entry,
         unnest(ARRAY[booked_local, reversed_local]) AS amount
  FROM gold.contract_spans
), invoiced AS (
  -- Other credit memos correct an invoice and leave the commitment in place.
  SELECT i.agreement_id, source, accepted_on, greatest(i.day, CASE WHEN source = 'api' THEN stop_day END) AS day, amount::decimal(18, 2) AS amount
  FROM gold.contract_invoices i
  JOIN gold.contract_details d ON d.agreement_id = i.agreement_id AND d.currency = i.currency
  WHERE amount < 0 AND status IN ('cancelled', 'terminated') AND i.day >= stop_day - 31
     OR source = 'resale' AND (amount < 0 OR agreed_end IS NULL)
), stacked AS (
  SELECT agreement_id, booked_on, entry, amount FROM signed WHERE booked_on IS NOT NULL
  UNION ALL
  -- A resale's value already includes these invoices, so they move from its acceptance to their own days.
  SELECT agreement_id, unnest(ARRAY[day, accepted_on]), unnest(ARRAY[CASE WHEN amount < 0 THEN 'refund' ELSE 'new' END, 'new']),
         unnest(ARRAY[amount, (CASE WHEN source = 'resale' THEN -amount ELSE 0 END)::decimal(18, 2)])
  FROM invoiced
), days AS (
  SELECT agreement_id, booked_on, entry, (CASE WHEN count(amount) = count(*) THEN sum(amount) END)::decimal(18, 2) AS amount
  FROM stacked
  GROUP BY 1, 2, 3
), balanced AS (
  SELECT *, sum(amount) OVER (PARTITION BY agreement_id ORDER BY entry = 'refund', booked_on, entry ROWS UNBOUNDED PRECEDING) AS balance
  FROM days
), entries AS (
  -- Refunds reverse no more than was booked.
  SELECT agreement_id, booked_on, entry,
         (CASE WHEN entry = 'refund' AND balance < 0 THEN least(amount - balance, 0) ELSE amount END)::decimal(18, 2) AS amount
  FROM balanced
)
SELECT e.agreement_id, booked_on, entry, customer_id, customer_name, product, reseller, aws_origin, d.currency,
       amount AS amount_local, (amount * rate::decimal(18, 8))::decimal(18, 2) AS amount_usd,
       CASE WHEN is_service THEN 'services' WHEN agreed_end IS NULL THEN 'no_term' ELSE 'recurring' END AS revenue_type
FROM entries e
JOIN gold.contract_details d ON d.agreement_id = e.agreement_id
-- One rate applies to all entries of an agreement, so that a reversal cancels its booking.
LEFT JOIN system.rates r ON r.currency = d.currency AND d.accepted_on >= r.valid_from AND d.accepted_on < r.valid_to
WHERE amount IS DISTINCT FROM 0

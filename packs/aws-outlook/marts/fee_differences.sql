-- The agreements whose fees differ from their rate, with what the remaining instalments would add.
-- Those whose tier lacks an exchange rate are listed without amounts, so that the totals are unknown until it is added.
WITH totals AS (
  SELECT agreement_id, currency, min(customer_id) AS customer_id, min(customer_name) AS customer_name, min(product) AS product,
         count(*) FILTER (WHERE difference <> 0) AS invoices, max(day) FILTER (WHERE difference <> 0) AS last_day,
         bool_or(fee_status = 'overcharged' AND difference > 0) AS is_certain,
         first_value(reason ORDER BY difference = 0, sales <= 0, day DESC, invoice_id) AS reason,
         first_value(expected_rate ORDER BY difference = 0, sales <= 0, day DESC, invoice_id) AS expected_rate,
         first_value(charged_rate ORDER BY difference = 0, sales <= 0, day DESC, invoice_id) AS charged_rate,
         -- AWS is expected to keep the rate of the latest sale.
         first_value(CASE WHEN sales > 0 AND difference <> 0 THEN charged_rate - expected_rate ELSE 0 END
                     ORDER BY sales <= 0, day DESC, invoice_id) AS excess_rate,
         sum(difference)::decimal(18, 2) AS so_far,
         CASE WHEN bool_and(difference IS NOT NULL AND (usd_rate IS NOT NULL OR difference = 0)) THEN sum(difference * usd_rate) END::decimal(18, 2) AS so_far_usd
  FROM gold.listing_fees
  WHERE fee_status <> 'not checked' OR reason = 'the total value lacks an exchange rate'
  GROUP BY 1, 2
  HAVING bool_or(fee_status NOT IN ('correct', 'corrected'))
), projected AS (
  SELECT t.*, uninvoiced,
         (CASE WHEN so_far IS NULL THEN NULL WHEN excess_rate = 0 THEN 0 ELSE uninvoiced * excess_rate::decimal(9, 5) END)::decimal(18, 2) AS remaining
  FROM totals t LEFT JOIN gold.agreement_offers a ON a.agreement_id = t.agreement_id AND a.currency = t.currency
)
SELECT agreement_id, p.currency, customer_id, customer_name, product,
       CASE WHEN so_far IS NULL THEN 'not checked' WHEN so_far < 0 THEN 'undercharged'
            WHEN is_certain THEN 'overcharged' ELSE 'probably overcharged' END AS fee_status,
       reason, expected_rate, charged_rate, invoices, last_day, so_far, so_far_usd, uninvoiced, remaining,
       (CASE WHEN remaining = 0 THEN 0 ELSE remaining * rate::decimal(18, 8) END)::decimal(18, 2) AS remaining_usd
FROM projected p
LEFT JOIN system.rates r ON r.currency = p.currency AND current_date >= r.valid_from AND current_date < r.valid_to

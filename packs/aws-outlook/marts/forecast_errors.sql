-- The last forecast of each earlier month, compared with the later months that have ended.
WITH builds AS (
  SELECT as_of_date AS made_on, flow, date_trunc('month', day)::date AS month, currency,
         sum(amount) FILTER (WHERE certainty = 'contracted') AS contracted, sum(amount) FILTER (WHERE certainty = 'estimated') AS estimated
  FROM gold.cash_forecast__days
  WHERE as_of_date < date_trunc('month', current_date)::date
  GROUP BY 1, 2, 3, 4
), kept AS (
  SELECT * FROM builds QUALIFY made_on = max(made_on) OVER (PARTITION BY date_trunc('month', made_on))
), expected AS (
  SELECT f.as_of_date AS made_on, chain_id, bool_or(basis IN ('renewal', 'monthly fee')) AS was_to_renew
  FROM gold.cash_forecast__days f JOIN gold.contract_details d ON d.agreement_id = f.agreement_id
  WHERE flow = 'billing' AND f.as_of_date < date_trunc('month', current_date)::date
  GROUP BY 1, 2
), actuals AS (
  SELECT flow, date_trunc('month', day)::date AS month, currency, agreement_id, sum(amount) AS actual
  FROM (SELECT 'billing' AS flow, day, agreement_id, currency, amount::decimal(22, 6) AS amount FROM gold.contract_invoices
        UNION ALL
        SELECT 'payout', day, agreement_id, currency, amount::decimal(22, 6) FROM gold.billing_ledger WHERE line = 'paid_out') AS flows
  GROUP BY 1, 2, 3, 4
), outcomes AS (
  -- An agreement that was accepted later is a new sale, unless it is an expected renewal or takes over expected billings.
  SELECT k.made_on, a.flow, month, a.currency, actual,
         CASE WHEN accepted_on > k.made_on AND NOT coalesce(was_to_renew, false) AND (e.chain_id IS NULL OR r.agreement_id IS NULL)
              THEN actual END AS new_sales
  FROM actuals a
  JOIN (SELECT DISTINCT made_on, flow FROM kept) k ON k.flow = a.flow
  LEFT JOIN gold.contract_details d ON d.agreement_id = a.agreement_id
  LEFT JOIN expected e ON e.made_on = k.made_on AND e.chain_id = d.chain_id
  LEFT JOIN (SELECT DISTINCT agreement_id FROM gold.contract_spans WHERE entry = 'replacement') r ON r.agreement_id = a.agreement_id
), compared AS (
  SELECT made_on, flow, month, currency, datediff(month, made_on, month) AS months_ahead,
         coalesce(sum(contracted), 0)::decimal(18, 2) AS contracted, coalesce(sum(estimated), 0)::decimal(18, 2) AS estimated,
         coalesce(sum(actual), 0)::decimal(18, 2) AS actual, coalesce(sum(new_sales), 0)::decimal(18, 2) AS new_sales
  FROM (SELECT * FROM kept UNION ALL BY NAME SELECT * FROM outcomes) AS amounts
  WHERE datediff(month, made_on, month) BETWEEN 1 AND 12 AND month < date_trunc('month', current_date)::date
    -- Without a source of invoices, the outcome is unknown.
    AND (SELECT count(*) FROM gold.contract_invoices) > 0
  GROUP BY 1, 2, 3, 4
)
SELECT made_on, flow, month AS target_month, c.currency, months_ahead, contracted, estimated, actual,
       (contracted + estimated - actual)::decimal(18, 2) AS error, rate::decimal(18, 8) AS usd_rate,
       new_sales, (contracted + estimated - actual + new_sales)::decimal(18, 2) AS known_error
FROM compared c
LEFT JOIN system.rates r ON r.currency = c.currency AND dateadd(month, 1, month)::date > r.valid_from AND dateadd(month, 1, month)::date <= r.valid_to

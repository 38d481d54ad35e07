-- One row per agreement and month. See docs/marts/revenue.md.
-- Months are numbered from January 1900. A month is reported on its last day, or today, so a period
-- covers the months from that of its start up to, but excluding, that of its end.
WITH rate_months AS (
  SELECT currency, rate,
         unnest(range(datediff(month, DATE '1900-01-01', valid_from),
                      CASE WHEN valid_to <= current_date THEN datediff(month, DATE '1900-01-01', valid_to)
                           ELSE datediff(month, DATE '1900-01-01', current_date) + 1 END)) AS n
  FROM system.rates
  WHERE valid_from <= current_date
), monthly_rates AS (
  SELECT currency, n, rate::decimal(18, 8) AS rate,
         (lead(rate) OVER (PARTITION BY currency ORDER BY n))::decimal(18, 8) AS next_rate
  FROM rate_months
), overrides AS (
  SELECT agreement_id, mrr::decimal(18, 2) AS mrr, datediff(month, DATE '1900-01-01', from_month) AS first_n,
         datediff(month, DATE '1900-01-01', lead(from_month) OVER (PARTITION BY agreement_id ORDER BY from_month, _commit_seq)) AS end_n
  FROM silver.mrr_override
), spans AS (
  SELECT agreement_id, currency, agreed_end, mrr_local, booked_local,
         datediff(month, DATE '1900-01-01', from_day) AS first_n,
         CASE WHEN until_day <= current_date THEN datediff(month, DATE '1900-01-01', until_day)
              ELSE datediff(month, DATE '1900-01-01', current_date) + 1 END AS end_n
  FROM gold.contract_spans
  WHERE from_day <= current_date
), span_months AS (
  -- A span that covers no reporting day still books its money.
  SELECT *, unnest(range(first_n, greatest(end_n, first_n + 1))) AS n FROM spans
), amounts AS (
  SELECT s.agreement_id, s.n, s.currency, s.n < s.end_n AS in_force,
         CASE WHEN s.n < s.end_n THEN s.agreed_end END AS agreed_end,
         CASE WHEN s.n < s.end_n THEN coalesce(o.mrr, s.mrr_local) END AS mrr,
         'booked' AS kind, (CASE WHEN s.n = s.first_n THEN s.booked_local ELSE 0 END)::decimal(22, 6) AS amount
  FROM overrides o
  RIGHT JOIN span_months s ON s.agreement_id = o.agreement_id AND s.n >= o.first_n AND (o.end_n IS NULL OR s.n < o.end_n)
  UNION ALL
  SELECT agreement_id, datediff(month, DATE '1900-01-01', usage_time::date) AS n, coalesce(currency, 'USD') AS currency,
         false AS in_force, NULL AS agreed_end, NULL AS mrr, 'usage' AS kind, estimated_revenue::decimal(22, 6) AS amount
  FROM silver.daily_usage
  WHERE deleted_at IS NULL AND usage_time::date <= current_date
  UNION ALL
  SELECT agreement_id, datediff(month, DATE '1900-01-01', issued_at::date) AS n, coalesce(currency, 'USD') AS currency,
         false AS in_force, NULL AS agreed_end, NULL AS mrr, 'billed' AS kind,
         (CASE WHEN invoice_type = 'credit_memo' THEN -abs(amount) ELSE amount END)::decimal(22, 6) AS amount
  FROM silver.marketplace_invoice
  WHERE issued_at::date <= current_date
  QUALIFY row_number() OVER (PARTITION BY agreement_id, invoice_id ORDER BY _commit_seq DESC) = 1
), months AS (
  -- At most one span of an agreement is in force in a month.
  SELECT a.agreement_id, a.n, bool_or(in_force) AS in_force, max(agreed_end) AS agreed_end, sum(mrr) AS mrr_local,
         sum(mrr * rate) AS mrr_usd, sum(mrr * next_rate) AS revalued_usd,
         sum(amount * rate) FILTER (WHERE kind = 'booked') AS booked_usd,
         sum(amount * rate) FILTER (WHERE kind = 'usage') AS usage_usd,
         sum(amount * rate) FILTER (WHERE kind = 'billed') AS billed_usd,
         bool_or(kind = 'booked' AND (amount IS NULL OR amount <> 0 AND rate IS NULL)) AS lacks_booking,
         bool_or(in_force AND (mrr IS NULL OR mrr <> 0 AND rate IS NULL)
                 OR kind <> 'booked' AND (amount IS NULL OR amount <> 0 AND rate IS NULL)) AS is_unpriced
  FROM monthly_rates r
  RIGHT JOIN amounts a ON a.currency = r.currency AND a.n = r.n
  GROUP BY a.agreement_id, a.n
)
SELECT make_date((1900 + n / 12)::int, (n % 12 + 1)::int, 1) AS month, m.agreement_id,
       customer_id, chain_id, product_id, offer_id, currency,
       (CASE WHEN in_force THEN mrr_local ELSE 0 END)::decimal(18, 2) AS mrr_local,
       (CASE WHEN NOT in_force OR mrr_local = 0 THEN 0 ELSE mrr_usd END)::decimal(18, 2) AS mrr_usd,
       (CASE WHEN NOT lacks_booking THEN coalesce(booked_usd, 0) END)::decimal(18, 2) AS booked_usd,
       coalesce(usage_usd, 0)::decimal(18, 6) AS usage_usd,
       CASE WHEN in_force THEN m.agreed_end ELSE a.agreed_end END AS agreed_end,
       pc_opportunity_id, partner_solution_id, aws_origin,
       billed_usd::decimal(18, 2) AS billed_usd, revalued_usd::decimal(18, 2) AS revalued_usd,
       in_force, is_unpriced::bigint AS unpriced
FROM gold.contract_details a
RIGHT JOIN months m ON m.agreement_id = a.agreement_id

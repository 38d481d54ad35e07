-- Recognized, deferred and unbilled revenue by contract and month. See docs/marts/recognition.md.
-- Months are numbered from January 1900. Each kind of revenue is first computed to date, so rounding never accumulates.
WITH terms AS (
  SELECT chain_id, agreement_id, bool_or(entry = 'replacement') AS is_replacement, bool_or(estimated_until IS NOT NULL) AS is_repriced,
         bool_and(yearly_local IS NOT NULL AND (priced_end IS NOT NULL OR coalesce(booked_local, 0) = 0)) AS has_schedule,
         coalesce(sum(booked_local - net_local), 0)::decimal(18, 2) AS taken_over, coalesce(sum(reversed_local), 0)::decimal(18, 2) AS reversed
  FROM gold.contract_spans
  GROUP BY 1, 2
), agreements AS (
  SELECT v.chain_id, v.agreement_id, start_at, is_replacement, taken_over, reversed, source = 'resale' AS is_resold,
         coalesce(status IN ('rolled_back', 'superseded'), false) AS is_void,
         has_schedule AND source <> 'invoice' AS has_schedule, CASE WHEN is_repriced THEN term_price - committed END AS overstated,
         concat_ws('/', customer_id, currency, CASE WHEN status IN ('rolled_back', 'superseded') THEN v.agreement_id WHEN is_service THEN 'services' END) AS track
  FROM gold.contract_versions v JOIN terms t ON t.chain_id = v.chain_id AND t.agreement_id = v.agreement_id
  WHERE is_first
), numbered AS (
  SELECT *, count(CASE WHEN NOT is_replacement THEN 1 END)
              OVER (PARTITION BY chain_id, track ORDER BY start_at, agreement_id ROWS UNBOUNDED PRECEDING) AS nth_contract
  FROM agreements
), contracts AS (
  -- A replacement delivers what the buyer prepaid under its predecessor, so the two are one contract.
  SELECT *, first_value(agreement_id) OVER (PARTITION BY chain_id, track, nth_contract ORDER BY start_at, agreement_id ROWS UNBOUNDED PRECEDING) AS contract_id
  FROM numbered
), credits AS (
  SELECT agreement_id, date_trunc('month', day)::date AS month, currency, sum(credited)::decimal(18, 2) AS credited, sum(refunded)::decimal(18, 2) AS refunded
  FROM (SELECT agreement_id, day, currency, amount::decimal(18, 2) AS credited, 0::decimal(18, 2) AS refunded FROM gold.contract_invoices WHERE amount < 0
        UNION ALL
        SELECT agreement_id, booked_on, currency, 0::decimal(18, 2), amount_local FROM gold.booking_ledger WHERE entry = 'refund') AS both_kinds
  GROUP BY 1, 2, 3
), reported AS (
  -- A charge in another currency is converted into that of its agreement.
  SELECT chain_id, m.agreement_id, coalesce(m.currency, 'USD') AS currency, datediff(month, DATE '1900-01-01', m.month) AS n,
         is_live, is_current, in_force, entered_local, credited, refunded, bookings_local, fee_local, backlog_local,
         coalesce(billings_local, (converted_billed_usd::double / usd_rate::double)::decimal(18, 2)) AS billings_local,
         coalesce(usage_local::decimal(18, 2), (converted_usage_usd::double / usd_rate::double)::decimal(18, 2)) AS used,
         booked_usd, billed_usd, backlog_usd, unpriced_usage, unpriced_billed,
         unconverted_booked <> 0 AS lacks_booked, unconverted_billed <> 0 AS lacks_billed, unconverted_backlog <> 0 AS lacks_backlog,
         -- Without both rates, such a charge is in none of the amounts in the agreement's currency.
         CASE WHEN billings_local IS NULL AND (unconverted_billed <> 0 OR usd_rate IS NULL AND converted_billed_usd <> 0)
                   OR usage_local IS NULL AND (unconverted_usage <> 0 OR usd_rate IS NULL AND converted_usage_usd <> 0)
              THEN coalesce(unconverted_currency, m.currency) END AS charge_currency
  FROM gold.contract_mart m
  LEFT JOIN credits c ON c.agreement_id = m.agreement_id AND c.month = m.month AND c.currency = m.currency
  LEFT JOIN gold.reporting_months r ON r.month = m.month AND r.currency = coalesce(m.currency, 'USD')
), followed AS (
  SELECT *, is_live AND NOT is_current AND (lead(n) OVER (PARTITION BY chain_id, agreement_id ORDER BY n) IS DISTINCT FROM n + 1) AS stops_next
  FROM reported
), months AS (
  -- contract_mart may lack the month in which an agreement stops, which has the rest of its revenue.
  SELECT chain_id, agreement_id, currency, n + added AS n, added = 0 AND is_live AS is_live, added = 0 AND in_force AS in_force,
         CASE WHEN added = 0 THEN entered_local END AS entered, CASE WHEN added = 0 THEN billings_local END AS billed,
         coalesce(credited * (1 - added), 0)::decimal(18, 2) AS credited, coalesce(refunded * (1 - added), 0)::decimal(18, 2) AS refunded,
         coalesce(bookings_local * (1 - added), 0)::decimal(18, 2) AS booked, coalesce(fee_local * (1 - added), 0)::decimal(18, 2) AS fees,
         coalesce(used * (1 - added), 0)::decimal(18, 2) AS used, coalesce(backlog_local * (1 - added), 0)::decimal(18, 2) AS backlog,
         CASE WHEN added = 0 THEN booked_usd END AS booked_usd, CASE WHEN added = 0 THEN billed_usd END AS billed_usd,
         CASE WHEN added = 0 THEN backlog_usd END AS backlog_usd, added = 0 AND unpriced_usage + unpriced_billed > 0 AS lacks_charges,
         added = 0 AND lacks_booked AS lacks_booked, added = 0 AND lacks_billed AS lacks_billed, added = 0 AND lacks_backlog AS lacks_backlog,
         CASE WHEN added = 0 THEN charge_currency END AS charge_currency
  FROM (SELECT *, unnest(range(0, 1 + stops_next::bigint)) AS added FROM followed) AS repeated
), totals AS (
  SELECT *, count(entered) OVER so_far > 0 AND NOT is_live AS has_stopped, count(billed) OVER so_far AS nth_invoice,
         coalesce(sum(entered) OVER so_far, 0) AS all_entered, sum(booked) OVER so_far AS all_booked,
         coalesce(sum(billed) OVER so_far, 0) AS all_billed, sum(credited - refunded) OVER so_far AS all_credited,
         sum(refunded) OVER so_far AS all_refunded, sum(fees + used) OVER so_far - used AS all_billable
  FROM months
  WINDOW so_far AS (PARTITION BY chain_id, agreement_id ORDER BY n ROWS UNBOUNDED PRECEDING)
), valued AS (
  SELECT t.*, is_void, coalesce(contract_id, t.agreement_id) AS contract_id, coalesce(has_schedule, true) AS has_schedule,
         -- The instalments that a replacement takes over move on its first day. The spans of a resale are net of refunds.
         (CASE WHEN has_schedule THEN all_entered + CASE WHEN in_force OR has_stopped THEN taken_over ELSE 0 END
                                      + CASE WHEN has_stopped THEN reversed ELSE 0 END + CASE WHEN is_resold THEN 0 ELSE all_refunded END
               ELSE 0 END)::decimal(18, 2) AS owed,
         -- Backlog has the price of the current units, although those that were added later cost less.
         (CASE WHEN has_schedule IS NOT TRUE THEN 0
               WHEN in_force AND overstated > 0 AND all_entered > 0
               THEN (backlog::double * all_entered::double / (all_entered + overstated)::double)::decimal(18, 2)
               ELSE backlog END)::decimal(18, 2) AS unearned,
         -- Usage is invoiced after its month, so it is compared with the invoices only when one arrives.
         (CASE WHEN nth_invoice = 0 THEN 0
               ELSE first_value(all_billable) OVER (PARTITION BY t.chain_id, t.agreement_id, nth_invoice ORDER BY n ROWS UNBOUNDED PRECEDING) END
         )::decimal(18, 2) AS billable
  FROM totals t LEFT JOIN contracts c ON c.chain_id = t.chain_id AND c.agreement_id = t.agreement_id
), earned AS (
  -- Invoices beyond everything else are revenue. Credits that were not invoiced again count once nothing is left to deliver.
  SELECT *, (CASE WHEN is_void THEN 0 ELSE owed - unearned END)::decimal(18, 2) AS all_committed,
         greatest(all_billed - billable - CASE WHEN has_schedule THEN greatest(owed, all_booked) ELSE 0 END,
                  CASE WHEN unearned = 0 THEN least(all_credited, 0) ELSE 0 END)::decimal(18, 2) AS all_as_invoiced
  FROM valued
), changes AS (
  SELECT *, all_committed - coalesce(lag(all_committed) OVER agreement, 0) AS committed,
         all_as_invoiced - coalesce(lag(all_as_invoiced) OVER agreement, 0) AS as_invoiced
  FROM earned
  WINDOW agreement AS (PARTITION BY chain_id, agreement_id ORDER BY n)
), sums AS (
  SELECT chain_id, contract_id, currency, n, sum(booked) AS booked, coalesce(sum(billed), 0) AS billed, sum(backlog) AS backlog,
         sum(committed) AS committed, sum(fees) AS fees, sum(used) AS used, sum(as_invoiced) AS as_invoiced,
         sum(booked_usd) AS booked_usd, sum(billed_usd) AS billed_usd, sum(backlog_usd) AS backlog_usd,
         bool_or(lacks_booked) AS lacks_booked, bool_or(lacks_billed) AS lacks_billed, bool_or(lacks_backlog) AS lacks_backlog,
         max(charge_currency) AS charge_currency,
         count(CASE WHEN lacks_charges OR NOT has_schedule AND (is_live OR billed IS NOT NULL) THEN 1 END) AS unpriced
  FROM changes
  GROUP BY 1, 2, 3, 4
), balances AS (
  SELECT *, lead(n) OVER so_far AS next_n, max(charge_currency) OVER so_far AS unconverted_currency,
         CASE WHEN (SELECT bool_or(has_invoices) FROM gold.reporting_months)
              THEN sum(billed - committed - fees - used - as_invoiced) OVER so_far END::decimal(18, 2) AS balance
  FROM sums
  WINDOW so_far AS (PARTITION BY chain_id, contract_id ORDER BY n ROWS UNBOUNDED PRECEDING)
), carried AS (
  -- A balance has a row in every month until it is settled.
  SELECT chain_id, contract_id, currency, balance, make_date((1900 + (n + later) / 12)::int, ((n + later) % 12 + 1)::int, 1) AS month,
         (CASE WHEN later = 0 THEN booked ELSE 0 END)::decimal(18, 2) AS booked, (CASE WHEN later = 0 THEN billed ELSE 0 END)::decimal(18, 2) AS billed,
         (CASE WHEN later = 0 THEN backlog ELSE 0 END)::decimal(18, 2) AS backlog, (CASE WHEN later = 0 THEN committed ELSE 0 END)::decimal(18, 2) AS committed,
         (CASE WHEN later = 0 THEN fees ELSE 0 END)::decimal(18, 2) AS fees, (CASE WHEN later = 0 THEN used ELSE 0 END)::decimal(18, 2) AS used,
         (CASE WHEN later = 0 THEN as_invoiced ELSE 0 END)::decimal(18, 2) AS as_invoiced, CASE WHEN later = 0 THEN unpriced ELSE 0 END AS unpriced,
         (CASE WHEN later > 0 THEN 0 WHEN lacks_booked IS NOT TRUE THEN coalesce(booked_usd, 0) END)::decimal(18, 2) AS booked_usd,
         (CASE WHEN later > 0 THEN 0 WHEN lacks_billed IS NOT TRUE THEN coalesce(billed_usd, 0) END)::decimal(18, 2) AS billed_usd,
         (CASE WHEN later > 0 THEN 0 WHEN lacks_backlog IS NOT TRUE THEN coalesce(backlog_usd, 0) END)::decimal(18, 2) AS backlog_usd,
         later > 0 OR charge_currency IS NULL AS has_all_charges, unconverted_currency
  FROM (SELECT *, unnest(range(0, CASE WHEN balance <> 0 OR unconverted_currency IS NOT NULL THEN greatest(coalesce(next_n, last_n + 1) - n, 1) ELSE 1 END)) AS later
        FROM (SELECT *, (SELECT datediff(month, DATE '1900-01-01', max(month)) FROM gold.reporting_months) AS last_n FROM balances) AS bounded) AS repeated
), converted AS (
  SELECT c.*, usd_rate, (backlog - coalesce(lag(backlog) OVER contract, 0) - booked + committed)::decimal(18, 2) AS adjustment,
         (CASE WHEN unconverted_currency IS NOT NULL THEN NULL WHEN balance = 0 THEN 0 ELSE balance * usd_rate END)::decimal(18, 2) AS balance_usd,
         (CASE WHEN committed = 0 THEN 0 ELSE committed * usd_rate END)::decimal(18, 2) AS committed_usd,
         (CASE WHEN fees = 0 THEN 0 ELSE fees * usd_rate END)::decimal(18, 2) AS fees_usd,
         (CASE WHEN NOT has_all_charges THEN NULL WHEN used = 0 THEN 0 ELSE used * usd_rate END)::decimal(18, 2) AS used_usd,
         (CASE WHEN NOT has_all_charges THEN NULL WHEN as_invoiced = 0 THEN 0 ELSE as_invoiced * usd_rate END)::decimal(18, 2) AS as_invoiced_usd
  FROM carried c LEFT JOIN gold.reporting_months r ON r.month = c.month AND r.currency = c.currency
  WINDOW contract AS (PARTITION BY chain_id, contract_id ORDER BY c.month)
), figures AS (
  SELECT *, (committed + fees + used + as_invoiced)::decimal(18, 2) AS recognized,
         (committed_usd + fees_usd + used_usd + as_invoiced_usd)::decimal(18, 2) AS recognized_usd,
         (CASE WHEN adjustment = 0 THEN 0 ELSE adjustment * usd_rate END)::decimal(18, 2) AS adjustment_usd,
         CASE WHEN lag(month) OVER contract IS NULL THEN 0 ELSE lag(backlog_usd) OVER contract END AS opening_backlog_usd,
         CASE WHEN lag(month) OVER contract IS NULL THEN 0 ELSE lag(balance_usd) OVER contract END AS opening_usd
  FROM converted
  WINDOW contract AS (PARTITION BY chain_id, contract_id ORDER BY month)
)
SELECT month, contract_id AS agreement_id, f.chain_id, customer_id, customer_name, product, reseller, f.currency, usd_rate,
       booked AS booked_local, billed AS billed_local, committed AS from_commitments_local, recognized AS recognized_local,
       adjustment AS backlog_adjustment_local, backlog AS backlog_local,
       (CASE WHEN balance < 0 THEN 0 ELSE balance END)::decimal(18, 2) AS deferred_local,
       (CASE WHEN balance > 0 THEN 0 ELSE -balance END)::decimal(18, 2) AS unbilled_local,
       booked_usd, billed_usd, committed_usd AS from_commitments_usd, fees_usd AS from_fees_usd, used_usd AS from_usage_usd,
       as_invoiced_usd, recognized_usd, adjustment_usd AS backlog_adjustment_usd,
       (backlog_usd - opening_backlog_usd - booked_usd + committed_usd - adjustment_usd)::decimal(18, 2) AS backlog_fx_usd, backlog_usd,
       (balance_usd - opening_usd - billed_usd + recognized_usd)::decimal(18, 2) AS deferred_fx_usd,
       (CASE WHEN balance <= 0 AND unconverted_currency IS NULL THEN 0 ELSE balance_usd END)::decimal(18, 2) AS deferred_usd,
       (CASE WHEN balance >= 0 AND unconverted_currency IS NULL THEN 0 ELSE -balance_usd END)::decimal(18, 2) AS unbilled_usd,
       unpriced, unconverted_currency
FROM figures f LEFT JOIN gold.contract_details d ON d.chain_id = f.chain_id AND d.agreement_id = f.contract_id

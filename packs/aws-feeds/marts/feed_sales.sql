-- Each sale, refund and write-off, with the part of the term that it pays for. See docs/marts/agreement-feed.md.
WITH entries AS (
  SELECT seller, billing_event_id, e.agreement_id, day, line, e.currency, amount, period_start, period_end, invoiced_at, is_resold,
         buyer_account_id, reseller_account_id, reseller, product_id, product, e.offer_id, start_time, agreed_end, stopped_at, is_pay_as_you_go,
         coalesce(period_end > period_start + 31, false) AS is_long,
         -- A credit is judged by the first invoice of its period. A term that starts on the period's last day is prepaid on it.
         (CASE WHEN line = 'invoiced' THEN day ELSE min(day) OVER billed END)
           >= greatest(period_end, period_start + 1, CASE WHEN NOT is_pay_as_you_go THEN start_time::date + 2 END)
           AND period_end IS NOT NULL AS is_in_arrears,
         max(CASE WHEN line = 'invoiced' THEN day END) OVER billed AS last_invoice,
         count(CASE WHEN line = 'invoiced' THEN 1 END) OVER billed AS invoices
  FROM gold.feed_entries e LEFT JOIN gold.feed_agreements a ON a.agreement_id = e.agreement_id
  WHERE is_matched AND line IN ('invoiced', 'refunded', 'forgiven')
  WINDOW billed AS (PARTITION BY e.agreement_id, period_start, period_end)
), compared AS (
  -- Usage varies with the length of a month, whereas an instalment does not. Charges on top of a prepayment remain usage.
  SELECT * EXCEPT (start_time, last_invoice, invoices), (start_time + INTERVAL '1 second')::date AS start_day,
         is_resold AND NOT is_pay_as_you_go AND line = 'invoiced'
           AND (min(period_end - period_start) OVER equal < max(period_end - period_start) OVER equal
                OR period_start <= start_time::date AND period_end + 1 >= agreed_end::date)
           AND (bool_or(NOT is_in_arrears AND NOT is_long) OVER equal
                OR bool_and(is_in_arrears OR line <> 'invoiced') OVER agreement AND min(period_start) OVER agreement <= start_time::date + 31)
           AS is_fixed,
         -- An invoice is void if it was credited in full and its period was invoiced again.
         line = 'invoiced' AND invoices > 1
           AND row_number() OVER matching <= count(CASE WHEN line <> 'invoiced' AND day <= last_invoice THEN 1 END) OVER matching AS is_void
  FROM entries
  WINDOW agreement AS (PARTITION BY agreement_id), equal AS (PARTITION BY agreement_id, amount),
         matching AS (PARTITION BY agreement_id, period_start, period_end, abs(amount) ORDER BY line <> 'invoiced', day, billing_event_id
                      ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING)
), classified AS (
  SELECT * EXCEPT (is_pay_as_you_go, is_fixed),
         (is_pay_as_you_go AND is_in_arrears) IS TRUE OR NOT is_long AND coalesce(
           is_in_arrears AND (is_fixed OR line <> 'invoiced' AND bool_or(is_fixed) OVER (PARTITION BY agreement_id, period_start)) IS NOT TRUE
           OR is_pay_as_you_go AND NOT bool_or(is_long) OVER agreement
           OR line = 'invoiced' AND period_end > period_start
              AND period_start >= min(CASE WHEN is_long THEN period_start END) OVER agreement
              AND period_start < max(CASE WHEN is_long THEN period_end END) OVER agreement, false) AS is_usage
  FROM compared
  WINDOW agreement AS (PARTITION BY agreement_id)
), followed AS (
  SELECT *, NOT is_usage AND line = 'invoiced'
            AND abs(period_start - lag(period_end) OVER (PARTITION BY agreement_id, is_usage, line ORDER BY period_start, billing_event_id)) <= 1
            AND period_end > period_start AS continues
  FROM classified
), periods AS (
  -- A single month may be only the billing month of a prepayment, whereas consecutive ones are instalments.
  SELECT *, is_long OR period_end > period_start AND bool_or(continues) OVER (PARTITION BY agreement_id) AS has_period FROM followed
), versions AS (
  SELECT agreement_id, end_time, CASE WHEN lag(valid_from) OVER agreement IS NOT NULL THEN valid_from::date END AS since,
         (lead(valid_from) OVER agreement)::date AS until, intent = 'amend' AS is_amendment
  FROM gold.feed_agreement_revisions
  WHERE is_version
  WINDOW agreement AS (PARTITION BY agreement_id ORDER BY valid_from)
)
SELECT p.* EXCEPT (is_long, is_in_arrears, start_day, agreed_end, stopped_at, continues, has_period, is_void)
           REPLACE (CASE WHEN is_void THEN 'voided' ELSE line END AS line),
       CASE WHEN is_usage THEN NULL
            WHEN is_amendment AND line = 'invoiced' AND (has_period IS NOT TRUE OR period_start <= start_day) THEN greatest(since, start_day)
            WHEN has_period THEN period_start ELSE start_day END AS paid_from,
       -- A period includes its last day, unless that is an anniversary of the first.
       CASE WHEN is_usage OR line <> 'invoiced' THEN NULL
            WHEN has_period AND extract(day FROM period_end) = extract(day FROM period_start) THEN period_end
            WHEN has_period THEN least(period_end + 1, (agreed_end + INTERVAL '1 second')::date)
            ELSE (coalesce(v.end_time, agreed_end) + INTERVAL '1 second')::date END AS paid_until,
       -- After an early end, the last credits return the unused time. Earlier ones correct a price.
       line <> 'invoiced' AND stopped_at IS NOT NULL
         AND day >= least(stopped_at::date - 31,
                          max(CASE WHEN line = 'invoiced' AND NOT is_usage THEN day END) OVER (PARTITION BY p.agreement_id)) AS is_final_credit
FROM periods p
LEFT JOIN versions v ON v.agreement_id = p.agreement_id AND (since IS NULL OR since <= day) AND (until IS NULL OR day < until)

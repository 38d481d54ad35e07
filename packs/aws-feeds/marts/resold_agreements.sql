-- The agreements that channel partners sold, at wholesale value. See docs/marts/settlement.md.
WITH sales AS (
  -- Usage is billed by the month, so only a longer period is a term.
  SELECT *, period_end > period_start + 31 AS is_term
  FROM gold.feed_entries
  WHERE is_resold AND is_matched AND line IN ('invoiced', 'refunded', 'forgiven')
), billed AS (
  SELECT agreement_id, min(buyer_account_id) AS buyer_account_id, min(reseller_account_id) AS reseller_account_id,
         min(reseller) AS reseller_name, min(product_id) AS product_entity_id, min(product) AS product_title,
         min(offer_id) AS offer_id, min(currency) AS currency, min(currency) = max(currency) AS has_one_currency,
         min(invoiced_at) AS first_invoice, max(invoiced_at) AS last_invoice, sum(amount) AS net,
         coalesce(sum(CASE WHEN is_term AND line = 'invoiced' THEN amount END), sum(CASE WHEN line = 'invoiced' THEN amount END)) AS gross,
         coalesce(max(CASE WHEN is_term AND line = 'invoiced' THEN day END), max(CASE WHEN line = 'invoiced' THEN day END))
           > min(day) + 27 AS has_instalments,
         max(CASE WHEN is_term AND line = 'invoiced' THEN period_start END) AS last_start,
         greatest(sum(CASE WHEN NOT is_term THEN amount END), 0) AS monthly_charges,
         min(CASE WHEN is_term AND line = 'invoiced' THEN period_start END) AS first_day,
         max(CASE WHEN is_term AND line = 'invoiced' THEN period_end END) AS last_day
  FROM sales
  GROUP BY 1
), sellers AS (
  -- With DISTINCT, a trace would list every event.
  SELECT array_agg(seller) AS accounts
  FROM (SELECT seller FROM gold.feed_events QUALIFY row_number() OVER (PARTITION BY seller ORDER BY billing_event_id) = 1) AS firsts
), agreements AS (
  SELECT coalesce(b.agreement_id, a.agreement_id) AS agreement_id, b.* EXCEPT (agreement_id, offer_id, currency),
         coalesce(a.offer_id, b.offer_id) AS offer_id, coalesce(b.currency, a.currency, 'USD') AS currency,
         a.* EXCEPT (agreement_id, offer_id, currency),
         -- A period includes its last day, unless that is an anniversary of the first.
         coalesce((CASE WHEN extract(day FROM last_day) = extract(day FROM first_day) THEN last_day ELSE last_day + 1 END)::timestamptz,
                  CASE WHEN status IN ('cancelled', 'terminated', 'replaced') THEN longest_end ELSE end_time END) AS term_end,
         coalesce(first_day::timestamptz, start_time) AS term_start,
         CASE WHEN status IN ('cancelled', 'terminated', 'replaced') THEN least(end_time, valid_from) END AS stopped_at,
         CASE WHEN has_one_currency AND first_day IS NULL THEN net WHEN has_one_currency THEN net - monthly_charges END AS value
  FROM billed b
  FULL JOIN gold.feed_agreements a ON a.agreement_id = b.agreement_id
  CROSS JOIN sellers s
  WHERE b.agreement_id IS NOT NULL
     OR status = 'active' AND NOT array_has(s.accounts, a.proposer) AND NOT array_has(s.accounts, a.acceptor)
), judged AS (
  SELECT *,
         CASE WHEN first_day IS NULL AND (estimated_value = 0 OR stopped_at::date >= term_end::date) THEN false
              WHEN last_start > first_day OR term_end::date + 1 < end_time::date THEN true
              -- Some of the instalments, spread over the whole term, would understate MRR.
              WHEN (term_end::date > current_date OR stopped_at < term_end)
                   AND (gross * 2 <= estimated_value OR has_instalments AND coalesce(gross < estimated_value, true)) THEN false
              ELSE term_start < term_end END AS has_term,
         -- After an early end, the value pays for the months that were not refunded.
         CASE WHEN stopped_at < term_end AND value < gross AND gross > 0
              THEN greatest(stopped_at, dateadd(month, floor(datediff(month, term_start, term_end + INTERVAL '1 second')
                                                             * value::double / gross::double)::int, term_start))
              ELSE term_end END AS paid_until
  FROM agreements
)
SELECT agreement_id, agreement_id AS chain_id, coalesce(buyer_account_id, b.aws_account_id, acceptor) AS buyer_account_id,
       coalesce(reseller_account_id, r.aws_account_id, proposer) AS reseller_account_id,
       coalesce(reseller_name, r.company_name, r.aws_account_id, proposer) AS reseller_name,
       product_entity_id, product_title, offer_id, coalesce(status, 'active') AS status, currency,
       coalesce(acceptance_time, least(first_invoice, start_time), valid_from) AS accepted_at,
       CASE WHEN has_term THEN term_start END AS start_date, CASE WHEN has_term THEN least(term_end, stopped_at) END AS end_date,
       CASE WHEN has_term THEN paid_until END AS agreed_end, value::decimal(38, 2) AS contract_value,
       coalesce(valid_from, last_invoice) AS last_updated_at
FROM judged a
LEFT JOIN gold.feed_accounts b ON b.account_id = a.acceptor
LEFT JOIN gold.feed_accounts r ON r.account_id = a.proposer

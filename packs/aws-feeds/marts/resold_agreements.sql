-- The agreements that channel partners sold, at wholesale value. See docs/marts/agreement-feed.md.
WITH billed AS (
  SELECT agreement_id, min(buyer_account_id) AS buyer_account_id, min(reseller_account_id) AS reseller_account_id,
         min(reseller) AS reseller_name, min(product_id) AS product_entity_id, min(product) AS product_title,
         min(offer_id) AS offer_id, min(currency) AS currency, min(invoiced_at) AS first_invoice, max(invoiced_at) AS last_invoice,
         CASE WHEN min(currency) = max(currency) THEN sum(amount) FILTER (WHERE NOT is_usage) END AS net,
         sum(amount) FILTER (WHERE is_charge) AS gross,
         max(day) FILTER (WHERE is_charge) > min(day) FILTER (WHERE line = 'invoiced') + 27 AS has_instalments,
         min(paid_from) FILTER (WHERE is_charge) AS first_day, max(paid_from) FILTER (WHERE is_charge) AS last_start,
         max(paid_until) AS paid_until, bool_or(period_end >= current_date AND period_end + 1 < paid_until) AS may_recur
  FROM (SELECT *, line = 'invoiced' AND NOT is_usage AS is_charge FROM gold.feed_sales WHERE is_resold) AS sales
  GROUP BY 1
), agreements AS (
  SELECT coalesce(b.agreement_id, a.agreement_id) AS agreement_id, b.* EXCEPT (agreement_id, offer_id, currency),
         coalesce(a.offer_id, b.offer_id) AS offer_id, coalesce(b.currency, a.currency, 'USD') AS currency,
         a.* EXCEPT (agreement_id, offer_id, currency), is_pay_as_you_go AND gross IS NULL AS has_no_value,
         coalesce(first_day::timestamptz, start_time) AS term_start, coalesce(paid_until::timestamptz, agreed_end) AS term_end
  FROM billed b
  FULL JOIN gold.feed_agreements a ON a.agreement_id = b.agreement_id
  WHERE b.agreement_id IS NOT NULL OR status = 'active' AND channel = 'resale'
), judged AS (
  SELECT *,
         CASE WHEN has_no_value OR last_start > first_day OR paid_until + 1 < agreed_end::date THEN true
              -- Some of the instalments, spread over the whole term, would understate MRR.
              WHEN (term_end::date > current_date OR stopped_at < term_end)
                   AND (coalesce(gross * 2 <= agreed_value, may_recur) OR has_instalments AND coalesce(gross < agreed_value, true)) THEN false
              ELSE term_start < term_end END AS has_term
  FROM agreements
)
SELECT agreement_id, agreement_id AS chain_id, coalesce(buyer_account_id, b.aws_account_id, acceptor) AS buyer_account_id,
       coalesce(reseller_account_id, r.aws_account_id, proposer) AS reseller_account_id,
       coalesce(reseller_name, r.company_name, r.aws_account_id, proposer) AS reseller_name,
       product_entity_id, product_title, offer_id, coalesce(status, 'active') AS status, currency,
       coalesce(acceptance_time, least(first_invoice, start_time), valid_from) AS accepted_at,
       CASE WHEN has_term THEN term_start END AS start_date,
       CASE WHEN has_term THEN least(coalesce(agreed_end, term_end), stopped_at) END AS end_date,
       CASE WHEN has_no_value THEN term_start
            -- After an early end, the value pays for the months that were not refunded.
            WHEN has_term AND stopped_at < term_end AND net < gross AND gross > 0
              THEN greatest(stopped_at, dateadd(month, floor(datediff(month, term_start, term_end) * net::double / gross::double)::int, term_start))
            WHEN has_term THEN term_end END AS agreed_end,
       (CASE WHEN has_no_value THEN 0 ELSE net END)::decimal(38, 2) AS contract_value,
       coalesce(valid_from, last_invoice) AS last_updated_at
FROM judged a
LEFT JOIN gold.feed_accounts b ON b.account_id = a.acceptor
LEFT JOIN gold.feed_accounts r ON r.account_id = a.proposer

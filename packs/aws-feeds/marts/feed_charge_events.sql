-- One row per invoiced event, and per later event whose parent is not in the feed, with its agreement.
WITH children AS (
  SELECT seller, parent_id, min(currency) AS currency FROM gold.feed_events
  WHERE parent_id IN (SELECT billing_event_id FROM gold.feed_events WHERE currency IS NULL)
  GROUP BY 1, 2
), charges AS (
  -- A refund takes what it lacks from the sale that it names.
  SELECT e.seller, e.billing_event_id AS charge_id, e.action = 'INVOICED' AS is_invoiced, e.category, e.invoice_id,
         e.buyer_invoice_id,
         coalesce(e.invoiced_at, CASE WHEN e.action = 'INVOICED' THEN e.day::timestamptz END) AS invoiced_at, e.due_date,
         coalesce(CASE WHEN e.action = 'INVOICED' THEN e.balance_impacting END, e.category <> 'aws_tax') AS in_balance,
         coalesce(e.currency, c.currency, p.currency) AS currency,
         coalesce(p.reference, p.buyer_invoice_id, e.reference, e.buyer_invoice_id, e.billing_event_id) AS sale,
         coalesce(p.invoice_id, e.invoice_id, e.billing_event_id) AS first_invoice,
         coalesce(e.agreement_id, p.agreement_id) AS agreement_id, coalesce(e.product_id, p.product_id) AS product_id,
         coalesce(e.offer_id, p.offer_id) AS offer_id, coalesce(e.end_user, p.end_user) AS end_user,
         coalesce(p.period_start, e.period_start) AS period_start, coalesce(p.period_end, e.period_end) AS period_end,
         CASE WHEN e.category IN ('invoiced', 'refunded') THEN nullif(e.from_account_id, e.seller) END AS payer,
         e.billing_address_id, e.charge_variant
  FROM gold.feed_events e
  LEFT JOIN gold.feed_events p ON p.seller = e.seller AND p.billing_event_id = e.parent_id AND p.category NOT LIKE 'payout%'
  LEFT JOIN children c ON c.seller = e.seller AND c.parent_id = e.billing_event_id
  WHERE e.category NOT LIKE 'payout%' AND (e.action = 'INVOICED' OR p.billing_event_id IS NULL)
), sales AS (
  -- Fees and taxes take what they lack from their sale, unless its rows disagree.
  SELECT seller, sale, min(first_invoice) AS first_invoice,
         CASE WHEN min(agreement_id) = max(agreement_id) THEN min(agreement_id) END AS agreement_id,
         CASE WHEN min(product_id) = max(product_id) THEN min(product_id) END AS product_id,
         CASE WHEN min(end_user) = max(end_user) THEN min(end_user) END AS end_user
  FROM (SELECT * EXCEPT (sale), unnest(ARRAY[sale, buyer_invoice_id, invoice_id]) AS sale FROM charges) AS named
  WHERE category IN ('invoiced', 'refunded')
  GROUP BY 1, 2
)
SELECT c.* EXCEPT (agreement_id, product_id, end_user, sale, first_invoice),
       coalesce(c.agreement_id, s.agreement_id,
                'invoice:' || coalesce(s.first_invoice, c.first_invoice) || coalesce('/' || coalesce(c.product_id, s.product_id), '')) AS agreement_id,
       coalesce(c.product_id, s.product_id) AS product_id, coalesce(c.end_user, s.end_user) AS end_user
FROM charges c LEFT JOIN sales s ON s.seller = c.seller AND s.sale = c.sale

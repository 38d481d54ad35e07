-- Each charge with its parties.
WITH offer_revisions AS (
  SELECT offer_id, seller_account_id, valid_from, delete_date
  FROM silver.feed_offer
  QUALIFY row_number() OVER (PARTITION BY offer_id, valid_from ORDER BY _version DESC, _commit_seq DESC) = 1
), offers AS (
  SELECT offer_id, seller_account_id FROM offer_revisions WHERE delete_date IS NULL
  QUALIFY row_number() OVER (PARTITION BY offer_id ORDER BY valid_from DESC) = 1
), deals AS (
  -- A manufacturer sees the reseller as the payer, and no end user.
  SELECT seller, agreement_id, min(payer) AS payer, min(end_user) AS end_user, min(offer_id) AS offer_id,
         min(billing_address_id) AS billing_address_id, bool_or(charge_variant = 'RESALE') AS says_resold,
         bool_or(is_invoiced AND category = 'invoiced') AND count(end_user) = 0 AS looks_resold
  FROM gold.feed_charge_events
  WHERE category IN ('invoiced', 'refunded')
  GROUP BY 1, 2
), bills AS (
  -- A fee or a reseller's cost can have an invoice of its own, but is settled with the sale that it names.
  SELECT seller, buyer_invoice_id, agreement_id, min(due_date) AS due_date, array_agg(invoice_id) AS invoices,
         coalesce(min(CASE WHEN category = 'invoiced' THEN invoice_id END), min(invoice_id)) AS invoice_id
  FROM gold.feed_charge_events
  WHERE category IN ('invoiced', 'refunded')
  GROUP BY 1, 2, 3
), parties AS (
  SELECT c.* EXCEPT (as_of_date, currency, offer_id, end_user, payer, billing_address_id, charge_variant, invoice_id, buyer_invoice_id, due_date),
         coalesce(i.invoice_id, c.invoice_id) AS invoice_id, coalesce(i.due_date, c.due_date) AS due_date, c.invoice_id AS issued_invoice_id,
         coalesce(c.currency, a.currency, 'USD') AS currency, coalesce(c.offer_id, a.offer_id, d.offer_id) AS offer_id,
         coalesce(a.acceptor, c.end_user, d.end_user, d.payer) AS buyer,
         CASE WHEN a.acceptor IS NULL THEN d.billing_address_id END AS billing_address_id,
         coalesce(nullif(d.says_resold, false), a.proposer <> c.seller, o.seller_account_id <> c.seller, d.says_resold, d.looks_resold, false) AS is_resold,
         coalesce(nullif(a.proposer, c.seller), nullif(o.seller_account_id, c.seller), d.payer) AS partner
  FROM gold.feed_charge_events c
  LEFT JOIN deals d ON d.seller = c.seller AND d.agreement_id = c.agreement_id
  LEFT JOIN bills i ON i.seller = c.seller AND i.buyer_invoice_id = c.buyer_invoice_id AND i.agreement_id = c.agreement_id
                       AND array_has(i.invoices, c.invoice_id) IS NOT TRUE
  LEFT JOIN gold.feed_agreements a ON a.agreement_id = c.agreement_id
  LEFT JOIN offers o ON o.offer_id = d.offer_id
)
SELECT c.* EXCEPT (partner), p.title AS product, coalesce(b.aws_account_id, c.buyer) AS buyer_account_id,
       CASE WHEN is_resold THEN coalesce(r.aws_account_id, c.partner) END AS reseller_account_id,
       CASE WHEN is_resold THEN coalesce(r.company_name, r.aws_account_id, c.partner, 'unknown') END AS reseller
FROM parties c
LEFT JOIN gold.feed_products p ON p.product_id = c.product_id
LEFT JOIN gold.feed_accounts b ON b.account_id = c.buyer
LEFT JOIN gold.feed_accounts r ON r.account_id = c.partner

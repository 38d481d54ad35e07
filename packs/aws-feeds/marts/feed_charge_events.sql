-- Each charge with its agreement. Its sale is stored in feed_charge_links, so that a refresh can select charges by it.
WITH sold AS (
  SELECT seller, sale, buyer_invoice_id, invoice_id, first_invoice, agreement_id, product_id, end_user
  FROM gold.feed_charge_links
  WHERE category IN ('invoiced', 'refunded')
), named AS (
  -- A refresh cannot trace a key through unnest.
  SELECT seller, sale, first_invoice, agreement_id, product_id, end_user FROM sold
  UNION ALL
  SELECT seller, buyer_invoice_id, first_invoice, agreement_id, product_id, end_user FROM sold
  UNION ALL
  SELECT seller, invoice_id, first_invoice, agreement_id, product_id, end_user FROM sold
), sales AS (
  -- Fees and taxes take what they lack from their sale, unless its rows disagree.
  SELECT seller, sale, min(first_invoice) AS first_invoice,
         CASE WHEN min(agreement_id) = max(agreement_id) THEN min(agreement_id) END AS agreement_id,
         CASE WHEN min(product_id) = max(product_id) THEN min(product_id) END AS product_id,
         CASE WHEN min(end_user) = max(end_user) THEN min(end_user) END AS end_user
  FROM named
  GROUP BY 1, 2
)
SELECT c.* EXCEPT (as_of_date, agreement_id, product_id, end_user, sale, first_invoice),
       coalesce(c.agreement_id, s.agreement_id,
                'invoice:' || coalesce(s.first_invoice, c.first_invoice) || coalesce('/' || coalesce(c.product_id, s.product_id), '')) AS agreement_id,
       coalesce(c.product_id, s.product_id) AS product_id, coalesce(c.end_user, s.end_user) AS end_user
FROM gold.feed_charge_links c LEFT JOIN sales s ON s.seller = c.seller AND s.sale = c.sale

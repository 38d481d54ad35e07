-- The current tax items, with the day and customer of their invoices. See docs/marts/settlement.md.
WITH revisions AS (
  SELECT tax_item_id, invoice_id, product_id, tax_liable_party, taxed_jurisdiction, tax_amount, tax_currency, valid_from, delete_date
  FROM silver.feed_tax_item
  QUALIFY row_number() OVER (PARTITION BY tax_item_id, valid_from ORDER BY _version DESC, _commit_seq DESC) = 1
), items AS (
  SELECT * FROM revisions WHERE delete_date IS NULL
  QUALIFY row_number() OVER (PARTITION BY tax_item_id ORDER BY valid_from DESC) = 1
), invoices AS (
  SELECT issued_invoice_id AS invoice_id, product_id, min(invoice_date) AS invoice_date, min(currency) AS currency,
         min(customer_id) AS customer_id, min(customer_name) AS customer_name, min(product) AS product,
         bool_or(category = 'refunded') AND NOT bool_or(category = 'invoiced') AS is_refund
  FROM gold.billing_ledger
  WHERE billing_event_id = charge_id
  GROUP BY 1, 2
), dated AS (
  -- AWS's documents do not give the sign of a refund's items.
  SELECT tax_item_id, coalesce(invoice_date, valid_from::date) AS day, taxed_jurisdiction AS jurisdiction, tax_liable_party AS liable_party,
         t.invoice_id, customer_id, customer_name, coalesce(product, t.product_id) AS product,
         coalesce(upper(tax_currency), currency, 'USD') AS currency,
         (CASE WHEN is_refund THEN -abs(tax_amount) ELSE tax_amount END)::decimal(22, 6) AS tax_local
  FROM items t LEFT JOIN invoices i ON i.invoice_id = t.invoice_id AND (i.product_id IS NOT DISTINCT FROM t.product_id)
)
SELECT d.*, (CASE WHEN d.currency = 'USD' THEN tax_local ELSE tax_local * rate::decimal(18, 8) END)::decimal(18, 2) AS tax_usd
FROM dated d LEFT JOIN system.rates r ON r.currency = d.currency AND day >= r.valid_from AND day < r.valid_to

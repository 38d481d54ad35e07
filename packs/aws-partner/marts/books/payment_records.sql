-- The loaded payments, and those of the table that the setting direct_payment names. See docs/marts/channels.md.
WITH listed AS (
  SELECT *, _commit_seq AS arrival, _key_scope AS key_scope FROM silver.direct_payment
  UNION ALL BY NAME
  SELECT * EXCEPT (payment_id, invoice_id, paid_on, amount), nullif(trim(payment_id::text), '') AS payment_id,
         nullif(trim(invoice_id::text), '') AS invoice_id, paid_on::date AS paid_on, amount::decimal(38, 2) AS amount
  FROM ${direct_payment} AS supplement
  WHERE ${direct_payment} <> 'direct_payment'
)
SELECT payment_id, invoice_id, paid_on, amount::decimal(18, 2) AS amount, fee::decimal(18, 2) AS fee,
       -- A file without the column currency leaves the earlier one in place.
       CASE WHEN NOT has_dollar_sign OR upper(trim(currency::text)) IN (${dollar_currencies}) THEN nullif(upper(trim(currency::text)), '') END AS currency,
       has_dollar_sign,
       payment_id IS NOT NULL AND invoice_id IS NOT NULL AND paid_on IS NOT NULL AND amount IS NOT NULL
         AND count(*) OVER record - count(arrival) OVER record <= 1 AS is_valid
FROM (SELECT *, strpos(concat(amount_unit, fee_unit), '$') > 0 AS has_dollar_sign FROM listed) AS signed
WINDOW record AS (PARTITION BY payment_id, invoice_id)
-- Two connectors may have read the same payment.
QUALIFY row_number() OVER (PARTITION BY payment_id, invoice_id ORDER BY arrival DESC NULLS FIRST, key_scope, paid_on, amount) = 1

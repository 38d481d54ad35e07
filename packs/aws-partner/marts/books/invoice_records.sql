-- The loaded invoice lines, and those of the table that the setting direct_invoice names. See docs/marts/channels.md.
WITH listed AS (
  SELECT *, _commit_seq AS arrival, _key_scope AS key_scope, _source_key AS source_key FROM silver.direct_invoice
  UNION ALL BY NAME
  SELECT * EXCEPT (invoice_id, invoice_date, amount), nullif(trim(invoice_id::text), '') AS invoice_id, invoice_date::date AS invoice_date,
         amount::decimal(38, 2) AS amount
  FROM ${direct_invoice} AS supplement
  WHERE ${direct_invoice} <> 'direct_invoice'
), typed AS (
  SELECT invoice_id, coalesce(nullif(trim(line::text), ''), '1') AS line, nullif(lower(trim(kind::text)), '') AS kind,
         nullif(trim(contract_id::text), '') AS contract_id, nullif(trim(corrects::text), '') AS corrects,
         coalesce(nullif(trim(customer_id::text), ''), nullif(trim(crm_account_id::text), ''), nullif(trim(aws_account_id::text), '')) AS customer_id,
         nullif(trim(customer_name::text), '') AS customer_name, nullif(trim(aws_account_id::text), '') AS aws_account_id,
         nullif(trim(crm_account_id::text), '') AS crm_account_id, website::text AS website, nullif(trim(product::text), '') AS product,
         nullif(lower(trim(channel::text)), '') AS channel, nullif(upper(trim(currency::text)), '') AS currency,
         invoice_date, due_date::date AS due_date, amount::decimal(18, 2) AS amount, tax::decimal(18, 2) AS tax,
         service_start::date AS service_start, service_end::date AS service_end, recurring::boolean AS recurring, arrival, key_scope, source_key,
         strpos(concat(amount_unit, tax_unit), '$') > 0 AS has_dollar_sign
  FROM listed
)
SELECT * EXCEPT (arrival),
       invoice_id IS NOT NULL AND invoice_date IS NOT NULL AND amount IS NOT NULL AND coalesce(contract_id, corrects, customer_id) IS NOT NULL
         AND coalesce(kind ~ '^(invoice|credit([ _-]?(memo|note))?|write[ _-]?off)$', true)
         AND count(*) OVER record - count(arrival) OVER record <= 1 AS is_valid
FROM typed
WINDOW record AS (PARTITION BY invoice_id, line)
-- Two connectors may have read the same invoice.
QUALIFY row_number() OVER (PARTITION BY invoice_id, line ORDER BY arrival DESC NULLS FIRST, key_scope, invoice_date, amount) = 1

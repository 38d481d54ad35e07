-- The loaded contracts, and those of the table that the setting direct_contract names. See docs/marts/channels.md.
WITH listed AS (
  SELECT *, _commit_seq AS arrival, _key_scope AS key_scope, _source_key AS source_key FROM silver.direct_contract
  UNION ALL BY NAME
  SELECT * EXCEPT (contract_id, start_date), nullif(trim(contract_id::text), '') AS contract_id, start_date::date AS start_date
  FROM ${direct_contract} AS supplement
  WHERE ${direct_contract} <> 'direct_contract'
), typed AS (
  SELECT contract_id,
         coalesce(nullif(trim(customer_id::text), ''), nullif(trim(crm_account_id::text), ''), nullif(trim(aws_account_id::text), '')) AS customer_id,
         nullif(trim(customer_name::text), '') AS customer_name, nullif(trim(aws_account_id::text), '') AS aws_account_id,
         nullif(trim(crm_account_id::text), '') AS crm_account_id, website::text AS website, nullif(trim(product::text), '') AS product,
         nullif(lower(trim(channel::text)), '') AS channel, nullif(upper(trim(currency::text)), '') AS currency,
         signed_on::date AS signed_on, start_date, end_date::date AS end_date, value::decimal(18, 2) AS value,
         monthly_fee::decimal(18, 2) AS monthly_fee, recurring::boolean AS recurring, nullif(trim(predecessor_id::text), '') AS predecessor_id,
         cancelled_on::date AS cancelled_on, auto_renew::boolean AS auto_renew, nullif(trim(aws_agreement_id::text), '') AS aws_agreement_id,
         nullif(trim(crm_deal_id::text), '') AS crm_deal_id, arrival, key_scope, source_key,
         -- A file without the column currency leaves the earlier one in place.
         strpos(concat(value_unit, monthly_fee_unit), '$') > 0 AND coalesce(nullif(upper(trim(currency::text)), ''), 'USD') NOT IN (${dollar_currencies}) AS has_foreign_amount
  FROM listed
)
SELECT * EXCEPT (arrival, value, monthly_fee), CASE WHEN NOT has_foreign_amount THEN value END AS value,
       CASE WHEN NOT has_foreign_amount THEN monthly_fee END AS monthly_fee,
       contract_id IS NOT NULL AND customer_id IS NOT NULL AND start_date IS NOT NULL AND count(*) OVER record - count(arrival) OVER record <= 1 AS is_valid
FROM typed
WINDOW record AS (PARTITION BY contract_id)
-- Two connectors may have read the same contract.
QUALIFY row_number() OVER (PARTITION BY contract_id ORDER BY arrival DESC NULLS FIRST, key_scope, start_date, typed.value) = 1

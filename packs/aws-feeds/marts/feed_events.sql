-- The current billing events, each with its seller and with the category that its own columns imply.
WITH latest AS (
  SELECT coalesce(recipient_account_id, implied_seller, 'unknown') AS seller, billing_event_id, action, transaction_type, amount,
         upper(currency) AS currency, balance_impacting, parent_billing_event_id AS parent_id,
         disbursement_billing_event_id AS payout_id, disbursement_amount, upper(disbursement_currency) AS disbursement_currency,
         from_account_id, to_account_id, end_user_account_id AS end_user, agreement_id, offer_id, product_id, invoice_id,
         coalesce(buyer_invoice_id, invoice_id) AS buyer_invoice_id,
         buyer_transaction_reference_id AS reference, billing_address_id, bank_trace_id, charge_variant, charge_side,
         -- Without action_date, the invoice_date of a later action is still that of the invoice.
         coalesce(action_date, CASE WHEN action = 'INVOICED' OR transaction_type LIKE 'DISBURSEMENT%' THEN invoice_date END,
                  valid_from)::date AS day,
         invoice_date AS invoiced_at, payment_due_date::date AS due_date,
         usage_period_start_date::date AS period_start, usage_period_end_date::date AS period_end, delete_date,
         recipient_account_id IS NULL AND transaction_type = 'AWS_REV_SHARE' AND action = 'INVOICED'
           AND from_account_id <> implied_seller AS has_other_seller,
         regexp_replace(transaction_type, '_(REFUND|CREDIT)$', '') AS base_type
  FROM gold.feed_sellers c RIGHT JOIN silver.billing_event e ON e._key_scope = c.scope
  -- Two connectors may have read the same feed.
  QUALIFY row_number() OVER (PARTITION BY coalesce(recipient_account_id, implied_seller), billing_event_id
                             ORDER BY _version DESC, _commit_seq DESC) = 1
), signed AS (
  -- Refunds, write-offs and payout lines each reverse the sign of the original charge.
  SELECT *, (amount < 0) = ((base_type = transaction_type) = (action IN ('INVOICED', 'COLLECTED'))) AS is_debit
  FROM latest
  WHERE delete_date IS NULL
)
SELECT * EXCEPT (delete_date, base_type, is_debit, to_account_id, charge_side),
       CASE WHEN base_type = 'DISBURSEMENT' THEN 'payout'
            WHEN base_type = 'DISBURSEMENT_FAILURE' THEN 'payout_failure'
            WHEN base_type IN ('SELLER_REV_SHARE', 'SELLER_TAX_SHARE')
                 AND coalesce(charge_side = 'BUYING', to_account_id <> seller AND is_debit)
              THEN CASE base_type WHEN 'SELLER_REV_SHARE' THEN 'resale_cost' ELSE 'deducted_tax' END
            WHEN transaction_type = 'SELLER_REV_SHARE' THEN 'invoiced'
            WHEN base_type = 'SELLER_REV_SHARE' THEN 'refunded'
            WHEN base_type = 'AWS_REV_SHARE' THEN 'listing_fees'
            WHEN base_type = 'SELLER_TAX_SHARE' THEN 'seller_tax'
            WHEN base_type = 'AWS_TAX_SHARE' AND NOT is_debit THEN 'aws_tax'
            WHEN base_type IN ('AWS_TAX_SHARE', 'OTHER_SELLER_TAX_SHARE') THEN 'deducted_tax'
            WHEN base_type IN ('AWS_INFRA_SHARE', 'INFRA_FEE_PRETAX') THEN 'infrastructure'
            WHEN base_type = 'BALANCE_ADJUSTMENT' THEN 'adjustments'
            ELSE 'other' END AS category
FROM signed

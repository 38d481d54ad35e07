-- Older files do not name the seller. It pays the listing fees and receives the sales.
SELECT scope, implied_seller
FROM (SELECT _key_scope AS scope, billing_event_id,
             CASE WHEN transaction_type = 'AWS_REV_SHARE' THEN from_account_id ELSE to_account_id END AS implied_seller,
             CASE WHEN transaction_type = 'AWS_REV_SHARE' AND action = 'INVOICED' THEN 1
                  WHEN transaction_type = 'SELLER_REV_SHARE' AND action = 'INVOICED' AND amount > 0 THEN 2
                  WHEN transaction_type = 'DISBURSEMENT' THEN 3 WHEN transaction_type LIKE 'SELLER%' THEN 4 END AS preference
      FROM silver.billing_event WHERE recipient_account_id IS NULL) AS candidates
WHERE preference IS NOT NULL AND implied_seller IS NOT NULL
QUALIFY row_number() OVER (PARTITION BY scope ORDER BY preference, billing_event_id) = 1

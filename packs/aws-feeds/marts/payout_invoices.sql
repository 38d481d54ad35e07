-- What each payout paid for each invoice, in the currency of the payout.
SELECT seller, payout_id, coalesce(invoice_id, 'event:' || charge_id) AS invoice_id, agreement_id, product_id, account_id,
       payout_currency AS currency, min(day) AS day, min(customer_id) AS customer_id, min(customer_name) AS customer_name,
       min(product) AS product, min(reseller) AS reseller,
       sum(CASE WHEN category = 'invoiced' THEN payout_amount ELSE 0 END) AS sales,
       sum(CASE WHEN category = 'refunded' THEN payout_amount ELSE 0 END) AS refunds,
       sum(CASE WHEN category = 'listing_fees' THEN payout_amount ELSE 0 END) AS listing_fees,
       sum(CASE WHEN category LIKE '%tax' THEN payout_amount ELSE 0 END) AS tax,
       sum(CASE WHEN category = 'resale_cost' THEN payout_amount ELSE 0 END) AS resale_cost,
       sum(CASE WHEN category IN ('infrastructure', 'adjustments', 'other') THEN payout_amount ELSE 0 END) AS other,
       sum(payout_amount) AS amount
FROM gold.billing_ledger
WHERE line = 'paid_out'
GROUP BY 1, 2, 3, 4, 5, 6, 7

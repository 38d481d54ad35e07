SELECT agreement_id, invoice_id, day, currency, min(buyer_account_id) AS buyer_account_id,
       min(product_id) AS product_entity_id, bool_or(is_resold) AS is_resold, sum(amount)::decimal(38, 6) AS amount
FROM gold.feed_entries
WHERE line IN ('invoiced', 'refunded', 'forgiven')
GROUP BY 1, 2, 3, 4

SELECT customer_id, day, 'AWS' AS subject, 'paid out invoice' AS verb,
       sum(amount) AS amount, currency AS unit, payout_id AS reference, seller, invoice_id
FROM gold.payout_invoices
GROUP BY customer_id, day, invoice_id, currency, payout_id, seller

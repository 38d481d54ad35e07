-- The records that the journal omits, or posts without their counterpart. See docs/marts/journal.md.
SELECT 'unknown_account' AS rule, entry_id AS subject,
       'The manual entry is not posted. Correct its accounts, or add them to account_mapping.' AS remedy
FROM silver.manual_entry
WHERE replace(lower(debit_account), ' ', '_') NOT IN (SELECT account FROM gold.journal_accounts)
   OR replace(lower(credit_account), ' ', '_') NOT IN (SELECT account FROM gold.journal_accounts)
UNION
SELECT 'unknown_contract', entry_id, 'The manual entry is posted without a contract. Correct its agreement_id.'
FROM silver.manual_entry m
WHERE agreement_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM gold.contract_details d WHERE d.agreement_id = m.agreement_id)
UNION
SELECT 'invalid_record', contract_id, 'The contract is omitted. It needs a unique ID, a customer and a start_date.'
FROM gold.contract_records
WHERE NOT is_valid
UNION
SELECT 'invalid_record', invoice_id,
       'The invoice is omitted. Each line needs a unique ID, a date, an amount, a contract or customer, and the kind invoice, credit_memo or write_off.'
FROM gold.invoice_records
WHERE NOT is_valid
UNION
SELECT 'invalid_record', payment_id, 'The payment is omitted. It needs a unique ID, an invoice, a date and an amount.'
FROM gold.payment_records
WHERE NOT is_valid
UNION
SELECT 'other_currency', contract_id, 'The amounts of the contract are omitted, because they have the sign $ and it is not in dollars. Load them with their currency.'
FROM gold.contract_records
WHERE has_foreign_amount
UNION
SELECT 'other_currency', invoice_id,
       'The invoice is omitted, because it or the one that it corrects has the sign $ and would take a currency that is no dollar. Load it with its currency.'
FROM gold.invoice_records r
WHERE is_valid AND NOT EXISTS (SELECT 1 FROM gold.direct_invoices i WHERE i.invoice_id = r.invoice_id)
UNION
SELECT 'other_currency', payment_id, 'The payment is posted to suspense, because it has the sign $ and its invoice is not in dollars. Load it in the currency of the invoice.'
FROM gold.payment_records p JOIN gold.direct_invoices i ON i.invoice_id = p.invoice_id
WHERE has_dollar_sign AND i.currency NOT IN (${dollar_currencies})
UNION
SELECT 'unknown_invoice', source_id, 'The payment is posted to suspense. Load its invoice, or state it in the currency of the invoice.'
FROM gold.invoice_events
WHERE entry = 'payment' AND counter_account = 'suspense'
UNION
SELECT 'unknown_invoice', invoice_id, 'The correction counts by itself. Load the invoice that it corrects.'
FROM gold.direct_invoices
WHERE is_standalone AND corrects IS NOT NULL
UNION
SELECT 'unknown_contract', i.invoice_id, 'The invoice counts as a contract of its own. Load its contract.'
FROM gold.direct_invoices i JOIN gold.invoice_records s ON s.invoice_id = i.invoice_id AND s.line = i.line
WHERE is_standalone AND s.contract_id IS NOT NULL
UNION
SELECT 'no_invoices', channel, 'All revenue of the channel is posted as unbilled. Load its invoices.'
FROM gold.contract_details
WHERE source = 'direct' AND channel NOT IN (SELECT channel FROM gold.contract_invoices)
UNION
SELECT 'reversed_term', contract_id, 'The contract ends before it starts, so it has no term. Correct its dates.'
FROM gold.contract_records
WHERE end_date < start_date
UNION
SELECT 'reversed_term', invoice_id, 'The service period ends before it starts, and is ignored. Correct its dates.'
FROM gold.invoice_records
WHERE service_end < service_start

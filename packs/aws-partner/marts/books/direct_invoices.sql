-- The invoice lines of other channels than AWS, each with its contract. See docs/marts/channels.md.
WITH contracts AS (
  SELECT contract_id, agreement_id, currency, channel
  FROM (SELECT contract_id, coalesce(aws_agreement_id, contract_id) AS agreement_id, currency, coalesce(channel, 'direct') AS channel, 1 AS preference
        FROM gold.contract_records
        WHERE is_valid
        UNION ALL
        SELECT agreement_id, agreement_id, currency, 'aws', 2 FROM silver.subscription
        UNION ALL
        SELECT agreement_id, agreement_id, currency, 'aws', 2 FROM gold.feed_contracts) AS known
  WHERE contract_id IN (SELECT contract_id FROM gold.invoice_records)
  QUALIFY row_number() OVER (PARTITION BY contract_id ORDER BY preference, currency) = 1
), records AS (
  SELECT * EXCEPT (amount, tax), abs(amount) AS amount, abs(coalesce(tax, 0)) AS tax,
         CASE WHEN kind LIKE 'write%' THEN 'write_off' WHEN kind LIKE 'credit%' THEN 'credit' WHEN amount >= 0 THEN 'invoice'
              -- A negative line of an invoice is a discount, unless it concerns another invoice or period.
              WHEN corrects IS NULL AND sum(CASE WHEN coalesce(kind, 'invoice') = 'invoice' THEN amount END) OVER invoice >= 0
                   AND (service_end IS NULL OR service_end = max(CASE WHEN amount > 0 THEN service_end END) OVER invoice) THEN 'discount'
              ELSE 'credit' END AS entry
  FROM gold.invoice_records
  WHERE is_valid
  WINDOW invoice AS (PARTITION BY invoice_id, contract_id)
), shares AS (
  SELECT *, sum(CASE WHEN entry = 'discount' THEN amount::double ELSE 0 END) OVER invoice AS discount,
         sum(CASE WHEN entry = 'discount' THEN tax::double ELSE 0 END) OVER invoice AS tax_discount,
         has_dollar_sign OR bool_or(entry = 'discount' AND has_dollar_sign) OVER invoice AS is_in_dollars,
         coalesce(sum(gross) OVER so_far / nullif(sum(gross) OVER invoice, 0), 0) AS upper_share,
         coalesce((sum(gross) OVER so_far - gross) / nullif(sum(gross) OVER invoice, 0), 0) AS lower_share
  FROM (SELECT *, CASE WHEN entry = 'invoice' THEN amount::double ELSE 0 END AS gross FROM records) AS weighted
  WINDOW invoice AS (PARTITION BY invoice_id, contract_id), so_far AS (PARTITION BY invoice_id, contract_id ORDER BY line)
), lines AS (
  SELECT invoice_id, line, corrects, invoice_date AS day, due_date, customer_id, aws_account_id, product,
         coalesce(recurring, false) AS recurring, c.agreement_id, upper(coalesce(i.currency, c.currency)) AS currency,
         coalesce(c.channel, i.channel) AS channel, service_start, key_scope, source_key, entry, is_in_dollars,
         (amount - (discount * upper_share)::decimal(18, 2) + (discount * lower_share)::decimal(18, 2))::decimal(18, 2) AS amount,
         (tax - (tax_discount * upper_share)::decimal(18, 2) + (tax_discount * lower_share)::decimal(18, 2))::decimal(18, 2) AS tax,
         -- A period includes its last day, unless that is an anniversary of the first.
         CASE WHEN service_end > service_start AND extract(day FROM service_end) = extract(day FROM service_start) THEN service_end
              WHEN service_end >= service_start THEN service_end + 1 END AS service_end,
         'invoice:' || invoice_id || coalesce('/' || nullif(line, '1'), '') AS own_id
  FROM shares i LEFT JOIN contracts c ON c.contract_id = i.contract_id
  WHERE entry <> 'discount'
), linked AS (
  -- A correction takes what it lacks from the same line of its invoice, or else from the first.
  SELECT l.invoice_id, l.line, l.entry, l.corrects, l.day, l.due_date, l.customer_id, l.aws_account_id, l.product, l.recurring,
         l.key_scope, l.source_key, coalesce(l.agreement_id, o.agreement_id, o.own_id, l.own_id) AS agreement_id,
         l.agreement_id IS NULL AND o.own_id IS NULL AS is_standalone, coalesce(o.line, l.line) AS target_line,
         coalesce(l.currency, o.currency, 'USD') AS currency, coalesce(o.channel, l.channel, 'direct') AS channel,
         CASE WHEN l.entry = 'invoice' THEN l.amount ELSE -l.amount END AS amount, CASE WHEN l.entry = 'invoice' THEN l.tax ELSE -l.tax END AS tax,
         CASE WHEN l.service_end IS NULL THEN o.service_start ELSE l.service_start END AS service_start,
         coalesce(l.service_end, o.service_end) AS service_end,
         (l.is_in_dollars AND coalesce(l.currency, o.currency, 'USD') NOT IN (${dollar_currencies})
          OR o.is_in_dollars AND o.currency NOT IN (${dollar_currencies})) IS TRUE AS has_foreign_amount
  FROM lines l LEFT JOIN lines o ON o.invoice_id = l.corrects AND o.entry = 'invoice' AND l.entry <> 'invoice'
  QUALIFY row_number() OVER (PARTITION BY l.invoice_id, l.line
                             ORDER BY (o.agreement_id = l.agreement_id) IS NOT TRUE, o.line <> l.line, o.line) = 1
), accepted AS (
  -- An invoice of $500 on a contract in euros is omitted with its corrections, and listed in journal_checks.
  SELECT * EXCEPT (has_foreign_amount)
  FROM linked
  QUALIFY NOT bool_or(has_foreign_amount) OVER (PARTITION BY invoice_id)
)
SELECT l.* EXCEPT (target_line),
       entry = 'invoice' AND amount > 0 AND sum(CASE WHEN entry <> 'write_off' THEN amount END) OVER corrected = 0 AS is_void,
       billed_by_aws IS NOT NULL AS is_copy
FROM accepted l
LEFT JOIN (SELECT agreement_id AS billed_by_aws FROM gold.feed_invoices UNION SELECT agreement_id FROM silver.marketplace_invoice) AS aws
  ON billed_by_aws = agreement_id
WINDOW corrected AS (PARTITION BY agreement_id, CASE WHEN entry = 'invoice' THEN invoice_id ELSE corrects END, target_line)

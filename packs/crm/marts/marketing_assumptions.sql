-- What marketing_mart assumes where the data cannot decide. See docs/marts/marketing.md.
WITH identified AS (
  SELECT 'crm_lead' AS source_table, _key_scope AS key_scope, _source_key AS source_key FROM silver.crm_lead WHERE trim(email) <> ''
  UNION ALL
  SELECT 'crm_contact', _key_scope, _source_key FROM silver.crm_contact WHERE trim(email) <> ''
  UNION ALL
  SELECT 'partner_central_lead', _key_scope, pc_lead_id FROM silver.partner_central_lead WHERE payload_json::text ~ '"Email": ?"[^"]'
  UNION ALL
  -- Another source may have a website without its path.
  SELECT 'crm_deal', _key_scope, _source_key FROM silver.crm_deal
  WHERE account_id IN (SELECT account_id FROM silver.crm_account WHERE trim(website) ~* '^([a-z]+://)?[^/]+\.[^/]{2,}/?$')
), found AS (
  SELECT 'dollars' AS assumption, count(*) AS records,
         'Won deals without a currency count as USD. Run `lakewright pack set crm currency=CODE`.' AS remedy
  FROM silver.crm_deal
  WHERE is_won AND amount <> 0 AND coalesce(nullif(currency, ''), ${currency}) = ''
  HAVING count(*) > 0
  UNION ALL
  SELECT 'dollar_spend', count(*),
         'Spend without a currency counts as USD, although no deal is in USD. Run `lakewright pack set crm currency=CODE`.'
  FROM silver.marketing_spend
  WHERE amount <> 0 AND coalesce(nullif(currency, ''), ${currency}) = ''
    AND (SELECT bool_and(upper(coalesce(currency, '')) NOT IN ('', 'USD')) FROM silver.crm_deal)
  HAVING count(*) > 0
  UNION ALL
  SELECT 'distinct_spend', count(*),
         'Connectors report different amounts for one day, channel and campaign, and all count. Remove one, or rename its campaign.'
  FROM (SELECT source_key FROM gold.marketing_events WHERE event = 'spend' GROUP BY 1 HAVING count(*) > 1) AS repeated
  HAVING count(*) > 0
  UNION ALL
  SELECT 'distinct_' || event || 's', count(*) - count(i.source_key),
         'Leads without an email address and accounts without a plain website count twice if another source has them. Complete them in the CRM.'
  FROM gold.marketing_events e
  LEFT JOIN identified i ON i.source_table = e.source_table AND i.key_scope = e.key_scope AND i.source_key = e.source_key
  WHERE event IN ('lead', 'customer')
  GROUP BY event
  HAVING count(*) > count(i.source_key) AND count(DISTINCT concat(e.source_table, '/', e.key_scope)) > 1
)
SELECT * FROM found WHERE assumption NOT IN (${accepted_assumptions})

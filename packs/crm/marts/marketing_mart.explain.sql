-- Lists the leads, first won deals and spend of a month and channel.
SELECT source_table AS _table, key_scope AS _key_scope, source_key AS _source_key, event, day, is_mql, is_sql, amount_usd
FROM gold.marketing_events
WHERE (CAST(date_trunc('month', day) AS DATE) IS NOT DISTINCT FROM $1) AND channel = $2

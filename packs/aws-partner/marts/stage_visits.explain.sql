-- Returns the opportunity. Its history has the visits.
SELECT
  'partner_central_opportunity' AS _table, _key_scope, _source_key, lifecycle_stage, last_modified_at,
  CASE WHEN lifecycle_stage IS NOT DISTINCT FROM $3 THEN 'now' ELSE 'seen' END AS counted_as
FROM silver.partner_central_opportunity
WHERE _source_key = $1 AND _key_scope = $2

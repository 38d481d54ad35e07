-- Lists the opportunities that contribute to a row: those currently or previously in its stage.
SELECT
  o.catalog, o.pc_opportunity_id, v.lifecycle_stage, o.outcome, o.expected_revenue_usd, o.close_date,
  CASE WHEN v.opportunities = 1 THEN 'now' ELSE 'seen' END AS counted_as,
  v.moved_on, v.left_stage, v.left_censored, v.seconds_in_stage,
  'partner_central_opportunity' AS _table, o._key_scope, o._source_key
FROM gold.stage_visits v
JOIN silver.partner_central_opportunity o ON o.pc_opportunity_id = v.pc_opportunity_id AND o._key_scope = v.key_scope
WHERE v.entered = 1
  AND (v.lifecycle_stage IS NOT DISTINCT FROM $1)
  AND (v.partner_solution_id IS NOT DISTINCT FROM $2)
  AND (date_trunc('quarter', v.close_date) IS NOT DISTINCT FROM $3)

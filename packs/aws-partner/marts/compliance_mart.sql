-- Each input contributes rows of (day, area, kind, figure, amount), and figures become columns.
WITH checks AS (
  SELECT rejected_at AS checked_at, reason AS kind, 'rejected_records' AS figure, connector_id, entity, source_key, address_shard, address_offset
  FROM system.dead_letters
  UNION ALL
  -- Most results have no finding. Unlike NOT is_valid, this condition skips their row groups.
  SELECT checked_at, unnest(failed_rules), 'violations', connector_id, entity, source_key, address_shard, address_offset
  FROM system.data_quality_results WHERE is_valid IS FALSE
  UNION ALL
  -- This condition skips the pages without a warning.
  SELECT checked_at, unnest(warnings), 'warnings', connector_id, entity, source_key, address_shard, address_offset
  FROM system.data_quality_results WHERE warnings <> []
), findings AS (
  -- A record is checked by each entity that reads it, and again when it is replayed or redelivered.
  SELECT * FROM checks
  WHERE address_shard NOT IN (SELECT address_shard FROM system.removed_samples)
  QUALIFY row_number() OVER (PARTITION BY figure, kind, address_shard, address_offset ORDER BY checked_at, entity) = 1
    AND (source_key IS NULL
         OR row_number() OVER (PARTITION BY figure, kind, connector_id, entity, source_key ORDER BY checked_at, address_shard, address_offset) = 1)
), figures AS (
  SELECT day, 'audit' AS area, kind, 'actions' AS figure, actions AS amount FROM system.audit_days
  UNION ALL
  SELECT day, 'audit', kind, 'refused', refused FROM system.audit_days
  UNION ALL
  SELECT day, 'access', kind, 'accesses', accesses FROM system.access_days
  UNION ALL
  SELECT day, 'access', kind, 'refused_accesses', refused FROM system.access_days
  UNION ALL
  SELECT CAST(checked_at AS DATE), 'quality', kind, figure, 1 FROM findings
  UNION ALL
  SELECT changed_on, 'review', review_status, review_status AS figure, 1 FROM gold.review_changes
  UNION ALL
  SELECT changed_on, 'review', review_status, 'review_seconds', review_seconds FROM gold.review_changes
  UNION ALL
  SELECT CAST(invitation_date AS DATE), 'invitation', status, status AS figure, 1
  FROM silver.partner_central_invitation
  WHERE status IN ('ACCEPTED', 'REJECTED') AND (catalog IS DISTINCT FROM 'Sandbox')
)
SELECT
  day, area, kind,
  coalesce(sum(amount) FILTER (WHERE figure = 'actions'), 0) AS actions,
  coalesce(sum(amount) FILTER (WHERE figure = 'refused'), 0) AS refused,
  count(*) FILTER (WHERE figure = 'violations') AS violations,
  count(*) FILTER (WHERE figure = 'warnings') AS warnings,
  count(*) FILTER (WHERE figure = 'rejected_records') AS rejected_records,
  count(*) FILTER (WHERE figure = 'Submitted') AS submitted,
  count(*) FILTER (WHERE figure IN ('Approved', 'ACCEPTED')) AS approvals,
  count(*) FILTER (WHERE figure IN ('Rejected', 'REJECTED')) AS rejections,
  coalesce(sum(amount) FILTER (WHERE figure = 'review_seconds'), 0) AS review_seconds,
  count(amount) FILTER (WHERE figure = 'review_seconds') AS timed_reviews,
  coalesce(sum(amount) FILTER (WHERE figure = 'accesses'), 0) AS accesses,
  coalesce(sum(amount) FILTER (WHERE figure = 'refused_accesses'), 0) AS refused_accesses
FROM figures
GROUP BY day, area, kind

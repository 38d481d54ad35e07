-- One row for the start of each agreement and for each amendment. See docs/marts/revenue.md.
-- A second is added to each instant, so that an end at 23:59:59.999 is the following midnight.
WITH subscriptions AS (
  SELECT subscriber_account_id AS customer_id, coalesce(initial_agreement_id, agreement_id) AS chain_id,
         agreement_id, status, coalesce(currency, 'USD') AS currency, coalesce(monthly_fee, 0) AS monthly_fee,
         contract_value IS NOT NULL AS has_value, instalment_days, instalment_amounts,
         coalesce(start_date, accepted_at, last_updated_at) AS start_at,
         (coalesce(end_date, agreed_end) + INTERVAL '1 second')::date AS end_day,
         resource_type, _version AS version, _commit_seq AS arrival
  FROM silver.subscription
), chained AS (
  -- Two connectors may have read the same agreement.
  SELECT * FROM subscriptions
  QUALIFY row_number() OVER (PARTITION BY customer_id, agreement_id ORDER BY version DESC, arrival DESC) = 1
    AND coalesce(status, '') NOT IN ('rolled_back', 'superseded')
    AND coalesce(resource_type, '') <> 'ProfessionalServicesProduct'
), followed AS (
  SELECT *, (lead(start_at) OVER (PARTITION BY customer_id, chain_id ORDER BY start_at, agreement_id)
             + INTERVAL '1 second')::date AS next_start
  FROM chained
), instalments AS (
  -- The extra element keeps agreements that have no instalments.
  SELECT customer_id, chain_id, agreement_id, status, currency, monthly_fee, has_value, start_at, end_day, next_start,
         unnest(instalment_days) AS due, unnest(array_append(instalment_amounts, '0')) AS amount
  FROM followed
), agreements AS (
  SELECT customer_id, chain_id, agreement_id, status, currency, monthly_fee, has_value, start_at, end_day, next_start,
         sum(CASE WHEN due::date >= next_start THEN amount::decimal(28, 8) END) AS unbilled
  FROM instalments
  GROUP BY customer_id, chain_id, agreement_id, status, currency, monthly_fee, has_value, start_at, end_day, next_start
), deliveries AS (
  SELECT subscriber_account_id AS customer_id, agreement_id, status, last_updated_at, contract_value,
         -- Versions that were stored before the connector read terms have no agreed_end.
         coalesce(agreed_end, CASE WHEN status = 'active' THEN end_date END) AS agreed_end,
         _commit_seq, _address_offset, _change_commit
  FROM silver.subscription__all_changes
  WHERE _change IN ('insert', 'update_after', 'version')
), in_order AS (
  -- A version that arrives after a newer one is ignored.
  SELECT * FROM deliveries
  QUALIFY last_updated_at = max(last_updated_at) OVER (
    PARTITION BY customer_id, agreement_id ORDER BY _commit_seq, _address_offset, _change_commit ROWS UNBOUNDED PRECEDING)
), last_delivered AS (
  SELECT * FROM in_order
  QUALIFY last_updated_at IS DISTINCT FROM lead(last_updated_at) OVER (
    PARTITION BY customer_id, agreement_id ORDER BY _commit_seq, _address_offset, _change_commit)
), versions AS (
  SELECT a.*, v.last_updated_at, v.agreed_end, v.contract_value, v.status = 'active' AS is_active,
         (a.start_at + INTERVAL '1 second')::date AS start_day,
         (v.agreed_end + INTERVAL '1 second')::date AS term_end,
         CASE WHEN v.status = a.status AND a.status IN ('cancelled', 'terminated', 'archived', 'replaced')
              THEN (v.last_updated_at + INTERVAL '1 second')::date END AS closed_day
  FROM agreements a
  JOIN last_delivered v ON v.agreement_id = a.agreement_id AND (v.customer_id IS NOT DISTINCT FROM a.customer_id)
  WHERE v.contract_value IS NOT NULL OR NOT a.has_value
), numbered AS (
  SELECT *, row_number() OVER agreement = 1 AS is_start, least(end_day, min(closed_day) OVER agreement) AS own_stop
  FROM versions
  WINDOW agreement AS (PARTITION BY customer_id, chain_id, start_at, agreement_id ORDER BY last_updated_at
                       ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING)
), dated AS (
  SELECT *,
         CASE WHEN is_start THEN start_day
              ELSE greatest(start_day, (last_updated_at + INTERVAL '1 second')::date) END AS from_day,
         CASE WHEN status IN ('renewed', 'replaced') THEN coalesce(next_start, own_stop + 31)
              ELSE least(own_stop, next_start) END AS stop_day
  FROM numbered
  WHERE is_start OR is_active
), compared AS (
  SELECT *,
         CASE WHEN is_start THEN contract_value ELSE contract_value - lag(contract_value) OVER chain END AS booked_local,
         NOT is_start OR lag(stop_day) OVER chain >= start_day AND lag(currency) OVER chain = currency AS carries,
         lag(unbilled) OVER chain AS unbilled_before, lag(term_end) OVER chain AS term_end_before
  FROM dated
  WINDOW chain AS (PARTITION BY customer_id, chain_id ORDER BY start_at, agreement_id, last_updated_at)
), steps AS (
  SELECT *, ((booked_local::decimal(18, 2)
              - coalesce(CASE WHEN is_start AND carries THEN unbilled_before END, 0)::decimal(18, 2)) * 100)::bigint AS cents
  FROM compared
  WHERE is_start OR (booked_local IS DISTINCT FROM 0) OR (term_end IS DISTINCT FROM term_end_before)
)
SELECT agreement_id, last_updated_at, customer_id, chain_id, currency, from_day,
       least(stop_day, lead(from_day) OVER chain) AS until_day, agreed_end, booked_local::decimal(18, 2) AS booked_local,
       (amortize(cents, from_day, term_end, carries) OVER chain * '0.01'::decimal(3, 2) + monthly_fee)::decimal(18, 2) AS mrr_local
FROM steps
WINDOW chain AS (PARTITION BY customer_id, chain_id ORDER BY start_at, agreement_id, last_updated_at)

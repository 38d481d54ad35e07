WITH stages AS (
  SELECT
    lifecycle_stage, partner_solution_id, date_trunc('quarter', close_date) AS close_quarter,
    sum(opportunities) AS opportunities,
    sum(open_opportunities) AS open_opportunities,
    sum(won) AS won,
    sum(lost) AS lost,
    sum(value_usd) FILTER (WHERE open_opportunities = 1) AS pipeline_value_usd,
    count(*) FILTER (WHERE open_opportunities = 1 AND value_usd IS NULL) AS without_value,
    sum(value_usd) FILTER (WHERE won = 1) AS won_value_usd,
    max(unconverted_currency) FILTER (WHERE open_opportunities = 1) AS open_currency,
    max(unconverted_currency) FILTER (WHERE won = 1) AS won_currency,
    sum(entered) AS entered,
    sum(reached) AS reached,
    sum(passed) AS passed,
    sum(moved_on) AS moved_on,
    sum(left_stage) AS left_stage,
    sum(left_censored) AS left_censored,
    sum(seconds_in_stage) AS seconds_in_stage,
    sum(timed_wins) AS timed_wins,
    sum(seconds_to_win) AS seconds_to_win
  FROM gold.stage_visits
  GROUP BY 1, 2, 3
)
SELECT
  lifecycle_stage, partner_solution_id, close_quarter, opportunities, open_opportunities, won, lost,
  CAST(CASE WHEN open_currency IS NULL THEN coalesce(pipeline_value_usd, 0) END AS DECIMAL(38, 2)) AS pipeline_value_usd,
  without_value,
  CAST(CASE WHEN won_currency IS NULL THEN coalesce(won_value_usd, 0) END AS DECIMAL(38, 2)) AS won_value_usd,
  entered, moved_on,
  CAST(passed AS DOUBLE) / nullif(reached, 0) AS stage_conversion,
  left_stage, left_censored,
  CAST(seconds_in_stage AS DOUBLE) / nullif(left_stage - left_censored, 0) / 86400.0 AS avg_days_in_stage,
  CAST(sum(won) OVER w AS DOUBLE) / nullif(sum(won + lost) OVER w, 0) AS win_rate,
  CAST(seconds_to_win AS DOUBLE) / nullif(timed_wins, 0) / 86400.0 AS avg_days_to_win,
  coalesce(open_currency, won_currency) AS unconverted_currency
FROM stages
WHERE entered > 0
WINDOW w AS (PARTITION BY partner_solution_id, close_quarter)

-- Each customer's features in its last active month, so that a lost customer keeps its segment.
WITH months AS (
  SELECT customer_id, month, is_active, tenure_months, mrr_usd, mrr_trend,
         -- The first and last months are usually incomplete. A trend that reaches back to the first shows steady usage as growth.
         CASE WHEN tenure_months > 6 THEN usage_trend END AS usage_trend,
         coalesce(nullif(avg(CASE WHEN tenure_months > 0 THEN usage_usd END) OVER recent, 0),
                  greatest(usage_usd, max(usage_usd) OVER recent), 0)::decimal(18, 2) AS usage_usd
  FROM platinum.customer_features
  WINDOW recent AS (PARTITION BY customer_id ORDER BY month ROWS BETWEEN 3 PRECEDING AND 1 PRECEDING)
), latest AS (
  SELECT *, (mrr_usd + usage_usd)::decimal(18, 2) AS monthly_usd, usage_usd::double / nullif(mrr_usd + usage_usd, 0)::double AS usage_share
  FROM months
  WHERE is_active
  QUALIFY row_number() OVER (PARTITION BY customer_id ORDER BY month DESC) = 1
), measured AS (
  SELECT customer_id, monthly_usd, usage_share, tenure_months,
         coalesce(mrr_trend, 0) * (1 - usage_share) + coalesce(usage_trend, 0) * usage_share AS growth
  FROM latest
  WHERE monthly_usd > 0
)
-- Whole scores from 0 to 100 have equal weight, and add up alike in any order.
SELECT *, round(50 * (2 * rank() OVER (ORDER BY monthly_usd) + count(*) OVER (PARTITION BY monthly_usd) - 2)::double / count(*) OVER ())::bigint AS size_score,
       round(100 * usage_share)::bigint AS usage_score, round(50 + 100 * least(greatest(growth, -0.5), 0.5))::bigint AS growth_score,
       least(2 * tenure_months, 100)::bigint AS tenure_score
FROM measured

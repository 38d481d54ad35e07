-- The MRR bridge by customer and month. Only customers with several products are grouped, which saves memory.
SELECT month, customer_id, opening_usd, new_usd, expansion_usd, reactivation_usd, contraction_usd, churn_usd, fx_usd,
       mrr_usd, arr_usd, usage_usd, mrr_year_ago_usd, was_active, is_active, unpriced, billed_usd,
       customer_name, product_churn_usd, known_mrr_usd, known_arr_usd, known_usage_usd, unpriced_usage, unpriced_mrr, unpriced_billed
FROM gold.product_revenue_mart
WHERE products = 1
UNION ALL
SELECT month, customer_id, sum(opening_usd)::decimal(18, 2), sum(new_usd)::decimal(18, 2), sum(expansion_usd)::decimal(18, 2),
       sum(reactivation_usd)::decimal(18, 2), sum(contraction_usd)::decimal(18, 2), sum(churn_usd)::decimal(18, 2),
       sum(fx_usd)::decimal(18, 2), sum(mrr_usd)::decimal(18, 2), sum(arr_usd)::decimal(18, 2), sum(usage_usd)::decimal(18, 2),
       sum(mrr_year_ago_usd)::decimal(18, 2), bool_or(was_active), bool_or(is_active), sum(unpriced)::bigint,
       sum(billed_usd)::decimal(18, 2), customer_name, sum(product_churn_usd)::decimal(18, 2),
       (CASE WHEN sum(mrr_usd) <> 0 OR sum(unpriced_mrr) = 0 THEN sum(mrr_usd) END)::decimal(18, 2),
       (CASE WHEN sum(mrr_usd) <> 0 OR sum(unpriced_mrr) = 0 THEN sum(arr_usd) END)::decimal(18, 2), sum(known_usage_usd)::decimal(18, 2),
       sum(unpriced_usage)::bigint, sum(unpriced_mrr)::bigint, sum(unpriced_billed)::bigint
FROM gold.product_revenue_mart
WHERE products > 1
GROUP BY month, customer_id, customer_name

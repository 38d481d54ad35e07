SELECT date_trunc('month', min(usage_time))::date AS first_month FROM silver.daily_usage

SELECT min(month) AS first_month FROM gold.usage_months

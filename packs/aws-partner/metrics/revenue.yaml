# Recurring revenue from AWS Marketplace agreements. See docs/marts/revenue.md.
models:
  - name: revenue
    description: "the MRR bridge by customer and month"
    table: revenue_mart
    time: month
    step: month
    dimensions: [customer_id]
    missing:
      unpriced: [mrr_usd, arr_usd, opening_usd, new_usd, expansion_usd, reactivation_usd, contraction_usd, churn_usd, fx_usd, usage_usd, billed_usd]
  - name: contracts
    description: "revenue by agreement and month, with its product and opportunity"
    table: contract_mart
    time: month
    step: month
    until: today
    dimensions: [agreement_id, customer_id, chain_id, product_id, offer_id, currency, pc_opportunity_id, partner_solution_id, aws_origin]
    joins: [{table: marketplace_product, on: {id: product_id}, take: {product: title}}]
    missing:
      unpriced: [mrr_usd, usage_usd, billed_usd]

metrics:
  - name: mrr
    description: "monthly recurring revenue in USD at the end of the period"
    model: revenue
    expression: SUM(mrr_usd)
    at: last
  - name: arr
    description: "12 times MRR"
    model: revenue
    expression: SUM(arr_usd)
    at: last
  - name: opening_mrr
    description: "MRR at the start of the period"
    model: revenue
    expression: SUM(opening_usd)
    at: first
  - name: new_mrr
    description: "MRR of customers that became active for the first time"
    model: revenue
    expression: SUM(new_usd)
  - name: expansion_mrr
    description: "increases in the MRR of customers that stayed active"
    model: revenue
    expression: SUM(expansion_usd)
  - name: reactivation_mrr
    description: "MRR of customers that became active again"
    model: revenue
    expression: SUM(reactivation_usd)
  - name: contraction_mrr
    description: "decreases in the MRR of customers that stayed active, as a negative amount"
    model: revenue
    expression: SUM(contraction_usd)
  - name: churned_mrr
    description: "MRR of customers that became inactive, as a negative amount"
    model: revenue
    expression: SUM(churn_usd)
  - name: fx_mrr
    description: "change in MRR that exchange rates caused"
    model: revenue
    expression: SUM(fx_usd)
  - name: net_new_mrr
    description: "change in MRR, excluding exchange rates"
    model: revenue
    expression: SUM(new_usd + expansion_usd + reactivation_usd + contraction_usd + churn_usd)
  - name: churn_rate
    description: "share of opening MRR that churned per month"
    model: revenue
    expression: 0 - SUM(churn_usd) / SUM(opening_usd)
  - name: net_retention
    description: "MRR of the customers that had MRR a year earlier, divided by their MRR then"
    model: revenue
    expression: (SUM(mrr_usd) WHERE mrr_year_ago_usd > 0) / SUM(mrr_year_ago_usd)
    at: last
  - name: gross_retention
    description: "net retention with each customer capped at its MRR a year earlier"
    model: revenue
    expression: SUM(least(mrr_usd, mrr_year_ago_usd)) / SUM(mrr_year_ago_usd)
    at: last
  - name: active_customers
    description: "number of active customers at the end of the period"
    model: revenue
    expression: COUNT(*) WHERE is_active
    at: last
  - name: customer_churn_rate
    description: "share of active customers that became inactive per month"
    model: revenue
    expression: (COUNT(*) WHERE was_active AND NOT is_active) / (COUNT(*) WHERE was_active)
  - name: usage_revenue
    description: "estimated revenue from usage in USD"
    model: revenue
    expression: SUM(usage_usd)
  - name: billed_revenue
    description: "invoices less credit memos in USD"
    model: revenue
    expression: SUM(billed_usd)
  - name: contract_mrr
    description: "MRR at the end of the period"
    model: contracts
    expression: SUM(mrr_usd)
    at: last
  - name: contract_usage
    description: "estimated revenue from usage in USD"
    model: contracts
    expression: SUM(usage_usd)
  - name: contract_billed
    description: "invoices less credit memos in USD"
    model: contracts
    expression: SUM(billed_usd)
  - name: bookings
    description: "new money in USD"
    model: contracts
    expression: SUM(booked_usd)

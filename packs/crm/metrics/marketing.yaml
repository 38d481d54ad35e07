models:
  - name: marketing
    description: Leads, new customers and spend by month and channel
    table: marketing_mart
    time: month
    step: month
    dimensions: [channel]

metrics:
  - name: leads
    description: Number of leads created
    model: marketing
    expression: SUM(leads)
  - name: mqls
    description: Number of those leads that became marketing qualified
    model: marketing
    expression: SUM(mqls)
  - name: sqls
    description: Number of those leads that became sales qualified
    model: marketing
    expression: SUM(sqls)
  - name: new_customers
    description: Number of accounts with their first won deal
    model: marketing
    expression: SUM(new_customers)
  - name: new_customer_value
    description: Amount of first won deals, in USD
    model: marketing
    expression: SUM(won_usd)
    missing: unpriced - unpriced_spend
  - name: spend
    description: Marketing spend in USD
    model: marketing
    expression: SUM(spend_usd)
    missing: unpriced_spend
  - name: mql_to_sql
    description: Share of marketing qualified leads that became sales qualified
    model: marketing
    expression: SUM(sqls) / SUM(mqls)
  - name: cac
    description: Customer acquisition cost, in USD of spend per new customer
    model: marketing
    expression: SUM(spend_usd) / SUM(new_customers)
    missing: unpriced_spend
  - name: roi
    description: Return on spend, where 0 is break-even
    model: marketing
    expression: (SUM(won_usd) - SUM(spend_usd)) / SUM(spend_usd)
    missing: unpriced

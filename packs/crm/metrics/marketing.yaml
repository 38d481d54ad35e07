# Salesforce's CloseDate has no time of day.
dates: [crm_deal.closes_at]

models:
  - name: marketing
    label: Marketing
    description: Leads, new customers and spend by month and channel
    table: marketing_mart
    time: month
    step: month
    dimensions:
      - {name: channel, label: Channel}
      - name: channel_name
        label: Channel name
        description: The channel as reports show it
        expression: "CASE channel WHEN 'aws' THEN 'AWS' ELSE upper(left(channel, 1)) || replace(substr(channel, 2), '_', ' ') END"
    lacks_rate: {unconverted_currency: [won_usd, spend_usd]}
    unconverted:
      table: marketing_events
      currency: unconverted_currency
      amounts:
        won_usd: CASE WHEN event = 'customer' THEN unconverted_amount END
        CASE WHEN spend_rows > unpriced_spend THEN spend_usd END: CASE WHEN event = 'spend' THEN unconverted_amount END
      converted:
        won_usd: CASE WHEN event = 'customer' THEN amount_usd END
        CASE WHEN spend_rows > unpriced_spend THEN spend_usd END: CASE WHEN event = 'spend' THEN amount_usd END

metrics:
  - name: leads
    label: Leads
    format: integer
    description: Number of leads created
    model: marketing
    expression: SUM(leads)
  - name: mqls
    label: MQLs
    format: integer
    description: Number of those leads that became marketing qualified
    model: marketing
    expression: SUM(mqls)
  - name: sqls
    label: SQLs
    format: integer
    description: Number of those leads that became sales qualified
    model: marketing
    expression: SUM(sqls)
  - name: new_customers
    label: New customers
    format: integer
    description: Number of accounts with their first won deal
    model: marketing
    expression: SUM(new_customers)
    missing: unassigned_deals
    missing_reason: for won deals without an account
  - name: new_customer_value
    label: New customer value
    format: usd
    description: Amount of first won deals, in USD
    model: marketing
    expression: SUM(won_usd)
    missing: unpriced - unpriced_spend + unassigned_deals
    missing_reason: for won deals without an amount or an account
  - name: spend
    label: Spend
    format: usd
    description: Marketing spend in USD
    model: marketing
    expression: SUM(CASE WHEN spend_rows > unpriced_spend THEN spend_usd END)
    missing: unpriced_spend
  - name: mql_to_sql
    label: MQL to SQL
    default_by: [channel]
    format: percent
    description: Share of marketing qualified leads that became sales qualified
    model: marketing
    expression: SUM(sqls) / SUM(mqls)
  - name: cac
    label: CAC
    default_by: [channel]
    format: usd
    description: Customer acquisition cost, in USD of spend per new customer
    model: marketing
    expression: SUM(CASE WHEN spend_rows > unpriced_spend THEN spend_usd END) / SUM(new_customers)
    missing: unpriced_spend + customers_without_spend + unassigned_deals
    missing_reason: for customers in months without uploaded spend, won deals without an account, or spend without an amount
  - name: roi
    label: ROI
    default_by: [channel]
    format: percent
    description: Return on spend, where 0 is break-even
    model: marketing
    expression: (SUM(won_usd) - SUM(spend_usd)) / SUM(spend_usd)
    missing: unpriced + customers_without_spend + unassigned_deals + unmatched_spend
    missing_reason: for months without uploaded spend, channels that no lead has, or missing amounts or accounts

title: Customers
description: Who pays you, and how much of their revenue you keep.
position: 70
period: last_12_months
filters: [customer_name]
needs:
  - {connect: aws, text: Connect AWS Marketplace to read your customers and their agreements.}
blocks:
  - title: Active customers
    show: figure
    metrics: [revenue.active_customers]
  - title: ARR
    show: figure
    metrics: [revenue.arr]
  - title: Net retention
    description: Of MRR a year earlier.
    show: figure
    metrics: [revenue.net_retention]
    period: last_month
    headline: [home]
    empty: Known a year after the first MRR.
  - title: Gross retention
    description: Without expansion.
    show: figure
    metrics: [revenue.gross_retention]
    period: last_month
    empty: Known a year after the first MRR.
  - title: Revenue kept by cohort
    description: MRR and usage as a share of the first month's, by the quarter in which customers began and the months since.
    show: grid
    packs: [aws-outlook]
    metrics: [retention.cohort_revenue_retention]
    by: [cohort_quarter, months_since_start]
    where:
      - months_since_start % 3 = 0 AND months_since_start BETWEEN 3 AND 24
      - cohort_quarter > current_date - INTERVAL '3 years'
    period: none
    width: full
    empty: Known three months after the first customer began to pay.
  - title: Largest customers
    description: The change, usage and invoices are those of the period.
    metrics: [revenue.mrr, net_new_mrr, usage_revenue, billed_revenue]
    by: [customer_name, customer_id]
    order: [mrr desc, billed_revenue desc, customer_name]
    omit_zeros: true
    limit: 10
    columns:
      - &customer {name: customer_name, link: customer, key: [customer_id]}
      - {name: mrr}
      - {name: net_new_mrr, label: Change in MRR}
      - {name: usage_revenue, label: Usage}
      - {name: billed_revenue, label: Billed}
  - title: Customers that left
    metrics: [revenue.churned_mrr]
    by: [month, customer_name, customer_id]
    order: [month desc, churned_mrr]
    omit_zeros: true
    limit: 10
    empty: No customer left in this period.
    columns:
      - *customer
      - {name: month, label: Left in}
      - {name: churned_mrr}

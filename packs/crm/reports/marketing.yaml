title: Marketing
description: What each channel costs, and the leads and customers that it brings.
position: 80
period: last_12_months
filters: [channel_name]
needs:
  - {connect: salesforce, text: Connect Salesforce to read your leads and deals.}
  - {connect: hubspot, text: Or connect HubSpot.}
  - &spend
    upload: marketing_spend
    columns: [day, channel, campaign, amount, currency]
    text: Upload your marketing spend to see costs and returns. Name each channel as your CRM names the source.
blocks:
  - title: New customers
    show: figure
    metrics: [marketing.new_customers]
  - title: Spend
    show: figure
    metrics: [marketing.spend]
    empty: Needs an upload of spend.
  - title: Cost per customer
    description: All spend, divided by the new customers.
    show: figure
    metrics: [marketing.cac]
    good: down
    trend: none
    empty: Needs spend and a new customer.
  - title: Return on spend
    description: From first deals. 0% is break-even.
    show: figure
    metrics: [marketing.roi]
    trend: none
    empty: Needs spend.
  # Both charts keep the channels without values, so that a channel has one colour.
  - title: Spend by channel
    show: bars
    metrics: [marketing.spend]
    by: [(time), channel_name]
    stacked: true
    empty: This period has no spend.
    needs: [*spend]
  - title: Leads by channel
    show: bars
    metrics: [marketing.leads]
    by: [(time), channel_name]
    stacked: true
    empty: No lead was created in this period.
  - title: Channels to review
    description: The lowest return comes first. A deal's own source gets all the credit.
    metrics: [marketing.spend, leads, sqls, new_customers, new_customer_value, cac, roi]
    by: [channel_name]
    order: [roi, leads desc]
    limit: 30
    columns:
      - {name: channel_name, label: Channel}
      - {name: roi, label: Return}
      - {name: spend, format: &dollars "$#,##0"}
      - {name: leads}
      - {name: sqls, label: Sales qualified}
      - {name: new_customers}
      - {name: new_customer_value, label: First deals, format: *dollars}
      - {name: cac, label: Cost per customer, format: *dollars}

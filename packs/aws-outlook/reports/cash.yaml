title: Cash
description: What AWS and your other customers are expected to pay you, after fees.
position: 20
filters: [customer_name, product, channel]
needs:
  - {connect: aws, text: "Connect AWS Marketplace with its seller data feeds, which report fees and payouts."}
blocks:
  - title: Next payouts
    description: A large invoice can slip to the following payday.
    show: figure
    metrics: [forecast.expected_payouts]
    period: next_30_days
    trend: none
  - title: Payouts in a quarter
    show: figure
    metrics: [forecast.expected_payouts]
    period: next_90_days
    trend: none
    headline: [home]
  - title: Payouts in a year
    show: figure
    metrics: [forecast.expected_payouts]
    period: next_12_months
    trend: none
  - title: Doubtful
    description: Left out of the forecast.
    show: figure
    metrics: [forecast.doubtful_payouts]
    period: none
    trend: none
    good: down
  - title: Cumulative cash
    description: From today to the end of each month, without new sales. Eight outcomes in ten should be between low and high.
    show: lines
    metrics: [cash_range.cumulative_cash, cumulative_cash_low, cumulative_cash_high]
    by: [month]
    period: none
    headline: [home]
  - title: Expected payouts
    description: Usage and automatic renewals are estimated. New sales are not included.
    show: bars
    metrics: [forecast.contracted_payouts, estimated_payouts]
    by: [month]
    stacked: true
    period: next_12_months
    columns: [{name: month}, {name: contracted_payouts, label: Contracted}, {name: estimated_payouts, label: Estimated}]
  - title: Received payouts
    description: Transfers that reached your bank.
    show: bars
    packs: [aws-feeds]
    metrics: [transfers.received]
    by: [month]
    period: last_12_months
  - title: Invoices to chase
    description: Long overdue, or due from a customer that has stopped paying.
    metrics: [forecast.doubtful_payouts]
    by: [customer_name, customer_id, product, invoice_id]
    filters: {certainty: [doubtful], basis: [open invoice]}
    period: none
    omit_zeros: true
    order: [doubtful_payouts desc]
    limit: 15
    empty: No invoice is doubtful.
    columns:
      - {name: customer_name, link: customer, key: [customer_id]}
      - {name: product}
      - {name: invoice_id, link: invoice, key: [invoice_id]}
      - {name: doubtful_payouts, label: Amount}
  - title: Largest payouts
    metrics: [forecast.expected_payouts]
    by: [day, customer_name, customer_id, product, basis, certainty]
    period: next_90_days
    omit_zeros: true
    order: [expected_payouts desc]
    limit: 15
    empty: No payout is expected in the next 90 days.
    columns:
      - {name: customer_name, link: customer, key: [customer_id]}
      - {name: product}
      - {name: basis}
      - {name: certainty}
      - {name: day, label: Expected}
      - {name: expected_payouts, label: Amount}
  - title: Accuracy of earlier forecasts
    description: The error on the agreements that each forecast knew, and what later sales added.
    metrics: [forecast_accuracy.cumulative_cash_error, cash_range_hits, known_payout_error, new_payout_share]
    by: [months_ahead]
    period: none
    order: [months_ahead]
    empty: The first forecast is scored when the month after it has ended.

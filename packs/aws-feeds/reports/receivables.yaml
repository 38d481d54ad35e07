title: Receivables
description: What buyers and AWS still owe you after AWS's fees, and which invoices are late.
position: 30
period: last_12_months
filters: [customer_name, product, reseller, channel]
needs:
  - {connect: aws, text: Connect AWS Marketplace with its seller data feeds to read your invoices and their payments.}
blocks:
  - title: Outstanding
    description: Not yet paid out to you.
    show: figure
    metrics: [receivables.outstanding]
    period: none
    trend: none
    empty: Nothing is outstanding.
  # Earlier versions of the pack lack the metric overdue, and Home must work with them.
  - title: Overdue
    description: Past due and unpaid today.
    show: figure
    metrics: [receivables.awaiting_buyer]
    filters: {age: [1-30, 31-60, 61-90, over 90]}
    period: none
    trend: none
    good: down
    headline: [home]
    empty: Nothing is overdue.
  - title: Not yet due
    description: Within the payment term.
    show: figure
    metrics: [receivables.awaiting_buyer]
    filters: {age: [not due]}
    period: none
    trend: none
    empty: No open invoice is within its term.
  - title: Awaiting payout
    description: Collected by AWS.
    show: figure
    metrics: [receivables.awaiting_payout]
    period: none
    trend: none
    empty: AWS has paid out all that it collected.
  - title: Ageing by month
    description: Outstanding at each month's end, by days overdue.
    show: bars
    packs: [aws-outlook]
    metrics: [receivable_history.receivable_balance]
    by: [(time), age]
    stacked: true
    empty: Nothing was outstanding in this period.
  - title: Ageing by customer
    description: Not yet paid by the buyer, by days overdue.
    show: bars
    metrics: [receivables.awaiting_buyer]
    by: [customer_name, age]
    stacked: true
    order: [awaiting_buyer desc]
    omit_zeros: true
    period: none
    empty: Buyers have paid every invoice.
  - title: Overdue invoices
    description: Your share, with your tax and after AWS's fees. A negative amount is a credit memo that offsets no invoice.
    sql: |
      SELECT customer_id, customer_name, product, reseller, channel, invoice_id, coalesce(due_date, invoice_date) AS due_date, days_overdue,
             currency, awaiting_buyer
      FROM gold.open_items
      WHERE is_current AND awaiting_buyer <> 0 AND days_overdue > 0
    by: [customer_id, customer_name, product, reseller, channel, invoice_id, due_date, currency]
    dimensions: [customer_name, product, reseller, channel]
    period: none
    order: [days_overdue desc, invoice_id]
    limit: 50
    empty: No invoice is overdue.
    columns:
      - {name: customer_name, label: Customer, link: customer, key: [customer_id]}
      - {name: awaiting_buyer, label: Owed to you, format: "#,##0.00"}
      - {name: currency, label: Currency}
      - {name: due_date, label: Due}
      - {name: days_overdue, label: Days overdue, format: integer}
      - {name: invoice_id, label: Invoice, link: invoice, key: [invoice_id]}
      - {name: product, label: Product}
  - title: Tax by jurisdiction
    description: Tax on the period's invoices, less refunds.
    metrics: [taxes.invoiced_tax]
    by: [jurisdiction, liable_party, currency]
    order: [invoiced_tax desc]
    limit: 20
    empty: No invoice of this period had tax.
    needs:
      - {connect: aws, text: Tax appears here once the tax item feed has rows.}
    columns:
      - {name: jurisdiction}
      - {name: liable_party}
      - {name: currency, label: Charged in}
      - {name: invoiced_tax, label: Tax in USD}

title: Revenue
description: Recurring revenue, what changed it, and how bookings and invoices become revenue.
position: 10
period: last_12_months
filters: [customer_name, product, channel]
needs:
  - {connect: aws, text: Connect AWS Marketplace to read your agreements.}
blocks:
  - title: MRR
    show: figure
    metrics: [revenue.mrr]
    headline: [home, month_end]
  - title: Recognized revenue
    show: figure
    metrics: [recognition.recognized_revenue]
    headline: [month_end]
  - title: Billed revenue
    show: figure
    metrics: [revenue.billed_revenue]
    headline: [month_end]
    needs: &invoices
      - {connect: aws, text: Add the seller data feeds to read your invoices.}
  - title: Deferred revenue
    show: figure
    metrics: [recognition.deferred_revenue]
    headline: [month_end]
    needs: *invoices
  - title: MRR by product
    show: bars
    metrics: [revenue.mrr]
    by: [(time), product]
    stacked: true
    omit_zeros: true
  - title: MRR bridge
    show: waterfall
    metrics: [revenue.opening_mrr, new_mrr, expansion_mrr, reactivation_mrr, contraction_mrr, churned_mrr, fx_mrr, mrr]
    totals: [opening_mrr, mrr]
    headline: [home]
    columns:
      - {name: opening_mrr, label: Opening}
      - {name: new_mrr, label: New}
      - {name: expansion_mrr, label: Expansion}
      - {name: reactivation_mrr, label: Reactivation}
      - {name: contraction_mrr, label: Contraction}
      - {name: churned_mrr, label: Churn}
      - {name: fx_mrr, label: Exchange rates}
      - {name: mrr, label: Closing}
  - title: Recognized revenue against budget
    show: budget
    metrics: [recognition.recognized_revenue]
    by: [month]
    empty: There is no budget to compare with.
  - title: MRR against budget
    show: budget
    metrics: [revenue.mrr]
    by: [month]
    empty: There is no budget to compare with.
  - title: MRR lost
    description: Customers that left or pay less, latest first.
    metrics: [revenue.lost_mrr]
    by: [month, customer_name, customer_id]
    order: [month desc, lost_mrr]
    omit_zeros: true
    limit: 10
    width: half
    empty: No customer left or reduced its MRR in this period.
    columns:
      - &customer {name: customer_name, link: customer, key: [customer_id]}
      - {name: month}
      - {name: lost_mrr, label: Change}
  - title: MRR gained
    description: Customers that joined, returned or pay more, latest first.
    metrics: [revenue.gained_mrr]
    by: [month, customer_name, customer_id]
    order: [month desc, gained_mrr desc]
    omit_zeros: true
    limit: 10
    width: half
    empty: No customer added MRR in this period.
    columns:
      - *customer
      - {name: month}
      - {name: gained_mrr, label: Change}
  - title: From invoices to revenue
    description: Deferred less unbilled revenue grows by what is billed and by bad debts, and falls by what is recognized. Commitments are earned evenly over their terms.
    metrics: [recognition.recognition_billings, recognized_revenue, bad_debts, fx_deferred, deferred_revenue, unbilled_revenue]
    by: [month]
    order: [month desc]
    limit: 24
    needs: *invoices
  - title: From bookings to revenue
    description: Backlog grows by what is booked, and falls as commitments are earned. Usage and monthly fees are not booked.
    metrics: [recognition.recognition_bookings, revenue_from_commitments, backlog_adjustments, fx_backlog, recognition_backlog]
    by: [month]
    order: [month desc]
    limit: 24
    columns:
      - {name: month}
      - {name: recognition_bookings}
      - {name: revenue_from_commitments, label: Earned}
      - {name: backlog_adjustments}
      - {name: fx_backlog}
      - {name: recognition_backlog}

title: Renewals
description: The contracts that end soon, and those that need attention.
position: 40
filters: [customer_name, product, reseller]
needs:
  - {connect: aws, text: Connect AWS Marketplace to read your agreements and their renewal terms.}
blocks:
  - title: ARR at risk
    description: Of contracts that end soon or have just lapsed.
    show: figure
    metrics: [renewal_risk.arr_at_risk]
    period: none
    trend: none
    good: down
    headline: [home]
  - title: Renewals at risk
    description: Contracts with a sign of risk.
    show: figure
    metrics: [renewal_risk.renewals_at_risk]
    period: none
    trend: none
    good: down
  - title: ARR to renew
    show: figure
    packs: [aws-partner]
    metrics: [renewals.renewing_arr]
    period: next_90_days
    trend: none
  - title: Net retention with usage
    show: figure
    metrics: [retention.net_revenue_retention]
    period: last_month
    trend: none
  - title: Renewals to act on
    description: Act before automatic renewal is locked, the term ends or the grace period is over.
    metrics: [renewal_risk.arr_at_risk]
    by: [deadline, customer_name, customer_id, product, agreement_id, reasons, renewal_date, renewal_offer]
    period: none
    order: [deadline, arr_at_risk desc]
    limit: 50
    empty: No renewal is at risk.
    columns:
      - {name: customer_name, link: customer, key: [customer_id]}
      - {name: arr_at_risk, label: ARR}
      - {name: deadline}
      - {name: reasons}
      - {name: product}
      - {name: renewal_date}
      - {name: renewal_offer}
  - title: ARR due for renewal
    description: By the month in which the next term begins.
    show: bars
    packs: [aws-partner]
    metrics: [renewals.renewing_arr]
    by: [month, product]
    stacked: true
    period: next_12_months
    width: full
  - title: Next renewals
    packs: [aws-partner]
    metrics: [renewals.renewing_arr]
    by: [day, customer_name, customer_id, product, agreement_id, reseller]
    period: next_12_months
    order: [day, renewing_arr desc]
    limit: 15
    empty: No contract ends in the next twelve months.
    columns:
      - {name: customer_name, link: customer, key: [customer_id]}
      - {name: renewing_arr, label: ARR}
      - {name: day, label: Renewal date}
      - {name: product}
      - {name: reseller}

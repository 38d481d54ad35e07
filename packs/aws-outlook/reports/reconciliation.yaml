title: Reconciliation
description: AWS's fees against its rates, and your CRM against Partner Central and the agreements.
position: 35
needs:
  - {connect: aws, text: "Connect AWS Marketplace with its seller data feeds, which report the fees."}
blocks:
  - title: Overcharged fees
    description: Of the fees that could be checked, including probable renewals.
    show: figure
    metrics: [fee_differences.fee_overcharge]
    period: none
    trend: none
    good: down
    headline: [home]
    empty: No checked fee is too high.
  - title: Overcharge to come
    description: On the remaining instalments.
    show: figure
    metrics: [fee_differences.remaining_fee_overcharge]
    period: none
    trend: none
    good: down
    empty: None is expected.
  - title: Fees not checked
    show: figure
    metrics: [listing_fees.unchecked_fees]
    trend: none
    good: down
    empty: Every fee was checked.
  - title: Deals that differ
    show: figure
    metrics: [deal_checks.differing_deals]
    trend: none
    good: down
  - title: Fee differences
    description: Agreements of any month whose fee differs from its rate, or could not be checked.
    headline: [month_end]
    sql: |
      SELECT customer_name, customer_id, agreement_id, fee_status, reason, expected_rate, charged_rate, so_far, remaining, currency,
             so_far AS size
      FROM gold.fee_differences
      WHERE fee_status <> 'not checked'
      UNION ALL
      SELECT min(customer_name), min(customer_id), agreement_id, fee_status, reason, NULL, max(charged_rate), NULL, NULL, currency, 0
      FROM gold.listing_fees
      WHERE fee_status = 'not checked'
      GROUP BY agreement_id, fee_status, reason, currency
    period: none
    order: [size desc, agreement_id, reason]
    limit: 25
    empty: Every fee was checked, and equals its rate.
    columns:
      - &customer {name: customer_name, label: Customer, link: customer, key: [customer_id]}
      - &agreement {name: agreement_id, label: Agreement}
      - &result {name: fee_status, label: Result}
      - &why {name: reason, label: Why}
      - &expected {name: expected_rate, label: Expected, format: 0.00%}
      - &charged {name: charged_rate, label: Charged, format: 0.00%}
      - {name: so_far, label: So far}
      - {name: remaining, label: To come}
      - &currency {name: currency, label: Currency}
  - title: Renewals to confirm
    description: Private offers that follow another contract and were charged as new. Confirm or deny each in an upload named fee_override.
    sql: |
      SELECT min(customer_name) AS customer_name, min(customer_id) AS customer_id, agreement_id, renewal, preceding_id,
             sum(coalesce(renewal_saving, difference)) AS saving, currency
      FROM gold.listing_fees
      WHERE renewal_saving <> 0 OR fee_status = 'probably overcharged'
      GROUP BY agreement_id, renewal, preceding_id, currency
    period: none
    order: [renewal desc, saving desc, agreement_id]
    limit: 25
    empty: No renewal awaits your confirmation.
    columns:
      - *customer
      - *agreement
      - {name: renewal, label: Renewal}
      - {name: preceding_id, label: Earlier contract}
      - {name: saving, label: Fee at stake}
      - *currency
  - title: Invoices with another fee
    sql: SELECT * FROM gold.listing_fees WHERE fee_status IN ('overcharged', 'probably overcharged', 'undercharged')
    time: day
    order: [day desc, invoice_id]
    limit: 25
    empty: No checked invoice has another fee.
    columns:
      - {name: day}
      - {name: invoice_id, label: Invoice, link: invoice, key: [invoice_id]}
      - *customer
      - *why
      - {name: sales, label: Sales}
      - *expected
      - *charged
      - {name: difference, label: Difference}
      - *currency
  - title: Fees by result
    metrics: [listing_fees.fee_invoices, charged_fees, fee_difference]
    by: [fee_status]
  - title: Deal differences
    description: Correct the CRM, or accept a finding in an upload named deal_override.
    sql: SELECT * FROM gold.deal_reconciliation WHERE match_status = 'differs'
    time: day
    order: [day desc, record_id]
    limit: 50
    empty: No checked deal differs from its agreement.
    columns:
      - *customer
      - &record {name: record_id, label: Deal or agreement}
      - {name: findings, label: Findings}
      - &owner {name: owner, label: Owner}
      - &closed {name: closes_on, label: Closed}
      - &accepted {name: accepted_on, label: Accepted}
      - &crm_amount {name: deal_amount, label: CRM}
      - {name: opportunity_amount, label: Partner Central}
      - &agreed {name: agreement_amount, label: Agreed}
      - {name: difference, label: Difference}
      - *currency
  - title: Matches to confirm
    description: Suggested by customer, amount and date, or not checked for lack of data.
    sql: SELECT * FROM gold.deal_reconciliation WHERE match_status IN ('suggested', 'not checked')
    time: day
    order: [match_status desc, day desc, record_id]
    limit: 25
    empty: No match awaits your confirmation.
    columns:
      - *customer
      - *record
      - *agreement
      - {name: match_status, label: Result}
      - *closed
      - *accepted
      - *crm_amount
      - *agreed
      - *currency
  - title: From won deals to bookings
    show: waterfall
    metrics:
      [deal_bridge.crm_won_value, won_without_agreement, won_twice, won_elsewhere, deal_timing, deal_repricing,
       accepted_without_deal, booked_elsewhere, booking_changes, bridged_bookings]
    totals: [crm_won_value, bridged_bookings]
    width: full
    needs:
      - {connect: salesforce, text: Connect Salesforce to compare your deals with the agreements.}
      - {connect: hubspot, text: Or connect HubSpot.}

# See docs/marts/reconciliation.md.
models:
  - name: listing_fees
    label: Reconciliation
    description: "AWS's fee on each invoice, by the day of the invoice"
    table: gold.listing_fees
    time: day
    closes: false
    lacks_rate:
      currency: [usd_rate]
      # The tier of a fee needs the rate of the day on which its offer was accepted.
      CASE WHEN reason = 'the total value lacks an exchange rate' THEN currency END: [difference, renewal_saving]
    unconverted:
      currency: currency
      amounts:
        charged_fee * usd_rate: CASE WHEN usd_rate IS NULL THEN charged_fee END
        expected_fee * usd_rate: CASE WHEN usd_rate IS NULL THEN expected_fee END
        difference * usd_rate: CASE WHEN usd_rate IS NULL THEN difference END
        renewal_saving * usd_rate: CASE WHEN usd_rate IS NULL THEN renewal_saving END
    dimensions:
      - name: fee_status
        label: Result
        order: [overcharged, probably overcharged, undercharged, not checked, corrected, correct]
      - {name: reason, label: Why}
      - {name: renewal, label: Renewal, null_label: No earlier contract}
      - {name: preceding_id, label: Earlier contract}
      - {name: offer_type, label: Offer, null_label: Unknown}
      - &customer {name: customer_name, label: Customer, null_label: Unknown}
      - &customer_id {name: customer_id, label: Customer ID}
      - &product {name: product, label: Product, null_label: Unknown}
      - &agreement {name: agreement_id, label: Agreement}
      - {name: invoice_id, label: Invoice}
      - &currency {name: currency, label: Currency}
  - name: fee_differences
    label: Reconciliation
    description: "the agreements whose fees differ from their rate"
    table: gold.fee_differences
    lacks_rate:
      CASE WHEN fee_status = 'not checked' THEN currency END: [so_far_usd, remaining_usd]
    unconverted:
      currency: currency
      amounts:
        so_far_usd: CASE WHEN so_far_usd IS NULL THEN so_far END
        remaining_usd: CASE WHEN remaining_usd IS NULL THEN remaining END
    dimensions:
      - {name: fee_status, label: Result, order: [overcharged, probably overcharged, undercharged, not checked]}
      - {name: reason, label: Why}
      - *customer
      - *customer_id
      - *product
      - *agreement
      - *currency
  - name: deal_checks
    label: Reconciliation
    description: "the CRM's deals beside their agreements, by the day of acceptance or else of the close"
    table: gold.deal_reconciliation
    time: day
    closes: false
    unconverted: {currency: currency, amounts: {difference_usd: CASE WHEN difference_usd IS NULL THEN difference END}}
    dimensions:
      - {name: match_status, label: Result, order: [differs, suggested, not checked, accepted, matched, no match needed]}
      - {name: findings, label: Findings, null_label: None}
      - {name: matched_by, label: Matched by, null_label: No match}
      - {name: owner, label: Owner, null_label: No owner}
      - {name: record_id, label: Deal or agreement}
      - *customer
      - *customer_id
      - *currency
  - name: deal_bridge
    label: Reconciliation
    description: "from the CRM's won deals to bookings"
    table: gold.deal_bridge
    time: day
    closes: false
    unconverted: {currency: currency, amounts: {amount_usd: CASE WHEN amount_usd IS NULL THEN amount END}}
    dimensions:
      - name: step
        label: Step
        order: [won, no agreement, duplicate, other deals, timing, amount, no deal, other bookings, changes]
      - {name: record_id, label: Deal or agreement}
      - *customer
      - *customer_id
      - *currency

metrics:
  - name: charged_fees
    label: Charged fees
    format: usd
    description: "AWS's listing fees less their refunds"
    model: listing_fees
    default_by: [fee_status]
    expression: SUM(charged_fee * usd_rate)
  - name: expected_fees
    label: Expected fees
    format: usd
    description: "the fees that the rates give, on the invoices that were checked"
    model: listing_fees
    expression: SUM(expected_fee * usd_rate) WHERE fee_status <> 'not checked'
  - name: fee_difference
    label: Fee difference
    format: usd
    description: "charged less expected fees"
    model: listing_fees
    default_by: [fee_status]
    expression: SUM(difference * usd_rate) WHERE difference <> 0
  - name: unchecked_fees
    label: Fees not checked
    format: usd
    description: "charged fees whose rate is unknown"
    model: listing_fees
    default_by: [reason]
    expression: SUM(charged_fee * usd_rate) WHERE fee_status = 'not checked'
  - name: fee_invoices
    label: Invoices
    format: integer
    description: "number of invoices with a sale or a fee"
    model: listing_fees
    default_by: [fee_status]
    expression: COUNT(*)
  - name: renewal_fee_saving
    label: Saving if renewed
    format: usd
    description: "what the fees would fall by if the possible renewals were confirmed"
    model: listing_fees
    default_by: [customer_name]
    expression: SUM(renewal_saving * usd_rate) WHERE renewal_saving <> 0
  - name: fee_overcharge
    label: Overcharged so far
    format: usd
    description: "certain and probable overcharges on the invoices that were checked"
    model: fee_differences
    default_by: [customer_name]
    expression: SUM(so_far_usd) WHERE fee_status <> 'undercharged'
  - name: remaining_fee_overcharge
    label: Overcharge to come
    format: usd
    description: "the same on the remaining instalments, if AWS keeps its rate"
    model: fee_differences
    default_by: [customer_name]
    expression: SUM(remaining_usd) WHERE fee_status <> 'undercharged'
  - name: checked_deals
    label: Deals and agreements
    format: integer
    description: "number of deals, and of agreements without one"
    model: deal_checks
    default_by: [match_status]
    expression: COUNT(*)
  - name: differing_deals
    label: Deals that differ
    format: integer
    description: "number of those with a finding that is not accepted"
    model: deal_checks
    default_by: [findings]
    expression: COUNT(*) WHERE match_status = 'differs'
  - name: deal_difference
    label: CRM less agreements
    format: usd
    description: "the won amounts of those, less the agreed ones"
    model: deal_checks
    default_by: [findings]
    expression: SUM(difference_usd) WHERE match_status = 'differs' AND difference <> 0
  - name: crm_won_value
    label: Won in the CRM
    format: usd
    description: "the amounts of the CRM's won deals, by close date"
    model: deal_bridge
    expression: SUM(amount_usd) WHERE step = 'won'
  - name: won_without_agreement
    label: No agreement
    format: usd
    description: "less the deals that lack their agreement"
    model: deal_bridge
    expression: SUM(amount_usd) WHERE step = 'no agreement'
  - name: won_twice
    label: Won twice
    format: usd
    description: "less the second deals of one agreement"
    model: deal_bridge
    expression: SUM(amount_usd) WHERE step = 'duplicate'
  - name: won_elsewhere
    label: Other deals
    format: usd
    description: "less the deals without a contract that need none or were not checked"
    model: deal_bridge
    expression: SUM(amount_usd) WHERE step = 'other deals'
  - name: deal_timing
    label: Other month
    format: usd
    description: "deals that were accepted in this period, less those that closed in it"
    model: deal_bridge
    expression: SUM(amount_usd) WHERE step = 'timing'
  - name: deal_repricing
    label: Other amount
    format: usd
    description: "agreed amounts less those of the CRM, where they differ"
    model: deal_bridge
    expression: SUM(amount_usd) WHERE step = 'amount'
  - name: accepted_without_deal
    label: No deal
    format: usd
    description: "bookings of the agreements that lack a won deal"
    model: deal_bridge
    expression: SUM(amount_usd) WHERE step = 'no deal'
  - name: booked_elsewhere
    label: Other bookings
    format: usd
    description: "public offers, automatic renewals and other contracts that need no deal"
    model: deal_bridge
    expression: SUM(amount_usd) WHERE step = 'other bookings'
  - name: booking_changes
    label: Changes
    format: usd
    description: "amendments, cancellations, refunds and the later instalments of resales"
    model: deal_bridge
    expression: SUM(amount_usd) WHERE step = 'changes'
  - name: bridged_bookings
    label: Bookings
    format: usd
    description: "the sum of all steps, which equals bookings"
    model: deal_bridge
    expression: SUM(amount_usd)

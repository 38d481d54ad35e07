# Gold tables. docs/marts/settlement.md defines their rules. docs/reference/mart-columns.md is generated from this file.
marts:
  - name: settlement_mart
    description: "invoiced, refunded, fees, tax, collected, paid out and outstanding by invoice"
    sql: marts/settlement_mart.sql
    days: latest
    explain: marts/settlement_mart.explain.sql
    requires: [billing_event]
    grain: [seller, invoice_id, agreement_id, product_id, account_id, currency]
    by: agreement_id
    columns:
      seller: &seller "the seller's account in the feeds"
      invoice_id: &invoice "the invoice, or event:ID for a charge without one"
      agreement_id: &agreement "the agreement, or invoice:ID/PRODUCT if the feed names none"
      product_id: &product_id "the product's entity ID"
      account_id: &account "the buyer's AWS account, or its ID in the feeds if the account feed lacks it"
      currency: &currency "the pricing currency"
      customer_id: &customer_id "the customer that the account belongs to"
      customer_name: &customer "the customer's current name"
      product: &product "the product's current title"
      reseller: &reseller "the channel partner; null for a direct sale"
      invoice_date: &invoice_date "UTC day of the invoice"
      due_date: &due_date "UTC day on which the buyer's payment is due"
      usd_rate: &rate "USD per unit of the currency on the invoice date; null without a rate"
      invoiced: "sales before tax"
      refunded: "refunds and credits of sales; negative"
      forgiven: "sales that were written off; negative"
      listing_fees: "AWS's fees less their refunds; negative"
      seller_tax: "tax that the seller receives and remits"
      deducted_tax: "tax on fees and on a reseller's purchases; negative"
      resale_cost: "what a reseller pays the manufacturer; negative"
      infrastructure: "infrastructure charges that AWS nets"
      adjustments: "balance adjustments"
      other: "events of an unknown type"
      outside_balance: "correction for events whose balance_impacting contradicts their type"
      payable: "what AWS owes for the invoice: the sum of the columns from invoiced to outside_balance"
      aws_tax: "tax that AWS collects from the buyer and remits, which is not payable"
      collected: "the part of payable for which AWS reports a collection"
      uncollected: "payable less collected"
      paid_out: "the lines of payouts that did not fail"
      undisbursed: "payable less paid_out, which equals outstanding plus rounding plus unmatched, less credited"
      rounding: "remainders of at most 0.01 on charges that were paid out"
      unmatched: "payments and write-offs of charges that are not in the feed; normally negative"
      outstanding: "what is still to be paid out, after credit memos; negative for a refund that AWS has yet to recover"
      awaiting_buyer: "the part of outstanding that has not been collected"
      awaiting_payout: "the part of outstanding that has been collected"
      days_overdue: "days since the due date, or else the invoice date; null if nothing awaits the buyer"
      age: "settled, collected if only the payout is outstanding, not due, 1-30, 31-60, 61-90 or over 90"
      credited: "as in open_items"

  - name: open_items
    description: "the journal's receivables by invoice, at the end of each month and today"
    sql: marts/open_items.sql
    explain: marts/open_items.explain.sql
    grain: [month, agreement_id, invoice_id, currency]
    by: agreement_id
    days: latest
    requires: [billing_event, direct_invoice, manual_entry]
    columns:
      month: "first day of the month"
      is_current: "whether the row is today's"
      channel: "aws, or the channel of a direct contract"
      usd_rate: "USD per unit of the currency at the end of the month, or today"
      credited: "credit memos that offset the invoice, as a negative amount, or the part of a credit memo that does so"
      outstanding: "awaiting_buyer plus awaiting_payout"
      awaiting_buyer: "the balance in the account receivables, plus credited"
      awaiting_payout: "the balance in the account aws_clearing"
      outstanding_usd: "outstanding as the journal values it; null without a rate"
      days_late: "days since the due date, or else the invoice date"
      days_overdue: "days_late, or null if nothing awaits the buyer"
      age: "as in settlement_mart"
      is_sale: "whether the row has an invoice, credit, write-off or manual entry"

  - name: payouts
    description: "transfers to the seller's bank"
    sql: marts/payouts.sql
    days: latest
    explain: marts/payouts.explain.sql
    requires: [billing_event]
    grain: [seller, payout_id, currency]
    by: payout_id
    columns:
      seller: *seller
      payout_id: &payout "billing_event_id of the payout"
      currency: &payout_currency "the currency of the payout"
      day: &payday "UTC day of the payout"
      bank_trace_id: "the reference on the bank statement"
      status: "paid, failed, or missing if the feed has only its lines"
      failed_on: "UTC day of the failure"
      amount: "what AWS sent, even if the transfer failed"
      invoices: "number of invoices that it paid"
      line_total: "sum of its rows in payout_invoices"
      received: "amount if the status is paid, otherwise 0"
      difference: "received less line_total"
      usd_rate: "USD per unit of the currency on the day of the payout; null without a rate"

  - name: payout_invoices
    description: "what each successful payout paid for each invoice"
    sql: marts/payout_invoices.sql
    days: latest
    explain: marts/payout_invoices.explain.sql
    requires: [billing_event]
    grain: [seller, payout_id, invoice_id, agreement_id, product_id, account_id, currency]
    by: agreement_id
    columns:
      seller: *seller
      payout_id: *payout
      invoice_id: *invoice
      agreement_id: *agreement
      product_id: *product_id
      account_id: *account
      currency: *payout_currency
      day: *payday
      customer_id: *customer_id
      customer_name: *customer
      product: *product
      reseller: *reseller
      sales: "sales that were paid"
      refunds: "refunds that were recovered; negative"
      listing_fees: "fees that were withheld; negative"
      tax: "seller tax less deducted tax"
      resale_cost: "the manufacturer's share; negative"
      other: "infrastructure, adjustments and events of an unknown type"
      amount: "the sum of the columns from sales to other"

  - name: tax_ledger
    description: "the tax on each invoice, by jurisdiction"
    sql: marts/tax_ledger.sql
    explain: marts/tax_ledger.explain.sql
    requires: [billing_event, feed_tax_item]
    grain: [tax_item_id]
    by: tax_item_id
    days: latest
    columns:
      tax_item_id: "the item in the tax item feed"
      day: "UTC day of the invoice or, if the feeds lack it, of the item"
      jurisdiction: "the name of the jurisdiction"
      liable_party: "who remits the tax"
      invoice_id: "the invoice on which AWS issued the tax"
      customer_id: *customer_id
      customer_name: *customer
      product: *product
      currency: "the currency of the tax"
      tax_local: "the tax in that currency; negative for a refund"
      tax_usd: "tax_local at the rate of the day; null without a rate"

  - name: reconciliation
    description: "named differences between booked, billed and paid, by agreement"
    sql: marts/reconciliation.sql
    days: latest
    requires: [billing_event]
    grain: [agreement_id, currency, line]
    columns:
      agreement_id: "the agreement; null for the differences of payouts"
      currency: "the currency of the amounts"
      line: "the name of the total or difference"
      step: "the position of the line in the statement"
      difference: "the amount, if the line is a difference"
      total: "the amount, if the line is a total; null for an unknown booking"
      customer_id: *customer_id
      customer_name: *customer
      product: *product
      reseller: *reseller

  - name: settlement_checks
    description: "billing events that contradict each other"
    sql: marts/settlement_checks.sql
    days: latest
    requires: [billing_event]
    checks: [billing_ledger]
    notice: "some of AWS's billing events contradict each other"
    alert: true
    debounce_seconds: 0
    columns:
      rule: "the violated rule"
      seller: *seller
      subject: "the billing event, payout or invoice"
      currency: "the currency of the amounts"
      day: "UTC day of the latest event involved"
      expected: "the amount or limit that the rule requires"
      actual: "the amount that was found"

  - name: billing_ledger
    description: "one row for each billing event other than a payout, with its customer and product"
    sql: marts/billing_ledger.sql
    days: latest
    explain: marts/event.explain.sql
    requires: [billing_event]
    grain: [seller, billing_event_id]
    by: agreement_id
    columns:
      seller: *seller
      billing_event_id: "the event"
      charge_id: "the invoiced event that it refers to, or the event itself"
      day: "UTC day of the event, or of its payout"
      line: "the column of settlement_mart that it adds to, or failed_payout, collected_for_aws or unknown_action"
      category: "the line of the charge"
      currency: *currency
      amount: "positive in the seller's favour; do not add the amounts of different lines"
      is_payable: "whether it changes what AWS owes"
      is_matched: "whether its invoiced event is in the feed"
      usd_rate: *rate
      invoice_id: "the invoice of the charge; a fee or a reseller's cost has that of the sale with the same buyer_invoice_id, and its due_date"
      invoice_date: *invoice_date
      due_date: *due_date
      agreement_id: *agreement
      account_id: *account
      customer_id: *customer_id
      customer_name: *customer
      invoiced_name: "the account's company name on the invoice date"
      product_id: *product_id
      product: *product
      reseller: *reseller
      payout_id: *payout
      payout_currency: *payout_currency
      payout_amount: "amount in the currency of the payout"
      issued_invoice_id: "the invoice on which AWS issued the charge"

  # aws-partner reads the following marts, so none may read a mart that reads it. A tenant can have an
  # earlier version of either pack, so released columns stay, and aws-partner reads new ones only from new marts.
  - name: feed_postings
    description: "what each billing event adds to one account and takes from another"
    sql: marts/feed_postings.sql
    grain: [entry_id]
    by: agreement_id
    days: latest
    requires: [billing_event]

  - name: feed_contracts
    description: "the buyer, product, term and value of each sold agreement"
    sql: marts/feed_contracts.sql
    days: latest
    requires: [billing_event, feed_agreement]
    grain: [agreement_id]

  - name: feed_contract_versions
    description: "the value and end of each sold agreement over time"
    sql: marts/feed_contract_versions.sql
    days: latest
    requires: [billing_event, feed_agreement]
    grain: [agreement_id, valid_from]

  - name: feed_chains
    description: "the first agreement in the chain of each renewal and replacement"
    sql: marts/feed_chains.sql
    days: latest
    explain: marts/feed_chains.explain.sql
    requires: [feed_agreement]
    grain: [agreement_id]

  - name: feed_companies
    description: "the tax number and company mail domain of each account"
    sql: marts/feed_companies.sql
    days: latest
    explain: marts/feed_companies.explain.sql
    requires: [feed_account]
    grain: [account_id]

  - name: feed_products
    description: "the current title of each product in the feeds"
    sql: marts/feed_products.sql
    days: latest
    requires: [feed_product]
    grain: [product_id]

  - name: feed_sales
    description: "sales, refunds and write-offs, as usage or with the period that they pay for"
    sql: marts/feed_sales.sql
    days: latest
    explain: marts/event.explain.sql
    requires: [billing_event]
    grain: [seller, billing_event_id]
    by: agreement_id

  - name: resold_agreements
    description: "agreements that channel partners sold, at wholesale value"
    sql: marts/resold_agreements.sql
    days: latest
    requires: [billing_event, feed_agreement]
    grain: [agreement_id]
    columns:
      agreement_id: *agreement
      buyer_account_id: "the buyer's AWS account, or the reseller's if the feeds do not name the buyer"
      start_date: "start of the term; null if the feeds give none"
      end_date: "exclusive end of the term; null if the feeds give none"
      agreed_end: "end of the period that contract_value pays for, which can be after an early end"
      contract_value: "sales other than usage, less refunds and write-offs; null before the first invoice or with several currencies"

  - name: feed_invoices
    description: "sales less refunds and write-offs by invoice and day"
    sql: marts/feed_invoices.sql
    days: latest
    requires: [billing_event]
    grain: [agreement_id, invoice_id, day, currency]
    by: agreement_id

  - name: feed_entries
    description: "billing events joined to their charges and payouts"
    sql: marts/feed_entries.sql
    days: latest
    explain: marts/event.explain.sql
    requires: [billing_event]
    grain: [seller, billing_event_id]

  - name: feed_entry_links
    description: "billing events other than payouts, with the ID of their charge"
    sql: marts/feed_entry_links.sql
    days: latest
    explain: marts/event.explain.sql
    requires: [billing_event]
    grain: [seller, billing_event_id]
    by: billing_event_id

  - name: feed_charges
    description: "invoiced events with their buyer, product and reseller"
    sql: marts/feed_charges.sql
    days: latest
    explain: marts/event.explain.sql
    requires: [billing_event]
    grain: [seller, charge_id]
    by: agreement_id

  - name: feed_charge_events
    description: "invoiced events with the agreement and product that related events imply"
    sql: marts/feed_charge_events.sql
    days: latest
    explain: marts/event.explain.sql
    requires: [billing_event]
    grain: [seller, charge_id]
    by: charge_id

  - name: feed_charge_links
    description: "invoiced events with their sale and what their parents and children supply"
    sql: marts/feed_charge_links.sql
    days: latest
    explain: marts/event.explain.sql
    requires: [billing_event]
    grain: [seller, charge_id]
    by: charge_id

  - name: feed_events
    description: "current billing events with their seller and category"
    sql: marts/feed_events.sql
    days: latest
    explain: marts/event.explain.sql
    requires: [billing_event]
    grain: [seller, billing_event_id]
    by: billing_event_id

  # The marts of billing events follow this one, so its debounce is theirs.
  - name: feed_sellers
    description: "the seller of the billing events that do not name one"
    sql: marts/feed_sellers.sql
    days: latest
    requires: [billing_event]
    grain: [scope]
    debounce_seconds: 1

  - name: feed_agreements
    description: "the current version of each agreement in the feeds"
    sql: marts/feed_agreements.sql
    days: latest
    requires: [feed_agreement]
    grain: [agreement_id]

  - name: feed_agreement_revisions
    description: "the versions of each agreement that took effect"
    sql: marts/feed_agreement_revisions.sql
    days: latest
    requires: [feed_agreement]
    grain: [agreement_id, valid_from]

  - name: feed_accounts
    description: "the current name and AWS account of each account in the feeds"
    sql: marts/feed_accounts.sql
    days: latest
    requires: [feed_account]
    grain: [account_id]

  - name: feed_account_revisions
    description: "the names of each account in the feeds over time"
    sql: marts/feed_account_revisions.sql
    days: latest
    requires: [feed_account]
    grain: [account_id, valid_since]

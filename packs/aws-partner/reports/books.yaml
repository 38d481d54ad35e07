title: Books
description: The balances of the journal, how each contract changed them, and what was corrected.
position: 35
period: last_month
filters: [channel]
needs:
  - {connect: aws, text: "Connect AWS Marketplace, or enter your direct sales, to keep a journal."}
blocks:
  - title: Trial balance
    description: A credit balance is negative.
    metrics: [trial_balance.opening_balance, debits, credits, closing_balance]
    by: [account_type, account_number, account_name]
    order: [account_type, account_number]
    omit_zeros: true
    headline: [month_end]
    empty: No account has a balance.
    columns:
      - {name: account_number, label: Account}
      - {name: account_name, label: Name}
      - {name: opening_balance, label: Opening}
      - {name: debits}
      - {name: credits}
      - {name: closing_balance, label: Closing}
  - title: Corrections
    description: Changes to closed months that were posted in this period.
    sql: |
      SELECT j.month, j.original_month, j.channel, j.entry, j.account_number, a.account_name, d.customer_id, d.customer_name,
             j.invoice_id, sum(j.amount_usd) AS amount
      FROM gold.journal j
      LEFT JOIN gold.journal_accounts a ON a.account = j.account AND a.account_number = j.account_number
      LEFT JOIN gold.contract_details d ON d.agreement_id = j.contract_id
      WHERE j.is_correction
      GROUP BY 1, 2, 3, 4, 5, 6, 7, 8, 9
    time: month
    dimensions: [channel]
    order: [original_month, customer_name, invoice_id, entry, amount desc]
    limit: 100
    headline: [month_end]
    empty: No closed month was corrected.
    columns:
      - {name: original_month, label: Corrects, format: mmm yyyy}
      - &customer {name: customer_name, label: Customer, link: customer, key: [customer_id]}
      - {name: invoice_id, label: Invoice, link: invoice, key: [invoice_id]}
      - {name: entry}
      - {name: account_number, label: Account}
      - {name: account_name, label: Name}
      - {name: amount, label: Net debit, format: &money "$#,##0.00"}
  - title: Manual entries
    sql: |
      SELECT day, string_agg(account, ', ' ORDER BY account) FILTER (WHERE amount_usd > 0) AS debit_account,
             string_agg(account, ', ' ORDER BY account) FILTER (WHERE amount_usd < 0) AS credit_account,
             sum(greatest(amount_usd, 0)) AS amount, reason, author, channel, source_id AS entry_id
      FROM gold.journal
      WHERE entry = 'manual'
      GROUP BY day, reason, author, channel, source_id
    time: day
    dimensions: [channel]
    order: [day, entry_id]
    limit: 100
    headline: [month_end]
    empty: No manual entry was posted in this period.
    columns:
      - {name: day}
      - {name: debit_account, label: Debit}
      - {name: credit_account, label: Credit}
      - {name: amount, format: *money}
      - {name: reason}
      - {name: author}
      - {name: entry_id, label: ID}
  - title: Deferred revenue by contract
    metrics: [roll_forwards.brought_forward, rolled_invoiced, rolled_credited, rolled_recognized, rolled_exchange, rolled_other, carried_forward]
    filters: {account: [deferred_revenue]}
    by: &contract [customer_name, customer_id, contract_id]
    order: &largest [carried_forward desc]
    omit_zeros: true
    limit: 50
    headline: [month_end]
    empty: No revenue was deferred.
    columns: &earned
      - *customer
      - {name: contract_id}
      - {name: brought_forward}
      - {name: rolled_invoiced}
      - {name: rolled_credited}
      - {name: rolled_recognized}
      - {name: rolled_exchange}
      - {name: rolled_other}
      - {name: carried_forward}
  - title: Unbilled revenue by contract
    metrics: [roll_forwards.brought_forward, rolled_invoiced, rolled_credited, rolled_recognized, rolled_exchange, rolled_other, carried_forward]
    filters: {account: [unbilled_revenue]}
    by: *contract
    order: *largest
    omit_zeros: true
    limit: 50
    headline: [month_end]
    empty: No revenue was unbilled.
    columns: *earned
  - title: Receivables by contract
    description: What buyers owe, and what AWS has collected but not paid out.
    metrics: [roll_forwards.brought_forward, rolled_invoiced, rolled_credited, rolled_fees, rolled_settled, rolled_exchange, rolled_other, carried_forward]
    filters: {account: [receivables, aws_clearing]}
    by: *contract
    order: *largest
    omit_zeros: true
    limit: 50
    headline: [month_end]
    empty: Nothing was outstanding.
    columns:
      - *customer
      - {name: contract_id}
      - {name: brought_forward}
      - {name: rolled_invoiced}
      - {name: rolled_credited}
      - {name: rolled_fees}
      - {name: rolled_settled}
      - {name: rolled_exchange}
      - {name: rolled_other}
      - {name: carried_forward}
  - title: Future revenue
    description: What signed contracts have yet to earn, without usage and renewals.
    metrics: [future_revenue.scheduled_revenue]
    by: [quarter]
    period: none
    order: [quarter]
    width: half
    headline: [month_end]
    empty: No contract has revenue left to earn.
  - title: Records to correct
    description: The journal omits these records, or posts them without their counterpart.
    sql: SELECT subject, remedy FROM gold.journal_checks
    period: none
    order: [subject]
    width: half
    headline: [month_end]
    empty: The journal has every record.

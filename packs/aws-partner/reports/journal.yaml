title: Journal
description: Every line of the period, under your account numbers. Month end downloads it as CSV.
period: last_month
needs:
  - {connect: aws, text: "Connect AWS Marketplace, or enter your direct sales, to keep a journal."}
blocks:
  - title: Journal
    sql: |
      SELECT j.day, j.entry_id || CASE WHEN j.is_correction THEN '/correction/' || to_char(j.month, 'YYYY-MM') ELSE '' END AS entry_id,
             j.account_number, a.account_name,
             CASE WHEN j.amount_usd >= 0 THEN j.amount_usd END AS debit_usd, CASE WHEN j.amount_usd < 0 THEN -j.amount_usd END AS credit_usd,
             j.currency, j.amount_local, j.entry, CASE WHEN j.is_correction THEN to_char(j.original_month, 'YYYY-MM') END AS corrects_month,
             d.customer_name, j.contract_id, j.invoice_id, j.channel, j.author, j.reason, j.source_table, j.source_id, j.line_id
      FROM gold.journal j
      LEFT JOIN gold.journal_accounts a ON a.account = j.account AND a.account_number = j.account_number
      LEFT JOIN gold.contract_details d ON d.agreement_id = j.contract_id
    time: day
    order: [day, entry_id, line_id]
    empty: Nothing was posted in this period.
    columns:
      - {name: day}
      - {name: entry_id}
      - {name: account_number}
      - {name: account_name}
      - {name: debit_usd}
      - {name: credit_usd}
      - {name: currency}
      - {name: amount_local}
      - {name: entry}
      - {name: corrects_month}
      - {name: customer_name}
      - {name: contract_id}
      - {name: invoice_id, link: invoice, key: [invoice_id]}
      - {name: channel}
      - {name: author}
      - {name: reason}
      - {name: source_table}
      - {name: source_id}
      - {name: line_id}

title: From booking to bank
description: The differences between what was booked, billed and paid.
needs:
  - {connect: aws, text: Connect the AWS Marketplace seller data feeds to follow bookings to the bank.}
blocks:
  - title: All agreements to date
    description: Each total is the previous one plus the differences.
    sql: |
      SELECT currency, step, upper(left(line, 1)) || replace(substr(line, 2), '_', ' ') AS item,
             sum(difference) AS difference, sum(total) AS total
      FROM gold.reconciliation
      GROUP BY currency, step, line
    period: none
    order: [currency desc, step]
    columns: [{name: item}, {name: difference}, {name: total}, {name: currency}]
  - title: Outstanding
    description: What AWS has yet to pay out.
    sql: |
      SELECT customer_name AS customer, customer_id, age AS days_overdue, currency, sum(outstanding) AS outstanding,
             sum(awaiting_buyer) AS awaiting_buyer, sum(awaiting_payout) AS awaiting_payout
      FROM gold.settlement_mart
      WHERE outstanding <> 0
      GROUP BY 1, 2, 3, 4
    period: none
    order: [outstanding desc, customer]
    empty: Nothing is outstanding.
    columns:
      - {name: customer, link: customer, key: [customer_id]}
      - {name: days_overdue}
      - {name: outstanding}
      - {name: awaiting_buyer}
      - {name: awaiting_payout}
      - {name: currency}

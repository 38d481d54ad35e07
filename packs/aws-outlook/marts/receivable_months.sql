-- The open rows of settlement_mart, from the events up to the end of each month. See docs/marts/retention.md.
WITH changes AS (
  SELECT seller, coalesce(invoice_id, 'event:' || charge_id) AS invoice_id, agreement_id, product_id, account_id, currency, charge_id,
         date_trunc('month', day)::date AS month, count(*) FILTER (WHERE line = 'paid_out') AS payments,
         sum(CASE WHEN is_payable THEN amount WHEN line = 'paid_out' THEN -amount ELSE 0 END)::decimal(22, 6) AS owed,
         sum(CASE WHEN is_payable THEN amount WHEN line = 'collected' THEN -amount ELSE 0 END)::decimal(22, 6) AS unpaid
  FROM gold.billing_ledger
  WHERE is_matched AND day <= current_date
  GROUP BY 1, 2, 3, 4, 5, 6, 7, 8
), charges AS (
  -- The parts of a payment can miss the charge by a cent.
  SELECT *, CASE WHEN sum(payments) OVER charge > 0 AND abs(sum(owed) OVER charge) * 100 <= 1 THEN 0 ELSE sum(owed) OVER charge END AS balance
  FROM changes
  WINDOW charge AS (PARTITION BY agreement_id, seller, charge_id, currency ORDER BY month)
), steps AS (
  SELECT *, (balance - coalesce(lag(balance) OVER (PARTITION BY agreement_id, seller, charge_id, currency ORDER BY month), 0))::decimal(22, 6) AS step
  FROM charges
), balances AS (
  -- Only the last row of a month has a length.
  SELECT seller, invoice_id, agreement_id, product_id, account_id, currency, month,
         sum(step) OVER invoice AS balance, sum(unpaid) OVER invoice AS unpaid,
         datediff(month, month, coalesce(lead(month) OVER invoice, dateadd(month, 1, current_date)::date)) AS length
  FROM steps
  WINDOW invoice AS (PARTITION BY seller, invoice_id, agreement_id, product_id, account_id, currency ORDER BY month)
), aged AS (
  SELECT dateadd(month, n, month)::date AS month, b.seller, b.invoice_id, b.agreement_id, b.product_id, b.account_id, b.currency,
         customer_id, customer_name, product, reseller, usd_rate, balance::decimal(22, 6) AS balance,
         (CASE WHEN balance > 0 THEN least(balance, greatest(unpaid, 0)) ELSE greatest(balance, least(unpaid, 0)) END)::decimal(22, 6) AS buyer_balance,
         datediff(day, coalesce(due_date, invoice_date), least(dateadd(month, n + 1, month)::date - 1, current_date)) AS days_late
  FROM (SELECT *, unnest(range(0, length)) AS n FROM balances WHERE balance <> 0 AND length > 0) AS b
  JOIN gold.settlement_mart s
    ON s.seller = b.seller AND s.invoice_id = b.invoice_id AND s.currency = b.currency AND (s.agreement_id IS NOT DISTINCT FROM b.agreement_id)
       AND (s.product_id IS NOT DISTINCT FROM b.product_id) AND (s.account_id IS NOT DISTINCT FROM b.account_id)
)
SELECT *, CASE WHEN buyer_balance = 0 THEN 'collected' WHEN days_late <= 0 THEN 'not due' WHEN days_late <= 30 THEN '1-30'
               WHEN days_late <= 60 THEN '31-60' WHEN days_late <= 90 THEN '61-90' WHEN days_late > 90 THEN 'over 90' END AS age
FROM aged

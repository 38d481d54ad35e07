-- One row per invoice, agreement, product, buyer and currency. See docs/marts/settlement.md.
WITH entries AS (
  SELECT *, CASE WHEN is_payable THEN amount WHEN line = 'paid_out' THEN -amount ELSE 0 END AS owed,
         line IN ('collected', 'collected_for_aws', 'paid_out', 'failed_payout', 'unknown_action') AS is_payment
  FROM gold.billing_ledger
), rounded AS (
  -- The parts of a payment can miss the charge by a cent.
  SELECT seller AS rounded_seller, charge_id AS rounded_id, agreement_id AS rounded_agreement FROM entries
  WHERE is_matched
  GROUP BY 1, 2, 3
  HAVING bool_or(line = 'paid_out') AND sum(owed) <> 0 AND abs(sum(owed)) * 100 <= 1
), invoices AS (
  SELECT seller, coalesce(invoice_id, 'event:' || charge_id) AS invoice_id, agreement_id, product_id, account_id, currency,
         min(customer_id) AS customer_id, min(customer_name) AS customer_name, min(product) AS product, min(reseller) AS reseller,
         min(invoice_date) AS invoice_date, min(due_date) AS due_date,
         coalesce(min(CASE WHEN is_payable THEN usd_rate END), min(usd_rate)) AS usd_rate,
         sum(CASE WHEN line = 'invoiced' THEN amount ELSE 0 END) AS invoiced,
         sum(CASE WHEN line = 'refunded' THEN amount ELSE 0 END) AS refunded,
         sum(CASE WHEN line = 'forgiven' THEN amount ELSE 0 END) AS forgiven,
         sum(CASE WHEN line = 'listing_fees' THEN amount ELSE 0 END) AS listing_fees,
         sum(CASE WHEN line = 'seller_tax' THEN amount ELSE 0 END) AS seller_tax,
         sum(CASE WHEN line = 'deducted_tax' THEN amount ELSE 0 END) AS deducted_tax,
         sum(CASE WHEN line = 'resale_cost' THEN amount ELSE 0 END) AS resale_cost,
         sum(CASE WHEN line = 'infrastructure' THEN amount ELSE 0 END) AS infrastructure,
         sum(CASE WHEN line = 'adjustments' THEN amount ELSE 0 END) AS adjustments,
         sum(CASE WHEN line = 'other' THEN amount ELSE 0 END) AS other,
         sum(CASE WHEN line = 'aws_tax' THEN amount ELSE 0 END) AS aws_tax,
         sum(CASE WHEN line = 'collected' THEN amount ELSE 0 END) AS collected,
         sum(CASE WHEN line = 'paid_out' THEN amount ELSE 0 END) AS paid_out,
         sum(CASE WHEN is_payable AND line = 'aws_tax' THEN amount
                  WHEN is_payable OR is_payment OR line = 'aws_tax' THEN 0 ELSE -amount END) AS outside_balance,
         sum(CASE WHEN is_payable THEN amount ELSE 0 END) AS payable,
         sum(CASE WHEN is_matched THEN 0 ELSE owed END) AS unmatched,
         sum(CASE WHEN rounded_id IS NULL THEN 0 ELSE owed END) AS rounding,
         sum(CASE WHEN is_matched AND rounded_id IS NULL THEN owed ELSE 0 END) AS outstanding,
         sum(CASE WHEN NOT is_matched THEN 0 WHEN is_payable THEN amount WHEN line = 'collected' THEN -amount ELSE 0 END) AS unpaid
  FROM entries LEFT JOIN rounded ON rounded_seller = seller AND rounded_id = charge_id AND rounded_agreement = agreement_id
  GROUP BY 1, 2, 3, 4, 5, 6
), divided AS (
  -- Older files have no collections, but what was paid out must have been collected.
  SELECT * EXCEPT (unpaid), payable - collected AS uncollected, payable - paid_out AS undisbursed,
         CASE WHEN outstanding > 0 THEN least(outstanding, greatest(unpaid, 0)) ELSE greatest(outstanding, least(unpaid, 0)) END AS awaiting_buyer
  FROM invoices
), aged AS (
  SELECT *, CASE WHEN awaiting_buyer <> 0 THEN datediff(day, coalesce(due_date, invoice_date), current_date) END AS days_overdue FROM divided
)
SELECT *, outstanding - awaiting_buyer AS awaiting_payout,
       CASE WHEN outstanding = 0 THEN 'settled' WHEN awaiting_buyer = 0 THEN 'collected'
            WHEN days_overdue <= 0 THEN 'not due' WHEN days_overdue <= 30 THEN '1-30'
            WHEN days_overdue <= 60 THEN '31-60' WHEN days_overdue <= 90 THEN '61-90' WHEN days_overdue > 90 THEN 'over 90' END AS age
FROM aged

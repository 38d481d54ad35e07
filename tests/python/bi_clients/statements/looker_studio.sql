-- No recording of Looker Studio was available. These statements wrap a custom query as a report would.

-- custom query with a date range
SELECT t0.email, SUM(t0.amount) AS t0_qt_a, COUNT(DISTINCT t0.sale_no) AS t0_qt_b FROM (
  SELECT * FROM silver.sale WHERE sold_at BETWEEN TO_DATE('20260101', 'YYYYMMDD') AND TO_DATE('20260601', 'YYYYMMDD')
) AS t0 GROUP BY t0.email ORDER BY t0_qt_a DESC LIMIT 150001

-- fields
SELECT * FROM (SELECT * FROM gold.totals) AS t0 LIMIT 0

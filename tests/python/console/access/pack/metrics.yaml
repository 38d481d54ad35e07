models:
  - {name: deals, table: deal, dimensions: [region, note, buyer_email]}
metrics:
  - {name: total, expression: SUM(amount)}
  - {name: buyers, expression: COUNT(DISTINCT buyer_email)}

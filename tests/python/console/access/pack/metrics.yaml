models:
  - {name: deals, table: deal, dimensions: [region, note, buyer_email]}
metrics:
  - {name: total, expression: SUM(amount)}

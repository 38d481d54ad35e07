calendar: {zone: America/New_York, fiscal_year_starts: 2}
models:
  - name: sales
    table: sale
    where: stage IS DISTINCT FROM 'test'
    time: sold_on
    dimensions: [buyer, stage]
    words: {stage: {closed: stage != 'open'}}
    joins:
      - {table: party, on: {id: buyer}, take: {region: region}}
      - {table: party, on: {id: seller}, take: {seller_region: region}}
      # Two parties share a region.
      - {table: party, on: {region: region}, take: {neighbor: id}}
  - name: books
    table: sale
    where: stage IS DISTINCT FROM 'test'
    time: sold_on
    step: month
    dimensions: [buyer, stage]
  - {name: stock, table: sale, time: sold_on, step: month, until: today}
  - {name: payments, table: sale, time: paid_at, dimensions: [paid_at]}
  - {name: nothing, table: sale, where: id < 0, time: sold_on, dimensions: [buyer]}
metrics:
  - {name: total, model: sales, expression: SUM(amount)}
  - {name: deals, model: sales, expression: COUNT(*)}
  - {name: wins, model: sales, expression: COUNT(*) WHERE stage = 'won'}
  - {name: win_rate, model: sales, expression: wins / COUNT(*) WHERE stage != 'open'}
  - {name: buyers, model: sales, expression: COUNT(DISTINCT buyer) WHERE stage = 'won'}
  - {name: mean, model: sales, expression: AVG(amount)}
  - {name: middle, model: sales, expression: MEDIAN(units) WHERE stage = 'won'}
  - {name: spread, model: sales, expression: MAX(amount) - MIN(amount)}
  - {name: tax, model: sales, expression: 0 - total * 0.19}
  - {name: padded, model: sales, expression: total + 1}
  - {name: shares, model: sales, expression: SUM(60 / units) WHERE units != 0}
  - {name: by_stage, model: sales, expression: SUM(units), dimensions: [stage]}
  - {name: closing, model: sales, expression: SUM(amount), at: last}
  - {name: opening, model: sales, expression: SUM(amount), at: first}
  - {name: rolling, model: sales, expression: SUM(amount), window: 3 months}
  - {name: active, model: sales, expression: COUNT(DISTINCT buyer), window: 7 days}
  - {name: ytd, model: sales, expression: SUM(amount), window: year_to_date}
  - {name: running, model: sales, expression: COUNT(*), window: all}
  - {name: earlier, model: sales, expression: SUM(amount), ago: 1 month}
  - {name: closing_before, model: sales, expression: closing, ago: 1 month}
  - {name: growth, model: sales, expression: total / earlier - 1}
  - {name: balance, model: books, expression: SUM(amount), at: last}
  - {name: trailing_year, model: books, expression: SUM(amount), window: 12 months}
  - {name: held, model: stock, expression: COUNT(*), at: last}
  - {name: paid, model: payments, expression: SUM(amount)}
  - {name: evenings, model: payments, expression: COUNT(*) WHERE extract(hour FROM paid_at) >= 18}
  - {name: paid_so_far, model: payments, expression: SUM(amount), window: all}
  - {name: n, model: nothing, expression: COUNT(*)}
  - {name: last_n, model: nothing, expression: COUNT(*), at: last}

calendar: {zone: America/Los_Angeles, fiscal_year_starts: 2}
dates: [entry.closed_at]
models:
  - name: entries
    table: entry
    time: booked_on
    joins: [{table: agent, on: {id: agent_id}, take: {target: target, team: team}}]
    dimensions:
      - id
      - {name: month, format: mmm yyyy}
      - name: size
        expression: CASE WHEN amount < 100 THEN 'small' WHEN amount < 500 THEN 'medium' ELSE 'large' END
        label: Deal size
        order: [small, medium]
  - {name: agents, table: agent, dimensions: [team]}
  - {name: closings, table: entry, time: closed_at}
  - name: plan
    table: entry
    time: due
    dimensions: [{name: due, expression: current_date + CAST(due_in AS INT)}]
  - name: schedule
    table: entry
    time: due
    until: today
    dimensions: [{name: due, expression: current_date + CAST(due_in AS INT)}]
  - {name: january, table: entry, time: booked_on, where: id = 1}
  - {name: history, table: entry, time: booked_on, until: today}
  - {name: converted, table: in_usd, detail: {table: in_usd_by_kind, dimensions: [kind]}}
metrics:
  - {name: sold, model: entries, expression: SUM(amount) WHERE kind = 'sale'}
  - {name: refunded, model: entries, expression: SUM(amount) WHERE kind = 'refund'}
  - {name: net, expression: sold - refunded, label: Net sales, format: usd, order: desc}
  - {name: refund_rate, expression: refunded / sold, dimensions: [size]}
  - {extends: refund_rate, dimensions: [team], format: percent}
  - {name: kept, expression: "ROUND(1 - COALESCE(refunded, 0) / sold, 2)"}
  - {name: bounded, expression: "GREATEST(LEAST(ABS(ROUND(net, -1)), 1000), NULLIF(refunded, 25))"}
  - {name: p90, model: entries, expression: "PERCENTILE(amount, 0.9) WHERE kind = 'sale'"}
  - {name: small, expression: COUNT(*) WHERE size = 'small'}
  - {name: mtd, expression: net, window: month_to_date}
  - {name: qtd, expression: net, window: quarter_to_date}
  - {name: repeated, model: entries, expression: "SUM(CASE WHEN amount > 0 THEN target END)"}
  - {name: per_entry, model: entries, expression: SUM(plain(target))}
  - {name: mean_target, model: entries, expression: AVG(target)}
  - {name: median_target, model: entries, expression: MEDIAN(target)}
  - {name: targets, model: entries, expression: COUNT(target)}
  - {name: eastern, model: entries, expression: SUM(CASE WHEN team = 'east' THEN 1 END)}
  - {name: goal, model: agents, expression: SUM(target)}
  - {name: attainment, expression: sold / agents.goal}
  - {name: gap, expression: goal - net}
  - {name: closed, model: closings, expression: SUM(amount) WHERE closed_at >= '2025-02-01'}
  - {name: lag, expression: closed - sold, window: quarter_to_date}
  - {name: early, model: january, expression: SUM(amount)}
  - {name: early_mtd, expression: early, window: month_to_date}
  - {name: late_mtd, expression: early - sold, window: month_to_date}
  - {name: late_all, expression: sold - early, window: all}
  - {name: recent, model: plan, expression: SUM(amount), window: 30 days}
  - {name: latest, model: plan, expression: SUM(amount), at: last}
  - {name: present, model: schedule, expression: SUM(amount), at: last}
  - {name: planned, model: plan, expression: SUM(amount)}
  - {name: this_month, model: history, expression: COUNT(*), window: month_to_date}
  - {name: dollars, model: converted, expression: SUM(usd)}
  - {name: sellers, model: converted, expression: COUNT(*)}

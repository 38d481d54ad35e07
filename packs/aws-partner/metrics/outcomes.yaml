# The model opportunities dates a win by its target close date, which is often not corrected.
models:
  - name: opportunity_outcomes
    label: Co-sell
    description: Won and lost opportunities, by the day of the launch or loss
    table: stage_visits
    where: won = 1 OR lost = 1
    time: stage_since
    dimensions:
      - {name: partner_solution_id, label: Solution ID, null_label: No solution}
      - {name: aws_origin, label: Origin, null_label: Not reported}
      - {name: industry, label: Industry, null_label: No industry}
      - {name: owner, label: Owner, null_label: No owner}
      - {name: solution, label: Solution, null_label: No known solution}
    joins:
      - table: partner_central_solution
        on: {solution_id: partner_solution_id, catalog: catalog}
        take: {solution: title}
    unconverted: {currency: unconverted_currency, amounts: {value_usd: unconverted_value}}

metrics:
  - name: launched_opportunities
    label: Wins
    format: integer
    description: Number of opportunities that were launched in the period
    model: opportunity_outcomes
    expression: COUNT(*) WHERE won = 1
  - name: launched_value
    label: Value of wins
    format: usd
    description: Expected revenue of the opportunities that were launched in the period, in USD
    model: opportunity_outcomes
    expression: SUM(value_usd) WHERE won = 1
  - name: lost_opportunities
    label: Losses
    format: integer
    description: Number of opportunities that were closed as lost in the period
    model: opportunity_outcomes
    expression: COUNT(*) WHERE lost = 1
  - name: launch_rate
    label: Share won
    format: percent
    description: Share of the opportunities closed in the period that were launched
    model: opportunity_outcomes
    expression: COUNT(*) WHERE won = 1 / COUNT(*)

# The model of total_pipeline_value and win_rate, which metrics.yaml defines.
models:
  - name: opportunities
    description: Current Partner Central opportunities, by target close date
    table: partner_central_opportunity
    where: catalog IS DISTINCT FROM 'Sandbox'
    time: close_date
    dimensions: [tenant_id, partner_solution_id, lifecycle_stage, outcome]
    words: {lifecycle_stage: {closed: is_closed}}
    joins:
      - table: partner_central_solution
        on: {solution_id: partner_solution_id, catalog: catalog}
        take: {solution: title}

metrics:
  - name: opportunity_count
    description: Number of opportunities
    model: opportunities
    expression: COUNT(*)
  - name: open_opportunities
    description: Number of opportunities that are neither won nor lost
    model: opportunities
    expression: COUNT(*) WHERE lifecycle_stage != 'closed'
  - name: won_opportunities
    description: Number of launched opportunities
    model: opportunities
    expression: COUNT(*) WHERE outcome = 'won'
  - name: won_value
    description: Expected revenue of launched opportunities, in USD
    model: opportunities
    expression: SUM(expected_revenue_usd) WHERE outcome = 'won'

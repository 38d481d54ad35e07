# metrics.yaml
metrics:
  - name: total_pipeline_value
    description: Sum of expected revenue for open opportunities
    expression: SUM(expected_revenue_usd) WHERE lifecycle_stage != 'closed'
    dimensions: [tenant_id, partner_solution_id, lifecycle_stage]

  - name: win_rate
    description: Percentage of opportunities won
    expression: COUNT(*) WHERE outcome='won' / COUNT(*) WHERE lifecycle_stage='closed'
    dimensions: [tenant_id, quarter, partner_solution_id]

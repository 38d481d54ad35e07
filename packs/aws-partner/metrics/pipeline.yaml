models:
  - name: pipeline
    description: The stages that current opportunities have visited, by target close date
    table: stage_visits
    time: close_date
    dimensions: [partner_solution_id, lifecycle_stage]

metrics:
  - name: stages_entered
    description: Number of opportunities ever observed in a stage, added up over stages
    model: pipeline
    expression: COUNT(*)
  - name: stage_conversion
    description: Share of the stages entered that were left for a later stage
    model: pipeline
    expression: SUM(moved_on) / COUNT(*)
  - name: avg_days_in_stage
    description: Stage velocity, in days per completed visit with a known start
    model: pipeline
    expression: SUM(seconds_in_stage) / SUM((left_stage - left_censored) * 86400)
    missing: left_censored
  - name: avg_days_to_win
    description: Average days from creation to an observed launch
    model: pipeline
    expression: SUM(seconds_to_win) / SUM(timed_wins * 86400)
    missing: CASE WHEN timed_wins = 0 THEN won ELSE 0 END

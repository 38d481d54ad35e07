# MetricFlow's equivalents of the metrics in metricflow_long_test.py.
project_configuration:
  time_spines:
    - node_relation: {schema_name: main, alias: spine}
      primary_column: {name: ds, time_granularity: day}
---
semantic_model:
  name: opportunity_rows
  node_relation: {schema_name: main, alias: opportunity}
  defaults: {agg_time_dimension: closes}
  entities:
    - {name: opportunities, type: primary, expr: id}
    - {name: product, type: foreign, expr: partner_solution_id}
  dimensions:
    - {name: closes, type: time, type_params: {time_granularity: day}}
    - {name: tenant_id, type: categorical}
    - {name: partner_solution_id, type: categorical}
    - {name: lifecycle_stage, type: categorical}
    - {name: outcome, type: categorical}
  measures:
    - {name: deals, agg: count, expr: id, create_metric: true}
    - {name: total, agg: sum, expr: amount, create_metric: true}
    - {name: mean, agg: average, expr: amount, create_metric: true}
    - {name: smallest, agg: min, expr: amount, create_metric: true}
    - {name: largest, agg: max, expr: amount, create_metric: true}
    # DuckDB would truncate the median of decimals to their scale.
    - {name: middle, agg: median, expr: CAST(amount AS DOUBLE), create_metric: true}
    - {name: solutions, agg: count_distinct, expr: partner_solution_id, create_metric: true}
---
semantic_model:
  name: product_rows
  node_relation: {schema_name: main, alias: product}
  entities: [{name: product, type: primary, expr: partner_solution_id}]
  dimensions: [{name: solution, type: categorical}]
---
semantic_model:
  name: balance_rows
  node_relation: {schema_name: main, alias: balance}
  defaults: {agg_time_dimension: posted}
  entities: [{name: balances, type: primary, expr: id}]
  dimensions:
    - {name: posted, type: time, type_params: {time_granularity: month}}
    - {name: account, type: categorical}
    - {name: region, type: categorical}
  measures:
    - {name: cents, agg: sum}
    - {name: accounts, agg: count_distinct, expr: account}
    - name: closing
      agg: sum
      expr: cents
      non_additive_dimension: {name: posted, window_choice: max}
      create_metric: true
    - name: opening
      agg: sum
      expr: cents
      non_additive_dimension: {name: posted, window_choice: min}
      create_metric: true
---
metric:
  name: total_pipeline_value
  type: simple
  type_params: {measure: total}
  filter: "{{ Dimension('opportunities__outcome') }} IS NULL"
---
metric:
  name: win_rate
  type: ratio
  type_params:
    numerator: {name: deals, alias: won, filter: "{{ Dimension('opportunities__outcome') }} = 'won'"}
    denominator: {name: deals, filter: "{{ Dimension('opportunities__outcome') }} IS NOT NULL"}
---
metric:
  name: running
  type: cumulative
  type_params:
    measure: total
    cumulative_type_params: {period_agg: last}
---
metric:
  name: ytd
  type: cumulative
  type_params:
    measure: total
    cumulative_type_params: {grain_to_date: year, period_agg: last}
---
metric:
  name: trailing_90_days
  type: cumulative
  type_params:
    measure: total
    cumulative_type_params: {window: 90 days, period_agg: last}
---
metric:
  name: trailing_cents
  type: cumulative
  type_params:
    measure: cents
    cumulative_type_params: {window: 3 months, period_agg: last}
---
metric:
  name: trailing_accounts
  type: cumulative
  type_params:
    measure: accounts
    cumulative_type_params: {window: 12 months, period_agg: last}
---
metric:
  name: year_ago
  type: derived
  type_params:
    expr: earlier
    metrics: [{name: total, alias: earlier, offset_window: 1 year}]
---
metric:
  name: weeks_ago
  type: derived
  type_params:
    expr: earlier
    metrics: [{name: total, alias: earlier, offset_window: 2 weeks}]
---
metric:
  name: growth
  type: derived
  type_params:
    expr: closing / earlier - 1
    metrics: [{name: closing}, {name: closing, alias: earlier, offset_window: 1 year}]

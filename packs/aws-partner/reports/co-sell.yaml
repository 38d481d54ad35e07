title: Co-sell
description: Your pipeline with AWS, its wins, and the deals to act on.
position: 60
period: last_12_months
filters: [aws_origin, industry]
needs:
  - {connect: aws, text: Connect AWS Partner Central to read your opportunities.}
blocks:
  - title: Open pipeline
    show: figure
    metrics: [opportunities.total_pipeline_value]
    period: none
    trend: none
    headline: [home]
  - title: Value of wins
    description: Dated by the launch.
    show: figure
    metrics: [opportunity_outcomes.launched_value]
  - title: Win rate
    description: Of the deals that were launched or lost.
    show: figure
    metrics: [opportunity_outcomes.launch_rate]
    trend: none
  - title: Open deals
    show: figure
    metrics: [opportunities.open_opportunities]
    period: none
    trend: none
  - title: Pipeline funnel
    description: Opportunities that reached each stage or a later one.
    show: funnel
    metrics: [pipeline.stages_reached]
    by: [lifecycle_stage]
    filters:
      lifecycle_stage: [prospect, qualified, technical_validation, business_validation, committed, launched]
    period: none
    headline: [home]
  - title: Wins by origin
    description: Expected revenue of the deals that were launched.
    show: bars
    metrics: [opportunity_outcomes.launched_value]
    by: [(time), aws_origin]
    stacked: true
    omit_zeros: true
    empty: No deal was launched in this period.
  - title: Deals that need action
    description: Open deals that wait for you, or whose target close date has passed.
    sql: |
      SELECT * FROM (
        SELECT
          pc_opportunity_id, coalesce(project_title, pc_opportunity_id) AS deal, customer_company_name, close_date,
          expected_revenue_usd, aws_origin, industry,
          CASE WHEN review_status = 'Action Required' THEN concat('Answer AWS', ': ' || nullif(review_comments, ''))
               WHEN review_status = 'Pending Submission' THEN 'Submit it to AWS'
               WHEN close_date < current_date THEN 'Update the close date' END AS action
        FROM silver.partner_central_opportunity
        WHERE NOT is_closed AND (review_status IS DISTINCT FROM 'Rejected') AND (catalog IS DISTINCT FROM 'Sandbox')
      ) AS deals
      WHERE action IS NOT NULL
    by: [pc_opportunity_id, deal, customer_company_name, action, close_date, aws_origin, industry]
    dimensions: [aws_origin, industry]
    period: none
    order: [expected_revenue_usd desc, pc_opportunity_id]
    limit: 20
    empty: No open deal waits for you.
    columns:
      - {name: deal, label: Deal, link: opportunity, key: [pc_opportunity_id]}
      - {name: customer_company_name, label: Customer}
      - {name: action, label: What to do}
      - {name: close_date, label: Target close date}
      - {name: expected_revenue_usd, label: Value, format: usd}
  - title: Stalled deals
    description: Open deals that have not changed for 30 days.
    sql: |
      SELECT
        pc_opportunity_id, coalesce(project_title, pc_opportunity_id) AS deal, customer_company_name,
        upper(left(lifecycle_stage, 1)) || replace(substr(lifecycle_stage, 2), '_', ' ') AS stage, owner_email,
        current_date - CAST(last_modified_at AS DATE) AS days_unchanged, expected_revenue_usd, aws_origin, industry
      FROM silver.partner_central_opportunity
      WHERE NOT is_closed AND (review_status IS DISTINCT FROM 'Rejected') AND (catalog IS DISTINCT FROM 'Sandbox')
        AND CAST(last_modified_at AS DATE) <= current_date - 30
    by: [pc_opportunity_id, deal, customer_company_name, stage, owner_email, aws_origin, industry]
    dimensions: [aws_origin, industry]
    period: none
    order: [expected_revenue_usd desc, pc_opportunity_id]
    limit: 20
    empty: Every open deal has changed in the last 30 days.
    columns:
      - {name: deal, label: Deal, link: opportunity, key: [pc_opportunity_id]}
      - {name: customer_company_name, label: Customer}
      - {name: stage, label: Stage}
      - {name: owner_email, label: Owner}
      - {name: days_unchanged, label: Days unchanged, format: integer}
      - {name: expected_revenue_usd, label: Value, format: usd}
  - title: Results by solution
    metrics: [opportunity_outcomes.launched_opportunities, lost_opportunities, launched_value]
    by: [solution]
    order: [launched_value desc]
    limit: 20
    empty: No deal was launched or lost in this period.

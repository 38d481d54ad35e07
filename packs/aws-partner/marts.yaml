# Gold tables. docs/marts defines their columns and assumptions.
marts:
  - name: pipeline_mart
    description: "opportunity funnel with counts, value, conversion, time in stage and win rate"
    sql: marts/pipeline_mart.sql
    explain: marts/pipeline_mart.explain.sql
    requires: [partner_central_opportunity]
    grain: [lifecycle_stage, partner_solution_id, close_quarter]
    days: all
    debounce_seconds: 0
    columns:
      lifecycle_stage: "lifecycle stage; null if AWS did not report one"
      partner_solution_id: "the opportunity's current first solution"
      close_quarter: "the first day of the quarter of the current close_date"
      opportunities: "number of opportunities currently in the stage"
      open_opportunities: "number of opportunities in the stage that are neither won nor lost"
      won: "number of launched opportunities"
      lost: "number of opportunities closed as lost"
      pipeline_value_usd: "expected revenue of open opportunities (total_pipeline_value); missing values count as zero"
      without_value: "number of open opportunities without an expected revenue"
      won_value_usd: "expected revenue of won opportunities"
      entered: "number of opportunities ever observed in the stage"
      moved_on: "number of opportunities that moved from this stage directly to a later one other than closed_lost"
      stage_conversion: "moved_on / entered"
      left_stage: "number of completed visits to the stage"
      left_censored: "number of completed visits of unknown duration, because they began before the first observation"
      avg_days_in_stage: "stage velocity: average days per completed visit with a known start"
      win_rate: "won / (won + lost) across all stages of the solution and quarter; null if none are closed"
      avg_days_to_win: "average days from created_at to launch, for opportunities whose change to launched was observed"

  - name: stage_visits
    description: "one row for each current opportunity and each stage that it has visited"
    sql: marts/stage_visits.sql
    explain: marts/stage_visits.explain.sql
    requires: [partner_central_opportunity]
    grain: [pc_opportunity_id, key_scope, lifecycle_stage]
    by: pc_opportunity_id
    days: latest
    debounce_seconds: 1
    columns:
      pc_opportunity_id: "opportunity ID"
      key_scope: "the opportunity's catalog or, if it has none, the connector's key scope"
      lifecycle_stage: "the visited stage"
      partner_solution_id: "the opportunity's current first solution"
      close_date: "the opportunity's current target close date"
      opportunities: "1 if this is the current stage, otherwise 0"
      open_opportunities: "1 if this is the current stage and it is neither won nor lost"
      won: "1 if this is the current stage and it is launched"
      lost: "1 if this is the current stage and it is closed_lost"
      value_usd: "expected revenue; null except in the current stage"
      moved_on: "1 if any visit ended with a move to a later stage other than closed_lost"
      left_stage: "number of completed visits"
      left_censored: "number of completed visits with an unknown start"
      seconds_in_stage: "total duration of completed visits with a known start"
      timed_wins: "number of observed changes to launched with a known creation time"
      seconds_to_win: "total time from creation to those changes"

  - name: compliance_mart
    description: "actions, rule violations and approvals by day"
    sql: marts/compliance_mart.sql
    explain: marts/compliance_mart.explain.sql
    requires: [data_quality_results, dead_letters]
    grain: [day, area, kind]
    days: latest
    debounce_seconds: 15
    columns:
      day: "UTC day; null for invitations without a date"
      area: "audit, quality, review or invitation"
      kind: "the kind of action, the rule, the reason for rejection or the status"
      actions: "number of actions by users, including refused ones"
      refused: "number of actions that were refused"
      violations: "number of times that a record failed a rule"
      warnings: "number of warnings about records"
      rejected_records: "number of dead letters, open or closed"
      submitted: "number of submissions of opportunities for review"
      approvals: "number of approved reviews and accepted invitations"
      rejections: "number of rejected reviews and invitations"
      review_seconds: "total time from submission to decision of the timed reviews"
      timed_reviews: "number of review decisions whose submission was observed"

  - name: review_changes
    description: "one row for each submission, approval and rejection of an opportunity"
    sql: marts/review_changes.sql
    requires: [partner_central_opportunity]
    grain: [pc_opportunity_id, key_scope, changed_at]
    by: pc_opportunity_id
    days: latest
    debounce_seconds: 15
    columns:
      pc_opportunity_id: "opportunity ID"
      key_scope: "the opportunity's catalog or, if it has none, the connector's key scope"
      changed_at: "last_modified_at of the version that changed the status"
      review_status: "Submitted, Approved or Rejected"
      review_seconds: "for a decision, whole seconds since its submission; null if that was not observed"

  - name: contract_details
    description: "the customer, product and opportunity of each agreement"
    sql: marts/revenue/contract_details.sql
    grain: [agreement_id]
    by: chain_id
    days: latest
    requires: [subscription]
    debounce_seconds: 1
    columns:
      agreement_id: "the agreement"
      customer_id: "the buyer's AWS account (subscriber_account_id)"
      chain_id: "the first agreement in the chain of renewals and replacements"
      product_id: "matches marketplace_product.id"
      offer_id: "the accepted offer"
      currency: "the agreement's currency"
      agreed_end: "the current agreed end"
      pc_opportunity_id: "the won opportunity to which the chain is attributed"
      partner_solution_id: "the solution of that opportunity"
      aws_origin: "the origin of that opportunity"

  - name: contract_spans
    description: "periods of constant MRR: one for the start of each agreement and one for each amendment"
    sql: marts/revenue/contract_spans.sql
    grain: [agreement_id, last_updated_at]
    by: customer_id
    days: latest
    requires: [subscription]
    debounce_seconds: 1
    columns:
      agreement_id: "the agreement"
      last_updated_at: "update time of the version that set the MRR"
      customer_id: "the buyer's AWS account (subscriber_account_id)"
      chain_id: "the first agreement in the chain of renewals and replacements"
      currency: "the agreement's currency"
      from_day: "first day of the span"
      until_day: "first day after the span; null if open-ended, and not after from_day if the span never took effect"
      agreed_end: "the version's agreed end"
      booked_local: "new money in the agreement's currency"
      mrr_local: "MRR in the agreement's currency, before overrides; null if the value is unknown"

  - name: contract_mart
    description: "MRR, bookings, usage and invoices by agreement and month"
    sql: marts/revenue/contract_mart.sql
    explain: marts/revenue/contract_mart.explain.sql
    grain: [month, agreement_id]
    by: agreement_id
    days: latest
    requires: [subscription, daily_usage, marketplace_invoice]
    debounce_seconds: 1
    columns:
      month: "first day of the month"
      agreement_id: "the agreement"
      customer_id: "the buyer's AWS account (subscriber_account_id)"
      chain_id: "the first agreement in the chain of renewals and replacements"
      product_id: "matches marketplace_product.id"
      offer_id: "the accepted offer"
      currency: "the agreement's currency"
      mrr_local: "MRR on the reporting day in the agreement's currency; null if the value is unknown"
      mrr_usd: "mrr_local in USD; null without a rate"
      booked_usd: "new money that took effect in the month; null without a value or a rate"
      usage_usd: "estimated revenue from usage, to six decimal places"
      agreed_end: "agreed end as of the reporting day"
      pc_opportunity_id: "the won opportunity to which the chain is attributed"
      partner_solution_id: "the solution of that opportunity"
      aws_origin: "the origin of that opportunity"
      billed_usd: "invoices less credit memos issued in the month, before tax; null if there are none"
      revalued_usd: "mrr_local at the next month's rate; null in the current month or if not in force"
      in_force: "whether the agreement is in force on the reporting day"
      unpriced: "1 if MRR, usage or an invoice is left out for lack of a value or a rate, otherwise 0"

  - name: revenue_mart
    description: "MRR, ARR and their monthly movements by customer"
    sql: marts/revenue/revenue_mart.sql
    explain: marts/revenue/revenue_mart.explain.sql
    grain: [month, customer_id]
    by: customer_id
    days: latest
    requires: [subscription, daily_usage, marketplace_invoice]
    debounce_seconds: 1
    columns:
      month: "first day of the month"
      customer_id: "the buyer's AWS account (subscriber_account_id)"
      opening_usd: "the previous month's mrr_usd"
      new_usd: "MRR of a customer that is active for the first time"
      expansion_usd: "increase for a customer that stays active"
      reactivation_usd: "MRR of a customer that becomes active again"
      contraction_usd: "decrease for a customer that stays active; negative"
      churn_usd: "loss from a customer that becomes inactive; negative"
      fx_usd: "the previous month's MRR at this month's rates, less opening_usd"
      mrr_usd: "MRR on the reporting day: opening_usd plus the six movements"
      arr_usd: "12 times mrr_usd"
      usage_usd: "estimated revenue from usage, which is not part of MRR"
      mrr_year_ago_usd: "mrr_usd twelve months earlier"
      was_active: "the previous month's is_active"
      is_active: "whether a chain that has had MRR is in force on the reporting day"
      unpriced: "number of agreements whose MRR, usage or invoices are left out for lack of a value or a rate"
      billed_usd: "invoices less credit memos issued in the month, before tax; null if there are none"

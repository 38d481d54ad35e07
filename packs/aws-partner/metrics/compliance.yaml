models:
  - name: compliance
    label: Compliance
    description: Actions, rule violations and approvals by UTC day
    table: compliance_mart
    time: day
    step: day
    dimensions:
      - area
      - kind
      - name: kind_name
        label: Kind in words
        expression: >-
          CASE WHEN kind LIKE 'not_converted:%' THEN 'No exchange rate'
          ELSE upper(left(kind, 1)) || lower(replace(replace(substr(kind, 2), '_', ' '), ':', ' ')) END

metrics:
  - name: actions
    label: Actions
    format: integer
    description: Number of actions by users, including refused ones
    model: compliance
    expression: SUM(actions)
  - name: refused
    label: Refused actions
    default_by: [kind]
    format: integer
    description: Number of actions that were refused
    model: compliance
    expression: SUM(refused)
  - name: accesses
    label: Accesses
    format: integer
    description: Number of queries, exports and logins, including refused ones
    model: compliance
    expression: SUM(accesses)
  - name: refused_accesses
    label: Refused accesses
    default_by: [kind]
    format: integer
    description: Number of queries, exports and logins that were refused
    model: compliance
    expression: SUM(refused_accesses)
  - name: violations
    label: Violations
    default_by: [kind]
    format: integer
    description: Number of times that a record failed a rule
    model: compliance
    expression: SUM(violations)
  - name: warnings
    label: Warnings
    default_by: [kind]
    format: integer
    description: Number of warnings about records
    model: compliance
    expression: SUM(warnings)
  - name: rejected_records
    label: Rejected records
    default_by: [kind]
    format: integer
    description: Number of dead letters, open or closed
    model: compliance
    expression: SUM(rejected_records)
  - name: submitted
    label: Submissions
    format: integer
    description: Number of submissions of opportunities for review
    model: compliance
    expression: SUM(submitted)
  - name: approvals
    label: Approvals
    format: integer
    description: Number of approved reviews and accepted invitations
    model: compliance
    expression: SUM(approvals)
  - name: rejections
    label: Rejections
    format: integer
    description: Number of rejected reviews and invitations
    model: compliance
    expression: SUM(rejections)
  - name: approval_rate
    label: Approval rate
    default_by: [area]
    format: percent
    description: Share of decisions that were approvals
    model: compliance
    expression: SUM(approvals) / SUM(approvals + rejections)
  - name: avg_review_days
    label: Average review time
    format: "#,##0.0 days"
    description: Average days from an observed submission to its decision
    model: compliance
    expression: SUM(review_seconds) / SUM(timed_reviews * 86400)
    missing: CASE WHEN area = 'review' THEN approvals + rejections - timed_reviews ELSE 0 END
    missing_reason: for decisions whose submission no sync has seen

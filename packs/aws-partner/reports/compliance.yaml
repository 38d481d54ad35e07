title: Compliance
description: Whether AWS approves your opportunities, which records break a rule, and what was refused.
position: 90
period: last_12_months
needs:
  - {connect: aws, text: Connect AWS to check its records and follow its reviews.}
blocks:
  - title: Rule violations
    show: figure
    metrics: [compliance.violations]
    good: down
  - title: Rejected records
    show: figure
    metrics: [compliance.rejected_records]
    good: down
  - title: Approved by AWS
    description: Of all reviewed opportunities.
    show: figure
    metrics: [compliance.approval_rate]
    filters: {area: [review]}
    period: none
    trend: none
  - title: Average review time
    show: figure
    metrics: [compliance.avg_review_days]
    good: down
    empty: Known once a sync has seen an opportunity as submitted, and a later one as approved or rejected.
  - title: Violations by kind
    description: Records that failed each rule.
    show: bars
    metrics: [compliance.violations]
    by: [kind]
    filters: {area: [quality]}
    order: [violations desc]
    omit_zeros: true
    empty: No record failed a rule in this period.
  - title: Decisions by AWS
    description: An approval before the first sync has no date, and is not shown.
    show: bars
    metrics: [compliance.approvals, rejections]
    by: [(time)]
    filters: {area: [review]}
    omit_zeros: true
    empty: No decision was seen in this period.
  - title: Opportunities that AWS returned
    description: Rejected opportunities, and those for which AWS asks for changes.
    sql: |
      SELECT
        pc_opportunity_id, coalesce(project_title, pc_opportunity_id) AS deal, customer_company_name, review_status,
        coalesce(nullif(review_comments, ''), review_status_reason) AS reason, CAST(last_modified_at AS DATE) AS changed_on
      FROM silver.partner_central_opportunity
      WHERE review_status IN ('Action Required', 'Rejected') AND (catalog IS DISTINCT FROM 'Sandbox')
    by: [pc_opportunity_id, deal, customer_company_name, review_status, reason, changed_on]
    time: changed_on
    order: [review_status, changed_on desc, pc_opportunity_id]
    limit: 20
    empty: AWS returned no opportunity in this period.
    columns:
      - {name: deal, label: Deal, link: opportunity, key: [pc_opportunity_id]}
      - {name: customer_company_name, label: Customer}
      - {name: review_status, label: Review}
      - {name: reason, label: Reason}
      - {name: changed_on, label: Last change}
  - title: Warnings and rejected records
    description: A rejected record counts in no figure until it is corrected.
    metrics: [compliance.rejected_records, warnings]
    by: [kind]
    filters: {area: [quality]}
    order: [rejected_records desc, warnings desc]
    omit_zeros: true
    width: half
    empty: No record was rejected or had a warning in this period.
  - title: Refused requests
    description: Actions, queries, exports and logins that were not allowed.
    metrics: [compliance.refused, refused_accesses]
    by: [kind]
    order: [refused desc, refused_accesses desc]
    omit_zeros: true
    width: half
    empty: Nothing was refused in this period.

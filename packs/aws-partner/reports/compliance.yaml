title: Compliance
description: Broken rules, reviews by AWS and refused requests.
position: 90
period: last_12_months
needs:
  - {connect: aws, text: Connect AWS to check its records and follow its reviews.}
blocks:
  - title: Rule violations
    show: figure
    metrics: [compliance.violations]
    trend: none
  - title: Rejected records
    show: figure
    metrics: [compliance.rejected_records]
    trend: none
  - title: Approved by AWS, all time
    show: figure
    metrics: [compliance.approval_rate]
    filters: {area: [review]}
    period: none
    trend: none
  - title: Average review time
    show: figure
    metrics: [compliance.avg_review_days]
    good: down
    empty: Needs a sync before and after a decision.
  - title: Violations by kind
    description: Records that failed each rule.
    show: bars
    metrics: [compliance.violations]
    by: [kind_name]
    filters: {area: [quality]}
    order: [violations desc]
    omit_zeros: true
    empty: No record failed a rule in this period.
  - title: Decisions
    description: AWS's reviews and your answers to its invitations, for all time.
    show: bars
    metrics: [compliance.approvals, rejections]
    by: [area]
    stacked: true
    filters: {area: [review, invitation]}
    period: none
    omit_zeros: true
    empty: Nothing was approved or rejected yet.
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
    by: [kind_name]
    filters: {area: [quality]}
    order: [rejected_records desc, warnings desc]
    omit_zeros: true
    width: half
    empty: No record was rejected or had a warning in this period.
    columns: [{name: kind_name, label: Reason}, {name: rejected_records}, {name: warnings}]
  - title: Refused requests
    description: Actions, queries, exports and logins that were not allowed.
    metrics: [compliance.refused, refused_accesses]
    by: [kind_name]
    order: [refused desc, refused_accesses desc]
    omit_zeros: true
    width: half
    empty: Nothing was refused in this period.
    columns: [{name: kind_name, label: Request}, {name: refused}, {name: refused_accesses}]

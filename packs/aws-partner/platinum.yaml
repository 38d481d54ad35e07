# Keyword search indexes. Example: search('opportunity_text', 'data lake', 10).
# Long text is split at these separators, in order of preference. A token is a word or punctuation mark.
chunking:
  max_tokens: 800
  overlap_tokens: 120
  separators:
    - "\n## "
    - "\n### "
    - "\n\n"
    - ". "
search:
  - name: opportunity_text
    description: "opportunity titles, customer problems, use cases and notes"
    table: partner_central_opportunity
    text: [project_title, customer_business_problem, customer_use_case, other_solution_description, next_steps, additional_comments]

# Groups customers with similar opportunities.
clusters:
  - name: customer_clusters
    description: "customers clustered by the text of their opportunities"
    index: opportunity_text
    by: customer_company_name
    count: 8
    pii: true  # a sole trader's company name is PII

# A knowledge graph of the relationships between partners, customers and AWS, and customer features.
tables:
  - name: nodes
    description: "graph nodes for opportunities, leads, engagements and related entities"
    sql: platinum/nodes.sql
    grain: [id]
    columns:
      id: "node type and source ID, such as opportunity:O1234567; includes the catalog name unless it is AWS"
      type: "opportunity, customer, solution, aws_product, engagement, lead, marketplace_product, marketplace_offer, subscription or aws_account"
      label: "name or title; null if only the ID is known"
  - name: edges
    description: "relationships between graph nodes"
    sql: platinum/edges.sql
    grain: [src, predicate, dst]
    columns:
      src: "ID of the source node"
      predicate: "relationship of dst to src"
      dst: "ID of the destination node"
  - name: customer_features
    description: "features of each customer at the end of each month, for churn and expansion models"
    sql: platinum/customer_features.sql
    grain: [customer_id, month]
    requires: [subscription, billing_event, mrr_override]
    debounce_seconds: 60
    columns:
      customer_id: "matches customer_mart.customer_id"
      customer_name: "the customer's name"
      month: "first day of the month"
      reporting_day: "the month's last day, or today"
      is_active: "whether the customer pays on the reporting day"
      tenure_months: "months since the first month in which the customer was active"
      mrr_usd: "MRR; null if a part of it is unknown"
      mrr_trend: "relative change in MRR over three months; null without MRR then"
      usage_usd: "usage revenue of the month; null before the usage feed begins"
      usage_trend: "relative change in usage between the three preceding months and the three before them; null without usage then, or if the usage feed began later"
      days_to_renewal: "days until the next end of an agreement whose renewal was not yet accepted"

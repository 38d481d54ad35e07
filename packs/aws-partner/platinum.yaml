# Platinum: texts that are searched, by their words: search('opportunity_text', 'data lake', 10).
# Long texts are cut at these places, the first ones first. A token is a word or a mark.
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
    description: "what an opportunity is about: its title, the customer's problem and use case, and notes"
    table: partner_central_opportunity
    text: [project_title, customer_business_problem, customer_use_case, other_solution_description, next_steps, additional_comments]

# Customers whose opportunities are about the same things.
clusters:
  - name: customer_clusters
    description: "groups of customers, by the texts of their opportunities"
    index: opportunity_text
    by: customer_company_name
    count: 8
    pii: true  # a sole trader is a person

# The knowledge graph: what partners, customers and AWS have to do with each other.
tables:
  - name: nodes
    description: "things that opportunities, leads and engagements are about"
    sql: platinum/nodes.sql
    grain: [id]
    columns:
      id: "the type and the thing's own id, as opportunity:O1234567; those of another catalog than AWS name it"
      type: "opportunity, customer, solution, aws_product, engagement, lead, marketplace_product, marketplace_offer, subscription or aws_account"
      label: "its name or title; null where only its id is known"
  - name: edges
    description: "which thing has to do with which"
    sql: platinum/edges.sql
    grain: [src, predicate, dst]
    columns:
      src: "the id of a node"
      predicate: "what dst is to src"
      dst: "the id of another node"

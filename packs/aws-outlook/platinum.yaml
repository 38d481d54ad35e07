# See docs/marts/segments.md.
tables:
  - name: customer_segments
    description: "the segment and country of each customer"
    sql: platinum/customer_segments.sql
    grain: [customer_id]
    requires: &revenue [subscription, daily_usage, marketplace_invoice, mrr_override, billing_event, feed_agreement]
    columns:
      customer_id: "matches customer_mart.customer_id"
      segment: "the name of the customer's cluster"
      segment_description: "the median revenue of the segment's customers and their mean usage share, growth and tenure, in words"
      country: "the country of its first account in the feeds, or else of an opportunity"

  - name: segment_features
    description: "the features by which customers are clustered, in each customer's last active month"
    sql: platinum/segment_features.sql
    grain: [customer_id]
    requires: *revenue
    columns:
      customer_id: "matches customer_mart.customer_id"
      monthly_usd: "MRR plus the average usage of the three preceding months"
      usage_share: "the part of monthly_usd that is usage"
      tenure_months: "months since the first active month"
      growth: "mrr_trend and usage_trend, weighted by usage_share; usage counts after the customer's first seven months"
      size_score: "the percentile of monthly_usd"
      usage_score: "usage_share as a percentage"
      growth_score: "growth, from 0 for -50% to 100 for +50%"
      tenure_score: "2 for each month, up to 100"

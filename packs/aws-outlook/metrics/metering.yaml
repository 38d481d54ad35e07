# See docs/marts/metering.md.
models:
  - name: metering
    label: Usage
    description: "metered and billed usage by month"
    table: gold.metered_usage
    time: month
    step: month
    lacks_rate: {unconverted_currency: [unbilled_usd]}
    dimensions:
      - {name: dimension, label: Dimension}
      - {name: comparison, label: Comparison}
      - {name: customer_name, label: Customer}
      - {name: customer_id, label: Customer ID}

metrics:
  - name: metered_quantity
    label: Metered quantity
    format: number
    description: "units that were metered on the days that the usage feed covers"
    model: metering
    expression: SUM(metered)
  - name: billed_quantity
    label: Billed quantity
    format: number
    description: "units in the usage feed"
    model: metering
    expression: SUM(billed)
  - name: unbilled_quantity
    label: Unbilled quantity
    format: number
    description: "metered less billed units"
    model: metering
    expression: SUM(unbilled)
  - name: unbilled_usage
    label: Unbilled usage
    format: usd
    description: "value of the metered units that AWS does not bill"
    model: metering
    expression: SUM(unbilled_usd) WHERE unbilled > 0
    default_by: [customer_name]

sources:
  - name: shop
    schema: silver
    tables: [{name: orders}]
seeds:
  - name: raw_payments
    description: Payments by order
    columns: [{name: amount, description: In euros}]
models:
  - name: orders
    description: One row for each order
    columns:
      - name: order_id
        description: The order's number
        data_tests: [unique, not_null]
      - name: status
        data_tests:
          - accepted_values:
              arguments: {values: [open, shipped]}
              config: {store_failures: true}
      - name: customer_id
        data_tests:
          - relationships:
              arguments: {to: "ref('stg_shop__customers')", field: id}
  - name: customers
    config: {contract: {enforced: true}}
    columns:
      - {name: id, data_type: integer, constraints: [{type: not_null}, {type: primary_key}]}
      - {name: name, data_type: text}
      - {name: orders, data_type: bigint, constraints: [{type: check, expression: orders >= 0}]}
      - {name: amount, data_type: "numeric(12,2)"}
unit_tests:
  - name: keeps_large_amounts
    model: best_customers
    given:
      - input: ref('customers')
        rows: [{name: a, amount: 21}, {name: b, amount: 20}]
    expect:
      rows: [{name: a, amount: 21}]

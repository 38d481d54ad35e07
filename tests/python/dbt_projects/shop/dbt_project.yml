name: shop
profile: lakewright
models:
  +persist_docs: {relation: true, columns: true}
seeds:
  +persist_docs: {relation: true, columns: true}
  shop:
    raw_payments:
      +column_types: {amount: "numeric(10,2)", method: varchar(12)}

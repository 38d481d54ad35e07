// Models two tables with Malloy and prints the rows of its queries: node with_malloy.js URL
const { SingleConnectionRuntime } = require("@malloydata/malloy");
const { PostgresConnection } = require("@malloydata/db-postgres");

const model = `
  source: customer is shop.table('gold.customer') extend { primary_key: id }
  source: purchase is shop.table('gold.purchase') extend {
    primary_key: id
    join_one: customer with customer_id
    measure: total is amount.sum(), purchases is count()
  }
  source: buyer is customer extend { join_many: purchase on purchase.customer_id = id }
  source: paid is shop.sql("SELECT id, amount, bought_at FROM gold.purchase WHERE paid")`;
const queries = [
  "customer -> { select: id, email, tags, joined; order_by: id }",
  "purchase -> { group_by: customer.email; aggregate: total, purchases; order_by: email }",
  "purchase -> { group_by: bought_at.month; aggregate: total, share is total / all(total) }",
  `purchase -> {
    group_by: customer.tier
    aggregate: total
    nest: by_paid is { group_by: paid; aggregate: purchases; order_by: paid }
  }`,
  "buyer -> { group_by: tier; aggregate: buyers is count(), ids is id.sum(), purchase.total }",
  "customer -> { group_by: tag is tags.each; aggregate: customers is count(); order_by: tag }",
  "paid -> { where: bought_at ? @2026-02; select: * }",
];

(async () => {
  const connection = new PostgresConnection({ name: "shop", connectionString: process.argv[2] });
  const loaded = new SingleConnectionRuntime({ connection }).loadModel(model);
  for (const query of queries) {
    const result = await loaded.loadQuery(`run: ${query}`).run();
    console.log(JSON.stringify(result.data.toJSON()));
  }
  await connection.close();
})();

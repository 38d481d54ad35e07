// Prints what node-postgres reads with its default settings: node read_sales.js URL...
const { Pool } = require("pg");

const text = `SELECT *, CASE WHEN paid THEN 1 ELSE 0 END AS flag, json_build_object('n', line) AS doc
  FROM sale WHERE sale_no = ANY($1) AND sold_at > $2 ORDER BY sale_no, line`;

(async () => {
  for (const connectionString of process.argv.slice(2)) {
    const pool = new Pool({ connectionString });
    const { rows, fields } = await pool.query({ name: "sales", text }, [["s1", "s2"], new Date(0)]);
    const { code, position } = await pool.query("SELECT line, lime FROM sale").catch((e) => e);
    const columns = fields.map((field) => [field.columnID, field.dataTypeID]);
    console.log(JSON.stringify({ rows, columns, code, position }));
    await pool.end();
  }
})();

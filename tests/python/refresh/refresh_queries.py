"""Queries that keep the rows of a key apart, and queries that combine them."""

from refresh_shop import TOTALS, mart

REFUNDS = "(SELECT payee, sum(amount) AS paid FROM refund GROUP BY 1)"

COMMON = {
    "totals": mart(TOTALS, grain=["customer"]),
    "ranked": mart(
        """SELECT id, customer AS buyer, product_id, label,
          row_number() OVER (PARTITION BY customer ORDER BY amount, id) AS place FROM sale""",
        by="buyer",
        grain=["id"],
    ),
    "stacked": mart("""SELECT customer, sum(amount) AS net FROM (
        SELECT customer, amount FROM sale
        UNION ALL SELECT payee, -amount FROM refund) GROUP BY 1"""),
    "joined": mart(f"""SELECT customer, total, paid
        FROM totals LEFT JOIN {REFUNDS} r ON r.payee IS NOT DISTINCT FROM customer"""),
    "with_days": mart("""SELECT customer, total FROM totals
        UNION ALL SELECT total::text, n FROM totals__days"""),
    "rekeyed": mart("SELECT id, place * 2 AS twice FROM ranked", by="id"),
    "states": mart("""SELECT customer, count(*) AS n, count(known_to) AS ended
        FROM sale__history GROUP BY 1"""),
    "labelled": mart("SELECT s.id, p.label FROM sale s JOIN product p ON p.id = product_id", "id"),
}

RARE = {
    "changed": mart("SELECT customer, sum(amount) AS total FROM sale__changes GROUP BY 1"),
    "versioned": mart("SELECT customer, sum(amount) AS total FROM sale__versions GROUP BY 1"),
    "computed": mart(
        "SELECT upper(coalesce(customer, '?')) AS k, count(*) n FROM sale GROUP BY 1", "k"
    ),
    "paired": mart(
        "SELECT customer, product_id, max(amount) AS most FROM sale GROUP BY 1, 2",
        by=["customer", "product_id"],
    ),
    "full_join": mart(f"""SELECT coalesce(customer, payee) AS customer, amount, paid
        FROM sale FULL JOIN {REFUNDS} r ON customer = payee"""),
    "full_using": mart("""SELECT customer, amount, paid FROM sale
        FULL JOIN (SELECT payee AS customer, amount AS paid FROM refund) r USING (customer)"""),
    "right_join": mart(
        "SELECT payee, s.id FROM sale s RIGHT JOIN refund ON payee = customer", "payee"
    ),
    "commas": mart("""SELECT a.customer, count(*) AS n FROM sale a, refund r, sale b
        WHERE a.customer = r.payee AND r.payee = b.customer GROUP BY 1"""),
    "chained": mart("""SELECT a.customer, count(b.id) AS n FROM sale a
        LEFT JOIN refund r ON a.customer = r.payee
        LEFT JOIN sale b ON r.payee = b.customer GROUP BY 1"""),
    "absent": mart("""SELECT customer, id FROM sale s
        WHERE NOT EXISTS (SELECT 1 FROM refund r WHERE r.payee = s.customer)"""),
    "listed": mart("SELECT customer, id FROM sale WHERE customer IN (SELECT payee FROM refund)"),
    "scalar": mart("""SELECT customer, id,
        (SELECT max(amount) FROM sale o WHERE o.customer = s.customer) AS most FROM sale s"""),
    "lateral_join": mart("""SELECT customer, n FROM sale s,
        LATERAL (SELECT count(*) AS n FROM refund r WHERE r.payee = s.customer) l"""),
    "unrefunded": mart("SELECT customer FROM sale EXCEPT ALL SELECT payee FROM refund"),
    "anyone": mart("SELECT customer FROM sale UNION SELECT payee FROM refund UNION SELECT 'x'"),
    "constant": mart("SELECT customer, id FROM sale UNION ALL SELECT 'c1', count(*) FROM refund"),
    "earliest": mart("SELECT DISTINCT ON (customer) customer, id FROM sale ORDER BY customer, id"),
    "rolled": mart("""SELECT customer, product_id, sum(amount) AS total
        FROM sale GROUP BY customer, ROLLUP (product_id) HAVING sum(amount) > 300"""),
    "unnested": mart("SELECT customer, unnest(range(0, amount % 3)) AS n FROM sale"),
    "spread": mart("SELECT customer, n FROM sale CROSS JOIN generate_series(1, 2) AS g(n)"),
    "countdown": mart("""WITH RECURSIVE r AS (
        SELECT customer, amount % 4 AS n FROM sale
        UNION ALL SELECT payee, n - 1 FROM r JOIN refund ON payee = customer WHERE n > 0)
        SELECT customer, count(*) AS steps FROM r GROUP BY 1"""),
    "daily": mart("""SELECT customer, id FROM sale WHERE current_date > DATE '2020-01-01'
        AND now()::date > DATE '2020-01-01' AND date_trunc('month', now()) IS NOT NULL"""),
    "all_days": mart(TOTALS, days="all"),
}

# `by: customer` does not pass through these queries, which need other keys, links or all rows.
COMBINING = [
    "SELECT amount::double AS customer FROM sale",
    "SELECT max(customer) AS customer FROM sale GROUP BY product_id",
    "SELECT customer, count(*) AS n FROM sale GROUP BY ROLLUP (customer)",
    "SELECT customer, rank() OVER (ORDER BY customer, id) AS n FROM sale",
    "SELECT customer, count(*) OVER (PARTITION BY upper(customer)) n FROM sale",
    "SELECT lag(customer) OVER (ORDER BY id) AS customer FROM sale",
    "SELECT unnest([customer, label]) AS customer FROM sale",
    "SELECT customer FROM sale ORDER BY id LIMIT 5",
    "SELECT DISTINCT ON (product_id) customer FROM sale ORDER BY product_id, id",
    "SELECT customer, random() < 2 AS n FROM sale",
    "SELECT customer FROM sale UNION ALL SELECT id FROM refund",
    """SELECT n / 2 AS customer FROM (SELECT NULL AS n UNION ALL SELECT amount FROM sale
       UNION ALL SELECT id * 1.5 FROM refund)""",
    """SELECT n / 2 AS customer FROM (SELECT amount AS n FROM sale
       UNION ALL SELECT CASE WHEN id > 0 THEN id ELSE 0.5 END FROM refund)""",
    """SELECT n / 2 AS customer FROM (SELECT CASE WHEN id > 0 THEN id ELSE 0.5 END AS n
       FROM refund) r JOIN sale ON n = product_id""",
    "SELECT a.customer FROM sale a JOIN sale b ON a.amount = b.amount",
    "SELECT a.customer FROM sale a JOIN sale b ON a.customer = b.customer OR a.id = 1",
    "SELECT customer FROM sale WHERE amount > (SELECT avg(amount) FROM sale)",
    "SELECT customer FROM sale WHERE customer NOT IN (SELECT label FROM sale)",
    "SELECT customer FROM refund LEFT JOIN sale ON payee = customer",
    "SELECT customer FROM sale FULL JOIN refund ON payee = customer",
    """WITH RECURSIVE r AS (SELECT customer, 2 AS n FROM sale
       UNION ALL SELECT upper(customer), n - 1 FROM r WHERE n > 0) SELECT * FROM r""",
]

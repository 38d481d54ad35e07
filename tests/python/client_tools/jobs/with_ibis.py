"""Explores tables with Ibis and stores the results: with_ibis.py URL"""

import sys

import ibis
from ibis import _


def show(table: ibis.Table) -> None:
    print(table.order_by(table.columns[0]).to_pyarrow().to_pylist())


connection = ibis.connect(sys.argv[1])
print(connection.list_tables())
customer, purchase = connection.table("customer"), connection.table("purchase")
totals = (
    customer.left_join(purchase, customer.id == purchase.customer_id)
    .group_by("email")
    .agg(total=_.amount.sum(), paid=_.amount.count(where=_.paid), last=_.bought_at.max())
)
show(totals)
show(purchase.select("id", month=_.bought_at.truncate("M"), rank=_.amount.rank()))
show(customer.select(tag=_.tags.unnest()).value_counts())
show(connection.sql("SELECT email, upper(tier) AS tier FROM customer").filter(_.tier == "FREE"))
show(purchase.alias("p").sql("SELECT id, amount FROM p WHERE paid"))

targets = ibis.memtable({"email": ["ann@example.com", "bo@example.com"], "target": [100, 20]})
show(totals.join(targets, "email").select("email", met=_.total >= _.target))
for _run in range(2):
    stored = connection.create_table("totals", totals, overwrite=True)
connection.insert("totals", totals.filter(_.paid > 0))
show(stored)
show(connection.create_view("large", purchase.filter(_.amount > 10)))
with totals.cache() as cached:
    show(cached)
connection.drop_view("large")
connection.drop_table("totals")

"""A tenant with a table of sales, its metrics and a report."""

import json
from pathlib import Path
from typing import Any

import yaml
from configuration.tenant import Tenant
from lake import Node

SALES = """id,sold_on,buyer,reseller,amount
1,2025-01-10,Ada,,100.10
2,2025-01-20,Bo,North,40.00
3,2025-02-05,Ada,,30.00
4,2025-02-06,Bo,North,45.00
5,2025-02-07,Cy,North,0.00
6,2024-12-31,O'Neil,,7.00
7,2025-02-08,Di,,
8,2025-02-09,Cy,North,
"""
METRICS = """
models:
  - name: sales
    label: Sales
    table: sale
    time: sold_on
    customer: {name: buyer}
    dimensions: [buyer, {name: reseller, null_label: Direct}]
  - {name: orders, table: sale, dimensions: [reseller]}
metrics:
  - name: revenue
    model: sales
    expression: SUM(amount)
    format: usd
    default_by: [buyer]
    missing_reason: without a price
  - {name: turnover, model: sales, expression: revenue, hidden: true}
  - {name: average, model: sales, expression: AVG(amount)}
  - {name: order_count, model: orders, expression: COUNT(*)}
"""
REVENUE = {"title": "Revenue", "show": "figure", "metrics": ["sales.revenue"]}
REPORT = {
    "title": "Shop",
    "position": 5,
    "period": "2025",
    "filters": ["buyer"],
    "needs": [{"upload": "sale", "text": "Upload your sales."}],
    "blocks": [
        REVENUE,
        {"title": "Orders", "show": "figure", "metrics": ["orders.order_count"]},
        {"title": "Resellers", "metrics": ["sales.revenue"], "by": ["reseller"], "period": "none"},
        {
            "title": "Buyers",
            "metrics": ["sales.revenue"],
            "by": ["buyer"],
            "omit_zeros": True,
            "order": ["revenue"],
        },
        {
            "title": "Largest",
            "table": "silver.sale",
            "time": "sold_on",
            "dimensions": ["buyer"],
            "filters": {"reseller": [None]},
            "order": ["amount desc"],
            "limit": 2,
            "columns": [{"name": "amount"}, {"name": "id"}],
        },
        {"title": "Query", "sql": "SELECT id FROM silver.sale ORDER BY id DESC; ", "limit": 3},
        {"title": "Renewals", "metrics": ["renewal_risk.arr_at_risk"], "packs": ["aws-outlook"]},
    ],
}


def single(title: str, **block: object) -> dict[str, Any]:
    return {"title": title, "blocks": [{"title": "Only", **block}]}


class Shop(Tenant):
    def __init__(self, node: Node) -> None:
        super().__init__(node)
        self.sales = self.directory({"sale.csv": SALES}) / "sale.csv"
        self.run("load", str(self.sales), "--key=id")
        self.run("pack", "load", str(self.pack({"reports/shop.yaml": REPORT})), "--pin")

    def pack(self, files: dict[str, object]) -> Path:
        return self.directory({"entities.yaml": "pack: shop\n", "metrics.yaml": METRICS} | files)

    def file(self, report: object) -> str:
        return str(self.directory({"r.yaml": yaml.safe_dump(report)}) / "r.yaml")

    def save(self, report: object, *flags: str) -> str:
        return str(self.json("report", "save", self.file(report), *flags)["id"])

    def blocks(self, *args: str, token: str = "") -> dict[str, Any]:
        done = self.node.cli("report", "show", *args, token=token or self.token)
        return {block["title"]: block for block in json.loads(done.stdout)["blocks"]}

    def titles(self, token: str = "") -> list[str]:
        return [
            report["title"]
            for report in self.node.json("report", "list", token=token or self.token)
        ]

    def user(self, name: str, role: str) -> str:
        email = f"{name}@{self.slug}.example"
        self.run("user", "create", "--email", email, "--role", role)
        return self.token_of(email)

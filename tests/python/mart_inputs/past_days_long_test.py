"""The notices of changes that delete the earlier days of a mart, or leave samples in them."""

import json
from pathlib import Path

from lake import Node, clock, until_noon
from shop import BY_REGION, Shop, mart, sales


def test_changes_report_their_effect_on_earlier_days(tmp_path: Path) -> None:
    node, noon = Node(tmp_path), until_noon()
    node.env = clock(noon)
    with node:
        shop = Shop(node, newest=mart(BY_REGION), every=mart(BY_REGION, days="all"))

        def notices(statement: str) -> str:
            return shop.cli("sql", statement, as_json=False).stderr

        shop.read(sales(own=("x", 1)))
        # The name and the address make this a connector of the demo.
        tenant = max((node.lake / "bronze").iterdir()).name
        (upload := node.lake / "uploads" / tenant / "upload=demo-crm").mkdir(parents=True)
        (upload / "a.ndjson").write_text(json.dumps(sales(sample=("x", 10))[0]) + "\n")
        config = json.dumps({"url": "upload:demo-crm", "stream": "sales", "settle_ms": 0})
        shop.cli("connector", "create", "--name", "demo-crm", "--kind", "files", "--config", config)
        shop.cli("run", "start", "demo-crm", "--follow", as_json=False)
        replace = "CREATE OR REPLACE MATERIALIZED VIEW total AS SELECT"
        notices(f"{replace} sum(n) AS n FROM sale")
        shop.settle()
        node.stop(60)
        node.env = clock(noon + 86_400)
        node.start()
        shop.settle()

        assert "were deleted" not in notices(f"{replace} max(n) AS n FROM sale")
        assert "total__days were deleted" in notices(f"{replace} max(n) AS most FROM sale")

        assert "before today keep the sample data" in shop.cli("demo", "--remove").stdout
        assert shop.sql("SELECT n FROM every ORDER BY as_of_date") == [(11,), (1,)]
        for table, has_samples in {
            "newest": False,
            "newest__days": True,
            "every": True,
            "every WHERE as_of_date = current_date": False,
            "every WHERE as_of_date = current_date - 1": True,
        }.items():
            assert ("sample data" in notices(f"SELECT n FROM {table}")) == has_samples, table

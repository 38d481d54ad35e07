"""What the deletion of records does to the earlier days of a mart."""

import json
from pathlib import Path

from lake import Node, clock, until_noon
from shop import BY_REGION, Shop, mart, sales


def test_deleted_records_stay_in_earlier_days(tmp_path: Path) -> None:
    node, noon = Node(tmp_path), until_noon()
    node.env = clock(noon)
    with node:
        shop = Shop(node, newest=mart(BY_REGION), every=mart(BY_REGION, days="all"))
        shop.read(sales(own=("x", 1)))
        tenant = max((node.lake / "bronze").iterdir()).name
        (upload := node.lake / "uploads" / tenant / "upload=demo-crm").mkdir(parents=True)
        (upload / "a.ndjson").write_text(json.dumps(sales(sample=("x", 10))[0]) + "\n")
        config = json.dumps({"url": "upload:demo-crm", "stream": "sales", "settle_ms": 0})
        shop.cli("connector", "create", "--name", "demo-crm", "--kind", "files", "--config", config)
        shop.cli("run", "start", "demo-crm", "--follow", as_json=False)
        shop.settle()
        node.stop(60)
        node.env = clock(noon + 86_400)
        node.start()
        shop.settle()

        removed = shop.cli("connector", "delete", "demo-crm", "--with-records", "--yes")
        assert "the earlier days of marts" in removed.stdout
        shop.settle()
        assert shop.sql("SELECT n FROM every__days ORDER BY as_of_date") == [(11,), (1,)]

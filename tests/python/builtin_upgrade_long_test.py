"""A tenant of a released lake follows this release's built-in packs."""

import json
import sys
from pathlib import Path

from lake import ROOT, Node, wait_until

sys.path.insert(0, str(ROOT / "tests"))

from compat.record import ARCHIVE, opened

# The second agreement replaces the first, and takes over its unpaid instalment.
AGREEMENTS = [
    ("a", "REPLACED", "2025-01-01", "2025-06-01", ["2025-01-01", "2026-01-01"]),
    ("b", "ACTIVE", "2025-06-01", "2027-01-01", ["2026-01-01"]),
]


def sign(node: Node) -> None:
    records = [
        {
            "agreementId": f"agmt-{name}",
            "initialAgreementId": "agmt-a",
            "agreementType": "PurchaseAgreement",
            "status": status,
            "acceptor": {"accountId": "111122223333"},
            "acceptanceTime": f"{start}T00:00:00Z",
            "startTime": f"{start}T00:00:00Z",
            "endTime": f"{end}T00:00:00Z",
            "lastUpdateTime": "2025-06-01T00:00:00Z",
            "estimatedCharges": {"currencyCode": "USD", "agreementValue": str(600 * len(days))},
            "proposalSummary": {"offerId": name, "resources": [{"id": "p", "type": "SaaSProduct"}]},
            "termSummary": {
                "agreedEnd": "2026-12-31T23:59:59.999Z",
                "instalments": [{"day": day, "amount": "600"} for day in days],
            },
        }
        for name, status, start, end, days in AGREEMENTS
    ]
    (source := node.source / "agreements").mkdir(parents=True)
    (source / "1.ndjson").write_text("".join(json.dumps(record) + "\n" for record in records))
    config = json.dumps({"url": str(source), "stream": "marketplace_agreement"})
    node.cli("connector", "create", "--name", "signed", "--kind", "files", "--config", config)
    assert node.settled(node.run("acme", "signed"))["status"] == "succeeded"


def bookings(node: Node) -> float:
    def is_current() -> bool:
        marts = node.json("mart", "list")
        assert not [mart["error"] for mart in marts if mart["error"]]
        return not any(mart["stale"] for mart in marts)

    wait_until("the marts are current", is_current, 400)
    return float(node.sql("SELECT MEASURE(bookings) FROM metrics.contracts")[0][0])


def opened_during_upgrade(directory: Path, release: str = "0.3") -> Node:
    """Returns a node on a release's lake that behaves as if others had yet to be upgraded."""
    node, manifest = opened(ROOT / "tests" / "compat" / release / ARCHIVE, directory, "stopped")
    node.token = manifest["tokens"]["acme"]
    node.env = {"LAKEWRIGHT_CATALOG_LEVEL": "26"}
    return node


def closed(node: Node) -> list[str]:
    months = (node.json("metric", "closed", month) for month in ("2025-06", "2026-03"))
    return [figure["value"] for month in months for figure in month["figures"]]


def test_an_unedited_pack_follows_the_release_and_closings_remain(tmp_path: Path) -> None:
    node = opened_during_upgrade(tmp_path)
    with node:
        sign(node)
        assert bookings(node) == 1800
        node.cli("metric", "close", "2025-06", "--metric", "bookings")
        figures = closed(node)
        rates = node.sql("SELECT * FROM system.rates")
    node.env = {}
    with node:
        wait_until("the new definition applies", lambda: bookings(node) == 1200, 400)
    # A restart ends the pause between the checks of closed months.
    with node:
        restated = "SELECT 1 FROM system.alerts WHERE message LIKE '%bookings%changed definitions%'"
        wait_until("the restatement is reported", lambda: node.sql(restated), 400)
        assert closed(node) == figures
        assert set(rates) <= set(node.sql("SELECT * FROM system.rates"))
        # The tenants of 0.3 did not count skipped stages.
        assert node.sql("SELECT count(*) = sum(entered) FROM stage_visits") == [(True,)]


def test_an_edited_pack_stays(tmp_path: Path) -> None:
    node = opened_during_upgrade(tmp_path)
    with node:
        edited = tmp_path / "edited.yaml"
        shown = node.cli("pack", "show", "aws-partner", as_json=False).stdout
        edited.write_text(shown.replace("pack: aws-partner", "pack: aws-partner # ours", 1))
        node.cli("pack", "load", str(edited), "--pin", timeout=600)
    node.env = {}
    with node:
        alerts = "SELECT message FROM system.alerts WHERE subject = 'pack aws-partner'"
        assert "was edited" in str(wait_until("the pack is reported", lambda: node.sql(alerts)))
        assert "# ours" in node.cli("pack", "show", "aws-partner", as_json=False).stdout


def test_a_pack_that_cannot_follow_says_why_and_follows_after_the_repair(tmp_path: Path) -> None:
    node = opened_during_upgrade(tmp_path, "0.1")
    with node:
        # Later versions of the pack have a lookup that reads a table with this name.
        product_file = tmp_path / "marketplace_product.csv"
        product_file.write_text("id,n\nA,1\n")
        node.cli("load", str(product_file))
    node.env = {}
    with node:
        alerts = "SELECT message FROM system.alerts WHERE subject = 'pack aws-partner'"
        [(message,)] = wait_until("the refusal is reported", lambda: node.sql(alerts))
        assert "marketplace_product" in message
        assert node.json("mart", "rebuild", "pipeline_mart")["rows"] > 0
        node.cli("table", "rename", "marketplace_product", "own_product", "--yes")
        added = "SELECT 1 FROM information_schema.tables WHERE table_name = 'customer_override'"
        wait_until("the pack follows", lambda: node.sql(added), 400)
        assert len(node.sql(alerts)) == 1

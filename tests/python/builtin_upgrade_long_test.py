"""A tenant of a released lake moves to this release's built-in packs."""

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


def test_definitions_change_only_when_pinned_and_closings_remain(tmp_path: Path) -> None:
    node, made = opened(ROOT / "tests" / "compat" / "0.3" / ARCHIVE, tmp_path, "stopped")
    node.token = made["tokens"]["acme"]
    with node:
        sign(node)
        assert bookings(node) == 1800
        node.cli("metric", "close", "2025-06", "--metric", "bookings")

        def closed() -> list[str]:
            months = (node.json("metric", "closed", month) for month in ("2025-06", "2026-03"))
            return [figure["value"] for month in months for figure in month["figures"]]

        figures, rates = closed(), node.sql("SELECT * FROM system.rates")
        diff = node.json("pack", "diff", "aws-partner", timeout=600)
        assert not [item for item in diff["marts"] + diff["metrics"] if item["failed"]]
        changes = [m for m in diff["metrics"] if m["metric"] == "contracts.bookings"]
        changes = [(m["month"], float(m["before"]), float(m["after"])) for m in changes]
        assert changes == [(None, 1800, 1200), ("2025-06", 600, 0)]

        node.cli("pack", "load", "aws-partner", "--pin")
        wait_until("the new definition applies", lambda: bookings(node) == 1200, 400)
        # A restart ends the pause between the checks of closed months.
        node.stop(60)
        node.start()
        restated = "SELECT 1 FROM system.alerts WHERE message LIKE '%bookings%changed definitions%'"
        wait_until("the restatement is reported", lambda: node.sql(restated), 400)
        assert (closed(), node.sql("SELECT * FROM system.rates")) == (figures, rates)

        node.cli("pack", "pin", diff["pinned"])
        wait_until("the released definition applies", lambda: bookings(node) == 1800, 400)

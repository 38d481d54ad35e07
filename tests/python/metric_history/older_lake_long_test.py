"""`known_at` in a lake of a release that did not record when columns were added."""

import json
import sys
from pathlib import Path

from lake import ROOT, wait_until

sys.path.insert(0, str(ROOT / "tests"))

from compat.record import ARCHIVE, opened

TABLE = "partner_central_opportunity"
METRICS = f"""
models: [{{name: deals, table: {TABLE}}}]
metrics: [{{name: staged, model: deals, expression: COUNT(aws_stage)}}]
"""


def test_an_instant_before_the_upgrade_has_a_notice_about_lookups(tmp_path: Path) -> None:
    node, manifest = opened(ROOT / "tests/compat/0.2" / ARCHIVE, tmp_path, "stopped")
    with node:
        node.token = manifest["tokens"]["acme"]
        (pack := tmp_path / "own").mkdir()
        (pack / "entities.yaml").write_text("pack: own")
        (pack / "metrics.yaml").write_text(METRICS)
        node.cli("pack", "load", str(pack), "--pin")
        [(before, key)] = node.sql(f"SELECT now(), min(pc_opportunity_id) FROM {TABLE}")

        (source := node.source / "summaries").mkdir(parents=True)
        summary = {
            "RelatedOpportunityId": key,
            "Catalog": "AWS",
            "LifeCycle": {"Stage": "Launched"},
        }
        (source / "1.ndjson").write_text(json.dumps(summary) + "\n")
        config = json.dumps({"url": str(source), "stream": "aws_opportunity_summary"})
        node.cli("connector", "create", "--name", "more", "--kind", "files", "--config", config)
        node.cli("run", "start", "more", "--follow", as_json=False)
        staged = f"SELECT now() FROM {TABLE} WHERE aws_stage IS NOT NULL"
        [(after,)] = wait_until("the lookup is applied", lambda: node.sql(staged))

        for instant, is_in_doubt in ((before, True), (after, False)):
            query = f"SELECT MEASURE(staged) FROM metrics.deals WHERE known_at = '{instant}'"
            assert ("new lookup columns" in node.cli("sql", query).stderr) == is_in_doubt
            why = node.cli("metric", "why", "staged", "--since", instant.isoformat())
            assert ("new lookup columns" in why.stderr) == is_in_doubt

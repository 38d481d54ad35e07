"""The reports of the built-in packs, with all, some and released versions of them."""

from pathlib import Path
from typing import Any

import yaml
from admin_api.client import Api
from configuration.tenant import Tenant
from earlier_packs import extract_packs
from lake import ROOT, Node

PACKS = ("aws-partner", "aws-feeds", "aws-outlook", "crm")


def reports(tenant: Tenant) -> dict[str, Any]:
    with Api(tenant.node, tenant.token) as api:
        return {report["id"]: report for report in api("ListReports").get("reports", [])}


def test_the_current_packs_define_all_that_their_reports_name(lake: Node) -> None:
    tenant, files = Tenant(lake), list((ROOT / "packs").glob("*/reports/*.yaml"))
    assert reports(tenant) == {}
    tenant.run("pack", "load", str(ROOT / "packs" / PACKS[0]), "--pin")
    for report in reports(tenant).values():
        for gap in report.get("gaps", []):
            assert "not pinned" in gap["message"] and PACKS[0] not in gap["packs"], (
                report["id"],
                gap,
            )
    for pack in PACKS[1:]:
        tenant.run("pack", "load", str(ROOT / "packs" / pack), "--pin")
    by_id = reports(tenant)
    assert files and sorted(by_id) == sorted(file.stem for file in files)
    assert {name: report["gaps"] for name, report in by_id.items() if "gaps" in report} == {}
    # Saving a copy plans every query.
    for file in files:
        tenant.run("report", "save", str(file))


def test_released_packs_get_the_reports_and_name_what_is_newer(lake: Node, tmp_path: Path) -> None:
    extract_packs("1.0", tmp_path)
    tenant = Tenant(lake)
    for pack in PACKS[:2]:
        tenant.run("pack", "load", str(tmp_path / "packs" / pack), "--pin")
    by_id, answered = reports(tenant), set()
    for report in by_id.values():
        gaps = {gap.get("block", 0): gap for gap in report.get("gaps", [])}
        assert all(gap["packs"] for gap in gaps.values())
        for at, block in enumerate(yaml.safe_load(report["definition"])["blocks"]):
            if at not in gaps and "home" in block.get("headline", []):
                answered.update(name.split(".")[-1] for name in block.get("metrics", []))
    assert {"mrr", "opening_mrr", "total_pipeline_value"} <= answered
    assert any("newer version" in gap["message"] for gap in by_id["revenue"]["gaps"])

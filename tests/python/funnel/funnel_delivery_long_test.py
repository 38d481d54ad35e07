"""Batching, arrival order, incremental refresh and pack upgrades change no figure."""

import json
import shutil
import sys
from pathlib import Path
from random import Random

import pytest
import yaml
from funnel_histories import Streams, deliveries, generate, opportunity
from funnel_tenant import GRAINS, Tenant
from lake import ROOT, Node, wait_until

sys.path.insert(0, str(ROOT / "tests"))
from compat.record import ARCHIVE, opened

STREAMS = generate(seed=2, keys=200)


def converge(tenant: Tenant, streams: Streams, *marts: str) -> None:
    """Waits for automatic builds to produce the expected rows."""
    for mart in marts:

        def is_correct(mart: str = mart) -> bool:
            listed = json.loads(tenant.cli("mart", "list"))
            is_built = any(m["name"] == mart and m.get("rows") for m in listed)
            return is_built and not tenant.differences(mart, streams)

        wait_until(f"{mart} has the expected rows", is_correct, 180)


@pytest.mark.parametrize("order", ["together", "stepwise", "reversed"])
def test_delivery_changes_no_figure(node: Node, order: str) -> None:
    tenant = Tenant(node, "acme")
    tenant.pin("crm", "aws-partner")
    for batch in deliveries(STREAMS, order):
        tenant.feed(batch)
    tenant.rebuild()
    assert [line for mart in GRAINS for line in tenant.differences(mart, STREAMS)] == []


def test_refresh_follows_late_corrected_and_deleted_records(node: Node) -> None:
    tenant, random = Tenant(node, "acme"), Random(3)
    tenant.pin("aws-partner")
    histories = [opportunity(random, f"O{n}", "AWS") for n in range(300)]
    streams = {"opportunity": histories, "engagement_invitation": []}
    late = [record for history in histories[:15] for record in history[:-1]]
    tenant.feed({"opportunity": [r for history in histories for r in history if r not in late]})
    tenant.rebuild("pipeline_mart", "compliance_mart")
    assert tenant.differences("pipeline_mart", streams)
    tenant.feed({"opportunity": late})
    converge(tenant, streams, "pipeline_mart")

    corrected = [random.choice(history) for history in histories[15:30]]
    for record in corrected:
        record["LifeCycle"] |= {"Stage": "Committed", "ReviewStatus": "Rejected"}
    delete = {"LastModifiedDate": "2026-12-01T00:00:00Z", "_operation": "delete"}
    for history in histories[30:40]:
        history.append(history[-1] | delete)
    tenant.feed({"opportunity": corrected + [history[-1] for history in histories[30:40]]})
    converge(tenant, streams, "pipeline_mart", "compliance_mart")


def test_upgrade_recovers_versions_and_columns_from_bronze(node: Node) -> None:
    tenant = Tenant(node, "acme")
    for name in ("aws-partner", "crm"):
        text = (ROOT / "packs" / name / "entities.yaml").read_text()
        # PyYAML reads an unquoted `on` as true.
        pack = yaml.safe_load(text.replace(" on: ", ' "on": '))
        for entity in pack["entities"]:
            entity.pop("versions", None)
            added = ("is_mql", "mql_at", "sql_at", "hubspot_id")
            entity["fields"] = [f for f in entity["fields"] if f["name"] not in added]
        (node.dir / name).mkdir()
        (node.dir / name / "entities.yaml").write_text(yaml.safe_dump(pack, sort_keys=False))
        tenant.cli("pack", "load", str(node.dir / name), "--pin")
    for batch in deliveries(STREAMS, "shuffled"):
        tenant.feed(batch)
    tenant.pin("aws-partner", "crm")
    converge(tenant, STREAMS, *GRAINS)


def test_changed_status_map_applies_to_history(node: Node) -> None:
    tenant = Tenant(node, "acme")
    tenant.pin("aws-partner")
    pack = shutil.copytree(ROOT / "packs" / "crm", node.dir / "crm")
    entities = pack / "entities.yaml"
    entities.write_text(entities.read_text().replace('MQL: "true"', 'Open: "true"'))
    tenant.cli("pack", "load", str(pack), "--pin")
    for batch in deliveries(STREAMS, "shuffled"):
        tenant.feed(batch)
    tenant.rebuild("marketing_mart")
    assert any("mqls" in line for line in tenant.differences("marketing_mart", STREAMS))
    tenant.pin("crm")
    converge(tenant, STREAMS, "marketing_mart")


def test_released_pipeline_mart_keeps_its_columns_and_days(tmp_path: Path) -> None:
    node, manifest = opened(ROOT / "tests" / "compat" / "0.2" / ARCHIVE, tmp_path, "stopped")
    node.token = manifest["tokens"]["acme"]
    node.start()
    try:
        # The pack follows the release, which may add columns at any moment.
        columns = "as_of_date, lifecycle_stage, opportunities, entered, pipeline_value_usd"
        past = f"SELECT {columns} FROM pipeline_mart__days WHERE as_of_date < current_date"
        before = sorted(node.sql(past), key=str)
        described = set(node.sql("DESCRIBE pipeline_mart"))
        assert before
        node.cli("pack", "load", "aws-partner", "--pin")
        node.cli("mart", "rebuild", "pipeline_mart")
        assert sorted(node.sql(past), key=str) == before
        assert set(node.sql("DESCRIBE pipeline_mart")) >= described
        today = "SELECT sum(opportunities) FROM pipeline_mart"
        live = "SELECT count(*) FROM partner_central_opportunity WHERE catalog <> 'Sandbox'"
        assert node.sql(today) == node.sql(live)
    finally:
        node.kill()

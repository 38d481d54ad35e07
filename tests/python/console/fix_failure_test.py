"""A failure appears on Home once, is retried from there, and then disappears."""

import json

from console_review import review
from console_setup import pin_builtin, press
from console_site import Site, Visit
from lake import INGEST_PACK, wait_until
from partner import Standin
from playwright.sync_api import expect

MARTS = """marts:
  - {name: pipeline_mart, description: Sum, sql: sum.sql, grain: [n], columns: {n: Sum}}
"""


def test_a_denied_source_is_one_problem_until_a_retry_succeeds(site: Site, visit: Visit) -> None:
    page = visit(site.tenant("denied"))
    pin_builtin(page, "aws-partner")
    with Standin(generate=3, reads_per_second=0) as source:
        page.goto("/new-connector?kind=partner_central")
        page.get_by_label("Connector name").fill("aws")
        page.get_by_text("Use access keys", exact=True).click()
        for key in ("access_key_id", "secret_access_key"):
            page.fill(f"[name={key}]", source.told["accounts"][0][key])
        # Only the mock server needs these settings.
        mock = dict.fromkeys(["endpoint_url", "sts_endpoint_url"], source.address)
        page.get_by_text("Advanced", exact=True).click()
        page.fill("[name=config]", json.dumps(mock | {"streams": ["opportunity", "solution"]}))
        press(page, "Create connector only")
        denial = {"kind": "denied", "operation": "*", "rate": 1}
        source.control("POST", "faults", {"seed": 1, "rules": [denial]})
        page.goto("/connectors/aws")
        page.get_by_role("button", name="Start run").click()
        page.goto("/")
        expect(page.locator("#latest").get_by_text("Failed")).to_have_count(2)
        page.goto("/connectors")
        expect(page.locator("main .badge.bad")).to_have_count(1)
        page.goto("/")
        problems = page.locator("#attention li")
        expect(problems).to_have_count(1)
        expect(problems).to_contain_text("not authorized")
        review(page, "failure")

        source.control("POST", "faults", {"seed": 1, "rules": []})
        page.get_by_role("button", name="Retry").click()
        expect(page.locator("#latest").get_by_text("Succeeded")).to_have_count(2)
        expect(problems).to_contain_text("Nothing needs attention")


def test_fixed_causes_leave_home_and_a_missing_chart_says_why(site: Site) -> None:
    token = site.tenant("mended")
    client = site.http(token)
    site.cli(token, "pack", "load", INGEST_PACK, "--pin")
    (files := site.node.source / "mended").mkdir()
    (files / "a.csv").write_text("id,n\n1,0\n")
    config = json.dumps({"url": str(files), "stream": "parts"})
    site.cli(token, "connector", "create", "--name", "feed", "--kind", "files", "--config", config)
    site.cli(token, "run", "start", "feed", "--follow")
    assert "no pack maps" in client.get("/").text

    (pack := site.node.dir / "mended").mkdir()
    inferred = site.node.cli("pack", "infer", "--connector", "feed", token=token, as_json=False)
    (pack / "entities.yaml").write_text(inferred.stdout)
    (pack / "marts.yaml").write_text(MARTS)
    (pack / "sum.sql").write_text("SELECT 6 / sum(n) AS n FROM parts HAVING count(*) > 0")
    site.cli(token, "pack", "load", pack, "--pin")
    site.cli(token, "run", "start", "feed", "--full", "--follow")
    wait_until("the build fails", lambda: "Mart failed" in client.get("/").text, 60)
    home = client.get("/").text
    assert "no pack maps" not in home and "cannot be computed: the build of" in home

    (files / "b.csv").write_text("id,n\n2,3\n")
    site.cli(token, "run", "start", "feed", "--follow")
    home = client.post("/retry", {"mart": "pipeline_mart"}).text
    assert "Mart failed" not in home and "cannot be computed: column" in home

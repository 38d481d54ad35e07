"""A problem leaves Home when its cause is fixed, and a missing chart says why."""

import json

from console_site import Site
from lake import INGEST_PACK, wait_until

MARTS = """marts:
  - {name: pipeline_mart, description: Sum, sql: sum.sql, grain: [n], columns: {n: Sum}}
"""
REPORT = """title: Sums
blocks: [{title: Sum, show: figure, table: gold.pipeline_mart, headline: [home]}]
"""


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
    (pack / "reports").mkdir()
    (pack / "reports/sums.yaml").write_text(REPORT)
    (pack / "sum.sql").write_text("SELECT 6 / sum(n) AS n FROM parts HAVING count(*) > 0")
    site.cli(token, "pack", "load", pack, "--pin")
    site.cli(token, "run", "start", "feed", "--full", "--follow")
    wait_until("the build fails", lambda: "Mart failed" in client.get("/").text, 60)
    home = client.get("/").text
    assert "no pack maps" not in home and "cannot be computed: the build of" in home

    (files / "b.csv").write_text("id,n\n2,3\n")
    site.cli(token, "run", "start", "feed", "--follow")
    home = client.post("/retry", {"mart": "pipeline_mart"}).text
    assert "Mart failed" not in home and 'class="amount"' in home

"""Apache Superset builds and renders a dashboard on the demo's marts and metrics.

Set SUPERSET_SCREENSHOT=docs/images/superset.png to update the picture in the manual.
"""

import json
import os
import secrets
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import servers
from lake import ROOT, Node, free_ports
from playwright.sync_api import Page, expect, sync_playwright

PROGRAMS = ROOT / ".venv-superset" / "bin"
PASSWORD = secrets.token_hex()
PATIENCE_MS = 240_000
# Creating the current schema directly is much faster than running all migrations.
INITIALIZE = """
import sys
from superset.app import create_app
with create_app().app_context():
    from flask_appbuilder import Model
    from superset import appbuilder, db, security_manager as users
    Model.metadata.create_all(db.engine)
    appbuilder.add_permissions(update_perms=True)
    users.sync_role_definitions()
    role = users.find_role("Admin")
    users.add_user("admin", "Lake", "Admin", "admin@example.com", role, sys.argv[1])
"""
# Each chart is a title, table, measure, axis and number format.
ROWS = [
    [
        ("Open pipeline", "metrics.opportunities", "MEASURE(total_pipeline_value)", None, "$.3s"),
        ("Won value", "metrics.opportunities", "SUM(won_value)", None, "$.3s"),
        ("Win rate", "metrics.opportunities", "MEASURE(win_rate)", None, ".1%"),
    ],
    [
        ("Monthly recurring revenue", "gold.revenue_mart", "SUM(mrr_usd)", "month", "$.3s"),
        (
            "Opportunities by stage",
            "gold.pipeline_mart",
            "SUM(opportunities)",
            "lifecycle_stage",
            ",d",
        ),
    ],
]


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("lake")) as node:
        node.token = node.demo()
        yield node


def environment(home: Path) -> dict[str, str]:
    config = home / "superset_config.py"
    config.write_text(
        f"SECRET_KEY = {PASSWORD!r}\nWTF_CSRF_ENABLED = False\nRATELIMIT_ENABLED = False\n"
    )
    return {
        "PATH": os.defpath,
        "HOME": str(home),
        "SUPERSET_HOME": str(home),
        "SUPERSET_CONFIG_PATH": str(config),
        "SCARF_ANALYTICS": "false",
    }


@pytest.fixture(scope="module")
def superset(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    env = environment(tmp_path_factory.mktemp("superset"))
    subprocess.run(
        [PROGRAMS / "python", "-c", INITIALIZE, PASSWORD], env=env, check=True, timeout=600
    )
    (port,) = free_ports(1)
    with servers.served(
        [PROGRAMS / "superset", "run", "-h", "127.0.0.1", "-p", port], port, env=env
    ) as address:
        yield address


@pytest.fixture(scope="module")
def page(superset: str) -> Iterator[Page]:
    with sync_playwright() as playwright:
        only_loopback = "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"
        browser = playwright.chromium.launch(
            executable_path=shutil.which("chromium"), args=["--disable-gpu", only_loopback]
        )
        page = browser.new_page(
            base_url=superset, viewport={"width": 1280, "height": 800}, locale="en-US"
        )
        page.context.set_default_timeout(PATIENCE_MS)
        page.request.post("/login/", form={"username": "admin", "password": PASSWORD})
        yield page
        browser.close()


def api(page: Page, method: str, path: str, **body: object) -> dict[str, Any]:
    response = page.request.fetch(f"/api/v1/{path}", method=method, data=body or None)
    assert response.ok, response.text()
    return response.json()


@pytest.fixture(scope="module")
def connection(node: Node, page: Page) -> int:
    uri = "postgresql://{user}:{password}@{host}:{port}/demo".format(**node.postgres())
    return api(page, "POST", "database/", database_name="Lakewright", sqlalchemy_uri=uri)["id"]


def layout(rows: list[list[int]]) -> str:
    parts: dict[str, Any] = {"DASHBOARD_VERSION_KEY": "v2"}

    def add(kind: str, suffix: object, children: list[str], **meta: object) -> str:
        name = f"{kind}_{suffix}"
        parts[name] = {"type": kind, "id": name, "children": children, "meta": meta}
        return name

    grid = []
    for charts, height in zip(rows, (22, 52), strict=True):
        cells = [
            add("CHART", chart, [], chartId=chart, width=12 // len(charts), height=height)
            for chart in charts
        ]
        grid.append(add("ROW", len(grid), cells, background="BACKGROUND_TRANSPARENT"))
    add("ROOT", "ID", [add("GRID", "ID", grid)])
    return json.dumps(parts)


def test_sql_lab_browses_and_queries(page: Page, connection: int) -> None:
    base = f"database/{connection}"
    assert {"gold", "metrics", "silver"} <= set(api(page, "GET", f"{base}/schemas/")["result"])
    tables = api(page, "GET", f"{base}/tables/?q=(schema_name:gold)")["result"]
    assert "revenue_mart" in [table["value"] for table in tables]
    table = api(
        page, "GET", f"{base}/table_metadata/?schema=silver&name=partner_central_opportunity"
    )
    assert "lifecycle_stage" in [column["name"] for column in table["columns"]]
    for schema, query in (
        ("silver", table["selectStar"]),
        ("metrics", "SELECT MEASURE(win_rate) FROM metrics.opportunities"),
    ):
        assert api(
            page, "POST", "sqllab/execute/", database_id=connection, schema=schema, sql=query
        )["data"]


def test_dashboard_shows_marts_and_metrics(node: Node, page: Page, connection: int) -> None:
    dashboard = api(
        page, "POST", "dashboard/", dashboard_title="Pipeline and revenue", published=True
    )["id"]
    datasets: dict[str, int] = {}

    def add_chart(title: str, table: str, measure: str, axis: str | None, pattern: str) -> int:
        if table not in datasets:
            schema, name = table.split(".")
            datasets[table] = api(
                page, "POST", "dataset/", database=connection, schema=schema, table_name=name
            )["id"]
        metric = {"expressionType": "SQL", "sqlExpression": measure, "label": title}
        query = {"metrics": [metric], "columns": [axis] if axis else []}
        data = api(
            page,
            "POST",
            "chart/data",
            datasource={"id": datasets[table], "type": "table"},
            queries=[query],
        )
        expected = node.sql(
            f"SELECT {measure} FROM {table}" + (f" GROUP BY {axis}" if axis else "")
        )
        assert sorted(row[title] for row in data["result"][0]["data"]) == pytest.approx(
            sorted(float(value) for (value,) in expected)
        )
        kind = "echarts_timeseries_bar" if axis else "big_number_total"
        options = (
            {
                "metrics": [metric],
                "x_axis": axis,
                "time_grain_sqla": "P1M",
                "show_legend": False,
                "xAxisLabelRotation": 45,
            }
            if axis
            else {"metric": metric}
        )
        params = json.dumps({"viz_type": kind, "y_axis_format": pattern, **options})
        return api(
            page,
            "POST",
            "chart/",
            slice_name=title,
            viz_type=kind,
            params=params,
            datasource_id=datasets[table],
            datasource_type="table",
            dashboards=[dashboard],
        )["id"]

    charts = [[add_chart(*chart) for chart in row] for row in ROWS]
    api(page, "PUT", f"dashboard/{dashboard}", position_json=layout(charts))
    page.goto(f"/superset/dashboard/{dashboard}/?expand_filters=0")
    expect(page.locator(".header-line")).to_contain_text(["$", "$", "%"], timeout=PATIENCE_MS)
    expect(page.locator(".chart-container canvas")).to_have_count(2, timeout=PATIENCE_MS)
    if target := os.environ.get("SUPERSET_SCREENSHOT"):
        page.wait_for_timeout(4_000)  # The bars are animated.
        page.screenshot(path=ROOT / target)

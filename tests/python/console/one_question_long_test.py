"""More generated questions, filtered downloads, and the caveats about sources and samples."""

import io
import json
from datetime import UTC, datetime
from typing import Any
from urllib.parse import quote

import openpyxl
import pytest
from console_review import review
from console_site import Site, Visit
from playwright.sync_api import expect
from question_sales import METRICS, SALES, check, shop
from question_surfaces import Question, Surfaces
from tiers import SEED


@pytest.fixture(scope="module")
def surfaces(site: Site) -> Surfaces:
    return shop(site, "asked-often")


@pytest.mark.parametrize("number", range(20))
def test_generated_questions(surfaces: Surfaces, number: int) -> None:
    check(surfaces, SEED * 100 + number)


def test_a_workbook_has_the_labels_and_formats(surfaces: Surfaces) -> None:
    page = surfaces.web.get(Question(["large", "orders"], ["month"]).address()).text
    sheet = openpyxl.load_workbook(io.BytesIO(surfaces.download(page, "xlsx").body)).active
    assert [cell.value for cell in sheet[1][:3]] == ["Month", "Large orders", "Orders"]
    assert [cell.number_format for cell in sheet[2][:3]] == [
        "mmm yyyy",
        "0.0%",
        r"#,##0 \o\r\d\e\r\s",
    ]


@pytest.mark.parametrize(
    ("address", "text", "count"),
    [
        ("/tables/silver.sale", "north", sum(sale["region"] == "north" for sale in SALES)),
        ("/metrics?metric=takings&split=region&layout=list", "mar 2025", 2),
        (
            "/sql?q=" + quote("SELECT amount FROM sale"),
            "> 800",
            sum(s["amount"] > 800 for s in SALES),
        ),
    ],
)
def test_a_download_has_the_filtered_rows(
    surfaces: Surfaces, visit: Visit, address: str, text: str, count: int
) -> None:
    page = visit(surfaces.token)
    page.goto(address)
    if address.startswith("/sql"):
        page.get_by_role("textbox", name="SQL").press("Control+Enter")
    page.get_by_label("Filter rows").fill(text)
    expect(page.locator(".cells tbody tr")).to_have_count(count)
    with page.expect_download() as started:
        page.get_by_role("button", name="Download CSV").click()
    assert len(started.value.path().read_text().splitlines()) == 1 + count
    assert started.value.suggested_filename.endswith("-filtered.csv")


def test_a_pinned_chart_names_its_filter(surfaces: Surfaces, visit: Visit) -> None:
    address = Question(["takings"], ["month"], ["buyer=Ada"], period="2025").address()
    surfaces.web.post("/saved", {"title": "Takings", "address": address, "pinned": "on"})
    page = visit(surfaces.token)
    page.goto("/")
    expect(page.get_by_text("Takings by Month, 2025, where Buyer is Ada")).to_be_visible()
    review(page, "question-pinned")


def test_a_source_is_fresh_when_read_and_marked_while_it_fails(site: Site) -> None:
    surfaces = Surfaces(site, token := site.tenant("quiet"))
    (folder := site.node.source / "quiet").mkdir()
    lines = "id,sold_on,buyer,region,amount\n1,2025-01-02,Ada,north,5\n2,2025-01-03,Bo,south,\n"
    (folder / "a.csv").write_text(lines)
    site.cli(
        token, "connect", "files", f"url={folder}", "stream=sale", "--name=till", "--schedule=none"
    )
    (pack := site.node.dir / "quiet-book").mkdir()
    (pack / "metrics.yaml").write_text(METRICS)
    site.cli(token, "pack", "load", pack, "--pin")

    def after_run() -> dict[str, Any]:
        site.node.cli("run", "start", "till", "--follow", token=token, check=False)
        return surfaces.tool("run_sql", sql="SELECT count(*) FROM sale")["freshness"]

    begun, quiet = datetime.now(UTC).isoformat(), after_run()
    [table] = quiet["tables"]
    assert table["fresh_as_of"] < begun < table["last_read_at"] and "notices" not in quiet

    moved = folder.rename(folder.with_name("quiet-moved"))
    assert after_run()["sources"] == [quiet["sources"][0] | {"failing": True}]
    question = Question(["takings"])
    surfaces.agreed(question, "source till is failing", "Takings omits 1 row")
    assert "source till is failing" in surfaces.web.get("/compare?metric=takings").text
    limited = surfaces.tool("query_metrics", metrics=["takings"], by=["buyer"], limit=1)
    assert "omits 1 row" in limited["notices"][0]
    download = surfaces.download(surfaces.web.get(question.address()).text, "")
    assert "-rows-omitted-source-failing.csv" in download.headers["Content-Disposition"]

    moved.rename(folder)
    assert "notices" not in after_run()


def test_sample_figures_are_traced_to_agreements(site: Site) -> None:
    surfaces = Surfaces(site, token := site.node.demo("asked-demo"))
    traced = surfaces.tool("trace_figure", metric="mrr", period="last_month")
    [source, *_] = traced["sources"]
    assert source["table"] == "silver.feed_agreement"
    assert source["origin"]["payload"]["agreement_id"].startswith("agmt-")
    listed = surfaces.tool("list_metrics")
    names = sum(len(model["metrics"]) for model in listed["models"])
    assert names == len(json.loads(site.cli(token, "metric", "list")))

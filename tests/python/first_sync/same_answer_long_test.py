"""After a first sync, Home agrees with every other surface."""

import sys

import pytest
from lake import ROOT
from synced_seller import Synced

sys.path.insert(0, str(ROOT / "tests" / "python" / "console"))
from console_review import review
from console_site import Site, chromium, open_page
from playwright.sync_api import expect
from question_surfaces import Question, Surfaces, first, number
from report_blocks import blocks, marks


@pytest.fixture(scope="module")
def surfaces(rated: Synced) -> Surfaces:
    return Surfaces(Site(rated.node), rated.token)


@pytest.fixture(scope="module")
def home(surfaces: Surfaces) -> str:
    return surfaces.web.get("/").text


def test_the_funnel_narrows_and_counts_as_the_metrics_do(surfaces: Surfaces, home: str) -> None:
    bars = marks(blocks(home)["Pipeline funnel"]).items()
    counts = {(stage.lower().replace(" ", "_"),): [int(count)] for stage, count in bars}
    assert len(counts) == 6 and [*counts.values()] == sorted(counts.values(), reverse=True)
    reached = surfaces.agreed(Question(["stages_reached"], ["lifecycle_stage"]))
    assert counts.items() <= reached.items()


def test_the_bridge_has_the_figures_of_the_metrics(surfaces: Surfaces, home: str) -> None:
    steps = {"Closing": "mrr", "Opening": "opening_mrr", "New": "new_mrr", "Churn": "churned_mrr"}
    amounts = [first(f"<title>{label}: (.*?)<", home) for label in steps]
    digits = str.maketrans("\N{MINUS SIGN}", "-", "$,")
    totals = surfaces.agreed(Question([*steps.values()], period="last_12_months"))
    assert totals[()] == [number(amount.translate(digits)) for amount in amounts]


def test_a_trace_of_mrr_starts_with_agreements_rather_than_usage(surfaces: Surfaces) -> None:
    traced = surfaces.tool("trace_figure", metric="mrr", period="last_month")
    assert traced["sources"][0]["table"] == "silver.subscription"


def test_a_headline_leads_to_its_question(rated: Synced) -> None:
    with chromium() as browser, open_page(browser, Site(rated.node), rated.token) as page:
        page.goto("/")
        review(page, "question-home")
        page.get_by_role("link", name="MRR", exact=True).click()
        page.wait_for_url("**/reports/revenue")
        page.get_by_role("combobox", name="Period").select_option(label="Last month")
        page.wait_for_url("**range=last_month*")
        page.get_by_role("link", name="MRR", exact=True).click()
        words = "MRR, last month"
        expect(page.locator(".question")).to_have_text(words, timeout=60_000)
        page.get_by_label("Group by").select_option(label="Customer")
        page.get_by_role("button", name="Apply").click()
        expect(page.locator(".question")).to_have_text(
            words.replace(",", " by Customer,"), timeout=60_000
        )
        review(page, "question-explorer")
        page.get_by_role("link", name="Compare periods").click()
        month = rated.business.month(-1)
        page.locator(".page-head").get_by_text(f"{month:%B %Y} compared with").wait_for()
        review(page, "question-compare")

"""The pipeline, marketing and compliance marts over shuffled and redelivered histories."""

import json
import re
import sys
from collections import Counter
from collections.abc import Iterator
from datetime import date
from typing import Any

import funnel_expected as expected
import pytest
import yaml
from funnel_expected import DAY, Rows, ratio
from funnel_histories import MQL_AT, SQL_AT, deliveries, generate
from funnel_tenant import GRAINS, SETTINGS, Tenant, differences
from lake import ROOT, Node
from reference.manual import described

sys.path.insert(0, str(ROOT / "tests" / "standin"))
from hubspot import TOKEN, HubSpot
from salesforce import Salesforce

STREAMS = generate(seed=1, keys=120)
OPPORTUNITY = {"Catalog": "Sandbox", "LastModifiedDate": "2026-01-01T00:00:00Z"}


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("funnel"), SETTINGS) as node:
        yield node


@pytest.fixture(scope="module")
def tenant(node: Node) -> Tenant:
    tenant = Tenant(node, "acme")
    tenant.pin("aws-partner", "crm")
    for batch in deliveries(STREAMS, "shuffled"):
        tenant.feed(batch)
    tenant.rebuild()
    return tenant


def total(rows: Rows) -> Any:
    figures: Any = Counter()
    for row in rows.values():
        numbers = (name for name in row if name != "unconverted_currency")
        figures.update({name: row[name] or 0 for name in numbers})
    return figures


def assert_metrics(tenant: Tenant, model: str, where: str = "true", **wanted: Any) -> None:
    measures = ", ".join(f"MEASURE({name}) AS {name}" for name in wanted)
    (row,) = tenant.query(f"SELECT {measures} FROM metrics.{model} WHERE {where}")
    actual = {name: float(value) for name, value in row.items()}
    assert actual == pytest.approx({name: float(value) for name, value in wanted.items()}, 1e-12)


def page(subject: str) -> str:
    return (ROOT / f"docs/marts/{subject}.md").read_text()


@pytest.mark.parametrize("mart", GRAINS)
def test_mart_equals_independent_computation(tenant: Tenant, mart: str) -> None:
    assert tenant.differences(mart, STREAMS) == []


def test_pipeline_metrics(tenant: Tenant) -> None:
    sums = total(expected.pipeline(STREAMS))
    assert_metrics(
        tenant,
        "opportunities",
        total_pipeline_value=sums["pipeline_value_usd"],
        total_pipeline_value__missing=sums["without_value"],
        win_rate=ratio(sums["won"], sums["won"] + sums["lost"]),
        opportunity_count=sums["opportunities"],
        open_opportunities=sums["open_opportunities"],
        won_opportunities=sums["won"],
        won_value=sums["won_value_usd"],
    )
    assert_metrics(
        tenant,
        "pipeline",
        stages_entered=sums["entered"],
        stage_conversion=ratio(sums["passed"], sums["reached"]),
        min_stage_conversion=ratio(sums["passed"], sums["reached"] + sums["lost_unseen"]),
        stage_conversion__missing=sums["lost_unseen"],
        avg_days_in_stage=ratio(sums["stayed"], sums["stays"] * DAY),
        avg_days_in_stage__missing=sums["left_censored"],
        avg_days_to_win=ratio(sums["to_win"], sums["wins"] * DAY),
    )


def test_wins_and_losses_are_dated_by_their_change_of_stage(tenant: Tenant) -> None:
    days = tenant.query(
        "SELECT day, MEASURE(launched_opportunities) AS won, MEASURE(lost_opportunities) AS lost, "
        "coalesce(MEASURE(launched_value), 0) AS won_value_usd "
        "FROM metrics.opportunity_outcomes GROUP BY 1"
    )
    assert differences({(row.pop("day"),): row for row in days}, expected.outcomes(STREAMS)) == []
    sums = total(expected.outcomes(STREAMS))
    rate = ratio(sums["won"], sums["won"] + sums["lost"])
    assert_metrics(tenant, "opportunity_outcomes", launch_rate=rate)


def test_marketing_metrics(tenant: Tenant) -> None:
    money = "MEASURE(spend) AS a, MEASURE(cac) AS b, MEASURE(roi) AS c"
    assert tenant.query(f"SELECT {money} FROM metrics.marketing") == [dict.fromkeys("abc")]
    rows = expected.marketing(STREAMS)
    converted = {key: row for key, row in rows.items() if not row["unconverted_currency"]}
    names = ", ".join(f"'{month or ''}{channel}'" for month, channel in converted)
    sums = total(converted)
    doubtful = sums["unassigned_deals"] + sums["customers_without_spend"]
    assert_metrics(
        tenant,
        "marketing",
        f"concat(month, channel) IN ({names})",
        **{name: sums[name] for name in ("leads", "mqls", "sqls", "new_customers")},
        new_customer_value=sums["won_usd"],
        spend=sums["spend_usd"],
        mql_to_sql=ratio(sums["sqls"], sums["mqls"]),
        cac=ratio(sums["spend_usd"], sums["new_customers"]),
        cac__missing=sums["unpriced_spend"] + doubtful,
        new_customers__missing=sums["unassigned_deals"],
        roi=ratio(sums["won_usd"] - sums["spend_usd"], sums["spend_usd"]),
        roi__missing=sums["unpriced"] + doubtful + sums["unmatched_spend"],
    )


def test_approval_metrics(tenant: Tenant) -> None:
    sums = total(expected.approvals(STREAMS))
    assert_metrics(
        tenant,
        "compliance",
        **{name: sums[name] for name in ("submitted", "approvals", "rejections")},
        approval_rate=ratio(sums["approvals"], sums["approvals"] + sums["rejections"]),
        avg_review_days=ratio(sums["review_seconds"], sums["timed_reviews"] * DAY),
    )


@pytest.mark.parametrize(
    ("mart", "column", "where"),
    [
        ("pipeline_mart", "entered", "entered > opportunities AND opportunities > 0"),
        ("marketing_mart", "leads", "channel = 'aws'"),
        ("compliance_mart", "approvals", "kind = 'Approved'"),
        ("compliance_mart", "rejections", "kind = 'REJECTED'"),
        ("compliance_mart", "warnings", "kind = 'amount_not_negative'"),
    ],
)
def test_explain_lists_counted_rows(tenant: Tenant, mart: str, column: str, where: str) -> None:
    rows = tenant.rows(mart, where)
    key = min(key for key in rows if None not in key)
    grain = [f"{name}={value}" for name, value in zip(GRAINS[mart], key, strict=True)]
    cell = json.loads(
        tenant.cli("explain", "cell", f"gold.{mart}", column, *grain, "--limit", "200")
    )
    assert int(cell["value"]) == rows[key][column] > 0
    deals = sum(rows[key].get(name, 0) for name in ("new_customers", "unassigned_deals"))
    assert len(cell["contributing"]) == rows[key][column] + deals


@pytest.mark.parametrize(
    ("subject", "detail"),
    [
        ("pipeline", "stage_visits"),
        ("marketing", "marketing_events"),
        ("compliance", "review_changes"),
    ],
)
def test_manual_defines_every_column_and_metric(tenant: Tenant, subject: str, detail: str) -> None:
    (file,) = ROOT.glob(f"packs/*/metrics/{subject}.yaml")
    names = {metric["name"] for metric in yaml.safe_load(file.read_text())["metrics"]}
    assert names == described("mart-metrics", subject)
    for mart in (f"{subject}_mart", detail):
        columns = tenant.query(f"SELECT * FROM {mart} LIMIT 1")[0].keys()
        assert columns - {"as_of_date"} == described("mart-columns", mart)
    for example in re.findall(r"```sql\n(.*?)```", page(subject), re.S):
        assert tenant.query(example)


def test_first_read_of_the_pipeline(node: Node) -> None:
    tenant = Tenant(node, "first")
    tenant.pin("aws-partner")

    def deal(key: str, stage: str, *targets: str, review: str = "Approved") -> dict[str, Any]:
        spend = [{"Amount": "10", "CurrencyCode": "USD", "TargetCompany": t} for t in targets]
        return OPPORTUNITY | {
            "Id": key,
            "Catalog": "AWS",
            "Customer": {"Account": {"CompanyName": key, "Industry": "Retail"}},
            "OpportunityTeam": [{"BusinessTitle": "OpportunityOwner", "Email": "kim@example.com"}],
            "LifeCycle": {"Stage": stage, "ReviewStatus": review, "TargetCloseDate": "2026-05-05"},
            "Project": {"ExpectedCustomerSpend": spend},
        }

    software = {"SoftwareRevenue": {"Value": {"Amount": "700", "CurrencyCode": "USD"}}}
    deals = [
        deal("O1", "Prospect", "AWS"),
        deal("O2", "Qualified", "AWS", "Self") | software,
        deal("O3", "Committed", "AWS") | software,
        deal("O4", "Qualified", "Self", review="Rejected"),
        deal("O5", "Closed Lost"),
    ]
    origins = [
        {"RelatedOpportunityId": d["Id"], "Catalog": "AWS", "Origin": "AWS Referral"} for d in deals
    ]
    tenant.feed({"aws_opportunity_summary": origins})
    tenant.feed({"opportunity": deals})
    assert node.sql(
        "SELECT value_source, MEASURE(total_pipeline_value) FROM metrics.opportunities "
        "WHERE quarter = '2026-04-01' AND aws_origin = 'AWS Referral' AND industry = 'Retail' "
        "AND owner = 'kim@example.com' AND value_source IS NOT NULL GROUP BY 1 ORDER BY 2"
    ) == [("contract_value", 10), ("aws_estimate", 120), ("software_revenue", 700)]
    tenant.rebuild("stage_visits")
    assert node.sql(
        "SELECT MEASURE(stage_conversion), MEASURE(stage_conversion__missing) "
        "FROM metrics.pipeline "
        "WHERE lifecycle_stage = 'qualified' AND owner = 'kim@example.com'"
    ) == [(0.5, 1)]
    reviews = "SELECT count(*), count(changed_on) FROM review_changes"
    tenant.rebuild("review_changes")
    assert node.sql(reviews) == [(5, 1)]
    tenant.cli("undo", "partner_central_opportunity", "--yes")
    tenant.rebuild("review_changes")
    assert node.sql(reviews) == [(0, 0)]


def test_compliance_counts_actions_and_bad_records(node: Node) -> None:
    tenant = Tenant(node, "audited")
    tenant.pin("aws-partner")
    email = "analyst@audited.example"
    tenant.cli("user", "create", "--email", email, "--role", "analyst")
    analyst = json.loads(tenant.cli("token", "create", "--user", email))["secret"]
    assert node.cli("run", "start", "opportunity", token=analyst, check=False).returncode
    clean = {"Customer": {"Account": {"CompanyName": "Acme"}}, "LifeCycle": {"Stage": "Prospect"}}
    tenant.feed({"opportunity": [OPPORTUNITY | clean | {"Id": "O0"}]})
    tenant.rebuild("review_changes")
    # Results without findings are not read.
    query = (ROOT / "packs" / "aws-partner" / "marts" / "compliance_mart.sql").read_text()
    (plan,) = tenant.query(f"EXPLAIN ANALYZE {query}")
    scans = re.findall(r"table=data_quality_results.*?output_rows=(\d+)", plan["plan"])
    assert scans == ["0", "0"]

    flawed = OPPORTUNITY | {
        "Customer": {"Account": {"CompanyName": "Acme"}, "Contacts": [{"Email": "nobody"}]},
        "LifeCycle": {"Stage": "Paused"},
        "Project": {"ExpectedCustomerSpend": [{"Amount": "-1"}]},
    }
    records = [flawed | {"Id": "O1"}, flawed | {"Id": "O2"}, OPPORTUNITY | {"Id": "O3"}]
    assert node.cli("sql", "DELETE FROM runs", token=analyst, check=False).returncode
    tenant.feed({"opportunity": records * 2})
    tenant.rebuild("compliance_mart")
    assert_metrics(tenant, "compliance", refused_accesses=1)

    tenant.token = analyst
    counts: Counter[tuple[str, str]] = Counter()
    chosen = "kind NOT LIKE 'create%' AND area <> 'access'"
    for (_, _, kind), row in tenant.rows("compliance_mart", chosen).items():
        counts.update({(kind, name): value for name, value in row.items() if value})
    assert counts == {
        ("pin_pack", "actions"): 1,
        ("start_run", "actions"): 3,
        ("start_run", "refused"): 1,
        ("contact_email", "violations"): 2,
        ("unknown:lifecycle_stage", "violations"): 2,
        ("required_fields", "violations"): 1,
        ("spend_not_negative", "warnings"): 2,
        ("schema", "rejected_records"): 1,
    }
    assert "@" not in str(tenant.rows("compliance_mart"))
    assert_metrics(tenant, "compliance", refused=1, violations=5, warnings=2, rejected_records=1)


def test_marketing_from_connectors_and_csv_without_partner_pack(node: Node) -> None:
    tenant = Tenant(node, "connected")
    tenant.pin("crm")
    with Salesforce() as org, HubSpot() as portal:
        org.put("Lead", "00Q1", 9, LeadSource="Web", Status="Working - Contacted", IsConverted=0)
        org.put("Lead", "00Q2", 9, LeadSource="Web", Status="Open", IsConverted=0)
        org.put("Contact", "0031", 9, LastName="Doe")
        deal = {"AccountId": "0010", "IsWon": 1, "LeadSource": "Web", "CloseDate": "2026-01-20"}
        org.put("Opportunity", "0061", 9, Amount=2000, CurrencyIsoCode="EUR", **deal)
        for key, name in (("1", MQL_AT), ("2", SQL_AT)):
            reached = {name: "2026-03-01T08:00:00.000Z"}
            portal.put("contacts", key, 9, hs_analytics_source="WEB", **reached)
        won = {"hs_is_closed_won": "true", "closedate": "2026-01-31T23:59:59Z", "amount": "500"}
        portal.put("deals", "7", 9, {"companies": ["3"]}, hs_analytics_source="WEB", **won)
        login = {"client_id": "app", "client_secret": "a secret"}
        tenant.connect("salesforce", "salesforce", url=org.address, **login)
        tenant.connect("hubspot", "hubspot", url=portal.address, access_token=TOKEN)
        for connector in ("salesforce", "hubspot"):
            tenant.cli("run", "start", connector, "--follow")
    tenant.rebuild("marketing_mart")
    unknown = tenant.query("SELECT MEASURE(cac) AS cac, MEASURE(roi) AS roi FROM metrics.marketing")
    assert unknown == [{"cac": None, "roi": None}]
    (example,) = re.findall(r"```csv\n(.*?)```", page("marketing"), re.S)
    correction = "Day,Channel,Amount\n2026-01-20,Web,400\n"
    for name, text in (("spend.csv", example), ("correction.csv", correction)):
        (node.dir / name).write_text(text)
        tenant.cli("load", str(node.dir / name), "--name", "marketing_spend")
    tenant.rebuild("marketing_mart")
    counts = {"leads": 4, "mqls": 3, "sqls": 1, "new_customers": 2}
    amounts = {"won_usd": 3000, "spend_usd": 1600, "unpriced": 0, "unpriced_spend": 0}
    amounts |= {"unconverted_currency": None}
    counts |= {
        "spend_rows": 2,
        "unassigned_deals": 0,
        "customers_without_spend": 0,
        "unmatched_spend": 0,
    }
    assert tenant.rows("marketing_mart") == {(date(2026, 1, 1), "web"): counts | amounts}
    tenant.cli("load", str(node.dir / "correction.csv"), "--name", "marketing_spend", "--replace")
    assert tenant.query("SELECT amount FROM marketing_spend") == [{"amount": 400}]
    for header, key in (("day,channel", "Web"), ("day,channel,campaign", "Web,")):
        (file := node.dir / "twice.csv").write_text(
            f"{header},amount\n2026-02-01,{key},1\n2026-02-01,{key},2\n"
        )
        name = ("--name", "marketing_spend")
        done = node.cli("load", str(file), *name, token=tenant.token, check=False)
        assert done.returncode
        assert f"repeat the key {header} within" in done.stdout + done.stderr

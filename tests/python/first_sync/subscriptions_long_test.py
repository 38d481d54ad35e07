"""The marts from data subscriptions alone, and beside the APIs and feeds."""

import json
from collections.abc import Iterator
from datetime import date
from decimal import Decimal
from typing import Any

import pytest
from data_subscriptions import (
    ACCOUNT,
    AGREEMENTS,
    LEADS,
    OPPORTUNITIES,
    USAGE,
    Deliveries,
    Row,
    change,
)
from synced_seller import FEEDS, Synced, World, started

# isort: split
from seller.apis import SELLER_ACCOUNT, opportunities

FIRST_DAY = date(2026, 6, 18)
SECOND_DAY = date(2026, 6, 19)
RESELLER = "999900001111"


@pytest.fixture(scope="module")
def world(tmp_path_factory: pytest.TempPathFactory) -> Iterator[World]:
    with started(tmp_path_factory.mktemp("subscriptions")) as world:
        yield world


def deliveries(world: World, prefix: str, account: str) -> Deliveries:
    objects = world.aws.bucket.objects
    return Deliveries(lambda key, content: objects.update({f"{prefix}/{key}": content}), account)


def connect(seller: Synced, world: World, *settings: str, **options: Any) -> Any:
    common = ("--config", world.aws.config, "--schedule", "none")
    return seller.cli("connect", "aws", *settings, *common, **options)


def agreement(kind: str, at: str, name: str, year: int, value: int | None, **columns: Any) -> Row:
    """A contract for a calendar year. Its name starts with the buyer's digit."""
    row = {
        "agreement_id": name,
        "partner_aws_account_id": ACCOUNT,
        "recipient_aws_account_id": ACCOUNT,
        "proposer_aws_account_id": ACCOUNT,
        "subscriber_aws_account_id": name[0] * 11 + "0",
        "subscriber_company_name": f"Buyer {name[0]}",
        "product_id": "prod-1",
        "product_title": "Analytics",
        "offer_id": f"offer-{name}",
        "previous_agreement_id": "Not applicable",
        "agreement_acceptance_date": f"{year}-01-01 00:00:00.000",
        "agreement_start_date": f"{year}-01-01 00:00:00.000",
        "agreement_end_date": f"{year}-12-31 23:59:59.999",
        "estimated_agreement_value": None if value is None else Decimal(value),
        "currency_code": "USD",
        "status": "ACTIVE",
    }
    return change(kind, at, **row | columns)


def usage(kind: str, at: str, line: str, revenue: int, **columns: Any) -> Row:
    row = {
        "internal_usage_line_item_id": line,
        "recipient_aws_account_id": ACCOUNT,
        "agreement_id": "5-metered",
        "end_user_aws_account_id": "555555555550",
        "product_id": "prod-1",
        "usage_date": "2026-05-10",
        "estimated_usage_units": Decimal(1),
        "estimated_revenue": Decimal(revenue),
        "currency": "USD",
    }
    return change(kind, at, **row | columns)


def opportunity(kind: str, at: str, name: str, stage: str, **columns: Any) -> Row:
    row = {
        "opportunity_id_pk": f"pk-{name}",
        "opportunity_id": name,
        "opportunity_stage_name": stage,
        "opportunity_status": "Approved",
        "customer_company_name": f"Customer {name}",
        "opportunity_target_close_date": date(2026, 9, 1),
        "ace_submitted_date": date(2026, 1, 5),
        "estimated_pipeline_revenue_mrr": Decimal(100),
        "currency": "USD",
    }
    return change(kind, at, **row | columns)


def lead(kind: str, name: str, status: str) -> Row:
    row = change(kind, "2026-06-01", lead_id_pk=f"pk-{name}", lead_id=name, lead_status=status)
    return row | {"lead_created_date": row["row_modified_date"]}


def test_the_marts_work_from_subscriptions_alone(world: World) -> None:
    aws = deliveries(world, "alone", ACCOUNT)
    open_ended = {"agreement_end_date": "9999-01-01 00:00:00.000"}
    cancelled = {"status": "CANCELLED", "agreement_end_date": "2026-04-01 00:00:00.000"}
    resold = {"proposer_aws_account_id": RESELLER, "proposer_company_name": "Reseller"}
    agreements = [
        agreement("INSERT", "2025-01-01", "1-first", 2025, 12_000),
        agreement("UPDATE", "2025-07-01", "1-first", 2025, 18_000),
        agreement("UPDATE", "2026-01-01", "1-first", 2025, 18_000, status="RENEWED"),
        agreement("INSERT", "2026-01-01", "1-next", 2026, 30_000, previous_agreement_id="1-first"),
        agreement("INSERT", "2026-01-01", "2-cancelled", 2026, 6_000),
        agreement("UPDATE", "2026-04-02", "2-cancelled", 2026, 6_000, **cancelled),
        agreement("INSERT", "2026-01-01", "3-mistaken", 2026, 99_000),
        agreement("INSERT", "2026-01-01", "4-resold", 2026, 50_000, **resold),
        agreement("INSERT", "2026-01-01", "5-metered", 2026, None, **open_ended),
    ]
    aws.deliver(AGREEMENTS, FIRST_DAY, agreements)
    removal = agreement("DELETE", "2026-06-19", "3-mistaken", 2026, 99_000)
    aws.deliver(AGREEMENTS, SECOND_DAY, [removal, *agreements])
    unassigned = {"agreement_id": "Not available", "end_user_aws_account_id": "666666666660"}
    lines = [
        usage("INSERT", "2026-05-11", "u1", 10),
        usage("UPDATE", "2026-05-12", "u1", 40),
        usage("INSERT", "2026-05-11", "u2", 500),
        usage("DELETE", "2026-05-12", "u2", 500),
        usage("INSERT", "2026-05-11", "u3", 2, **unassigned),
    ]
    aws.deliver(USAGE, FIRST_DAY, lines)
    pending = {"opportunity_partner_acceptance_status": "Pending"}
    deals = [
        opportunity("INSERT", "2026-02-01", "O1", "Qualified"),
        opportunity("UPDATE", "2026-03-01", "O1", "Launched", offer_id="offer-1-first"),
        opportunity("INSERT", "2026-02-01", "O2", "Committed", ownership="AWS Referral"),
        opportunity("INSERT", "2026-02-01", "O3", "Closed Lost"),
        opportunity("INSERT", "2026-02-01", "O4", "Prospect", **pending),
    ]
    aws.deliver(OPPORTUNITIES, FIRST_DAY, deals)
    invited = lead("INSERT", "L3", "Open") | {"engagement_id": "eng-3"}
    leads = [lead("INSERT", "L1", "Open"), lead("INSERT", "L2", "Qualified"), invited]
    aws.deliver(LEADS, FIRST_DAY, leads)

    seller = world.tenant("alone")
    settings = ("services=", "subscriptions_url=s3://acme-marketplace/alone")
    world.aws.bucket.denied["get"] = "not authorized to perform: kms:Decrypt"
    assert "kms:Decrypt" in connect(seller, world, *settings, check=False).stderr
    world.aws.bucket.denied.clear()
    connect(seller, world, *settings)
    seller.cli("pack", "load", "crm", "--pin")
    seller.build("revenue_mart", "contract_mart", "pipeline_mart", "marketing_mart")

    assert seller.sql("SELECT detail FROM system.dead_letters") == []
    for table in ("subscription", "daily_usage", "partner_central_opportunity"):
        assert seller.sql(f"SELECT _extra FROM {table} WHERE _extra IS NOT NULL") == []
    mrr = seller.mrr()
    months = [date(2025, 6, 1), date(2025, 7, 1), date(2026, 3, 1), date(2026, 5, 1)]
    assert [mrr[month, "Buyer 1", "USD"] for month in months] == [1_000, 2_000, 2_500, 2_500]
    assert [mrr.get((month, "Buyer 2", "USD")) for month in months] == [None, None, 500, None]
    assert {customer for _, customer, _ in mrr} == {"Buyer 1", "Buyer 2"}
    details = "SELECT agreement_id, chain_id, product, reseller, pc_opportunity_id"
    assert seller.sql(f"{details} FROM contract_details ORDER BY 1") == [
        ("1-first", "1-first", "Analytics", None, "O1"),
        ("1-next", "1-first", "Analytics", None, "O1"),
        ("2-cancelled", "2-cancelled", "Analytics", None, None),
        ("4-resold", "4-resold", "Analytics", "Reseller", None),
        ("5-metered", "5-metered", "Analytics", None, None),
        ("usage:666666666660/prod-1", "usage:666666666660/prod-1", "prod-1", None, None),
    ]
    june = "SELECT MEASURE(mrr) FROM metrics.revenue WHERE month = '2026-06-01'"
    assert seller.sql(june) == [(2_500,)]
    assert seller.sql("SELECT MEASURE(contract_usage) FROM metrics.contracts") == [(42,)]
    pipeline = "SELECT MEASURE(opportunity_count), MEASURE(total_pipeline_value), MEASURE(win_rate)"
    assert seller.sql(f"{pipeline} FROM metrics.opportunities") == [(3, 1_200, 0.5)]
    stay = (
        "SELECT avg_days_in_stage, moved_on FROM pipeline_mart WHERE lifecycle_stage = 'qualified'"
    )
    assert seller.sql(stay) == [(None, 1)]
    funnel = "SELECT MEASURE(leads), MEASURE(mqls), MEASURE(sqls) FROM metrics.marketing"
    assert seller.sql(funnel) == [(3, 3, 1)]

    # The API's record of a lead takes the place of the subscription's.
    invitation = {
        "Id": "engi-3",
        "EngagementId": "eng-3",
        "PayloadType": "LeadInvitation",
        "Status": "PENDING",
        "InvitationDate": "2026-06-01T00:00:00Z",
    }
    world.aws.bucket.objects["invitations/1.json"] = json.dumps(invitation).encode()
    source = ("url=s3://acme-marketplace/invitations", "stream=engagement_invitation")
    seller.cli("connect", "files", *source, "--config", world.aws.config, "--schedule", "none")
    seller.build("marketing_mart")
    assert seller.sql(funnel) == [(3, 2, 1)]


def figures(seller: Synced) -> list[Any]:
    marts = ("contract_mart", "contract_details", "pipeline_mart", "billing_terms")
    seller.build(*marts)
    tables = [seller.sql(f"SELECT * FROM gold.{mart}") for mart in marts]
    tables.append(
        seller.sql("SELECT id, payload_json, aws_origin FROM partner_central_opportunity")
    )
    return [sorted(rows, key=repr) for rows in tables]


def test_subscriptions_neither_double_nor_change_what_other_sources_report(world: World) -> None:
    seller = world.tenant("both")
    connect(seller, world, FEEDS)
    expected = figures(seller)
    assert all(expected)

    # Every row contradicts the other sources, and is newer.
    ((scope,),) = seller.sql("SELECT DISTINCT _key_scope FROM partner_central_opportunity")
    aws = deliveries(world, "feeds", scope.partition("/")[0])
    sold = seller.sql(
        "SELECT agreement_id, account_id FROM contract_details WHERE source <> 'usage'"
    )
    lines = seller.sql("SELECT correlation_id FROM daily_usage")
    deals = seller.sql("SELECT pc_opportunity_id FROM partner_central_opportunity")

    def deliver(day: date, kind: str) -> None:
        at = f"{day}T06:00"
        rows = [agreement(kind, at, a, 2026, 7, subscriber_aws_account_id=b) for a, b in sold]
        aws.deliver(AGREEMENTS, day, rows)
        unassigned = {"agreement_id": "Not available"}
        aws.deliver(USAGE, day, [usage(kind, at, line, 7, **unassigned) for (line,) in lines])
        aws.deliver(OPPORTUNITIES, day, [opportunity(kind, at, o, "Prospect") for (o,) in deals])

    # The subscriptions share the folder of the feeds, which are read again.
    deliver(FIRST_DAY, "INSERT")
    connect(seller, world, FEEDS, FEEDS.replace("feeds_url", "subscriptions_url"))
    delivered = "SELECT count(*) FROM subscription WHERE row_modified_at IS NOT NULL"
    assert seller.sql(delivered) == [(len(sold),)]
    assert figures(seller) == expected

    deliver(SECOND_DAY, "DELETE")
    seller.cli("run", "start", "aws-subscriptions", "--follow")
    assert seller.sql(delivered) == [(0,)]
    assert figures(seller) == expected

    # The APIs and feeds are not read again, so only the subscription has this cancellation.
    running = "SELECT agreement_id FROM contract_details WHERE source = 'api' AND status = 'active'"
    ((name,),) = seller.sql(f"{running} AND stop_day > '2026-07-01' ORDER BY 1 LIMIT 1")
    cancellation = agreement("INSERT", "2026-06-19T12:00", name, 2026, 7, status="CANCELLED")
    aws.deliver(AGREEMENTS, date(2026, 6, 20), [cancellation])
    seller.cli("run", "start", "aws-subscriptions", "--follow")
    seller.build("contract_details")
    ended = f"SELECT source, status, stop_day FROM contract_details WHERE agreement_id = '{name}'"
    assert seller.sql(ended) == [("api", "cancelled", SECOND_DAY)]


def test_the_api_takes_over_opportunities_and_deletes_only_its_own(world: World) -> None:
    listed = list(opportunities(world.business))
    launched = next(deal for deal in listed if deal["LifeCycle"]["Stage"] == "Launched")
    aws = deliveries(world, "first", SELLER_ACCOUNT)
    deals = [
        opportunity("INSERT", "2020-01-01", launched["Id"], "Qualified"),
        opportunity("UPDATE", "2026-06-18", launched["Id"], "Committed"),
        opportunity("INSERT", "2026-06-18", "O1", "Prospect"),
    ]
    aws.deliver(OPPORTUNITIES, FIRST_DAY, deals)
    seller = world.tenant("first")
    location = "subscriptions_url=s3://acme-marketplace/first"
    connect(seller, world, "services=", location)
    connect(seller, world, "services=partner_central", location)
    seller.cli(
        "run", "start", "aws-partner-central", "--stream", "opportunity", "--full", "--follow"
    )
    seller.build("stage_visits")
    stages = seller.sql(
        "SELECT pc_opportunity_id, lifecycle_stage FROM partner_central_opportunity"
    )
    assert len(stages) == len(listed) + 1
    assert {(launched["Id"], "launched"), ("O1", "prospect")} <= set(stages)
    visits = (
        f"SELECT lifecycle_stage FROM stage_visits WHERE pc_opportunity_id = '{launched['Id']}'"
    )
    assert seller.sql(f"{visits} AND entered = 1 ORDER BY 1") == [("launched",), ("qualified",)]

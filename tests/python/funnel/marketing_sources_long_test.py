"""Leads, customers and spend that several sources report, in a CRM that names no currency."""

import json

from funnel_tenant import Tenant
from lake import Node

EARLY, LATE = "2026-01-12T00:00:00Z", "2026-01-20T00:00:00Z"
SALESFORCE = {"CreatedDate": LATE, "SystemModstamp": LATE, "LeadSource": "Web"}
ASSUMPTIONS = "SELECT assumption, records FROM marketing_assumptions ORDER BY 1"


def hubspot(**properties: str) -> dict[str, object]:
    return {"id": "1", "createdAt": EARLY, "updatedAt": LATE, "properties": properties}


def test_copies_count_once_and_the_currency_can_be_set(node: Node) -> None:
    tenant = Tenant(node, "acme")
    tenant.pin("aws-partner", "crm")
    emails = ["Kim@a.example", "Kim@a.example", "lee@b.example", None, None]
    won = SALESFORCE | {"IsWon": True, "Amount": 100, "CloseDate": "2026-01-20"}
    deal = hubspot(hs_is_closed_won="true", closedate=EARLY, amount="100")
    lead = {"Lead": {"Interactions": [{"Contact": {"Email": "lee@b.example"}}]}}
    spend = [{"day": "2026-01-20", "channel": name, "amount": 40} for name in ("Web", "Radio")]
    tenant.feed(
        {
            "salesforce_lead": [
                SALESFORCE | {"Id": f"L{n}", "Email": email, "IsConverted": n == 0}
                for n, email in enumerate(emails)
            ],
            "hubspot_contacts": [hubspot(email="kim@a.example", hs_analytics_source="EVENT")],
            "engagement": [
                {"Id": "e", "CreatedAt": EARLY, "Contexts": [{"Type": "Lead", "Payload": lead}]}
            ],
            "salesforce_account": [SALESFORCE | {"Id": "A", "Website": "https://www.a.example/"}],
            "hubspot_companies": [hubspot(domain="a.example")],
            "salesforce_opportunity": [won | {"Id": key, "AccountId": key} for key in "AB"],
            "hubspot_deals": [deal | {"associations": {"companies": ["1"]}}],
            "marketing_spend": spend,
        }
    )
    copies = [spend[0], spend[1] | {"amount": 20}]
    (file := node.source / "copy.ndjson").write_text("".join(json.dumps(r) + "\n" for r in copies))
    tenant.connect("copy", "files", url=str(file), stream="marketing_spend")
    tenant.cli("run", "start", "copy", "--follow")
    tenant.rebuild("marketing_mart")
    leads = node.sql("SELECT channel, leads, sqls FROM marketing_mart WHERE leads > 0 ORDER BY 1")
    assert leads == [("aws", 1, 0), ("event", 1, 1), ("web", 3, 0)]
    totals = "SELECT sum(new_customers), sum(won_usd), sum(spend_usd) FROM marketing_mart"
    assert node.sql(totals) == [(2, 200, 100)]
    unmatched = [("distinct_customers", 1), ("distinct_leads", 2)]
    assert node.sql(ASSUMPTIONS) == [*unmatched, ("distinct_spend", 1), ("dollars", 3)]
    assert "see gold.marketing_assumptions" in node.cli("metric", "query", "roi").stderr
    assert not node.sql("SELECT 1 FROM system.alerts WHERE kind = 'mart_check_failed'")

    accepted = "accepted_assumptions=distinct_leads,distinct_customers"
    tenant.cli("pack", "set", "crm", "currency=eur", accepted)
    tenant.rebuild("marketing_mart")
    assert node.sql(totals) == [(2, 250, 125)]
    assert node.sql(ASSUMPTIONS) == [("distinct_spend", 1)]

"""Generates source records for the pipeline, marketing and compliance marts."""

from datetime import UTC, datetime, timedelta
from random import Random
from typing import Any

Record = dict[str, Any]
# The versions of one key, oldest first.
History = list[Record]
Streams = dict[str, list[History]]

FUNNEL = [
    "Prospect",
    "Qualified",
    "Technical Validation",
    "Business Validation",
    "Committed",
    "Launched",
]
REVIEWS = ["Submitted", "Approved"] * 3 + ["In review", "Action Required", "Rejected", None]
SOURCES = ["Web", "WEB", "Event", "AWS", "PAID_SEARCH", "", None]
CURRENCIES = [None, "USD", "EUR", "eur", "JPY"]
CATALOGS = ["AWS"] * 5 + ["Sandbox"]
MQL_AT = "hs_v2_date_entered_marketingqualifiedlead"
SQL_AT = "hs_v2_date_entered_salesqualifiedlead"


def instants(random: Random, most: int) -> list[str]:
    """Returns between 2 and `most` increasing timestamps."""
    at = datetime(2026, 1, 1, tzinfo=UTC) + timedelta(days=random.randrange(70))
    times = []
    for _ in range(random.randint(2, most)):
        at += timedelta(milliseconds=random.randint(1, random.choice([90_000, 10**9, 10**9])))
        times.append(at.isoformat(timespec="milliseconds"))
    return times


def amount(random: Random) -> str | None:
    usual = f"{random.randrange(9000)}.{random.randrange(100):02}"
    # At the rate 1.25, 0.02 converts to exactly 2.5 cents.
    return random.choice([usual] * 5 + [None, "0.02", "-0.02"])


def opportunity(random: Random, key: str, catalog: str | None) -> History:
    created, *changes = instants(random, 9)
    fixed = {"Id": key, "Catalog": catalog, "CreatedDate": random.choice([created] * 9 + [None])}
    history, stage = [], "Prospect"
    for at in changes:
        stage = random.choice([stage] * 5 + FUNNEL * 2 + ["Closed Lost", "paused", None])
        spend = {"Amount": amount(random), "CurrencyCode": "USD", "TargetCompany": "Self"}
        record = fixed | {
            "LastModifiedDate": at,
            "LifeCycle": {
                "Stage": stage,
                "TargetCloseDate": random.choice(["2026-06-30", "2026-07-01", "2026-09-09", None]),
                "ReviewStatus": random.choice(REVIEWS),
            },
            "Customer": {"Account": {"CompanyName": "Acme"}},
            "Project": {"ExpectedCustomerSpend": [spend]},
            "RelatedEntityIdentifiers": {"Solutions": random.choice([["S-1"], ["S-2"], []])},
        }
        history.append(record | ({"_operation": "delete"} if random.random() < 0.1 else {}))
    return history


def aws_lead(random: Random, key: str) -> tuple[History, History]:
    """Returns the histories of an invitation and its engagement. Either can be empty."""
    created, *changes = instants(random, 4)
    catalog = random.choice(CATALOGS)
    status = random.choice(["ACCEPTED", "ACCEPTED", "PENDING", "REJECTED", "EXPIRED"])
    invitation = {
        "Id": f"engi-{key}",
        "EngagementId": f"eng-{key}",
        "Catalog": catalog,
        "PayloadType": random.choice(["LeadInvitation"] * 4 + ["OpportunityInvitation"]),
        "InvitationDate": changes[0],
    }
    invitations = [invitation | {"Status": "PENDING"}, invitation | {"Status": status}]
    if status != "ACCEPTED" or random.random() < 0.2:
        return invitations, []
    arn = f"arn:aws:partnercentral:us-east-1::catalog/{catalog}/engagement/eng-{key}"
    fixed = {"Id": f"eng-{key}", "Arn": arn, "CreatedAt": created}
    engagements = []
    for at in changes:
        lead = {"QualificationStatus": random.choice([None, "Open", "Qualified", "Disqualified"])}
        contexts = [{"Type": "Lead", "Payload": {"Lead": lead}}]
        engagements.append(fixed | {"ModifiedAt": at, "Contexts": contexts})
    return random.choice([invitations, invitations, []]), engagements


def salesforce(random: Random, key: str, **choices: list[Any]) -> History:
    created, *changes = instants(random, 4)
    fixed = {"Id": key, "CreatedDate": random.choice([created] * 9 + [None])}
    choices |= {"LeadSource": SOURCES, "IsDeleted": [False] * 9 + [True]}
    return [
        fixed | {"SystemModstamp": at} | {name: random.choice(of) for name, of in choices.items()}
        for at in changes
    ]


def hubspot_contact(random: Random, key: str) -> History:
    created, *changes = instants(random, 4)
    return [
        {
            "id": key,
            "createdAt": created,
            "updatedAt": at,
            "archived": random.random() < 0.1,
            "properties": {
                "hs_analytics_source": random.choice(SOURCES),
                "lifecyclestage": random.choice(
                    ["marketingqualifiedlead", "customer", None] + ["lead"] * 5
                ),
                MQL_AT: random.choice([at, None, None, ""]),
                SQL_AT: random.choice([at] + [None] * 5),
            },
        }
        for at in changes
    ]


def spend(random: Random, number: int) -> History:
    key = {
        "day": (datetime(2026, 1, 1) + timedelta(days=number // 2)).date().isoformat(),
        "channel": random.choice(["Web", "Event", "Radio", "Paid Search", None]),
        "campaign": "launch" if number % 2 else None,
    }
    history = [
        key | {"amount": amount(random), "currency": random.choice(CURRENCIES)}
        for _ in range(random.randint(1, 2))
    ]
    return history + ([key | {"_operation": "delete"}] if random.random() < 0.1 else [])


def generate(seed: int, keys: int) -> Streams:
    """Returns the histories of about `keys` keys for each stream."""
    random = Random(seed)
    numbers = range(keys)
    leads = [aws_lead(random, str(n)) for n in numbers]
    lead = {"Status": ["Open", "MQL", "Unqualified", None], "IsConverted": [False] * 5 + [True]}
    deal = {
        "AccountId": [None, *(f"A{n}" for n in range(keys // 2))],
        "IsWon": [True, True, False],
        "CloseDate": ["2026-01-05", "2026-01-31", "2026-02-14", "2026-02-15", "2026-03-01", None],
        "Amount": [amount(random) for _ in numbers],
        "CurrencyIsoCode": CURRENCIES,
    }
    return {
        # An ID can occur in several catalogs.
        "opportunity": [
            opportunity(random, f"O{n}", catalog)
            for n in numbers
            for catalog in random.choice([["AWS"], ["AWS", "Sandbox"], ["AWS", None]])
        ],
        "engagement_invitation": [history for history, _ in leads if history],
        "engagement": [history for _, history in leads if history],
        "salesforce_lead": [salesforce(random, f"L{n}", **lead) for n in numbers],
        "salesforce_contact": [salesforce(random, f"C{n}") for n in range(5)],
        "salesforce_opportunity": [salesforce(random, f"D{n}", **deal) for n in numbers],
        "hubspot_contacts": [hubspot_contact(random, str(n)) for n in numbers],
        "marketing_spend": [spend(random, n) for n in numbers],
    }


def deliveries(streams: Streams, order: str) -> list[dict[str, list[Record]]]:
    """Splits the records into batches: `together`, `stepwise`, `reversed` or `shuffled`."""
    random = Random(order)
    batches: dict[int, dict[str, list[Record]]] = {}
    for stream, histories in streams.items():
        steps = [step for history in histories for step in enumerate(history)]
        # Without a version, the order of arrival is the order of the source.
        is_versioned = stream not in ("engagement_invitation", "marketing_spend")
        # Only a later file can correct spend.
        if order == "together" and stream != "marketing_spend":
            steps = [(0, record) for _, record in steps]
        elif order == "reversed" and is_versioned:
            steps = [(7 - step, record) for step, record in steps]
        elif order == "shuffled" and is_versioned:
            steps += random.sample(steps, len(steps) // 5)
            random.shuffle(steps)
            steps = [(random.randrange(3), record) for _, record in steps]
        for step, record in steps:
            batches.setdefault(step, {}).setdefault(stream, []).append(record)
    return [batches[step] for step in sorted(batches)]

"""Computes the marts from source records in plain Python, as docs/marts defines them."""

from collections import Counter, defaultdict
from datetime import date, datetime
from decimal import ROUND_HALF_UP, Decimal
from itertools import groupby
from typing import Any

from funnel_histories import FUNNEL, MQL_AT, SQL_AT, History, Record, Streams

# Figures by grain. An absent figure is zero.
Rows = dict[tuple[Any, ...], Any]

EUR_RATES = {"2026-01-10": "1.25", "2026-02-15": "1.08253117"}
DAY = 86_400


def is_delete(record: Record) -> bool:
    return any(record.get(name) for name in ("_operation", "IsDeleted", "archived"))


def upserts(history: History) -> History:
    return [record for record in history if not is_delete(record)]


def live(histories: list[History]) -> list[History]:
    return [upserts(history) for history in histories if not is_delete(history[-1])]


def production(histories: list[History]) -> list[History]:
    return [history for history in histories if history[0]["Catalog"] != "Sandbox"]


def seconds(start: str, end: str) -> float:
    return (datetime.fromisoformat(end) - datetime.fromisoformat(start)).total_seconds()


def period(at: str | None, months: int) -> date | None:
    return date(int(at[:4]), (int(at[5:7]) - 1) // months * months + 1, 1) if at else None


def ratio(part: Any, whole: Any) -> float | None:
    return float(part) / float(whole) if whole else None


def changes(history: History, field: str) -> list[tuple[Any, str]]:
    """Returns each successive value of a lifecycle field, and when it was first seen."""
    runs = groupby(history, lambda record: record["LifeCycle"][field])
    return [(value, next(records)["LastModifiedDate"]) for value, records in runs]


def stage_figures(history: History) -> dict[str | None, Any]:
    """Returns what one opportunity contributes to each stage."""
    stages: dict[str | None, Any] = defaultdict(lambda: Counter(entered=1))
    visits, created = changes(history, "Stage"), history[0]["CreatedDate"]
    for n, (stage, start) in enumerate(visits):
        row = stages[stage]
        if n and stage == "Launched" and created:
            row.update(wins=1, to_win=seconds(created, start))
        if n + 1 == len(visits):
            break
        following, end = visits[n + 1]
        row["left_stage"] += 1
        if stage in FUNNEL and following in FUNNEL[FUNNEL.index(stage) :]:
            row["moved_on"] = 1
        if n or (created and seconds(created, start) <= 60):
            row.update(stays=1, stayed=seconds(start if n else created, end))
        else:
            row["left_censored"] += 1
    amount = history[-1]["Project"]["ExpectedCustomerSpend"][0]["Amount"]
    value = Decimal(amount or 0)
    row["opportunities"] = 1
    if stage == "Launched":
        row.update(won=1, won_value_usd=value)
    elif history[-1]["LifeCycle"]["ReviewStatus"] == "Rejected":
        return stages
    elif stage == "Closed Lost":
        row.update(lost=1)
    else:
        row.update(open_opportunities=1, pipeline_value_usd=value, without_value=int(not amount))
    furthest = max((FUNNEL.index(seen) for seen in stages if seen in FUNNEL), default=-1)
    for n, earlier in enumerate(FUNNEL[:-1]):
        stages.setdefault(earlier, Counter()).update(
            reached=int(n <= furthest),
            passed=int(n < furthest),
            lost_unseen=row["lost"] * (furthest < 0),
        )
    return stages


def pipeline(streams: Streams) -> Rows:
    rows: Rows = defaultdict(Counter)
    cohorts: Rows = defaultdict(Counter)
    for history in production(live(streams["opportunity"])):
        solution = next(iter(history[-1]["RelatedEntityIdentifiers"]["Solutions"]), None)
        quarter = period(history[-1]["LifeCycle"]["TargetCloseDate"], 3)
        for stage, figures in stage_figures(history).items():
            rows[stage and stage.lower().replace(" ", "_"), solution, quarter].update(figures)
            cohorts[solution, quarter].update(figures)
    for key, row in rows.items():
        cohort = cohorts[key[1:]]
        row["unconverted_currency"] = None
        row["stage_conversion"] = ratio(row["passed"], row["reached"])
        row["avg_days_in_stage"] = ratio(row["stayed"], row["stays"] * DAY)
        row["avg_days_to_win"] = ratio(row["to_win"], row["wins"] * DAY)
        row["win_rate"] = ratio(cohort["won"], cohort["won"] + cohort["lost"])
    return rows


def outcomes(streams: Streams) -> Rows:
    """Returns wins and losses by the day on which the last stage was first seen."""
    rows: Rows = defaultdict(Counter)
    for history in production(live(streams["opportunity"])):
        stage, since = changes(history, "Stage")[-1]
        figures = stage_figures(history)[stage]
        if figures["won"] or figures["lost"]:
            names = ("won", "lost", "won_value_usd")
            rows[date.fromisoformat(since[:10]),].update({name: figures[name] for name in names})
    return rows


def observed_stages(streams: Streams) -> Rows:
    return {key: row for key, row in pipeline(streams).items() if row["entered"]}


def usd(amount: str | None, currency: str | None, day: str | None) -> Decimal | None:
    euro = [rate for start, rate in EUR_RATES.items() if day and start <= day]
    rates = {"USD": ["1"], "EUR": euro}.get((currency or "USD").upper())
    if amount is None or not rates:
        return None
    return (Decimal(amount) * Decimal(rates[-1])).quantize(Decimal("0.01"), ROUND_HALF_UP)


def marketing(streams: Streams) -> Rows:
    rows: Rows = defaultdict(Counter)

    def grain(at: str | None, source: str | None) -> tuple[Any, ...]:
        return period(at, 1), (source or "unknown").lower().replace(" ", "_")

    def add(at: str | None, source: str | None, **figures: Any) -> None:
        rows[grain(at, source)].update(figures)

    # The currencies without a rate, by grain and column.
    lacking: dict[tuple[Any, ...], list[str]] = defaultdict(list)

    def convert(
        column: str, amount: str | None, currency: str | None, at: str | None, source: str | None
    ) -> Decimal | None:
        value = usd(amount, currency, at)
        if value is None and Decimal(amount or 0):
            lacking[grain(at, source), column].append((currency or "").upper())
        return value

    def lead(at: str | None, source: str | None, is_mql: bool, is_sql: bool) -> None:
        add(at, source, leads=1, mqls=int(is_mql or is_sql), sqls=int(is_sql))

    for history in live(streams["salesforce_lead"]):
        is_mql = any(record["Status"] == "MQL" for record in history)
        is_sql = any(record["IsConverted"] for record in history)
        lead(history[-1]["CreatedDate"], history[-1]["LeadSource"], is_mql, is_sql)
    for history in live(streams["hubspot_contacts"]):
        states = [record["properties"] for record in history]
        is_mql, is_sql = (any(state[name] for state in states) for name in (MQL_AT, SQL_AT))
        is_mql |= any(state["lifecyclestage"] == "marketingqualifiedlead" for state in states)
        is_sql |= any(state["lifecyclestage"] == "customer" for state in states)
        lead(history[-1]["createdAt"], states[-1]["hs_analytics_source"], is_mql, is_sql)
    engagements = {history[0]["Id"]: history for history in streams["engagement"]}
    for history in engagements.values():
        if "Sandbox" not in history[0]["Arn"]:
            states = [record["Contexts"][0]["Payload"]["Lead"] for record in history]
            is_sql = any(state["QualificationStatus"] == "Qualified" for state in states)
            lead(history[0]["CreatedAt"], "aws", True, is_sql)
    for *_, last in production(streams["engagement_invitation"]):
        if last["PayloadType"] == "LeadInvitation" and last["EngagementId"] not in engagements:
            lead(last["InvitationDate"], "aws", last["Status"] == "ACCEPTED", False)

    customers = set()
    deals = [history[-1] for history in live(streams["salesforce_opportunity"])]
    for deal in sorted(deals, key=lambda deal: (deal["CloseDate"] or "9999", deal["Id"])):
        if deal["IsWon"] and not deal["AccountId"]:
            add(deal["CloseDate"], deal["LeadSource"], unassigned_deals=1)
        elif deal["IsWon"] and deal["AccountId"] not in customers:
            customers.add(deal["AccountId"])
            fields = ("Amount", "CurrencyIsoCode", "CloseDate", "LeadSource")
            value = convert("won_usd", *(deal[field] for field in fields))
            figures = {"unpriced": 1} if value is None else {"won_usd": value}
            add(deal["CloseDate"], deal["LeadSource"], new_customers=1, **figures)
    for *_, last in live(streams["marketing_spend"]):
        value = convert("spend_usd", last["amount"], last["currency"], last["day"], last["channel"])
        figures = {"unpriced": 1, "unpriced_spend": 1} if value is None else {"spend_usd": value}
        add(last["day"], last["channel"], spend_rows=1, **figures)
    funded = {month for (month, _), row in rows.items() if row["spend_rows"]}
    in_crm = {
        channel
        for (_, channel), row in rows.items()
        if row["leads"] + row["new_customers"] + row["unassigned_deals"]
    }
    for (month, channel), row in rows.items():
        row["customers_without_spend"] = row["new_customers"] * (month not in funded)
        row["unmatched_spend"] = row["spend_rows"] * (channel not in in_crm)
        row["unconverted_currency"] = None
        for column in ("won_usd", "spend_usd"):
            if currencies := lacking[(month, channel), column]:
                row[column] = None
                row["unconverted_currency"] = max(currencies)
    return rows


def approvals(streams: Streams) -> Rows:
    """Returns the areas `review` and `invitation` of compliance_mart."""
    rows: Rows = defaultdict(Counter)
    for history in production(streams["opportunity"]):
        reviewed = [record for record in upserts(history) if record["LifeCycle"]["ReviewStatus"]]
        submitted = None
        for n, (status, at) in enumerate(changes(reviewed, "ReviewStatus")):
            day = date.fromisoformat(at[:10]) if n or status != "Approved" else None
            key = day, "review", status
            if status == "Submitted":
                rows[key]["submitted"] += 1
                submitted = at
            elif status in ("Approved", "Rejected"):
                rows[key]["approvals" if status == "Approved" else "rejections"] += 1
                if submitted:
                    rows[key].update(timed_reviews=1, review_seconds=int(seconds(submitted, at)))
                submitted = None
    for *_, last in production(streams["engagement_invitation"]):
        if figure := {"ACCEPTED": "approvals", "REJECTED": "rejections"}.get(last["Status"]):
            day = date.fromisoformat(last["InvitationDate"][:10])
            rows[day, "invitation", last["Status"]][figure] += 1
    return rows

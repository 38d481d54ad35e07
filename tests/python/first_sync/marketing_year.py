"""A year of Salesforce leads and deals, with the spend of each channel."""

import json
from dataclasses import dataclass
from datetime import date
from random import Random

from synced_seller import Synced

# The monthly spend and leads of a channel, and the share of its leads that become customers.
CHANNELS = {
    "Paid Search": (6_000, 14, 0.06),
    "Trade Show": (9_000, 6, 0.08),
    "Webinar": (1_500, 8, 0.07),
    "Partner Referral": (0, 3, 0.2),
}


@dataclass
class Lead:
    day: date
    channel: str
    is_qualified: bool
    # The amount of its first deal, or 0.
    won: int


@dataclass
class Spend:
    day: date
    channel: str
    amount: int


class MarketingYear:
    def __init__(self, months: list[date]) -> None:
        random = Random(5)
        self.leads: list[Lead] = []
        self.spend: list[Spend] = []
        for day in months:
            for channel, (cost, count, share) in CHANNELS.items():
                if cost:
                    self.spend.append(Spend(day, channel, cost * random.randint(70, 130) // 100))
                for _ in range(random.randint(count // 2, count * 3 // 2)):
                    luck = random.random()
                    won = random.randint(6, 24) * 1_000 if luck < share else 0
                    self.leads.append(Lead(day, channel, luck < 3 * share, won))

    def load(self, seller: Synced) -> None:
        folder = seller.node.source / "marketing"
        streams: dict[str, list[dict[str, object]]] = {"lead": [], "opportunity": []}
        for at, lead in enumerate(self.leads):
            time = f"{lead.day}T00:00:00Z"
            common = {"LeadSource": lead.channel, "CreatedDate": time, "SystemModstamp": time}
            streams["lead"].append(common | {"Id": f"00Q{at}", "IsConverted": lead.is_qualified})
            if lead.won:
                deal = {"Id": f"006{at}", "AccountId": f"001{at}", "Amount": lead.won}
                outcome = {"IsClosed": True, "IsWon": True, "CloseDate": str(lead.day)}
                deal["CurrencyIsoCode"] = "USD"
                streams["opportunity"].append(common | deal | outcome)
        seller.cli("pack", "load", "crm", "--pin")
        for name, records in streams.items():
            (folder / name).mkdir(parents=True)
            (folder / name / "all.ndjson").write_text("\n".join(map(json.dumps, records)))
            source = (f"url={folder / name}", f"stream=salesforce_{name}")
            seller.cli("connect", "files", *source, "--name", name, "--schedule", "none")
        rows = [
            f"{expense.day},{expense.channel},,{expense.amount},USD\n" for expense in self.spend
        ]
        (folder / "spend.csv").write_text("day,channel,campaign,amount,currency\n" + "".join(rows))
        seller.cli("load", str(folder / "spend.csv"), "--name", "marketing_spend")
        seller.build()

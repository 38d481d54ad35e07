"""What happened to the seller. Tests take their expected figures from here, not from AWS's records.

Every date is relative to the current month. Ends are exclusive, and amounts are in the company's
currency. The amounts of a resale are wholesale.
"""

from collections import defaultdict
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import date, timedelta
from decimal import Decimal
from typing import Any

SELLER_ACCOUNT = "111111111111"
GATEWAY, ARCHIVE, INSIGHTS = "prod-gateway", "prod-archive", "prod-insights"
PRODUCTS = {GATEWAY: "Gateway", ARCHIVE: "Archive, Cold", INSIGHTS: "Insights API"}
# USD per unit. AWS does not deliver these, so a first sync lacks them.
RATES = {"USD": Decimal(1), "EUR": Decimal("1.10"), "GBP": Decimal("1.25")}
LISTING_FEE = Decimal("0.03")
UNIT_PRICE = Decimal("0.25")
PAYMENT_TERM = timedelta(30)
# On this day of each month, AWS pays out what it collected before it.
PAYDAY = 7


def add_months(day: date, months: int) -> date:
    year, month = divmod(day.year * 12 + day.month - 1 + months, 12)
    return day.replace(year=year, month=month + 1)


def cents(amount: Decimal) -> Decimal:
    return amount.quantize(Decimal("0.01"))


@dataclass(eq=False)
class Account:
    number: str
    name: str
    domain: str
    tax_number: str | None


@dataclass(eq=False)
class Company:
    name: str
    country: str
    # Days from an invoice's due date to its payment.
    delay: int
    currency: str = "USD"
    tax_rate: Decimal = Decimal(0)
    # Invoices from this day on are not paid.
    defaults_from: date = date.max
    accounts: list[Account] = field(default_factory=list)


@dataclass(eq=False)
class Offer:
    id: str
    product: str
    released: date
    # A public offer has none of the following.
    company: Company | None = None
    account: Account | None = None
    value: Decimal | None = None
    expires: date | None = None
    accepted: date | None = None

    @property
    def name(self) -> str:
        buyer = self.company.name.split()[0] if self.company else "Public"
        return f"{buyer} {self.released.year}: {PRODUCTS[self.product]}"


@dataclass
class Version:
    day: date
    value: Decimal
    mrr: Decimal


@dataclass
class Instalment:
    day: date
    until: date
    amount: Decimal


@dataclass(eq=False)
class Agreement:
    id: str
    company: Company
    account: Account
    offer: Offer
    accepted: date
    start: date
    # The agreed end, or None for usage pricing.
    end: date | None
    versions: list[Version]
    # Those from `stopped` on are never billed.
    instalments: list[Instalment] = field(default_factory=list)
    # Whether the instalments are a term of the agreement, as opposed to prepayments.
    has_schedule: bool = False
    stopped: date | None = None
    # The status after the agreement has stopped or ended.
    outcome: str = "EXPIRED"
    previous: "Agreement | None" = None
    reseller: Company | None = None
    opted_out: bool = False
    is_metered: bool = False
    # Whether the value is a commitment to spend, which is billed as usage.
    is_commitment: bool = False
    rolled_back: Version | None = None
    # Only the API has these terms. A renewal with an increase is paid in two halves.
    increase_percent: int = 0
    payment_term: timedelta | None = None

    @property
    def product(self) -> str:
        return self.offer.product

    @property
    def currency(self) -> str:
        return self.company.currency

    @property
    def until(self) -> date:
        return self.stopped or self.end or date.max

    @property
    def chain(self) -> str:
        return self.previous.chain if self.previous else self.id

    def mrr(self, day: date) -> Decimal:
        if not self.start <= day < self.until:
            return Decimal(0)
        return [version.mrr for version in self.versions if version.day <= day][-1]


@dataclass
class Usage:
    agreement: Agreement
    day: date
    # The units that AWS bills, and those that the seller metered.
    quantity: int
    metered: int

    @property
    def amount(self) -> Decimal:
        return self.quantity * UNIT_PRICE


@dataclass(eq=False)
class Invoice:
    id: str
    agreement: Agreement
    # "instalment", "usage" or "refund"
    kind: str
    day: date
    period: tuple[date, date]
    amount: Decimal
    collected: date | None
    paid_out: date | None = None

    @property
    def due(self) -> date:
        return self.day + PAYMENT_TERM

    @property
    def fee(self) -> Decimal:
        return -cents(self.amount * LISTING_FEE)

    @property
    def tax(self) -> Decimal:
        return cents(self.amount * self.agreement.company.tax_rate)

    @property
    def payable(self) -> Decimal:
        return self.amount + self.fee + self.tax


@dataclass
class Payout:
    id: str
    day: date
    currency: str
    invoices: list[Invoice]
    failed: bool

    @property
    def amount(self) -> Decimal:
        return sum((invoice.payable for invoice in self.invoices), Decimal(0))


class Business:
    def __init__(self, today: date) -> None:
        self.today = today
        self.founded = self.month(-36)
        self.companies: list[Company] = []
        self.agreements: list[Agreement] = []
        self.usage: list[Usage] = []
        self.invoices: list[Invoice] = []
        self.payouts: list[Payout] = []
        self.public_offer = Offer("offer-public", INSIGHTS, self.founded)
        # The seller's own offers. Those of its reseller are not visible to it.
        self.offers = [self.public_offer]
        self.reseller = self._company("Trellis Cloud Partners", "US", 5)
        self._direct_sales()
        self._shared_identities()
        self._resales()
        self._usage_sales()
        self._unaccepted_offers()
        for agreement in self.agreements:
            self._bill(agreement)
        self._pay_out()

    def month(self, offset: int, day: int = 1) -> date:
        return add_months(self.today.replace(day=day), offset)

    def reporting_day(self, month: date) -> date:
        return min(add_months(month, 1) - timedelta(1), self.today)

    def mrr(self, day: date) -> dict[tuple[str, str], Decimal]:
        """Returns MRR by company and currency."""
        totals: dict[tuple[str, str], Decimal] = defaultdict(Decimal)
        for agreement in self.agreements:
            if amount := agreement.mrr(day):
                totals[agreement.company.name, agreement.currency] += amount
        return dict(totals)

    def monthly_mrr(self) -> dict[tuple[date, str, str], Decimal]:
        """Returns MRR by month, company and currency."""
        return {
            (month, *key): amount
            for month in map(self.month, range(-36, 1))
            for key, amount in self.mrr(self.reporting_day(month)).items()
        }

    def _direct_sales(self) -> None:
        alder = self._company("Alder Robotics", "US", -10)
        first = self._sell(alder, GATEWAY, self.month(-35, 15), 12, 5000)
        self._renew(self._renew(first, 6000), 8000).increase_percent = 5

        birkenhof = self._company(
            "Birkenhof Söhne GmbH", "DE", 12, currency="EUR", tax_rate=Decimal("0.19")
        )
        self._sell(birkenhof, GATEWAY, self.month(-16), 36, 20_000, every=3)

        cedar = self._company("Cedar Health", "US", 0)
        amended = self._sell(cedar, ARCHIVE, self.month(-18), 12, 1000)
        amended.versions.append(Version(self.month(-12), Decimal(18_000), Decimal(2000)))
        amended.instalments.append(Instalment(self.month(-12), self.month(-6), Decimal(6000)))
        renewed = self._renew(amended, 2000)
        renewed.rolled_back = Version(self.month(-3), Decimal(33_000), Decimal(3000))
        period = (renewed.start, renewed.until)
        self._invoice(renewed, "refund", self.month(-4, 10), period, Decimal(-500))

        harbor = self._company("Harbor Freightways", "US", 20)
        cancelled = self._sell(harbor, GATEWAY, self.month(-17), 24, 7500, every=1)
        cancelled.stopped, cancelled.outcome = self.month(-1), "CANCELLED"

        kestrel = self._company("Kestrel Aviation", "AU", 35, defaults_from=self.month(-4))
        self._sell(kestrel, ARCHIVE, self.month(-22), 24, 3000, every=3)

        olive = self._company("Olive Insurance", "US", 3)
        self._sell(olive, GATEWAY, self.month(-1, 10), 24, 4500, every=6)
        self._sell(olive, ARCHIVE, self.month(2), 12, 1200, every=3).payment_term = timedelta(90)

    def _shared_identities(self) -> None:
        # The contract moves to an account that has only the tax number in common.
        dunmore = self._company("Dunmore Bank", "GB", 8, currency="GBP")
        self._sell(dunmore, GATEWAY, self.month(-22), 12, 4000)
        self._account(dunmore, "dunmore-group.example", dunmore.accounts[0].tax_number)
        self._sell(dunmore, GATEWAY, self.month(-10), 12, 4000).opted_out = True

        # These accounts have only the mail domain in common.
        elm = self._company("Elm Street Media", "US", -5)
        self._sell(elm, GATEWAY, self.month(-28), 36, 3500, every=12)
        self._account(elm, elm.accounts[0].domain, None)
        self._sell(elm, ARCHIVE, self.month(-13), 12, 1500)

        # A public mail provider does not make these one company.
        larch = self._company("Larch Studio", "US", -20, "gmail.com")
        self._renew(self._sell(larch, ARCHIVE, self.month(-19, 20), 12, 500), 300)
        maple = self._company("Maple Tutors", "CA", -20, "gmail.com")
        self._sell(maple, ARCHIVE, self.month(-33), 12, 400)
        self._sell(maple, ARCHIVE, self.month(-5), 12, 600)

    def _resales(self) -> None:
        fjord = self._company("Fjord Energy", "NO", self.reseller.delay)
        self._sell(fjord, GATEWAY, self.month(-14), 36, 2500, every=12, reseller=self.reseller)

        ginkgo = self._company("Ginkgo Games", "JP", self.reseller.delay)
        first = self._sell(ginkgo, ARCHIVE, self.month(-20), 12, 2000, reseller=self.reseller)
        first.stopped, first.outcome = self.month(-14), "REPLACED"
        # The upgrade bills only the difference.
        upgrade = self._sell(ginkgo, ARCHIVE, first.stopped, 6, 1000, reseller=self.reseller)
        upgrade.previous, upgrade.versions[0].mrr = first, Decimal(3000)

    def _usage_sales(self) -> None:
        iris = self._subscribe(self._company("Iris Analytics", "US", -15), self.month(-15))
        self._use(iris, lambda age: 700 - age)
        # AWS billed less than was metered on one day.
        next(use for use in self.usage if use.day == self.month(-2, 12)).metered += 400

        nettle = self._subscribe(self._company("Nettle Labs", "IE", 2), self.month(-14))
        nettle.stopped, nettle.outcome = self.month(-9), "CANCELLED"
        self._use(nettle, lambda _: 120)

        juniper = self._company("Juniper Retail", "CA", 10)
        falling = self._sell(juniper, INSIGHTS, self.month(-10), 12, 2800)
        self._use(falling, lambda age: min(300, 10 + age * age // 50))

        poplar = self._company("Poplar Telecom", "US", 0)
        committed = self._sell(poplar, INSIGHTS, self.month(-4), 12, 2000)
        committed.is_commitment, committed.instalments = True, []
        self._use(committed, lambda _: 240)

    def _unaccepted_offers(self) -> None:
        for name, value, age in (
            ("Quince Foods", 54_000, 6),
            ("Rowan Mining", 90_000, 41),
            ("Sorrel Travel", 30_000, 120),
        ):
            offer = self._offer(self._company(name, "US", 0), GATEWAY, self.today - timedelta(age))
            offer.value = Decimal(value)
            self.offers.append(offer)

    def _company(
        self, name: str, country: str, delay: int, domain: str = "", **more: Any
    ) -> Company:
        company = Company(name, country, delay, **more)
        self.companies.append(company)
        tax_number = None if domain else f"{country}{204_000_000 + 137 * len(self.companies)}"
        self._account(company, domain or f"{name.split()[0].lower()}.example", tax_number)
        return company

    def _account(self, company: Company, domain: str, tax_number: str | None) -> None:
        """Adds the account with which the company makes its further purchases."""
        number = f"04440000{len(self.companies):02}{len(company.accounts):02}"
        company.accounts.append(Account(number, company.name, domain, tax_number))

    def _offer(self, company: Company, product: str, released: date) -> Offer:
        name = f"offer-{company.name.split()[0].lower()}{released:%y%m%d}"
        expires = released + timedelta(45)
        return Offer(name, product, released, company, company.accounts[-1], expires=expires)

    def _agree(self, company: Company, offer: Offer, first: Version, end: date | None) -> Agreement:
        count = sum(other.company is company for other in self.agreements)
        name = f"agmt-{company.name.split()[0].lower()}{count + 1}"
        account, accepted = company.accounts[-1], offer.accepted or first.day
        agreement = Agreement(name, company, account, offer, accepted, first.day, end, [first])
        self.agreements.append(agreement)
        return agreement

    def _subscribe(self, company: Company, start: date) -> Agreement:
        return self._agree(company, self.public_offer, Version(start, Decimal(0), Decimal(0)), None)

    def _sell(
        self,
        company: Company,
        product: str,
        start: date,
        months: int,
        mrr: int,
        *,
        every: int | None = None,
        reseller: Company | None = None,
    ) -> Agreement:
        """Adds a contract that is prepaid, or has an instalment `every` so many months."""
        accepted = min(start, self.month(-1, 25))
        offer = self._offer(company, product, accepted - timedelta(2 + len(self.offers) * 5 % 23))
        offer.accepted, offer.value = accepted, Decimal(mrr * months)
        if not reseller:
            self.offers.append(offer)
        first = Version(start, offer.value, Decimal(mrr))
        agreement = self._agree(company, offer, first, add_months(start, months))
        agreement.reseller, agreement.has_schedule = reseller, every is not None
        step = every or months
        agreement.instalments = [
            Instalment(add_months(start, n), add_months(start, n + step), Decimal(mrr * step))
            for n in range(0, months, step)
        ]
        return agreement

    def _renew(self, previous: Agreement, mrr: int) -> Agreement:
        renewal = self._sell(previous.company, previous.product, previous.until, 12, mrr)
        previous.outcome, renewal.previous = "RENEWED", previous
        return renewal

    def _use(self, agreement: Agreement, units_by_age: Callable[[int], int]) -> None:
        agreement.is_metered = True
        for offset in range((min(agreement.until, self.today) - agreement.start).days):
            day = agreement.start + timedelta(offset)
            units = units_by_age((self.today - day).days)
            self.usage.append(Usage(agreement, day, units, units))

    def _bill(self, agreement: Agreement) -> None:
        for due in agreement.instalments:
            if due.day < agreement.until:
                self._invoice(agreement, "instalment", due.day, (due.day, due.until), due.amount)
        used: dict[date, Decimal] = defaultdict(Decimal)
        for use in self.usage:
            if use.agreement is agreement:
                used[use.day.replace(day=1)] += use.amount
        for month, amount in used.items():
            end = add_months(month, 1)
            self._invoice(agreement, "usage", end.replace(day=3), (month, end), amount)

    def _invoice(
        self, agreement: Agreement, kind: str, day: date, period: tuple[date, date], amount: Decimal
    ) -> None:
        if day > self.today:
            return
        paid = day + PAYMENT_TERM + timedelta(agreement.company.delay)
        collected = paid if paid <= self.today and day < agreement.company.defaults_from else None
        number = str(810_000_000 + len(self.invoices))
        self.invoices.append(Invoice(number, agreement, kind, day, period, amount, collected))

    def _pay_out(self) -> None:
        for offset in range(-35, 1 if self.today.day >= PAYDAY else 0):
            day = self.month(offset, PAYDAY)
            due = [i for i in self.invoices if i.collected and i.collected < day and not i.paid_out]
            for currency in RATES:
                invoices = [i for i in due if i.agreement.currency == currency]
                failed = (offset, currency) == (-3, "USD")
                payout = Payout(f"payout-{day}-{currency}", day, currency, invoices, failed)
                if payout.amount > 0:
                    self.payouts.append(payout)
                    for invoice in invoices:
                        invoice.paid_out = None if failed else day

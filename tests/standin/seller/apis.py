"""The business as the APIs return it: current versions only, and no resales."""

from collections.abc import Iterator
from datetime import date, datetime, timedelta

from marketplace import ARN, Marketplace, instant

from .business import PRODUCTS, SELLER_ACCOUNT, Agreement, Business, Offer
from .feeds import Row, license_arn, stamp


def midnight(day: date) -> datetime:
    return instant(stamp(day))


def last_instant(end: date) -> datetime:
    return midnight(end) - timedelta(milliseconds=1)


def fill(shop: Marketplace, business: Business) -> None:
    for product, title in PRODUCTS.items():
        shop.product(product, title, stamp(business.founded), f"code-{product}")
    for offer in business.offers:
        add_offer(shop, offer)
    for deal in business.agreements:
        if not deal.reseller:
            shop.agreements[deal.id] = agreement(deal, business.today)
            shop.terms[deal.id] = list(terms(deal))


def add_offer(shop: Marketplace, offer: Offer) -> None:
    released, buyers = stamp(offer.released), [offer.account.number] if offer.account else []
    term = "FixedUpfrontPricingTerm" if buyers else "UsageBasedPricingTerm"
    shop.offer(offer.id, offer.product, [term], released, buyers)
    entity = shop.entities[offer.id]
    entity["summary"]["OfferSummary"]["ReleaseDate"] = released
    entity["summary"]["Name"] = entity["summary"]["OfferSummary"]["Name"] = offer.name
    if offer.company and offer.expires:
        entity["summary"]["OfferSummary"]["AvailabilityEndDate"] = stamp(offer.expires)
        price = {"Price": str(offer.value), "CurrencyCode": offer.company.currency}
        entity["details"]["Terms"][0] |= price


def agreement(deal: Agreement, today: date) -> Row:
    is_over, current = deal.until <= today, deal.versions[-1]
    changes = [deal.accepted, *(version.day for version in deal.versions[1:])]
    record = {
        "agreementId": deal.id,
        "initialAgreementId": deal.chain,
        "agreementType": "PurchaseAgreement",
        "status": deal.outcome if is_over else "ACTIVE",
        "acceptor": {"accountId": deal.account.number},
        "proposer": {"accountId": SELLER_ACCOUNT},
        "acceptanceTime": midnight(deal.accepted),
        "startTime": midnight(deal.start),
        "lastUpdateTime": midnight(deal.until if is_over else changes[-1]),
        "estimatedCharges": {"currencyCode": deal.currency, "agreementValue": str(current.value)},
        "proposalSummary": {
            "offerId": deal.offer.id,
            "resources": [{"id": deal.product, "type": "SaaSProduct"}],
        },
        "entitlements": [{"licenseArn": license_arn(deal)}],
    }
    if deal.until < date.max:
        record["endTime"] = last_instant(deal.until)
    if deal.opted_out:
        record["endTimeBehavior"] = {"type": "EXPIRE", "reasonCode": "ACCEPTOR_RENEW_OPTED_OUT"}
    elif deal.end and not is_over:
        record["endTimeBehavior"] = {"type": "RENEW"}
    return record


def terms(deal: Agreement) -> Iterator[Row]:
    currency, value = {"currencyCode": deal.currency}, str(deal.versions[-1].value)
    if deal.end:
        yield {"validityTerm": {"agreementEndDate": last_instant(deal.end)}}
    if deal.is_commitment:
        yield {"commitmentTerm": currency | {"type": "CommitmentTerm", "totalAmount": value}}
    elif deal.has_schedule:
        schedule = [
            {"chargeDate": midnight(due.day), "chargeAmount": str(due.amount)}
            for due in deal.instalments
        ]
        yield {"paymentScheduleTerm": currency | {"schedule": schedule}}
    elif deal.end:
        yield {"fixedUpfrontPricingTerm": currency | {"price": value}}
    if deal.is_metered:
        yield {"usageBasedPricingTerm": currency}
    if deal.payment_term:
        yield {"netPaymentTerm": {"paymentDuePeriod": f"P{deal.payment_term.days}D"}}
    if deal.increase_percent:
        halves = [{"chargeDateOffset": f"P{n}M", "chargePercentage": "50.00"} for n in (0, 6)]
        yield {
            "renewalTerm": {
                "configuration": {"enableAutoRenew": True},
                "priceIncrease": {"fixedPercentage": {"value": f"{deal.increase_percent}.00"}},
                "termTemplates": [{"paymentScheduleTermTemplate": {"schedule": halves}}],
            }
        }


def opportunities(business: Business) -> Iterator[Row]:
    """Yields an opportunity for the first private offer to each company with its own domain."""
    firsts = {offer.company: offer for offer in reversed(business.offers)}
    open_stages = iter(["Committed", "Business Validation"])
    for number, (company, offer) in enumerate(firsts.items(), 1):
        if not (company and offer.account and offer.account.tax_number and offer.expires):
            continue
        closes = offer.accepted or offer.expires
        if closes > business.today:
            stage, changed = next(open_stages), offer.released
        else:
            stage, changed = "Launched" if offer.accepted else "Closed Lost", closes
        account = {
            "CompanyName": company.name,
            "AwsAccountId": offer.account.number,
            "WebsiteUrl": offer.account.domain,
            "Address": {"CountryCode": company.country},
        }
        spend = {"Amount": str(offer.value), "CurrencyCode": company.currency}
        yield {
            "Catalog": "AWS",
            "Id": f"O{2_000_000 + number}",
            "CreatedDate": stamp(offer.released - timedelta(40)),
            "LastModifiedDate": stamp(changed),
            "Customer": {"Account": account},
            "Project": {
                "Title": f"{PRODUCTS[offer.product]} for {company.name}",
                "ExpectedCustomerSpend": [spend | {"TargetCompany": "Self", "Frequency": "None"}],
            },
            "LifeCycle": {
                "Stage": stage,
                "ReviewStatus": "Approved",
                "TargetCloseDate": str(closes),
            },
            "RelatedEntityIdentifiers": {"AwsMarketplaceOffers": [f"{ARN}/Offer/{offer.id}"]},
        }

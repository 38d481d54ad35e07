"""AWS Marketplace as one seller's connector sees it: a catalog, agreements and entitlements.

The catalog speaks JSON, the others CBOR. Requests that botocore's models refuse are refused here.
Bodies have the shapes of recorded answers.
"""

import datetime
import json
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, urlsplit

import cbor2
from partner_central.shapes import Shapes

SERVICES = {
    "AWSMPCommerceService_v20200301": "marketplace-agreement",
    "AWSMPEntitlementService": "marketplace-entitlement",
}
ARN = "arn:aws:aws-marketplace:us-east-1:111111111111:AWSMarketplace"
PAGE = 3
KEY = "AKIDEXAMPLE"


def instant(text):
    return datetime.datetime.fromisoformat(text.replace("Z", "+00:00"))


class Marketplace(ThreadingHTTPServer):
    """`calls` has each request that was answered, as operation and id."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Handler)
        self.entities, self.agreements, self.entitlements = {}, {}, []
        self.calls, self.throttled = [], 0
        # How an accepted credential starts.
        self.credential = f"{KEY}/"
        # Accepted terms by agreement, and error codes by operation, ID or type.
        self.terms, self.refused = {}, {}
        # The reason that accompanies those errors.
        self.reason = None
        # Invoices and credit memos by agreement.
        self.invoices = {}
        self.shapes = {name: Shapes(name) for name in ["marketplace-catalog", *SERVICES.values()]}
        # Shapes builds its checks on first use, which is not thread-safe.
        self.checking = threading.Lock()
        self.address = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def product(self, key, title, modified, code="code-1", kind="SaaSProduct"):
        self.entities[key] = {
            "kind": kind,
            "modified": modified,
            "summary": {
                "Name": title,
                "Visibility": "Public",
                f"{kind}Summary": {"ProductTitle": title, "Visibility": "Public"},
            },
            "details": {
                "Description": {
                    "ProductTitle": title,
                    "ProductCode": code,
                    "Visibility": "Public",
                    "ProductState": "Active",
                    "Categories": ["Backup & Recovery"],
                    "LongDescription": None,
                }
            },
        }

    def offer(self, key, product, terms, modified, buyers=()):
        self.entities[key] = {
            "kind": "Offer",
            "modified": modified,
            "summary": {
                "Name": f"Offer of {product}",
                "Visibility": "Private" if buyers else "Public",
                "OfferSummary": {
                    "Name": f"Offer of {product}",
                    "ProductId": product,
                    "State": "Released",
                    "BuyerAccounts": list(buyers),
                    "Targeting": ["BuyerAccounts"] if buyers else ["None"],
                },
            },
            "details": {"ProductId": product, "Terms": [{"Type": term} for term in terms]},
        }

    def agreement(self, key, product, modified, status="ACTIVE", value="1200.50"):
        self.agreements[key] = {
            "agreementId": key,
            "acceptanceTime": instant("2026-01-01T00:00:00Z"),
            "startTime": instant("2026-01-02T00:00:00Z"),
            "lastUpdateTime": instant(modified),
            "agreementType": "PurchaseAgreement",
            "acceptor": {"accountId": "012345678901"},
            "proposer": {"accountId": "111111111111"},
            "proposalSummary": {
                "offerId": "offer-1",
                "resources": [{"id": product, "type": "SaaSProduct"}],
            },
            "status": status,
            "estimatedCharges": {"currencyCode": "USD", "agreementValue": value},
        }

    def invoice(self, agreement, key, issued, amount, kind="INVOICE", currency="USD"):
        at = instant(issued)
        self.invoices.setdefault(agreement, []).append(
            {
                "agreementId": agreement,
                "invoiceId": key,
                "invoiceType": kind,
                "issuedTime": at,
                "invoiceBillingPeriod": {"month": at.month, "year": at.year},
                "pricingCurrencyAmount": {"amount": amount, "currencyCode": currency},
                "invoicingEntity": {"legalName": "Amazon Web Services, Inc."},
            }
        )

    def entitle(self, account, dimension, value, code="code-1"):
        self.entitlements.append(
            {
                "ProductCode": code,
                "Dimension": dimension,
                "CustomerAWSAccountId": account,
                "Value": {"IntegerValue": value},
                "ExpirationDate": instant("2027-01-01T00:00:00Z"),
            }
        )

    def answer(self, operation, asked):
        """The body of an answer; a token is the place in the list."""
        at = int(asked.get("NextToken") or asked.get("nextToken") or 0)
        if operation == "ListEntities":
            matching = [
                {
                    "EntityId": key,
                    "EntityType": e["kind"],
                    "EntityArn": f"{ARN}/{e['kind']}/{key}",
                    "LastModifiedDate": e["modified"],
                    **e["summary"],
                }
                for key, e in list(self.entities.items())
                if e["kind"] == asked["EntityType"]
            ]
            matching.sort(key=lambda e: e["LastModifiedDate"], reverse=True)
            return page("EntitySummaryList", "NextToken", matching, at)
        if operation == "DescribeEntity":
            key = asked["EntityId"]
            entity = self.entities[key]
            return {
                "EntityType": f"{entity['kind']}@1.0",
                "EntityIdentifier": f"{key}@7",
                "LastModifiedDate": entity["modified"],
                "Details": json.dumps(entity["details"]),
                "DetailsDocument": entity["details"],
            }
        if operation == "SearchAgreements":
            filters = {f["name"]: f["values"] for f in asked["filters"]}
            (kind,) = filters.pop("AgreementType")
            assert filters == {"PartyType": ["Proposer"]}
            matching = sorted(
                self.agreements.values(), key=lambda a: a["lastUpdateTime"], reverse=True
            )
            matching = [a for a in matching if a.get("agreementType", "PurchaseAgreement") == kind]
            matching = [{k: v for k, v in a.items() if k != "estimatedCharges"} for a in matching]
            return page("agreementViewSummaries", "nextToken", matching, at)
        if operation == "GetAgreementTerms":
            return page("acceptedTerms", "nextToken", self.terms.get(asked["agreementId"], []), at)
        if operation == "ListAgreementInvoiceLineItems":
            after = asked.get("afterIssuedTime")
            matching = self.invoices.get(asked["agreementId"], [])
            matching = [i for i in matching if not after or i["issuedTime"] > after]
            return page("agreementInvoiceLineItemGroupSummaries", "nextToken", matching, at)
        if operation == "DescribeAgreement":
            return {
                k: v
                for k, v in self.agreements[asked["agreementId"]].items()
                if k != "lastUpdateTime"
            }
        matching = [e for e in self.entitlements if e["ProductCode"] == asked["ProductCode"]]
        return page("Entitlements", "NextToken", matching, at)


def page(member, token, found, at):
    rest = {token: str(at + PAGE)} if at + PAGE < len(found) else {}
    return {member: found[at : at + PAGE], **rest}


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        parts = urlsplit(self.path)
        assert parts.path == "/DescribeEntity", self.path
        asked = {key: values[0] for key, values in parse_qs(parts.query).items()}
        names = {"catalog": "Catalog", "entityId": "EntityId"}
        self.reply(
            "marketplace-catalog",
            "DescribeEntity",
            {names[k]: v for k, v in asked.items()},
            json.dumps,
        )

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("content-length") or 0))
        if self.path == "/ListEntities":
            return self.reply("marketplace-catalog", "ListEntities", json.loads(body), json.dumps)
        service, operation = re.fullmatch(r"/service/(\w+)/operation/(\w+)", self.path).groups()
        assert self.headers["smithy-protocol"] == "rpc-v2-cbor"
        asked = cbor2.loads(body) if body else {}
        return self.reply(
            SERVICES[service],
            operation,
            asked,
            lambda v: cbor2.dumps(v, datetime_as_timestamp=True),
        )

    def reply(self, service, operation, asked, write):
        shop = self.server
        # Shapes checks timestamps only as text, whereas CBOR has a type for them.
        checked = {k: v for k, v in asked.items() if not isinstance(v, datetime.datetime)}
        with shop.checking:
            faults = shop.shapes[service].faults_of_input(operation, checked)
        key = asked.get("EntityId") or asked.get("agreementId") or asked.get("EntityType")
        if operation == "SearchAgreements":
            key = next(f["values"][0] for f in asked["filters"] if f["name"] == "AgreementType")
        if f"Credential={shop.credential}" not in self.headers["authorization"]:
            status, payload = (
                403,
                {"__type": "UnrecognizedClientException", "message": "No such key"},
            )
        elif shop.throttled > 0:
            shop.throttled -= 1
            status, payload = 429, {"__type": "ThrottlingException", "message": "Rate exceeded"}
        elif code := shop.refused.get(key) or shop.refused.get(operation):
            status, payload = 400, {"__type": code, "message": "refused"}
            payload |= {"reason": shop.reason} if shop.reason else {}
        elif faults:
            status, payload = 400, {"__type": "ValidationException", "message": str(faults)}
        else:
            shop.calls.append((operation, key))
            status, payload = 200, shop.answer(operation, asked)
        content = write(payload)
        content = content.encode() if isinstance(content, str) else content
        self.send_response(status)
        kind = "application/json" if service == "marketplace-catalog" else "application/cbor"
        headers = {
            "content-type": kind,
            "content-length": str(len(content)),
            "x-amzn-requestid": f"request-{len(shop.calls)}",
        }
        if kind == "application/cbor":
            headers["smithy-protocol"] = "rpc-v2-cbor"
        if status != 200:
            headers["x-amzn-errortype"] = payload["__type"]
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, *_):
        pass


def shop():
    """A seller with two products, some offers, agreements and entitlements."""
    marketplace = Marketplace()
    marketplace.product("prod-1", "Backup for lakes", "2026-01-01T00:00:00Z")
    marketplace.product("prod-2", "Claims", "2026-01-02T00:00:00Z", "code-2", "AmiProduct")
    for number in range(3, 9):
        marketplace.product(
            f"prod-{number}", f"Tool {number}", f"2025-12-0{number}T00:00:00Z", f"code-{number}"
        )
    marketplace.offer(
        "offer-1", "prod-1", ["LegalTerm", "UsageBasedPricingTerm"], "2026-01-03T00:00:00Z"
    )
    marketplace.offer(
        "offer-2", "prod-1", ["FixedUpfrontPricingTerm"], "2026-01-04T00:00:00Z", ["012345678901"]
    )
    marketplace.agreement("agmt-1", "prod-1", "2026-02-01T00:00:00Z")
    marketplace.agreement("agmt-2", "prod-2", "2026-02-02T00:00:00Z", "EXPIRED", "0")
    marketplace.entitle("012345678901", "seats", 25)
    marketplace.entitle("012345678901", "regions", 3)
    return marketplace

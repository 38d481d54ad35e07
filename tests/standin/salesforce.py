"""Salesforce as a connector sees it: a login, descriptions, SOQL, jobs of the Bulk API.

The shapes are those of Salesforce's documentation; no recorded answers are public. SOQL is run by
SQLite, which reads it once its instants stand in quotes.
"""

import base64
import csv
import io
import json
import re
import sqlite3
from urllib.parse import parse_qsl

from answers import Refused, Server, instant

ORGANISATION = "00D000000000001AAA"
INSTANT = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z")
TYPES = {
    "Id": "id",
    "IsDeleted": "boolean",
    "IsClosed": "boolean",
    "IsWon": "boolean",
    "IsConverted": "boolean",
    "Amount": "currency",
    "AnnualRevenue": "currency",
    "NumberOfEmployees": "int",
    "SystemModstamp": "datetime",
    "CreatedDate": "datetime",
    "CloseDate": "date",
}
COMMON = ["Id", "IsDeleted", "CreatedDate", "SystemModstamp", "OwnerId"]
OBJECTS = {
    "Account": ["Name", "Industry", "AnnualRevenue", "NumberOfEmployees", "BillingCity"],
    "Contact": ["AccountId", "FirstName", "LastName", "Email", "Title"],
    "Campaign": ["Name", "Status"],
    "Lead": [
        "Company",
        "LastName",
        "Email",
        "Status",
        "IsConverted",
        "ConvertedOpportunityId",
        "LeadSource",
    ],
    "Opportunity": [
        "AccountId",
        "Name",
        "Amount",
        "StageName",
        "IsClosed",
        "IsWon",
        "CloseDate",
        "LeadSource",
        "CurrencyIsoCode",
    ],
}


def decode(part):
    return base64.urlsafe_b64decode(part + "=" * (-len(part) % 4))


class Salesforce(Server):
    """`page`: records of an answer. `throttled`: how many requests are refused first."""

    def __init__(self, page=2, key=None):
        self.page, self.key, self.tokens, self.jobs, self.logins = page, key, set(), {}, 0
        self.throttled, self.has_bulk = 0, True
        self.formulas: set[str] = set()
        self.refresh_token, self.rotates = "a refresh token", False
        self.store = sqlite3.connect(":memory:", check_same_thread=False)
        self.store.row_factory = sqlite3.Row
        for name, fields in OBJECTS.items():
            self.store.execute(f"CREATE TABLE {name} ({', '.join([*COMMON, *fields])})")
        super().__init__()

    def put(self, table, key, days=0, **fields):
        """A record as it is, changed so many days ago."""
        stamp = instant(days)
        row = {"Id": key, "IsDeleted": 0, "CreatedDate": "2026-01-01T00:00:00.000Z"}
        row |= {"SystemModstamp": stamp, "OwnerId": "005A", **fields}
        with self.lock:
            self.store.execute(f"DELETE FROM {table} WHERE Id = ?", [key])
            marks = ", ".join("?" * len(row))
            self.store.execute(
                f"INSERT INTO {table} ({', '.join(row)}) VALUES ({marks})", list(row.values())
            )

    def purge(self, table, key):
        with self.lock:
            self.store.execute(f"DELETE FROM {table} WHERE Id = ?", [key])

    def run(self, query, with_deleted):
        table = re.search(r" FROM (\w+)", query)[1]
        query = INSTANT.sub(lambda at: f"'{at[0]}'", query)
        if not with_deleted:
            where = "AND" if " WHERE " in query else "WHERE"
            query = re.sub(r"( ORDER BY |$)", rf" {where} IsDeleted = 0\1", query, count=1)
        return table, [dict(row) for row in self.store.execute(query)]

    def log_in(self, asked):
        kind = asked["grant_type"]
        if kind == "client_credentials" and asked["client_secret"] == "a secret":
            pass
        elif kind == "refresh_token" and asked["refresh_token"] == self.refresh_token:
            pass
        elif kind == "urn:ietf:params:oauth:grant-type:jwt-bearer":
            from cryptography.hazmat.primitives import hashes
            from cryptography.hazmat.primitives.asymmetric import padding

            head, claims, signature = asked["assertion"].split(".")
            signed = f"{head}.{claims}".encode()
            self.key.verify(decode(signature), signed, padding.PKCS1v15(), hashes.SHA256())
            assert json.loads(decode(claims))["aud"] == "https://login.salesforce.com"
        else:
            raise Refused(400, {"error": "invalid_grant", "error_description": "expired"})
        self.logins += 1
        token = f"token {self.logins}"
        self.tokens.add(token)
        identity = f"https://login.salesforce.com/id/{ORGANISATION}/005000000000001AAA"
        granted = {"access_token": token, "instance_url": self.address, "id": identity}
        if self.rotates:
            granted["refresh_token"] = self.refresh_token = f"rotated-token-{self.logins}"
        return granted

    def answer(self, path, asked, body, headers):
        if path == "/services/oauth2/token":
            return self.log_in(dict(parse_qsl(body)))
        if headers["authorization"].removeprefix("Bearer ") not in self.tokens:
            fault = {"errorCode": "INVALID_SESSION_ID", "message": "Session expired or invalid"}
            raise Refused(401, [fault])
        if self.throttled:
            self.throttled -= 1
            raise Refused(503, [{"errorCode": "SERVER_UNAVAILABLE", "message": "Too busy"}])
        call = re.fullmatch(r"/services/data/v62\.0/(.+)", path)[1]
        if describe := re.fullmatch(r"sobjects/(\w+)/describe", call):
            if describe[1] not in OBJECTS:
                raise Refused(404, [{"errorCode": "NOT_FOUND", "message": "no such object"}])
            names = [*COMMON, *OBJECTS[describe[1]]]
            fields = [{"name": name, "type": TYPES.get(name, "string")} for name in names]
            for field in fields:
                field["calculated"] = field["name"] in self.formulas
            fields.append({"name": "BillingAddress", "type": "address"})
            return {"name": describe[1], "fields": fields}
        if call in ("query", "queryAll"):
            return self.query(asked["q"], call == "queryAll")
        return self.job(call, asked, body)

    def query(self, query, with_deleted):
        table, rows = self.run(query, with_deleted)
        records = []
        for row in rows[: self.page]:
            record = {"attributes": {"type": table}}
            for name, value in row.items():
                kind = TYPES.get(name)
                if kind == "boolean":
                    value = bool(value)
                elif kind == "datetime" and value:
                    value = value.replace("Z", "+0000")
                record[name] = value
            records.append(record)
        done = len(rows) <= self.page
        return {"totalSize": len(rows), "done": done, "records": records}

    def job(self, call, asked, body):
        if not self.has_bulk:
            message = "Entity is not supported by the Bulk API."
            raise Refused(400, [{"errorCode": "INVALIDENTITY", "message": message}])
        if call == "jobs/query":
            request = json.loads(body)
            key = f"750{len(self.jobs):015}"
            _, rows = self.run(request["query"], request["operation"] == "queryAll")
            self.jobs[key] = {"rows": rows, "looks": 0}
            return {"id": key, "state": "UploadComplete"}
        key, _, results = call.removeprefix("jobs/query/").partition("/")
        if key not in self.jobs:
            raise Refused(404, [{"errorCode": "NOT_FOUND", "message": "no such job"}])
        job = self.jobs[key]
        if not results:
            job["looks"] += 1
            return {"id": key, "state": "JobComplete" if job["looks"] > 1 else "InProgress"}
        begin = int(asked.get("locator", 0))
        end = begin + min(self.page, int(asked["maxRecords"]))
        text = io.StringIO()
        write = csv.writer(text, quoting=csv.QUOTE_ALL, lineterminator="\n")
        if job["rows"]:
            write.writerow(job["rows"][0])
        for row in job["rows"][begin:end]:
            booleans = (name for name in row if TYPES.get(name) == "boolean")
            spelled = {name: str(bool(row[name])).lower() for name in booleans}
            write.writerow(["" if value is None else value for value in (row | spelled).values()])
        following = str(end) if end < len(job["rows"]) else "null"
        return text.getvalue(), {"sforce-locator": following, "content-type": "text/csv"}

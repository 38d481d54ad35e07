"""HubSpot as a connector with a service key sees it: properties, records, pipelines, owners.

The shapes and limits are those of HubSpot's documentation; no recorded answers are public.
"""

import datetime
import json
import operator
import re

from answers import Refused, Server, instant

TOKEN = "pat-eu1-a-token"
OPERATORS = {"GTE": operator.ge, "GT": operator.gt, "LTE": operator.le, "EQ": operator.eq}


def refuse(status, message, **more):
    raise Refused(status, {"status": "error", "message": message, **more})


def is_archived(asked: dict[str, str]) -> bool:
    return asked.get("archived") == "true"


def milliseconds(text):
    at = datetime.datetime.fromisoformat(text.replace("Z", "+00:00"))
    return int(at.timestamp() * 1000)


class HubSpot(Server):
    """`throttled`: how many requests are refused first."""

    def __init__(self, page=2, version="v3"):
        self.version = version
        self.page, self.throttled = page, 0
        # The statuses of the next requests whose path contains the key.
        self.refusals = {}
        self.objects = {"companies": {}, "contacts": {}, "deals": {}, "meetings": {}, "tickets": {}}
        self.currency, self.pipelines, self.owners = "USD", {}, {}
        # The properties that exist before any record has them.
        self.declared: set[str] = set()
        # The APIs for which the token has no scope, and those that a gateway does not forward.
        self.forbidden, self.dropped = set(), set()
        super().__init__()

    def put(self, kind, key, days=0, to=None, stamp=None, **properties):
        """A record as it is, changed so many days ago or at `stamp`."""
        stamp = stamp or instant(days)
        name = "lastmodifieddate" if kind == "contacts" else "hs_lastmodifieddate"
        with self.lock:
            self.objects[kind][key] = {
                "properties": {**properties, name: stamp, "hs_object_id": key},
                "to": to or {},
                "updatedAt": stamp,
                "createdAt": "2026-01-01T00:00:00.000Z",
                "archived": False,
            }

    def pipeline(self, kind: str, key: str, label: str, stages: dict[str, str]) -> None:
        """Defines a pipeline. `stages` has the label of each stage's ID."""
        listed = [
            {"id": stage, "label": name, "displayOrder": order, "metadata": {}, "archived": False}
            for order, (stage, name) in enumerate(stages.items())
        ]
        pipeline = {"id": key, "label": label, "displayOrder": 0, "archived": False}
        self.pipelines.setdefault(kind, {})[key] = pipeline | {"stages": listed}

    def owner(self, key: str, archived: bool = False, **names: str) -> None:
        self.owners[key] = {"id": key, "type": "PERSON", "archived": archived, **names}

    def archive(self, kind, key):
        with self.lock:
            self.objects[kind][key] |= {"archived": True, "archivedAt": instant()}

    def shown(self, kind, key, properties):
        record = self.objects[kind][key]
        chosen = {name: record["properties"].get(name) for name in properties}
        metadata = {
            name: value for name, value in record.items() if name not in ("to", "properties")
        }
        return {"id": key, "properties": chosen, **metadata}

    def answer(self, path, asked, body, headers):
        if headers["authorization"] != f"Bearer {TOKEN}":
            refuse(401, "Authentication credentials not found.")
        if self.throttled:
            self.throttled -= 1
            refuse(429, "You have reached your secondly limit.", policyName="SECONDLY")
        for part, statuses in self.refusals.items():
            if part in path and statuses:
                raise Refused(statuses.pop(0), {"message": "refused"}, {"retry-after": "1"})
        if path == f"/account-info/{self.version}/details":
            return {
                "portalId": 62515,
                "timeZone": "Europe/Berlin",
                "companyCurrency": self.currency,
            }
        request = json.loads(body) if body else {}
        month = "2026-03" if self.version == "v3" else self.version
        if match := re.fullmatch(rf"/crm/associations/{month}/(\w+)/(\w+)/batch/read", path):
            return self.associations(*match.groups(), request)
        names = "(objects|properties|pipelines|owners)"
        apis = f"v3/{names}" if self.version == "v3" else f"{names}/{month}"
        api, kind = re.fullmatch(rf"/crm/{apis}(?:/(\w+)(?:/.+)?)?", path).groups()
        if api in self.dropped:
            raise ConnectionAbortedError(path)
        if api in self.forbidden:
            refuse(403, "The token lacks a required scope.", category="MISSING_SCOPES")
        if api == "owners":
            keys = [k for k, o in self.owners.items() if o["archived"] == is_archived(asked)]
            return self.paged(keys, asked, self.owners.get)
        if kind not in self.objects:
            refuse(400, f"Unable to infer object type from: {kind}")
        if api == "pipelines":
            return {"results": [*self.pipelines.get(kind, {}).values()]}
        if api == "properties":
            names = {name for r in self.objects[kind].values() for name in r["properties"]}
            names |= self.declared
            return {"results": [{"name": name, "type": "string"} for name in sorted(names)]}
        if path.endswith("/search"):
            return self.search(kind, request)
        if path.endswith("/batch/read"):
            assert len(request["inputs"]) <= 100
            keys = [entry["id"] for entry in request["inputs"]]
            live = [
                k for k in keys if k in self.objects[kind] and not self.objects[kind][k]["archived"]
            ]
            return {"results": [self.shown(kind, key, request["properties"]) for key in live]}
        return self.list(kind, asked)

    def list(self, kind, asked):
        archived = is_archived(asked)
        if archived and kind == "meetings":
            refuse(400, "Paging through deleted objects is not yet supported")
        keys = [k for k, r in self.objects[kind].items() if r["archived"] == archived]
        return self.paged(keys, asked, lambda key: self.shown(kind, key, []))

    def paged(self, keys, asked, show):
        keys = sorted(key for key in keys if key > asked.get("after", ""))
        answer = {"results": [show(key) for key in keys[: self.page]]}
        if len(keys) > self.page:
            answer["paging"] = {"next": {"after": keys[self.page - 1]}}
        return answer

    def search(self, kind, told):
        assert told["limit"] <= 200 and len(told["sorts"]) == 1
        [group] = told["filterGroups"]

        def value(key, name):
            text = self.objects[kind][key]["properties"][name]
            return int(text) if name == "hs_object_id" else milliseconds(text)

        def fits(key):
            filters = group["filters"]
            return not self.objects[kind][key]["archived"] and all(
                OPERATORS[f["operator"]](value(key, f["propertyName"]), int(f["value"]))
                for f in filters
            )

        order = told["sorts"][0]["propertyName"]
        keys = sorted(filter(fits, self.objects[kind]), key=lambda key: value(key, order))
        records = [self.shown(kind, key, told["properties"]) for key in keys[: told["limit"]]]
        return {"total": len(keys), "results": records}

    def associations(self, kind, other, told):
        results = []
        for entry in told["inputs"]:
            to = self.objects[kind][entry["id"]]["to"].get(other, [])
            if to:
                # The last one is the primary.
                labels = [None] * (len(to) - 1) + ["Primary"]
                others = [
                    {"toObjectId": int(key), "associationTypes": [{"typeId": 5, "label": label}]}
                    for key, label in zip(to, labels, strict=True)
                ]
                results.append({"from": {"id": entry["id"]}, "to": others})
        return {"status": "COMPLETE", "results": results}

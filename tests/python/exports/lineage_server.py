"""A server that receives OpenLineage events, and their validation against the specification."""

import importlib
import json
import pkgutil
import threading
import typing
from datetime import datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from types import UnionType
from typing import Any

import attrs
from jsonschema import Draft202012Validator, FormatChecker
from lake import wait_until
from openlineage.client import generated
from referencing import Registry, Resource

Event = dict[str, Any]

FILES = (Path(__file__).parent / "schemas").rglob("*.json")
SCHEMAS = {path.name: json.loads(path.read_text()) for path in FILES}
REGISTRY = Registry().with_resources(
    (s["$id"], Resource.from_contents(s)) for s in SCHEMAS.values()
)
CLASSES = {
    value._get_schema(): value
    for module in pkgutil.iter_modules(generated.__path__, f"{generated.__name__}.")
    for name, value in vars(importlib.import_module(module.name)).items()
    if name.endswith("Facet") and isinstance(value, type)
}


def check_schema(value: Event, url: str) -> None:
    file, pointer = url.split("#")
    if schema := SCHEMAS.get(file.rsplit("/", 1)[1]):
        root = {"$ref": f"{schema['$id']}#{pointer}"}
        Draft202012Validator(root, registry=REGISTRY, format_checker=FormatChecker()).validate(
            value
        )


def typed(value: Any, kind: Any) -> Any:
    """Converts JSON to a generated class. Fails on unknown, missing and mistyped properties."""
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if origin is UnionType:
        return typed(value, arguments[0])
    if origin is list:
        return [typed(item, arguments[0]) for item in value]
    if origin is dict:
        return {key: typed(item, arguments[1]) for key, item in value.items()}
    if attrs.has(kind):
        hints = typing.get_type_hints(kind)
        return kind(**{k: typed(v, hints[k]) for k, v in value.items() if not k.startswith("_")})
    assert getattr(kind(value), "value", kind(value)) == value
    return value


def validate(event: Event) -> None:
    assert event["schemaURL"] == SCHEMAS["OpenLineage.json"]["$id"] + "#/$defs/RunEvent"
    assert datetime.fromisoformat(event["eventTime"]).tzinfo
    check_schema(event, event["schemaURL"])
    for owner in [event["run"], event["job"], *event["inputs"], *event["outputs"]]:
        for group in ("facets", "inputFacets", "outputFacets"):
            for facet in owner.get(group, {}).values():
                check_schema(facet, facet["_schemaURL"])
                typed(facet, CLASSES[facet["_schemaURL"]])


class LineageServer(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}/api/v1/lineage"
        self.status = 201
        self.events: list[Event] = []
        self.authorization: str | None = None
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def of(self, job: str, until: str = "COMPLETE", run: str | None = None) -> list[Event]:
        """Waits for an event of a job, and returns the validated events of its run."""

        def ended() -> list[str]:
            matching = [
                e for e in self.events if (e["job"]["name"], e["eventType"]) == (job, until)
            ]
            return [e["run"]["runId"] for e in matching if run in (None, e["run"]["runId"])]

        first = wait_until(f"{job} reports {until}", ended, 90)[0]
        events = [event for event in self.events if event["run"]["runId"] == first]
        for event in events:
            validate(event)
        return events


class Handler(BaseHTTPRequestHandler):
    server: LineageServer

    def do_POST(self) -> None:
        event = json.loads(self.rfile.read(int(self.headers["content-length"])))
        status = self.server.status if self.headers["content-type"] == "application/json" else 415
        self.server.authorization = self.headers["authorization"]
        if status == 201:
            self.server.events.append(event)
        self.send_response(status)
        self.end_headers()

    def log_message(self, *_: object) -> None:
        pass

"""An erasure clears the stored errors that quote the person, and the failures remain."""

import json
from typing import Any

from club import Club, member
from lake import Node, wait_until


def test_a_broken_connector_loses_the_reason_that_quotes_the_person(shared_node: Node) -> None:
    club = Club(shared_node)
    node = club.node
    club.pin({})
    club.connect("members", "files", url=str(club.source), poll_ms=100)
    club.read([member(1), member(7, email=club.email)])
    node.cli("run", "start", "members", "--mode", "streaming")
    # A Delta table is a permanent error, which names its folder.
    (club.source / club.email / "_delta_log").mkdir(parents=True)
    (club.source / club.email / "part.ndjson").write_text("{}\n")

    def connector() -> dict[str, Any]:
        return node.json("connector", "show", "members")

    wait_until("the connector is broken", lambda: connector()["status"] == "broken", 60)
    assert club.email in json.dumps(connector()["broken"])
    assert "catalog" not in [exception["kind"] for exception in club.erase()["exceptions"]]
    assert connector()["status"] == "broken"
    assert club.email not in json.dumps(connector())

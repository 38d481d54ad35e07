"""An erasure clears the stored errors that quote the person, and the failures remain."""

import json

from club import Club, member
from lake import Node, wait_until


def test_a_broken_connector_loses_the_reason_that_quotes_the_person(shared_node: Node) -> None:
    club = Club(shared_node)
    node = club.node
    club.pin({})
    club.connect("members", "files", url=str(club.source))
    club.read([member(1), member(7, email=club.email)])
    # A Delta table is a permanent error, which names its folder.
    (club.source / club.email / "_delta_log").mkdir(parents=True)
    (club.source / club.email / "part.ndjson").write_text("{}\n")
    node.cli("run", "start", "members", "--mode", "streaming", check=False)

    def connector() -> str:
        return json.dumps(node.json("connector", "show", "members"))

    wait_until("the connector is broken", lambda: "broken" in connector(), 60)
    assert club.email in connector()
    assert "catalog" not in [exception["kind"] for exception in club.erase()["exceptions"]]
    assert "broken" in connector()
    assert club.email not in connector()

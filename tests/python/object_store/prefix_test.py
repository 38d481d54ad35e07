"""A policy may limit a node to the prefix of its lake."""

from pathlib import Path
from urllib.parse import parse_qs, urlsplit

from lake import Node
from stores import Seaweed

from .meter import Meter


def test_a_node_starts_without_access_to_the_whole_bucket(
    store: Seaweed, meter: Meter, tmp_path: Path
) -> None:
    settings = [*store.settings(meter.server_port), "storage.url=s3://lake/own"]
    with meter.recording() as calls, Node(tmp_path, settings):
        pass
    # HeadBucket and a listing have no key, and need s3:ListBucket on their prefix.
    requests = [(call, urlsplit(call.target)) for call in calls]
    prefixes = [
        parse_qs(url.query).get("prefix", [""])[0]
        for call, url in requests
        if url.path.strip("/") == "lake" and (call.method == "HEAD" or call.is_listing)
    ]
    assert prefixes and all(prefix.startswith("own/") for prefix in prefixes)

"""Records of 1.1 that the current version cannot create keep their meaning."""

import re
import sys
from collections.abc import Iterator

import pytest
from console_logins import with_password
from console_site import Client, Site
from lake import ROOT, Node, wait_until
from push_test import post

sys.path.insert(0, str(ROOT / "tests"))

from compat.record import opened
from compat.remnants import ARCHIVE, NAMESAKES, PUSH_KEY


@pytest.fixture(scope="module")
def lake(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Node, str]]:
    node, manifest = opened(ARCHIVE, tmp_path_factory.mktemp("remnants"), "stopped")
    with node:
        yield node, manifest["token"]


def test_two_users_of_one_address_are_reported(lake: tuple[Node, str]) -> None:
    node, _ = lake
    site = Site(node)
    assert "separate users" in node.cli("user", "list", "--output=table").stderr
    assert site.http(site.admin).get("/users").text.count("Duplicate address") == 2
    assert "exact spelling" in node.cli("user", "show", "AL@pair.example", check=False).stderr
    assert all(email in with_password(Client(site.url), email).text for email in NAMESAKES)
    node.cli("user", "update", NAMESAKES[0], "--email=other@pair.example")
    assert "separate users" not in node.cli("user", "list", "--output=table").stderr


def test_a_push_key_without_a_digest_marks_a_retry(lake: tuple[Node, str]) -> None:
    node, token = lake
    answer = post(node, '{"id": 1}', Authorization=f"Bearer {token}", Idempotency_Key=PUSH_KEY)
    assert answer == (200, {"stored": True, "repeated": True})


def test_samples_in_a_real_table_are_reported_and_removed(lake: tuple[Node, str]) -> None:
    node, token = lake

    def advice() -> list[str]:
        alerts = node.json("quality", "alerts", token=token)
        return re.findall(r"`lakewright (connector delete [^`]+)`", str(alerts))

    wait_until("the samples are reported", advice)
    assert node.sql("SELECT sum(amount) FROM spend", token) == [(9100,)]
    [command] = advice()
    node.cli(*command.split(), "--yes", token=token)
    assert node.sql("SELECT sum(amount) FROM spend", token) == [(100,)]

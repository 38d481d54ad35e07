"""Reads a node's health in every way that it is reported."""

import urllib.error
import urllib.request

import grpc
from lake import Node, wait_until

SERVING = b"\x08\x01"


def get(node: Node, listener: str, path: str, token: str | None = None) -> tuple[int, str]:
    headers = {"Authorization": f"Bearer {token}"} if token else {}
    request = urllib.request.Request(f"http://{node.addresses()[listener]}{path}", None, headers)
    try:
        response = urllib.request.urlopen(request, timeout=60)
    except urllib.error.HTTPError as error:
        response = error
    with response:
        return response.status, response.read().decode().strip()


def expect_state(node: Node, state: str) -> None:
    """Waits for a state, and checks that all interfaces agree."""
    is_ready = state == "ready"
    expected = (200 if is_ready else 503, state)
    wait_until(state, lambda: get(node, "metrics", "/readyz") == expected, 90)
    assert get(node, "admin", "/readyz") == expected
    assert get(node, "metrics", "/livez")[0] == 200
    assert node.json("status")["ready"] is is_ready
    with grpc.insecure_channel(node.addresses()["admin"]) as channel:
        check = channel.unary_unary("/grpc.health.v1.Health/Check")
        wait_until("gRPC health follows", lambda: (check(b"") == SERVING) is is_ready)


def alerts(node: Node, subject: str, token: str | None = None) -> list[str]:
    """Returns the kinds of the alerts about a subject, oldest first."""
    listed = node.json("quality", "alerts", token=token)
    return [alert["kind"] for alert in reversed(listed) if alert["subject"] == subject]

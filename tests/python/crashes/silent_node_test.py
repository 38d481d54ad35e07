"""A command whose node stops answering may still take effect."""

import signal

from lake import Node, wait_until


def test_the_cli_does_not_claim_that_nothing_was_changed(node: Node) -> None:
    node.process.send_signal(signal.SIGSTOP)
    try:
        failure = node.cli("tenant", "create", "late", check=False, as_json=False)
    finally:
        node.process.send_signal(signal.SIGCONT)
    assert "the outcome is unknown" in failure.stderr
    wait_until("the node answers", lambda: not node.cli("status", check=False).returncode)

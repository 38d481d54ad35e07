"""A node that is told to stop ends its work, and does not sit out the time that it has for that."""

from lake import generate


def test_all_work_ends_before_the_time_for_a_stop_is_over(node):
    node.setup()
    generate(node.source / "opportunities.ndjson", 100)
    assert node.settled(node.run())["status"] == "succeeded"
    node.stop()
    assert node.process.returncode == 0
    assert "stopped ended=true" in node.tail()

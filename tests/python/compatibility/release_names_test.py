"""A release's name selects the same behaviour as its commit, wherever a release can be given."""

from pathlib import Path

import pytest
from lake import Node

# What a user gives, and the commit and name that the tenant then has.
RELEASES = {
    ("0.1", "c4870f5"): ("c4870f5", "0.1"),
    ("0.2", "46285a4", "0.3", "d1d3a82"): ("d1d3a82", "0.3"),
    ("0.4", "70f37cf", "1.0", "781c629", "1.1"): ("70f37cf", "0.4"),
}


def tenant(node: Node, *arguments: str) -> tuple[str, str]:
    shown = node.json("tenant", *arguments, token=(node.data / "admin.token").read_text().strip())
    return shown["compatibility"], shown["compatibility_name"]


def test_the_option_takes_a_name_or_a_commit(own_tenant: Node) -> None:
    for spellings, expected in RELEASES.items():
        for given in spellings:
            change = "update", own_tenant.slug, "--compatibility", given
            assert tenant(own_tenant, *change) == expected, given
    assert tenant(own_tenant, "create", "named", "--compatibility", "0.3") == ("d1d3a82", "0.3")


@pytest.mark.parametrize(
    ("value", "is_valid"),
    [("0.3", True), ("1.0", True), ('"0.3"', True), ('"d1d3a82"', True), ("0.5", False)],
)
def test_a_file_takes_a_name_with_or_without_quotes(
    shared_node: Node, tmp_path: Path, value: str, is_valid: bool
) -> None:
    (file := tmp_path / "cluster.toml").write_text(f"[node]\ndefault_compatibility = {value}\n")
    checked = shared_node.cli("check-config", "--config", str(file), check=False)
    assert (checked.returncode == 0) == is_valid
    assert ("use 0.1, 0.2, 0.3, 0.4, 1.0 or 1.1" in checked.stdout) != is_valid


def test_the_environment_takes_a_name(tmp_path: Path) -> None:
    node = Node(tmp_path)
    node.env = {"LAKEWRIGHT__NODE__DEFAULT_COMPATIBILITY": "0.3"}
    node.start()
    try:
        assert tenant(node, "create", "scripted") == ("d1d3a82", "0.3")
    finally:
        node.kill()

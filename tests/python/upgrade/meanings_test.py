"""What 1.1 stored under each of its settings keeps its results, or fails with a remedy."""

import json
import shutil
import subprocess
from collections.abc import Iterator
from decimal import Decimal, InvalidOperation

import pytest
import yaml
from compat_test import COMPAT
from lake import Node, wait_until

# isort: split
# The import of compat_test puts this package on the path.
from compat import definitions, deliveries
from compat.meanings import Answer, Tokens, answers, opened

RECORDED: dict[str, dict[str, Answer]] = yaml.safe_load((COMPAT / "1.1/meanings.yaml").read_text())
Lake = tuple[Node, Tokens]

# The relations that fail until their owner replaces them, by tenant.
REFUSED = {
    "default": {"mean_quota"},
    "postgres": {"mean_quota"},
    "third": {"mean_quota", "v_list_text"},
    "first": {"mean_quota", "v_list_text"},
}
# 1.1 gave a wrong result for these. A rebuild corrects the latest day of the stored ones.
SMALL_QUOTIENTS = {"v_small_quotient", "m_small_quotient", "p_small_quotient"}
CORRECTED = {
    "default": SMALL_QUOTIENTS,
    "postgres": {"p_small_quotient"},
    "third": SMALL_QUOTIENTS,
    "first": SMALL_QUOTIENTS,
}


def restore(node: Node) -> None:
    for name in ("catalog", "raft"):
        shutil.rmtree(node.data / name)
    command = [node.binary, "backup", "restore", "--yes", *node.configured()]
    subprocess.run(command, env=node.env, check=True, capture_output=True)


@pytest.fixture(scope="module", params=["stopped", "killed", "restored"])
def lake(
    request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Lake]:
    end = "killed" if request.param == "killed" else "stopped"
    node, tokens = opened(tmp_path_factory.mktemp("meanings"), end)
    if request.param == "restored":
        restore(node)
    with node:
        yield node, tokens


def value(stored: object) -> object:
    """A number may gain or lose trailing zeros."""
    if isinstance(stored, bool) or not isinstance(stored, str | int | float):
        return stored
    try:
        number = Decimal(str(stored))
    except InvalidOperation:
        return stored
    is_code = str(stored).startswith("00")
    return stored if is_code else str(number.normalize())


def rows(answer: Answer) -> object:
    if isinstance(answer, dict):
        return answer
    parsed = [json.loads(row) for row in answer]
    return sorted(str({name: value(cell) for name, cell in row.items()}) for row in parsed)


def subject(query: str) -> str:
    """Returns the metric or relation that a recorded query reads."""
    if "MEASURE(" in query:
        return query.partition("(")[2].partition(")")[0]
    return query.split()[-1].removesuffix("__days")


def differences(node: Node, slug: str, tokens: Tokens) -> dict[str, Answer]:
    current = answers(node, slug, tokens)
    return {
        subject(query): current[query]
        for query, recorded in RECORDED[slug].items()
        if rows(current[query]) != rows(recorded)
    }


@pytest.mark.parametrize("slug", definitions.SETTINGS)
def test_definitions_keep_their_results(lake: Lake, slug: str) -> None:
    node, tokens = lake
    engineer = tokens[slug]["engineer"]
    # Stored rows would agree whatever their definition means.
    marts = [mart["name"] for mart in node.json("mart", "list", token=engineer)]
    builds = {
        name: node.cli("mart", "rebuild", name, token=engineer, check=False) for name in marts
    }
    changed = differences(node, slug, tokens)

    errors = {name: answer["error"] for name, answer in changed.items() if isinstance(answer, dict)}
    errors |= {name: build.stderr for name, build in builds.items() if build.returncode}
    assert set(errors) == REFUSED[slug], errors
    assert set(changed) - set(errors) == CORRECTED[slug], changed


@pytest.mark.parametrize("slug", definitions.SETTINGS)
def test_no_policy_admits_more_rows(lake: Lake, slug: str) -> None:
    node, tokens = lake
    for query, admitted in answers(node, slug, tokens).items():
        if "guarded_" in query and isinstance(admitted, list):
            assert set(admitted) <= set(RECORDED[slug][query]), query


@pytest.mark.parametrize("slug", deliveries.SETTINGS)
def test_tables_keep_their_rows_when_their_folders_are_read_again(lake: Lake, slug: str) -> None:
    node, tokens = lake
    node.token = tokens[slug]["engineer"]
    assert differences(node, slug, tokens) == {}
    for name in deliveries.FOLDERS:
        config = node.json("connector", "show", name)["config_json"]
        moved = config | {"url": str(node.source / slug / name)}
        node.cli("connector", "update", name, "--config", json.dumps(moved))
        assert node.settled(node.run(slug, name), slug)["status"] == "succeeded"
    assert differences(node, slug, tokens) == {}


def test_a_held_file_can_be_applied(lake: Lake) -> None:
    node, tokens = lake
    node.token = tokens["files"]["engineer"]
    # The node may still be replacing the built-in packs of every tenant.
    node.cli("resolve", "held", "append", "--yes", timeout=300)
    wait_until("its rows arrive", lambda: node.sql("SELECT sum(n) FROM held") == [(198,)])


def test_a_closed_month_keeps_its_figure(lake: Lake) -> None:
    node, tokens = lake
    closed = node.cli("metric", "closed", "2026-01", token=tokens["files"]["engineer"])
    assert '"100.00"' in closed.stdout

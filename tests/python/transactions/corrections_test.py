"""A record that is corrected in the console counts once, whatever happens to its table."""

from dataclasses import dataclass

import pytest
from loading.loader import Loader

from .server import Server

ROWS = "who,n / a,1 / a,1 / b,2"
GOOD = ["1", "1", "2"]


@dataclass
class Tips:
    """A table without a key, whose file has the rejected value TBD."""

    node: Server
    loader: Loader
    name: str

    def load(self, lines: str, *flags: str) -> str:
        return self.loader.load("tips.csv", lines, "--name", self.name, *flags)["run"]

    def letters(self) -> list[str]:
        listed = self.node.json("deadletter", "list", "--open", "--entity", self.name)
        return sorted((letter["address"] for letter in listed), key=lambda a: int(a.split("/")[1]))

    def correct(self, value: str = "75", letter: int = -1) -> str:
        return self.node.correct(self.name, self.letters()[letter], ["c", value])

    def last(self) -> str:
        return self.node.json("undo", self.name, "--list")[0]["id"]

    def undo(self, *flags: str) -> None:
        self.node.cli("undo", self.name, "--yes", *flags)

    def refusal(self, run: str, *flags: str) -> str:
        return self.node.error("undo", self.name, "--yes", "--run", run, *flags)

    def widen(self) -> None:
        self.node.cli("table", "retype-column", self.name, "n", "text", "--yes")

    def values(self) -> list[str]:
        self.node.cli("table", "verify", self.name, "--from-bronze")
        return self.loader.values(self.name, "n::text")


@pytest.fixture
def tips(node: Server, loader: Loader, request: pytest.FixtureRequest) -> Tips:
    table = Tips(node, loader, request.node.name[:30].rstrip("_"))
    table.load(ROWS)
    table.load(f"{ROWS} / c,TBD", "--reject-invalid")
    return table


def test_widening_does_not_admit_the_original(tips: Tips) -> None:
    load = tips.last()
    assert "every record was rejected" in tips.correct("later")
    assert len(tips.letters()) == 1
    tips.correct()
    correction = tips.last()
    tips.widen()
    assert (tips.values(), tips.letters()) == ([*GOOD, "75"], [])
    assert "has corrected a record" in tips.refusal(load)
    tips.undo("--run", correction)
    assert tips.values() == [*GOOD, "TBD"]
    tips.undo("--redo")
    assert tips.values() == [*GOOD, "75"]
    tips.load("who,n / d,4 / d,4", "--replace")
    assert tips.values() == ["4", "4"]
    tips.undo()
    assert tips.values() == [*GOOD, "75"]


def test_the_next_version_replaces_a_correction(tips: Tips) -> None:
    tips.correct()
    correction = tips.last()
    fixed = "who,n / c,76 / a,1 / a,1 / b,2"
    for flags in (["--dry-run"], []):
        summary = tips.loader.load("tips.csv", fixed, "--name", tips.name, "--slice=file", *flags)
        assert (summary["inserted"], summary["deleted"]) == (4, 4)
    assert tips.values() == [*GOOD, "76"]
    assert "undo that first" in tips.refusal(correction)
    tips.undo()
    assert tips.values() == [*GOOD, "75"]
    tips.undo("--redo")
    tips.widen()
    assert tips.values() == [*GOOD, "76"]


def test_only_the_latest_delivery_is_corrected(tips: Tips) -> None:
    tips.load(f"{ROWS} / c,TBD / d,9")
    assert len(tips.letters()) == 1
    assert "Inserted" in tips.correct()
    correction = tips.last()
    tips.undo()
    tips.correct("76")
    assert "corrected again" in tips.refusal(correction, "--redo")
    tips.widen()
    assert tips.values() == [*GOOD, "76", "9"]


def test_a_shorter_version_supersedes_a_rejected_record(tips: Tips) -> None:
    tips.load("who,n / a,1 / b,2 / c,75", "--slice", "file")
    tips.widen()
    assert tips.values() == ["1", "2", "75"]


def test_an_appended_file_that_is_repeated_has_one_record(node: Server, loader: Loader) -> None:
    tips, lines = Tips(node, loader, "appended"), "who,n / a,1 / a,1 / b,2 / c,TBD"
    for _ in range(2):
        tips.load(lines, "--append", "--reject-invalid")
    assert len(tips.letters()) == 1
    tips.correct()
    tips.widen()
    assert tips.values() == [*GOOD, "75"]
    tips.load(lines, "--append")
    assert tips.values() == [*GOOD, "75"]
    tips.load(lines, "--reload")
    assert tips.values() == [*GOOD, "TBD"]

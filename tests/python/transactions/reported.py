"""A cost report that is loaded or watched, and its model. Each `step_` method changes both."""

import itertools
import json
import random

from .cost_reports import LAYOUTS, Report
from .lifetime import Lifetime
from .server import Server


class Reported(Lifetime):
    name = "costs"

    def __init__(self, node: Server, rng: random.Random, is_watched: bool) -> None:
        self.node, self.rng, self.is_watched = node, rng, is_watched
        self.numbers = itertools.count(100)
        self.report = Report(node.source, rng.choice(LAYOUTS))
        self.months: dict[int, list[int]] = {}
        self.publish()
        self.deliver = ("load", str(node.source), "--name", self.name)
        if is_watched:
            self.deliver = ("run", "start", "bills", "--follow")
            config = json.dumps({"url": str(node.source), "stream": self.name, "settle_ms": 0})
            node.cli(
                "connector", "create", "--name", "bills", "--kind", "files", "--config", config
            )
            (pack := node.dir / "pack").mkdir()
            (pack / "entities.yaml").write_text(
                node.cli("pack", "infer", "--connector", "bills", as_json=False).stdout
            )
            node.cli("pack", "load", str(pack), "--pin")
        node.cli(*self.deliver)

    def draw(self, count: int) -> list[list[int]]:
        return [[next(self.numbers) for _ in range(self.rng.randint(1, 4))] for _ in range(count)]

    def publish(self) -> None:
        month, parts = self.rng.randint(1, 3), self.draw(self.rng.randint(1, 3))
        self.report.publish(month, parts, "A-1")
        self.months[month] = [amount for part in parts for amount in part]

    def check(self) -> None:
        amounts = [amount for (amount,) in self.node.sql(f"SELECT amount FROM {self.name}")]
        assert sorted(amounts) == sorted(itertools.chain(*self.months.values()))

    def step_change(self) -> None:
        self.publish()
        self.node.cli(*self.deliver)

    def step_half_upload(self) -> None:
        month, parts = self.rng.choice(list(self.months)), self.draw(2)
        files, manifests = self.report.version(month, parts, "A-1")
        for key, content in files.items():
            self.report.put({key: content})
            self.node.cli(*self.deliver)
            self.check()
        self.report.put(manifests)
        self.months[month] = parts[0] + parts[1]
        self.node.cli(*self.deliver)

    def step_undo_and_redo(self) -> None:
        before = dict(self.months)
        self.step_change()
        self.node.cli("undo", self.name, "--yes")
        self.months, after = before, self.months
        self.check()
        self.node.cli("undo", self.name, "--redo", "--yes")
        self.months = after

    def step_rebuild(self) -> None:
        self.node.cli("table", "rebuild", self.name)

    def step_kill(self) -> None:
        self.publish()
        points = ["bronze.commit.after", "rebuild.swap.before", "rebuild.swap.after"]
        self.node.crash(self.rng.choice(points), *self.deliver)
        self.resume()

    def resume(self) -> None:
        self.node.settle(self.name)
        for run in self.node.json("run", "list"):
            if self.is_watched and run["status"] in ("running", "settling"):
                self.node.cli("run", "follow", run["id"])
        self.node.cli(*self.deliver)

    def attempt_change(self) -> None:
        self.publish()
        self.node.cli(*self.deliver[: 3 if self.is_watched else None], check=False)

"""A loaded table whose records have lists within lists, and a plain model of its child tables."""

import json
import random
from typing import Any

from .loaded import HOURS, Load, Loaded, Row
from .server import Server


def lines_of(row: Row) -> list[dict[str, Any]]:
    """Successive amounts give lists of all lengths, including none."""
    _, note, amount = row
    number = int(amount) if amount.isdigit() else 1
    return [
        {"label": f"{note}{at}", "taxes": [{"rate": number + n} for n in range((number + at) % 3)]}
        for at in range(number % 4)
    ]


class Nested(Loaded):
    def __init__(self, node: Server, rng: random.Random, is_keyed: bool) -> None:
        self.children: list[str] = []
        email = "viewer@firm.example"
        node.cli("user", "create", "--email", email, "--role", "viewer")
        self.viewer = node.json("token", "create", "--user", email)["secret"]
        super().__init__(node, rng, is_keyed)

    def create(self) -> None:
        self.log, self.is_masked = [], False
        self.amount, self.is_text, self.has_note, self.changes = "amount", False, True, 0
        first = self.draw()
        first.rows.append((10, "red", "7"))
        key = ["--key", "hour,slot"] if self.is_keyed else []
        self.children = self.load(first, "--nested", "tables", *key)["child_tables"]
        self.confirm_rule()

    def command(self, load: Load, extra: str = "") -> list[str]:
        hour = self.rng.choice(HOURS[1:]) if self.is_keyed else HOURS[1]
        records = [
            {"hour": hour, "slot": row[0], "note": row[1]}
            | {"amount": int(row[2]) if row[2].isdigit() else row[2], "lines": lines_of(row)}
            for row in load.rows
        ]
        path = self.node.source / f"{load.file}.ndjson"
        path.write_text("".join(json.dumps(record) + "\n" for record in records) + extra)
        return ["load", str(path), "--name", self.name, *(["--replace"] if load.replaces else [])]

    def found(self) -> list[dict[str, Any]]:
        return [{k: v for k, v in row.items() if k != "lines"} for row in super().found()]

    def check(self) -> None:
        super().check()
        lines = [
            (row[0], *line) for row in self.model().values() for line in enumerate(lines_of(row))
        ]
        labels = [(slot, at, line["label"]) for slot, at, line in lines]
        rates = [(slot, at, tax["rate"]) for slot, at, line in lines for tax in line["taxes"]]
        link = "USING (hour, slot)" if self.is_keyed else "ON parent_key = p._source_key"
        for child, column, expected in zip(
            self.children, ("label", "rate"), (labels, rates), strict=True
        ):
            self.node.settle(child)
            query = f"SELECT p.slot, lines_position, {column} FROM {child} LEFT JOIN {self.name} p"
            assert sorted(self.node.sql(f"{query} {link}")) == sorted(expected), child
        if self.is_masked:
            seen = f"SELECT count(*), count(label), (SELECT count(lines) FROM {self.name})"
            query = f"{seen} FROM {self.children[0]}"
            assert self.node.sql(query, self.viewer) == [(len(labels), 0, 0)]

    def step_mask(self) -> None:
        """The mask must outlast all later steps, and hide the parent's copy of the list too."""
        child, self.is_masked = self.children[0], True
        for statement in (
            "GRANT USAGE ON SCHEMA silver TO PUBLIC",
            f"GRANT SELECT ON {self.name}, {child} TO PUBLIC",
            f"ALTER TABLE {child} ALTER COLUMN label SET MASK",
        ):
            self.node.cli("sql", statement)

    def step_trace(self) -> None:
        """The lineage of an element leads to a record that has it."""
        (load := self.draw()).rows.append((next(self.numbers), "traced", "7"))
        self.load(load)
        child = self.children[0]
        self.node.settle(child)
        query = f"SELECT _source_key FROM {child} WHERE label = 'traced1' ORDER BY _commit_seq DESC"
        traced = self.node.json("explain", "row", f"silver.{child}", self.node.sql(query)[0][0])
        assert traced["origin"]["payload"]["lines"][1]["label"] == "traced1"

    def verify_children(self) -> None:
        for child in self.children:
            self.node.cli("table", "verify", child, "--from-bronze")

    def step_verify(self) -> None:
        super().step_verify()
        self.verify_children()

    def step_rebuild(self) -> None:
        self.node.cli("table", "rebuild", self.rng.choice([self.name, *self.children]))

    def step_copied_file(self) -> None:
        self.load(load := self.draw())
        self.load(Load(load.file, load.rows, changes=self.changes, beginning=load), "--reload")

    def step_correct_rejected(self) -> None:
        """The steps of the base class edit a CSV record. This one corrects the file instead."""
        self.load(load := self.draw(), extra="{broken\n")
        self.load(Load(load.file, [*load.rows, (99, "red", "7")], changes=self.changes))

    def step_undelete(self) -> None:
        """A table returns with the children that went with it, whichever of them is named."""
        family = [self.name, *self.children]
        first = self.rng.randrange(len(family))
        self.node.cli("sql", "DROP MATERIALIZED VIEW IF EXISTS size")
        self.node.cli("table", "delete", family[first], "--yes")
        if first > 0 and self.rng.random() < 0.5:
            self.node.cli("table", "delete", self.name, "--yes")
        elif first > 0:
            self.step_load()
        if self.rng.random() < 0.3:
            self.node.restore()
        self.node.cli("table", "undelete", self.rng.choice(family[first:]))

    def step_erase(self) -> None:
        super().step_erase()
        self.verify_children()

"""A table that `load` fills, and a plain model of it. Each `step_` method changes both."""

import itertools
import json
import random
import shutil
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

import psycopg
import yaml

from .lifetime import Lifetime
from .server import Server

# One instant, which is part of the key.
HOURS = ["2026-04-02 08:00:00", "2026-04-02T08:00:00Z", "2026-04-02T10:00:00+02:00"]
# A row's key, note and amount.
Row = tuple[int, str, str]


@dataclass(eq=False)
class Load:
    file: str
    rows: list[Row]
    replaces: bool = False
    id: str = ""
    is_undone: bool = False
    # The number of column changes before it.
    changes: int = 0
    # An earlier load of the same file, whose rows it starts with.
    beginning: "Load | None" = None
    # How its file spells the hour, if that is not left to chance.
    hour: str = ""
    # How its file has spelled the hour.
    spelling: str = ""


class Loaded(Lifetime):
    def __init__(self, node: Server, rng: random.Random, is_keyed: bool) -> None:
        self.node, self.rng, self.is_keyed = node, rng, is_keyed
        self.name, self.numbers = "sales", itertools.count(100)
        self.create()

    def create(self) -> None:
        self.log: list[Load] = []
        self.amount, self.is_text, self.has_note, self.changes = "amount", False, True, 0
        self.load(self.draw(), *(["--key", "hour,slot"] if self.is_keyed else []))
        self.confirm_rule()

    def confirm_rule(self) -> None:
        if not self.is_keyed:
            self.node.cli("resolve", self.name, "append")

    def in_effect(self) -> list[Load]:
        loads = [load for load in self.log if not load.is_undone]
        return loads[max((at for at, load in enumerate(loads) if load.replaces), default=0) :]

    def model(self) -> dict[object, Row]:
        if self.is_keyed:
            return {row[0]: row for load in self.in_effect() for row in load.rows}
        files = {load.beginning or load: load.rows for load in self.in_effect()}
        return {(file, at): row for file, rows in files.items() for at, row in enumerate(rows)}

    def found(self) -> list[dict[str, Any]]:
        rows = self.node.json("sql", f"SELECT * FROM {self.name}")
        return [
            {name: value for name, value in row.items() if name not in ("hour", "_extra")}
            for row in rows
        ]

    def check(self) -> None:
        expected = [
            {"slot": slot, self.amount: amount if self.is_text else int(amount)}
            | ({"note": note} if self.has_note else {})
            for slot, note, amount in self.model().values()
        ]
        assert sorted(sorted(row.items()) for row in self.found()) == sorted(
            sorted(row.items()) for row in expected
        )

    def draw(self, file: str = "", replaces: bool = False) -> Load:
        slots = self.rng.sample(range(11, 23), self.rng.randint(2, 6))
        rows = [(slot, self.rng.choice(["red", "blue"]), str(next(self.numbers))) for slot in slots]
        return Load(file or self.rng.choice("abc"), rows, replaces, changes=self.changes)

    def command(self, load: Load, extra: str = "") -> list[str]:
        hour = self.rng.choice(HOURS) if self.is_keyed else HOURS[0]
        hour = load.spelling = load.hour or hour
        lines = "".join(f"{hour},{slot},{note},{amount}\n" for slot, note, amount in load.rows)
        path = self.node.source / f"{load.file}.csv"
        path.write_text("hour,slot,note,amount\n" + lines + extra)
        return ["load", str(path), "--name", self.name, *(["--replace"] if load.replaces else [])]

    def load(self, load: Load, *flags: str, extra: str = "") -> dict[str, Any]:
        (summary,) = self.node.json(*self.command(load, extra), *flags)
        load.id = summary["run"]
        self.log.append(load)
        return summary

    def check_counts(self, counts: dict[str, Any], before: dict[object, Row]) -> None:
        after = self.model()
        updated = sum(after[key] != before[key] for key in after.keys() & before.keys())
        expected = [len(after.keys() - before.keys()), updated, len(before.keys() - after.keys())]
        assert [counts[name] for name in ("inserted", "updated", "deleted")] == expected

    def alter(self, command: str, *arguments: str) -> None:
        if command in ("rename", "delete"):
            self.node.cli("sql", "DROP MATERIALIZED VIEW IF EXISTS size")
        if self.rng.random() < 0.5:
            self.node.cli("table", command, self.name, *arguments, "--yes")
        else:
            statement = {
                "rename-column": "ALTER TABLE {} RENAME COLUMN {} TO {}",
                "retype-column": "ALTER TABLE {} ALTER COLUMN {} TYPE {}",
                "drop-column": "ALTER TABLE {} DROP COLUMN {}",
                "rename": "ALTER TABLE {} RENAME TO {}",
                "delete": "DROP TABLE {}",
            }[command]
            with psycopg.connect(**self.node.postgres()) as connection:
                connection.execute(statement.format(self.name, *arguments))
        self.changes += 1

    def undo(self, *flags: str) -> None:
        self.node.cli("undo", self.name, "--yes", *flags)

    def step_load(self, replaces: bool = False) -> None:
        before = self.model()
        self.check_counts(self.load(self.draw(replaces=replaces)), before)

    def step_replace(self) -> None:
        self.step_load(replaces=True)

    def step_dry_run(self) -> None:
        before, load = self.model(), self.draw(replaces=self.rng.random() < 0.3)
        summary = self.load(load, "--dry-run")
        self.check_counts(summary, before)
        self.log.remove(load)

    def step_concurrent_loads(self) -> None:
        loads = [self.draw(file, replaces=self.rng.random() < 0.2) for file in "abc"]
        with ThreadPoolExecutor() as pool:
            results = pool.map(
                lambda command: self.node.json(*command), [self.command(load) for load in loads]
            )
        for load, (summary,) in zip(loads, results, strict=True):
            load.id = summary["run"]
        # Run IDs ascend with time.
        self.log += sorted(loads, key=lambda load: load.id)

    def step_copied_file(self) -> None:
        self.load(load := self.draw())
        copy = self.node.source / f"{load.file} (1).csv"
        copy.write_bytes((self.node.source / f"{load.file}.csv").read_bytes())
        self.node.cli("load", str(copy), "--name", self.name)

    def step_grown_file(self) -> None:
        self.load(load := self.draw())
        rows = [*load.rows, (next(self.numbers), "red", "1")]
        replaces = self.rng.random() < 0.5
        beginning = None if replaces else load
        self.load(Load(load.file, rows, replaces, changes=self.changes, beginning=beginning))

    def step_replace_file(self) -> None:
        """The replacement takes the file's place, which is before a later load."""
        old = self.draw(f"old{next(self.numbers)}")
        self.load(old)
        self.step_load()
        before = self.model()
        at = self.log.index(old)
        new = self.draw(f"new{next(self.numbers)}")
        (path,) = self.node.source.glob(f"{old.file}.*")
        flags = ["--replace-file", path.name]
        (preview,) = self.node.json(*self.command(new), *flags, "--dry-run")
        self.node.cli(*self.command(new), *flags)
        self.log[at] = new
        self.check_counts(preview, before)
        self.check()
        self.undo()
        self.log[at] = old

    def step_malformed_line(self) -> None:
        # Times with and without an offset make the column text, whose spellings differ.
        load = self.draw()
        load.hour = HOURS[0]
        self.load(load)
        before = self.model()
        shorter = Load(load.file, load.rows[1:], changes=self.changes, hour=load.hour)
        self.check_counts(self.load(shorter, extra=f"{HOURS[0]},99,red,1,surplus\n"), before)

    def step_failed_replace(self) -> None:
        (broken := self.node.source / "broken.parquet").write_bytes(b"PAR1 and nothing else")
        assert self.node.cli(
            *self.command(self.draw(replaces=True)), str(broken), check=False
        ).returncode

    def step_undo_or_redo(self) -> None:
        if len(self.log) == 1:
            self.step_load()
        # Without its first load, a table may be inferred again.
        load, before = self.rng.choice(self.log[1:][-4:]), self.model()
        flags = ["--run", load.id, *(["--redo"] if load.is_undone else [])]
        done = self.node.cli("undo", self.name, "--yes", *flags, check=False)
        later = self.log[self.log.index(load) + 1 :]
        if any(other.replaces and not other.is_undone for other in later):
            assert "has replaced the rows" in done.stderr
        elif done.returncode:
            assert load.changes < self.changes and "undo the later operations" in done.stderr, (
                done.stderr
            )
        else:
            load.is_undone = not load.is_undone
            self.check_counts(json.loads(done.stdout), before)

    def step_undo_placeholder(self) -> None:
        load, was_text = self.draw(), self.is_text
        load.rows[0] = (*load.rows[0][:2], "TBD")
        self.load(load)
        self.is_text = True
        self.check()
        self.undo()
        self.log.remove(load)
        self.is_text = was_text

    def step_dismiss_rejected(self) -> None:
        load = self.draw(f"new{next(self.numbers)}")
        line = "99,red,1,surplus\n" if self.is_text else "99,red,unknown\n"
        assert self.load(load, "--reject-invalid", extra=f"{HOURS[0]},{line}")["rejected"] == 1
        self.node.cli("deadletter", "dismiss", "--all")
        assert all(letter["closed_as"] for letter in self.node.json("deadletter", "list"))
        self.check()
        # A later change to text could accept the record.
        self.undo()
        self.log.remove(load)

    def step_correct_rejected(self) -> None:
        load, row = self.draw(f"new{next(self.numbers)}"), (99, "red", "7")
        line = "99,red,1,surplus\n" if self.is_text else "99,red,unknown\n"
        run = self.load(load, "--reject-invalid", extra=f"{HOURS[0]},{line}")["run"]
        (letter,) = self.node.json("deadletter", "list", "--run", run)
        self.node.correct(self.name, letter["address"], [HOURS[0], *map(str, row)])
        self.log.append(correction := Load("correction", [row]))
        before = self.log[:], self.is_text

        def reload() -> None:
            if self.is_keyed:
                self.log.remove(correction)
            self.load(Load(load.file, [row, *load.rows]))

        def widen() -> None:
            self.alter("retype-column", self.amount, "text")
            self.is_text = True

        changes = [reload] if self.is_text else self.rng.sample([reload, widen], 2)
        for change in changes:
            self.check()
            change()
        self.check()
        for _ in changes:
            self.undo()
        self.log, self.is_text = before
        self.check()
        assert "has corrected" in self.node.error("undo", self.name, "--yes", "--run", run)
        self.undo()
        self.undo()
        del self.log[-2:]

    def step_rename_column(self) -> None:
        old, self.amount = self.amount, f"net{next(self.numbers)}"
        self.alter("rename-column", old, self.amount)

    def step_retype_column(self) -> None:
        self.is_text = not self.is_text
        self.alter("retype-column", self.amount, "text" if self.is_text else "bigint")

    def step_drop_column(self) -> None:
        if self.has_note:
            self.alter("drop-column", "note")
            self.has_note = self.rng.random() < 0.5
            if self.has_note:
                self.undo()

    def step_rename_table(self) -> None:
        name = f"sales{next(self.numbers)}"
        self.alter("rename", name)
        self.name = name

    def step_rename_and_reuse_the_name(self) -> None:
        """Another table takes the old name, and neither gets the other's rows."""
        old = self.name
        self.step_rename_table()
        path = self.node.source / "stranger.csv"
        path.write_text("slot,amount\n11,7\n")
        self.node.cli("load", str(path), "--name", old)
        self.step_load()
        assert self.node.sql(f"SELECT slot, amount FROM {old}") == [(11, 7)]
        self.node.cli("table", "delete", old, "--yes")

    def step_rename_in_files(self) -> None:
        """Renames the table and a column with `renamed_from`, then applies the earlier files."""
        self.node.cli("sql", "DROP MATERIALIZED VIEW IF EXISTS size")
        earlier, later = (self.node.dir / f"files{next(self.numbers)}" for _ in range(2))
        for files in earlier, later:
            self.node.cli("export", str(files))
        # Omitted rules follow the rename.
        shutil.rmtree(later / "access")
        names = self.name, self.amount
        self.name, self.amount = f"sales{next(self.numbers)}", f"net{next(self.numbers)}"
        for path in later.glob("packs/*/entities.yaml"):
            pack = yaml.safe_load(path.read_text())
            for entity in (e for e in pack["entities"] if e["table"] == names[0]):
                entity.update(table=self.name, renamed_from=names[0])
                (field,) = (f for f in entity["fields"] if f["name"] == names[1])
                field.update(name=self.amount, renamed_from=names[1])
                path.write_text(yaml.safe_dump(pack, sort_keys=False))
        self.node.cli("apply", str(later))
        self.changes += 1
        self.check()
        self.check_iceberg()
        # The pack is no longer named after the table, so `load` cannot widen the hour to text.
        load = self.draw()
        load.hour = self.in_effect()[-1].spelling
        before = self.model()
        self.check_counts(self.load(load), before)
        self.check()
        self.node.cli("apply", str(earlier))
        self.name, self.amount = names
        self.changes += 1

    def step_drop_table(self) -> None:
        self.alter("delete")
        self.create()

    def step_delete_connector(self) -> None:
        self.node.cli("connector", "delete", self.name, "--yes")
        self.step_load()

    def step_rebuild(self) -> None:
        self.node.cli("table", "rebuild", self.name)

    def step_verify(self) -> None:
        self.node.cli("table", "verify", self.name, "--repair")
        self.node.cli("table", "verify", self.name, "--from-bronze")

    def step_kill(self) -> None:
        load = self.draw(replaces=self.rng.random() < 0.5)
        points = [
            "bronze.commit.after",
            "silver.commit.before",
            "load.commit.before",
            "load.commit.after",
        ]
        point = self.rng.choice(
            points + ["rebuild.swap.before", "rebuild.swap.after"] * load.replaces
        )
        self.node.crash(point, *self.command(load))
        if point in ("load.commit.after", "rebuild.swap.after"):
            load.id = self.node.json("undo", self.name, "--list")[0]["id"]
            self.log.append(load)
        self.check()
        self.node.settle(self.name)

    def step_read_during_load(self) -> None:
        query = f"SELECT slot, {self.amount} FROM {self.name} ORDER BY 1, 2"
        seen = [self.node.sql(query)]
        with ThreadPoolExecutor() as pool:
            loading = pool.submit(self.step_load)
            while not loading.done():
                seen.append(self.node.sql(query))
        loading.result()
        states = [rows for rows, _ in itertools.groupby([*seen, self.node.sql(query)])]
        assert len(states) <= 2, "a reader sees the table before the load, and then after it"

    def step_interrupted_alter(self) -> None:
        packs = self.node.json("pack", "list")
        rename = ("table", "rename-column", self.name, self.amount, "never", "--yes")
        self.node.crash("rebuild.swap.before", *rename)
        self.node.settle(self.name)
        assert self.node.json("pack", "list") == packs

    def step_change(self) -> None:
        self.rng.choice([self.step_load, self.step_replace, self.step_undo_or_redo])()

    def ingest(self) -> None:
        self.step_load()

    def attempt_change(self) -> None:
        self.node.error(*self.command(self.draw(replaces=self.rng.random() < 0.5)))

    def step_restore_without_journal(self) -> None:
        backup = self.node.back_up()
        self.step_change()
        self.node.restore("--from", backup)
        self.resume()

    def step_erase(self) -> None:
        load, slot = self.draw(f"new{next(self.numbers)}"), next(self.numbers)
        load.rows.append((slot, f"person-{slot}", "5"))
        self.load(load)
        if self.rng.random() < 0.5:
            # The next export gives the key to someone else.
            export = self.draw(replaces=True)
            export.rows.append((slot, "red", "6"))
            self.load(export)
        self.node.cli("backup", "release", token=self.node.admin)
        self.node.cli(
            "erase", "run", "--subject", f"person-{slot}", "--other-rows", "erase", "--yes"
        )
        load.rows.pop()

    def step_expire_bronze(self) -> None:
        self.expire("--bronze", "30d", "--silver", "30d")
        for step in (self.step_load, self.step_rebuild, self.step_replace):
            self.check()
            step()
        # Expired loads cannot come back, and the replacement has left no row of theirs.
        self.log = self.log[-1:]
        self.node.cli("retention", "set", "--bronze", "2555d", "--yes")

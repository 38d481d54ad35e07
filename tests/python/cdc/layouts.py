"""Generates tables in random layouts, and changes to them, and compares them with PostgreSQL."""

import dataclasses
import random
from collections.abc import Callable

from cdc.replica import Replica

# Each key type, with the expression that gives the key of a number.
KEY_TYPES = {
    "int": "{0}",
    "text": "' k' || {0}",
    "numeric": "{0} * 1.5",
    "uuid": "md5(({0})::text)::uuid",
    "date": "date '2020-01-01' + {0}",
    "int4range": "int4range({0}, {0} + 1)",
    "reference": "ROW({0}, 'a,b')::reference",
    "positive": "{0} + 1",
}
TYPES = "CREATE TYPE reference AS (n int, kind text); CREATE DOMAIN positive int CHECK (VALUE > 0);"
# The ways to give a leaf a replica identity.
IDENTITIES = [
    "ALTER TABLE {0} ADD PRIMARY KEY (id)",
    "ALTER TABLE {0} ADD PRIMARY KEY (id), REPLICA IDENTITY FULL",
    "ALTER TABLE {0} ADD UNIQUE (id), REPLICA IDENTITY FULL",
    "ALTER TABLE {0} ADD PRIMARY KEY (id) DEFERRABLE, REPLICA IDENTITY FULL",
    "ALTER TABLE {0} REPLICA IDENTITY FULL",
    "CREATE UNIQUE INDEX {0}_id ON {0} (id); ALTER TABLE {0} REPLICA IDENTITY USING INDEX {0}_id",
]
# Constraints that resemble a key, on a table that has rows without an `id`.
FALSE_KEYS = [
    "ALTER TABLE {0} ADD UNIQUE (id)",
    "ALTER TABLE {0} ADD UNIQUE (id), ADD CHECK (id IS NOT NULL) NOT VALID",
    "CREATE UNIQUE INDEX ON {0} (part) WHERE number = 0",
    "CREATE UNIQUE INDEX ON {0} (part, (CASE WHEN number = 0 THEN 0 END))",
]
FALSE_KEY_OF_18 = "ALTER TABLE {0} ADD UNIQUE (id), ADD NOT NULL id NOT VALID"
COLUMNS = "part, number, amount"
PARTS = 3


@dataclasses.dataclass
class Layout:
    """A table whose rows are in one leaf, in partitions or in inheriting tables."""

    name: str
    kind: str
    key_type: str
    has_root_key: bool
    false_key: str | None
    rng: random.Random
    next_number: int = 0

    def leaf(self, part: int) -> str:
        is_root = self.kind == "plain" or (self.kind == "inherited" and part == 0)
        return self.name if is_root else f"{self.name}_{part}"

    def create(self) -> str:
        columns = f"id {self.key_type} NOT NULL, part int NOT NULL, number int, amount int"
        if self.kind == "partitioned":
            key = ", PRIMARY KEY (id, part)" if self.has_root_key else ""
            statements = [f"CREATE TABLE {self.name} ({columns}{key}) PARTITION BY LIST (part)"]
        else:
            statements = [f"CREATE TABLE {self.name} ({columns})"]
        for part in range(1 if self.kind == "plain" else PARTS):
            leaf = self.leaf(part)
            identities = IDENTITIES
            if self.kind == "partitioned":
                # An attached table can have its columns in another order.
                reordered = (
                    f"amount int, number int, part int NOT NULL, id {self.key_type} NOT NULL"
                )
                statements.append(f"CREATE TABLE {leaf} ({self.rng.choice([columns, reordered])})")
                attach = f"ALTER TABLE {self.name} ATTACH PARTITION {leaf} FOR VALUES IN ({part})"
                statements.append(attach)
                if self.has_root_key:
                    identities = ["ALTER TABLE {0} REPLICA IDENTITY DEFAULT", *IDENTITIES[-2:]]
            elif leaf != self.name:
                statements.append(
                    f"CREATE TABLE {leaf} (extra text DEFAULT 'x') INHERITS ({self.name})"
                )
            if self.false_key:
                # No update selects a negative number, as the constraint would refuse the row.
                identities = [
                    f"""ALTER TABLE {leaf} ALTER id DROP NOT NULL, REPLICA IDENTITY FULL;
                    INSERT INTO {leaf} SELECT NULL, 0, -n, 0 FROM generate_series(1, 6) n;
                    {self.false_key}"""
                ]
            statements.append(self.rng.choice(identities).format(leaf))
        statements += [self.insert(part, 12) for part in range(PARTS)]
        return "; ".join(statements)

    def key(self, number: str) -> str:
        return KEY_TYPES[self.key_type].format(f"({number})")

    def numbers(self, count: int) -> range:
        self.next_number += count
        return range(self.next_number - count, self.next_number)

    def insert(self, part: int, count: int) -> str:
        numbers = self.numbers(count)
        return f"""INSERT INTO {self.leaf(part)} (id, part, number, amount)
            SELECT {self.key("n")}, {part}, n, n % 5
            FROM generate_series({numbers[0]}, {numbers[-1]}) n"""

    def change(self) -> str:
        part = self.rng.randrange(PARTS)
        some = f"number % 7 = {self.rng.randrange(7)}"
        single_row = f"number = {self.rng.randrange(self.next_number)}"
        changes = [
            self.insert(part, 4),
            f"UPDATE {self.name} SET amount = amount + 1 WHERE {some}",
            f"DELETE FROM {self.name} WHERE {some} OR number = -{self.rng.randint(1, 6)}",
            f"UPDATE {self.name} SET id = {self.key(str(self.numbers(1)[0]))} WHERE {single_row}",
            f"UPDATE {self.name} SET part = {part} WHERE {some}",
            # For a moment, two leaves have the same key.
            f"""INSERT INTO {self.leaf(1)} (id, part, number, amount)
                    SELECT id, 1, number, -1 FROM {self.leaf(2)} WHERE {some};
                DELETE FROM {self.leaf(2)} WHERE {some}""",
            f"TRUNCATE ONLY {self.leaf(part)}",
        ]
        weights = [4, 4, 4, 3, 3, 0 if self.kind == "plain" else 3, 1]
        return self.rng.choices(changes, weights)[0]


def check_layouts(
    replicate: Callable[..., Replica],
    seed: int,
    tables: int,
    rounds: int,
    *,
    is_via_root: bool = True,
    is_version_18: bool = False,
) -> None:
    rng = random.Random(seed)
    kinds = ["partitioned", "inherited", "partitioned", "plain", "unkeyed"]
    false_keys = FALSE_KEYS + [FALSE_KEY_OF_18] * 4 * is_version_18

    def generate(number: int) -> Layout:
        kind = kinds[number % len(kinds)]
        return Layout(
            name=f"t{number}",
            kind="plain" if kind == "unkeyed" else kind,
            key_type=rng.choice(list(KEY_TYPES)),
            has_root_key=rng.random() < 0.4,
            false_key=rng.choice(false_keys) if kind == "unkeyed" else None,
            rng=rng,
        )

    layouts = [generate(number) for number in range(tables)]
    setup = TYPES + "; ".join(layout.create() for layout in layouts)
    db = replicate(setup, f"FOR ALL TABLES WITH (publish_via_partition_root = {is_via_root})")
    streams = {stream["name"] for stream in db.node.json("connector", "discover", "db")}
    names = []
    for layout in layouts:
        leaves = {layout.leaf(part) for part in range(PARTS)}
        is_whole = layout.kind == "partitioned" and (is_via_root or layout.name in streams)
        names += [layout.name] if is_whole else sorted(leaves)
    db.check(*names, columns=COLUMNS)
    for _ in range(rounds):
        for layout in layouts * 4:
            db.execute(layout.change())
        db.run()
        db.check(*names, columns=COLUMNS)

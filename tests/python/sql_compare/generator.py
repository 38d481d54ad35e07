"""Makes queries that PostgreSQL understands: each is given by a seed and its number alone."""
from __future__ import annotations

import dataclasses
import random

from . import expressions as words
from .constructs import CONSTRUCTS, STORAGE
from .expressions import LITERALS, PLAIN, SQL_TYPES, TYPES
from .forms import FORMS
from .tables import COLUMNS
from .tree import Piece, filled, is_closed, listed, maybe, text


def columns_of(table: str) -> tuple[tuple[str, str], ...]:
    """Names and types; decimals are of one type, whatever their digits."""
    return tuple((name, kind.split("(")[0]) for name, kind in COLUMNS[table].items())


@dataclasses.dataclass(frozen=True)
class Relation:
    """Something to select from: its name in the query, its columns, and those that tell its rows apart."""

    alias: str
    columns: tuple[tuple[str, str], ...]  # name, type
    keys: tuple[str, ...]


@dataclasses.dataclass(frozen=True)
class Scope:
    """What an expression may name."""

    names: tuple[tuple[str, str], ...]  # SQL, type
    order: tuple[str, ...]  # ordered by these, no two rows are alike
    outer: Scope | None = None
    rows: Scope | None = None  # of a grouped query: what its aggregates read
    has_windows: bool = False

    def of(self, kind: str) -> list[str]:
        return [sql for sql, own in self.names if own == kind]


class Generator:
    """One query after another would be alike in no way; so each has a generator of its own."""

    def __init__(self, seed: int, number: int):
        self.r = random.Random(f"{seed}/{number}")
        self.aliases = 0
        self.windowed: set[tuple[str, ...]] = set()
        self.depth = self.r.choice([0, 1, 1, 1, 2])  # of expressions
        self.budget = self.r.choice([0, 1, 1, 2])  # of subqueries within expressions
        self.size = self.r.choice([0, 0, 1, 1, 2])  # of what is selected from
        self.common: list[tuple[str, tuple[tuple[str, str], ...]]] = []

    def chance(self, share: float) -> bool:
        return self.r.random() < share

    def alias(self, prefix: str = "t") -> str:
        self.aliases += 1
        return f"{prefix}{self.aliases}"

    # ------------------------------------------------------------------------------------------------------ expressions

    def expression(self, kind: str, scope: Scope, depth: int | None = None) -> Piece:
        depth = self.depth if depth is None else depth
        if kind == "json" or depth <= 0 or self.chance(0.25):
            return self.operand(kind, scope)
        windows = [w for w in words.WINDOWS[kind] if not (scope.rows and "FILTER" in w)]
        # Derived tables can have identical rows, which two windows may number in different orders.
        if scope.order in self.windowed and any(key[-1].isdigit() for key in scope.order):
            windows = [w for w in windows if "$total" not in w]
        if scope.has_windows and self.chance(0.5) and windows:
            self.windowed.add(scope.order)
            return self.template(self.r.choice(windows), kind, dataclasses.replace(scope, has_windows=False), depth - 1)
        if scope.rows and self.chance(0.6) and words.AGGREGATES[kind]:
            return self.template(self.r.choice(words.AGGREGATES[kind]), kind, scope.rows, depth - 1)
        if self.budget > 0 and self.chance(0.12) and kind in PLAIN:
            self.budget -= 1
            return self.subquery(kind, scope)
        choices = words.TEMPLATES[kind]
        if kind in PLAIN and self.chance(0.2):
            choices = words.GENERIC
        if not scope.of("json"):
            choices = [c for c in choices if "$json" not in c]
        return self.template(self.r.choice(choices), kind, scope, depth - 1)

    def operand(self, kind: str, scope: Scope) -> Piece:
        """A column, or else a value."""
        named = scope.of(kind)
        if scope.outer and self.chance(0.15):
            named = scope.outer.of(kind) or named
        if named and (self.chance(0.8) or not LITERALS[kind]):
            return text(self.r.choice(named), kind)
        if scope.rows and self.chance(0.7) and words.AGGREGATES[kind]:
            return self.template(words.AGGREGATES[kind][0], kind, scope.rows, 0)
        bridges = [b for b in words.BRIDGES.get(kind, []) if scope.of(b[0])]
        if bridges and self.chance(0.8):
            other, template = self.r.choice(bridges)
            return filled(template, kind, lambda _: text(self.r.choice(scope.of(other)), other))
        if self.chance(0.06) or not LITERALS[kind]:
            return text(f"CAST(NULL AS {SQL_TYPES[kind]})", kind)
        value = self.r.choice(LITERALS[kind])
        return Piece((value,), kind, is_loose=not is_closed(value))

    def template(self, template: str, kind: str, scope: Scope, depth: int) -> Piece:
        again: dict[str, Piece] = {}
        # These take any type, and a bare text in quotes has none yet.
        is_general = any(word in template for word in ("array_", "OVER", "DISTINCT", "ARRAY"))

        def fill(hole: str) -> Piece:
            if hole in again:
                return again[hole]
            if " IN (" in template or "$in (" in template:
                # `x IN ((SELECT ...), y)` is read as a subquery by the node's parser.
                self.budget = 0
            if hole in words.WORDS:
                return text(self.r.choice(words.WORDS[hole]))
            if hole in ("total", "some", "part", "frame", "kept"):
                return self.clause(hole, scope)
            wanted = {"same": kind, "any": self.r.choice(PLAIN)}.get(hole.rstrip("_"), hole.rstrip("_"))
            made = self.expression(wanted, scope, depth)
            if is_general and made.parts[0] in LITERALS["text"]:
                made = text(f"{made}::text", kind)
            if hole.endswith("_"):
                again[hole] = made
            return made

        return filled(template, kind, fill)

    def clause(self, hole: str, scope: Scope) -> Piece:
        """A part of a window, or the order of an aggregate."""
        if hole == "frame":
            return text(self.r.choice(words.FRAMES))
        kind = self.r.choice(PLAIN)
        first = Piece((self.operand(kind, dataclasses.replace(scope, outer=None, rows=None)), self.direction()))
        if not scope.of(kind):
            first = text(self.r.choice(scope.order))
        if hole == "part":
            return maybe("PARTITION BY ", Piece((first.parts[0],)), " ") if self.chance(0.7) else Piece(())
        if hole == "some":
            return Piece(("ORDER BY ", first))
        order = Piece((maybe(first, ", ") if self.chance(0.6) else "", ", ".join(scope.order)))
        return order if hole == "kept" else Piece(("ORDER BY ", order))

    def direction(self) -> Piece:
        return maybe(self.r.choice(["", "", " DESC", " ASC", " NULLS FIRST", " DESC NULLS LAST", " ASC NULLS LAST"]))

    def condition(self, scope: Scope) -> Piece:
        """One that most rows meet, or any; in brackets where it must be."""
        scope = dataclasses.replace(scope, has_windows=False)
        if self.chance(0.5):
            made = self.template(self.r.choice(words.FILTERS), "bool", scope, 0)
        else:
            made = self.expression("bool", scope)
        return made

    def all_of(self, conditions: list[Piece]) -> Piece:
        return listed([Piece((c,), is_beside=len(conditions) > 1) for c in conditions], " AND ")

    # ------------------------------------------------------------------------------------------------------- subqueries

    def related(self, relation: Relation, scope: Scope) -> tuple[Scope, Piece]:
        """What a subquery over a relation may name, and its condition, which may name the query around it."""
        around = Scope(tuple(name for name in scope.names if not name[0].startswith("(")), ())
        inner = Scope(self.named([relation]), self.ordering([relation]), outer=around)
        conditions = []
        both = [(a, b) for a, own in inner.names for b, kind in scope.names if own == kind and kind in PLAIN and not b.startswith("(")]
        if both and self.chance(0.75):
            a, b = self.r.choice(both)
            conditions.append(text(f"{a} {self.r.choice(['=', '=', '=', '=', '<', 'IS NOT DISTINCT FROM'])} {b}"))
        if self.chance(0.5) or not conditions:
            conditions.append(self.condition(inner))
        return inner, maybe(" WHERE ", self.all_of(conditions))

    def subquery(self, kind: str, scope: Scope) -> Piece:
        relation, source = self.source(None)
        inner, where = self.related(relation, scope)
        alone = dataclasses.replace(inner, outer=None)
        if kind == "bool" and self.chance(0.85):
            return self.tested(scope, source, inner, where)
        if self.chance(0.5):
            value = self.template(self.r.choice(words.AGGREGATES[kind]), kind, alone, 1)
            return Piece(("(SELECT ", value, " FROM ", source, where, ")"), kind)
        value = self.expression(kind, alone, 1)
        first = self.r.choice([sql for sql, kind in inner.names if kind in PLAIN])
        order = Piece((maybe(first, self.direction(), ", "), ", ".join(inner.order)))
        return Piece(("(SELECT ", value, " FROM ", source, where, " ORDER BY ", order, " LIMIT 1)"), kind)

    def tested(self, scope: Scope, source: Piece, inner: Scope, where: Piece) -> Piece:
        """EXISTS, IN, ANY and ALL."""
        way = self.r.randrange(6)
        if way < 2:
            return Piece((self.r.choice(["EXISTS", "NOT EXISTS"]), " (SELECT 1 FROM ", source, where, ")"), "bool")
        kind = self.r.choice(["int", "int", "text", "date", "num"])
        tested, value = self.operand(kind, scope), self.operand(kind, dataclasses.replace(inner, outer=None))
        if way == 5:
            test = f" {self.r.choice(['=', '<>', '<', '>='])} {self.r.choice(['ANY', 'ALL', 'SOME'])} "
        else:
            test = self.r.choice([" IN ", " NOT IN "])
        return Piece((tested, test, "(SELECT ", value, " FROM ", source, where, ")"), "bool", is_loose=True)

    # ------------------------------------------------------------------------------------------------------------- FROM

    def named(self, relations: list[Relation]) -> tuple[tuple[str, str], ...]:
        return tuple((f"{r.alias}.{name}", kind) for r in relations for name, kind in r.columns)

    def ordering(self, relations: list[Relation]) -> tuple[str, ...]:
        return tuple(f"{r.alias}.{key}" for r in relations for key in r.keys)

    def source(self, around: Scope | None, depth: int = 0) -> tuple[Relation, Piece]:
        """A table, a common table, values or a query."""
        alias = self.alias()
        if self.common and self.chance(0.5):
            name, columns = self.r.choice(self.common)
            return Relation(alias, columns, tuple(n for n, _ in columns)), text(f"{name} AS {alias}")
        if depth > 0 and self.chance(0.3):
            inner, kinds = self.query(None, depth - 1)
            columns = tuple((f"c{i}", kind) for i, kind in enumerate(kinds, 1))
            names = tuple(name for name, _ in columns)
            if self.chance(0.25):
                order = ", ".join(f"{i}{self.direction()}" for i in range(1, len(kinds) + 1))
                limit = self.r.choice(["", " LIMIT 5", " OFFSET 2", " LIMIT 7 OFFSET 1"])
                inner = Piece((inner, maybe(f" ORDER BY {order}{limit}")))
            return Relation(alias, columns, names), Piece(("(", inner, f") AS {alias}({', '.join(names)})"))
        if self.chance(0.06):
            kinds = [self.r.choice(["int", "text", "num", "date"]) for _ in range(2)]
            values = {kind: [*LITERALS[kind], f"CAST(NULL AS {SQL_TYPES[kind]})"] for kind in kinds}
            lines = [text(f"({self.r.choice(values[kinds[0]])}, {self.r.choice(values[kinds[1]])})") for _ in range(3)]
            relation = Relation(alias, (("v1", kinds[0]), ("v2", kinds[1])), ("v1", "v2"))
            return relation, Piece(("(VALUES ", listed(lines), f") AS {alias}(v1, v2)"))
        if self.chance(0.04):
            return Relation(alias, (("g", "int"),), ("g",)), text(f"generate_series(0, {self.r.randint(1, 6)}) AS {alias}(g)")
        table = self.r.choice([*COLUMNS, "sale"])
        columns = columns_of(table)
        return Relation(alias, columns, (columns[0][0],)), text(f"{table} AS {alias}" if self.chance(0.8) else f"{table} {alias}")

    def joined(self, depth: int) -> tuple[Scope, Piece]:
        """One relation, or several that are joined."""
        relation, source = self.source(None, depth)
        relations, parts = [relation], [source]
        for _ in range(self.r.choice([[0, 0, 1], [0, 1, 1, 2], [0, 1, 2, 3]][self.size])):
            scope = Scope(self.named(relations), self.ordering(relations))
            relation, join = self.join(relations, scope, depth)
            relations.append(relation)
            parts.append(join)
        return Scope(self.named(relations), self.ordering(relations)), Piece(tuple(parts))

    def join(self, relations: list[Relation], scope: Scope, depth: int) -> tuple[Relation, Piece]:
        if self.chance(0.1):
            return self.lateral(scope)
        relation, source = self.source(None, depth)
        own = Scope(self.named([relation]), ())
        pairs = [(a, b) for a, kind in scope.names for b, other in own.names if kind == other and kind in PLAIN]
        known = [name for r in relations for name, _ in r.columns]
        same = [name for name, kind in relation.columns if known.count(name) == 1 and any((name, kind) in r.columns for r in relations)]
        if not pairs or self.chance(0.03):
            return relation, maybe(" CROSS JOIN ", source)
        if same and self.chance(0.15):
            return relation, maybe(f" {self.r.choice(['', 'LEFT ', 'FULL ', 'RIGHT '])}JOIN ", source, f" USING ({self.r.choice(same)})")
        keys = [(a, b) for a, b in pairs if "_id" in a and "_id" in b] or pairs
        a, b = self.r.choice(keys if self.chance(0.6) else pairs)
        kind = self.r.choice(["JOIN", "INNER JOIN", "LEFT JOIN", "LEFT JOIN", "RIGHT JOIN", "FULL JOIN", "LEFT OUTER JOIN"])
        if kind == "FULL JOIN":
            return relation, maybe(f" {kind} ", source, f" ON {a} = {b}")
        conditions = [text(f"{a} {self.r.choice(['=', '=', '=', '=', '=', 'IS NOT DISTINCT FROM', '<'])} {b}")]
        if self.chance(0.3):
            both = Scope(scope.names + own.names, ())
            conditions.append(self.condition(both))
        return relation, maybe(f" {kind} ", source, " ON ", self.all_of(conditions))

    def lateral(self, scope: Scope) -> tuple[Relation, Piece]:
        """A subquery that reads the relations before it."""
        alias = self.alias("l")
        lists = scope.of("list")
        if lists and self.chance(0.4):
            join = f" CROSS JOIN LATERAL unnest({self.r.choice(lists)}) AS {alias}(tag)"
            return Relation(alias, (("tag", "text"),), ("tag",)), maybe(join)
        relation, source = self.source(None)
        inner, where = self.related(relation, scope)
        alone = dataclasses.replace(inner, outer=None)
        kinds = [self.r.choice(PLAIN) for _ in range(2)]
        if self.chance(0.5):
            items, order = [self.template(self.r.choice(words.AGGREGATES[k]), k, alone, 1) for k in kinds], Piece(())
        else:
            items = [self.expression(k, alone, 1) for k in kinds]
            order = maybe(" ORDER BY ", ", ".join(inner.order), f" LIMIT {self.r.randint(1, 3)}")
        lateral = Piece(("LATERAL (SELECT ", items[0], ", ", items[1], " FROM ", source, where, order, f") AS {alias}(l1, l2)"))
        join = (" CROSS JOIN ", lateral) if self.chance(0.4) else (" LEFT JOIN ", lateral, " ON true")
        return Relation(alias, (("l1", kinds[0]), ("l2", kinds[1])), ("l1", "l2")), maybe(*join)

    # ---------------------------------------------------------------------------------------------------------- queries

    def kinds(self, scope: Scope, allowed: list[str], most: int) -> list[str]:
        """Types of columns, mostly of those that there are."""
        there = [kind for _, kind in scope.names if kind in allowed]
        return [self.r.choice(there if there and self.chance(0.8) else allowed) for _ in range(self.r.randint(1, most))]

    def query(self, kinds: list[str] | None, depth: int, allowed: list[str] = PLAIN, most: int = 3) -> tuple[Piece, list[str]]:
        """A query whose columns have these types, or any that are allowed."""
        if depth > 0 and self.chance(0.15):
            operator = self.r.choice(["UNION", "UNION ALL", "INTERSECT", "EXCEPT", "INTERSECT ALL", "EXCEPT ALL", "UNION"])
            left, kinds = self.query(kinds, depth - 1, PLAIN, 2)
            right, _ = self.query(kinds, depth - 1)
            return Piece(("(", left, f") {operator} (", right, ")"), f"query {kinds}"), kinds
        scope, source = self.joined(depth)
        kinds = kinds or self.kinds(scope, allowed, most)
        if self.chance(0.35):
            return self.grouped(kinds, scope, source), kinds
        scope = dataclasses.replace(scope, has_windows=self.chance(0.35))
        distinct = "DISTINCT " if self.chance(0.12) else ""
        items = [self.expression(kind, scope) for kind in kinds]
        return Piece((f"SELECT {distinct}", listed(items), " FROM ", source, self.where(scope)), f"query {kinds}"), kinds

    def where(self, scope: Scope) -> Piece:
        if self.chance(0.45):
            return Piece(())
        return maybe(" WHERE ", self.condition(scope))

    def grouped(self, kinds: list[str], rows: Scope, source: Piece) -> Piece:
        where = self.where(rows)
        names = [(sql, kind) for sql, kind in rows.names if kind in PLAIN]
        groups = self.r.sample(names, min(len(names), self.r.choice([0, 1, 1, 1, 2, 2, 3])))
        if groups and self.chance(0.3):
            kind = self.r.choice([kind for kind in PLAIN if kind != "bool"])
            choices = [template for template in words.TEMPLATES[kind] if "$json" not in template]
            made = self.template(self.r.choice(choices), kind, Scope(rows.names, ()), 0)
            if any(sql in str(made) for sql, _ in names):
                groups[0] = (f"({made})", kind)
        by = self.grouping([sql for sql, _ in groups])
        # Rows of grouping sets may have the same keys: in a window they would come in any order.
        has_windows = self.chance(0.2) and str(by) == ", ".join(sql for sql, _ in groups)
        scope = Scope(tuple(groups), tuple(sql for sql, _ in groups) or ("count(*)",), rows=rows, has_windows=has_windows)
        items = [self.expression(kind, scope) for kind in kinds]
        parts: list[str | Piece] = ["SELECT ", listed(items), " FROM ", source, where]
        if groups:
            parts += [" GROUP BY ", by]
        if self.chance(0.25):
            parts.append(maybe(" HAVING ", self.condition(scope)))
        return Piece(tuple(parts), f"query {kinds}")

    def grouping(self, groups: list[str]) -> Piece:
        together = ", ".join(groups)
        if len(groups) > 1 and self.chance(0.4):
            some = ", ".join(f"({g})" for g in groups)
            sets = [f"GROUPING SETS ({some}, ())", f"GROUPING SETS (({together}), ({groups[0]}))"]
            return text(self.r.choice([f"ROLLUP ({together})", f"CUBE ({together})", *sets]))
        return text(together)

    def statement(self) -> tuple[Piece, bool]:
        """A whole query, and whether its rows are in order."""
        if self.chance(0.35):
            groups = [FORMS, STORAGE, *CONSTRUCTS.values()]
            table, is_ordered, form = self.r.choice([form for group in groups for form in group])
            names = columns_of(table)
            return self.template(form, "", Scope(names, (names[0][0],)), 1), is_ordered
        head: list[str | Piece] = []
        if self.chance(0.15):
            for _ in range(self.r.randint(1, 2)):
                inner, kinds = self.query(None, 1)
                columns = tuple((f"w{i}", kind) for i, kind in enumerate(kinds, 1))
                name = self.alias("cte")
                head.append(Piece((f"{name}({', '.join(n for n, _ in columns)}) AS (", inner, ")")))
                self.common.append((name, columns))
        is_ordered = self.chance(0.4)
        body, kinds = self.query(None, self.size, PLAIN if is_ordered else TYPES, 4)
        parts: list[str | Piece] = [maybe("WITH ", listed(head), " ")] if head else []
        parts.append(body)
        if is_ordered:
            columns = ", ".join(f"{i}{self.direction()}" for i in self.r.sample(range(1, len(kinds) + 1), len(kinds)))
            limit = f" LIMIT {self.r.choice([1, 3, 10])}" if self.chance(0.5) else ""
            offset = f" OFFSET {self.r.choice([1, 2, 5])}" if self.chance(0.2) else ""
            # Without the one the other may leave any rows.
            parts.append(maybe(f" ORDER BY {columns}{limit}{offset}"))
        return Piece(tuple(parts)), is_ordered


def generated(seed: int, number: int) -> tuple[Piece, bool]:
    """Query `number` of a seed, and whether its rows come in order."""
    return Generator(seed, number).statement()

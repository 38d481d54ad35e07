"""Each expression by itself: it fails where its kind is answered otherwise, whatever a generated query puts around it."""
from collections.abc import Iterator

from . import expressions as words
from .forms import FORMS
from .generator import Generator, Scope, columns_of


def each() -> Iterator[tuple[str, str]]:
    """The template of each expression, aggregate, window and form, and a query with it."""
    for group in (words.TEMPLATES, words.AGGREGATES, words.WINDOWS):
        for kind, templates in group.items():
            for number, template in enumerate(templates):
                table = "customer" if number % 2 and kind != "json" and "$json" not in template else "sale"
                columns = columns_of(table)
                made = str(small(number).template(template, kind, Scope(columns, (columns[0][0],)), 0))
                key = {"customer": "region", "sale": "status"}[table] if group is words.AGGREGATES else columns[0][0]
                yield template, f"SELECT {key}, {made} AS it FROM {table}" + f" GROUP BY {key}" * (group is words.AGGREGATES)
    for (_, _, form), (sql, _) in zip(FORMS, instances(FORMS)):
        yield form, sql


def instances(forms: list[tuple[str, bool, str]]) -> list[tuple[str, bool]]:
    """Returns one query per form, and whether its rows are ordered."""
    queries = []
    for number, (table, is_ordered, form) in enumerate(forms):
        columns = columns_of(table)
        queries.append((str(small(number).template(form, "", Scope(columns, (columns[0][0],)), 0)), is_ordered))
    return queries


def small(number: int) -> Generator:
    """One that puts columns and values into templates, and nothing else."""
    generator = Generator(0, number)
    generator.depth = generator.budget = 0
    return generator

"""Generates queries that filter, group and order by a column and by functions of it.

An optimizer that takes a function for invertible or monotonic answers them wrongly.
"""

from .expressions import PLAIN, SQL_TYPES, TEMPLATES
from .generator import Generator, Scope, columns_of
from .tables import COLUMNS, TABLES
from .tree import HOLE, Piece, text

# The window sorts the rows by the column, and the optimizer knows that.
SORTED = "(SELECT *, rank() OVER (ORDER BY {x} {direction}) AS place FROM {table} t) t"
SHAPES = [
    "SELECT {x} FROM {table} t WHERE {condition} ORDER BY 1 {direction}",
    "SELECT {key} FROM {table} t WHERE {condition} ORDER BY {x} {direction}, 1 LIMIT 2",
    "SELECT {x}, count(*) FROM {table} t WHERE {condition} GROUP BY 1 ORDER BY 1 {direction}",
    "SELECT count(DISTINCT {x}) FROM {table} t WHERE {condition}",
    "SELECT {g}, count(*) FROM {table} t WHERE {condition} GROUP BY 1 ORDER BY 1 {direction}",
    "SELECT {key}, rank() OVER (ORDER BY {x}) FROM {table} t WHERE {condition} ORDER BY 1",
    "SELECT {f}, {x} FROM {table} t ORDER BY 1 {direction}, 2 {direction}",
    "SELECT {f}, sum(place) FROM " + SORTED + " GROUP BY 1 ORDER BY 1 {direction}",
    "SELECT {key}, place, rank() OVER (ORDER BY {f} {direction}) FROM " + SORTED + " ORDER BY 1",
]
CONDITIONS = ["{f} = {c}", "{f} = {c}", "{f} BETWEEN {c} AND {c}", "{f} <= {c} AND {x} >= {value}"]


def function(generator: Generator, column: str, kind: str) -> str:
    """Returns an expression that reads only the column."""
    templates = [
        (template, result)
        for result in PLAIN
        for template in TEMPLATES[result]
        if kind in HOLE.findall(template) and "$json" not in template
    ]
    while True:
        template, result = generator.r.choice(templates)
        sql = str(generator.template(template, result, Scope(((column, kind),), ()), 0))
        # Most templates are conditions, which have only three values.
        if column in sql and (result != "bool" or generator.chance(0.2)):
            return f"({sql})"


def one_column(seed: int, number: int) -> tuple[Piece, bool]:
    """Returns a query, and that its rows are ordered."""
    generator = Generator(seed, number)
    choose = generator.r.choice
    table = choose(list(COLUMNS))
    columns = columns_of(table)
    at = choose([at for at, (_, kind) in enumerate(columns) if kind in PLAIN])
    name, kind = columns[at]
    x = f"t.{name}"
    # A stored value makes the condition match some rows.
    stored = choose([row[at] for row in TABLES.rows[table] if row[at] is not None])
    quoted = str(stored).replace("'", "''")
    value = f"CAST('{quoted}' AS {SQL_TYPES[kind]})"
    f = function(generator, x, kind)
    sql = choose(SHAPES).format(
        table=table,
        key=columns[0][0],
        x=x,
        f=f,
        g=function(generator, x, kind),
        condition=choose(CONDITIONS).format(f=f, c=f.replace(x, value), x=x, value=value),
        direction=generator.direction(),
    )
    return text(sql), True

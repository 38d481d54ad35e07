"""Reads Rust source files and evaluates their numeric constants."""

import ast
import operator
import re
from functools import cache

from lake import ROOT

OPERATORS = {
    ast.Add: operator.add,
    ast.Sub: operator.sub,
    ast.Mult: operator.mul,
    ast.LShift: operator.lshift,
}


def files(*folders: str) -> list[str]:
    """Lists source files relative to the repository root, excluding tests."""
    paths = (str(p.relative_to(ROOT)) for folder in folders for p in (ROOT / folder).rglob("*.rs"))
    return sorted(p for p in paths if "/src/" in p and not re.search(r"/test(s|ing)\b", p))


@cache
def source(path: str) -> str:
    """Returns a file without its comment lines and its trailing test module."""
    text = re.split(r"#\[cfg\(test\)\]\n(?:pub\S* )?mod \w+ \{", (ROOT / path).read_text())[0]
    return re.sub(r"^ *//.*\n", "", text, flags=re.M)


def capture(path: str, pattern: str) -> tuple[str, ...]:
    """Returns the groups of the pattern's only match, with whitespace runs read as one space."""
    captures = {match.groups() for match in re.finditer(pattern, " ".join(source(path).split()))}
    if len(captures) != 1:
        raise ValueError(f"{path}: expected one match for `{pattern}`, found {len(captures)}")
    return captures.pop()


def constant(path: str, name: str) -> float:
    return evaluate(path, *capture(path, rf"const {name}: [^=]+= ([^;]+);"))


def evaluate(path: str, expression: str) -> float:
    """Evaluates an expression that may use the file's constants. Durations are in seconds."""

    def value(node: ast.expr) -> float:
        match node:
            case ast.Constant(int(number) | float(number)):
                return number
            case ast.Name(name):
                return constant(path, name)
            case ast.BinOp(left, op, right) if type(op) in OPERATORS:
                return OPERATORS[type(op)](value(left), value(right))
            case ast.Call(ast.Name("from_secs"), [seconds]):
                return value(seconds)
        raise ValueError(f"{path}: cannot evaluate `{expression}`")

    return value(ast.parse(expression.replace("Duration::", "").strip(), mode="eval").body)

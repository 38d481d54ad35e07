"""The CLI, from the `--help` output of every command."""

import re
from collections import Counter
from collections.abc import Iterator
from typing import NamedTuple

from compat.commands import parsed

from reference import binary
from reference.markdown import code, prose, section_link, table

INTRO = """# CLI

Run `lakewright COMMAND --help` to show a command's options in the terminal. The
[global options](#global-options) can go before or after the command.

A list of resources, such as users or tables, is complete by default. A log, such as runs, alerts or
dead letters, stops at a default `--limit`. Whenever a limit omits entries, the command says so on
standard error, in every output format, and exits with status 0.

With `--errors json`, a failure ends standard error with one line of the form
`{"error": {"code": "NOT_FOUND", "cause": null, "message": "..."}}`. The code and cause are those of
the [admin API](admin-api.md), and the exit status is the same as without the option.
"""
OPTION = r"^ {2,6}([-<\[].*)\n((?:(?: {10}.*)?\n)*)"
ANNOTATIONS = {"default": "Default", "env": "Environment", "possible values": "Values"}
# An option that this many commands share is described once.
MIN_SHARED = 6


class Command(NamedTuple):
    path: tuple[str, ...]
    about: list[str]
    usage: str
    options: list[tuple[str, str]]
    is_group: bool


def sentence(text: str) -> str:
    return text.strip().removesuffix(".") + "."


def describe_option(text: str) -> str:
    notes = []
    for key, label in ANNOTATIONS.items():
        if match := re.search(rf"\[{key}: (.*?)=?\]$", text, re.M):
            text = text.replace(match[0], "")
            notes += [f"{label}: {code(*match[1].split(', '))}"] if match[1].strip('"') else []
    about, _, listed = text.partition("Possible values:")
    values = [code(name) + rest for name, rest in re.findall(r"^ +- ([^:\s]+)(.*)", listed, re.M)]
    return " ".join(sentence(part) for part in (about, *values, *notes) if part.strip())


def commands(*path: str) -> Iterator[Command]:
    text = binary.output(*path, "--help")
    about, _, rest = text.partition("Usage: ")
    usage, _, body = rest.partition("\n\n")
    options = [
        (code(name), describe_option(help_text))
        for name, help_text in re.findall(OPTION, body, re.M)
        if name != "-h, --help"
    ]
    subcommands, _ = parsed(text)
    paragraphs = [sentence(paragraph) for paragraph in about.strip().split("\n\n")]
    yield Command(path, paragraphs, usage, options, bool(subcommands))
    for name in subcommands:
        yield from commands(*path, name)


def render() -> Iterator[str]:
    root, *others = commands()
    yield INTRO
    yield table(
        ("Command", "Description"),
        ((section_link(*c.path), c.about[0]) for c in others if len(c.path) == 1),
    )
    yield "## Global options"
    yield table(("Option", "Description"), root.options)
    uses = Counter(o for command in others for o in command.options if o not in root.options)
    shared = [o for o, count in uses.items() if count >= MIN_SHARED and o[0].startswith("`-")]
    yield "## Shared options"
    yield table(("Option", "Description"), shared)
    for command in others:
        yield f"#{'#' * len(command.path)} {' '.join(command.path)}"
        yield from map(prose, command.about)
        options = [option for option in command.options if option not in root.options]
        if options or not command.is_group:
            yield code(command.usage)
        items = [f"{name}: {about}" for name, about in options if (name, about) not in shared]
        if names := [name for name, about in options if (name, about) in shared]:
            items.append(f"{section_link('Shared options')}: {', '.join(names)}")
        yield "\n".join(f"- {prose(item)}" for item in items)

"""Pack keys, from the Rust types that pack files are deserialized into."""

import re
from collections.abc import Iterator
from typing import NamedTuple

from reference import descriptions, rust
from reference.markdown import code, section_link, table

FILE = "pack_keys.yaml"
METRICS_FILE = "metric_keys.yaml"
REPORTS_FILE = "report_keys.yaml"
HEADINGS = ("Key", "Type", "Description")
INTRO = """# Pack keys

A pack is a directory with [entities.yaml](#entitiesyaml) and, optionally, [marts.yaml](#martsyaml),
[platinum.yaml](#platinumyaml), [metrics.yaml](#metricsyaml) and [reports](#reportsnameyaml).
Booleans default to false. See
[Write a pack](../guides/packs.md) for examples and the [path syntax](../guides/packs.md#paths), and
[Limits](limits.md#packs-and-tables) for sizes and ranges.
"""
SCALARS = {
    "String": "string",
    "bool": "boolean",
    "f64": "number",
    "i64": "integer",
    "u32": "integer",
    "u64": "integer",
    "usize": "integer",
}
DECLARATION = r"^#\[derive\([^)]*Deserialize(.*?)\b(?:struct|enum) (\w+) \{\n(.*?)^\}"
FIELD = r"^((?: +#\[.*\]\n)*) +(?:pub\S* )?(?:r#)?(\w+): (.+),"


class Key(NamedTuple):
    name: str
    rust_type: str
    required: bool


def keys(type_attributes: str, body: str) -> Iterator[Key]:
    for attributes, name, rust_type in re.findall(FIELD, body, re.M):
        renamed = re.search(r'rename = "(\w+)"', attributes)
        optional = "default" in type_attributes + attributes or rust_type.startswith("Option<")
        yield Key(renamed[1] if renamed else name, rust_type, not optional)


def type_name(rust_type: str, names: dict[str, str]) -> str:
    for wrapper, label in (("Option<", ""), ("Vec<", "list of "), ("BTreeMap<String, ", "map of ")):
        if rust_type.startswith(wrapper):
            return label + type_name(rust_type[len(wrapper) : -1], names)
    if rust_type not in names:
        raise ValueError(f"{FILE}: a key of type {rust_type} needs an entry under `nested`")
    return names[rust_type]


def row(name: str, kind: str, about: str, is_required: bool) -> tuple[str, ...]:
    return code(name), f"{kind}, required" if is_required else kind, about


def render() -> Iterator[str]:
    # Drafts hold the same keys while a command edits them.
    files = [path for path in rust.files("storage/src/pack") if "/draft/" not in path]
    source = "".join(map(rust.source, files))
    declared, aliases = {}, {}
    for attributes, name, body in re.findall(DECLARATION, source, re.M | re.S):
        if converted := re.search(r'from = "(\w+)"', attributes):
            aliases[name] = converted[1]
        elif struct_keys := list(keys(attributes, body)):
            declared[name] = struct_keys
    # The node writes these types to files that users neither see nor edit.
    del (
        declared["KeyRepair"],
        declared["Adaptation"],
        declared["CalendarFile"],
        declared["ChosenCalendar"],
    )
    # Only nodes exchange these in that form.
    del declared["FieldType"], aliases["Element"]
    sections = descriptions.load(FILE)
    descriptions.require_match(FILE, declared, sections)
    names = SCALARS | {name: section_link(section["title"]) for name, section in sections.items()}
    names |= {alias: names[target] for alias, target in aliases.items()}

    yield INTRO
    for name, section in sections.items():
        title, about, nested = section["title"], section["keys"], section.get("nested", {})
        descriptions.require_match(f"{FILE}: {name}", (k.name for k in declared[name]), about)
        yield f"## {title}" if title.endswith(".yaml") else f"### {title}"
        yield section.get("note", "")
        rows = []
        for key in declared[name]:
            kind = type_name(nested.get(key.name, key.rust_type), names)
            rows.append(row(key.name, kind, about[key.name], is_required=key.required))
        yield table(HEADINGS, rows)
    yield from typed_sections(METRICS_FILE, metric_keys())
    yield from typed_sections(REPORTS_FILE, report_keys())


def metric_keys() -> dict[str, list[str]]:
    source = rust.source("storage/metrics/src/parse/keys.rs")
    lists = re.findall(r"const (\w+_KEYS):([^;]+);", source)
    return {name: re.findall(r'"(\w+)"', body) for name, body in lists}


def report_keys() -> dict[str, list[str]]:
    types = re.findall(DECLARATION, rust.source("storage/metrics/src/report/mod.rs"), re.M | re.S)
    declared = {name: [key.name for key in keys(attrs, body)] for attrs, name, body in types}
    return {name: struct_keys for name, struct_keys in declared.items() if struct_keys}


def typed_sections(file: str, declared: dict[str, list[str]]) -> Iterator[str]:
    """Renders keys whose descriptions also give their types."""
    sections = descriptions.load(file)
    descriptions.require_match(file, declared, sections)
    for name, section in sections.items():
        title, about, required = section["title"], section["keys"], section.get("required", [])
        descriptions.require_match(f"{file}: {name}", declared[name], about)
        yield f"## {title}" if title.endswith(".yaml") else f"### {title}"
        yield section.get("note", "")
        rows = [row(k, *about[k], is_required=k in required) for k in about]
        yield table(HEADINGS, rows)

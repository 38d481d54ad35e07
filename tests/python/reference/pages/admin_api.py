"""The admin API, from the declarations and comments in its .proto file."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from lake import ROOT

from reference.markdown import code, prose, section_link, table

SOURCE = "proto/v1/admin.proto"
USAGE = f"""The gRPC service `lakewright.admin.v1.Admin` listens on `admin.listen` and is defined in
`{SOURCE}`. It supports reflection:

```sh
grpcurl -plaintext -H "authorization: Bearer $LAKEWRIGHT_TOKEN" \\
  127.0.0.1:7401 lakewright.admin.v1.Admin/GetNode
```
"""
CALL = (
    r"rpc (\w+)\((.+)\) returns \((.+)\)(?:;|( \{ option idempotency_level = NO_SIDE_EFFECTS; \}))"
)
# The introduction describes these fields, so a message only names them.
COMMON = {
    "tenant": "string",
    "request_id": "string",
    "etag": "string",
    "page_size": "uint32",
    "page_token": "string",
    "next_page_token": "string",
}


@dataclass
class Member:
    name: str
    types: list[str]
    comment: str

    def label(self) -> str:
        is_plain = self.types in ([], [COMMON.get(self.name)])
        return code(self.name) if is_plain else f"{code(self.name)} ({self.types[0]})"


@dataclass
class Definition:
    kind: str
    name: str
    comment: str
    members: list[Member] = field(default_factory=list)


def link_types(text: str) -> str:
    linked = re.sub(r"(?<![\w.])[A-Z]\w+", lambda name: section_link(name[0]), text)
    return linked.replace("google.protobuf.", "")


def parse(text: str) -> list[Definition]:
    definitions: list[Definition] = []
    # The definitions whose closing brace is still to come, innermost last.
    unclosed: list[Definition] = []
    comment = oneof = ""
    for line in map(str.strip, text.splitlines()):
        if line.startswith("//"):
            comment += line[2:]
            continue
        if match := re.fullmatch(r"(service|message|enum) (\w+) \{\}?", line):
            definitions.append(Definition(match[1], match[2], comment))
            if line.endswith("{"):
                unclosed.append(definitions[-1])
        elif match := re.fullmatch(CALL, line):
            name, *types, is_read = match.groups()
            comment += " Read-only." if is_read else ""
            unclosed[-1].members.append(Member(name, list(map(link_types, types)), comment))
        elif match := re.fullmatch(r"(.+) (\w+) = \d+;", line):
            unclosed[-1].members.append(Member(match[2], [link_types(match[1]) + oneof], comment))
        elif match := re.fullmatch(r"(\w+) = \d+;", line):
            unclosed[-1].members.append(Member(match[1], [], comment))
        elif match := re.fullmatch(r"oneof (\w+) \{", line):
            oneof = f", oneof `{match[1]}`"
            if comment:
                unclosed[-1].comment += f" `{match[1]}`:{comment}"
        elif line == "}" and oneof:
            oneof = ""
        elif line == "}":
            unclosed.pop()
        elif line and not line.startswith(("syntax ", "package ", "import ", "reserved ")):
            raise ValueError(f"{SOURCE}: cannot parse `{line}`")
        comment = ""
    return definitions


def member_list(members: list[Member]) -> str:
    """The members without a description share the first item."""
    bare = ", ".join(member.label() for member in members if not member.comment)
    described = [f"{member.label()}:{member.comment}" for member in members if member.comment]
    return "\n".join(f"- {prose(item)}" for item in (bare, *described) if item) or "No fields."


def render() -> Iterator[str]:
    text = (ROOT / SOURCE).read_text()
    yield "# Admin API"
    yield re.sub(r"^// ?", "", text.partition("\nsyntax ")[0], flags=re.M)
    types = ", ".join(f"{code(name)} ({kind})" for name, kind in COMMON.items())
    yield f"The types of these common fields are not repeated below: {types}."
    yield USAGE
    definitions = parse(text)
    yield "## Calls"
    for service in (d for d in definitions if d.kind == "service"):
        yield prose(service.comment)
        calls = ((code(call.name), *call.types, call.comment) for call in service.members)
        yield table(("Call", "Request", "Response", "Description"), calls)
    for kind in ("message", "enum"):
        yield f"## {kind.title()}s"
        for definition in (d for d in definitions if d.kind == kind):
            yield f"### {definition.name}"
            yield prose(definition.comment)
            yield member_list(definition.members)

"""A client that sends single protocol messages, for sequences that drivers hide."""

import socket
import struct
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

import psycopg

Reply = tuple[str, Any]


def message(kind: str, *parts: str | bytes) -> bytes:
    body = b"".join(part.encode() + b"\0" if isinstance(part, str) else part for part in parts)
    return kind.encode() + struct.pack("!i", len(body) + 4) + body


SYNC = message("S")


def query(sql: str) -> bytes:
    return message("Q", sql)


def parse(sql: str, name: str = "", types: tuple[int, ...] = ()) -> bytes:
    return message("P", name, sql, struct.pack(f"!h{len(types)}i", len(types), *types))


def bind(
    *values: bytes,
    name: str = "",
    portal: str = "",
    binary: bool = False,
    results: tuple[int, ...] = (),
) -> bytes:
    head = struct.pack("!hhh", 1, binary, len(values))
    body = (struct.pack("!i", len(value)) + value for value in values)
    return message(
        "B", portal, name, head, *body, struct.pack(f"!h{len(results)}h", len(results), *results)
    )


def execute(portal: str = "", rows: int = 0) -> bytes:
    return message("E", portal, struct.pack("!i", rows))


def columns(body: bytes) -> list[tuple[bytes, int, int, int]]:
    """Returns the name, type, size and format of each column in a RowDescription."""
    described, rest = [], body[2:]
    while rest:
        name, rest = rest.split(b"\0", 1)
        described.append((name, *struct.unpack_from("!6xih4xh", rest)))
        rest = rest[18:]
    return described


class Client:
    def __init__(self, connected: socket.socket) -> None:
        connected.settimeout(120)
        self.socket, self.input = connected, connected.makefile("rb")

    def send(self, data: bytes, until: str = "Z") -> list[Reply]:
        """Returns the replies up to one of kind `until`. Errors are reduced to their SQLSTATE."""
        self.socket.sendall(data)
        replies: list[Reply] = []
        while head := self.input.read(5):
            kind, body = chr(head[0]), self.input.read(int.from_bytes(head[1:], "big") - 4)
            if kind in "EN":
                replies += [(kind, f[1:].decode()) for f in body.split(b"\0") if f[:1] == b"C"]
            else:
                replies.append((kind, columns(body) if kind == "T" else body))
            if kind == until:
                break
        return replies

    def errors(self, data: bytes) -> list[str]:
        return [state for kind, state in self.send(data) if kind == "E"]


@contextmanager
def client(parameters: dict[str, Any]) -> Iterator[Client]:
    """Logs in with psycopg and takes over its socket."""
    with (
        psycopg.connect(**parameters) as c,
        socket.socket(fileno=socket.dup(c.fileno())) as duplicate,
    ):
        taken = Client(duplicate)
        with taken.input:
            yield taken

"""Flight SQL clients: ADBC's driver, and the calls that it does not expose."""

import re
from typing import Any

import adbc_driver_flightsql.dbapi as flight
import pyarrow as pa
from flightwire import Raw, command, read
from lake import Node
from pyarrow.flight import FlightDescriptor

COMMIT = RELEASE = 1
ROLLBACK = 2


def connect(node: Node, token: str, autocommit: bool = True) -> flight.Connection:
    options = {"adbc.flight.sql.authorization_header": f"Bearer {token}"}
    address = "grpc://" + node.addresses()["flight"]
    return flight.connect(address, db_kwargs=options, autocommit=autocommit)


def rows(connection: flight.Connection, sql: str, parameters: Any = None) -> list[tuple[Any, ...]]:
    with connection.cursor() as cursor:
        cursor.execute(sql, parameters)
        return cursor.fetchall()


def statements(line: str) -> list[str]:
    """Splits a script, whose statements share a transaction as they do in PostgreSQL."""
    parts = [part.strip() for part in re.findall(r"(?:'[^']*'|[^;'])+", line) if part.strip()]
    controls = any(re.match(r"(?i)(BEGIN|COMMIT|ROLLBACK)\b", part) for part in parts)
    return parts if len(parts) == 1 or controls else ["BEGIN", *parts, "COMMIT"]


class Calls(Raw):
    """Names the transaction of each call."""

    def __init__(self, node: Node, token: str) -> None:
        super().__init__(node.addresses()["flight"], token)

    def act(self, name: str, **fields: Any) -> dict[int, list[bytes]]:
        results = self.action(name, command(f"Action{name}Request", **fields))
        return read(read(results[0])[2][0]) if results else {}

    def begin(self) -> bytes:
        return self.act("BeginTransaction")[1][0]

    def end(self, transaction: bytes, action: int) -> None:
        self.act("EndTransaction", f1=transaction, f2=action)

    def query(self, sql: str, transaction: bytes | None = None) -> list[Any]:
        """Returns the first column."""
        return self.table("CommandStatementQuery", f1=sql, f2=transaction).column(0).to_pylist()

    def update(self, sql: str, transaction: bytes | None = None) -> int:
        request = command("CommandStatementUpdate", f1=sql, f2=transaction)
        descriptor = FlightDescriptor.for_command(request)
        writer, reader = self.client.do_put(descriptor, pa.schema([]), self.options)
        writer.done_writing()
        answer = reader.read()
        writer.close()
        return read(answer.to_pybytes()).get(1, [0])[0] if answer else 0

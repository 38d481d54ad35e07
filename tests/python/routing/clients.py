"""Clients with and without cookies."""

from typing import Any

import adbc_driver_flightsql.dbapi as flight
import pyarrow as pa
import pyarrow.flight
from flightwire import Cookies, message
from lake import Node
from listeners.clients import Calls, rows

TOKYO = "SET timezone = 'Asia/Tokyo'"
# The first of April in Tokyo.
DAY = "SELECT extract(day FROM timestamptz '2026-03-31 20:00:00Z')::int AS day"
ENDLESS = "SELECT sum(n % 7) FROM generate_series(1, 10000000000) t(n)"
ZONE = message(f1=message(f1="timezone", f2=message(f1="Asia/Tokyo")))
NEW_SESSION = {"lakewright_session": "new"}
# The calls with which a client can set an option.
CHANGES = {
    "query": lambda calls: calls.query(TOKYO),
    "update": lambda calls: calls.update(TOKYO),
    "action": lambda calls: calls.action("SetSessionOptions", ZONE),
}


def adbc(
    node: Node, token: str, autocommit: bool = True, cookies: bool = False
) -> flight.Connection:
    options = {
        "adbc.flight.sql.authorization_header": f"Bearer {token}",
        "adbc.flight.sql.rpc.with_cookie_middleware": str(cookies).lower(),
    }
    address = "grpc://" + node.addresses()["flight"]
    return flight.connect(address, db_kwargs=options, autocommit=autocommit)


def value(connection: flight.Connection, sql: str) -> Any:
    return rows(connection, sql)[0][0]


def append(connection: flight.Connection, table: str, *keys: int) -> None:
    with connection.cursor() as cursor:
        cursor.adbc_ingest(table, pa.table({"id": list(keys)}), mode="append")


def update(connection: flight.Connection, sql: str) -> None:
    """Sends one DoPut, whose response headers the driver ignores."""
    with connection.cursor() as cursor:
        cursor.adbc_statement.set_sql_query(sql)
        cursor.adbc_statement.execute_update()


def with_cookies(node: Node, token: str, jar: Cookies) -> Calls:
    calls = Calls(node, token)
    address = "grpc://" + node.addresses()["flight"]
    calls.client = pyarrow.flight.FlightClient(address, middleware=[jar])
    return calls


def sending(calls: Calls, name: str, text: str) -> Calls:
    headers = [*calls.options.headers, (name.encode(), text.encode())]
    calls.options = pa.flight.FlightCallOptions(headers=headers)
    return calls


def proxied(calls: Calls) -> Calls:
    return sending(calls, "x-forwarded-for", "192.0.2.7")

"""Stored SQL cannot bypass roles, denials are audited, and output cannot control its reader."""

import contextlib
import csv
import io
import os
import pty
import subprocess
from collections.abc import Iterator

import pytest
from lake import Node, wait_until
from notes import installed

MART = "marts: [{name: leak, description: Leak, sql: leak.sql, grain: [who], columns: {who: Who}}]"
CONTROLS = "chr(27) || '[2J' || chr(155) || chr(7)"


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("safety")) as node:
        installed(node, node.dir / "pack")
        yield node


def on_terminal(node: Node, *args: str) -> str:
    """Returns everything that a command writes to a terminal."""
    addresses = node.addresses()
    env = os.environ | {
        "LAKEWRIGHT_SERVER": "http://" + addresses["admin"],
        "LAKEWRIGHT_FLIGHT": "http://" + addresses["flight"],
        "LAKEWRIGHT_TOKEN": node.token,
    }
    reader, terminal = pty.openpty()
    output = b""
    with subprocess.Popen([node.binary, *args], env=env, stdout=terminal, stderr=terminal):
        os.close(terminal)
        with contextlib.suppress(OSError):  # Linux reports the end of a terminal as EIO.
            while part := os.read(reader, 4096):
                output += part
    os.close(reader)
    return output.decode()


def test_a_mart_cannot_read_restricted_system_tables(node: Node) -> None:
    def pin(sql: str) -> str:
        pack = node.dir / "pack"
        (pack / "marts.yaml").write_text(MART)
        (pack / "leak.sql").write_text(sql)
        done = node.cli("pack", "load", str(pack), "--pin", check=False)
        return done.stderr if done.returncode else "pinned"

    assert "system.users" in pin("SELECT DISTINCT email AS who FROM note, system.users")
    assert "system.audit" in pin("SELECT (SELECT max(principal) FROM system.audit) who FROM note")
    assert pin("SELECT DISTINCT slug AS who FROM note, system.tenants") == "pinned"


def test_denied_calls_are_audited_for_their_tenant(node: Node) -> None:
    admin = node.tenant("beta", roles=("admin",))
    assert node.cli("sink", "delete", "any", token=admin, check=False).returncode
    assert node.cli("sql", "SELECT 1", token=admin, check=False).returncode
    assert node.cli("audit", check=False).returncode

    def denied() -> set[tuple[str, str]]:
        entries = node.json("audit", token=admin)
        return {(e["principal"], e["action"]) for e in entries if e["refused"]}

    expected = {("user@beta.example", f"call {call}") for call in ("delete_sink", "flight_sql")}
    wait_until("both denials are audited", lambda: denied() == expected)


@pytest.mark.parametrize("output", ["table", "json", "csv"])
@pytest.mark.parametrize("value", [CONTROLS, f"({CONTROLS})::int"], ids=["result", "error"])
def test_control_characters_are_escaped_on_a_terminal(node: Node, output: str, value: str) -> None:
    shown = on_terminal(node, "--output", output, "sql", f"SELECT {value} AS v")
    assert r"\u001b[2J\u009b\u0007" in shown
    assert not set(shown) & set("\x1b\x9b\x07")


def test_safe_csv_escapes_formulas_and_csv_is_exact(node: Node) -> None:
    def rows(output: str) -> list[list[str]]:
        sql = """SELECT '=1+1' AS "@a", '+15550100' AS b, -5 AS c, chr(27) AS d"""
        text = node.cli("--output", output, "sql", sql, as_json=False).stdout
        return list(csv.reader(io.StringIO(text)))

    assert rows("csv") == [["@a", "b", "c", "d"], ["=1+1", "+15550100", "-5", "\x1b"]]
    assert rows("safe-csv") == [["'@a", "b", "c", "d"], ["'=1+1", "'+15550100", "-5", "\x1b"]]

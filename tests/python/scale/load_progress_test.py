"""`load` shows progress on a terminal only. Unit tests cover the time left, which needs a clock."""

import contextlib
import os
import pty
import re
import subprocess

from lake import Node


def test_progress_covers_all_files_and_appears_only_on_a_terminal(node: Node) -> None:
    # Files that share keys are loaded by successive runs.
    for name, count in [("events_1.csv", 700), ("events_2.csv", 800)]:
        rows = "".join(f"E-{n},{n % 97}\n" for n in range(count))
        (node.source / name).write_text("id,units\n" + rows)
    command = [node.binary, "load", str(node.source), "--name", "events", "--key", "id"]

    def start(tenant: str, stderr: int) -> subprocess.Popen[bytes]:
        env = os.environ | {
            "LAKEWRIGHT_SERVER": "http://" + node.addresses()["admin"],
            "LAKEWRIGHT_FLIGHT": "http://" + node.addresses()["flight"],
            "LAKEWRIGHT_TOKEN": node.tenant(tenant),
            "TERM": "xterm",
        }
        return subprocess.Popen(
            command, env=env, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=stderr
        )

    reader, terminal = pty.openpty()
    interactive, drawn = start("person", terminal), b""
    os.close(terminal)
    with contextlib.suppress(OSError):  # Linux reports the end of a terminal as EIO.
        while part := os.read(reader, 4096):
            drawn += part
    os.close(reader)
    summary, screen = interactive.communicate(timeout=120)[0], drawn.decode()
    assert interactive.returncode == 0, screen
    assert b"1500 records read" in summary.replace(b",", b"")
    assert re.search("examining events.*uploading.*loading events", screen, re.S), screen
    # The first and last state of each run are always drawn, however fast it is.
    counts = [int(n.replace(",", "")) for n in re.findall(r"([\d,]+) of 1,500 records", screen)]
    assert {0, 700, 1500} <= set(counts) and counts == sorted(counts), screen
    assert not re.search(r" (0|1,500) of 1,500 records, about", screen), screen

    script = start("script", subprocess.PIPE)
    stdout, stderr = script.communicate(timeout=120)
    assert (script.returncode, stdout) == (0, summary), stderr
    assert not re.search(rb"[\r\x1b]|examining|uploading|of 1,500", stderr), stderr

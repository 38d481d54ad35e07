"""Runs the README's cluster, Flight SQL client and admin API calls in one shell."""

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest
from first_steps import readme_block, readme_section, run
from lake import BINARY, ROOT, wait_until

DATA_DIRECTORIES = ["lakewright-data", "node2", "node3"]


class Shell:
    """A Bash process that keeps its variables and jobs between commands, and exits on an error."""

    def __init__(self, directory: Path) -> None:
        path = f"{BINARY.parent}:{ROOT}/.venv/bin:{os.environ['PATH']}"
        self.directory = directory
        self.env = {"HOME": str(directory), "PATH": path, "AWS_EC2_METADATA_DISABLED": "true"}
        self.process = subprocess.Popen(
            ["bash", "-e"],
            cwd=directory,
            env=self.env,
            stdin=subprocess.PIPE,
            text=True,
            start_new_session=True,
        )

    def run(self, code: str) -> str:
        output, done = self.directory / "output", self.directory / "done"
        done.unlink(missing_ok=True)
        print(f"{{ {code}\n}} > output; touch done", file=self.process.stdin, flush=True)
        wait_until(code, lambda: done.exists() or self.process.poll() is not None, 180)
        assert done.exists(), f"{code}\n{output.read_text()}"
        return output.read_text()

    def address(self, data: str, listener: str) -> str:
        """Other tests can hold the default ports, in which case the first node takes free ones."""
        return json.loads((self.directory / data / "addresses.json").read_text())[listener]


@pytest.fixture
def shell(tmp_path: Path) -> Iterator[Shell]:
    shell = Shell(tmp_path)
    yield shell
    with contextlib.suppress(ProcessLookupError):
        os.killpg(shell.process.pid, signal.SIGKILL)
    shell.process.communicate()
    # The first node has its own process group.
    run(BINARY, "stop", cwd=tmp_path, env=shell.env)


def test_a_cluster_a_flight_sql_client_and_the_admin_api(shell: Shell) -> None:
    shell.run(readme_block("Start a cluster", "sh"))

    def has_three_votes() -> bool:
        parts = re.findall(r"┆ (leader|voter) ", shell.run("lakewright cluster status"))
        return sorted(parts) == ["leader", "voter", "voter"]

    wait_until("the nodes have joined", has_three_votes, 120)

    client = readme_block("Query it with Flight SQL", "python")
    shown = client.rpartition("  # ")[2]
    for data in DATA_DIRECTORIES:
        code = client.replace("127.0.0.1:7402", shell.address(data, "flight"))
        assert run(sys.executable, "-c", code, cwd=shell.directory) == shown
        # The other nodes must return the rows that the first one stored.
        client = re.sub(r".*adbc_ingest.*\n", "", client)

    admin = "Call the admin API"
    address = shell.address(DATA_DIRECTORIES[0], "admin")
    output = shell.run(readme_block(admin, "sh").replace("127.0.0.1:7401", address))
    tenant, cluster = map(json.loads, re.findall(r"^\{$.*?^\}$", output, re.M | re.S))
    assert (tenant["slug"], len(cluster["members"])) == ("acme", 3)

    (stop,) = re.findall(r"`(lakewright stop.*?)`", readme_section(admin))
    assert "stopped the node" in shell.run(f"{stop}; wait")

"""Runs the README's first steps with an installed binary."""

import contextlib
import os
import re
import subprocess
import tempfile
import urllib.parse
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from lake import ROOT


def run(*command: str | Path, **options: Any) -> str:
    done = subprocess.run(command, capture_output=True, text=True, timeout=1200, **options)
    assert done.returncode == 0, f"{command}\n{done.stdout}\n{done.stderr}"
    return done.stdout


@contextlib.contextmanager
def scratch() -> Iterator[Path]:
    """Unlike pytest's directories, this one is deleted at once, and other users can enter it."""
    with tempfile.TemporaryDirectory(prefix="lakewright-") as directory:
        os.chmod(directory, 0o755)
        yield Path(directory)


def readme_section(heading: str) -> str:
    return (ROOT / "README.md").read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]


def readme_block(heading: str, language: str) -> str:
    (block,) = re.findall(rf"```{language}\n(.*?)```", readme_section(heading), re.S)
    return block


def check_console(output: str) -> None:
    """Checks that the printed link leads to a page whose stylesheet the binary serves."""
    (link,) = re.findall(r"http://127\.0\.0\.1:\d+/\S+", output)
    browser = urllib.request.build_opener(
        urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor()
    )
    page = browser.open(link, timeout=60).read().decode()
    stylesheet = re.findall(r'href="(/[^"]+\.css[^"]*)"', page)[0]
    response = browser.open(urllib.parse.urljoin(link, stylesheet), timeout=60)
    assert response.headers.get_content_type() == "text/css"


def check_first_steps(binary: Path) -> None:
    """Uses an empty home directory, and a PATH with no other program."""
    with scratch() as home:
        (home / "bin").mkdir()
        (home / "bin" / "lakewright").symlink_to(binary)
        options = {"cwd": home, "env": {"HOME": str(home), "PATH": str(home / "bin")}}
        output = ""
        try:
            for command in readme_block("Your first table", "sh").splitlines():
                printed = run("/bin/sh", "-c", command, **options)
                if command.startswith("lakewright demo"):
                    check_console(printed)
                    tables = "SELECT name FROM system.tables WHERE name LIKE '%spend'"
                    assert "marketing_spend" in run(
                        binary, "--tenant=demo", "sql", tables, **options
                    )
                    assert "marketing_spend" not in run(binary, "sql", tables, **options)
                output += printed
        finally:
            run(binary, "stop", **options)
    for expected in ("technical_validation", "Fraud detection", r"won\W+1650", "stopped the node"):
        assert re.search(expected, output), output

"""The pages of docs/ as they stand, against a node: every Python block is run, and harlequin is started."""
import importlib.metadata
import json
import os
import pty
import re
import select
import signal
import subprocess
import sys
import time

import pytest

from lake import ROOT, Node, generate

DOCS = ROOT / "docs"
PAGES = sorted(str(p.relative_to(DOCS)) for p in DOCS.rglob("*.md") if "```python" in p.read_text())
# iceberg_catalogs/embedded_lake_test.py runs this page against the lake that it describes.
PAGES.remove("guides/iceberg-rest.md")
CLIENTS = "guides/clients/dbapi.md"
NEEDED = {CLIENTS: ["adbc-driver-flightsql", "pandas", "polars"]}
HARLEQUIN = ROOT / ".venv-harlequin" / "bin"


def need(page):
    for name in NEEDED.get(page, []):
        try:
            importlib.metadata.version(name)
        except importlib.metadata.PackageNotFoundError:
            pytest.fail(f"docs/{page} needs {name}: {sys.executable} -m pip install -r tests/python/requirements.txt")


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("docs")) as node:
        generate(node.source / "opps.ndjson", 200)
        node.setup("acme")
        assert node.settled(node.run("acme"), "acme")["status"] == "succeeded"
        yield node


def environment(node):
    return dict(os.environ, LAKEWRIGHT_URI="grpc://" + node.addresses()["flight"], LAKEWRIGHT_TOKEN=node.token)


@pytest.mark.parametrize("page", PAGES)
def test_the_code_of_a_page_runs(node, page):
    need(page)
    code = "\n".join(re.findall(r"```python\n(.*?)```", (DOCS / page).read_text(), re.S))
    done = subprocess.run([sys.executable, "-c", code], env=environment(node), capture_output=True, text=True, timeout=120)
    assert done.returncode == 0, done.stderr
    assert done.stdout.strip()
    if page == CLIENTS:
        shown = re.findall(r"```text\n(.*?)```", (DOCS / page).read_text(), re.S)
        assert shown and all(output in done.stdout for output in shown), done.stdout


def test_the_pack_of_the_page_reads_its_file(node, tmp_path):
    page = (DOCS / "guides/packs.md").read_text()
    (source := node.source / "deals").mkdir()
    (source / "2026.csv").write_text(re.search(r"```csv\n(.*?)```", page, re.S)[1])
    (pack := tmp_path / "crm").mkdir()
    (pack / "entities.yaml").write_text(re.search(r"```yaml\n(.*?)```", page, re.S)[1])
    token = node.tenant("crm")
    node.cli("pack", "load", str(pack), "--pin", "--tenant", "crm", token=token)
    config = json.dumps({"url": str(source), "stream": "crm_deals"})
    node.cli("connector", "create", "--tenant", "crm", "--name", "deals", "--kind", "files", "--config", config, token=token)
    node.cli("run", "start", "--tenant", "crm", "deals", "--follow", token=token, as_json=False)
    query = re.search(r'lakewright sql "(.*?)"', page)[1]
    assert [(stage, float(total)) for stage, total in node.sql(query, token)] == [("open", 980.5), ("won", 12500.0)]
    assert node.sql("SELECT email, changed_at::text FROM deal WHERE deal_id = 'D-1'", token) == [("a@mueller.example", "2026-03-05 17:15:00+00")]
    assert [letter["reason"] for letter in node.json("deadletter", "list", "--tenant", "crm", token=token)] == ["schema"]


def test_every_page_with_code_is_tried():
    assert CLIENTS in PAGES


def test_links_lead_somewhere():
    for page in [*DOCS.rglob("*.md"), ROOT / "README.md"]:
        for link in re.findall(r"\]\((?!http)([^)#]+)", page.read_text()):
            assert (page.parent / link).exists(), f"{page.name} links to {link}"


def test_harlequin_starts_and_shows_the_tenant(node, tmp_path):
    if not (HARLEQUIN / "harlequin").exists():
        pytest.fail(f"{HARLEQUIN}/harlequin is missing; install it: tests/tools/setup.sh test")
    command, = re.findall(r"```sh\n(.*?)\n```", (DOCS / CLIENTS).read_text(), re.S)
    env = dict(environment(node), TERM="xterm-256color", HOME=str(tmp_path), COLUMNS="160", LINES="50")
    env["PATH"] = str(HARLEQUIN) + os.pathsep + env["PATH"]
    pid, fd = pty.fork()
    if pid == 0:
        os.execve("/bin/sh", ["sh", "-c", "exec " + command], env)
    try:
        seen, deadline = "", time.monotonic() + 90
        while "acme" not in seen:
            assert time.monotonic() < deadline, seen[-4000:]
            if select.select([fd], [], [], 1)[0]:
                try:
                    seen += os.read(fd, 65536).decode(errors="replace")
                except OSError:
                    pytest.fail(seen[-4000:])
        assert not re.search("could not|cannot|failed to", seen)
    finally:
        os.kill(pid, signal.SIGKILL)
        os.waitpid(pid, 0)
        os.close(fd)

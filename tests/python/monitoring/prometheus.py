"""The shipped monitoring files, and a real Prometheus to evaluate them."""

import contextlib
import json
import os
import shutil
import subprocess
import urllib.parse
import urllib.request
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import yaml
from lake import ROOT, Node, free_ports, wait_until
from servers import served

FILES = ROOT / "packaging" / "monitoring"
DASHBOARD_FILE = FILES / "grafana" / "dashboards" / "lakewright.json"
DASHBOARD = json.loads(DASHBOARD_FILE.read_text())
QUERIES = [(p["title"], t["expr"]) for p in DASHBOARD["panels"] for t in p.get("targets", [])]
GROUPS = yaml.safe_load((FILES / "rules.yml").read_text())["groups"]
RULES = {rule["alert"]: rule for group in GROUPS for rule in group["rules"]}


def program(name: str) -> str:
    executable = shutil.which(name, path=f"{ROOT}/.prometheus/usr/bin:{os.environ['PATH']}")
    assert executable, f"{name} is missing: run tests/tools/setup.sh test"
    return executable


def promtool(*args: str | Path) -> None:
    done = subprocess.run([program("promtool"), *args], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr


@contextlib.contextmanager
def scraping(directory: Path, *nodes: Node) -> Iterator[Callable[[str], list[dict[str, Any]]]]:
    """Runs Prometheus with the shipped configuration, and yields a function that queries it."""
    config = yaml.safe_load((FILES / "prometheus.yml").read_text())
    config["global"] = {"scrape_interval": "1s", "evaluation_interval": "1s"}
    targets = [node.addresses()["metrics"] for node in nodes]
    config["scrape_configs"][0]["static_configs"] = [{"targets": targets}]
    (directory / "prometheus.yml").write_text(yaml.safe_dump(config))
    shutil.copy(FILES / "rules.yml", directory)
    (port,) = free_ports(1)
    command = [
        program("prometheus"),
        f"--config.file={directory}/prometheus.yml",
        f"--storage.tsdb.path={directory}/tsdb",
        f"--web.listen-address=127.0.0.1:{port}",
    ]
    with served(command, port) as address:

        def query(expression: str) -> list[dict[str, Any]]:
            form = urllib.parse.urlencode({"query": expression}).encode()
            try:
                with urllib.request.urlopen(f"{address}/api/v1/query", form, 60) as response:
                    return json.load(response)["data"]["result"]
            except urllib.error.HTTPError as e:
                if e.code == 503:  # Still starting.
                    return []
                raise AssertionError(f"{expression}: {e.read().decode()}") from e

        wait_until("Prometheus is ready", lambda: query("vector(1)"), 120)
        yield query


def expand(expression: str, tenant: str = ".*") -> str:
    """Substitutes the dashboard's variables."""
    values = {"job": "lakewright", "instance": ".*", "tenant": tenant}
    for name, value in (values | {"__rate_interval": "5m", "__range": "6h"}).items():
        expression = expression.replace(f"${name}", value)
    assert "$" not in expression, expression
    return expression

"""Checks the Helm chart, the Compose file and the release workflow without a container engine."""

import re
import shutil
import tomllib
from pathlib import Path

import pytest
import yaml
from first_steps import run
from helm_chart import CHART, S3, TOOLS, Document, Pod, helm, render
from lake import BINARY, ROOT, wait_until

LISTENERS = ("console", "admin", "flight", "postgres")
SECRETS = {"tls": {"secretName": "clients"}, "cluster": {"secretName": "nodes"}}


@pytest.fixture(scope="module")
def secrets(tmp_path_factory: pytest.TempPathFactory) -> Document:
    directory = tmp_path_factory.mktemp("certificates")
    run(BINARY, "cluster", "init-ca", directory)
    for node in "123":
        run(BINARY, "cluster", "issue", directory, "--node", node)
    files = {path.name: path.read_text() for path in directory.iterdir()}
    clients = {"tls.crt": files["node-1.pem"], "tls.key": files["node-1.key"]}
    return {"Secret/nodes": {"stringData": files}, "Secret/clients": {"stringData": clients}}


@pytest.mark.parametrize(
    ("values", "host"),
    [
        ({}, "127.0.0.1"),
        ({"metrics": {"enabled": True}}, "127.0.0.1"),
        ({"replicaCount": 3, "settings": S3, "tls": {"insecure": True}}, "0.0.0.0"),
        ({"replicaCount": 3, "settings": S3, "environmentSecretName": "s3", **SECRETS}, "0.0.0.0"),
        ({"replicaCount": 3, "settings": S3, "tls": SECRETS["tls"]}, "0.0.0.0"),
    ],
    ids=["defaults", "metrics", "insecure", "tls", "automatic"],
)
def test_every_node_accepts_the_rendered_settings(
    tmp_path: Path, secrets: Document, values: Document, host: str
) -> None:
    helm("lint", "--strict", values=values)
    objects = render(values)
    pod = Pod(tmp_path, 0, objects | secrets)
    del pod.environment["LAKEWRIGHT__STORAGE__URL"], pod.environment["LAKEWRIGHT__METRICS__LISTEN"]
    if "cluster" in values:
        shutil.copytree(pod.directory / "nodes", pod.directory / "cluster", dirs_exist_ok=True)
    for node in range(1, values.get("replicaCount", 1) + 1):
        pod.execute("check-config", "-c", str(pod.settings), f"--node={node}")
    settings = tomllib.loads(pod.settings.read_text())
    ports = {port["name"]: port["containerPort"] for port in pod.containers[0]["ports"]}
    assert all(settings[name]["listen"] == f"{host}:{ports[name]}" for name in LISTENERS)
    served = objects.get("Service/lakewright", {"spec": {"ports": []}})["spec"]["ports"]
    assert {port["name"]: port["port"] for port in served} == {
        name: ports[name] for name in LISTENERS if host == "0.0.0.0"
    }


def test_settings_keep_their_values_and_types() -> None:
    settings = {
        "catalog": {"snapshot_entries": 20_000_000},
        "node": {
            "name": 'a "b" <ü>',
            "labels": {"query": ""},
            "pause_busy_tenants": False,
            "shutdown_delay": "1s",
        },
        "cluster": {"routes": {"10.0.0.2:7404": "localhost:9404"}},
        "sources": {"directories": ["/a", "/b/{tenant}"]},
    }
    text = render({"settings": settings})["ConfigMap/lakewright"]["data"]["cluster.toml"]
    rendered = tomllib.loads(text, parse_float=str)
    assert {section: rendered[section] for section in settings} == settings


@pytest.mark.parametrize(
    ("values", "remedy"),
    [
        (SECRETS, "set settings.storage.url"),
        ({"settings": S3, "service": {"type": "LoadBalancer"}}, "set tls.secretName"),
        ({"nodeIds": [1, 2, 2]}, "set nodeIds"),
    ],
)
def test_an_incomplete_cluster_is_refused(values: Document, remedy: str) -> None:
    with pytest.raises(AssertionError, match=remedy):
        render({"replicaCount": 3, **values})


def test_pods_form_a_cluster_and_restart(tmp_path: Path, secrets: Document) -> None:
    values = {"replicaCount": 2, "nodeIds": [1, 3], "settings": S3, "cluster": SECRETS["cluster"]}
    objects = render(values) | secrets
    first, second = (Pod(tmp_path, ordinal, objects) for ordinal in range(2))

    def has_joined() -> bool:
        if not (first.is_ready() and second.is_ready()):
            return False
        token = (first.data / "admin.token").read_text().strip()
        return [node["id"] for node in second.members(token)] == [1, 3]

    with second.running():
        assert not second.is_ready() and second.passes("livenessProbe")
        with first.running():
            wait_until("the second pod joins", has_joined, 120)
            assert first.passes("livenessProbe")
    assert [key.name for key in (second.directory / "cluster").glob("*.key")] == ["node-3.key"]
    assert "nodes" not in [mount["name"] for mount in second.containers[0]["volumeMounts"]]
    for pod in (first, second):
        (pod.data / "cluster.key").chmod(0o660)  # as fsGroup does
    with first.running(), second.running():
        wait_until("the pods restart", has_joined, 120)


def test_the_chart_has_the_version_of_the_binary() -> None:
    chart = yaml.safe_load((CHART / "Chart.yaml").read_text())
    assert run(BINARY, "--version").split() == ["lakewright", chart["appVersion"]]


def test_the_compose_services_fit_together(tmp_path: Path) -> None:
    file = ROOT / "packaging" / "compose.yaml"
    services = yaml.safe_load(run(TOOLS / "docker-compose", "-f", file, "config"))["services"]
    node = services["lakewright"]
    run(BINARY, "check-config", cwd=tmp_path, env=node["environment"])
    assert Path(node["build"]["context"], node["build"]["dockerfile"]).is_file()

    def port(listener: str) -> int:
        address = node["environment"][f"LAKEWRIGHT__{listener.upper()}__LISTEN"]
        return int(address.removeprefix("0.0.0.0:"))

    assert {published["target"] for published in node["ports"]} == set(map(port, LISTENERS))
    mounts = {}
    for service in services.values():
        assert {published["host_ip"] for published in service["ports"]} == {"127.0.0.1"}
        mounts |= {v["target"]: v["source"] for v in service["volumes"] if v["type"] == "bind"}
    assert all(Path(source).exists() for source in mounts.values())
    prometheus = yaml.safe_load(Path(mounts["/etc/prometheus/prometheus.yml"]).read_text())
    (job,) = prometheus["scrape_configs"]
    assert job["static_configs"][0]["targets"] == [f"lakewright:{port('metrics')}"]
    assert {f"/etc/prometheus/{name}" for name in prometheus["rule_files"]} < set(mounts)


def test_the_release_workflow_is_valid() -> None:
    workflow = ROOT / ".github" / "workflows" / "release.yml"
    run(TOOLS / "actionlint", *workflow.parent.glob("*.yml"))
    targets = set(re.findall(r"^([\w-]+):", (ROOT / "Makefile").read_text(), re.M))
    assert {"dist"} <= set(re.findall(r"run: make (\S+)", workflow.read_text())) <= targets

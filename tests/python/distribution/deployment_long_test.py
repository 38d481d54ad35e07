"""Checks the Helm chart, the Compose file and the release workflow without a container engine."""

import json
import re
import subprocess
import tomllib
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
import yaml
from first_steps import run
from lake import BINARY, ROOT, wait_until

TOOLS = Path("/opt/lakewright-packaging/bin")
CHART = ROOT / "packaging" / "helm" / "lakewright"
LISTENERS = ("console", "admin", "flight", "postgres")
S3 = {"storage": {"url": "s3://lake/prod"}}
SECRETS = {"tls": {"secretName": "clients"}, "cluster": {"secretName": "nodes"}}

Document = dict[str, Any]


def helm(*arguments: str, values: Document) -> str:
    options = {"input": json.dumps(values), "env": {"KUBECONFIG": "/dev/null"}}
    return run(TOOLS / "helm", *arguments, CHART, "--values", "-", **options)


def render(values: Document) -> dict[str, Document]:
    documents = yaml.safe_load_all(helm("template", "lakewright", values=values))
    return {f"{d['kind']}/{d['metadata']['name']}": d for d in documents if d}


@pytest.fixture(scope="module")
def secrets(tmp_path_factory: pytest.TempPathFactory) -> dict[str, dict[str, str]]:
    directory = tmp_path_factory.mktemp("certificates")
    run(BINARY, "cluster", "init-ca", directory)
    for node in "123":
        run(BINARY, "cluster", "issue", directory, "--node", node)
    files = {path.name: path.read_text() for path in directory.iterdir()}
    clients = {"tls.crt": files["node-1.pem"], "tls.key": files["node-1.key"]}
    return {"nodes": files, "clients": clients, "lakewright-join": {}}


class Pod:
    """A pod's volumes under a local directory."""

    def __init__(self, root: Path, values: Document, secrets: dict[str, dict[str, str]]) -> None:
        objects = render(values)
        spec = objects["StatefulSet/lakewright"]["spec"]["template"]["spec"]
        (self.container,) = spec["containers"]
        volumes = {volume["name"]: volume for volume in spec["volumes"]}
        for mount in self.container["volumeMounts"]:
            directory = root / mount["mountPath"].lstrip("/")
            directory.mkdir(parents=True)
            volume, files = volumes.get(mount["name"], {}), {}
            if "secret" in volume:
                files = secrets[volume["secret"]["secretName"]]
            elif "configMap" in volume:
                files = objects[f"ConfigMap/{volume['configMap']['name']}"]["data"]
            for name, text in files.items():
                (directory / name).write_text(text)
        self.root = root
        self.directory = root / self.container["workingDir"].lstrip("/")
        self.settings = self.directory / "settings" / "cluster.toml"
        self.data = root / "var/lib/lakewright"

    @contextmanager
    def running(self, ordinal: int, lake: Path) -> Iterator[None]:
        """Runs the container's command, with a loopback address for each pod's DNS name."""
        text = self.settings.read_text().replace("0.0.0.0", "127.0.0.1")
        text = text.replace("127.0.0.1", f"127.0.45.1{ordinal}")
        text = re.sub(r"lakewright-(\d)\.lakewright-nodes\.default\.svc", r"127.0.45.1\1", text)
        self.settings.write_text(text)
        environment = {
            "PATH": f"{BINARY.parent}:/usr/bin:/bin",
            "POD_NAME": f"lakewright-{ordinal}",
            "LAKEWRIGHT_DATA_DIR": str(self.data),
            "LAKEWRIGHT__STORAGE__URL": lake.as_uri(),
            "LAKEWRIGHT__METRICS__LISTEN": "127.0.0.1:0",
        }
        command = self.container["command"]
        with subprocess.Popen(command, cwd=self.directory, env=environment) as process:
            try:
                yield
            finally:
                process.terminate()
        assert process.returncode == 0

    def is_ready(self) -> bool:
        return self.passes("readinessProbe")

    def passes(self, name: str) -> bool:
        probe = self.container[name]["exec"]["command"]
        return subprocess.call([re.sub("^/", f"{self.root}/", word) for word in probe]) == 0


@pytest.mark.parametrize(
    ("values", "host"),
    [
        ({}, "127.0.0.1"),
        ({"metrics": {"enabled": True}}, "127.0.0.1"),
        ({"replicaCount": 3, "settings": S3, "tls": {"insecure": True}}, "0.0.0.0"),
        ({"replicaCount": 3, "settings": S3, "environmentSecretName": "s3", **SECRETS}, "0.0.0.0"),
    ],
    ids=["defaults", "metrics", "insecure", "tls"],
)
def test_every_node_accepts_the_rendered_settings(
    tmp_path: Path, secrets: Document, values: Document, host: str
) -> None:
    helm("lint", "--strict", values=values)
    pod = Pod(tmp_path, values, secrets)
    for node in range(1, values.get("replicaCount", 1) + 1):
        run(BINARY, "check-config", "-c", pod.settings, f"--node={node}", cwd=pod.directory)
    settings = tomllib.loads(pod.settings.read_text())
    ports = render(values)["Service/lakewright"]["spec"]["ports"]
    assert {name: settings[name]["listen"] for name in LISTENERS} == {
        port["name"]: f"{host}:{port['port']}" for port in ports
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
        ({"settings": S3}, "set cluster.secretName"),
        ({"nodeIds": [1, 2, 2]}, "set nodeIds"),
    ],
)
def test_an_incomplete_cluster_is_refused(values: Document, remedy: str) -> None:
    with pytest.raises(AssertionError, match=remedy):
        render({"replicaCount": 3, **values})


def test_pods_form_a_cluster_and_restart(tmp_path: Path, secrets: Document) -> None:
    values = {"replicaCount": 2, "nodeIds": [1, 3], "settings": S3, "cluster": SECRETS["cluster"]}
    first, second = (Pod(tmp_path / name, values, secrets) for name in "ab")
    lake, token = tmp_path / "lake", second.directory / "join" / "node-3"

    def cluster(ordinal: int, command: str) -> list[str]:
        options = [f"--server=http://127.0.45.1{ordinal}:7401", f"--data-dir={first.data}"]
        return [str(BINARY), *options, "--output=json", "cluster", command]

    def has_joined() -> bool:
        done = subprocess.run(cluster(1, "status"), capture_output=True, env={})
        return done.returncode == 0 and [node["id"] for node in json.loads(done.stdout)] == [1, 3]

    with first.running(0, lake), second.running(1, lake):
        wait_until("the first pod is ready", first.is_ready, 120)
        assert not second.is_ready()
        assert first.passes("livenessProbe") and second.passes("livenessProbe")
        token.write_text(json.loads(run(*cluster(0, "token"), env={}))["token"])
        wait_until("the second pod joins", lambda: second.is_ready() and has_joined(), 120)
    token.unlink()
    for pod in (first, second):
        (pod.data / "cluster.key").chmod(0o660)  # as fsGroup does
    with first.running(0, lake), second.running(1, lake):
        wait_until("the pods restart", lambda: has_joined() and first.is_ready(), 120)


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
    run(TOOLS / "actionlint", workflow)
    targets = set(re.findall(r"^([\w-]+):", (ROOT / "Makefile").read_text(), re.M))
    assert {"dist"} <= set(re.findall(r"run: make (\S+)", workflow.read_text())) <= targets

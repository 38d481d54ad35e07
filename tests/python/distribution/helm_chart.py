"""Renders the Helm chart, and runs its pods as local processes."""

import base64
import json
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import yaml
from first_steps import run
from lake import BINARY, ROOT

TOOLS = Path("/opt/lakewright-packaging/bin")
CHART = ROOT / "packaging" / "helm" / "lakewright"
S3 = {"storage": {"url": "s3://lake/prod"}}

Document = dict[str, Any]


def helm(*arguments: str, values: Document, kubeconfig: Path = Path("/dev/null")) -> str:
    options = {"input": json.dumps(values), "env": {"KUBECONFIG": str(kubeconfig)}}
    if kubeconfig.is_file():
        options["env"]["HOME"] = str(kubeconfig.parent)
    return run(TOOLS / "helm", *arguments, CHART, "--values", "-", **options)


def by_name(documents: list[Document]) -> dict[str, Document]:
    return {f"{d['kind']}/{d['metadata']['name']}": d for d in documents if d}


def render(values: Document) -> dict[str, Document]:
    return by_name(list(yaml.safe_load_all(helm("template", "lakewright", values=values))))


def secret_files(secret: Document) -> dict[str, str]:
    data = {key: base64.b64decode(value).decode() for key, value in secret.get("data", {}).items()}
    return data | secret.get("stringData", {})


class Pod:
    """A pod's volumes under a local directory. All pods of `parent` share a lake in it."""

    def __init__(self, parent: Path, ordinal: int, objects: dict[str, Document]) -> None:
        self.root, self.host = parent / str(ordinal), f"127.0.45.1{ordinal}"
        template = objects["StatefulSet/lakewright"]["spec"]["template"]
        spec = objects.get(f"Pod/lakewright-{ordinal}", template)["spec"]
        self.containers = spec["containers"]
        volumes = {volume["name"]: volume for volume in spec["volumes"]}
        for mount in (m for container in self.containers for m in container["volumeMounts"]):
            directory = self.root / mount["mountPath"].lstrip("/")
            directory.mkdir(parents=True, exist_ok=True)
            volume, files = volumes.get(mount["name"], {}), {}
            if "secret" in volume:
                files = secret_files(objects[f"Secret/{volume['secret']['secretName']}"])
            elif "configMap" in volume:
                files = objects[f"ConfigMap/{volume['configMap']['name']}"]["data"]
            for name, text in files.items():
                (directory / name).write_text(text)
        self.directory = self.root / self.containers[0]["workingDir"].lstrip("/")
        self.settings = self.directory / "settings" / "cluster.toml"
        self.data = self.root / "var/lib/lakewright"
        self.environment = {
            "PATH": f"{BINARY.parent}:/usr/bin:/bin",
            "POD_NAME": f"lakewright-{ordinal}",
            "LAKEWRIGHT_DATA_DIR": str(self.data),
            "LAKEWRIGHT__STORAGE__URL": (parent / "lake").as_uri(),
            "LAKEWRIGHT__METRICS__LISTEN": "127.0.0.1:0",
        }
        for variable in self.containers[0]["env"]:
            value = variable.get("value", "")
            if source := variable.get("valueFrom", {}).get("secretKeyRef"):
                value = secret_files(objects[f"Secret/{source['name']}"])[source["key"]]
            self.environment.setdefault(variable["name"], value)

    @contextmanager
    def running(self) -> Iterator[None]:
        """Runs the containers' commands, with a loopback address for each pod's DNS name."""
        text = re.sub(r"\b(0\.0\.0\.0|127\.0\.0\.1)\b", self.host, self.settings.read_text())
        text = re.sub(r"lakewright-(\d)\.lakewright-nodes\.default\.svc", r"127.0.45.1\1", text)
        self.settings.write_text(text)
        processes = [
            subprocess.Popen(container["command"], cwd=self.directory, env=self.environment)
            for container in self.containers
        ]
        try:
            yield
        finally:
            for process in processes:
                process.terminate()
            statuses = {process.wait() for process in processes}
        assert statuses == {0}

    def execute(self, *arguments: str) -> str:
        return run(BINARY, *arguments, cwd=self.directory, env=self.environment)

    def members(self, token: str) -> list[Document]:
        command = [
            BINARY,
            f"--server=http://{self.host}:7401",
            "--output=json",
            "cluster",
            "status",
        ]
        done = subprocess.run(command, capture_output=True, env={"LAKEWRIGHT_TOKEN": token})
        return json.loads(done.stdout) if done.returncode == 0 else []

    def is_ready(self) -> bool:
        return "readinessProbe" not in self.containers[0] or self.passes("readinessProbe")

    def passes(self, name: str) -> bool:
        probe = self.containers[0][name]["exec"]["command"]
        command = [re.sub("^/", f"{self.root}/", word) for word in probe]
        return subprocess.run(command, capture_output=True).returncode == 0

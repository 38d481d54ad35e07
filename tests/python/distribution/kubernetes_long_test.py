"""Installs the chart on a real control plane. The test does the kubelet's work."""

import json
import re
import secrets
import shutil
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import UTC, datetime
from pathlib import Path

import pytest
import yaml
from first_steps import run
from helm_chart import S3, Document, Pod, by_name, helm
from lake import BINARY, ROOT, free_ports, wait_until

PROGRAMS = Path("/opt/lakewright-kubernetes/bin")


class Kubernetes:
    def __init__(self, directory: Path) -> None:
        self.directory, self.config = directory, directory / "kubeconfig"
        self.pods: dict[int, Pod] = {}
        self.running: dict[str, ExitStack] = {}

    def kubectl(self, *arguments: str, check: bool = True) -> str:
        command = [PROGRAMS / "kubectl", f"--kubeconfig={self.config}", *arguments]
        environment = {"HOME": str(self.directory)}
        done = subprocess.run(command, capture_output=True, text=True, env=environment)
        assert done.returncode == 0 or not check, done.stderr
        return done.stdout

    def objects(self, kinds: str = "pods,statefulsets,secrets,configmaps") -> dict[str, Document]:
        return by_name(json.loads(self.kubectl("get", kinds, "--output=json"))["items"])

    def run_pods(self) -> None:
        """Stops deleted pods, starts new ones, and reports those that pass their probe."""
        objects = self.objects()
        wanted = {o["metadata"]["uid"]: o for o in objects.values() if o["kind"] == "Pod"}
        for uid in self.running.keys() - wanted.keys():
            self.running.pop(uid).close()
        for uid, pod in wanted.items():
            name = pod["metadata"]["name"]
            ordinal = int(name.rpartition("-")[2])
            if uid not in self.running:
                self.pods[ordinal] = Pod(self.directory, ordinal, objects)
                self.running[uid] = ExitStack()
                self.running[uid].enter_context(self.pods[ordinal].running())
            elif pod["status"]["phase"] != "Running" and self.pods[ordinal].is_ready():
                now = datetime.now(UTC).isoformat()
                ready = {"type": "Ready", "status": "True", "lastTransitionTime": now}
                patch = json.dumps({"status": {"phase": "Running", "conditions": [ready]}})
                self.kubectl("patch", "pod", name, "--subresource=status", "-p", patch)

    def deploy(self, values: Document) -> None:
        arguments = ("upgrade", "--install", "--wait", "--timeout=4m", "lakewright")
        with ThreadPoolExecutor() as pool:
            done = pool.submit(helm, *arguments, values=values, kubeconfig=self.config)
            wait_until("helm returns", lambda: self.run_pods() or done.done(), 300)
            done.result()

    def stop_pods(self) -> None:
        with ExitStack() as stack:
            while self.running:
                stack.push(self.running.popitem()[1])


@pytest.fixture
def kubernetes(tmp_path: Path) -> Iterator[Kubernetes]:
    cluster, token = Kubernetes(tmp_path), secrets.token_hex()
    store, peer, api = free_ports(3)
    run(BINARY, "cluster", "init-ca", tmp_path)
    run(BINARY, "cluster", "issue", tmp_path, "--node=1", "--address=127.0.0.1")
    (tmp_path / "tokens").write_text(f"{token},admin,1,system:masters\n")
    server = {"server": f"https://127.0.0.1:{api}", "certificate-authority": "ca.pem"}
    config = {
        "clusters": [{"name": "test", "cluster": server}],
        "users": [{"name": "test", "user": {"token": token}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
        "current-context": "test",
    }
    cluster.config.write_text(json.dumps(config))
    with ExitStack() as stack, (tmp_path / "control-plane.log").open("w") as log:

        def start(program: str, options: str) -> None:
            command = [PROGRAMS / program, *options.split()]
            process = subprocess.Popen(command, cwd=tmp_path, stdout=log, stderr=log, env={})
            stack.callback(stack.enter_context(process).kill)

        etcd = f"http://127.0.0.1:{store}"
        start(
            "etcd",
            f"""--listen-client-urls={etcd} --advertise-client-urls={etcd}
            --listen-peer-urls=http://127.0.0.1:{peer}""",
        )
        start(
            "kube-apiserver",
            f"""--etcd-servers={etcd} --bind-address=127.0.0.1 --advertise-address=127.0.0.1
            --secure-port={api} --endpoint-reconciler-type=none --token-auth-file=tokens
            --tls-cert-file=node-1.pem --tls-private-key-file=node-1.key
            --service-account-issuer=test --service-account-key-file=node-1.pem
            --service-account-signing-key-file=node-1.key""",
        )
        wait_until(
            "the API server is ready",
            lambda: cluster.kubectl("get", "--raw=/readyz", check=False) == "ok",
            120,
        )
        start(
            "kube-controller-manager",
            """--kubeconfig=kubeconfig --secure-port=0 --leader-elect=false
            --controllers=statefulset,serviceaccount,disruption""",
        )
        policy = "pod-security.kubernetes.io/enforce=restricted"
        cluster.kubectl("label", "namespace", "default", policy)
        stack.callback(cluster.stop_pods)
        yield cluster


def test_the_api_server_accepts_every_option(kubernetes: Kubernetes) -> None:
    manual = (ROOT / "docs/operations/kubernetes.md").read_text()
    values = yaml.safe_load(re.search(r"```yaml\n(.*?)```", manual, re.S)[1]) | {
        "cluster": {"secretName": "nodes", "joinSecretName": "join"},
        "service": {"type": "LoadBalancer"},
        "serviceAccount": {"name": "default"},
        "ingress": {"host": "lake.example", "className": "alb", "tlsSecretName": "web"},
        "networkPolicy": {"enabled": True, "metrics": []},
        "podAnnotations": {"example.com/team": 7},
        "extraVolumes": [{"name": "roots", "configMap": {"name": "roots"}}],
        "extraVolumeMounts": [{"name": "roots", "mountPath": "/etc/roots"}],
        "extraEnv": [{"name": "TZ", "value": "UTC"}],
    }
    helm("install", "lakewright", values=values, kubeconfig=kubernetes.config)
    wait_until("the pods are admitted", lambda: len(kubernetes.objects("pods")) == 3, 60)
    objects = kubernetes.objects("pods,services,pvc,storageclasses,ingresses,networkpolicies")
    assert objects["Service/lakewright"]["spec"]["sessionAffinity"] == "None"
    claim = objects["PersistentVolumeClaim/data-lakewright-2"]["spec"]
    assert objects[f"StorageClass/{claim['storageClassName']}"]["provisioner"] == "ebs.csi.aws.com"
    assert objects["Ingress/lakewright"]["spec"]["rules"][0]["host"] == "lake.example"
    assert all(rule["from"] for rule in objects["NetworkPolicy/lakewright"]["spec"]["ingress"])
    spread = objects["Pod/lakewright-0"]["spec"]["topologySpreadConstraints"]
    assert [rule["whenUnsatisfiable"] for rule in spread] == ["ScheduleAnyway", "DoNotSchedule"]


def test_install_replace_and_restore(kubernetes: Kubernetes) -> None:
    values, pods = {"replicaCount": 3, "settings": S3}, kubernetes.pods
    kubernetes.deploy(values)
    token = (pods[0].data / "admin.token").read_text().strip()
    key = (pods[0].data / "cluster.key").read_text()

    def wait_for_voters(*ids: int) -> None:
        def check() -> bool:
            kubernetes.run_pods()
            states = [(m["id"], m["state"], m["voter"]) for m in pods[1].members(token)]
            return states == [(n, "active", True) for n in ids] and pods[0].is_ready()

        wait_until(f"the members are {ids}", check, 120)

    wait_for_voters(1, 2, 3)
    # The replacement gets the secret as an upgrade left it.
    kubernetes.deploy(values)
    kubernetes.running.pop(kubernetes.objects()["Pod/lakewright-0"]["metadata"]["uid"]).close()
    shutil.rmtree(pods[0].root)
    kubernetes.kubectl("delete", "pod", "lakewright-0")
    wait_for_voters(2, 3, 4)

    kubernetes.deploy(values | {"replicaCount": 0})
    kubernetes.stop_pods()
    for pod in pods.values():
        shutil.rmtree(pod.root)
    kubernetes.deploy(values | {"replicaCount": 1, "maintenance": True})
    (pods[0].data / "cluster.key").touch(0o600)
    (pods[0].data / "cluster.key").write_text(key)
    pods[0].execute("backup", "restore", "--config", "settings/cluster.toml", "--yes")
    kubernetes.deploy(values | {"replicaCount": 1})
    kubernetes.deploy(values)
    wait_for_voters(1, 5, 6)
    assert "lw_" in pods[0].execute("token", "recover")

"""The manual's load balancer with TLS, and the mode that runs other tests behind it."""

import ssl
import subprocess
import sys
import urllib.request
from pathlib import Path

import psycopg
from balanced import PORTS, BalancedCluster
from lake import BINARY, ROOT

SUITE = """
import pytest
from lake import Node

@pytest.fixture(scope="module")
def node(tmp_path_factory):
    with Node(tmp_path_factory.mktemp("node")) as node:
        node.token = node.tenant("acme")
        yield node

def test_calls_reach_every_node(node):
    assert [node.sql(f"SELECT {n}") for n in range(3)] == [[(0,)], [(1,)], [(2,)]]
    assert len(calls := node.members.balancer.calls("flight")) == 3 and all(calls)
    assert node.objects() and not list(node.dir.rglob("lake"))

def test_crash(node):
    node.kill()
    node.start(crash_at="file.decode")

def test_the_cluster_returns_for_the_next_test(node):
    assert node.sql("SELECT 1") == [(1,)]

def test_files(node):
    node.lake.exists()
"""


def test_the_configuration_of_the_manual_serves_every_listener(tmp_path: Path) -> None:
    certs = tmp_path / "certs"
    for words in (["init-ca", certs], ["issue", certs, "--node=1", "--address=127.0.0.1"]):
        subprocess.run([BINARY, "cluster", *words], check=True, capture_output=True)
    cert, key, ca = certs / "node-1.pem", certs / "node-1.key", certs / "ca.pem"
    (certs / "lake.pem").write_text(cert.read_text() + key.read_text())
    settings = [f"tls.cert={cert}", f"tls.key={key}"]
    with BalancedCluster(tmp_path, settings, certificates=certs) as cluster:
        front, context = cluster.front, ssl.create_default_context(cafile=ca)
        front.token = front.tenant("acme")
        verified = {"sslmode": "verify-full", "sslrootcert": ca, "channel_binding": "require"}
        for n in range(3):
            assert front.json("sql", f"SELECT {n} AS n") == [{"n": n}]
            login = front.postgres(user="user@acme.example", **verified)
            with psycopg.connect(**login) as connection:
                assert connection.execute("SELECT 1").fetchall() == [(1,)]
            # Pushes and the Iceberg catalog reach the admin listener with HTTP/1.1.
            for listener, path in (("admin", "readyz"), ("console", "login")):
                url = f"https://{front.addresses()[listener]}/{path}"
                with urllib.request.urlopen(url, context=context, timeout=60) as reply:
                    assert reply.status == 200
        assert all(all(cluster.balancer.calls(listener)) for listener in PORTS)

        drained = cluster.nodes[1]
        front.cli("cluster", "drain", str(drained.id), token=cluster.admin())
        cluster.balancer.wait_for(2)
        drained.kill()
        for n in range(3):
            assert front.json("sql", f"SELECT {n} AS n") == [{"n": n}]


def test_the_cluster_mode_replaces_nodes_and_reports_what_it_skips(tmp_path: Path) -> None:
    (suite := tmp_path / "some_test.py").write_text(SUITE)
    options = ["--cluster", "-c", ROOT / "tests/python/pytest.ini", f"--basetemp={tmp_path}/runs"]
    done = subprocess.run(
        [sys.executable, "-m", "pytest", *options, suite], capture_output=True, text=True
    )
    assert "2 passed, 2 skipped" in done.stdout, done.stdout + done.stderr
    assert "kills a process at a crash point (1)" in done.stdout
    assert "reads or changes the lake's files (1)" in done.stdout

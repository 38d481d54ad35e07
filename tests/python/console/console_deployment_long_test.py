"""The console with TLS, behind a proxy, in a cluster and after time has passed."""

import contextlib
import pathlib
import ssl
import subprocess

from cluster import Cluster
from console_site import Client, Site
from lake import Node, clock, generate, wait_until


def test_tls_needs_no_client_certificate(node: Node) -> None:
    token, cert, key = Site(node).admin, node.dir / "cert.pem", node.dir / "key.pem"
    command = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=node -addext".split()
    command += ["subjectAltName=IP:127.0.0.1", "-out", str(cert), "-keyout", str(key)]
    subprocess.run(command, check=True, capture_output=True)
    node.kill()
    node.settings += [f"tls.cert={cert}", f"tls.key={key}", f"tls.ca={cert}"]
    node.start()
    client = Client(
        "https://" + node.addresses()["console"], ssl.create_default_context(cafile=cert)
    )
    assert client.post("/login", {"token": token}).path == "/"
    assert client.session().secure


def test_a_configured_host_name_is_accepted(node: Node) -> None:
    node.kill()
    node.settings.append("console.hosts=lake.example")
    node.start()
    client = Client(Site(node).url)
    for host, status in {"lake.example": 401, "other.example": 403}.items():
        headers = {"Host": host, "Origin": f"https://{host}"}
        assert client.post("/login", headers=headers).status == status
    link = node.json("console", "--url", "https://lake.example/")["url"]
    assert link.startswith("https://lake.example/login?code=")


def test_old_sessions_are_deleted_and_a_stale_table_is_reported(node: Node) -> None:
    node.setup()
    generate(node.source / "first.ndjson", 20)
    node.settled(node.run())
    assert "is stale" not in Site(node).http(node.token).get("/").text
    # The second start shows that the problem stays open after its alert has become old.
    for days in (40, 43):
        node.kill()
        node.env = clock(days * 86_400)
        node.start()
        client = Site(node).http(node.token)
        wait_until("the table is stale", lambda c=client: "is stale" in c.get("/").text, 120)
        assert [token["name"] for token in node.json("token", "list")].count("console") == 1


def test_any_node_serves_a_session_and_reports_failures(tmp_path: pathlib.Path) -> None:
    with contextlib.closing(Cluster(tmp_path)) as cluster:
        first, second, third = cluster.start().nodes
        link = second.json("console")["url"].removeprefix(Site(second).url)
        # A load balancer presents all nodes under one address.
        host = {"Host": "localhost", "Origin": "http://localhost"}
        client = Client(Site(third).url)
        assert client.get(link, host).path == "/"
        client.url = Site(first).url
        assert Client(client.url).get(link).status == 401
        assert "3 of 3" in client.get("/cluster", host).text
        assert "Draining" in client.post("/cluster/nodes/3", {"state": "draining"}, host).text
        client.post("/cluster/nodes/3", {"state": "active"}, host)
        cluster.ready(3)
        for node, problem in ((third, "is not responding"), (second, "cannot confirm")):
            node.kill()
            wait_until(problem, lambda p=problem: p in client.get("/", host).text, 120)
        assert "could not revoke" in client.post("/logout", headers=host).text
        assert client.get("/cluster", host).path == "/login"


def test_a_dead_node_is_reported_to_an_operator_and_removed(tmp_path: pathlib.Path) -> None:
    with contextlib.closing(Cluster(tmp_path)) as cluster:
        first, _, third = cluster.start().nodes
        site = Site(first)
        site.tenant("watchers")
        operator, system = site.http(site.user("watchers", "operator")), site.http(site.admin)
        third.kill()
        advice = "A system administrator can restart or remove it"
        wait_until("the node is dead", lambda: advice in operator.get("/").text, 120)
        assert 'value="left">Remove' in system.get("/cluster").text
        alerts = "/alerts?kind=node_"
        wait_until("the alert", lambda: "Remove the node" in system.get(alerts + "dead").text, 120)
        assert "2 of 2" in system.post("/cluster/nodes/3", {"state": "left"}).text
        assert advice not in operator.get("/").text
        wait_until("it ends", lambda: "node 3 was removed" in system.get(alerts + "back").text)

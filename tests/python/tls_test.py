"""Clients over TLS, with certificates as `lakewright cluster init-ca` makes them: the command line, and a driver as docs/guides/clients/dbapi.md says."""
import json
import os
import re
import subprocess

import adbc_driver_flightsql.dbapi as flight
import pytest

from lake import ROOT, Node


@pytest.fixture(scope="module")
def node(tmp_path_factory):
    directory = tmp_path_factory.mktemp("tls")
    node = Node(directory, [f"tls.cert={directory}/certs/node-1.pem", f"tls.key={directory}/certs/node-1.key"])
    for words in (["init-ca", "certs"], ["issue", "certs", "--node", "1", "--address", "localhost"]):
        subprocess.run([node.binary, "cluster", *words], cwd=directory, check=True, capture_output=True)
    node.start()
    ca, user = directory / "certs" / "ca.pem", "ana@acme.example"
    try:
        for words in (["tenant", "create", "acme"], ["user", "create", "--tenant", "acme", "--email", user, "--role", "analyst"]):
            done = ask(node, words, ca)
            assert done.returncode == 0, done.stderr
        made = ask(node, ["--output", "json", "token", "create", "--tenant", "acme", "--user", user], ca)
        node.token = json.loads(made.stdout)["secret"]
        yield node
    finally:
        node.kill()


def port(node, name):
    return node.addresses()[name].rsplit(":", 1)[1]


def ask(node, query, ca, scheme="https", host="localhost"):
    env = dict(os.environ, LAKEWRIGHT_SERVER=f"{scheme}://{host}:{port(node, 'admin')}", LAKEWRIGHT_FLIGHT=f"{scheme}://{host}:{port(node, 'flight')}",
               LAKEWRIGHT_TOKEN=node.token or (node.data / "admin.token").read_text().strip(), **({"LAKEWRIGHT_CA": str(ca)} if ca else {}))
    return subprocess.run([node.binary, *query], env=env, capture_output=True, text=True, timeout=60)


def test_the_command_line_speaks_to_a_node_that_it_can_check(node):
    ca = node.dir / "certs" / "ca.pem"
    for words in (["cluster", "status"], ["sql", "SELECT 1"]):
        done = ask(node, words, ca)
        assert done.returncode == 0, done.stderr
        assert "--ca" in ask(node, words, None).stderr
        assert ask(node, words, ca, scheme="http").returncode != 0
        assert ask(node, words, ca, host="127.0.0.1").returncode != 0, "the certificate has another name"


def test_a_driver_connects_as_the_page_says(node):
    options = dict(re.findall(r'`"(adbc\.[a-z_.]*tls[a-z_.]*)": open\("([a-z.]+)"\)\.read\(\)`', (ROOT / "docs" / "guides/clients/dbapi.md").read_text()))
    assert list(options.values()) == ["ca.pem"]
    options = {key: (node.dir / "certs" / file).read_text() for key, file in options.items()}
    token = {"adbc.flight.sql.authorization_header": "Bearer " + node.token}
    with flight.connect(f"grpc+tls://localhost:{port(node, 'flight')}", db_kwargs={**token, **options}, autocommit=True) as c, c.cursor() as cursor:
        cursor.execute("SELECT 1")
        assert cursor.fetchall() == [(1,)]
    with pytest.raises(flight.Error):
        flight.connect(f"grpc+tls://localhost:{port(node, 'flight')}", db_kwargs=token, autocommit=True).cursor().execute("SELECT 1")


def test_the_command_line_needs_http_for_a_plain_node_beyond_loopback(shared_node: Node) -> None:
    # This address reaches 127.0.0.1, but the CLI does not count it as loopback.
    at = {name: f"[::ffff:127.0.0.1]:{port(shared_node, name)}" for name in ("admin", "flight")}
    token = shared_node.tenant("plain")

    def query(server: str, flight: str) -> subprocess.CompletedProcess[str]:
        command = [shared_node.binary, "--server", server, "--flight", flight]
        words = ["sql", "SELECT 1"] if server.startswith("http://") else ["tenant", "list"]
        env = {"LAKEWRIGHT_TOKEN": token}
        return subprocess.run([*command, *words], env=env, capture_output=True, text=True, timeout=60)

    assert f"write http://{at['admin']}" in query(at["admin"], at["flight"]).stderr
    assert f"write http://{at['flight']}" in query(f"http://{at['admin']}", at["flight"]).stderr
    assert query(f"http://{at['admin']}", f"http://{at['flight']}").returncode == 0

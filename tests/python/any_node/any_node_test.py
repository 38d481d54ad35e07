"""A node answers like any other: after a write elsewhere, behind a proxy, and without a folder."""

import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from pathlib import Path

import adbc_driver_flightsql.dbapi as flight
import psycopg
import pyarrow as pa
import pytest
from admin_api.client import Api, remedies
from cluster import Cluster
from console_site import Client
from exchange import Exchange
from lake import Node, wait_until
from listeners.clients import Calls
from own_folders import alerts, create, deliver, readers, sales, sign_in

REFUSAL = "cannot confirm that its data and access rules are current"


@pytest.fixture(scope="module")
def pair(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    """The first node is the only voter, so the second can lag without an election."""
    with closing(Cluster(tmp_path_factory.mktemp("pair"), 2, faulty=True)) as cluster:
        cluster.nodes[0].settings.append("network.trusted_proxies=127.0.0.1,10.0.0.0/8")
        yield cluster.start()


@pytest.fixture
def links(pair: Cluster) -> Iterator[Cluster]:
    yield pair
    pair.proxy.tell("heal *")
    pair.ready(2)


def test_the_leaders_refusal_has_its_remedy_on_another_node(pair: Cluster) -> None:
    leader, node = pair.nodes
    admin = (leader.data / "admin.token").read_text().strip()
    with Api(node, admin) as api:
        (remedy,) = remedies(api.refusal("DeletePlan", name="absent"))
    assert remedy.command == "lakewright plan list"


def test_a_lagging_node_reads_acknowledged_writes_and_revocations(links: Cluster) -> None:
    sign_in(links, "lag")
    leader, node = links.nodes
    viewer = "viewer@lag.example"
    leader.cli("user", "create", "--email", viewer, "--role", "viewer")
    with psycopg.connect(**leader.postgres(), autocommit=True) as writer:
        writer.execute("CREATE TABLE quota AS SELECT 0 AS seats")
        writer.execute(f'GRANT USAGE ON SCHEMA gold TO "{viewer}"')
        links.proxy.tell("delay 1-2 150")
        token = leader.json("token", "create", "--user", viewer)["secret"]
        with (
            psycopg.connect(**node.postgres(token, viewer), autocommit=True) as reader,
            Exchange(node, "SELECT seats FROM gold.quota WHERE $1 = 1", token) as exchange,
        ):
            query = "SELECT seats FROM gold.quota"
            reads = [
                lambda: reader.execute(query).fetchone()[0],
                lambda: reader.execute(query, prepare=True).fetchone()[0],
                lambda: node.sql(query, token)[0][0],
                lambda: exchange.ask(pa.record_batch({"one": [1]})).data[0][0].as_py(),
            ]
            for seats, read in enumerate(reads, 1):
                writer.execute(f'GRANT SELECT ON quota TO "{viewer}"')
                read()
                writer.execute(f"UPDATE quota SET seats = {seats}")
                assert read() == seats
                writer.execute(f'REVOKE SELECT ON quota FROM "{viewer}"')
                with pytest.raises(Exception, match=r"permission|not found|does not exist"):
                    read()


def test_a_node_that_is_cut_off_refuses_on_every_listener(links: Cluster) -> None:
    sign_in(links, "cut")
    leader, node = links.nodes
    leader.cli("sql", "CREATE TABLE quota AS SELECT 1 AS seats")
    query = "SELECT seats FROM quota"
    bearer = {"Authorization": f"Bearer {node.token}"}
    http = Client("http://" + node.addresses()["admin"])
    console = Client("http://" + node.addresses()["console"])
    assert console.post("/login", {"token": node.token, "next": "/find"}).status == 200
    calls = Calls(node, node.token)
    ticket = calls.info("CommandStatementQuery", f1=query)
    with (
        psycopg.connect(**node.postgres(), autocommit=True) as reader,
        ThreadPoolExecutor(9) as pool,
    ):
        assert reader.execute(query).fetchone() == (1,)
        links.proxy.tell("cut *")
        leader.cli("sql", "UPDATE quota SET seats = 2")
        # Each call waits for as long as an election could take.
        refused = [
            pool.submit(reader.execute, query),
            pool.submit(psycopg.connect, **node.postgres(connect_timeout=60)),
            pool.submit(calls.query, query),
            pool.submit(calls.fetch, ticket),
        ]
        replies = [
            pool.submit(console.get, "/find"),
            pool.submit(http.get, "/iceberg/v1/config", bearer),
            pool.submit(http.post, "/push/cut/none", b"{}", bearer),
        ]
        assert node.cli("table", "list", check=False).returncode
        assert [REFUSAL in str(call.exception()) for call in refused] == [True] * len(refused)
        assert [reply.result().status for reply in replies] == [503] * len(replies)

        def is_current() -> bool:
            with suppress(psycopg.OperationalError):
                assert reader.execute(query).fetchone() == (2,)
                return True
            return False

        links.proxy.tell("heal *")
        wait_until("the open connection works again", is_current, 60)


def logged_addresses(node: Node) -> set[tuple[str, str]]:
    query = "SELECT protocol, address FROM system.access_log WHERE address <> '127.0.0.1'"
    return set(node.sql(query))


def test_only_a_trusted_proxy_names_the_client(pair: Cluster) -> None:
    sign_in(pair, "proxied")
    for node, network in zip(pair.nodes, ("192.0.2", "198.51.100"), strict=True):
        # The client made up the first entry, and the last is another trusted proxy.
        forwarded = [f"203.0.113.9, {network}.{n}, 10.1.1.1" for n in range(4)]
        bearer = f"Bearer {node.token}"
        options = {
            "adbc.flight.sql.authorization_header": bearer,
            "adbc.flight.sql.rpc.call_header.x-forwarded-for": forwarded[0],
        }
        with flight.connect("grpc://" + node.addresses()["flight"], db_kwargs=options) as client:
            client.execute("SELECT 1").close()
        http = Client("http://" + node.addresses()["admin"])
        headers = [{"Authorization": bearer, "X-Forwarded-For": entry} for entry in forwarded]
        assert http.get("/iceberg/v1/config", headers[1]).status == 200
        assert http.post("/push/proxied/none", b"{}", headers[2]).status == 404
        form = {"token": node.token, "next": "/find"}
        console = Client("http://" + node.addresses()["console"])
        assert console.post("/login", form, {"X-Forwarded-For": forwarded[3]}).status == 200
    protocols = ["flight_sql", "iceberg", "push", "console"]
    expected = {(protocol, f"192.0.2.{n}") for n, protocol in enumerate(protocols)}
    wait_until("the log has the clients", lambda: logged_addresses(pair.nodes[0]) >= expected)
    assert logged_addresses(pair.nodes[0]) == expected


def test_a_proxy_must_be_an_address(tmp_path: Path) -> None:
    node = Node(tmp_path, ["network.trusted_proxies=proxy.internal"])
    with pytest.raises(AssertionError, match=r"trusted_proxies.*expected an address"), node:
        pass


def test_a_folder_is_read_on_the_node_that_has_its_files(pair: Cluster) -> None:
    sign_in(pair, "folders")
    one, two = pair.nodes

    def run(node: Node, name: str) -> None:
        assert node.settled(node.run("folders", name), "folders")["status"] == "succeeded"

    # Each is started through the node without files. The second lacks even the folder.
    for name, holder, other in ("first", one, two), ("second", two, one):
        deliver(holder.dir / name, holder.id)
        deliver(two.dir / "first")
        create(other, name)
        tested = other.cli("connector", "test", name).stdout
        assert "1 file(s)" in tested and f"read on node {holder.id}" in tested
        run(other, name)
        assert readers(other, name) == [holder.id]
    assert sales(one) == [1, 2]
    refused = one.cli("pack", "infer", "--connector", "second", check=False)
    assert "only on node 2" in refused.stderr

    deliver(two.dir / "first", 3)
    run(two, "first")
    run(one, "first")
    [warning] = alerts(one, "folder_differs")
    assert "other files on node 2" in warning
    assert sales(one) == [1, 2]

    (one.dir / "first" / "1.ndjson").unlink()
    run(one, "first")
    assert (readers(one, "first"), sales(one)) == ([2], [1, 2, 3])

    deliver(pair.source, 4)
    create(one, "shared", pair.source)
    run(two, "shared")
    assert (readers(one, "shared"), sales(one)) == (None, [1, 2, 3, 4])
    assert not alerts(one, "source_refused")


def test_only_a_local_folder_has_nodes(pair: Cluster) -> None:
    sign_in(pair, "settings")
    config = json.dumps({"url": "upload:sales", "nodes": [1]})
    flags = ["--name", "sales", "--kind", "files", "--config", config]
    refused = pair.nodes[0].cli("connector", "create", *flags, check=False)
    assert "nodes: needs a local directory" in refused.stderr

"""Fixtures: a node with a tenant, its log shown when a test fails."""
import pytest

import lake
import servers
from embeddings import Meanings
from lake import INGEST_PACK, Node
from stores import Moto

# Most polls start a process or plan a query, so tests trade precision for CPU time.
lake.POLL_PRECISION = 3


@pytest.fixture
def node(tmp_path):
    n = Node(tmp_path, settings=["ingest.silver_commit_interval=200ms"])
    n.start()
    yield n
    if n.process is not None:
        n.kill()


@pytest.fixture
def acme(node):
    """A node whose tenant has the tables of the pack aws-partner."""
    node.token = node.tenant("acme")
    node.cli("pack", "load", str(INGEST_PACK), "--pin", "--tenant", "acme")
    return node


@pytest.fixture
def service():
    """One that makes embeddings."""
    service = Meanings()
    yield service
    service.shutdown()


@pytest.fixture(scope="session")
def moto(tmp_path_factory):
    server = Moto(tmp_path_factory.mktemp("moto"))
    yield server.start()
    server.stop()


@pytest.fixture(scope="session")
def sqs(moto):
    """The address of a server that speaks SQS and EventBridge."""
    return f"http://127.0.0.1:{moto.port}"


@pytest.fixture(scope="session")
def kinesis():
    with servers.kinesalite() as address:
        yield address


@pytest.fixture(scope="session")
def ministack():
    with servers.ministack() as address:
        yield address


@pytest.fixture(scope="session")
def database():
    with servers.logical() as server:
        yield server


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item, call):
    outcome = yield
    report = outcome.get_result()
    if report.failed and "cluster" in getattr(item, "funcargs", {}):
        report.sections.append(("node logs", item.funcargs["cluster"].tails(60)))
    if report.failed and "node" in getattr(item, "funcargs", {}):
        report.sections.append(("node.log", item.funcargs["node"].tail(60)))

"""Fixtures: a node with a tenant, its log shown when a test fails."""
import itertools
from collections.abc import Iterator

import pytest

import cluster_mode
import lake
import servers
from embeddings import Meanings
from lake import INGEST_PACK, Node
from stores import Moto

# Most polls start a process or plan a query, so tests trade precision for CPU time.
lake.POLL_PRECISION = 3
SETTINGS = ["ingest.silver_commit_interval=200ms"]
TENANTS = itertools.count(1)


@pytest.fixture
def node(tmp_path):
    with Node(tmp_path, SETTINGS) as node:
        yield node


@pytest.fixture(scope="module")
def shared_node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("shared"), SETTINGS) as node:
        yield node


@pytest.fixture(scope="session")
def session_node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Node]:
    with Node(tmp_path_factory.mktemp("session"), SETTINGS) as node:
        yield node


@pytest.fixture
def own_tenant(request: pytest.FixtureRequest) -> Node:
    """The module's node, with a new tenant and source directory. Modules share a cluster, which starts slowly."""
    is_shared = cluster_mode.is_enabled(request.config.option) and not hasattr(request.module, "shared_node")
    node = request.getfixturevalue("session_node" if is_shared else "shared_node")
    node.slug = f"tenant{next(TENANTS)}"
    node.token = node.tenant(node.slug)
    node.source = node.dir / node.slug / "source"
    node.source.mkdir(parents=True)
    return node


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

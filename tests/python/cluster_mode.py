"""A pytest plugin that runs the tests unchanged against a cluster.

With `--cluster`, every `Node` is three nodes on SeaweedFS behind a load balancer, as in
balanced.py. `--cluster-sample` does the same for a few files that the seed chooses.
"""

import contextlib
import functools
import itertools
import random
import re
import signal
import tempfile
import time
import weakref
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path
from typing import Any, NoReturn

import lake
import pytest
import single_node
import tiers
from balanced import BalancedCluster
from cluster import Cluster
from flightwire import Raw
from lake import Node
from stores import KEY, SECRET, Seaweed

# The sample has one file of each group. Add only files that are quick and assert no timings.
SAMPLE = [
    [f"postgres_wire/wire_{part}" for part in ("protocol", "sessions", "settings", "types")],
]
SKIPPED = "needs a single node: "

_running = contextlib.ExitStack()
_prefixes = (f"cluster{n}" for n in itertools.count(1))


@functools.cache
def _store() -> Seaweed:
    """Returns the S3 server that all clusters of this process share."""
    server = Seaweed(_running.enter_context(tempfile.TemporaryDirectory()))
    _running.callback(server.stop)
    return server.start()


def _direct_readers_to_store() -> None:
    """Makes pyiceberg and DuckDB read `s3://` paths from that server instead of from AWS."""
    import duckdb
    from pyiceberg.io.pyarrow import PyArrowFileIO

    create_io, load_extension = PyArrowFileIO.__init__, duckdb.DuckDBPyConnection.load_extension

    def create_for_store(io: PyArrowFileIO, properties: dict[str, str] | None = None) -> None:
        defaults = {
            "s3.endpoint": f"http://127.0.0.1:{_store().port}",
            "s3.region": "us-east-1",
            "s3.access-key-id": KEY,
            "s3.secret-access-key": SECRET,
        }
        create_io(io, defaults | (properties or {}))

    def load_for_store(db: duckdb.DuckDBPyConnection, extension: str) -> None:
        load_extension(db, extension)
        if "httpfs" in extension:
            db.execute(
                f"CREATE SECRET (TYPE s3, KEY_ID '{KEY}', SECRET '{SECRET}', URL_STYLE 'path',"
                f" ENDPOINT '127.0.0.1:{_store().port}', USE_SSL false, SCOPE 's3://lake/cluster')"
            )

    PyArrowFileIO.__init__ = create_for_store
    duckdb.DuckDBPyConnection.load_extension = load_for_store


class _Members(BalancedCluster):
    node_type = Node


class _DataDirectory:
    """Stands for the data directory. Only the administrator's token is the same on all nodes."""

    def __init__(self, node: "ClusterNode") -> None:
        self._node = weakref.proxy(node)

    def __truediv__(self, name: str) -> Path:
        if name != "admin.token":
            self._refuse()
        return self._node.members.nodes[0].data / name

    def _refuse(self, *_: object) -> NoReturn:
        self._node.skip(single_node.MEMBERS["data"])

    __fspath__ = __str__ = __getattr__ = _refuse


class _Addresses(dict[str, str]):
    def __missing__(self, listener: str) -> NoReturn:
        pytest.skip(SKIPPED + single_node.MEMBERS[listener])


class ClusterNode(Node):
    """A `Node` that is a cluster. `start`, `kill` and `stop` apply to all of its members.

    If the test chooses the lake's directory, the members share that instead of SeaweedFS.
    """

    def __init__(
        self,
        directory: Path,
        settings: Iterable[str] = (),
        binary: Path | None = None,
        lake: Path | None = None,
    ) -> None:
        self.members: _Members | None = None
        self._must_restart = False
        super().__init__(directory, settings, binary, lake)
        self._own_lake = self.settings[-1:] if lake else []
        self._prefix = None if lake else next(_prefixes)
        self.data = _DataDirectory(self)
        del self.process
        if not lake:
            del self.lake
        self._check()

    def __getattr__(self, name: str) -> NoReturn:
        if name not in ("lake", "process"):
            raise AttributeError(name)
        self.skip(single_node.MEMBERS[name])

    def skip(self, reason: str) -> NoReturn:
        # Later tests may share a node that this one has killed.
        self._must_restart = bool(self.members) and not self.alive()
        pytest.skip(SKIPPED + reason)

    def _check(self) -> None:
        """Skips the test if it has prepared the node in a way that suits only a single one."""
        names = [s.partition("=")[0] for s in self.settings if s not in self._own_lake]
        for pattern, reason in single_node.SETTINGS.items():
            if any(re.fullmatch(pattern, name) for name in [*names, *self.env]):
                self.skip(reason)
        is_used = {
            "lake": self._prefix and "lake" in vars(self),
            "data": not isinstance(self.data, _DataDirectory),
            "wrap": self.wrap,
            "binary": self.binary != str(lake.BINARY),
        }
        for member in filter(is_used.get, is_used):
            self.skip(single_node.MEMBERS[member])

    def _create(self) -> _Members:
        storage = _store().settings(prefix=self._prefix) if self._prefix else self._own_lake
        members = _Members(Path(tempfile.mkdtemp(prefix="cluster", dir=self.dir)), storage=storage)
        weakref.finalize(self, members.close)
        for member in members.nodes:
            (member.dir / "node.log").symlink_to(self.dir / "node.log")
        return members

    def start(self, crash_at: str | None = None, wait: bool = True) -> bool:
        if crash_at or not wait:
            self.skip(single_node.MEMBERS["crash_at" if crash_at else "is_up"])
        self._check()
        self._must_restart = False
        self.starts += 1
        self.members = self.members or self._create()
        for member in self.members.nodes:
            member.env = self.env
            member.overrides = [f"sources.directories={self.dir}", *self.settings]
        self.members.start()
        return True

    def configured(self) -> NoReturn:
        self.skip(single_node.MEMBERS["configured"])

    def is_up(self, seconds: float = 60) -> NoReturn:
        self.skip(single_node.MEMBERS["is_up"])

    def alive(self) -> bool:
        return bool(self.members) and all(member.alive() for member in self.members.nodes)

    def kill(self) -> None:
        self.disconnect()
        if self.members:
            self.members.kill()

    def stop(self, seconds: float = 12) -> float:
        self.disconnect()
        begun = time.monotonic()
        for member in self.members.nodes:
            member.process.send_signal(signal.SIGTERM)
        for member in self.members.nodes:
            member.process.wait(seconds * len(self.members.nodes))
        self.kill()
        return time.monotonic() - begun

    def addresses(self) -> dict[str, str]:
        if self._must_restart:
            self.env, self.wrap = {}, []
            self.start()
        return _Addresses(self.members.front.addresses())

    def objects(self, below: str = "") -> set[str]:
        return _store().objects(self._prefix, below) if self._prefix else super().objects(below)


def is_enabled(options: Any) -> bool:
    return bool(options.cluster or options.cluster_sample)


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--cluster", action="store_true", help="make every node a balanced cluster")
    parser.addoption("--cluster-sample", action="store_true", help="do so for a sample of files")


# The class must be replaced before a conftest.py imports it.
@pytest.hookimpl(tryfirst=True)
def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    if is_enabled(early_config.known_args_namespace):
        lake.Node = Cluster.node_type = ClusterNode
        Raw.keeps_cookies = True
        _direct_readers_to_store()
        early_config.add_cleanup(_running.close)


def pytest_configure(config: pytest.Config) -> None:
    if config.option.cluster_sample:
        choose = random.Random(tiers.SEED).choice
        config.args = [str(config.rootpath / f"{choose(group)}_test.py") for group in SAMPLE]
        config.option.some_files = True


# This hook must see the tests before the tiers deselect some.
@pytest.hookimpl(wrapper=True)
def pytest_collection_modifyitems(
    session: pytest.Session, config: pytest.Config, items: list[pytest.Item]
) -> Any:
    tests = {item.nodeid for item in items}
    # Runs without `--cluster` also check the lists, so that `make test` finds a stale entry.
    is_complete = config.option.tier and not (config.option.some_files or session.testsfailed)
    tiers.matching(itertools.chain(*SAMPLE), tests, is_complete)
    for reason, patterns in single_node.TESTS.items():
        listed = tiers.matching(patterns, tests, is_complete)
        for item in items:
            if item.nodeid in listed and is_enabled(config.option):
                item.add_marker(pytest.mark.skip(SKIPPED + reason))
    return (yield)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    by_reason = defaultdict(list)
    for report in terminalreporter.stats.get("skipped", []):
        if reason := report.longrepr[2].partition(SKIPPED)[2]:
            by_reason[reason].append(report.nodeid)
    for reason, tests in sorted(by_reason.items()):
        terminalreporter.section(f"{SKIPPED}{reason} ({len(tests)})", "-")
        terminalreporter.write_line("\n".join(sorted(tests)))

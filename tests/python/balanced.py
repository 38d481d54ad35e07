"""Three nodes behind HAProxy, configured as in the manual, with one follower that lags."""

import re
import subprocess
import urllib.request
from collections.abc import Iterable
from pathlib import Path
from typing import Self

from cluster import Cluster
from lake import ROOT, Node, free_ports, wait_until

HAPROXY = ROOT / ".haproxy" / "usr" / "sbin" / "haproxy"
MANUAL = ROOT / "docs" / "operations" / "cluster.md"
# The listeners' ports in the manual.
PORTS = {"console": "7400", "admin": "7401", "flight": "7402", "postgres": "8432"}
# The delay in each direction. It exceeds the time between two calls of a test.
LAG_MS = 60

Addresses = dict[str, str]


def free_addresses(count: int, is_one_host: bool) -> list[Addresses]:
    """Returns `count` sets of addresses for the client listeners.

    On separate hosts they have the same ports, as in the manual, so that links name the balancer.
    """
    if is_one_host:
        return [address for _ in range(count) for address in free_addresses(1, False)]
    ports = dict(zip(PORTS, free_ports(len(PORTS)), strict=True))
    return [{name: f"127.0.0.{n + 1}:{port}" for name, port in ports.items()} for n in range(count)]


class Balancer:
    """HAProxy. It uses TLS if `certificates` is a directory with `lake.pem` and `ca.pem`."""

    def __init__(
        self, directory: Path, own: Addresses, nodes: list[Addresses], certificates: Path | None
    ) -> None:
        assert HAPROXY.exists(), f"{HAPROXY} is missing; run: make setup"
        [text] = re.findall(r"```haproxy\n(.*?)```", MANUAL.read_text(), re.S)
        names = {port: name for name, port in PORTS.items()}
        text = re.sub(r"bind :(\d+)", lambda m: f"bind {own[names[m[1]]]}", text)
        text = re.sub(r"10\.0\.0\.(\d):(\d+)", lambda m: nodes[int(m[1]) - 1][names[m[2]]], text)
        if certificates:
            text = text.replace("/etc/haproxy", str(certificates))
        else:
            text = re.sub(r" ssl ca-file .* alpn h2", " proto h2", text)
            text = re.sub(r" ssl .*", "", text)
        self.statistics = f"127.0.0.1:{free_ports(1)[0]}"
        text += f"\nlisten statistics\n    bind {self.statistics}\n    stats uri /\n"
        self.configuration, self.log = directory / "haproxy.cfg", directory / "haproxy.log"
        # Without SO_REUSEPORT, a port that is taken is an error.
        self.configuration.write_text(f"global\n    maxconn 1000\n    noreuseport\n\n{text}")
        self.process: subprocess.Popen[bytes] | None = None

    def start(self) -> None:
        with self.log.open("ab") as log:
            command = [HAPROXY, "-db", "-f", self.configuration]
            self.process = subprocess.Popen(command, stdout=log, stderr=log)

    def servers(self, listener: str) -> list[dict[str, str]]:
        """Returns HAProxy's statistics for each node, or nothing while it starts."""
        assert self.process and self.process.poll() is None, self.log.read_text()
        try:
            with urllib.request.urlopen(f"http://{self.statistics}/;csv", timeout=10) as reply:
                header, *lines = reply.read().decode().removeprefix("# ").splitlines()
        except OSError:
            return []
        rows = [dict(zip(header.split(","), line.split(","), strict=False)) for line in lines]
        return [r for r in rows if r["pxname"] == listener and r["svname"].startswith("node")]

    def calls(self, listener: str) -> list[int]:
        """Returns the number of calls or connections that each node has received."""
        return [int(server["lbtot"]) for server in self.servers(listener)]

    def wait_for(self, count: int) -> None:
        """Waits until exactly `count` nodes receive calls."""

        def is_reached() -> bool:
            return [server["status"] for server in self.servers("admin")].count("UP") == count

        wait_until(f"the balancer uses {count} nodes", is_reached, 60)

    def stop(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()


class Front(Node):
    """A client of the balancer, with the `cli`, `sql`, `connect` and `postgres` of a node."""

    def __init__(self, cluster: "BalancedCluster", addresses: Addresses) -> None:
        super().__init__(cluster.dir, binary=cluster.binary)
        self.cluster, self._addresses = cluster, addresses
        self.data, self.lake = cluster.nodes[0].data, cluster.lake

    def addresses(self) -> Addresses:
        return dict(self._addresses)

    def alive(self) -> bool:
        return any(node.alive() for node in self.cluster.nodes)

    def logged(self) -> str:
        return "".join(node.logged() for node in self.cluster.nodes if node.starts)

    def tail(self, n: int = 30) -> str:
        return self.cluster.tails(n)


class BalancedCluster(Cluster):
    """Calls to `front` go to each node in turn. Nodes keep their ports when they restart.

    The lake is a directory, unless `storage` has the settings of an S3 server.
    """

    def __init__(
        self,
        directory: Path,
        settings: Iterable[str] = (),
        storage: list[str] | None = None,
        lag_ms: int = LAG_MS,
        binary: Path | None = None,
        certificates: Path | None = None,
    ) -> None:
        super().__init__(directory, 3, settings, faulty=True, binary=binary, storage=storage)
        # The certificates name only 127.0.0.1.
        front_addresses, *listeners = free_addresses(1 + len(self.nodes), certificates is not None)
        for node, addresses in zip(self.nodes, listeners, strict=True):
            node.settings += [f"{name}.listen={address}" for name, address in addresses.items()]
        self.lag_ms, self.lagging = lag_ms, self.nodes[-1]
        self.balancer = Balancer(self.dir, front_addresses, listeners, certificates)
        self.front = Front(self, front_addresses)
        for node in (self.front, *self.nodes):
            node.ca = certificates and certificates / "ca.pem"

    def __enter__(self) -> Self:
        try:
            return self.start()
        except BaseException:
            self.close()
            raise

    def __exit__(self, *_: object) -> None:
        self.close()

    def start(self) -> Self:
        """Forms the cluster, or starts all nodes again after `kill`."""
        first, *others = self.nodes
        if first.starts:
            self.lag(0)
            starting = self.nodes
        else:
            first.start()
            starting = others
            for node in others:
                token = first.json("cluster", "token")["token"]
                join = f"cluster.join={self.addresses[first.id]}"
                node.settings += [join, f"cluster.join_token={token}"]
        for node in starting:
            node.start(wait=False)
        for node in starting:
            assert node.is_up(120), self.tails()
        for node in others:
            (node.data / "admin.token").write_text(self.admin())
        self.ready(len(self.nodes), seconds=120)
        leader = wait_until("there is a leader", self.leader)
        self.lagging = next(node for node in reversed(self.nodes) if node is not leader)
        self.lag(self.lag_ms)
        self.balancer.start()
        self.balancer.wait_for(len(self.nodes))
        return self

    def lag(self, milliseconds: int) -> None:
        """Delays the calls of the other nodes to `lagging`, which include replication."""
        for node in self.nodes:
            if node is not self.lagging:
                self.proxy.tell(f"delay {node.id}-{self.lagging.id} {milliseconds}")

    def kill(self) -> None:
        self.front.disconnect()
        self.balancer.stop()
        for node in self.nodes:
            if node.starts:
                node.kill()

    def close(self) -> None:
        self.kill()
        super().close()

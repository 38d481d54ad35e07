"""A cluster of real nodes on one machine: one lake, one source directory, links that can be cut."""
import itertools, json, pathlib, re, shutil, urllib.request

from faultproxy import FaultProxy
from lake import Node, free_ports, wait_until


class Cluster:
    """`nodes[0]` founds it, the others join. With `faulty` every way from one node to another is a link of a proxy, named "1-2".
    `hosts`: addresses of the nodes where each has one."""

    node_type = Node

    def __init__(self, directory, size=3, settings=(), faulty=False, binary=None, storage=None, hosts=None):
        self.dir = pathlib.Path(directory)
        self.source = self.dir / "source"
        self.source.mkdir(parents=True, exist_ok=True)
        self.lake = self.dir / "lake"
        self.storage = storage or [f"storage.url=file://{self.lake}"]
        self.settings, self.binary = list(settings), binary
        hosts = hosts or ["127.0.0.1"] * size
        self.addresses = {i + 1: f"{host}:{port}" for i, (host, port) in enumerate(zip(hosts, free_ports(size)))}
        self.proxy = None
        if faulty:
            self.proxy = FaultProxy({f"{a}-{b}": self.addresses[b] for a, b in itertools.permutations(self.addresses, 2)})
        self.token = None
        self.nodes = [self._node(i) for i in self.addresses]

    def _node(self, i, extra=()):
        routes = ",".join(f"{self.addresses[b]}={self.proxy.addresses[f'{i}-{b}']}" for b in self.addresses if b != i) if self.proxy else ""
        node = self.node_type(self.dir / f"n{i}", binary=self.binary, settings=[
            f"node.id={i}", f"cluster.listen={self.addresses[i]}", *([f"cluster.routes={routes}"] if routes else []),
            f"sources.directories={self.dir}", *self.storage, *self.settings, *extra])
        node.id, node.lake, node.source, node.token = i, self.lake, self.source, self.token
        node.host = self.addresses[i].split(":")[0]
        return node

    def start(self):
        self.nodes[0].start()
        for node in self.nodes[1:]:
            self.join(node)
        self.ready(len(self.nodes))
        return self

    def join(self, node, crash_at=None):
        """Starts a new node with a token of its own; answers whether it came up."""
        first, admin = next(n for n in self.nodes if n.alive()), self.admin()
        token = first.json("cluster", "token", token=admin)["token"]
        members = ",".join(self.addresses[n.id] for n in self.nodes if n.alive())
        node.settings += [f"cluster.join={members}", f"cluster.join_token={token}"]
        up = node.start(crash_at=crash_at)
        (node.data / "admin.token").write_text(admin)
        return up

    def add(self, extra=(), crash_at=None):
        """One more node, which joins."""
        i = max(self.addresses) + 1
        self.addresses[i] = f"127.0.0.1:{free_ports(1)[0]}"
        node = self._node(i, extra)
        self.nodes.append(node)
        self.join(node, crash_at)
        return node

    def admin(self):
        return (self.nodes[0].data / "admin.token").read_text().strip()

    def any(self):
        """A node that is up."""
        return next(n for n in self.nodes if n.alive())

    def status(self, node=None, timeout=120):
        return json.loads((node or self.any()).cli("cluster", "status", token=self.admin(), timeout=timeout).stdout)

    def leader(self, node=None):
        """The leader that a node knows, or none."""
        found = [m["id"] for m in self.status(node) if m["leader"]]
        return self.nodes[found[0] - 1] if found else None

    def ready(self, active, voters=None, seconds=60):
        """Until so many nodes work and vote."""
        voters = voters or (active if active % 2 else active - 1)

        def check():
            try:
                members = self.status()
            except (AssertionError, ValueError):
                return None
            working = [m for m in members if m["state"] == "active"]
            return (len(working), sum(m["voter"] for m in members)) == (active, voters) and any(m["leader"] for m in members)
        wait_until(f"{active} nodes work and {voters} vote", check, seconds)

    def metrics(self, node, name):
        """The values of a metric, by its labels as they are written."""
        with urllib.request.urlopen(f"http://{node.addresses()['metrics']}/metrics", timeout=5) as answer:
            found = re.findall(rf"^lakewright_{name}({{.*}})? (\S+)$", answer.read().decode(), re.M)
        return {labels: float(value) for labels, value in found}

    def parcels(self):
        """What became of the batches that nodes sent each other, and how many commits were read from Bronze and checked again."""
        found = {}
        for node in self.nodes:
            with urllib.request.urlopen(f"http://{node.addresses()['metrics']}/metrics", timeout=5) as answer:
                text = answer.read().decode()
            for outcome, n in re.findall(r'^lakewright_(?:exchange_parcels_total{outcome="(\w+)"}|merge_read_again_total{.*}) (\d+)', text, re.M):
                found[outcome or "read again"] = found.get(outcome or "read again", 0) + int(n)
        return found

    def setup(self, slug="acme", connector="opps", **config):
        """A tenant with the pack and a connector on the source directory; every node takes its token."""
        first = self.any()
        first.token = None
        first.setup(slug, connector, **config)
        self.token = first.token
        for node in self.nodes:
            node.token = self.token

    def close(self):
        for node in self.nodes:
            if node.process is not None:
                node.kill()
        if self.proxy:
            self.proxy.close()

    def tails(self, n=40):
        return "\n".join(f"--- node {node.id}\n{node.tail(n)}" for node in self.nodes if (node.dir / "node.log").exists())

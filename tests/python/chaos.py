"""What chaos tests share: a cluster at work, clients of its catalog, and what has to hold after each fault.

While faults go on, a streaming run of several shards reads files that appear, batch runs read others, and concurrent
clients write and read registers of the catalog through every node (tests/registers). After each fault the cluster has 15
seconds until every node acknowledges a new write, has read new records, and shows each record ever written exactly once. Within
20 heartbeat intervals after a node was killed others read its shards.
"""
import contextlib, json, os, pathlib, random, re, subprocess, time

from lake import ROOT, free_ports, generate, run_id, wait_until
from oracle import compare, rows, whole

REGISTERS = pathlib.Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")) / "debug" / "registers"
FAST = ["ingest.silver_commit_interval=200ms", "ingest.commit_interval=100ms", "ingest.batch_rows=200"]
SHARES = {"dup": 0.05, "upd": 0.20, "bad": 0.01, "late": 0.02, "delete": 0.03, "reinsert": 0.015}
SHARDS = 3
HEAL_WITHIN = 15
HEARTBEAT = 0.5
TAKEOVER_HEARTBEATS = 20


class Feed:
    """Files of records for the source; the records of each have nothing to do with those of others."""

    def __init__(self, cluster, seed, records=150):
        self.cluster, self.seed, self.records = cluster, seed, records
        self.ready, self.made, self.truths, self.files = [], 0, [], []

    def prepare(self, n=1):
        for _ in range(n):
            i = self.made
            self.made += 1
            path, truth = self.cluster.dir / f"piece-{i:04}.ndjson", self.cluster.dir / f"truth-{i:04}.ndjson"
            self.ready.append((path, truth, generate(path, self.records, seed=self.seed * 10_000 + i, start_id=i * self.records, truth=truth, **SHARES)))

    def put(self, source=None):
        """One more file for a source to show."""
        if not self.ready:
            self.prepare()
        path, truth_file, truth = self.ready.pop(0)
        path.rename((source or self.cluster.source) / path.name)
        self.truths.append(truth)
        self.files.append(truth_file)

    def truth(self):
        return whole(self.truths)


class Registers:
    """Clients that write and read registers of the catalog through every node, and the judge of what they saw."""

    def __init__(self, cluster, seed, names=("reg-a", "reg-b", "reg-c"), clients=2):
        if not REGISTERS.exists():
            raise AssertionError(f"{REGISTERS} is missing; build it: cargo build -p lakewright-tests")
        for name in names:
            cluster.any().cli("tenant", "create", name, "--name", "0", token=cluster.admin())
        nodes = [f"{node.id}={node.addresses()['admin']}" for node in cluster.nodes]
        args = [REGISTERS, "--token", cluster.admin(), "--seed", str(seed), "--clients", str(clients)]
        self.process = subprocess.Popen([*args, *[a for name in names for a in ("--register", name)], *nodes], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, text=True)

    def ask(self, what):
        self.process.stdin.write(what + "\n")
        self.process.stdin.flush()
        return json.loads(self.process.stdout.readline())

    def served(self, nodes, since):
        """Whether each of these nodes acknowledged a write that began after this instant."""
        ages = self.ask("ages")
        return all(ages.get(str(node.id), 1e9) < time.monotonic() - since for node in nodes)

    def check(self):
        verdict = self.ask("check")
        assert verdict["linearizable"], "the catalog's answers are not linearizable:\n" + "\n".join(f"{k}: {v}" for k, v in verdict["wrong"].items())
        # Whatever is wrong with the cluster, it may say that it cannot answer now, and nothing else.
        assert set(verdict["errors"]) <= {"Unavailable", "Unknown", "Cancelled", "lost"}, verdict["errors"]
        return verdict

    def close(self):
        self.process.stdin.close()
        self.process.wait(10)
        self.process.stdout.close()


class Chaos:
    """A cluster at work, under test."""

    def __init__(self, cluster, seed, records=150):
        self.cluster, self.random = cluster, random.Random(seed)
        self.feed = Feed(cluster, seed, records)
        self.seed, self.times, self.usual, self.patience = seed, [], 0, 5
        # A client finds its node again after a restart.
        for node, port in zip(cluster.nodes, free_ports(len(cluster.nodes))):
            node.settings.append(f"admin.listen={node.host}:{port}")

    def start(self):
        self.cluster.start()
        self.cluster.setup(shards=SHARDS, poll_ms=200)
        self.registers = Registers(self.cluster, self.seed)
        self.batches = self.cluster.dir / "batches"
        self.batches.mkdir()
        config = json.dumps({"url": str(self.batches), "stream": "opportunity"})
        self.cluster.any().cli("connector", "create", "--tenant", "acme", "--name", "batch", "--kind", "files", "--config", config)
        begun = self.cluster.any().cli("run", "start", "--tenant", "acme", "opps", "--mode", "streaming")
        self.run = run_id(begun.stdout)
        self.work("at first", self.cluster.nodes, 60)
        self.usual = self.work("as usual", self.cluster.nodes, 60)
        return self

    def close(self):
        if hasattr(self, "registers"):
            self.registers.close()

    def work(self, what, nodes, within=HEAL_WITHIN):
        """Until each of these nodes writes, and shows all records, those that come now too. What that takes when all is well
        is given beside the limit: a busy machine is no fault."""
        within += self.usual
        begun = time.monotonic()
        self.feed.put()
        self.feed.put(self.batches)
        truth, self.batch = self.feed.truth(), None
        left, problem = list(nodes), ["nothing was asked"]

        def at_work():
            while left:
                try:
                    problem[0] = self.missing(left[0], truth)
                except Exception as e:  # whatever a driver makes of a node that does not answer
                    problem[0] = f"{type(e).__name__}: {e}"
                if problem[0]:
                    return False
                left.pop(0)
            problem[0] = f"a node acknowledged no write: {self.registers.ask('ages')}"
            return self.registers.served(nodes, begun)

        try:
            wait_until(what, at_work, within)
        except AssertionError:
            raise AssertionError(f"{what}: {within:.0f} s later nodes {[n.id for n in nodes]} are not at work: {problem[0]}\n{self.describe(nodes)}") from None
        took = time.monotonic() - begun
        self.times.append((what, took))
        print(f"  {what}: {took:.1f} s", flush=True)
        return took

    def kill_and_take_over(self, dead):
        """Kills a node and waits until others read its shards."""
        logs = [(node, len(node.logged())) for node in self.others(dead)]
        had_shards = self.members()[dead.id]["shards"]
        dead.kill()
        begun, survivor = time.monotonic(), self.others(dead)[0]

        def over():
            try:
                owners = survivor.sql(f"SELECT owner FROM system.shards WHERE key LIKE '%/{SHARDS}'", seconds=5)
            except Exception:  # as above
                return False
            return len(owners) == SHARDS and (dead.id,) not in owners
        # Only the pauses count, so a slow machine does not use up the limit.
        pauses = 0
        while not over():
            pauses += 1
            assert pauses <= TAKEOVER_HEARTBEATS, f"node {dead.id} keeps its shards\n{self.describe([survivor])}"
            time.sleep(HEARTBEAT)
        # The leader's next decision after the death must be the reassignment.
        events = sorted(line for node, size in logs for line in node.logged()[size:].splitlines() if re.search("changing node state|reassigning work", line))
        assert not had_shards or re.search(rf"node={dead.id} state=Dead\n.*reassigning work", "\n".join(events)), events
        print(f"  others read its shards: {time.monotonic() - begun:.1f} s", flush=True)

    def serve(self, what):
        """Until every node acknowledges a new write to the catalog; it needs a majority and nothing else. Twice, since clocks take a second."""
        for _ in range(2):
            begun = time.monotonic()
            wait_until(f"{what}, and the catalog serves", lambda: time.monotonic() - begun > 1 and self.registers.served(self.cluster.nodes, begun), HEAL_WITHIN)
        print(f"  {what}: the catalog serves", flush=True)

    def missing(self, node, truth):
        """What a node does not show as it should, or none."""
        if self.batch is None:
            # One that began before the newest file was there does not count.
            started = node.cli("run", "start", "--tenant", "acme", "batch", check=False, timeout=5)
            if started.returncode:
                return f"no batch run can be started: {started.stderr}"
            self.batch = run_id(started.stdout)
        with node.connect(seconds=self.patience) as connection, connection.cursor() as cursor:
            def ask(query):
                cursor.execute(query)
                return cursor.fetchall()
            bronze = ask("SELECT COUNT(*), COUNT(DISTINCT _shard * 1000000000 + _offset) FROM bronze.files_opportunity")[0]
            silver = ask("SELECT COUNT(*), COUNT(DISTINCT pc_opportunity_id) FROM partner_central_opportunity")[0]
            assert bronze[0] == bronze[1] <= truth["lines"] and silver[0] == silver[1], f"records are doubled: {bronze} of {truth['lines']}, {silver}"
            if (bronze[0], silver[0]) != (truth["lines"], truth["live"]):
                return f"node {node.id} has {bronze[0]} of {truth['lines']} records and {silver[0]} of {truth['live']} rows"
            runs = ask(f"SELECT status, error FROM system.runs WHERE run_id = '{self.batch}'")
            if [status for status, _ in runs] != ["succeeded"]:
                return f"the batch run {self.batch} is {runs}"
            # A batch run that is over leaves its shard to nobody.
            owners = ask(f"SELECT key, owner FROM system.shards WHERE key LIKE '%/{SHARDS}'")
            if len(owners) != SHARDS or any(owner is None for _, owner in owners):
                return f"shards without an owner: {owners}"
        return None

    def describe(self, nodes):
        try:
            return json.dumps(self.cluster.status(nodes[0]), indent=1) + str(nodes[0].get_run(self.run))
        except Exception as e:
            return f"and node {nodes[0].id} does not say why: {e}"

    def members(self, *nodes):
        """What the first of these nodes says that answers; by default of all."""
        for node in nodes or self.cluster.nodes:
            try:
                return {m["id"]: m for m in self.cluster.status(node, timeout=3)}
            except (AssertionError, OSError, ValueError, subprocess.TimeoutExpired):
                continue  # it is down, or just starting
        return {}

    def find(self, role):
        """A node that has this role now."""
        if role == "merger":
            self.feed.put()
        found = []

        def look():
            members = self.members()
            has = {"leader": lambda m: m["leader"], "follower": lambda m: not m["leader"], "reader": lambda m: m["shards"] and not m["leader"],
                   "merger": lambda m: m["buckets"]}[role]
            found[:] = [i for i, m in members.items() if has(m)]
            return found
        wait_until(f"there is a {role}", look, 10)
        return self.cluster.nodes[self.random.choice(found) - 1]

    def others(self, *nodes):
        return [node for node in self.cluster.nodes if node not in nodes]

    @contextlib.contextmanager
    def undisturbed(self, *nodes):
        """Nobody takes these nodes for dead meanwhile."""
        def since():
            members = self.members(nodes[0])
            return {node.id: (members[node.id]["state"], members[node.id]["since"]) for node in nodes}
        before = since()
        yield
        after = since()
        assert before == after, f"a node that was well was taken for dead: {before}, {after}"

    def finish(self):
        """Ends the run, and compares everything with the truth."""
        verdict = self.registers.check()
        node = self.cluster.any()
        node.cli("run", "cancel", "--tenant", "acme", self.run)
        over = lambda: all(r["status"] in ("cancelled", "succeeded") for r in rows(node.json("run", "list", "--tenant", "acme"), "runs"))
        wait_until("the run is over", over, 30)
        compare(node, self.feed.truth(), *self.feed.files, ended=("cancelled", "succeeded"))
        slowest = max(self.times, key=lambda t: t[1])
        print(f"{len(self.times)} times back at work, the slowest after {slowest[1]:.1f} s ({slowest[0]}); {verdict['acknowledged']} answers of the "
              f"catalog are linearizable, {verdict['perhaps']} writes had none; {self.feed.truth()['lines']} records, none lost, none doubled")
        return verdict

"""How soon another node's commits are accepted after the SIGKILL of one that leads or reads, while records keep coming."""
import threading, time

from cluster import Cluster
from lake import cut, generate, run_id, wait_until
from measure import quiet

SHARDS = 6
EVERY, RECORDS = 0.1, 10
SOURCE = "SELECT shard, owner, epoch, position_no FROM system.shards"


class Deliveries(threading.Thread):
    """Moves a small file into the source directory each tenth of a second."""

    def __init__(self, pieces, source):
        super().__init__(daemon=True)
        self.pieces, self.source, self.moved, self.over = pieces, source, 0, threading.Event()

    def run(self):
        while not self.over.wait(EVERY) and self.moved < len(self.pieces):
            piece = self.pieces[self.moved]
            piece.rename(self.source / piece.name)
            self.moved += 1


def shards(cursor):
    """Owner, epoch and number of position of each shard, as a node knows them."""
    cursor.execute(SOURCE)
    return {shard: (owner, epoch, position) for shard, owner, epoch, position in cursor.fetchall()}


def spread_out(cluster):
    """Waits until every node reads shards and none is on its way to another node."""
    def owned():
        with cluster.any().connect() as c, c.cursor() as cursor:
            return {s: (owner, epoch) for s, (owner, epoch, _) in shards(cursor).items()}
    wait_until("every node reads shards", lambda: {owner for owner, _ in owned().values()} == {n.id for n in cluster.nodes}, 60)
    quiet(owned, seconds=2)


def killed(victim, witness):
    """Kills a node; answers the seconds until the first and the last of its shards had a commit of a new owner."""
    with witness.connect() as c, c.cursor() as cursor:
        before = shards(cursor)
        lost = {s for s, (owner, *_) in before.items() if owner == victim.id}
        begun = time.monotonic()
        victim.kill()
        taken, done = {}, {}

        def gone_on():
            for shard, (_, epoch, position) in shards(cursor).items():
                # What the dead one committed last has its epoch: only what moves after that is the new owner's.
                if shard in lost - done.keys() and epoch > before[shard][1] and position > taken.setdefault(shard, position):
                    done[shard] = time.monotonic() - begun
            return done.keys() == lost
        wait_until("the shards of the dead node go on", gone_on, 60)
    return min(done.values()), max(done.values())


def failover(folder, binary, kills, say):
    """Kills the leader and another node in turn, each of which reads shards; answers the seconds of each kill, and who it was."""
    pieces = kills * 300
    folder.mkdir(parents=True)
    whole = folder / "all.ndjson"
    generate(whole, pieces * RECORDS, dup=0, upd=0, bad=0)
    (folder / "waiting").mkdir()
    deliveries = None
    cluster = Cluster(folder, binary=binary)
    try:
        cluster.start()
        cluster.setup(shards=SHARDS, poll_ms=500)
        deliveries = Deliveries(cut(whole, folder / "waiting", pieces), cluster.source)
        run = run_id(cluster.any().cli("run", "start", "--tenant", "acme", "opps", "--mode", "streaming").stdout)
        deliveries.start()
        out = []
        for i in range(kills):
            spread_out(cluster)
            leader = cluster.leader()
            others = [n for n in cluster.nodes if n is not leader]
            victim, witness = (leader, others[0]) if i % 2 == 0 else (others[i // 2 % 2], leader)
            first, last = killed(victim, witness)
            out.append({"first": first, "last": last, "leader": victim is leader})
            say(f"  kill {i + 1}: node {victim.id}{', which led' if victim is leader else ''}: {first:.2f} s, all of its shards {last:.2f} s")
            victim.start()
            cluster.ready(3)
        deliveries.over.set()
        deliveries.join()
        expected = deliveries.moved * RECORDS
        node = cluster.any()
        count = "SELECT COUNT(*), COUNT(DISTINCT _shard * 1000000000 + _offset) FROM bronze.files_opportunity"
        wait_until("all records are in Bronze", lambda: node.sql(count)[0][0] >= expected, 60)
        wait_until("Silver has all of them", lambda: node.sql("SELECT COUNT(*) FROM partner_central_opportunity")[0][0] >= expected, 60)
        found = node.sql(count)[0], node.sql("SELECT COUNT(*), COUNT(DISTINCT pc_opportunity_id) FROM partner_central_opportunity")[0]
        if found != ((expected, expected), (expected, expected)):
            raise SystemExit(f"bench: {expected} records were delivered, and there are {found}")
        say(f"  {expected:,} records came meanwhile, and each is there once")
        node.cli("run", "cancel", "--tenant", "acme", run)
        return out
    except AssertionError as e:
        raise SystemExit(f"bench: {e}\n{cluster.tails()}")
    finally:
        if deliveries:
            deliveries.over.set()
        cluster.close()

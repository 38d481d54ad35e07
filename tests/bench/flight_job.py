"""Flight SQL of Lakewright and of Sail's server on the same Parquet data, driven alike by the ADBC driver and by pyarrow."""
import concurrent.futures, json, shutil, socket, statistics, subprocess, sys, time

import adbc_driver_flightsql.dbapi as dbapi
import pyarrow.compute as pc
import pyarrow.flight as flight
import pyarrow.parquet as pq

from lakewright import ROOT, Lakewright
from flightwire import command
from measure import cpu_seconds, quiet, say, spread, table

# In an environment of its own, which `make bench` alone installs.
SAIL = ROOT / ".venv-sail" / "bin" / "sail"
PACK = """
pack: bench
entities:
  - name: Fact
    table: fact
    streams: [facts]
    key: {path: $.k}
    fields:
      - {name: k, type: int64, from: $.k}
      - {name: grp, type: int64, from: $.grp}
      - {name: amount, type: "decimal(18,2)", from: $.amount}
      - {name: name, type: string, from: $.name}
"""
# What both sides read: the entity's columns alone.
COLUMNS = "k, grp, amount, name"


def need_sail():
    if not SAIL.exists():
        sys.exit(f"bench: {SAIL} is missing; install it: tests/tools/setup.sh bench")


def generate(path, rows):
    """Rows as the source has them; small enough that millions fit."""
    with open(path, "w") as f:
        for k in range(rows):
            f.write('{"k":%d,"grp":%d,"amount":"%d.%02d","name":"customer number %d"}\n' % (k, k % 1000, k % 100_000, k % 100, k % 50_000))


class Ours:
    """A node that took the rows in; its Silver files are what Sail reads too."""
    name = "lakewright"

    def __init__(self, a, rows, folder):
        self.rows = rows
        source = folder / "source"
        source.mkdir(parents=True, exist_ok=True)
        generate(source / "facts.ndjson", rows)
        self.lake = Lakewright(folder / "node", folder / "none", a.binary)
        node = self.lake.node
        pack = folder / "pack"
        pack.mkdir(exist_ok=True)
        (pack / "entities.yaml").write_text(PACK)
        node.cli("pack", "load", str(pack), "--pin", "--tenant", "acme")
        config = json.dumps({"url": str(source), "stream": "facts"})
        node.cli("connector", "create", "--tenant", "acme", "--name", "facts", "--kind", "files", "--config", config)
        run = json.loads(node.cli("run", "start", "--tenant", "acme", "facts", "--follow", timeout=7200).stdout)
        run = run[0] if isinstance(run, list) else run
        if run["status"] != "succeeded":
            sys.exit(f"bench: the facts were not taken in: {json.dumps(run)[:2000]}")
        (source / "facts.ndjson").unlink()
        say("  taken in; waiting until its files are compacted")
        quiet(lambda: int(cpu_seconds(self.lake.pid)), limit=600)
        self.address, self.token, self.table = node.addresses()["flight"], node.token, "silver.fact"
        # Compaction may have left files behind that count no more.
        live = node.sql("SELECT path, deleted_rows FROM system.files WHERE schema = 'silver' AND \"table\" = 'fact' ORDER BY path")
        if any(deleted for _, deleted in live):
            sys.exit("bench: rows of the facts are deleted, which Sail would not know")
        self.files = [node.lake / path for path, _ in live]

    def connect(self):
        return dbapi.connect("grpc://" + self.address, db_kwargs={"adbc.flight.sql.authorization_header": f"Bearer {self.token}"}, autocommit=True)

    def raw(self):
        headers = [(b"authorization", b"Bearer " + self.token.encode())]
        return flight.FlightClient("grpc://" + self.address), flight.FlightCallOptions(headers=headers)

    def close(self):
        self.lake.close()


class Sail:
    """Sail's server over copies of the same columns, with Lakewright's row groups."""
    name = "sail"

    def __init__(self, files, folder):
        data = folder / "sail"
        data.mkdir(parents=True, exist_ok=True)
        for i, f in enumerate(files):
            source = pq.ParquetFile(f)
            picked = source.read(columns=[c.strip() for c in COLUMNS.split(",")])
            pq.write_table(picked, data / f"{i}.parquet", compression="zstd", row_group_size=max(1, source.metadata.row_group(0).num_rows))
        with socket.socket() as s:
            s.bind(("127.0.0.1", 0))
            port = s.getsockname()[1]
        self.address, self.table = f"127.0.0.1:{port}", f"parquet.`{data}`"
        self.process = subprocess.Popen([str(SAIL), "flight", "server", "--port", str(port)], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        deadline = time.monotonic() + 60
        while True:
            try:
                socket.create_connection(("127.0.0.1", port), 1).close()
                return
            except OSError:
                if time.monotonic() > deadline or self.process.poll() is not None:
                    sys.exit("bench: Sail's server did not come up")
                time.sleep(0.1)

    def connect(self):
        return dbapi.connect("grpc://" + self.address, autocommit=True)

    def raw(self):
        return flight.FlightClient("grpc://" + self.address), flight.FlightCallOptions()

    def close(self):
        self.process.terminate()
        self.process.wait(30)


def drain(connection, sql):
    """Rows of an answer, read in batches as a client would."""
    with connection.cursor() as cursor:
        cursor.execute(sql)
        return sum(b.num_rows for b in cursor.fetch_record_batch())


def answer(connection, sql):
    """An answer as rows in order, to compare."""
    with connection.cursor() as cursor:
        cursor.execute(sql)
        return sorted(tuple(r.values()) for r in cursor.fetch_arrow_table().to_pylist())


def digest(connection, sql):
    """Rows and sums over every column of a long answer, which is not held in memory."""
    got = [0, 0, 0, 0, 0]
    with connection.cursor() as cursor:
        cursor.execute(sql)
        for b in cursor.fetch_record_batch():
            k, grp, amount, name = b.columns
            sums = [b.num_rows, pc.sum(k).as_py(), pc.sum(grp).as_py(), pc.sum(amount).as_py(), pc.sum(pc.binary_length(name)).as_py()]
            got = [x + (y or 0) for x, y in zip(got, sums)]
    return got


def plain(side, sql):
    """Rows of the same answer through pyarrow's plain client."""
    client, options = side.raw()
    info = client.get_flight_info(flight.FlightDescriptor.for_command(command("CommandStatementQuery", f1=sql)), options)
    return sum(b.data.num_rows for b in client.do_get(info.endpoints[0].ticket, options))


def seconds(do):
    begun = time.perf_counter()
    do()
    return time.perf_counter() - begun


def lookups(side, keys, clients):
    """Seconds a point look-up, over all clients, each with a connection of its own."""
    def client(own):
        with side.connect() as c:
            drain(c, "SELECT 1")
            begun = time.perf_counter()
            for k in own:
                if drain(c, f"SELECT {COLUMNS} FROM {side.table} WHERE k = {k}") != 1:
                    sys.exit(f"bench: {side.name} does not find key {k}")
            return time.perf_counter() - begun
    with concurrent.futures.ThreadPoolExecutor(clients) as pool:
        return max(pool.map(client, [keys[i::clients] for i in range(clients)])) / len(keys)


def fetch(side):
    return f"SELECT {COLUMNS} FROM {side.table}"


def aggregate(side):
    return f"SELECT grp, count(*) AS n, sum(amount) AS total FROM {side.table} WHERE k < 1000000 GROUP BY grp"


def same_answers(ours, theirs, connections, keys):
    """A wrong answer has no speed: both sides give the same, and what was generated."""
    for what, ask in {
        "every row": lambda side, c: digest(c, fetch(side)),
        "the aggregate": lambda side, c: answer(c, aggregate(side)),
        "single rows": lambda side, c: answer(c, f"{fetch(side)} WHERE k IN ({', '.join(map(str, keys))})"),
    }.items():
        got, other = (ask(side, connections[side]) for side in (ours, theirs))
        if got != other:
            sys.exit(f"bench: {what}: lakewright answers {str(got)[:300]}, sail {str(other)[:300]}")
        if what == "every row" and got[:2] != [ours.rows, ours.rows * (ours.rows - 1) // 2]:
            sys.exit(f"bench: both sides answer {got}, which is not what was generated")


# What is measured, how often a run, how (seconds of one), and how many times as fast as Sail it is at least. A statement without
# a table is what each call costs: here a token and its permissions are checked and a ticket is signed; Sail's server has no users.
MEASURES = {
    "fetch": ("fetch {rows:,} rows, ADBC", 1, lambda side, c, keys: seconds(lambda: drain(c, fetch(side))), 1.3),
    "plain": ("the same, pyarrow's plain client", 1, lambda side, c, keys: seconds(lambda: plain(side, fetch(side))), 1),
    "one": ("SELECT 1", 50, lambda side, c, keys: seconds(lambda: drain(c, "SELECT 1")), 0.8),
    "aggregate": ("aggregate over 1M rows", 3, lambda side, c, keys: seconds(lambda: drain(c, aggregate(side))), 1),
    "look 1": ("point look-up, 1 client", 1, lambda side, c, keys: lookups(side, keys, 1), 1),
    "look 8": ("point look-up, 8 clients", 1, lambda side, c, keys: lookups(side, keys, 8), 1),
}


def measure(sides, connections, keys, runs):
    """The sides take turns, so that neither has the machine's better minutes."""
    got = {side.name: {what: [] for what in MEASURES} for side in sides}
    for what, (_, times, one, _) in MEASURES.items():
        for i in range(runs):
            for side in sides if i % 2 else sides[::-1]:
                got[side.name][what] += [one(side, connections[side], keys) for _ in range(times)]
    return got


def flight_job(a, failed):
    rows, folder = a.flight_rows, a.dir / "flight"
    say(f"flight: {rows:,} rows, {a.runs} runs of each, in turns with Sail (taking the rows in comes first)")
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    (folder / "none").mkdir()
    ours = Ours(a, rows, folder)
    theirs = Sail(ours.files, folder)
    try:
        keys = [i * (rows // 200 or 1) % rows for i in range(200)]
        with ours.connect() as c, theirs.connect() as d:
            connections = {ours: c, theirs: d}
            same_answers(ours, theirs, connections, keys)
            got = measure([ours, theirs], connections, keys, a.runs)
        size, limit = raw_limit(ours)
    finally:
        ours.close()
        theirs.close()
    print_ratios(got, rows, size, limit, failed)
    shutil.rmtree(folder, ignore_errors=True)


def raw_limit(side):
    """A server of pyarrow's own that has the rows in memory already: what a client can take at best."""
    with side.connect() as c, c.cursor() as cursor:
        cursor.execute(fetch(side))
        rows = cursor.fetch_arrow_table()

    class Plain(flight.FlightServerBase):
        def do_get(self, context, ticket):
            return flight.RecordBatchStream(rows)

    with Plain("grpc://127.0.0.1:0") as server:
        client = flight.FlightClient(f"grpc://127.0.0.1:{server.port}")
        spent = [seconds(lambda: sum(b.data.num_rows for b in client.do_get(flight.Ticket(b"")))) for _ in range(3)]
    return rows.nbytes, statistics.median(spent)


def print_ratios(got, rows, size, limit, failed):
    lines = []
    for what, (name, _, _, least) in MEASURES.items():
        o, t = (got[side][what] for side in ("lakewright", "sail"))
        ratio = statistics.median(t) / statistics.median(o)
        lines.append([name.format(rows=rows), *(spread([s * 1000 for s in side], 1 if what in ("fetch", "plain") else 2) for side in (o, t)), f"{ratio:.2f}", f"{least}"])
        if ratio < least:
            failed.append(f"flight: {name.format(rows=rows)} is {ratio:.2f} times as fast as Sail's, not {least}")
    say("  both sides gave the same answers")
    table(["ms, median (least-most)", "lakewright", "sail", "times as fast", "at least"], lines)
    per_second = lambda s: size / s / 1e6
    say(f"  fetch: {per_second(statistics.median(got['lakewright']['fetch'])):,.0f} MB/s, plain client {per_second(statistics.median(got['lakewright']['plain'])):,.0f};"
        f" pyarrow's own server with the rows in memory: {per_second(limit):,.0f} MB/s")

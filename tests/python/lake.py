"""A real node for tests: start, kill, restart, drive with the CLI, query through ADBC."""
import collections, fcntl, functools, json, os, pathlib, random, shutil, signal, socket, subprocess, tempfile, time
from typing import Self

ROOT = pathlib.Path(__file__).resolve().parents[2]
DEBUG_BINARY = pathlib.Path(os.environ.get("CARGO_TARGET_DIR", ROOT / "target")) / "debug" / "lakewright"
# `make demo LAKEWRIGHT=FILE` sets this variable.
BINARY = pathlib.Path(os.environ.get("LAKEWRIGHT_BINARY", DEBUG_BINARY)).absolute()
GENERATOR = ROOT / "tests" / "tools" / "gen_opportunities.py"
# aws-partner without its marts and search indexes, which take more CPU time than ingestion. For tests that do not read them.
INGEST_PACK = ROOT / "tests" / "python" / "entities" / "aws-partner"
PYTHON = ROOT / ".venv" / "bin" / "python"
# The longest pause between polls, as a fraction of the time waited so far. Benchmarks need this precision.
POLL_PRECISION = 1 / 8


_reserved_ports: collections.deque[int] = collections.deque()


@functools.cache
def _port_locks() -> int:
    return os.open(pathlib.Path(tempfile.gettempdir(), f"lakewright-ports-{os.getuid()}"), os.O_CREAT | os.O_RDWR, 0o600)


def _reserve(port: int) -> None:
    """Keeps other tests from choosing a port before its server listens, or raises OSError. Each port is one byte of a lock file."""
    if port in _reserved_ports:
        raise OSError(f"port {port} is reserved")
    fcntl.lockf(_port_locks(), fcntl.LOCK_EX | fcntl.LOCK_NB, 1, port)
    _reserved_ports.append(port)
    if len(_reserved_ports) > 200:
        fcntl.lockf(_port_locks(), fcntl.LOCK_UN, 1, _reserved_ports.popleft())


def free_ports(n):
    """Ports that nobody listens on now, below those that the system gives to connections: one of these would take them meanwhile."""
    sockets = []
    while len(sockets) < n:
        s = socket.socket()
        try:
            port = random.randrange(12_000, 32_000)
            _reserve(port)
            s.bind(("127.0.0.1", port))
            sockets.append(s)
        except OSError:
            s.close()
    ports = [s.getsockname()[1] for s in sockets]
    for s in sockets:
        s.close()
    return ports


def clock(ahead):
    """The environment of a process whose clock is so many seconds ahead."""
    found = [str(p) for p in pathlib.Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1")]
    assert found, "faketime is missing: run tests/tools/setup.sh test"
    # The tests themselves can run under `faketime`, whose offset this one replaces.
    ahead += int(os.environ.get("FAKETIME", "0").removesuffix("s"))
    env = {"LD_PRELOAD": found[0], "FAKETIME": f"{ahead:+}s", "FAKETIME_DONT_FAKE_MONOTONIC": "1"}
    # With another clock, the timed waits of the allocator's threads end at once.
    return env | {"_RJEM_MALLOC_CONF": "background_thread:false"}


def until_noon() -> int:
    """Returns the seconds until the next noon UTC, for a `clock` that is far from midnight."""
    return (43_200 - int(time.time())) % 86_400


def wait_until(what, check, seconds=30):
    """The one place that waits: until `check` gives something true."""
    begun = time.monotonic()
    while True:
        asked = time.monotonic()
        found = check()
        if found:
            return found
        took, waited = time.monotonic() - asked, time.monotonic() - begun
        if waited > seconds:
            raise AssertionError(f"within {seconds} s this did not happen: {what}")
        # Asking takes processors from the work that is waited for, so costly checks come less and less often.
        time.sleep(max(0.02, min(3 * took, waited * POLL_PRECISION, 0.5, seconds - waited)))


class Node:
    """A node process over a data directory that outlives it."""

    def __init__(self, directory, settings=(), binary=None, lake=None):
        if not (binary or BINARY).exists():
            raise AssertionError(f"{BINARY} is missing; build it: cargo build -p lakewright-node")
        self.binary = str(binary or BINARY)
        self.dir = pathlib.Path(directory)
        self.data = self.dir / "node"
        self.lake = self.data / "lake"
        self.source = self.dir / "source"
        self.source.mkdir(parents=True, exist_ok=True)
        self.settings = list(settings)
        self.overrides = []  # settings that take precedence
        if lake:  # tables outlive the data directory
            self.lake = pathlib.Path(lake)
            self.settings.append(f"storage.url=file://{self.lake}")
        self.process = None
        self.token = None
        self.ca = None  # the certificate with which `cli` uses TLS
        self.slug = "acme"  # the tenant of the current test
        self.starts = 0
        self.idle = {}  # connections that `sql` can reuse
        self.host, self.wrap, self.env = "127.0.0.1", [], {}  # where it listens, a command that runs it, and more of its environment

    def __enter__(self) -> Self:
        self.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.kill()

    def start(self, crash_at=None, wait=True):
        addresses = self.data / "addresses.json"
        addresses.unlink(missing_ok=True)
        self.disconnect()
        self.starts += 1
        env = {"LAKEWRIGHT_VERIFY_PLANS": "1", **os.environ, **self.env}
        env.pop("LAKEWRIGHT_CRASH_AT", None)
        if crash_at:
            env["LAKEWRIGHT_CRASH_AT"] = crash_at
        args = [*self.wrap, self.binary, "node", *self.configured()]
        self.log = open(self.dir / "node.log", "ab")
        self.process = subprocess.Popen(args, env=env, stderr=self.log, stdout=self.log, cwd=self.dir)
        if wait and not self.is_up():
            if crash_at:
                return False
            raise AssertionError("the node ended at start:\n" + self.tail())
        return True

    def configured(self):
        """The node's settings as flags."""
        listens = [f"{name}.listen={self.host}:0" for name in ("admin", "flight", "metrics", "cluster")]
        settings = [f"node.data_dir={self.data}", *listens, f"sources.directories={self.dir}", "sources.private_endpoints=true", *self.settings, *self.overrides]
        return [flag for s in settings for flag in ("--set", s)]

    def is_up(self, seconds=60):
        """Waits until the node serves; false if it has ended."""
        addresses = self.data / "addresses.json"
        wait_until("the node comes up", lambda: addresses.exists() or not self.alive(), seconds)
        return self.alive()

    def logged(self) -> str:
        return (self.dir / "node.log").read_text(errors="replace")

    def tail(self, n=30):
        return "\n".join(self.logged().splitlines()[-n:])[:20_000]

    def alive(self):
        return self.process is not None and self.process.poll() is None

    def disconnect(self) -> None:
        idle, self.idle = self.idle, {}
        while idle:
            idle.popitem()[1].close()

    def kill(self):
        self.disconnect()
        if self.alive():
            self.process.send_signal(signal.SIGKILL)
        self.process.wait()

    def stop(self, seconds=12):
        self.disconnect()
        self.process.send_signal(signal.SIGTERM)
        begun = time.monotonic()
        self.process.wait(seconds)
        return time.monotonic() - begun

    def addresses(self):
        return json.loads((self.data / "addresses.json").read_text())

    def cli(self, *args, token=None, check=True, as_json=True, timeout=120, stdin=None):
        a = self.addresses()
        scheme, ca = ("https://", {"LAKEWRIGHT_CA": str(self.ca)}) if self.ca else ("http://", {})
        env = dict(os.environ, LAKEWRIGHT_SERVER=scheme + a["admin"], LAKEWRIGHT_FLIGHT=scheme + a["flight"], **ca,
                   LAKEWRIGHT_TOKEN=token or self.token or (self.data / "admin.token").read_text().strip())
        command = [self.binary, *(["--output", "json"] if as_json else []), *args]
        done = subprocess.run(command, env=env, input=stdin, capture_output=True, text=True, timeout=timeout)
        if check and done.returncode:
            raise AssertionError(f"{' '.join(args)}: {done.stderr}\n{self.tail()}")
        return done

    def json(self, *args, **kw):
        return json.loads(self.cli(*args, **kw).stdout)

    def accept_clock(self) -> None:
        """Confirms a jump of the clock, so that data expires again."""
        admin = (self.data / "admin.token").read_text().strip()
        self.cli("cluster", "clock", "--accept", "--yes", token=admin)

    def tenant(self, slug, roles=("operator", "engineer", "analyst")):
        """Makes a tenant with a user that has these roles; answers its token."""
        admin = (self.data / "admin.token").read_text().strip()
        email = f"user@{slug}.example"
        self.cli("tenant", "create", slug, token=admin)
        self.cli("user", "create", "--tenant", slug, "--email", email, *[a for r in roles for a in ("--role", r)], token=admin)
        return self.json("token", "create", "--tenant", slug, "--user", email, token=admin)["secret"]

    def demo(self, slug: str = "demo") -> str:
        """Runs `lakewright demo` in a new tenant, and returns a token of its user."""
        admin = (self.data / "admin.token").read_text().strip()
        self.cli("demo", "--tenant", slug, token=admin, timeout=900)
        owner = ["--tenant", slug, "--user", "owner@demo.example"]
        return self.json("token", "create", *owner, token=admin)["secret"]

    def setup(self, slug="acme", connector="opps", pack=ROOT / "packs" / "aws-partner", **config):
        """A tenant with the pack and a files connector on the source directory."""
        self.token = self.tenant(slug)
        self.cli("pack", "load", str(pack), "--pin", "--tenant", slug)
        config = {"url": str(self.source), "stream": "opportunity", **config}
        self.cli("connector", "create", "--tenant", slug, "--name", connector, "--kind", "files", "--config", json.dumps(config))

    def run(self, slug="acme", connector="opps", check=True):
        """Starts a run, without waiting for it; answers its id."""
        done = self.cli("run", "start", "--tenant", slug, connector, check=check)
        if done.returncode:
            return None
        return run_id(done.stdout)

    def get_run(self, run, slug="acme"):
        return self.json("run", "show", "--tenant", slug, run)

    def settled(self, run, slug="acme", seconds=120):
        """Waits until a run is over; answers it."""
        def over():
            r = self.get_run(run, slug)
            return r if r["status"] in ("succeeded", "failed", "cancelled") else None
        return wait_until(f"run {run} is over", over, seconds)

    def objects(self, below=""):
        """Names of the files of the lake."""
        return {str(p.relative_to(self.lake)) for p in (self.lake / below).rglob("*") if p.is_file()}

    def connect(self, token=None, seconds=None, autocommit=True):
        """With `seconds`, whatever takes longer fails."""
        import adbc_driver_flightsql.dbapi as flight
        limits = {f"adbc.flight.sql.rpc.timeout_seconds.{call}": str(seconds) for call in ("query", "fetch", "update")} if seconds else {}
        return flight.connect("grpc://" + self.addresses()["flight"],
                              db_kwargs={"adbc.flight.sql.authorization_header": f"Bearer {token or self.token}"}, conn_kwargs=limits, autocommit=autocommit)

    def postgres(self, token=None, user=None, **options):
        """Returns the keyword arguments of `psycopg.connect` for the PostgreSQL listener."""
        host, port = self.addresses()["postgres"].rsplit(":", 1)
        return {"host": host, "port": int(port), "user": user or "token", "password": token or self.token, "dbname": "postgres", **options}

    def sql(self, query, token=None, seconds=None):
        """Rows of a query, as tuples. A connection is reused only after a successful SELECT, which sets no session options."""
        idle, key = self.idle, (self.addresses()["flight"], token or self.token, seconds)
        is_query = query.lstrip().upper().startswith(("SELECT", "WITH"))
        connection = (is_query and idle.pop(key, None)) or self.connect(token, seconds)
        is_kept = False
        try:
            with connection.cursor() as cursor:
                cursor.execute(query)
                table = cursor.fetch_arrow_table()
            if self.alive() and len(idle) < 8 and is_query:
                is_kept = idle.setdefault(key, connection) is connection
        finally:
            if not is_kept:
                connection.close()
        return list(zip(*(column.to_pylist() for column in table.columns)))


def run_id(text):
    found = json.loads(text)
    if isinstance(found, list):
        found = found[0]
    if "runs" in found:
        found = found["runs"][0]
    return found["id"]


def generate(path, n, seed=7, start_id=0, truth=None, **shares):
    """Generates records; answers the exact truth."""
    args = [str(PYTHON if PYTHON.exists() else "python3"), str(GENERATOR), "-n", str(n), "-o", str(path), "--seed", str(seed), "--start-id", str(start_id)]
    if truth:
        args += ["--truth", str(truth)]
    for name, share in shares.items():
        args += [f"--{name}", str(share)]
    return json.loads(subprocess.run(args, check=True, capture_output=True, text=True).stdout)


def cut(path, directory, pieces):
    """Cuts a file of lines into as many files, in order."""
    lines = pathlib.Path(path).read_bytes().splitlines(keepends=True)
    size = -(-len(lines) // pieces)
    out = []
    for i in range(0, len(lines), size):
        piece = pathlib.Path(directory) / f"part-{i // size:04}.ndjson"
        piece.write_bytes(b"".join(lines[i:i + size]))
        out.append(piece)
    return out


def clean(directory):
    shutil.rmtree(directory, ignore_errors=True)

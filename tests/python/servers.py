"""Real servers on this machine's loopback. Each ends with its block."""

import contextlib
import dataclasses
import os
import pathlib
import shutil
import subprocess
import tempfile
import urllib.request

import boto3
import psycopg
from lake import ROOT, free_ports, wait_until
from sql_compare.postgres import postgres

KEYS = {"access_key_id": "test", "secret_access_key": "test"}
# Where tests/tools/setup.sh puts what conda-forge has.
STORES = pathlib.Path("/opt/lakewright-tests")


def client(service, address):
    return boto3.client(
        service,
        endpoint_url=address,
        region_name="us-east-1",
        aws_access_key_id="test",
        aws_secret_access_key="test",
    )


@contextlib.contextmanager
def served(command, port, host="127.0.0.1", **how):
    """A server's address, once it answers anything by HTTP."""
    address = f"http://{host}:{port}"
    with tempfile.TemporaryFile() as log:
        process = subprocess.Popen([str(a) for a in command], stdout=log, stderr=log, **how)

        def answers():
            if process.poll() is not None:
                log.seek(0)
                raise AssertionError(f"{command[0]} ended: {log.read()[-3000:].decode()}")
            try:
                urllib.request.urlopen(address, timeout=5).close()
            except OSError as e:
                return isinstance(e, urllib.error.HTTPError)
            return True

        try:
            wait_until(f"{command[0]} answers", answers, 240)
            yield address
        finally:
            process.kill()
            process.wait()


def kinesalite():
    (port,) = free_ports(1)
    module = ROOT / ".node" / "node_modules" / "kinesalite"
    server_code = (
        f"require('{module}')({{createStreamMs: 50, updateStreamMs: 50, shardLimit: 100}})"
    )
    return served(["node", "-e", f"{server_code}.listen({port}, '127.0.0.1')"], port)


@contextlib.contextmanager
def ministack():
    (port,) = free_ports(1)
    with tempfile.TemporaryDirectory() as state:
        env = dict(os.environ, BIND_HOST="127.0.0.1", GATEWAY_PORT=str(port), STATE_DIR=state)
        with served([ROOT / ".venv-ministack" / "bin" / "ministack"], port, env=env) as address:
            yield address


@contextlib.contextmanager
def opensearch():
    """conda-forge's build, which has no plugin: neither k-NN nor logins."""
    port, transport = free_ports(2)
    home = STORES / "libexec" / "opensearch"
    owner = {"user": "nobody", "group": "nogroup"} if os.getuid() == 0 else {}
    with tempfile.TemporaryDirectory(prefix="lakewright-os-") as directory:
        # It writes below its home, so it gets one of its own.
        private_home = pathlib.Path(directory)
        for part in home.iterdir():
            if part.name in ("bin", "config"):
                shutil.copytree(part, private_home / part.name)
            elif part.name != "logs":
                (private_home / part.name).symlink_to(part)
        for name in ("logs", "plugins"):
            (private_home / name).mkdir()
        for path in [private_home, private_home / "logs", private_home / "config"] if owner else []:
            shutil.chown(path, **owner)
        settings = {
            "discovery.type": "single-node",
            "network.host": "127.0.0.1",
            "http.port": port,
            "transport.port": transport,
            "cluster.routing.allocation.disk.threshold_enabled": "false",
        }
        env = {
            "PATH": os.defpath,
            "OPENSEARCH_JAVA_HOME": str(STORES / "lib" / "jvm"),
            "OPENSEARCH_JAVA_OPTS": "-Xms256m -Xmx256m -XX:TieredStopAtLevel=1",
            "OPENSEARCH_TMPDIR": directory,
        }
        command = [
            private_home / "bin" / "opensearch",
            *(f"-E{k}={v}" for k, v in settings.items()),
        ]
        with served(command, port, env=env, cwd=directory, **owner) as address:
            yield address


@dataclasses.dataclass
class Database:
    """A PostgreSQL server."""

    port: int
    made: int = 0

    def url(self, name, user="postgres"):
        return f"postgresql://{user}@127.0.0.1:{self.port}/{name}"

    def create(self):
        """A new database: its URL, and a connection."""
        self.made += 1
        name = f"test{self.made}"
        with psycopg.connect(self.url("postgres"), autocommit=True) as connection:
            connection.execute(f"CREATE DATABASE {name}")
        return self.url(name), psycopg.connect(self.url(name), autocommit=True)


@contextlib.contextmanager
def listening(**settings):
    (port,) = free_ports(1)
    with postgres(port, listen_addresses="127.0.0.1", **settings) as connect:
        # The user `guarded` alone needs a password.
        with connect() as connection:
            connection.execute("CREATE USER guarded SUPERUSER PASSWORD 'sesame-open'")
            rules = pathlib.Path(connection.execute("SHOW hba_file").fetchone()[0])
            rules.write_text("host all guarded 127.0.0.1/32 scram-sha-256\n" + rules.read_text())
            connection.execute("SELECT pg_reload_conf()")
        yield Database(port)


def logical():
    """Debian's PostgreSQL, with a log that can be decoded."""
    return listening(wal_level="logical", max_replication_slots=50, max_connections=100)


def pgvector(**settings):
    return listening(program=STORES / "bin" / "postgres", **settings)

"""A private PostgreSQL on a socket in a temporary directory; it ends with its block."""
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile

import psycopg

from lake import wait_until

# Memoize would reuse the result of `random()` once a table has been analyzed.
SETTINGS = {"listen_addresses": "", "timezone": "UTC", "fsync": "off", "max_connections": "20", "jit": "off", "enable_memoize": "off"}


@contextlib.contextmanager
def postgres(port=5432, program=None, **settings):
    """Starts a server with further settings; gives a function that connects to it."""
    found = [program] if program else sorted(pathlib.Path("/usr/lib/postgresql").glob("*/bin/postgres"))
    assert found, "PostgreSQL is missing: tests/tools/setup.sh test installs it"
    # It refuses to run as root, and the package brings a user for it.
    owner = {"user": "postgres", "group": "postgres"} if os.getuid() == 0 else {}
    with tempfile.TemporaryDirectory(prefix="lakewright-pg-") as directory:
        if owner:
            shutil.chown(directory, **owner)
        data = f"{directory}/data"
        command = [found[-1].parent / "initdb", "-D", data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C.UTF-8", "-N"]
        made = subprocess.run(command, capture_output=True, text=True, cwd=directory, **owner)
        assert made.returncode == 0, made.stderr
        flags = [flag for name, value in {**SETTINGS, "port": port, **settings}.items() for flag in ("-c", f"{name}={value}")]
        log = open(f"{directory}/log", "wb")
        process = subprocess.Popen([found[-1], "-D", data, "-k", directory, *flags], stdout=log, stderr=log, cwd=directory, **owner)

        def connect():
            return psycopg.connect(f"host={directory} port={port} user=postgres dbname=postgres", autocommit=True)

        def answers():
            assert process.poll() is None, pathlib.Path(f"{directory}/log").read_text()
            try:
                connect().close()
                return True
            except psycopg.OperationalError:
                return False

        try:
            wait_until("PostgreSQL answers", answers)
            yield connect
        finally:
            process.send_signal(signal.SIGINT)
            process.wait(20)
            log.close()

"""docs/operations as it stands: its files are written and its commands run, with three loopback addresses for three machines."""
import json
import os
import re
import shlex
import shutil
import subprocess
import urllib.request

import pytest

from lake import BINARY, INGEST_PACK, ROOT, Node, generate, wait_until

PAGE = "\n".join((ROOT / "docs" / "operations" / page).read_text() for page in ("cluster.md", "upgrades.md", "recovery.md"))
UNIT = ROOT / "packaging" / "lakewright.service"


class Machines:
    """Each machine is a loopback address, with the default ports of a node."""

    def __init__(self, directory):
        self.dir, self.nodes, self.token = directory, {}, None
        config, = re.findall(r"```toml\n# cluster\.toml\n(.*?)```", PAGE, re.S)
        lake = f"file://{directory}/lake"
        (directory / "cluster.toml").write_text(local(config).replace("s3://company-lake/prod", lake))

    def environment(self, machine):
        at = f"127.0.0.{machine}"
        env = dict(os.environ, LAKEWRIGHT__ADMIN__LISTEN=f"{at}:7401", LAKEWRIGHT__FLIGHT__LISTEN=f"{at}:7402",
                   LAKEWRIGHT__METRICS__LISTEN=f"{at}:7403", LAKEWRIGHT__NODE__DATA_DIR=str(self.dir / f"machine-{machine}"),
                   LAKEWRIGHT__SOURCES__DIRECTORIES=str(self.dir))
        env["PATH"] = f"{BINARY.parent}{os.pathsep}{env['PATH']}"
        return env

    def run(self, command, as_json=False, machine=1):
        """A command of the page, by default on the first machine."""
        args = shlex.split(local(command), comments=True)
        assert args[0] == "lakewright", command
        env = self.environment(machine)
        if (self.dir / "machine-1" / "admin.token").exists():
            env["LAKEWRIGHT_TOKEN"] = (self.dir / "machine-1" / "admin.token").read_text().strip()
        done = subprocess.run([*args, *(["--output", "json"] if as_json else [])], cwd=self.dir, env=env, capture_output=True, text=True, timeout=120)
        assert done.returncode == 0, f"{command}: {done.stderr}"
        return json.loads(done.stdout) if as_json else done.stdout

    def start(self, machine, command, **env):
        """A node of the page: it goes on."""
        args = shlex.split(local(command), comments=True)
        log = open(self.dir / f"machine-{machine}.log", "ab")
        up = self.dir / f"machine-{machine}" / "addresses.json"
        up.unlink(missing_ok=True)
        self.nodes[machine] = subprocess.Popen(args, cwd=self.dir, env={**self.environment(machine), **env}, stdout=log, stderr=log)
        wait_until(f"the node on machine {machine} is up", lambda: up.exists() or self.nodes[machine].poll() is not None, 60)
        assert self.nodes[machine].poll() is None, (self.dir / f"machine-{machine}.log").read_text()[-4000:]

    def join(self, machine, command):
        token = self.run(one("lakewright cluster token"), as_json=True)["token"]
        self.start(machine, command.replace("TOKEN", token))

    def found(self):
        """The cluster of three, as the page makes it."""
        for command in re.findall(r"^lakewright cluster (?:init-ca|issue).*$", PAGE, re.M):
            self.run(command)
        self.start(1, one("lakewright node"))
        self.join(2, one("lakewright cluster join"))
        self.join(3, one("lakewright cluster join").replace("--node 2", "--node 3"))
        wait_until("three nodes work", lambda: self.working() == [1, 2, 3])

    def lose(self, *machines):
        """These machines are gone, with their disks."""
        for machine in machines:
            self.nodes[machine].kill()
            self.nodes[machine].wait()
            shutil.rmtree(self.dir / f"machine-{machine}")

    def client(self, machine):
        """Speaks to the node of a machine."""
        client = Node(self.dir)
        client.data = self.dir / f"machine-{machine}"
        return client

    def working(self):
        members = self.run("lakewright cluster status", as_json=True)
        return sorted(m["id"] for m in members if m["state"] == "active")


def local(text):
    return text.replace("10.0.0.", "127.0.0.")


def one(start):
    """The first command of the page that begins like this."""
    found = re.findall(rf"^{re.escape(start)}.*$", PAGE, re.M)
    assert found, f"the page has no command {start!r}"
    return found[0]


def exec_start():
    """The command of the unit for systemd, with the paths of these machines."""
    command, = re.findall(r"^ExecStart=(.*)$", UNIT.read_text(), re.M)
    return command.replace("/usr/local/bin/", "").replace("/etc/lakewright/", "")


@pytest.fixture
def machines(tmp_path):
    m = Machines(tmp_path)
    yield m
    for process in m.nodes.values():
        process.kill()
        process.wait()


def test_the_commands_of_the_page_make_grow_and_mend_a_cluster(machines):
    machines.found()
    with urllib.request.urlopen("http://127.0.0.1:7403/metrics", timeout=5) as answer:
        days, = re.findall(r'^lakewright_certificate_days_left\{file="[^"]*certs/node-1.pem"\} (\S+)$', answer.read().decode(), re.M)
    assert float(days) > 14

    machines.run(one("lakewright cluster drain"))
    assert machines.working() == [1, 3]
    machines.run(one("lakewright cluster resume"))
    assert machines.working() == [1, 2, 3]

    # An upgrade, node by node: drained, stopped, started again as the unit for systemd does it, and at work by itself.
    for machine in (1, 2, 3):
        machines.run(f"lakewright cluster drain {machine}")
        machines.nodes[machine].terminate()
        assert machines.nodes[machine].wait(20) == 0
        machines.start(machine, exec_start(), LAKEWRIGHT__NODE__ID=str(machine))
        wait_until("it works again", lambda: machines.working() == [1, 2, 3])

    # A machine is lost with its disk: another one takes its place under a new number.
    machines.lose(3)
    file = machines.dir / "cluster.toml"
    file.write_text(file.read_text() + file.read_text().split("[nodes.3.cluster]")[1].join(["[nodes.3.cluster]", ""]).replace("nodes.3", "nodes.4")
                    .replace("node-3", "node-4").replace("127.0.0.3", "127.0.0.4"))
    machines.run("lakewright cluster issue certs --node 4")
    machines.join(4, one("lakewright cluster join").replace("--node 2", "--node 4"))
    wait_until("the new node works", lambda: machines.working() == [1, 2, 4])
    machines.run(one("lakewright cluster remove 3"))


def test_the_commands_of_the_page_bring_back_what_was_lost(machines):
    machines.found()
    client = machines.client(1)
    client.setup(pack=INGEST_PACK)

    def take_in(client, number):
        generate(client.source / f"{number}.ndjson", 400, seed=number, start_id=1_000 * number)
        assert client.settled(client.run())["status"] == "succeeded"

    def rows(machine):
        return sorted(map(repr, machines.client(machine).sql("SELECT * FROM partner_central_opportunity", client.token)))

    take_in(client, 1)
    machines.run("lakewright backup create")
    take_in(client, 2)
    before = rows(1)
    assert len(before) > 400
    home = machines.dir / "machine-1"
    key = (home / "cluster.key").read_bytes()

    # Every disk.
    machines.lose(1, 2, 3)
    home.mkdir()
    (home / "cluster.key").touch(0o600)
    (home / "cluster.key").write_bytes(key)
    machines.run(one("lakewright backup restore"))
    machines.start(1, one("lakewright node"))
    (home / "admin.token").write_text(machines.run(one("lakewright token recover"), as_json=True)["secret"])
    machines.join(2, one("lakewright cluster join"))
    machines.join(3, one("lakewright cluster join").replace("--node 2", "--node 3"))
    wait_until("three nodes work", lambda: machines.working() == [1, 2, 3])
    for machine in (1, 2, 3):
        wait_until("all is there again", lambda: rows(machine) == before)
    assert machines.run(one("lakewright backup release"), as_json=True)["released"]
    take_in(client, 3)
    before = rows(1)
    assert rows(3) == before

    # All but one: what it knew is saved, and it goes on alone.
    token = (home / "admin.token").read_text()
    machines.lose(1, 2)
    machines.nodes[3].kill()
    machines.nodes[3].wait()
    machines.run(one("lakewright backup create --offline"), machine=3)
    subprocess.run(one("mv lakewright-data").replace("lakewright-data", "machine-3"), shell=True, cwd=machines.dir, check=True)
    machines.run(one("lakewright backup restore --from"), machine=3)
    machines.start(3, one("lakewright node").replace("--node 1", "--node 3"))
    wait_until("all is there again", lambda: rows(3) == before)
    assert [m["id"] for m in machines.client(3).json("cluster", "status", token=token)] == [3]


def test_systemd_takes_the_unit(tmp_path):
    """But for the program's place, which is the administrator's to fill."""
    unit = tmp_path / UNIT.name
    unit.write_text(UNIT.read_text().replace("/usr/local/bin/lakewright", str(BINARY)))
    try:
        done = subprocess.run(["systemd-analyze", "verify", "--recursive-errors=no", unit], capture_output=True, text=True)
    except FileNotFoundError:
        raise AssertionError("systemd-analyze is missing: apt-get install systemd") from None
    assert done.returncode == 0 and UNIT.name not in done.stdout + done.stderr, done.stderr

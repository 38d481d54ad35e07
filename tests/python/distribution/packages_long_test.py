"""Installs the packages in LAKEWRIGHT_DIST, or else those of the debug build."""

import base64
import csv
import hashlib
import json
import os
import re
import subprocess
import sys
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from first_steps import check_first_steps, run, scratch
from lake import BINARY, ROOT, wait_until

SCRIPT = ROOT / "packaging" / "dist.py"
UNIT = "usr/lib/systemd/system/lakewright.service"


@pytest.fixture(scope="module")
def dist() -> Iterator[Path]:
    if prebuilt := os.getenv("LAKEWRIGHT_DIST"):
        yield Path(prebuilt)
        return
    with scratch() as output:
        run(sys.executable, SCRIPT, BINARY, "--fast", "--output", output)
        yield output


@pytest.fixture
def root() -> Iterator[Path]:
    with scratch() as directory:
        yield directory


def package(dist: Path, suffix: str) -> Path:
    """Returns a package of the latest build; the directory may also hold older versions."""
    (name,) = [word for word in (dist / "SHA256SUMS").read_text().split() if word.endswith(suffix)]
    return dist / name


def test_checksums_cover_every_package(dist: Path) -> None:
    assert run("sha256sum", "--check", "SHA256SUMS", cwd=dist).count(": OK") == 3


@pytest.mark.parametrize(
    ("file", "cause"),
    [
        ("/bin/true", "does not print a release of lakewright"),
        ("/bin/bash", "needs libtinfo"),
        (__file__, "Not an ELF file"),
        ("missing", "No such file"),
    ],
    ids=["program", "library", "text", "missing"],
)
def test_other_files_are_not_packaged(root: Path, file: str, cause: str) -> None:
    command = [sys.executable, str(SCRIPT), file, "--output", str(root)]
    done = subprocess.run(command, capture_output=True, text=True)
    assert done.returncode == 1 and cause in done.stderr, done.stderr
    assert not os.listdir(root)


def check_documents(folder: Path) -> None:
    for name in ("docs/README.md", "docs/images/console.png"):
        assert (folder / name).read_bytes() == (ROOT / name).read_bytes()
    crates = {c["name"] for c in json.loads((folder / "sbom.cdx.json").read_text())["components"]}
    assert {"datafusion", "zstd-sys"} <= crates and not {"proptest", "protox"} & crates
    notices = (folder / "THIRD-PARTY-NOTICES.txt").read_text()
    assert all(f"\n{name} " in notices for name in crates)
    assert "Jason Evans" in notices, "the licence of the bundled jemalloc is missing"


def test_tarball(dist: Path, root: Path) -> None:
    run("tar", "-xzf", package(dist, ".tar.gz"), "--strip-components=1", cwd=root)
    run(root / "lakewright", "check-config", "--config", root / "cluster.toml")
    check_documents(root)
    check_first_steps(root / "lakewright")


def test_wheel(dist: Path, root: Path) -> None:
    run(sys.executable, "-m", "venv", root)
    pip = [root / "bin" / "pip", "--disable-pip-version-check"]
    run(*pip, "install", "--no-index", "--find-links", dist, "lakewright")
    binary, wheel = root / "bin" / "lakewright", package(dist, ".whl")
    glibc = max(map(int, re.findall(r"GLIBC_2\.(\d+)", run("objdump", "-T", binary))))
    assert wheel.name.endswith(f"-py3-none-manylinux_2_{glibc}_{os.uname().machine}.whl")
    # pip does not verify RECORD, but other installers and PyPI do.
    with zipfile.ZipFile(wheel) as archive:
        *names, record = archive.namelist()
        listed = {row[0]: row[1:] for row in csv.reader(archive.read(record).decode().splitlines())}
        for name in names:
            digest = hashlib.file_digest(archive.open(name), "sha256").digest()
            encoded = base64.urlsafe_b64encode(digest).decode().rstrip("=")
            assert listed.pop(name) == [f"sha256={encoded}", str(archive.getinfo(name).file_size)]
        assert listed == {record: ["", ""]}
    check_documents(root / "share/doc/lakewright")
    check_first_steps(binary)
    run(*pip, "uninstall", "--yes", "lakewright")
    assert not binary.exists()


def dpkg(root: Path, *arguments: str | Path) -> None:
    # The root has no other packages, so the host provides the libraries and the scripts' shell.
    options = [f"--root={root}", f"--log={root}/dpkg.log"]
    options += ["--force-depends,not-root,script-chrootless", "--path-include=*"]
    run("dpkg", *options, *arguments, env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin"})


@contextmanager
def service(root: Path) -> Iterator[list[str]]:
    """Runs the unit's command, as its user if possible, and yields the client's command line."""
    unit = dict(re.findall(r"^(\w+)=(.*)", (root / UNIT).read_text(), re.M))
    command = [re.sub("^/", f"{root}/", word) for word in unit["ExecStart"].split()]
    state = root / unit["WorkingDirectory"].lstrip("/")
    state.mkdir(exist_ok=True)
    (entry,) = (root / "etc/passwd").read_text().splitlines()
    name, _, uid, gid, *_ = entry.split(":")
    assert name == unit["User"]
    user, group = (int(uid), int(gid)) if os.geteuid() == 0 else (os.geteuid(), os.getegid())
    os.chown(state, user, group)
    addresses = state / "lakewright-data" / "addresses.json"
    addresses.unlink(missing_ok=True)
    listeners = ("ADMIN", "FLIGHT", "METRICS", "CLUSTER")
    environment = {f"LAKEWRIGHT__{listener}__LISTEN": "127.0.0.1:0" for listener in listeners}
    with subprocess.Popen(command, cwd=state, env=environment, user=user, group=group) as node:
        try:
            wait_until("the service starts", lambda: addresses.exists() or node.poll(), 120)
            server = json.loads(addresses.read_text())["admin"]
            yield [command[0], f"--server=http://{server}", f"--data-dir={addresses.parent}"]
        finally:
            node.terminate()
    assert node.returncode == 0


def test_deb(dist: Path, root: Path) -> None:
    deb = package(dist, ".deb")
    run("apt-get", "install", "--simulate", deb)
    for name in ("etc/passwd", "etc/group", "var/lib/dpkg/status"):
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).touch()
    dpkg(root, "--install", deb)
    run("systemd-analyze", "verify", f"--root={root}", "--recursive-errors=no", root / UNIT)
    assert not (root / "etc/systemd").exists(), "the service must not be enabled"
    with service(root) as client:
        run(*client, "tenant", "create", "acme", env={})

    settings = root / "etc/lakewright/cluster.toml"
    settings.write_text('[node]\nname = "edited"\n')
    dpkg(root, "--install", deb)
    assert "edited" in settings.read_text()
    with service(root) as client:
        assert "acme" in run(*client, "tenant", "list", env={})
    check_documents(root / "usr/share/doc/lakewright")
    check_first_steps(root / "usr/bin/lakewright")

    dpkg(root, "--purge", "lakewright")
    assert not settings.exists() and not (root / "usr/bin/lakewright").exists()
    assert (root / "var/lib/lakewright/lakewright-data/cluster.key").exists()

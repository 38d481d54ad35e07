"""Packages a lakewright binary as a tarball, a wheel and a Debian package."""

import argparse
import base64
import hashlib
import os
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
import zipfile
from dataclasses import dataclass
from pathlib import Path

import third_party

PACKAGING = Path(__file__).resolve().parent
ROOT = PACKAGING.parent
UNIT = PACKAGING / "lakewright.service"
SUMMARY = "Self-hosted, multi-tenant ingestion lakehouse"
DOCUMENTS = [
    "README.md",
    "CHANGELOG.md",
    "ARCHITECTURE.md",
    "CONTRIBUTING.md",
    "UPGRADING-0.x.md",
    "docs/**/*.*",
]
NOTICES, SBOM = "THIRD-PARTY-NOTICES.txt", "sbom.cdx.json"
# Amazon Linux 2023 and RHEL 9 have glibc 2.34.
GLIBC_MINOR = 34
# The names of a machine in readelf, in wheels and in Debian.
MACHINES = {"Advanced Micro Devices X86-64": ("x86_64", "amd64"), "AArch64": ("aarch64", "arm64")}
# The manylinux policy allows these libraries, and debian/control depends on them.
SYSTEM_LIBRARY = re.compile(r"(lib(c|m|dl|rt|pthread|gcc_s)|ld-linux-[\w-]+)\.so\.\d")
COMPLETIONS = {
    "bash": "bash-completion/completions/lakewright",
    "fish": "fish/vendor_completions.d/lakewright.fish",
    "zsh": "zsh/vendor-completions/_lakewright",
}


class PackagingError(Exception):
    """The binary cannot be packaged."""


@dataclass(frozen=True)
class Binary:
    path: Path
    version: str
    machine: str
    debian_machine: str
    glibc: str
    notices: str
    sbom: str


Files = dict[str, str | Path | Binary]


def run(*command: str | Path) -> str:
    done = subprocess.run(command, capture_output=True, text=True, env=os.environ | {"LC_ALL": "C"})
    if done.returncode:
        raise PackagingError(f"{command[0]} failed: {done.stderr.strip()}")
    return done.stdout


def prepare(source: Path, stripped: Path, any_glibc: bool) -> Binary:
    """Strips the binary and reads its requirements, which may differ from this machine's."""
    elf = run("readelf", "--file-header", "--dynamic", "--version-info", "--wide", source)
    (machine,) = re.findall(r"Machine: +(.+)", elf)
    minors = [int(minor) for minor in re.findall(r"Name: GLIBC_2\.(\d+)", elf)]
    if machine not in MACHINES or not minors:
        raise PackagingError(f"{source} is not a glibc program for x86-64 or AArch64")
    for library in re.findall(r"Shared library: \[(.+)\]", elf):
        if not SYSTEM_LIBRARY.fullmatch(library):
            raise PackagingError(f"{source} needs {library}; link that library statically")
    if max(minors) > GLIBC_MINOR and not any_glibc:
        symbols = re.findall(r"(\w+)@GLIBC_2\.(\d+)", run("nm", "--dynamic", source))
        newer = ", ".join(name for name, minor in symbols if int(minor) > GLIBC_MINOR)
        raise PackagingError(
            f"{source} needs a glibc newer than 2.{GLIBC_MINOR} for {newer}; build on Debian 12, "
            "or use `make dist DIST_ARGS=--any-glibc` to package it for newer systems only"
        )
    version = re.fullmatch(
        r"lakewright (\d+\.\d+\.\d+(-(alpha|beta|rc)\.\d+)?)\n", run(source, "--version")
    )
    if not version:
        raise PackagingError(f"{source} --version does not print a release of lakewright")
    run("strip", "-o", stripped, source)
    stripped.chmod(0o755)
    crates = third_party.linked_crates(MACHINES[machine][0])
    notices, sbom = third_party.notices(crates), third_party.sbom(crates, version[1])
    return Binary(stripped, version[1], *MACHINES[machine], f"2.{max(minors)}", notices, sbom)


def sha256(path: Path) -> bytes:
    with path.open("rb") as file:
        return hashlib.file_digest(file, "sha256").digest()


def stage(root: Path, files: Files) -> list[Path]:
    """Creates the files of a package. Programs and scripts become executable."""
    for name, content in files.items():
        path = root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if isinstance(content, Binary):
            path.hardlink_to(content.path)
        elif isinstance(content, Path):
            shutil.copyfile(content, path)
        else:
            path.write_text(content, encoding="utf-8")
            path.chmod(0o755 if content.startswith("#!") else 0o644)
    return [root / name for name in files]


def read(path: Path) -> str:
    return path.read_text(encoding="utf-8")


def documents(binary: Binary, prefix: str = "") -> Files:
    files: Files = {prefix + NOTICES: binary.notices, prefix + SBOM: binary.sbom}
    for path in sorted(path for pattern in DOCUMENTS for path in ROOT.glob(pattern)):
        files[f"{prefix}{path.relative_to(ROOT)}"] = path
    return files


def owned_by_root(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    entry.uid = entry.gid = 0
    entry.uname = entry.gname = "root"
    return entry


def tarball(binary: Binary, work: Path, fast: bool) -> Path:
    name = f"lakewright-{binary.version}-{binary.machine}-linux"
    texts = {path.name: path for path in (ROOT / "LICENSE", ROOT / "cluster.toml", UNIT)}
    stage(work / name, {"lakewright": binary, **texts, **documents(binary)})
    package = work / f"{name}.tar.gz"
    with tarfile.open(package, "w:gz", compresslevel=1 if fast else 9) as archive:
        archive.add(work / name, name, filter=owned_by_root)
    return package


def wheel(binary: Binary, work: Path, fast: bool) -> Path:
    version = binary.version.replace("-alpha.", "a").replace("-beta.", "b").replace("-rc.", "rc")
    tag = f"py3-none-manylinux_{binary.glibc.replace('.', '_')}_{binary.machine}"
    name, root = f"lakewright-{version}", work / "wheel"
    info = f"{name}.dist-info"
    files: Files = {
        # Installers put scripts on the PATH, so no Python code runs when the program starts.
        f"{name}.data/scripts/lakewright": binary,
        f"{info}/licenses/LICENSE": read(ROOT / "LICENSE"),
        f"{info}/licenses/{NOTICES}": binary.notices,
        **documents(binary, f"{name}.data/data/share/doc/lakewright/"),
        f"{info}/METADATA": (
            f"Metadata-Version: 2.4\nName: lakewright\nVersion: {version}\nSummary: {SUMMARY}\n"
            f"License-Expression: Apache-2.0\nLicense-File: LICENSE\nLicense-File: {NOTICES}\n"
            f"Description-Content-Type: text/markdown\n\n{read(ROOT / 'README.md')}"
        ),
        f"{info}/WHEEL": (
            f"Wheel-Version: 1.0\nGenerator: lakewright\nRoot-Is-Purelib: false\nTag: {tag}\n"
        ),
    }
    paths = stage(root, files)
    record = ""
    for path in paths:
        digest = base64.urlsafe_b64encode(sha256(path)).decode().rstrip("=")
        record += f"{path.relative_to(root)},sha256={digest},{path.stat().st_size}\n"
    paths += stage(root, {f"{info}/RECORD": f"{record}{info}/RECORD,,\n"})
    package, level = work / f"{name}-{tag}.whl", 1 if fast else 9
    with zipfile.ZipFile(package, "w", zipfile.ZIP_DEFLATED, compresslevel=level) as archive:
        for path in paths:
            archive.write(path, path.relative_to(root))
    return package


def deb(binary: Binary, work: Path, fast: bool) -> Path:
    # A tilde sorts a prerelease before its release.
    version, root = binary.version.replace("-", "~"), work / "deb"
    files: Files = {
        "usr/bin/lakewright": binary,
        "etc/lakewright/cluster.toml": run(binary.path, "check-config", "--print-defaults"),
        f"usr/lib/systemd/system/{UNIT.name}": read(UNIT).replace("/usr/local/bin/", "/usr/bin/"),
        "usr/share/doc/lakewright/copyright": read(ROOT / "LICENSE"),
        **documents(binary, "usr/share/doc/lakewright/"),
    }
    for shell, name in COMPLETIONS.items():
        files[f"usr/share/{name}"] = run(binary.path, "completions", shell)
    size = sum(path.stat().st_size for path in stage(root, files))
    control = read(PACKAGING / "debian" / "control").format(
        version=version, binary=binary, kibibytes=size // 1024, summary=SUMMARY
    )
    metadata = {path.name: read(path) for path in (PACKAGING / "debian").iterdir()}
    stage(root / "DEBIAN", {**metadata, "control": control})
    package = work / f"lakewright_{version}_{binary.debian_machine}.deb"
    compression = ["-Zgzip", "-z1"] if fast else ["-Zxz"]
    run("dpkg-deb", "--root-owner-group", *compression, "--build", root, package)
    return package


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", type=Path)
    parser.add_argument("--output", type=Path, default=ROOT / "dist", help="default: dist")
    parser.add_argument("--fast", action="store_true", help="use the fastest compression")
    parser.add_argument("--any-glibc", action="store_true", help="allow a newer glibc")
    args = parser.parse_args()
    os.umask(0o022)
    args.output.mkdir(parents=True, exist_ok=True)
    checksums = ""
    with tempfile.TemporaryDirectory(dir=args.output) as directory:
        work = Path(directory).resolve()
        binary = prepare(args.binary.resolve(), work / "lakewright", args.any_glibc)
        for package in [build(binary, work, args.fast) for build in (tarball, wheel, deb)]:
            checksums += f"{sha256(package).hex()}  {package.name}\n"
            print(f"{args.output / package.name} ({package.stat().st_size / 2**20:.0f} MiB)")
            shutil.move(package, args.output / package.name)
    (args.output / "SHA256SUMS").write_text(checksums)
    stage(args.output, {NOTICES: binary.notices, SBOM: binary.sbom})


if __name__ == "__main__":
    try:
        main()
    except (PackagingError, OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"dist: {error}")

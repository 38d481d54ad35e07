"""Describes the crates that are linked into the binary, as notices and as a CycloneDX SBOM."""

import json
import re
import subprocess
import tomllib
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
LICENSE_FILE = re.compile(r"(?i)((un)?licen[cs]e|copying|copyright|notice)(?!.*\.(rs|py|sh)$)")


@dataclass(frozen=True, order=True)
class Crate:
    name: str
    version: str
    license: str
    authors: str
    checksum: str
    directory: Path


def cargo(*arguments: str) -> str:
    return subprocess.check_output(["cargo", "-q", "--locked", *arguments], cwd=ROOT, text=True)


def linked_crates(machine: str) -> list[Crate]:
    target = f"{machine}-unknown-linux-gnu"
    # `cargo metadata` alone would include what only tests and build scripts use.
    options = ["--edges=normal,no-proc-macro", "--prefix=none", f"--target={target}"]
    tree = cargo("tree", "--package=lakewright-node", *options)
    linked = set(re.findall(r"^(\S+) v(\S+)", tree, re.M))
    locked = tomllib.loads((ROOT / "Cargo.lock").read_text())["package"]
    checksums = {(p["name"], p["version"]): p["checksum"] for p in locked if "source" in p}
    metadata = json.loads(cargo("metadata", "--format-version=1", f"--filter-platform={target}"))
    return sorted(
        Crate(
            *key,
            # A slash is Cargo's old notation for OR.
            re.sub(" */ *", " OR ", package["license"] or f"LicenseRef-{package['name']}"),
            ", ".join(package["authors"]),
            checksums[key],
            Path(package["manifest_path"]).parent,
        )
        for package in metadata["packages"]
        if package["source"] and (key := (package["name"], package["version"])) in linked
    )


def notices(crates: list[Crate]) -> str:
    """Lists the crates, then each distinct licence file, including those of bundled C code."""
    lines = ["Lakewright includes these crates. Their source is available at https://crates.io.\n"]
    users: dict[str, set[str]] = {}
    for crate in crates:
        name = f"{crate.name} {crate.version}"
        lines.append(f"{name} ({crate.license}) {crate.authors}".rstrip())
        for path in sorted(crate.directory.rglob("*")):
            if LICENSE_FILE.match(path.name) and path.is_file():
                text = path.read_text(encoding="utf-8", errors="replace").strip()
                users.setdefault(text, set()).add(name)
    for text, names in users.items():
        lines += ["", "=" * 80, *sorted(names), "-" * 80, text]
    return "\n".join(lines) + "\n"


def sbom(crates: list[Crate], version: str) -> str:
    application = {"type": "application", "name": "lakewright", "version": version}
    components = [
        {
            "type": "library",
            "name": crate.name,
            "version": crate.version,
            "purl": f"pkg:cargo/{crate.name}@{crate.version.replace('+', '%2B')}",
            "licenses": [{"expression": crate.license}],
            "hashes": [{"alg": "SHA-256", "content": crate.checksum}],
        }
        for crate in crates
    ]
    document = {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": application},
        "components": components,
    }
    return json.dumps(document, indent=2) + "\n"

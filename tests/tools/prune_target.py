#!/usr/bin/env python3
"""Keeps Cargo's target directory within a budget, without deleting a current dependency.

Run it in the workspace. Within the budget, it only measures. Beyond it, it deletes the output that
the workspace can no longer use. It then deletes superseded output of the workspace's own crates and
incremental caches, least recently built first, until the directory fits. It skips a profile while
Cargo is building it.
"""

import argparse
import fcntl
import json
import os
import re
import shutil
import stat
import subprocess
import sys
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from pathlib import Path

GB = 10**9
# The next build has 3 GB before the directory reaches 20 GB.
DEFAULT_BUDGET_GB = 17
COMPILER = re.compile(rb"rustc \d+\.\d+\.\d+\S* \([^)]*\)")


@dataclass(eq=False)
class Unit:
    """One compilation of a crate, or one run of a build script."""

    package: str
    folder: Path
    # Cargo's record of the unit, and its name, such as `test-lib-NAME`. Empty if it never finished.
    record: dict[str, object] = field(default_factory=dict)
    kind: str = ""
    built_at: float = 0
    dependencies: list["Unit"] = field(default_factory=list, repr=False)
    dependents: list["Unit"] = field(default_factory=list, repr=False)

    def paths(self) -> list[Path]:
        """Lists the fingerprint first, so that Cargo rebuilds a unit that is partly deleted."""
        return [self.folder / "fingerprint", self.folder]

    def version(self) -> str | None:
        """Returns the version in the path of the sources, which a registry's crates have."""
        sources = "".join(path.read_text(errors="replace") for path in self.files(".d"))
        match = re.search(rf"/{re.escape(self.package)}-(\d+\.\d+\.\d+[^/\s]*)/", sources)
        return match[1] if match else None

    def files(self, suffix: str) -> list[Path]:
        return [path for path in entries(self.folder / "out") if path.suffix == suffix]


@dataclass
class Workspace:
    """What the workspace's builds can use."""

    members: set[str]
    # The versions of each package, with the features of each way in which it is built.
    variants: dict[str, set[tuple[str, frozenset[str]]]]
    compiler: bytes


@dataclass
class Candidate:
    """Files that can be deleted together."""

    reason: str
    paths: list[Path]
    built_at: float = 0


def entries(folder: Path) -> list[Path]:
    try:
        return list(folder.iterdir())
    except (FileNotFoundError, NotADirectoryError):
        return []


def statistics(path: str | Path) -> Iterator[os.stat_result]:
    """Visits a file or a tree, from which a running build may be deleting files."""
    with suppress(FileNotFoundError, NotADirectoryError):
        status = os.lstat(path)
        yield status
        if stat.S_ISDIR(status.st_mode):
            for name in os.listdir(path):
                yield from statistics(f"{path}/{name}")


class Usage:
    """The space that a directory occupies. A file with several links counts once."""

    def __init__(self, directory: Path) -> None:
        self.links: Counter[int] = Counter()
        self.bytes = 0
        for status in statistics(directory):
            self.links[status.st_ino] += 1
            self.bytes += status.st_blocks * 512 * (self.links[status.st_ino] == 1)

    def subtract(self, paths: list[Path]) -> int:
        """Returns the space that deleting these paths frees."""
        before = self.bytes
        for path in (path for path in paths if path.parent not in paths):
            for status in statistics(path):
                self.links[status.st_ino] -= 1
                self.bytes -= status.st_blocks * 512 * (self.links[status.st_ino] == 0)
        return before - self.bytes


def output_of(*command: str) -> str:
    environment = os.environ | {"CARGO_CACHE_RUSTC_INFO": "0"}
    return subprocess.check_output(command, env=environment, text=True)


def read_workspace() -> Workspace:
    """Asks Cargo, which neither compiles nor downloads anything for these commands."""
    metadata = output_of("cargo", "metadata", "--frozen", "--no-deps", "--format-version=1")
    members = json.loads(metadata)["packages"]
    selections = [["--workspace"], ["--workspace", "--edges=no-dev"]]
    selections += [
        ["-p", member["name"], "--all-features"] for member in members if member["features"]
    ]
    variants = defaultdict(set)
    # Without a target, Cargo lists only one of a crate's builds for the host and for the target.
    options = (
        "--frozen",
        "--target=host-tuple",
        "--prefix=none",
        "--format={f}|{p}",
        "--color=never",
    )
    for selection in selections:
        tree = output_of("cargo", "tree", *options, *selection)
        for features, name, version in re.findall(r"^(.*)\|(\S+) v(\S+)", tree, re.M):
            variants[name].add((version, frozenset(filter(None, features.split(",")))))
    compiler = output_of(os.environ.get("RUSTC", "rustc"), "-V").strip().encode()
    return Workspace({member["name"] for member in members}, dict(variants), compiler)


def read_units(profile: Path) -> list[Unit]:
    units, by_digest, needed = [], {}, {}
    for folder in profile.glob("build/*/*"):
        units.append(unit := Unit(folder.parent.name, folder))
        for file in folder.glob("fingerprint/*.json"):
            with suppress(OSError, ValueError):
                record = json.loads(file.read_text())
                unit.record, unit.kind, unit.built_at = record, file.stem, file.stat().st_mtime
                needed[unit] = [dependency[-1] for dependency in record["deps"]]
                digest = bytes.fromhex(file.with_suffix("").read_text())
                by_digest[int.from_bytes(digest, "little")] = unit
    for unit, digests in needed.items():
        unit.dependencies = [by_digest[digest] for digest in digests if digest in by_digest]
        for dependency in unit.dependencies:
            dependency.dependents.append(unit)
    return units


def reachable(start: Iterable[Unit], neighbours: Callable[[Unit], list[Unit]]) -> set[Unit]:
    seen, pending = set(), list(start)
    while pending:
        if (unit := pending.pop()) not in seen:
            seen.add(unit)
            pending += neighbours(unit)
    return seen


def is_obsolete(unit: Unit, workspace: Workspace) -> bool:
    """Returns whether there is proof that no build of the workspace uses a unit."""
    if unit.package not in workspace.variants:
        return True
    if not unit.record:
        return unit.package in workspace.members
    for path in unit.files(".rmeta"):
        with path.open("rb") as metadata:
            compiler = COMPILER.search(metadata.read(256))
        if compiler and compiler[0] != workspace.compiler:
            return True
    # The run of a build script records no features. It is obsolete if the script is.
    if unit.package in workspace.members or not unit.record["features"]:
        return False
    version, features = unit.version(), frozenset(json.loads(str(unit.record["features"])))
    return not any(
        version in (None, current) and features == enabled
        for current, enabled in workspace.variants[unit.package]
    )


def candidates(profile: Path, workspace: Workspace) -> Iterator[Candidate]:
    units = read_units(profile)
    # Cargo reported only the host's dependencies, and other platforms have their own.
    is_host = not any(unit.record.get("compile_kind") for unit in units)
    proven = (unit for unit in units if is_host and is_obsolete(unit, workspace))
    obsolete = reachable(proven, lambda unit: unit.dependents)
    yield from (Candidate("obsolete", unit.paths()) for unit in obsolete)

    # The mirror, another checkout and a change of dependencies each give a crate a new hash.
    member_units = [
        unit for unit in units if unit.package in workspace.members and unit not in obsolete
    ]
    member_units.sort(key=lambda unit: unit.built_at)
    newest = {
        (unit.package, unit.kind, unit.record.get("profile"), unit.record.get("features")): unit
        for unit in member_units
    }
    current = reachable(newest.values(), lambda unit: unit.dependencies)
    for unit in member_units:
        if unit not in current:
            users = reachable([unit], lambda unit: unit.dependents)
            yield Candidate("superseded", unit.paths(), max(user.built_at for user in users))
    for cache in entries(profile / "incremental"):
        # The compiler keeps its previous session too, but reads only the latest that it finished.
        sessions = [s for s in entries(cache) if s.is_dir() and not s.name.endswith("-working")]
        sessions.sort(key=lambda session: session.stat().st_mtime)
        yield from (Candidate("obsolete", [session]) for session in sessions[:-1])
        yield Candidate("incremental", [cache], cache.stat().st_mtime)


def try_lock(profile: Path, held: ExitStack) -> bool:
    """Takes the lock that Cargo holds during a build."""
    try:
        for path in profile.glob(".cargo*-lock"):
            fcntl.flock(held.enter_context(path.open("rb")), fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        print(f"prune: skipped {profile}, which Cargo is building", file=sys.stderr)
        return False
    return True


def delete(path: Path) -> None:
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)


def prune(target: Path, budget: float, is_dry_run: bool) -> None:
    usage = Usage(target)
    if usage.bytes <= budget:
        if is_dry_run:
            print(f"prune: {target} has {usage.bytes / GB:.1f} GB, which is within the budget")
        return
    workspace = read_workspace()
    profiles = [
        lock.parent for depth in ("*", "*/*") for lock in target.glob(f"{depth}/.cargo-lock")
    ]
    freed: Counter[str] = Counter()
    with ExitStack() as locks:
        idle = [profile for profile in profiles if is_dry_run or try_lock(profile, locks)]
        deletable = [artifact for profile in idle for artifact in candidates(profile, workspace)]
        for candidate in sorted(deletable, key=lambda candidate: candidate.built_at):
            # Obsolete units go together, because some are known only by their dependencies.
            if usage.bytes <= budget and candidate.reason != "obsolete":
                break
            freed[candidate.reason] += usage.subtract(candidate.paths)
            for path in [] if is_dry_run else candidate.paths:
                delete(path)
    amounts = ", ".join(f"{size / GB:.1f} GB {reason}" for reason, size in freed.items())
    print(
        f"prune: {'would delete' if is_dry_run else 'deleted'} {amounts or 'nothing'};"
        f" {usage.bytes / GB:.1f} GB remain in {target}"
        + (f", which exceeds the budget of {budget / GB:g} GB" if usage.bytes > budget else ""),
        file=sys.stdout if is_dry_run else sys.stderr,
    )


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--budget-gb",
        type=float,
        default=os.environ.get("LAKEWRIGHT_TARGET_GB", DEFAULT_BUDGET_GB),
        help=f"default: LAKEWRIGHT_TARGET_GB, or {DEFAULT_BUDGET_GB}",
    )
    parser.add_argument("--dry-run", action="store_true", help="only report what it would delete")
    options = parser.parse_args()
    target = Path(os.environ.get("CARGO_TARGET_DIR", "target")).resolve()
    try:
        prune(target, options.budget_gb * GB, options.dry_run)
    except subprocess.CalledProcessError as error:
        print(f"prune: deleted nothing, because `{' '.join(error.cmd)}` failed", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())

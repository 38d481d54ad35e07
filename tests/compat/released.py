"""Runs the unchanged Python tests of each release against the current binary.

Without TEST, it runs the release's short tier. A TEST is a file or a test ID below that release's
tests/python, or @FILE for a list of them. released_failures.yaml lists the tests that must fail.
"""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import yaml

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
# The mirror has no history of its own.
REPOSITORY = Path(os.environ.get("LAKEWRIGHT_CHECKOUT", ROOT))
FAILURES = HERE / "released_failures.yaml"
# The commit of each release, newest first.
RELEASES = {
    "1.0": "781c629",
    "0.4": "70f37cf",
    "0.3": "d1d3a82",
    "0.2": "46285a4",
    "0.1": "c4870f5",
}
# Later releases have the setting, so their tests choose it themselves.
BEFORE_COMPATIBILITY_SETTING = ["0.4", "0.3", "0.2", "0.1"]
# Earlier releases had one tier, which this release's rules divide.
FIRST_WITH_TIERS = RELEASES["0.3"]
# These mocks lack calls that the real services answer, so a later release's replace them.
LATER_MOCKS = {"0.2": [RELEASES["0.3"], "tests/standin/hubspot.py", "tests/standin/marketplace.py"]}
KINDS = ["corrected result", "security fix", "wording", "accepted refusal", "placement"]
# The links that setup.sh creates. They have every package that the releases pin.
ENVIRONMENTS = [".venv*", ".node*", ".pgbouncer", ".prometheus"]


def release_name(name_or_commit: str) -> str:
    """Returns the name of the release with this commit, and any other text unchanged."""
    names = {commit: name for name, commit in RELEASES.items()}
    return names.get(name_or_commit, name_or_commit)


def expected_failures(text: str) -> dict[str, dict[str, str]]:
    """Parses the list into the reason of each test, by release."""
    found: dict[str, dict[str, str]] = {release: {} for release in RELEASES}
    # This loader keeps 0.3 a string.
    for entry in yaml.load(text, yaml.BaseLoader):
        if entry.get("kind") not in KINDS or not entry.get("reason"):
            sys.exit(f"{FAILURES.name}: give a reason and a kind ({', '.join(KINDS)}) in {entry}")
        for test, releases in entry["tests"].items():
            for release in map(release_name, releases):
                if release not in found:
                    sys.exit(f"{FAILURES.name}: {release} is not a release")
                found[release][test] = f"{entry['kind']}: {entry['reason']}"
    return found


def git(*arguments: str) -> bytes:
    done = subprocess.run(["git", *arguments], cwd=REPOSITORY, capture_output=True, check=False)
    if done.returncode:
        sys.exit(
            f"git {' '.join(arguments)}: {done.stderr.decode().strip()}\n"
            "The releases are read from Git. Use a full clone, or run `git fetch --unshallow`."
        )
    return done.stdout


def extract(release: str, directory: Path) -> Path:
    """Writes a release's tree, with this checkout's environments. Returns its Python tests."""
    tree = directory / "tree"
    tree.mkdir()
    subprocess.run(["tar", "-x", "-C", tree], input=git("archive", RELEASES[release]), check=True)
    if mocks := LATER_MOCKS.get(release):
        subprocess.run(["tar", "-x", "-C", tree], input=git("archive", *mocks), check=True)
    # Some tests list the repository's files with Git.
    subprocess.run(["git", "init", "--quiet", "--initial-branch=main"], cwd=tree, check=True)
    subprocess.run(["git", "add", "--all", "--intent-to-add"], cwd=tree, check=True)
    for pattern in ENVIRONMENTS:
        for link in ROOT.glob(pattern):
            (tree / link.name).symlink_to(link.resolve())
    suite = tree / "tests" / "python"
    if not (suite / "tiers.py").exists():
        rules = git("show", f"{FIRST_WITH_TIERS}:tests/python/tiers.py")
        (directory / "tiers.py").write_bytes(rules)
    return suite


def run(
    release: str, directory: Path, suite: Path, expected: dict[str, str], passes: list[list[str]]
) -> bool:
    """Runs pytest once for each list of arguments. Returns whether only `expected` failed."""
    # Only the plugin is copied, because the modules beside it have the names of the release's own.
    shutil.copy(HERE / "released_plugin.py", directory)
    (directory / "expected.yaml").write_text(yaml.safe_dump(expected))
    environment = os.environ | {
        "CARGO_TARGET_DIR": str((ROOT / os.environ.get("CARGO_TARGET_DIR", "target")).resolve()),
        "PYTHONPATH": str(directory),
    }
    environment.pop("LAKEWRIGHT__NODE__DEFAULT_COMPATIBILITY", None)
    if release in BEFORE_COMPATIBILITY_SETTING:
        environment["LAKEWRIGHT__NODE__DEFAULT_COMPATIBILITY"] = release
    environment.pop("PYTHONDONTWRITEBYTECODE", None)
    command = [sys.executable, "-m", "pytest", "-q", "-rfEs", "-p", "released_plugin"]
    if (directory / "tiers.py").exists():
        command += ["-p", "tiers"]
    if expected:
        files = sorted({test.partition("::")[0] for test in expected})
        passes = [["--collect-only", "-qq", "--check-listed", *files], *passes]
    failures = [
        subprocess.call([*command, *arguments], cwd=suite, env=environment) for arguments in passes
    ]
    return not any(failures)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, fromfile_prefix_chars="@")
    parser.add_argument(
        "--release", action="append", type=release_name, choices=RELEASES, help="default: all"
    )
    parser.add_argument("--jobs", default="4", help="the number of pytest workers")
    parser.add_argument("tests", nargs="*", metavar="TEST")
    options = parser.parse_args()
    expected = expected_failures(FAILURES.read_text())
    parallel = ["-n", options.jobs, "--no-loadscope-reorder"]
    passes = [["--tier=short", "-m", "serial"], ["--tier=short", "-m", "not serial", *parallel]]
    if options.tests:
        passes = [[*parallel, *(test.removeprefix("tests/python/") for test in options.tests)]]
    failed = []
    for release in options.release or RELEASES:
        print(f"released: testing {release}", flush=True)
        with tempfile.TemporaryDirectory(prefix=f"lakewright-{release}-") as name:
            suite = extract(release, Path(name))
            if not run(release, Path(name), suite, expected[release], passes):
                failed.append(release)
    if failed:
        print(f"released: the results of {', '.join(failed)} differ from {FAILURES.name}")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())

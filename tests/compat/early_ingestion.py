"""Records tables that releases before 1.0 filled, in states that their recorded lakes lack.

The argument is a debug build of 1.1, which writes those formats at those releases' catalog levels.
"""

import json
import sys
import tarfile
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE.parent), str(HERE.parent / "python")]

from compat.content import today  # noqa: E402
from compat.record import keep, nobodys  # noqa: E402
from lake import Node  # noqa: E402
from loading.loader import Loader  # noqa: E402
from loading.typed_keys_test import PACK, TAP, connect, pin, read, watch  # noqa: E402
from merging import row_history_test  # noqa: E402
from transactions.decisions_test import visits  # noqa: E402
from transactions.doors import Doors  # noqa: E402
from transactions.folder import Folder  # noqa: E402

ARCHIVE = HERE / "1.1" / "early_ingestion.tar.xz"
LARGE = "car,n" + "".join(f" / a,{n}" for n in range(9_000))


def install_tap(node: Node) -> None:
    tap = node.dir / "tap-seats"
    tap.write_text(TAP)
    tap.chmod(0o755)
    node.settings.append(f"sources.taps={tap}")


def read_tap(node: Node) -> None:
    connect(node, "seats", "singer", tap="tap-seats", config={"token": 11})
    node.cli("run", "start", "seats", "--follow")
    node.cli("connector", "delete", "seats", "--yes")


def new_tenant(node: Node, slug: str) -> Loader:
    node.token = node.tenant(slug, roles=("admin", "operator", "engineer", "analyst"))
    return Loader(node, node.dir / slug)


def unordered_records(node: Node) -> None:
    pin(new_tenant(node, "unordered"), row_history_test.PACK)
    records = [*row_history_test.REINSERT, *({"id": key, "x": 1} for key in "bcd")]
    read(watch(node, "items"), "1.ndjson", " / ".join(map(json.dumps, records)))


def text_keys(node: Node) -> None:
    loader = new_tenant(node, "spelled")
    for name in ("bins", "stock"):
        pin(loader, PACK.replace("NAME", name))
    read(watch(node, "bins"), "1.csv", "id,n / 5,1 / 6,2 / 5.0,3")
    stock = watch(node, "stock", mode="snapshot")
    read(stock, "all.csv", "id,n / 5.0,1 / 6.0,2")
    read(stock, "all.csv", "id,n / 5,3")


def suppressed_key(node: Node) -> None:
    loader = new_tenant(node, "erased")
    people = watch(node, "people")
    pin(loader, PACK.replace("NAME", "seats"))
    pin(loader, PACK.replace("NAME", "people") + "      - {name: mail, type: string, from: $.mail}")
    read_tap(node)
    read(people, "1.csv", "id,n,mail / 5.0,1,ann@example.com / 6.0,2,bob@example.com")
    node.cli("erase", "run", "--subject", "ann@example.com", "--yes", timeout=600)


def unlogged_loads(node: Node) -> None:
    loader = new_tenant(node, "unlogged")
    loader.load("sub/../fuel.csv", "car,n / b,1 / b,2")
    loader.load("large/fuel.csv", LARGE)
    loader.load("bins.csv", "id,n / 5,1", "--key", "id")


def unlisted_deliveries(node: Node) -> None:
    Doors(node).send("watch", {"1.csv": visits(20, 20)})


def separate_scopes(node: Node) -> None:
    Folder(node, "id,n 71,1 93,2").fix("id,n 71,3")


# Each function fills one tenant.
TENANTS = {
    8: [unordered_records],
    12: [text_keys, suppressed_key, unlogged_loads],
    17: [unlisted_deliveries, separate_scopes],
}


def record(binary: Path, directory: Path) -> None:
    node = Node(directory / "made", binary=binary)
    install_tap(node)
    tokens = {}
    for level, fillers in TENANTS.items():
        node.env = {"LAKEWRIGHT_CATALOG_LEVEL": str(level)}
        with node:
            for fill in fillers:
                fill(node)
                tokens[fill.__name__] = node.token
            node.stop()
    kept = directory / "kept"
    keep(node, kept / "stopped")
    (kept / "made.json").write_text(json.dumps({"made": today(), "tokens": tokens}))
    with tarfile.open(ARCHIVE, "w:xz", preset=9) as tar:
        tar.add(kept, ".", filter=nobodys)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        record(Path(sys.argv[1]), Path(scratch))

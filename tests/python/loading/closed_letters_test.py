"""Dead letters close when they are dismissed, corrected or withdrawn."""

from .loader import Loader

GOOD = "id,city,n / 31,Oslo,1 / 32,Rome,2 / 33,Bern,3 / 34,Riga,4"


def states(loader: Loader, table: str) -> list[str]:
    """Returns the state of each dead letter, oldest first."""
    letters = loader.node.json("deadletter", "list", "--entity", table)
    letters.sort(key=lambda letter: [int(part) for part in letter["address"].split("/")])
    assert all(letter["open"] == (not letter["closed_as"]) for letter in letters)
    return [letter["closed_as"] or "open" for letter in letters]


def test_malformed_line_closes_only_when_it_is_corrected(loader: Loader) -> None:
    loader.load("sites.csv", f"{GOOD} / 35,Paris, TX,5 / ,Lima,6", "--key", "id")
    loader.load("sites.csv", "id,city,n / 41,Kyiv,7 / 42,Baku,8")
    assert states(loader, "sites") == ["open", "open"]
    loader.load("fix.csv", "id,city,n / 35,Dallas,5", "--name", "sites")
    assert states(loader, "sites") == ["resolved", "open"]
    loader.load("sites.csv", f"{GOOD} / ,Lima,6")
    assert states(loader, "sites") == ["resolved", "open", "open"]
    loader.load("sites.csv", f"{GOOD} / 36,Lima,6")
    assert states(loader, "sites") == ["resolved"] * 3
    loader.node.cli("undo", "sites", "--yes")
    assert states(loader, "sites") == ["resolved", "open", "open"]
    loader.load("new.csv", "id,city,n / 51,Doha,9", "--name", "sites", "--replace")
    assert states(loader, "sites") == ["withdrawn"] * 3
    assert loader.node.json("deadletter", "replay", "--entity", "sites")["records"] == 0


def test_keyless_line_closes_when_it_arrives_with_quotes(loader: Loader) -> None:
    loader.load("trips.csv", f"{GOOD} / 31,Oslo,7 / 35,Paris, TX,5 / 35,Lima,6")
    assert states(loader, "trips") == ["open"]
    loader.load("fix.csv", 'id,city,n / 35,"Paris, TX",5', "--name", "trips")
    assert states(loader, "trips") == ["resolved"]


def test_dismissal_covers_redeliveries_but_not_other_files(loader: Loader) -> None:
    loader.load("yards.csv", f"{GOOD} / ,Lima,6", "--key", "id")
    loader.node.cli("deadletter", "dismiss", "--entity", "yards")
    loader.load("yards.csv", f"{GOOD} / 35,Doha,5 / ,Lima,6 / ,Kyiv,7")
    loader.load("more.csv", "id,city,n / 36,Baku,8 / ,Lima,6", "--name", "yards")
    assert states(loader, "yards") == ["dismissed", "dismissed", "open", "open"]


def test_dismissal_is_counted_audited_and_durable(loader: Loader) -> None:
    node = loader.node
    loader.load("depots.csv", f"{GOOD} / 35,a,b,5 / 36,c,d,6", "--key", "id")
    address = node.json("deadletter", "list", "--entity", "depots")[0]["address"]
    assert "--all" in node.cli("deadletter", "dismiss", check=False).stderr
    assert "999/1" in node.cli("deadletter", "dismiss", address, "999/1", check=False).stderr
    assert [node.json("deadletter", "dismiss", address)["dismissed"] for _ in range(2)] == [1, 0]
    with node.connect() as connection, connection.cursor() as cursor:
        for query in ("SELECT id FROM depots", "SELECT open_dead_letters FROM system.passport"):
            cursor.execute(query)
            rows = cursor.fetchall()
    assert rows == [(1,)]
    node.kill()
    node.start()
    assert states(loader, "depots") == ["dismissed", "open"]
    admin = (node.data / "admin.token").read_text().strip()
    actions = [entry["action"] for entry in node.json("audit", "--tenant", "acme", token=admin)]
    assert actions.count(f"dismiss dead letter {address}") == 1
    assert node.json("deadletter", "replay", "--entity", "depots")["records"] == 1
    assert node.json("deadletter", "replay", address)["records"] == 1

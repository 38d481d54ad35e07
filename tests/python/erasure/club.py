"""A tenant with members, marts, features and a search index. One member's values have a marker."""

import json
import uuid
from typing import Any

from erased import holders
from lake import Node, run_id, wait_until
from notes import current

ENTITIES = """
pack: club
entities:
  - name: Member
    table: member
    streams: [members]
    key: {path: $.id}
    version: {path: $.v, type: int64}
    fields:
      - {name: member_id, type: int64, from: $.id}
      - {name: email, type: string, from: $.email, personal: true}
      - {name: sponsor, type: string, from: $.sponsor}
      - {name: name, type: string, from: $.name}
      - {name: city, type: enum, from: $.city}
      - {name: fee, type: int64, from: $.fee}
"""
DERIVED = {
    "marts.yaml": """
marts:
  - {name: names, description: d, sql: marts/names.sql, grain: [label], debounce_seconds: 1}
  - {name: cities, description: d, sql: marts/cities.sql, grain: [city], debounce_seconds: 1}
  - {name: fees, description: d, sql: marts/fees.sql, grain: [member_id], by: member_id,
     days: latest, debounce_seconds: 1}
""",
    "marts/names.sql": "SELECT upper(name) || '!' AS label FROM member",
    "marts/cities.sql": "SELECT city, sum(fee) AS fees FROM member GROUP BY city",
    "marts/fees.sql": "SELECT member_id, sum(fee) AS fees FROM member GROUP BY member_id",
    "marts/links.sql": "SELECT name, city FROM member",
    "platinum.yaml": """
search:
  - {name: member_text, table: member, text: [name], model: meanings}
features:
  - {name: member_features, table: member, columns: [name, fee], debounce_seconds: 1}
tables:
  - {name: links, description: d, sql: marts/links.sql, grain: [name], debounce_seconds: 1}
""",
}
Record = dict[str, Any] | str


def member(number: int, **fields: Any) -> dict[str, Any]:
    identity = {"id": number, "v": 1, "email": f"m{number}@example.com", "name": f"Member {number}"}
    return {**identity, "city": "Oslo", "fee": 7, **fields}


class Club:
    def __init__(self, node: Node) -> None:
        self.node, self.slug, self.files = node, f"t{uuid.uuid4().hex[:8]}", 0
        self.marker = f"zq{uuid.uuid4().hex[:10]}"
        self.email = f"{self.marker}@example.com"
        self.source = node.source / self.slug
        self.source.mkdir()
        node.token = node.tenant(self.slug, ("admin", "operator", "engineer", "analyst"))

    def pin(self, files: dict[str, str]) -> None:
        pack = self.node.dir / self.slug
        (pack / "marts").mkdir(parents=True, exist_ok=True)
        for name, text in {"entities.yaml": ENTITIES, **files}.items():
            (pack / name).write_text(text)
        self.node.cli("pack", "load", str(pack), "--pin")

    def connect(self, name: str, kind: str, **config: Any) -> None:
        if kind == "files":
            config["applies_all"] = True
        text = json.dumps({"stream": "members", **config})
        self.node.cli("connector", "create", "--name", name, "--kind", kind, "--config", text)

    def fill(self, derived: bool = False) -> "Club":
        """Stores members 1, 2 and 7. Only one version of member 7 has the address to erase."""
        self.pin(DERIVED if derived else {})
        self.connect("members", "files", url=str(self.source))
        old = member(7, email=f"{self.marker}@old.example", name=f"{self.marker}a")
        self.read([member(1), old, member(2), member(3, fee="x")])
        new = member(7, v=2, email=self.email.upper(), name=f"{self.marker}b")
        self.read([new, {**old, "v": 3, "fee": self.marker}, f'{{"email": "{self.email}", '])
        if derived:
            self.build()
            self.await_vectors(3)
        return self

    def build(self) -> None:
        for mart in ("names", "cities", "fees", "member_features", "links"):
            self.node.cli("mart", "rebuild", mart)

    def await_vectors(self, count: int) -> None:
        query = "SELECT count(*) AS n FROM member_text JOIN member_text__vectors USING (text_id)"
        query = query.replace(" member_", " platinum.member_")

        def is_current() -> bool:
            done = self.node.cli("sql", query, check=False)
            return done.returncode == 0 and self.node.sql(query) == [(count,)]

        wait_until("the texts are embedded", is_current, 90)
        # An index of earlier versions of the same members has as many vectors.
        current(self.node, 90)

    def read(self, records: list[Record]) -> dict[str, Any]:
        self.files += 1
        lines = [r if isinstance(r, str) else json.dumps(r) for r in records]
        (self.source / f"{self.files:04}.ndjson").write_text("\n".join(lines) + "\n")
        return self.run("members")

    def run(self, *args: str) -> dict[str, Any]:
        run = self.node.settled(run_id(self.node.cli("run", "start", *args).stdout), self.slug)
        assert run["status"] == "succeeded", run
        return run

    def start(self, *args: str) -> None:
        self.node.cli("erase", "run", "--yes", "--no-wait", *(args or ("--subject", self.email)))

    def last(self) -> dict[str, Any]:
        return self.node.json("erase", "list")[-1]

    def certificate(self) -> dict[str, Any]:
        """Waits for the last erasure and returns its first certificate."""
        try:
            wait_until("the erasure is done", lambda: self.last()["status"] == "done", 90)
        except AssertionError as timeout:
            raise AssertionError(self.last()) from timeout
        return self.node.json("erase", "certificate", str(self.last()["number"]))["certificate"]

    def erase(self, *args: str) -> dict[str, Any]:
        self.start(*args)
        return self.certificate()

    def refusal(self, *args: str) -> str:
        done = self.node.cli("erase", *args, check=False)
        assert done.returncode, done.stdout
        return done.stderr

    def members(self) -> list[int]:
        return [row[0] for row in self.node.sql("SELECT member_id FROM member ORDER BY 1")]

    def holders(self) -> list[str]:
        return holders(self.node.lake, self.marker)

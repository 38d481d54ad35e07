"""Sample data and page helpers for the ingestion screens."""

import html
import json
import pathlib
import re
import tempfile
import uuid
from collections.abc import Mapping

from console_site import Client, Reply, Site
from lake import wait_until

PACK = """pack: deals
entities:
  - name: deals
    table: deals
    streams: [deals]
    key: {path: $.id}
    fields:
      - {name: id, type: string, from: $.id}
      - {name: owner, type: string, from: $.owner}
      - {name: amount, type: int64, from: $.amount}
"""
STRICT = PACK + "    rules: [{name: has_owner, type: schema, required: [owner]}]\n"


def words(reply: Reply) -> str:
    """Returns the text of a page's main region."""
    main = reply.text[reply.text.index("<main") : reply.text.index("</main>")]
    return " ".join(html.unescape(re.sub("<[^>]*>", " ", main)).split())


def links(reply: Reply, prefix: str) -> list[str]:
    targets = re.findall(f'(?:href|action)="({re.escape(prefix)}[^"]*)"', reply.text)
    return list(dict.fromkeys(map(html.unescape, targets)))


def settled(client: Client, reply: Reply) -> Reply:
    """Reloads a run or an upload for as long as a browser would."""

    def final(page: Reply) -> Reply | None:
        return None if re.search('id="(run|upload)" data-refresh', page.text) else page

    return final(reply) or wait_until("it ends", lambda: final(client.get(reply.url)), 120)


def upload(client: Client, files: Mapping[str, str | bytes]) -> Reply:
    body = b""
    for name, content in files.items():
        head = f'--edge\r\nContent-Disposition: form-data; name="files"; filename="{name}"\r\n\r\n'
        body += (
            head.encode() + (content.encode() if isinstance(content, str) else content) + b"\r\n"
        )
    headers = {"Content-Type": "multipart/form-data; boundary=edge"}
    return settled(client, client.post("/load", body + b"--edge--\r\n", headers))


def submit(client: Client, page: Reply, action: str, **fields: str) -> Reply:
    return settled(client, client.post(page.path, {"do": action, **fields}))


def directory(site: Site, files: Mapping[str, str]) -> pathlib.Path:
    """Writes files where the node may read them."""
    root = pathlib.Path(tempfile.mkdtemp(dir=site.node.source))
    for name, content in files.items():
        (root / name).parent.mkdir(exist_ok=True)
        (root / name).write_text(content)
    return root


def store_pack(site: Site, token: str, entities: str, *flags: str) -> None:
    # Identical packs of different tenants share a creation time, which orders the versions.
    entities += f"# {uuid.uuid4()}\n"
    site.cli(token, "pack", "load", directory(site, {"entities.yaml": entities}), *flags)


def connect(client: Client, name: str, source: pathlib.Path, **settings: object) -> Reply:
    config = json.dumps({"settle_ms": 0, **settings})
    reply = client.post(
        "/new-connector", {"kind": "files", "name": name, "url": source, "config": config}
    )
    assert reply.path == f"/connectors/{name}", words(reply)
    return reply


def rows(site: Site, token: str, query: str) -> list[tuple[object, ...]]:
    with site.node.connect(token) as connection, connection.cursor() as cursor:
        cursor.execute(query)
        return cursor.fetchall()

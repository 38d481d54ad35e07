"""Finds every kind of page by following links, and fills a tenant with markup in its data."""

import html
import json
import re
import urllib.parse

from console_site import PAYLOAD, Client, Reply, Site

# Appears only in rows and records, which some roles must not see.
CONFIDENTIAL = "confidential-4711"
# Parameters whose value selects a different layout.
VARIANTS = ("tab", "in", "view")


def kind_of(link: str, alike: str = "load") -> str:
    """Reduces a link to its route and the names of its parameters."""
    parts = urllib.parse.urlsplit(link)
    path = re.sub(
        rf"^/(connectors|runs|packs|users|rules|load|{alike})/[^/]+", r"/\1/*", parts.path
    )
    path = re.sub(r"^(/tables/(\w+\.)?).*", r"\1", path)
    query = urllib.parse.parse_qsl(parts.query)
    return " ".join([path, *sorted({f"{k}={v}" if k in VARIANTS else k for k, v in query})])


def crawl(client: Client, *start: str, alike: str = "load") -> dict[str, Reply]:
    """Fetches one page of each kind that can be reached from the home page or from `start`.

    The pages below the folder `alike` also count as one kind.
    """
    links = ["/", *start]
    kinds = {kind_of(link, alike) for link in links}
    pages = {}
    for link in links:
        reply = client.get(link)
        if reply.status == 200 and reply.headers.get_content_type() != "text/html":
            continue
        pages[link] = reply
        for href in map(html.unescape, re.findall(r'<a\b[^>]*\bhref="(/[^"]*)', reply.text)):
            if (kind := kind_of(href, alike)) not in kinds:
                kinds.add(kind)
                links.append(href)
    return pages


def fill_with_markup(site: Site, slug: str) -> str:
    """Creates a tenant with markup in keys, values, names and a dead letter. Returns its token."""
    token = site.tenant(slug)
    file = site.node.dir / slug / "notes.ndjson"
    file.parent.mkdir()
    rows = [{"id": f"{PAYLOAD}{n}", "remark": CONFIDENTIAL + PAYLOAD, PAYLOAD: n} for n in range(9)]
    lines = [*map(json.dumps, rows), "{" + CONFIDENTIAL + PAYLOAD]
    file.write_text("\n".join(lines) + "\n")
    site.cli(token, "load", file, "--key", "id")
    client = site.http(token)
    user = {"email": "<script>alert(1)</script>@x.example", "name": PAYLOAD, "role": "analyst"}
    assert client.post("/users", user).status == 200
    assert client.post("/tokens", {"name": PAYLOAD}).status == 200
    return token


def reflecting_links() -> list[str]:
    """Returns pages that repeat their input."""
    paths = ["/find?q=", "/find?in=records&q=", "/sql?q=", "/alerts?kind=", "/search?q="]
    paths += ["/audit?q=", "/access-log?user="]
    return [path + urllib.parse.quote(PAYLOAD + "0") for path in paths]

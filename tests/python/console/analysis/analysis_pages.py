"""Reads the parts of the analysis pages from their HTML."""

import html
import re

from console_site import Client, Reply


def ok(reply: Reply) -> str:
    main = reply.text.partition("<main")[2] or reply.text
    assert reply.status == 200, main
    return main


def find(pattern: str, page: str) -> list[str]:
    """Returns the text of each match, without tags."""
    matches = re.findall(pattern, page, re.DOTALL)
    return [html.unescape(re.sub("<[^>]*>", "", markup)) for markup in matches]


def markup_rows(page: str) -> list[str]:
    assert 'class="cells"' in page, find(r'class="notice.*?>(.*?)</p>', page)
    body = page.partition('class="cells"')[2].partition("<tbody>")[2].partition("</tbody>")[0]
    return body.split("<tr>")[1:]


def rows(page: str) -> list[list[str]]:
    return [find("<td.*?</td>", row) for row in markup_rows(page)]


def exact(page: str, row: int, column: int) -> str:
    """Returns a cell's value without its format."""
    cell = markup_rows(page)[row].split("<td")[column + 1]
    return [*find('title="(.*?)"', cell), rows(page)[row][column]][0]


def run(client: Client, sql: str, chart: str = "auto") -> str:
    return ok(client.post("/sql", {"q": sql, "chart": chart}))


def click(client: Client, page: str, row: int, column: int) -> Reply:
    cell = markup_rows(page)[row].split("<td")[column + 1]
    if links := find('href="(.*?)"', cell):
        return client.get(links[0])
    sql = find('class="cells".*?value="(.*?)"', page)[0]
    return client.post("/explain", {"q": sql, "cell": find('value="(.*?)"', cell)[0]})


def records(page: str) -> list[str]:
    return sorted(text.strip() for text in find('<pre class="source-bytes".*?</pre>', page))


def marks(page: str) -> list[str]:
    return sorted(find("<mark>.*?</mark>", page))


def plotted(page: str) -> list[str]:
    return find("<title>.*?</title>", page)


def traced_value(page: str) -> str:
    return find('<p class="traced-value.*?</p>', page)[0]

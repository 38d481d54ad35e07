"""Reads the blocks of a report from its HTML."""

import html
import re


def words(markup: str) -> str:
    return " ".join(html.unescape(re.sub("<[^>]*>", " ", markup)).split())


def blocks(page: str) -> dict[str, str]:
    """Returns the markup of each block by its title."""
    pattern = r'<section class="(?:figure|block) [^>]*aria-label="([^"]*)">(.*?)</section>'
    return {html.unescape(title): body for title, body in re.findall(pattern, page, re.DOTALL)}


def amount(block: str) -> str:
    """Returns the exact value of a figure."""
    (title,) = re.findall(r'class="amount" title="([^"]*)"', block)
    return html.unescape(title)


def marks(block: str) -> dict[str, str]:
    """Returns the exact value of each bar or point by its name."""
    titles = map(html.unescape, re.findall("<title>(.*?)</title>", block))
    return dict(title.rsplit(": ", 1) for title in titles)


def rows(block: str) -> list[list[str]]:
    table_rows = re.findall("<tr>(.*?)</tr>", block.partition("<tbody>")[2], re.DOTALL)
    return [[words(cell) for cell in re.findall("<t[dh].*?</t[dh]>", row)] for row in table_rows]


def dollars(value: object) -> str:
    return f"${value:,.2f}".replace("$-", "-$")

"""Asks one question through the console, its downloads, the CLI and MCP."""

import csv
import html
import io
import json
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any
from urllib.parse import urlencode

import openpyxl
from console_site import Reply, Site

Values = dict[tuple[str, ...], list[float | None]]


@dataclass
class Question:
    metrics: list[str]
    by: list[str] = field(default_factory=list)
    filters: list[str] = field(default_factory=list)
    where: list[str] = field(default_factory=list)
    period: str = ""

    def address(self) -> str:
        params = {"metric": self.metrics[0], "also": self.metrics[1:], "range": self.period}
        params |= {"by": self.by[:1] or "(total)", "split": self.by[1:]}
        return "/metrics?" + urlencode(params | {"f": self.filters, "where": self.where}, True)

    def options(self) -> list[str]:
        lists = {"by": self.by, "filter": self.filters, "where": self.where}
        return [f"--{name}={value}" for name, values in lists.items() for value in values]

    def values(self, rows: Iterable[Sequence[Any]], step: int = 1) -> Values:
        """Reads rows that have the keys, and then a metric in every `step` columns."""
        keys = len(self.by)
        return {
            tuple(map(key, row[:keys])): [*map(number, row[keys::step])][: len(self.metrics)]
            for row in rows
        }


@dataclass
class Answer:
    values: Values
    # Whatever the reader sees beside the values.
    text: str


def key(value: Any) -> str:
    return str(value.date() if isinstance(value, datetime) else value or "").replace("NULL", "")


def number(value: Any) -> float | None:
    return None if value in (None, "", "NULL") else round(float(value), 6)


def text_of(markup: str) -> str:
    return html.unescape(re.sub("<[^>]*>", "", markup))


def first(pattern: str, markup: str) -> str:
    match = re.search(pattern, markup, re.DOTALL)
    assert match, text_of(markup.partition("<main")[2])
    return html.unescape(match[1])


def cells(page: str) -> list[list[str]]:
    """Returns the markup of each cell of a page's result."""
    assert 'class="cells"' in page, first('role="alert">(.*?)<', page)
    body = page.partition('class="cells"')[2].partition("<tbody>")[2].partition("</tbody>")[0]
    return [re.findall("<td.*?</td>", row, re.DOTALL) for row in body.split("<tr>")[1:]]


def exact(cell: str) -> str:
    return first('title="(.*?)"', cell) if 'title="' in cell else text_of(cell)


class Surfaces:
    def __init__(self, site: Site, token: str) -> None:
        self.node, self.token, self.web = site.node, token, site.http(token)

    def tool(self, name: str, **arguments: Any) -> dict[str, Any]:
        params = {"name": name, "arguments": arguments}
        message = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params}
        headers = {"Authorization": f"Bearer {self.token}", "Content-Type": "application/json"}
        reply = self.web.post("/mcp", json.dumps(message).encode(), headers)
        result = json.loads(reply.text)["result"]
        assert not result["isError"], result
        return result["structuredContent"]

    def download(self, page: str, kind: str) -> Reply:
        form = page.partition('action="/sql/csv"')[2].partition("</form>")[0]
        fields = re.findall(r'type="hidden" name="(\w+)" value="([^"]*)"', form)
        return self.web.post(
            "/sql/csv", {k: html.unescape(v) for k, v in fields} | {"format": kind}
        )

    def agreed(self, question: Question, *caveats: str) -> Values:
        """Returns the answer, whose values, words and caveats must be the same everywhere."""

        def as_list(page: str) -> str:
            """Replaces a pivot with its list, which must have the same figures."""
            if "Pivot of" not in page:
                return page
            listed = self.web.get(first('href="([^"]*)">Show as a list', page)).text
            pivoted = re.findall('<td class="num" title="(.*?)"', page.partition("Pivot of")[2])
            figures = [number(exact(row[2])) for row in cells(listed)]
            assert sorted(map(number, pivoted)) == sorted(n for n in figures if n is not None)
            return listed

        def of_page(page: str) -> Answer:
            rows = [[*map(exact, row)] for row in cells(as_list(page))]
            return Answer(question.values(rows), text_of(page.partition('id="values"')[2]))

        page = self.web.get(question.address()).text
        values, words = of_page(page).values, first('class="question">(.*?)</p>', page)
        form = {"address": first('name="address" value="(.*?)"', page), "title": "Asked"}
        saved = self.web.post("/saved", form | {"replace": "on"}).path
        book = openpyxl.load_workbook(io.BytesIO(self.download(page, "xlsx").body))
        about = " ".join(line for (line,) in book["About"].values)
        assisted = self.tool("query_metrics", **vars(question), limit=1000)
        notices = [*assisted.get("notices", []), *assisted["freshness"].get("notices", [])]
        command = [
            "metric",
            "query",
            *question.metrics,
            *question.options(),
            f"--period={question.period}",
        ]
        printed = [[*row.values()] for row in self.node.json(*command, token=self.token)]
        answers = {
            "explorer": of_page(page),
            "saved": of_page(self.web.get(f"{saved}/result").text),
            "workbook": Answer(question.values([*book.active.values][1:]), about),
            "assistant": Answer(
                question.values(assisted["rows"], 2), " ".join([assisted["question"], *notices])
            ),
            "link": of_page(self.web.get(assisted["console_url"]).text),
            "cli": Answer(
                question.values(printed),
                self.node.cli(*command, token=self.token, as_json=False).stderr,
            ),
        }
        for surface, answer in answers.items():
            assert answer.values == values, (surface, question)
            for text in (words, *caveats):
                assert text in answer.text, surface
        lines = csv.reader(io.StringIO(self.download(page, "exact").text))
        assert question.values([*lines][1:]) == values
        for row in cells(as_list(page))[-1:]:
            cell = row[len(question.by)]
            assert self.traced(cell, *caveats) == number(exact(cell)), question
        return values

    def traced(self, markup: str, *caveats: str) -> float | None:
        """Follows the first link to a trace, and returns its value."""
        page = self.web.get(first('href="(/explain.*?)"', markup)).text
        assert all(caveat in text_of(page) for caveat in caveats)
        return number(first('class="traced-value.*?>(.*?)<', page))

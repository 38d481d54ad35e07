"""Runs the examples of a manual page, and compares their output with the page.

An example is a code block that a `text` block follows, in which `…` stands for omitted text.
Set LAKEWRIGHT_UPDATE_TUTORIAL=1 to rewrite the output blocks that differ.
"""

import os
import re
import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path

from lake import BINARY, ROOT, Node

EXAMPLE = re.compile(
    r"```(?P<language>sh|py|python)\n(?P<code>[^`]*)```\n\n```text\n(?P<output>.*?)^```",
    re.M | re.S,
)
MASKS = [
    (r"\blwi?_\S+", "SECRET"),
    (r"127\.0\.0\.1:\d+", "ADDRESS"),
    (r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b|\b[0-9a-f]{8,}\b", "ID"),
    (r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?Z?", "TIME"),
    (r"\b\d+(\.\d+)? ?(ms|s)\b", "DURATION"),
    (r"\b\d+(\.\d+)? [KM]iB\b", "SIZE"),
    (r"([ ─═])\1+", r"\1"),
]
NUMBERS = (r"\d+", "0")
DEFAULT_PORTS = {"console": 7400, "admin": 7401, "metrics": 7403, "postgres": 8432}


def path_of(page: str) -> Path:
    return ROOT / "docs" / f"{page}.md"


def blocks(page: str, language: str) -> list[str]:
    return re.findall(rf"```{language}\n(.*?)```", path_of(page).read_text(), re.S)


def shows(shown: str, output: str, masks: list[tuple[str, str]]) -> bool:
    for pattern, placeholder in masks:
        shown, output = (re.sub(pattern, placeholder, text) for text in (shown, output))
    return bool(re.fullmatch(".*".join(map(re.escape, shown.split("…"))), output, re.S))


@dataclass
class Terminal:
    directory: Path
    env: dict[str, str] = field(default_factory=dict)
    # Maps text on a page, such as a server's address, to what the test uses instead.
    actual: dict[str, str] = field(default_factory=dict)

    @classmethod
    def connected(cls, node: Node, token: str, directory: Path) -> "Terminal":
        at = node.addresses()
        env = {
            "LAKEWRIGHT_SERVER": f"http://{at['admin']}",
            "LAKEWRIGHT_URI": f"grpc://{at['flight']}",
            "LAKEWRIGHT_TOKEN": token,
        }
        ports = {f"127.0.0.1:{port}": at[name] for name, port in DEFAULT_PORTS.items()}
        return cls(directory, env, ports | {"/srv/lake": str(node.lake)})

    def write(self, name: str, text: str) -> None:
        (self.directory / name).parent.mkdir(parents=True, exist_ok=True)
        (self.directory / name).write_text(text)

    def run(self, code: str, language: str = "sh", stderr: bool = False, status: int = 0) -> str:
        """Returns the output as a page shows it. Progress on `stderr` can depend on timing."""
        for shown, actual in self.actual.items():
            code = code.replace(shown, actual)
        path = f"{BINARY.parent}{os.pathsep}{os.environ['PATH']}"
        done = subprocess.run(
            [*(["bash", "-e"] if language == "sh" else [sys.executable]), "-c", code],
            cwd=self.directory,
            env={"HOME": str(self.directory), "PATH": path, **self.env},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT if stderr else subprocess.PIPE,
            text=True,
            timeout=120,
        )
        assert done.returncode == status, f"{code}\n{done.stdout}{done.stderr}"
        output = re.sub(r"\b(lwi?_)\w+", r"\1…", done.stdout)
        for shown, actual in self.actual.items():
            output = output.replace(actual, shown)
        output = output.replace(str(self.directory), "~/tutorial")
        return "".join(line.rstrip() + "\n" for line in output.strip("\n").splitlines())

    def check(
        self, page: str, numbers_vary: bool = False, stderr: bool = False, status: int = 0
    ) -> int:
        """Runs the examples of a page, and returns their number."""
        path, masks = path_of(page), [*MASKS, NUMBERS] if numbers_vary else MASKS
        examples = list(EXAMPLE.finditer(path.read_text()))
        assert examples, f"{page} has no example"
        for example in examples:
            output = self.run(example["code"], example["language"], stderr, status)
            assert output, f"an example of {page} prints nothing"
            if not shows(example["output"], output, masks):
                assert os.environ.get("LAKEWRIGHT_UPDATE_TUTORIAL") == "1", (
                    f"set LAKEWRIGHT_UPDATE_TUTORIAL=1 to update {page}, which prints:\n{output}"
                )
                start = example.string[example.start() : example.start("output")]
                path.write_text(path.read_text().replace(example[0], f"{start}{output}```"))
        return len(examples)

    def load_example_pack(self) -> None:
        self.write("deals/2026.csv", blocks("guides/packs", "csv")[0])
        self.write("sales/entities.yaml", blocks("guides/packs", "yaml")[0])
        self.actual["/data/deals"] = str(self.directory / "deals")
        self.check("guides/packs")

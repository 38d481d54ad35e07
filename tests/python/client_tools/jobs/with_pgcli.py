"""Loads pgcli's completions and runs commands, as its prompt does: with_pgcli.py URL"""

import sys
import threading

from pgcli.main import PGCli
from prompt_toolkit.document import Document

COMPLETED = [
    "SELECT * FROM gold.",
    "SELECT * FROM customer c WHERE c.",
    "SELECT * FROM purchase p JOIN customer c ON ",
    "INSERT INTO purchase (",
]
COMMANDS = [
    r"\dt gold.*",
    r"\dv gold.*",
    r"\di gold.*",
    r"\d customer",
    r"\d purchase",
    r"\df gold.*",
    "SELECT * FROM customer ORDER BY id",
    "UPDATE purchase SET paid = true WHERE id = 2",
    "SELECT * FROM purchase ORDER BY id",
]

failures: list[threading.ExceptHookArgs] = []
threading.excepthook = failures.append
shell = PGCli()
shell.connect_uri(sys.argv[1])
shell.refresh_completions()
for thread in threading.enumerate():
    if thread.name == "completion_refresh":
        thread.join()
for failure in failures:
    raise failure.exc_value

for text in COMPLETED:
    print(text, sorted(c.text for c in shell.completer.get_completions(Document(text), None)))
for command in COMMANDS:
    for _, rows, headers, status, *_ in shell.pgexecute.run(command, shell.pgspecial):
        print(command, headers, *(rows or []), status, sep="\n")

"""One node and one browser for all console suites. Each suite creates its own tenants."""

import contextlib
import functools
import pathlib
import tempfile
from collections.abc import Generator, Iterator

import pytest
from console_site import Site, Visit, chromium, open_page
from lake import Node
from playwright.sync_api import Browser, expect

expect.set_options(timeout=60_000)
_running = contextlib.ExitStack()


@functools.cache
def _site(directory: pathlib.Path) -> Site:
    node = Node(
        tempfile.mkdtemp(dir=directory),
        settings=["ingest.silver_commit_interval=200ms", "webhooks.allow_private=true"],
    )
    node.start()
    _running.callback(node.kill)
    _running.callback(_site.cache_clear)
    return Site(node)


@functools.cache
def _browser() -> Browser:
    _running.callback(_browser.cache_clear)
    return _running.enter_context(chromium())


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown(nextitem: pytest.Item | None) -> Generator[None, None, None]:
    """Stops both before other suites run, since Playwright occupies the thread's event loop."""
    try:
        return (yield)
    finally:
        if nextitem is None or pathlib.Path(__file__).parent not in nextitem.path.parents:
            _running.close()


def pytest_unconfigure() -> None:
    _running.close()


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Site:
    return _site(tmp_path_factory.getbasetemp())


@pytest.fixture
def visit(site: Site) -> Iterator[Visit]:
    """Opens tabs: `visit(token, javascript=True, **context_options)`."""
    with contextlib.ExitStack() as tabs:
        yield lambda *args, **kw: tabs.enter_context(open_page(_browser(), site, *args, **kw))

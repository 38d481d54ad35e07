// Keyboard navigation in result grids, and the panel that traces a cell.
"use strict";

window.analysis = (() => {
  const CELLS = "td > a, td > button";

  function element(tag, properties = {}, ...children) {
    const node = Object.assign(document.createElement(tag), properties);
    node.append(...children);
    return node;
  }

  const failure = (message) => element("p", { className: "notice bad failure", role: "alert" }, message);

  // Returns one element of another page.
  async function load(url, selector, { body, signal, headers }) {
    const method = body ? "POST" : "GET";
    const response = await fetch(url, { method, body, signal, headers: { "x-console": "text", ...headers } });
    const text = await response.text();
    if (!response.ok) throw new Error(text);
    const part = new DOMParser().parseFromString(text, "text/html").querySelector(selector);
    if (!part) throw new Error("The session has ended. Reload the page to sign in.");
    return part;
  }

  function centre(target, box) {
    const [inner, outer] = [target.getBoundingClientRect(), box.getBoundingClientRect()];
    box.scrollBy(inner.left - outer.left - (outer.width - inner.width) / 2, inner.top - outer.top - outer.height / 2);
  }

  function prepare(root) {
    // A grid is one tab stop.
    for (const grid of root.querySelectorAll(".cells")) {
      grid.querySelectorAll(CELLS).forEach((cell, at) => (cell.tabIndex = at ? -1 : 0));
      grid.dispatchEvent(new CustomEvent("analysis:grid", { bubbles: true }));
    }
    for (const box of root.querySelectorAll(".source-bytes, .lineage")) {
      const target = box.querySelector("mark, [aria-current]");
      if (target) centre(target, box);
    }
  }

  document.addEventListener("keydown", (event) => {
    const grid = event.target.closest(".cells");
    if (!grid || !event.target.matches(CELLS) || event.altKey || event.metaKey) return;
    const { cellIndex: x, parentElement: row } = event.target.parentElement;
    const [y, rows] = [row.sectionRowIndex, row.parentElement.rows];
    const to = {
      ArrowLeft: [y, x - 1],
      ArrowRight: [y, x + 1],
      ArrowUp: [y - 1, x],
      ArrowDown: [y + 1, x],
      PageUp: [Math.max(y - 10, 0), x],
      PageDown: [Math.min(y + 10, rows.length - 1), x],
      Home: [y, 0],
      End: [y, row.cells.length - 1],
    }[event.key];
    const next = to && rows[to[0]]?.cells[to[1]]?.querySelector(CELLS);
    if (!next) return;
    event.preventDefault();
    grid.querySelector('td > [tabindex="0"]').tabIndex = -1;
    next.tabIndex = 0;
    next.focus();
  });

  async function trace(url, body) {
    const request = new AbortController();
    const close = element("button", { className: "small", autofocus: true }, "Close");
    const bar = element("header", {}, element("strong", {}, "Trace"), close);
    if (!body) close.before(element("a", { className: "button small quiet", href: url }, "Open as page"));
    const pending = element("p", { className: "no-rows", role: "status" }, "Tracing…");
    const panel = element("dialog", { className: "panel", ariaLabel: "Trace" }, element("div", {}, bar, pending));
    panel.addEventListener("click", (event) => {
      if (event.target === panel || event.target === close) panel.close();
    });
    panel.addEventListener("close", () => {
      request.abort();
      panel.remove();
    });
    document.querySelector("dialog.panel[open]")?.close();
    document.body.append(panel);
    panel.showModal();
    pending.replaceWith(await load(url, "#trace", { body, signal: request.signal }).catch((e) => failure(e.message)));
    prepare(panel);
  }

  document.addEventListener("click", (event) => {
    const target = event.target.closest('a[href^="/explain?"], .cells button');
    const isModified = event.ctrlKey || event.metaKey || event.shiftKey || event.altKey;
    if (!target || isModified || target.closest("main #trace, .panel > div > header")) return;
    event.preventDefault();
    if (target.form) trace("/explain", new URLSearchParams({ q: target.form.elements.q.value, cell: target.value }));
    else trace(target.getAttribute("href"));
  });

  // In the explorer, a named range and explicit dates exclude each other.
  document.querySelector("form.explore")?.addEventListener("change", ({ target }) => {
    const { range, from, to, find } = target.form.elements;
    if (target === range) from.value = to.value = "";
    if (target === from || target === to) range.value = "";
    if (target.name !== "pick") return;
    if (find) find.value = "";
    target.form.requestSubmit();
  });

  // These lists load another page when they change. Some browsers change a closed list at each key,
  // so a key opens it instead, and the next page gives it the focus again.
  const INSTANT_LISTS = '.report-controls select, form.explore [name="pick"]';
  const CHOOSING_KEY = /^(\S|Arrow\w+|Home|End|PageUp|PageDown)$/;
  const FOCUSED_LIST = `focused list ${location.pathname}`;
  const lists = [...document.querySelectorAll(INSTANT_LISTS)];
  lists[sessionStorage.getItem(FOCUSED_LIST)]?.focus();
  sessionStorage.removeItem(FOCUSED_LIST);
  for (const [at, list] of lists.entries()) {
    list.addEventListener("keydown", (event) => {
      const hasModifier = event.altKey || event.ctrlKey || event.metaKey;
      if (hasModifier || !CHOOSING_KEY.test(event.key) || !list.showPicker) return;
      event.preventDefault();
      list.showPicker();
    });
    list.addEventListener("change", () => sessionStorage.setItem(FOCUSED_LIST, at));
  }

  // On a narrow screen, the explorer shows its controls on request, or while a filter is being chosen.
  const options = document.querySelector(".explorer > .options");
  if (options) {
    options.ariaExpanded = Boolean(document.querySelector('form.explore [name="find"], #answer > .failure'));
    options.onclick = () => (options.ariaExpanded = options.ariaExpanded !== "true");
  }

  for (const input of document.querySelectorAll("[data-absolute]")) input.value = new URL(input.value, location.href);

  document.addEventListener("toggle", (event) => prepare(event.target), true);
  prepare(document);
  return { element, failure, load, prepare };
})();

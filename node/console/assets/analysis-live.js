// Shows embedded results, and updates the figures of a page when the tables behind them change.
(() => {
  "use strict";

  const { element, failure, load, prepare } = window.analysis;
  const POLL_MS = 2000;
  const RETRY_MS = 10000;
  const RELATIVE_MS = 120000;
  // The pause after an update, as a multiple of its duration.
  const PAUSE_FACTOR = 4;
  const EMBEDDED = "#values, #comparison, #result, #sources, main .failure";
  const status = document.getElementById("currency");
  const clock = () => new Date().toLocaleTimeString();
  // The parts of the page that are fetched separately. Each has `tables`, `since` and `update`.
  const parts = [];
  let updatedAt = clock();

  const kind = (node) => [node.nodeName, node.id, node.classList?.[0], node.ariaLabel].join();

  // Changes `old` in place, so that focus, scroll positions, input and open details remain.
  function patch(old, fresh) {
    if (old.nodeType !== Node.ELEMENT_NODE) {
      if (old.data !== fresh.data) old.data = fresh.data;
      return;
    }
    const rows = new CustomEvent("analysis:rows", { detail: fresh, cancelable: true });
    if (old.matches(".cells") && !old.dispatchEvent(rows)) return;
    for (const name of new Set([...old.getAttributeNames(), ...fresh.getAttributeNames()])) {
      const value = fresh.getAttribute(name);
      if (name === "open" || name === "tabindex" || value === old.getAttribute(name)) continue;
      if (value === null) old.removeAttribute(name);
      else old.setAttribute(name, value);
    }
    patchChildren(old, fresh);
  }

  function patchChildren(old, fresh) {
    const rest = [...old.childNodes].filter((node) => !node.matches?.(".grid-tools"));
    const nodes = [...fresh.childNodes];
    const lastOfKind = new Map(nodes.map((node, position) => [kind(node), position]));
    for (const [position, node] of nodes.entries()) {
      // The search stops at an element that a later node can use.
      const isWanted = (other) => other.nodeType === Node.ELEMENT_NODE && lastOfKind.get(kind(other)) > position;
      const at = rest.findIndex((other) => kind(other) === kind(node) || isWanted(other));
      if (at < 0 || kind(rest[at]) !== kind(node)) {
        const tools = rest[0]?.previousSibling;
        old.insertBefore(node, tools?.matches?.(".grid-tools") ? tools : (rest[0] ?? null));
        continue;
      }
      rest.splice(0, at).forEach(remove);
      patch(rest.shift(), node);
    }
    rest.forEach(remove);
  }

  function remove(node) {
    if (node.previousSibling?.matches?.(".grid-tools")) node.previousSibling.remove();
    node.remove();
  }

  const readsOf = (page) => JSON.parse(page.getElementById("currency")?.dataset.reads ?? "null");

  // Watches the tables of a page. `show` gets the element that `selector` finds in its next version.
  function follow(page, url, selector, show) {
    const part = readsOf(page);
    if (!part) return;
    part.update = async () => {
      const loaded = await load(url(), selector, { headers: { "x-console-figures": "1" } });
      const problem = loaded.ownerDocument.querySelector("main .failure");
      if (problem) throw new Error(problem.textContent);
      part.tables = [...new Set([...part.tables, ...(readsOf(loaded.ownerDocument)?.tables ?? [])])];
      show(loaded);
    };
    parts.push(part);
  }

  async function changes() {
    const query = new URLSearchParams({ since: Math.min(...parts.map((part) => part.since)) });
    for (const table of new Set(parts.flatMap((part) => part.tables))) query.append("table", table);
    const response = await fetch(`/changes?${query}`, { headers: { "x-console": "text" } });
    if (!response.ok) throw Object.assign(new Error(await response.text()), { isFinal: response.status === 401 });
    return response.json();
  }

  async function poll() {
    if (document.hidden) return setTimeout(poll, POLL_MS);
    const [begun, checkedAt] = [performance.now(), clock()];
    let problem;
    try {
      const { latest, versions } = await changes();
      for (const part of parts) {
        try {
          if (part.tables.some((table) => versions[table] > part.since)) {
            await part.update();
            updatedAt = clock();
          }
          part.since = Math.max(part.since, latest);
        } catch (error) {
          problem = error;
        }
      }
    } catch (error) {
      problem = error;
    }
    // A time such as "just now" does not stay true on an open page.
    for (const time of performance.now() > RELATIVE_MS ? document.querySelectorAll(":is(.passport, .report-foot) time") : []) {
      const text = new Date(time.dateTime).toLocaleString();
      if (time.textContent !== text) time.textContent = text;
    }
    document.getElementById("outdated")?.remove();
    if (problem) {
      const reason = problem instanceof TypeError ? "The node cannot be reached." : problem.message;
      const notice = element("p", { id: "outdated", className: "notice warn", role: "status" }, `These figures may be out of date. ${reason}`);
      document.getElementById("main").prepend(notice);
    } else {
      status.textContent = `Updated ${updatedAt}, checked ${checkedAt}`;
    }
    if (!problem?.isFinal) setTimeout(poll, Math.max(problem ? RETRY_MS : POLL_MS, (performance.now() - begun) * PAUSE_FACTOR));
  }

  // Results load one at a time, so that a page uses one of the tenant's query slots.
  document.addEventListener("DOMContentLoaded", async () => {
    const regions = document.querySelectorAll("[data-live]");
    if (regions.length) {
      follow(document, () => location.href, "main", (main) => {
        for (const region of regions) {
          const fresh = main.querySelector(`#${region.id}`);
          if (!fresh) throw new Error("The page has changed. Reload it.");
          patchChildren(region, fresh);
          prepare(region);
        }
      });
    }
    const boxes = document.querySelectorAll("[data-embed]");
    for (const box of boxes) box.replaceChildren(element("p", { className: "no-rows", role: "status" }, "Loading…"));
    for (const box of boxes) {
      const loaded = await load(box.dataset.embed, EMBEDDED, {}).catch((e) => failure(e.message));
      if ("follow" in box.dataset && !loaded.matches(".failure")) {
        follow(loaded.ownerDocument, () => box.dataset.embed, EMBEDDED, (fresh) => {
          patchChildren(box, fresh);
          prepare(box);
        });
      }
      box.replaceChildren(...(loaded.matches(".failure") ? [loaded] : loaded.childNodes));
      prepare(box);
    }
    if (!parts.length) return;
    Object.assign(status, { hidden: false, textContent: `Updated ${updatedAt}` });
    setTimeout(poll, POLL_MS);
  });
})();

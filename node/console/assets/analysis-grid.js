// Sorts, filters and profiles result grids. If the page has only a part of the result, the server does it.
(() => {
  "use strict";

  const { element, load, prepare } = window.analysis;
  const TYPING_PAUSE_MS = 300;
  const MAX_PROFILED = 20;
  const COMPARISON = /^(<=|>=|<|>|=)\s*(-?\d+(?:\.\d+)?)$/;
  const FORMATTED = /^(<=|>=|<|>|=)\s*(-?)\p{Sc}?((?:\d{1,3}(?:,\d{3})+|\d+)(?:\.\d+)?)\s*(%?)$/u;
  const DOWNLOAD = 'form[action="/sql/csv"]';
  const enhanced = new WeakSet();

  const quote = (text, mark) => mark + text.replaceAll(mark, mark + mark) + mark;
  const valueOf = (cell) => (cell.matches(".null") ? null : cell.title || cell.textContent);

  // Comparisons use unformatted values, so "> $1,000" and "> 50%" become "> 1000" and "> 0.5".
  function unformatted(text) {
    const [, operator, sign, digits, percent] = text.match(FORMATTED) ?? [];
    if (!operator) return text;
    const number = digits.replaceAll(",", "");
    return `${operator} ${sign}${percent ? Number(`${number}e-2`).toFixed(Math.min(number.length + 2, 20)) : number}`;
  }

  function compare(column, a, b) {
    if (!column.isNumber) return a.localeCompare(b);
    // Long integers can be equal as floats.
    return a - b || (Math.abs(a) > Number.MAX_SAFE_INTEGER ? Math.sign(a) * a.localeCompare(b) : 0);
  }

  function inPage(original) {
    function matches(row, column, text) {
      const [cell, comparison] = [row.cells[column.at], text.match(COMPARISON)];
      const value = valueOf(cell);
      if (!comparison) return `${cell.textContent}\n${cell.title}`.toLowerCase().includes(text);
      if (!column.isNumber || value === null) return false;
      return comparison[1].includes("<=>"[Math.sign(compare(column, value, comparison[2])) + 1]);
    }
    const filter = ({ text, searched }) => original.rows.filter((row) => searched.some((c) => matches(row, c, text)));
    return {
      download(view) {
        const [rows, values] = [filter(view), Object.create(null)];
        for (const row of rows) {
          const column = view.searched.find((c) => matches(row, c, view.text));
          (values[column.name] ??= []).push(valueOf(row.cells[column.at]));
        }
        return { remaining: JSON.stringify({ count: rows.length, values }) };
      },
      rows(view) {
        const rows = filter(view);
        if (!view.sorted) return { rows };
        rows.sort((...pair) => {
          const [a, b] = pair.map((row) => valueOf(row.cells[view.sorted.at]));
          return a === null || b === null ? (a === null) - (b === null) : view.sign * compare(view.sorted, a, b);
        });
        return { rows };
      },
      profile(view) {
        const rows = filter(view);
        return view.profiled.map((column) => {
          const cells = rows.map((row) => row.cells[column.at]).filter((cell) => valueOf(cell) !== null);
          cells.sort((a, b) => compare(column, valueOf(a), valueOf(b)));
          const counts = [cells.length, rows.length - cells.length, new Set(cells.map(valueOf)).size];
          return [...counts, cells[0]?.textContent, cells.at(-1)?.textContent];
        });
      },
    };
  }

  function onServer(table, columns) {
    const run = (q, signal) =>
      load("/sql", "#result", { body: new URLSearchParams({ q, chart: "none" }), signal }).then((result) => {
        if (!result.querySelector(".cells")) throw new Error(result.querySelector(".failure").textContent);
        return result.querySelector(".cells");
      });
    function source({ text, searched }) {
      const condition = ({ sql, isNumber }) => {
        if (COMPARISON.test(text)) return isNumber ? `${sql} ${text}` : "false";
        return `strpos(lower(coalesce(CAST(${sql} AS TEXT), 'null')), ${quote(text, "'")}) > 0`;
      };
      return `FROM (${table.dataset.whole}\n) AS t ${text && `WHERE ${searched.map(condition).join(" OR ")}`}`;
    }
    const list = columns.map((column) => column.sql).join(", ");
    return {
      download: (view) => ({ q: `SELECT ${list} ${source(view)}` }),
      async rows(view, signal) {
        const order = view.sorted ? `ORDER BY ${view.sorted.sql} ${view.sign > 0 ? "ASC" : "DESC"} NULLS LAST` : "";
        const limit = Math.max(10, Math.min(500, Math.floor(2000 / columns.length)));
        const grid = await run(`SELECT ${list} ${source(view)} ${order} LIMIT ${limit + 1}`, signal);
        const rows = [...grid.querySelectorAll("tbody tr")];
        return { rows: rows.slice(0, limit), sql: grid.elements.q.value, hasMore: rows.length > limit };
      },
      async profile(view, signal) {
        const calls = view.profiled.flatMap(({ sql, isNumber }) => {
          const value = isNumber ? sql : `CAST(${sql} AS TEXT)`;
          return [`count(${sql})`, `count(*) - count(${sql})`, `count(DISTINCT ${value})`, `min(${value})`, `max(${value})`];
        });
        const grid = await run(`SELECT ${calls.map((call, at) => `${call} AS c${at}`)} ${source(view)}`, signal);
        const values = [...grid.querySelectorAll("td")].map(valueOf);
        return view.profiled.map(() => values.splice(0, 5));
      },
    };
  }

  function profileTable(columns, profiles) {
    const row = (tag, cells) => element("tr", {}, ...cells.map((text) => element(tag, {}, text ?? "")));
    const head = element("thead", {}, row("th", ["Column", "Values", "Nulls", "Distinct", "Minimum", "Maximum"]));
    const body = element("tbody", {}, ...columns.map(({ label }, at) => row("td", [label, ...profiles[at]])));
    return element("table", { className: "data", ariaLabel: "Column profiles" }, head, body);
  }

  function enhance(grid) {
    const table = grid.querySelector("table");
    if (enhanced.has(grid) || !table?.tHead || table.dataset.whole === "" || table.tBodies[0].rows.length < 2) return;
    enhanced.add(grid);
    const columns = [...table.tHead.rows[0].cells].map((head, at) => {
      const name = valueOf(head);
      return { head, at, name, label: head.textContent, sql: quote(name, '"'), isNumber: head.matches(".num") };
    });
    const original = { rows: [...table.tBodies[0].rows], sql: grid.elements?.q.value };
    const backend = table.dataset.whole ? onServer(table, columns) : inPage(original);
    const options = columns.map(({ label }) => new Option(label));
    const scope = element("select", { ariaLabel: "Column" }, new Option("All columns"), ...options);
    const search = element("input", { type: "search", ariaLabel: "Filter rows", placeholder: "Text or > 100" });
    const toggle = element("button", { type: "button", ariaExpanded: false }, "Profile");
    const status = element("span", { className: "muted small", ariaLive: "polite" });
    const profiles = element("div", { className: "scroll", tabIndex: 0, hidden: true });
    const tools = element("div", { className: "grid-tools" }, scope, search, toggle, status, profiles);
    grid.before(tools);
    let sorted, sign, request, typing;

    function currentView() {
      const searched = scope.selectedIndex ? [columns[scope.selectedIndex - 1]] : columns;
      const profiled = searched.slice(0, MAX_PROFILED);
      return { sorted, sign, searched, profiled, text: unformatted(search.value.trim().toLowerCase()) };
    }

    // A download has the rows that the filter leaves. Save shares its form, and keeps the query.
    const download = (grid.closest("#values") ? document : grid.closest(".card, #result"))?.querySelector(DOWNLOAD);
    let isSaving;
    download?.addEventListener("submit", ({ submitter }) => (isSaving = submitter?.hasAttribute("formaction")));
    download?.addEventListener("formdata", ({ formData }) => {
      const view = currentView();
      if (isSaving || !view.text) return;
      const filter = `Only rows that match "${search.value.trim()}" in ${scope.selectedIndex ? scope.value : "any column"}`;
      for (const [name, value] of Object.entries({ filter, ...backend.download(view) })) formData.set(name, value);
    });

    async function update() {
      request?.abort();
      const { signal } = (request = new AbortController());
      const view = currentView();
      const { searched, profiled } = view;
      status.textContent = "Loading…";
      profiles.replaceChildren();
      try {
        const listing = sorted || view.text ? await backend.rows(view, signal) : original;
        const focused = table.tBodies[0].querySelector("td:focus-within");
        const [y, x] = [focused?.parentElement.sectionRowIndex, focused?.cellIndex];
        table.tBodies[0].replaceChildren(...listing.rows);
        listing.rows[y]?.cells[x].firstElementChild.focus({ preventScroll: true });
        if (listing.sql) grid.elements.q.value = listing.sql;
        for (const column of columns) column.head.ariaSort = null;
        if (sorted) sorted.head.ariaSort = sign > 0 ? "ascending" : "descending";
        prepare(grid.parentElement);
        if (!profiles.hidden) profiles.replaceChildren(profileTable(profiled, await backend.profile(view, signal)));
        const count = `${listing.rows.length} ${listing.rows.length === 1 ? "row" : "rows"}`;
        status.textContent = listing === original ? "" : listing.hasMore ? `First ${count}` : count;
        if (!profiles.hidden && searched.length > MAX_PROFILED) status.append(" (choose a column for further profiles)");
      } catch (error) {
        if (!signal.aborted) status.textContent = error.message;
      }
    }

    for (const column of columns) {
      const onclick = () => {
        [sorted, sign] = sorted !== column ? [column, 1] : sign > 0 ? [column, -1] : [];
        update();
      };
      const onkeydown = (event) => {
        if (event.key !== "Enter" && event.key !== " ") return;
        event.preventDefault();
        onclick();
      };
      // In a grid, a button element traces its cell.
      column.head.replaceChildren(element("span", { role: "button", tabIndex: 0, onclick, onkeydown }, column.label));
    }
    // New figures keep the order and the filter, unless the columns have changed.
    grid.addEventListener("analysis:rows", (event) => {
      event.preventDefault();
      const fresh = event.detail.querySelector("table");
      const names = [...fresh.tHead.rows[0].cells].map(valueOf);
      if (fresh.dataset.whole !== table.dataset.whole || `${names}` !== `${columns.map(({ name }) => name)}`) {
        tools.remove();
        return grid.replaceWith(event.detail);
      }
      original.rows = [...fresh.tBodies[0].rows];
      update();
    });
    scope.onchange = update;
    search.oninput = () => {
      clearTimeout(typing);
      typing = setTimeout(update, TYPING_PAUSE_MS);
    };
    toggle.onclick = () => {
      toggle.ariaExpanded = profiles.hidden;
      profiles.hidden = !profiles.hidden;
      update();
    };
  }

  document.addEventListener("analysis:grid", (event) => enhance(event.target));
  document.querySelectorAll(".cells").forEach(enhance);
})();

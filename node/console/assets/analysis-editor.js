// Highlighting, completion and drafts for the SQL textarea. Its text is transparent, and a
// highlighted copy lies behind it.
"use strict";

(() => {
  const { element, failure, load, prepare } = window.analysis;
  const KEYWORDS = new Set(
    `select from where group by order having limit offset as on using join left right full inner outer
    cross lateral union intersect except all distinct with recursive case when then else end and or not
    in is null true false like ilike between exists over partition window filter asc desc nulls first
    last cast interval values rollup cube qualify explain analyze set reset show create replace drop
    materialized view`.split(/\s+/),
  );
  const FUNCTIONS = `count sum avg min max measure search similar coalesce nullif round date_trunc extract
    to_char lower upper length string_agg array_agg row_number rank lag lead unnest generate_series`.split(/\s+/);
  // Column names that SQL reads as something else unless they are quoted.
  const RESERVED = /^(table|user|to|for|top|into|array|column|default|fetch|current_\w+|localtime\w*)$/;
  const TOKEN =
    /(?<comment>--.*|\/\*[^]*?(?:\*\/|$))|(?<string>[eE]'(?:[^'\\]|\\[^]|'')*'?|'(?:[^']|'')*'?|\$\$[^]*?(?:\$\$|$))|(?<quoted>"(?:[^"]|"")*"?)|(?<number>\d+\.?\d*(?:[eE][+-]?\d+)?)|(?<word>[\p{L}_][\p{L}\d_]*)|(?<space>\s+)|(?<symbol>[^])/gu;
  // Longer text is neither highlighted nor completed, so that typing stays fast.
  const MAX_CHARS = 50000;
  const MAX_OPTIONS = 8;

  const form = document.getElementById("query");
  const input = form.elements.q;
  const cancel = document.getElementById("cancel");
  const runAll = document.getElementById("run-all");
  const progress = document.getElementById("progress");
  const mirror = element("pre", { ariaHidden: "true" });
  const menu = element("ul", { id: "completions", role: "listbox", ariaLabel: "Completions", hidden: true });
  let tables = [];
  let offer = null;
  let running = null;

  function tokens(sql) {
    if (sql.length > MAX_CHARS) return [{ kind: "space", text: sql, start: 0, end: sql.length }];
    return Array.from(sql.matchAll(TOKEN), ({ 0: text, index: start, groups }) => {
      let kind = Object.keys(groups).find((group) => groups[group]);
      const name = { word: text.toLowerCase(), quoted: text.replace(/^"|"$/g, "").replaceAll('""', '"') }[kind];
      const end = start + text.length;
      if (kind === "word" && KEYWORDS.has(name) && sql[start - 1] !== ".") kind = "keyword";
      else if (kind === "word" && sql[end] === "(") kind = "function";
      return { kind, text, name, start, end };
    });
  }

  function highlight(target, sql) {
    target.replaceChildren();
    for (const { kind, text } of tokens(sql)) target.append(element("span", { className: `sql-${kind}` }, text));
  }

  function quote(name) {
    const isPlain = /^[a-z_][a-z\d_]*$/.test(name) && !KEYWORDS.has(name) && !RESERVED.test(name);
    return isPlain ? name : `"${name.replaceAll('"', '""')}"`;
  }

  // Returns the tables that a statement names, with their aliases.
  function tablesIn(words) {
    return words.flatMap((word, at) => {
      const schema = words[at - 1]?.text === "." ? words[at - 2]?.name : undefined;
      const table = tables.find((t) => t.name === word.name && (!schema || t.schema === schema));
      const isRead = /^(from|join|,)$/i.test(words[at - (schema ? 3 : 1)]?.text);
      const alias = words[at + (words[at + 1]?.name === "as" ? 2 : 1)]?.name;
      return table && isRead ? [{ ...table, alias }] : [];
    });
  }

  function candidates(all, start) {
    const words = all.filter((t) => t.kind !== "space" && t.kind !== "comment");
    const first = words.findLastIndex((t) => t.text === ";" && t.start < start) + 1;
    const last = words.findIndex((t) => t.text === ";" && t.start >= start);
    const read = tablesIn(words.slice(first, last < 0 ? undefined : last));
    const [previous, qualifier] = words.filter((t) => t.end <= start).reverse();
    const option = (name, hint, text = quote(name)) => ({ name, hint, text });
    const columns = (from) => from.flatMap((t) => t.columns.map(([name, type]) => option(name, type)));
    if (previous?.text === ".") {
      const name = qualifier?.name ?? "";
      return [
        ...columns(read.filter((t) => t.alias === name || t.name === name)),
        ...tables.filter((t) => t.schema === name).map((t) => option(t.name, "table")),
      ];
    }
    if (/^(from|join)$/i.test(previous?.text)) return tables.map((t) => option(t.name, "table", t.sql));
    return [
      ...columns(read),
      ...Array.from(KEYWORDS, (name) => option(name, "keyword", name.toUpperCase())),
      ...FUNCTIONS.map((name) => option(name, "function", `${name}(`)),
    ];
  }

  function suggest(isRequested) {
    hide();
    const [all, caret] = [tokens(input.value), input.selectionEnd];
    const at = all.findIndex((t) => t.start < caret && caret <= t.end);
    const token = all[at] ?? {};
    const isName = token.name !== undefined;
    if (["comment", "string", "number"].includes(token.kind)) return;
    if (!isRequested && !(isName && token.end === caret) && token.text !== ".") return;
    const [start, end, prefix] = isName ? [token.start, token.end, token.name.toLowerCase()] : [caret, caret, ""];
    const names = (option) => [option.name.toLowerCase(), option.text.toLowerCase()];
    const matching = candidates(all, start).filter((o) => names(o).some((name) => name.startsWith(prefix)));
    if (!matching.length || (!isRequested && matching.some((o) => names(o).includes(token.text.toLowerCase())))) return;
    const options = [...new Map(matching.map((o) => [o.text, o])).values()].slice(0, MAX_OPTIONS);
    offer = { start, end, options, active: 0, isChosen: isRequested };
    menu.replaceChildren(
      ...options.map((o, n) => element("li", { id: `completion-${n}`, role: "option" }, o.text, element("small", {}, o.hint))),
    );
    menu.hidden = false;
    const box = input.getBoundingClientRect();
    const word = [...mirror.children[Math.max(at, 0)].getClientRects()].at(-1) ?? box;
    menu.style.left = `${Math.max(0, Math.min(word.left - box.left, box.width - menu.offsetWidth))}px`;
    menu.style.top = `${word.bottom - box.top + 4}px`;
    move(0);
  }

  function move(step) {
    offer.active = (offer.active + step + offer.options.length) % offer.options.length;
    offer.isChosen ||= step !== 0;
    [...menu.children].forEach((item, n) => (item.ariaSelected = n === offer.active));
    input.setAttribute("aria-activedescendant", `completion-${offer.active}`);
  }

  function hide() {
    offer = null;
    menu.hidden = true;
    input.removeAttribute("aria-activedescendant");
  }

  function insert(text) {
    input.focus();
    // Unlike setRangeText, this keeps the undo history.
    document.execCommand("insertText", false, text);
    hide();
  }

  function accept(at) {
    input.setSelectionRange(offer.start, offer.end);
    insert(offer.options[at].text);
  }

  // Saves or returns the tab's draft. Storage can be disabled or full.
  function draft(text) {
    const key = `sql:${form.dataset.owner}`;
    try {
      return text === undefined ? sessionStorage.getItem(key) : sessionStorage.setItem(key, text);
    } catch {
      return null;
    }
  }

  function paint() {
    // A final line break needs a character after it to take up a line.
    highlight(mirror, `${input.value} `);
    mirror.scrollTop = input.scrollTop;
    runAll.hidden = !/;\s*\S/.test(input.value);
  }

  // Returns the selection, or else the cursor, at which the node finds the statement.
  function chosen() {
    const { value, selectionStart: start, selectionEnd: end } = input;
    if (start < end) return { q: value.slice(start, end) };
    const lines = value.slice(0, start).split("\n");
    return { q: value, line: lines.length, column: [...lines.at(-1)].length + 1 };
  }

  async function run(fields) {
    running?.abort();
    const request = (running = new AbortController());
    const result = document.getElementById("result");
    draft(input.value);
    hide();
    result.ariaBusy = "true";
    cancel.hidden = false;
    progress.textContent = "Running";
    const body = new URLSearchParams({ ...fields, chart: form.elements.chart.value });
    const content = await load("/sql", "#result", { body, signal: request.signal }).then(
      (fresh) => [...fresh.children],
      (error) => [failure(request.signal.aborted ? "The query was cancelled." : error.message)],
    );
    if (request !== running) return;
    if (document.activeElement === cancel) input.focus();
    result.replaceChildren(...content);
    result.ariaBusy = null;
    cancel.hidden = true;
    progress.textContent = result.querySelector("h2")?.textContent ?? "";
    result.querySelectorAll(".statement").forEach((shown) => highlight(shown, shown.textContent));
    prepare(result);
    if (/\b(create|drop|alter)\b/i.test(body.get("q"))) loadSchema();
  }

  function schemaGroup(schema, at) {
    const buttons = tables.filter((t) => t.schema === schema && !t.name.includes("__")).map((table) => {
      const onclick = () => insert(input.value.trim() ? table.sql : `SELECT *\nFROM ${table.sql}\nLIMIT 100`);
      const title = table.columns.map(([name]) => name).join(", ");
      return element("button", { type: "button", title, onclick }, table.name);
    });
    return element("details", { open: at === 0 }, element("summary", {}, schema), ...buttons);
  }

  async function loadSchema() {
    const browser = document.getElementById("schema");
    const order = (table) => ["platinum", "metrics", "silver", "gold"].indexOf(table.schema);
    try {
      tables = Object.entries(await (await fetch("/sql/schema")).json()).map(([qualified, columns]) => {
        const [, schema, name] = qualified.match(/^(.*?)\.(.*)$/s);
        return { schema, name, columns, sql: `${schema}.${quote(name)}` };
      });
      tables.sort((a, b) => a.name.includes("__") - b.name.includes("__") || order(b) - order(a));
      browser.replaceChildren(...[...new Set(tables.map((t) => t.schema))].map(schemaGroup));
    } catch {
      browser.replaceChildren(element("p", { className: "no-rows" }, "The schema could not be loaded."));
    }
  }

  input.addEventListener("keydown", (event) => {
    const { key } = event;
    if (event.isComposing) return;
    if (key === "Enter" && (event.ctrlKey || event.metaKey)) form.requestSubmit();
    else if (key === " " && event.ctrlKey) suggest(true);
    else if (!offer) return;
    else if (key === "ArrowDown" || key === "ArrowUp") move(key === "ArrowDown" ? 1 : -1);
    // Enter after an alias must start a line rather than replace the alias.
    else if ((key === "Tab" && !event.shiftKey) || (key === "Enter" && offer.isChosen)) accept(offer.active);
    else return hide();
    event.preventDefault();
  });
  input.addEventListener("input", (event) => {
    paint();
    draft(input.value);
    if (event.data?.length === 1) suggest(false);
    else hide();
  });
  input.addEventListener("scroll", () => (mirror.scrollTop = input.scrollTop));
  input.addEventListener("blur", hide);
  input.addEventListener("click", hide);
  menu.addEventListener("mousedown", (event) => {
    event.preventDefault();
    const at = [...menu.children].indexOf(event.target.closest("li"));
    if (at >= 0) accept(at);
  });
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    event.stopPropagation();
    run(event.submitter === runAll ? { q: input.value } : chosen());
  });
  form.elements.chart.addEventListener("change", () => {
    // Only a query that has already run is repeated without a request to run it.
    const shown = document.querySelector("#result .actions [name=q]")?.value;
    if (shown) run({ q: shown });
  });
  cancel.addEventListener("click", () => running.abort());

  // A link's text becomes the draft, so that reloading the page keeps later edits.
  if (input.value) draft(input.value);
  else input.value = draft() ?? "";
  history.replaceState(null, "", "/sql");
  input.before(mirror);
  input.after(menu);
  input.ariaAutoComplete = "list";
  input.setAttribute("aria-controls", menu.id);
  paint();
  loadSchema();
})();

// Enhances links and forms that also work without JavaScript.
(() => {
  "use strict";

  const TYPING_PAUSE_MS = 120;
  // The request in progress for each selector. A newer one cancels it.
  const requests = new Map();

  // Fetches a page and returns its element that matches `selector`, or null if superseded.
  async function load(selector, url, options = {}) {
    requests.get(selector)?.abort();
    const request = new AbortController();
    requests.set(selector, request);
    try {
      const headers = { "x-console": "text" };
      const response = await fetch(url, { ...options, headers, signal: request.signal });
      const text = await response.text();
      if (!response.headers.get("content-type")?.startsWith("text/html")) {
        throw new Error(text || response.statusText);
      }
      const part = new DOMParser().parseFromString(text, "text/html").querySelector(selector);
      if (!part) location.assign(response.url);
      return part;
    } catch (error) {
      if (request.signal.aborted) return null;
      throw error instanceof TypeError ? new Error("The node cannot be reached.") : error;
    } finally {
      if (requests.get(selector) === request) requests.delete(selector);
    }
  }

  function failure(message) {
    const notice = document.createElement("div");
    return Object.assign(notice, { className: "notice bad", role: "alert", textContent: message });
  }

  function swap(old, fresh) {
    const hadFocus = old.contains(document.activeElement);
    old.replaceWith(fresh);
    if (hadFocus) {
      fresh.tabIndex = -1;
      fresh.focus({ preventScroll: true });
    }
    fresh.dispatchEvent(new CustomEvent("console:swap", { bubbles: true }));
  }

  // Regions with `data-refresh` reload while the tab is visible and the user is not working in them.
  function refreshLater(region, warning) {
    const isInUse = () =>
      region.querySelector(":focus-visible") ||
      (!getSelection().isCollapsed && region.contains(getSelection().anchorNode));
    setTimeout(async () => {
      if (!region.isConnected) return;
      if (document.hidden || isInUse()) return refreshLater(region, warning);
      try {
        const fresh = await load(`#${region.id}`, location.href);
        warning?.remove();
        if (fresh && !isInUse() && !fresh.isEqualNode(region)) return swap(region, fresh);
      } catch (error) {
        warning ??= failure("");
        warning.textContent = `This view is out of date. ${error.message}`;
        region.before(warning);
      }
      refreshLater(region, warning);
    }, region.dataset.refresh * 1000);
  }

  function watch(root) {
    for (const region of document.querySelectorAll("[data-refresh]")) {
      if (root.contains(region)) refreshLater(region);
    }
  }
  watch(document);
  document.addEventListener("console:swap", (event) => watch(event.target));

  async function submitInPlace(form, button) {
    const selector = form.dataset.target;
    const attribute = (name) => button?.getAttribute(`form${name}`) ?? form.getAttribute(name);
    const body = new URLSearchParams(new FormData(form, button));
    const url = new URL(attribute("action") ?? "", location.href);
    const isPost = attribute("method") === "post";
    if (!isPost) url.search = body;
    const target = () => document.querySelector(selector);
    target().ariaBusy = "true";
    try {
      const fresh = await load(selector, url, isPost ? { method: "POST", body } : {});
      if (!fresh) return;
      if (!isPost && url.pathname === location.pathname) history.replaceState(null, "", url);
      swap(target(), fresh);
    } catch (error) {
      target().ariaBusy = null;
      target().replaceChildren(failure(error.message));
    }
  }

  function setTheme(form, chosen) {
    document.documentElement.dataset.theme = chosen.value;
    for (const button of form.querySelectorAll("button")) button.ariaPressed = button === chosen;
    const body = new URLSearchParams({ theme: chosen.value });
    fetch(form.action, { method: "POST", body, redirect: "manual", keepalive: true });
  }

  document.addEventListener("submit", (event) => {
    const form = event.target;
    if (event.defaultPrevented) return;
    if (form.dataset.confirm && !confirm(form.dataset.confirm)) return event.preventDefault();
    const handle = form.matches(".themes") ? setTheme : form.dataset.target && submitInPlace;
    if (!handle) return;
    event.preventDefault();
    handle(form, event.submitter);
  });

  // A form that selects what a page shows must agree with it, so Back must not restore later choices.
  const selections = [...document.querySelectorAll('main form:not([method="post"])')];
  for (const form of selections) form.autocomplete = "off";
  addEventListener("pageshow", (event) => {
    if (event.persisted) for (const form of selections) form.reset();
  });

  async function copy(button) {
    const source = document.querySelector(button.dataset.copy);
    try {
      await navigator.clipboard.writeText(source.value ?? source.textContent);
      button.textContent = "Copied";
    } catch {
      // The clipboard needs a secure context and the user's permission.
      getSelection().selectAllChildren(source);
    }
  }

  // The menu can be longer than the window.
  const current = document.querySelector(".entries [aria-current]");
  const entries = current?.closest(".entries");
  if (entries) entries.scrollTop = current.getBoundingClientRect().bottom + 40 - entries.getBoundingClientRect().bottom;

  // Name search.
  const palette = document.getElementById("palette");
  const input = palette.querySelector("input");
  const results = palette.lastElementChild;
  let typing, shown;

  async function find() {
    clearTimeout(typing);
    const q = input.value;
    try {
      const names = await load("#names", `/find?${new URLSearchParams({ q })}`);
      if (!names) return;
      results.replaceChildren(...names.children);
      shown = q;
    } catch (error) {
      results.replaceChildren(failure(error.message));
    }
  }

  function openPalette(event) {
    event.preventDefault();
    if (!palette.open) palette.showModal();
    input.select();
    find();
  }

  input.addEventListener("input", () => {
    clearTimeout(typing);
    typing = setTimeout(find, TYPING_PAUSE_MS);
  });

  palette.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (shown !== input.value) await find();
    if (shown === input.value) results.querySelector("a")?.click();
  });

  palette.addEventListener("keydown", (event) => {
    const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (step) {
      event.preventDefault();
      const links = [...results.querySelectorAll("a")];
      const current = Math.max(links.indexOf(document.activeElement), 0);
      (links[current + step] ?? input).focus();
    } else if (event.key.length === 1 || event.key === "Backspace") {
      input.focus();
    }
  });

  document.addEventListener("keydown", (event) => {
    const isTyping = event.target.isContentEditable || event.target.matches("input, textarea, select");
    const hasModifier = event.ctrlKey || event.metaKey;
    if (hasModifier ? event.key === "k" : event.key === "/" && !isTyping) openPalette(event);
  });

  document.addEventListener("click", (event) => {
    const within = (selector) => event.target.closest(selector);
    if (event.target === palette) palette.close();
    else if (within(".go-to") && !event.ctrlKey && !event.metaKey) openPalette(event);
    else if (within("[data-back]")) history.back();
    else if (within("[data-copy]")) copy(within("[data-copy]"));
  });
})();

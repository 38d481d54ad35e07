// The browser's part of every form. server/forms.rs describes the whole.
(() => {
  "use strict";

  const main = document.querySelector("main");
  const newId = () => crypto.getRandomValues(new BigUint64Array(2)).join("-");
  // The server's ID is for browsers without scripts. This one also covers forms that arrive later.
  let id = newId();
  for (const field of document.querySelectorAll('[name="form.id"]')) field.remove();
  addEventListener("pageshow", (event) => {
    if (event.persisted) id = newId();
  });

  const fieldsOf = (form) => [...form.elements].filter((field) => field.name);
  const isBox = (field) => field.type === "checkbox" || field.type === "radio";
  // A password never returns from the server.
  const isTyped = (field) =>
    !["hidden", "password", "file", "submit", "button"].includes(field.type) && !("secret" in field.dataset);
  const hiddenOf = (form) =>
    fieldsOf(form).filter((field) => field.type === "hidden").map((field) => `${field.name}=${field.value}`);

  // Returns a form's fields by a key that outlasts a new rendering of the page.
  function keyed(form) {
    const counts = new Map();
    return fieldsOf(form).filter(isTyped).map((field) => {
      counts.set(field.name, (counts.get(field.name) ?? 0) + 1);
      return [`${field.name}=${isBox(field) ? field.value : counts.get(field.name)}`, field];
    });
  }

  const namesOf = (form) => [...new Set(keyed(form).map(([, field]) => field.name))];

  function valueOf(field) {
    if (isBox(field)) return field.checked;
    return field.options ? [...field.selectedOptions].map((option) => option.value) : field.value;
  }

  function defaultOf(field) {
    if (isBox(field)) return field.defaultChecked;
    if (!field.options) return field.defaultValue;
    const marked = [...field.options].filter((option) => option.defaultSelected);
    const chosen = marked.length || field.multiple ? marked : [...field.options].slice(0, 1);
    return chosen.map((option) => option.value);
  }

  function setValue(field, value) {
    if (isBox(field)) field.checked = value;
    else if (field.options) for (const option of field.options) option.selected = value.includes(option.value);
    else field.value = value;
  }

  // Only changes are restored, so that the other fields show what someone else has saved meanwhile.
  function describe(form) {
    const names = namesOf(form).slice(0, 8);
    const changed = keyed(form).filter(([, field]) => String(valueOf(field)) !== String(defaultOf(field)));
    const changes = changed.map(([key, field]) => [key, valueOf(field)]);
    return { action: form.getAttribute("action"), hidden: hiddenOf(form).slice(0, 8), names, changes };
  }

  function restore(notice) {
    const { action, hidden, names = [], changes } = JSON.parse(notice.dataset.typed);
    // Several forms of a page can have one action.
    const likeness = (form) =>
      hiddenOf(form).filter((field) => hidden.includes(field)).length +
      namesOf(form).filter((name) => names.includes(name)).length;
    const [form] = [...main.querySelectorAll('form[method="post"]')]
      .filter((candidate) => candidate.getAttribute("action") === action)
      .sort((a, b) => likeness(b) - likeness(a));
    const fields = new Map(form ? keyed(form) : []);
    for (const [key, value] of changes) if (fields.has(key)) setValue(fields.get(key), value);
    if (fields.size) {
      form.prepend(notice);
      form.closest("details")?.setAttribute("open", "");
      form.closest("[popover]")?.showPopover();
    }
    notice.focus();
  }

  // Back cannot return to the answer to a form, so the form's page takes its place in the history.
  function leave() {
    if (!main.dataset.origin) return;
    for (const form of document.querySelectorAll("form:not([action])")) form.action = location.href;
    history.replaceState(null, "", main.dataset.origin);
  }

  const rejection = document.getElementById("rejection");
  if (rejection) {
    history.replaceState(null, "", main.dataset.origin);
    delete main.dataset.origin;
    if (rejection.dataset.typed) restore(rejection);
  }

  // This covers scripts, the address bar and Back. A reload has already chosen its request.
  if (main.dataset.origin) addEventListener("beforeunload", leave);
  // Safari on iOS does not send that event.
  document.addEventListener("click", (event) => {
    if (!event.defaultPrevented && event.target.closest("a[href]")) leave();
  });

  document.addEventListener("submit", (event) => {
    const form = event.target;
    if (event.defaultPrevented) return;
    const method = event.submitter?.getAttribute("formmethod") ?? form.getAttribute("method");
    const page = main.dataset.origin ?? location.pathname + location.search;
    if (method === "post" && form.hasAttribute("enctype")) {
      // The server reads these before it streams the files.
      const address = new URL(form.getAttribute("action"), location.href);
      address.searchParams.set("form.id", id);
      address.searchParams.set("form.page", page);
      form.setAttribute("action", address.pathname + address.search);
    } else if (method === "post") {
      const typed = JSON.stringify(describe(form));
      const add = ({ formData }) => {
        formData.set("form.id", id);
        formData.set("form.page", page);
        formData.set("form.typed", typed);
      };
      form.addEventListener("formdata", add, { once: true });
    }
    leave();
  });
})();

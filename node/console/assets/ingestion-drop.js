// Submits files that are dropped on any page to the load form.
"use strict";

(() => {
  const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
  const overlay = create("div", { id: "drop-overlay", role: "status" });
  overlay.style.cssText = `position: fixed; inset: 12px; z-index: 100; display: grid;
    place-items: center; padding: 24px; border: 2px dashed var(--accent); border-radius: 16px;
    background: var(--surface); opacity: 0.95; font-size: 22px; font-weight: 600`;
  const show = (text) => {
    overlay.textContent = text;
    if (!overlay.isConnected) document.body.append(overlay);
  };
  const hide = () => overlay.remove();
  const hasFiles = (event) => event.dataTransfer?.types.includes("Files");

  for (const type of ["dragenter", "dragover"]) {
    addEventListener(type, (event) => {
      if (!hasFiles(event)) return;
      event.preventDefault();
      show("Drop to preview and load");
    });
  }
  overlay.addEventListener("dragleave", hide);
  for (const type of ["pageshow", "keydown", "pointerdown"]) addEventListener(type, hide);

  addEventListener("drop", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    const { files, items } = event.dataTransfer;
    if ([...items].some((item) => item.webkitGetAsEntry()?.isDirectory)) {
      show("A folder cannot be uploaded. Drop its files or a ZIP archive.");
      return;
    }
    const enctype = "multipart/form-data";
    // The page's own form may name a file to replace.
    const action = document.querySelector("form.drop-zone")?.getAttribute("action") ?? "/load";
    const form = create("form", { method: "post", action, enctype, hidden: true });
    form.append(create("input", { type: "file", name: "files", multiple: true, files }));
    document.body.append(form);
    show(`Uploading ${files.length === 1 ? files[0].name : `${files.length} files`}…`);
    form.submit();
  });
})();

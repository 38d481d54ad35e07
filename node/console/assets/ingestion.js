// Enhancements of the ingestion screens, all of which also work without scripts.
"use strict";

addEventListener("DOMContentLoaded", () => {
  const test = document.querySelector("[data-submit-on-load]");
  if (!test) return;
  history.replaceState(null, "", location.pathname);
  test.requestSubmit();
});

// The server previews changed options before it loads with them.
addEventListener("input", (event) => {
  const confirm = document.getElementById("confirm");
  if (confirm && event.target.form === confirm.form) {
    confirm.textContent = "Preview the changes";
    confirm.value = "preview";
  }
});

// The settings page suggests time zones, and leaves out the other formats that a model's folder has.
document.getElementById("zones")?.append(...Intl.supportedValuesOf("timeZone").map((zone) => new Option(zone)));
document.getElementById("model-folder")?.form.addEventListener("formdata", ({ formData }) => {
  const files = [...document.getElementById("model-folder").files].filter((file) => /\.(json|safetensors)$/.test(file.name));
  formData.delete("files");
  for (const file of files) formData.append("files", file, file.webkitRelativePath);
});

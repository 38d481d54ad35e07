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

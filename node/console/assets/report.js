// Applies a report's period and filters at once, prints it, and shows the values under the pointer.
(() => {
  "use strict";

  const { element } = window.analysis;

  document.addEventListener("change", ({ target }) => {
    if (!target.matches(".report-controls :is(select, [type=checkbox])")) return;
    const { range, from, to } = target.form.elements;
    if (target === range && range.value) from.value = to.value = "";
    target.form.requestSubmit();
  });

  // In the editor, a block that gets a date column starts to follow the report's period.
  document.addEventListener("change", ({ target }) => {
    if (!target.matches('.block-editor [name^="time."]') || !target.value) return;
    const period = target.form.elements[target.name.replace("time", "period")];
    if (period.value === "none") period.value = "";
  });

  document.addEventListener("click", ({ target }) => {
    if (target.closest("[data-print]")) window.print();
  });

  // A browser shows the titles of shapes only after a delay, and never on a touch screen.
  const tip = element("div", { className: "tip", hidden: true, ariaHidden: "true" });
  document.body.append(tip);

  function titles(target) {
    const shape = target.closest(".block .chart :is(.pile, circle, svg[role=img][y])");
    return [...(shape?.querySelectorAll("title") ?? [])].map((title) => title.textContent);
  }

  function point({ target, clientX, clientY }) {
    const lines = titles(target);
    tip.hidden = !lines.length;
    if (tip.hidden) return;
    tip.replaceChildren(...lines.reverse().map((line) => element("p", {}, line)));
    const room = document.documentElement.clientWidth - tip.offsetWidth - 8;
    tip.style.left = `${Math.max(8, Math.min(clientX - tip.offsetWidth / 2, room))}px`;
    tip.style.top = `${Math.max(8, clientY - tip.offsetHeight - 14)}px`;
  }

  document.addEventListener("pointermove", point);
  document.addEventListener("pointerdown", point);
  document.addEventListener("scroll", () => (tip.hidden = true));
})();

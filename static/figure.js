// Keeps the taps on a figure's poster, and performs them once its player is ready. This is not a
// module, so that it runs before the first poster is shown.
addEventListener("click", ({ target }) => {
  const control = target.closest?.("raft-playground :is([data-command=figure], .server)");
  if (!control || control.hasAttribute("aria-disabled")) return;
  control.setAttribute("aria-disabled", "true");

  const figure = control.closest("raft-playground");
  const server = control.querySelector(".name")?.textContent.replace("S", "");
  const verb = control.matches(".down") ? "restart" : "crash";
  const perform = () => (server ? figure.act(`${verb} ${server}`) : figure.press());
  // An earlier tap may have made this one impossible.
  figure.addEventListener("ready", () => perform().catch(console.warn), { once: true });
});

// The element's script has run by now, unless it did not arrive or the browser could not parse it.
addEventListener("load", () => {
  if (customElements.get("raft-playground")) return;
  for (const status of document.querySelectorAll(".figure-loading")) status.remove();
  for (const caption of document.querySelectorAll("raft-playground .figure-controls > p"))
    caption.textContent =
      "This figure could not start. The connection may be lost, or the browser may be too old.";
});

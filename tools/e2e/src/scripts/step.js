// Returns what the user sees of the current step, once pending changes have been drawn.
const look = () => {
  const one = (selector) => document.querySelector(selector);
  const shown = (selector) =>
    [...document.querySelectorAll(selector)].filter((element) => element.getClientRects().length);
  const box = (element) => element.getBoundingClientRect();
  const bounds = (element) =>
    element &&
    ["left", "top", "width", "height"].map((side) => Math.round(box(element)[side])).join(" ");
  const overlap = (a, b) =>
    a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  const isOnTop = (element) =>
    element.contains(
      document.elementFromPoint(
        box(element).left + box(element).width / 2,
        box(element).top + box(element).height / 2,
      ),
    );

  const { playing, time_us, scenario } = raftworks.state();
  return {
    playing,
    time_us,
    scenario,
    isCourse: !!one(".player.learn"),
    text: one(".sentence")?.innerText.replace(/\s+/g, " ").trim(),
    step: one("[data-part=step]")?.innerText,
    playButton: one("[data-command=play]").getAttribute("aria-label"),
    layout: ["[data-command=previous-step]", "[data-command=next-step]", ".stage"].map((selector) =>
      bounds(one(selector)),
    ),
    filled: shown(".pill:not(.is-line)").length,
    focus: document.activeElement.dataset.command ?? null,
    unreachable: shown(".step-controls button, .your-turn button").filter(
      (button) => !isOnTop(button),
    ).length,
    covering: shown(".pill").filter((pill) =>
      shown(".server .body").some((server) => overlap(box(pill), box(server))),
    ).length,
  };
};

return new Promise((done) => {
  let frames = 4;
  const wait = () => (frames-- > 0 ? requestAnimationFrame(wait) : done(look()));
  wait();
});

// Records the positions at which the context menu is visible. Until the menu is placed, the clock
// jumps so that Yew's scheduler yields as often as it can, and each pause lasts several frames.
const [now, later] = [window.Date.now, window.setTimeout.bind(window)];
let skew = 0;
const isSlow = () => !document.querySelector("[data-part=verbs][data-placed]");
window.Date.now = () => now() + (isSlow() ? (skew += 20) : skew);
window.setTimeout = (callback, delay) =>
  later(callback, isSlow() ? Math.max(delay ?? 0, 200) : delay);
window.menu = { wasLate: false, positions: new Set() };
const record = () => {
  const element = document.querySelector("[data-part=verbs]");
  if (element && isSlow()) menu.wasLate = true;
  if (element?.checkVisibility({ opacityProperty: true })) {
    const { x, y } = element.getBoundingClientRect();
    menu.positions.add(`${x},${y}`);
  }
  requestAnimationFrame(record);
};
record();

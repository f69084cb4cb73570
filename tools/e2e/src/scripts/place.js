// Returns the center of the visible part of the first rendered element that matches the selector,
// or null. Waits up to 30 frames for the element to stop moving, because an earlier click may still
// be shifting the layout.
const isShown = (element) =>
  element.checkVisibility({ visibilityProperty: true }) && element.getClientRects().length > 0;
const findVisible = () => [...document.querySelectorAll(SELECTOR)].find(isShown);

const center = ({ left, top, right, bottom }) =>
  [
    (Math.max(0, left) + Math.min(innerWidth, right)) / 2,
    (Math.max(0, top) + Math.min(innerHeight, bottom)) / 2,
  ].map(Math.round);

const scrollerOf = ({ parentElement: parent }) =>
  parent &&
  (["auto", "scroll"].includes(getComputedStyle(parent).overflowY) ? parent : scrollerOf(parent));
const isOnTop = (element) => {
  const hit = document.elementFromPoint(...center(element.getBoundingClientRect()));
  // The center may be scrolled out of a column, where the hit is an ancestor of that column.
  if (scrollerOf(element)?.contains(hit) === false) return false;
  return element.contains(hit) || !!hit?.contains(element);
};

if (!findVisible()) return null;
// The crash handler disables `requestAnimationFrame`.
if (window.raftworksGuard?.isDown()) return center(findVisible().getBoundingClientRect());

// The element may be clipped by a row that scrolls horizontally.
const row = findVisible().parentElement;
if (row?.scrollWidth > row?.clientWidth + 1)
  findVisible().scrollIntoView({ block: "nearest", inline: "nearest" });

return new Promise((resolve) => {
  let framesLeft = 30;
  let previous = "";
  const poll = () => {
    const element = findVisible();
    if (!element) return resolve(null);

    const { x, y, width, height } = element.getBoundingClientRect();
    const current = [x, y, width, height].join();
    if (framesLeft-- === 0 || (current === previous && isOnTop(element)))
      return resolve(center(element.getBoundingClientRect()));

    // The element is covered or off screen, so scroll it into view.
    if (current === previous) element.scrollIntoView({ block: "center" });
    previous = current;
    requestAnimationFrame(poll);
  };
  poll();
});

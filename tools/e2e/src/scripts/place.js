// Where the middle of an element is, as far as it is in sight, when it stands still: what
// was pressed before may still be moving it. Of several, the one that is shown.
const isShown = (it) => it.checkVisibility({ visibilityProperty: true }) && it.getClientRects().length > 0;
const found = () => [...document.querySelectorAll(SELECTOR)].find(isShown);
const middle = ({ left, top, right, bottom }) => [
  (Math.max(0, left) + Math.min(innerWidth, right)) / 2,
  (Math.max(0, top) + Math.min(innerHeight, bottom)) / 2,
];
const isOnTop = (it) => {
  const hit = document.elementFromPoint(...middle(it.getBoundingClientRect()));
  return it.contains(hit) || !!hit?.contains(it);
};
if (!found()) return null;
// After a panic there are no frames to wait for.
if (window.raftworksGuard?.isDown()) return middle(found().getBoundingClientRect());
// In a row that is wider than its room, it may be cut off.
const row = found().parentElement;
if (row?.scrollWidth > row?.clientWidth + 1) found().scrollIntoView({ block: "nearest", inline: "nearest" });
return new Promise((done) => {
  let [frames, before] = [30, ""];
  const look = () => {
    const it = found();
    if (!it) return done(null);
    const { x, y, width, height } = it.getBoundingClientRect();
    const now = [x, y, width, height].join();
    if (frames-- === 0 || (now === before && isOnTop(it))) return done(middle(it.getBoundingClientRect()));
    // What lies below something else, or out of sight, is brought into the middle.
    if (now === before) it.scrollIntoView({ block: "center" });
    before = now;
    requestAnimationFrame(look);
  };
  look();
});

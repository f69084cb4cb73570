// Opens the command palette, searches in it, and undoes a crash, in a cluster of the given size.
// Returns for each the longest time between two frames, in milliseconds, as the median of several
// rounds.
const [servers] = arguments;
const ROUNDS = 5;

const nextPaint = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
const field = () => document.querySelector("[data-part=find] input");

/** @param {KeyboardEventInit} key */
const press = (key) =>
  document.body.dispatchEvent(new KeyboardEvent("keydown", { ...key, bubbles: true }));

/** @param {string} query */
function type(query) {
  field().value = query;
  field().dispatchEvent(new InputEvent("input", { bubbles: true }));
}

/**
 * Returns the longest time between two frames until shortly after `input` has taken effect.
 * @param {() => void} input
 * @param {() => unknown} isDone
 * @returns {Promise<number>}
 */
async function measure(input, isDone) {
  await new Promise((done) => setTimeout(done, 200));
  await nextPaint();
  let start = performance.now();
  let longestMs = 0;
  input();
  for (let framesLeft = 3; framesLeft > 0; framesLeft -= isDone() ? 1 : 0) {
    await nextPaint();
    longestMs = Math.max(longestMs, performance.now() - start);
    start = performance.now();
  }
  return longestMs;
}

/** @param {number[]} times */
const median = (times) => times.sort((a, b) => a - b)[times.length >> 1];

return (async () => {
  raftworks.open(
    `servers ${servers}\nuntil 60s\nclient pause 40ms\nat 1500ms crash leader\nat 2500ms restart down`,
  );
  raftworks.pause();

  const [search, undo] = [[], []];
  const firstResult = () => document.querySelector("#found-0")?.textContent;
  for (let round = 0; round < ROUNDS; round++) {
    const timeUs = 6_000_000 + round * 100_000;
    raftworks.seekTime(timeUs);

    const openMs = await measure(() => press({ key: "/" }), firstResult);
    const typeMs = await measure(
      () => type("pause"),
      () => firstResult()?.startsWith("Pause"),
    );
    search.push(Math.max(openMs, typeMs));
    await measure(
      () => document.querySelector("dialog[open]").close(),
      () => !field(),
    );

    const { event } = raftworks.state();
    raftworks.act("crash leader");
    raftworks.seekTime(timeUs + 100_000);
    const undoMs = await measure(
      () => press({ key: "z", ctrlKey: true }),
      () => raftworks.state().event === event,
    );
    undo.push(undoMs);
  }
  return { search: median(search), undo: median(undo) };
})();

// Opens the scenario editor on a run of 2,000 actions, loads as many lines from a file and formats
// them. Returns for each the longest time between two frames, in milliseconds, as the median of
// several rounds.
const LINES = 2000;
const ROUNDS = 5;

const field = () => document.querySelector("[data-part=scenario-text]");
const nextPaint = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));

/** @param {string} action */
const click = (action) => document.querySelector(`[data-action=${action}]`).click();

/** @param {string} text */
function drop(text) {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([text], "long.raft"));
  field().dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
}

/**
 * Returns the longest time between two frames until `input` has put `expected` into the editor.
 * @param {() => void} input
 * @param {string} expected
 * @returns {Promise<number>}
 */
async function measure(input, expected) {
  // Let the editor finish what the previous input began.
  await new Promise((done) => setTimeout(done, 200));
  await nextPaint();
  let start = performance.now();
  let longestMs = 0;
  input();
  do {
    await nextPaint();
    longestMs = Math.max(longestMs, performance.now() - start);
    start = performance.now();
  } while (!document.querySelector(".editor-marks")?.textContent.includes(expected));
  return longestMs;
}

/** @param {number[]} times */
const median = (times) => times.sort((a, b) => a - b)[times.length >> 1];

return (async () => {
  raftworks.open("servers 3");
  raftworks.pause();
  for (let i = 0; i < LINES; i++) {
    raftworks.seekTime(1000 * i);
    raftworks.act(i % 2 ? "heal" : "cut 1 -> 2");
  }

  const [open, load, format] = [[], [], []];
  const pressE = () =>
    document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "e", bubbles: true }));
  for (let round = 0; round < ROUNDS; round++) {
    open.push(await measure(pressE, "at 1999ms event"));
    const unformatted = field().value.replaceAll("ms event", "ms  event");

    await measure(() => drop("title short"), "title short");
    load.push(await measure(() => drop(unformatted), "ms  event"));
    // Formatting restores the run's text, so no draft is left for the next round.
    format.push(await measure(() => click("format-text"), "at 1999ms event"));
    click("close-dialog");
  }
  return { open: median(open), load: median(load), format: median(format) };
})();

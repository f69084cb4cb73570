// Opens the scenario editor on a run of 2,000 actions, loads as many lines from a file and formats
// them. Returns the median time from each input to the frame that shows its result, in
// milliseconds. The page is never blocked for longer than that.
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
 * Returns the time until `input` has put `expected` into the editor.
 * @param {() => void} input
 * @param {string} expected
 * @returns {Promise<number>}
 */
async function measure(input, expected) {
  await nextPaint();
  const start = performance.now();
  input();
  do await nextPaint();
  while (!document.querySelector(".editor-marks")?.textContent.includes(expected));
  return performance.now() - start;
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
    const runText = field().value;

    load.push(await measure(() => drop(runText.replaceAll(" event", "  event")), "ms  event"));
    // Formatting restores the run's text, so no draft is left for the next round.
    format.push(await measure(() => click("format-text"), "at 1999ms event"));
    click("close-dialog");
  }
  return { open: median(open), load: median(load), format: median(format) };
})();

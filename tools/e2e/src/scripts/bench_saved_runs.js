// Stores as many runs as the first argument says. Then opens the title's menu and the list of all
// runs, and saves a change. Returns for each the longest time between two frames, in milliseconds,
// as the median of several rounds.
const [count] = arguments;
const ROUNDS = 5;

const nextPaint = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
const runKeys = () => Object.keys(localStorage).filter((key) => key.startsWith("raftworks-run-"));

/** @param {string} selector */
const click = (selector) => document.querySelector(selector).click();

/**
 * Returns the longest time between two frames from `input` until `isDone` holds.
 * @param {() => void} input
 * @param {() => unknown} isDone
 * @returns {Promise<number>}
 */
async function measure(input, isDone) {
  await nextPaint();
  let start = performance.now();
  let longestMs = 0;
  input();
  do {
    await nextPaint();
    longestMs = Math.max(longestMs, performance.now() - start);
    start = performance.now();
  } while (!isDone());
  return longestMs;
}

/** @param {number[]} times */
const median = (times) => times.sort((a, b) => a - b)[times.length >> 1];

return (async () => {
  localStorage.clear();
  raftworks.open('title "Benchmark"\nservers 5');
  raftworks.pause();
  raftworks.act("crash 1");
  while (runKeys().length === 0) await nextPaint();
  const [own] = runKeys();
  for (let key = 1; key < count; key++) {
    const copy = localStorage[own].replace("Benchmark", `Run+${key}`);
    localStorage[`raftworks-run-${key}`] = copy.replace(/changed=\d+/, `changed=${key * 7919}`);
  }

  const rows = document.getElementsByClassName("run-name");
  const [menu, list, save] = [[], [], []];
  for (let round = 0; round < ROUNDS; round++) {
    const openMenu = () => click("[data-menu=title] > summary");
    const all = () => document.querySelector("[data-command=all-runs]");
    menu.push(await measure(openMenu, () => all()?.textContent.replace(/\D/g, "") === `${count}`));
    list.push(
      await measure(
        () => all().click(),
        () => rows.length === count,
      ),
    );
    click("[data-action=close-dialog]");
    while (rows.length > 0) await nextPaint();

    const stored = localStorage[own];
    const act = () => raftworks.act(round % 2 ? "crash 1" : "restart 1");
    save.push(await measure(act, () => localStorage[own] !== stored));
  }
  return { menu: median(menu), list: median(list), save: median(save) };
})();

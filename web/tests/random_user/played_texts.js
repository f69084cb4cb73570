// Checks that the texts which the user has played still open, in a new browser tab.

import { currentRun } from "./run.js";
import { Tab } from "./tab.js";

const RUNS = "[data-part=listed-run] .run-name";

/** Returns a scenario without the lines that the playground adds for actions and names. */
export function essence(text) {
  const isAdded = (line) => /\bevent \d+ |^server \d+ label |^# Your actions/.test(line);
  return text
    .split("\n")
    .filter((line) => line.trim() && !isAdded(line))
    .join("\n");
}

/** Returns those of `texts` that no saved run of `original`, and none of its versions, opens. */
export async function lostTexts(original, texts) {
  const lost = new Set(texts);
  if (lost.size === 0) return lost;

  const tab = new Tab(original.setup, original.random.fork(), original.stored());
  try {
    await tab.open({ address: "#tab=explore", width: 1366, height: 768, reducedMotion: true });
    // Opening a run can reorder the list, but each row keeps its ID.
    for (const id of (await listRuns(tab)).map((row) => row.id)) {
      const rows = await listRuns(tab);
      await tab.click(rows.find((row) => row.id === id));
      lost.delete(essence(currentRun(tab.window, tab.setup).text));
      if (lost.size === 0) break;

      for (const text of await openVersions(tab)) lost.delete(essence(text));
      if (lost.size === 0) break;
    }
  } finally {
    tab.close();
  }
  return lost;
}

async function listRuns(tab) {
  if (tab.find(RUNS).length === 0) {
    await tab.click(tab.find("[data-menu=title] > summary")[0]);
    const [showAll] = tab.find("[data-command=all-runs]");
    if (showAll) await tab.click(showAll);
  }
  return tab.find(RUNS);
}

/** Returns the text that the editor shows for each earlier version of the run. */
async function openVersions(tab) {
  await tab.press("e");
  const [list] = tab.find("[data-part=versions] > summary");
  if (list) await tab.click(list);

  const texts = [];
  for (const version of tab.find("[data-part=version]")) {
    await tab.click(version);
    // The editor asks before it replaces a draft.
    const [replace] = tab.find("[data-action=replace-edits]");
    if (replace) await tab.click(replace);
    texts.push(tab.find("[data-part=scenario-text]")[0].value);
  }
  await tab.press("Escape");
  return texts;
}

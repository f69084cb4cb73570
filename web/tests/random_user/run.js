// Reads the run on screen from its link, so that no check relies on what the page says about it.

/** Returns the scenario's text, and the user's actions before the playhead. */
export function currentRun(window, { scenarios }) {
  const link = new URLSearchParams(new URL(window.raftworks.link()).hash.slice(1));
  const text = link.get("text") ?? scenarios.find(({ key }) => key === link.get("scenario"))?.text;

  // An action reads "120 at 900ms crash 2".
  const actions = link
    .getAll("do")
    .map((line) => line.split(" "))
    .filter(([event]) => Number(event) < Number(link.get("at")))
    .map((words) => words.slice(3).join(" "));
  return { text: text ?? "", actions };
}

/** Returns a map from each named server's number, such as `S1`, to its name. */
export function namesIn(text) {
  const labels = [...text.matchAll(/^server (\d+) label "(.*)"/gm)];
  const names = new Map(labels.map(([, id, label]) => [`S${id}`, label]));
  // Labels that several servers share, such as regions, are not names.
  return new Set(names.values()).size === names.size ? names : new Map();
}

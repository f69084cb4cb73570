// Checks the page's words against the run: its servers' names, and whether its script still holds.

import { visible } from "../support/input.js";
import { describe } from "../support/legibility.js";
import { namesIn } from "./run.js";

/** Elements whose numbers are meant: scenario lines, and words that can be about another run. */
const KEEPS_NUMBERS = `code, .editor, textarea, [data-part=server-number], [data-part=saved-run],
  .run-list, [data-part=run-alert], [data-part=contents], [data-part=rules], [data-part=recap],
  [data-part=announcer]`;
/** A name this short takes no more room than a number, so it fits wherever that does. */
const NUMBER_CHARS = 2;
/** A shorter text of a script could also be a generated one. */
const MIN_SCRIPT_CHARS = 20;

/** Returns the places that show or speak a named server's number, and names that are not unique. */
export function wrongNames(frame, run) {
  const names = namesIn(run.text);
  if (names.size === 0) return [];

  const { document } = frame.window;
  const labels = [...names.values()];
  const numberIn = (text) =>
    text.match(/\bS\d+\b/g)?.find((number) => names.has(number) && !labels.includes(number));
  const fitsDrawings = labels.every((label) => label.length <= NUMBER_CHARS);
  const problems = [];

  for (const element of visible(document.querySelector("dialog:modal") ?? document.body, "*")) {
    const texts = [spokenName(element), element.ariaValueText, element.dataset.announce];
    if (fitsDrawings || !element.closest("svg")) texts.push(ownText(element));

    const text = texts.find((text) => text && numberIn(text));
    if (text && !element.closest(KEEPS_NUMBERS) && !run.text.includes(`"${text}`))
      problems.push(`${describe(element)} has a named server's number: “${text.slice(0, 80)}”`);
  }

  const servers = visible(document, ".stage .server[aria-label]");
  const shown = servers.map((server) => server.getAttribute("aria-label").split(/[,:]/)[0]);
  if (new Set(shown).size < shown.length) problems.push(`two servers have one name: “${shown}”`);
  return problems;
}

function spokenName(element) {
  const name = element.getAttribute("aria-label");
  // A server's name begins with the words in its disc, so that voice control finds it.
  return element.matches(".server") ? name?.replace(/^S\d+[^,]*, /, "") : name;
}

function ownText(element) {
  const texts = [...element.childNodes].filter((node) => node.nodeType === Node.TEXT_NODE);
  return texts.map((node) => node.data).join(" ");
}

/** Returns the script's texts that stand on screen after an action that it did not invite. */
export function staleScript(frame, run) {
  const invited = [...run.text.matchAll(/\binvite (\w+)/g)].map(([, verb]) => verb);
  const change = run.actions.find((action) => !isInvited(action, invited));
  if (!change) return [];

  const shown = letters(frame.texts(".narration-text").join(" "));
  return scriptTexts(run.text)
    .filter((text) => shown.includes(letters(text)))
    .map((text) => `the script says “${text.slice(0, 60)}” after “${change}”`);
}

/** Errs on the side of the script: an action counts as invited if any invitation has its verb. */
function isInvited(action, invited) {
  const verb = action.replace(/^(submit|client \d+) /, "").split(" ")[0];
  return invited.includes(verb) || (verb === "campaign" && invited.includes("timeout"));
}

function scriptTexts(scenario) {
  const found = scenario.matchAll(/\b(?:about|say|ask|because|takeaway) "((?:[^"\\]|\\.)*)"/g);
  // The title of a rule's example tells how it ends.
  const titles = /^rule \S+ off/m.test(scenario) ? scenario.matchAll(/^title "(.*)"/gm) : [];
  const texts = [...found, ...titles].map(([, text]) => text);
  return texts.filter((text) => text.length >= MIN_SCRIPT_CHARS);
}

/** Drops the markup and the spacing, in which the source and the screen differ. */
const letters = (text) => text.replace(/[^\p{L}\p{N}]/gu, "");

/** Returns a claim of two leaders that the user's actions have made false. */
export function staleViolation(frame, run) {
  if (run.actions.length === 0 || !frame.texts(".narration-text")[0]?.includes("are both leaders"))
    return [];
  const leaders = visible(frame.window.document, ".stage .server.leader:not(.down)");
  const isDrawn = visible(frame.window.document, ".stage .server").length > 0;
  return isDrawn && leaders.length < 2
    ? ["the text says “are both leaders” of fewer than two"]
    : [];
}

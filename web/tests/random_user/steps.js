// The steps of a walk. Each chooses what to do from what is on screen.

import { aimAt, CONTROLS, namesOf } from "../support/input.js";
import { action, CAPTIONS, ownLesson, ownScenario } from "./material.js";

/** The header leads away from the start, so it has a step of its own, unless a menu is open. */
const PAGE_CONTROLS = `:is(${CONTROLS}, [role=slider]):not(.header *), .header [open] button`;
/** Controls that lead off the page or into a dialog of the browser, and Build's editor. */
const AVOIDED = `a:not([href^="#"]), :disabled, [type=file], [data-part=build] [data-part=editor] *`;
/** Commands that need the built site, or that take many seconds. */
const AVOIDED_NAMES = /^(Use offline|GIF)/;
const TEXT_FIELDS = "input:is(:not([type]), [type=text], [type=search]), textarea:not([readonly])";
const KEYS = [
  ..."12345 .[]lmcitpwoxhaurvsfe/?",
  ..."Shift+U Shift+R ArrowLeft ArrowRight Home End PageUp PageDown Enter Escape".split(" "),
];
const WORDS = ["crash", "cut", "leader", "votes for", "Monday's demo"];

/** Takes one step. The weights favor what leads to new states. */
export function takeStep(walk) {
  const { tab, random } = walk;
  const shows = (selector) => tab.find(selector).length > 0;
  const isEditing = shows(".editor");
  // An edit leads to Explore, which would cut short most walks through the other tabs.
  const isExploring = shows(".player.explore:not(.challenge)");

  const step = random.pickWeighted([
    [36, pressControl],
    [2, () => pressControl(walk, `.header :is(${CONTROLS})`)],
    [shows(".stage .server") ? 10 : 0, actOnServer],
    [isExploring ? 10 : 0, openPanel],
    [14, pressKey],
    [shows(".dialog-body") ? 20 : 0, () => walk.press("Escape")],
    [10, wait],
    [shows(".player:is(.explore, .break-it)") ? 8 : 0, skipAhead],
    [shows(TEXT_FIELDS) && !isEditing ? 12 : 0, type],
    [isEditing ? 40 : isExploring ? 4 : 0, playEdit],
    [2, addCaption],
    [3, search],
    [1, () => walk.reload()],
  ]);
  return step(walk);
}

/** Selects a server, and presses one of its commands. Two random presses would rarely do that. */
async function actOnServer(walk) {
  await pressControl(walk, ".stage .server");
  await pressControl(walk, ":is([data-part=verbs], [data-panel=controls]) button");
}

/** Opens one of Explore's panels, whose links a selection hides and a phone keeps in a menu. */
async function openPanel(walk) {
  const links = ".panel-links button";
  if (walk.tab.find(links).length === 0) await walk.press("Escape");
  if (walk.tab.find(links).length === 0) await pressControl(walk, "[data-command=more-tools]");
  await pressControl(walk, links);
}

async function pressControl(walk, selector = PAGE_CONTROLS) {
  const { tab, random } = walk;
  const controls = tab.find(selector).filter((control) => {
    return !control.matches(`${AVOIDED}, ${TEXT_FIELDS}`) && !AVOIDED_NAMES.test(nameOf(control));
  });

  // A long list gets no more presses than a row of buttons.
  const groups = Map.groupBy(controls, (control) => control.closest("div, ul, ol, nav, svg"));
  const control = groups.size > 0 && random.pick(random.pick([...groups.values()]));

  if (!control || !isInReach(control)) return pressKey(walk);
  if (control.options) {
    const { text } = random.pick([...control.options]);
    return walk.do(`choose “${text}”`, () => tab.fill(control, text));
  }
  return walk.click(control, nameOf(control));
}

const nameOf = (control) => (namesOf(control)[0] ?? control.localName).slice(0, 40);

/** Returns whether a pointer can hit a control. An open menu, for example, covers some. */
function isInReach(control) {
  try {
    aimAt(control);
    return true;
  } catch {
    return false;
  }
}

function pressKey(walk) {
  return walk.press(walk.random.pick(KEYS));
}

function wait(walk) {
  const screenMs = walk.random.pick([200, 600, 2_000]);
  return walk.do(`wait ${screenMs} ms`, () => walk.tab.advance(screenMs));
}

/** Stands in for playing the run for a long time and then pausing it, which takes many frames. */
function skipAhead(walk) {
  const virtualMs = walk.random.pick([300, 3_000]);
  return walk.do(`skip ${virtualMs} ms of the run`, () => walk.tab.skip(virtualMs));
}

function type(walk) {
  const { tab, random } = walk;
  const field = random.pick(tab.find(TEXT_FIELDS));
  return walk.fill(field, random.pick(field.matches("textarea") ? CAPTIONS : WORDS));
}

/** Opens a dialog with its shortcut, and returns its field. Some tabs do not have the dialog. */
async function open(walk, key, selector) {
  const { tab } = walk;
  if (tab.find(selector).length === 0) {
    if (tab.find(".dialog-body").length > 0) await walk.press("Escape");
    tab.window.document.activeElement.blur();
    await walk.press(key);
  }
  return tab.find(selector)[0];
}

async function search(walk, query = action(walk.random)) {
  const field = await open(walk, "/", "[role=combobox]");
  if (!field) return;
  await walk.fill(field, query);
  await walk.press("Enter");
}

async function addCaption(walk) {
  await search(walk, "Add or edit a caption");
  const [field] = walk.tab.find("[data-part=caption-text]");
  if (!field) return;
  await walk.fill(field, walk.random.pick(CAPTIONS));
  await walk.click(walk.tab.find("[data-action=save-caption]")[0], "Save caption");
}

/** Adds a step to the editor's text, replaces its last step or starts over, and plays the text. */
async function playEdit(walk) {
  const { tab, random } = walk;
  const field = await open(walk, "e", "[data-part=scenario-text]");
  if (!field) return;

  const step = `at ${100 + random.below(2_000)}ms ${action(random)}\n`;
  const [description, text] = random.pickWeighted([
    [3, ["add", `${field.value.trimEnd()}\n`]],
    [3, ["end the text with", field.value.replace(/^at \d+ms .*\n*$(?![^])/m, "")]],
    [2, ["write a scenario with", ownScenario(random)]],
    [1, ["write a lesson with", ownLesson(random)]],
  ]);
  await walk.do(`${description} “${step.trim()}”`, () => tab.fill(field, text + step));
  await walk.click(tab.find("[data-action=run-text]")[0], "Play scenario");
}

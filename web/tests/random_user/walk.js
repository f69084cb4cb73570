// Walks through the playground at random, and checks the page after everything that it does.

import { essence, lostTexts } from "./played_texts.js";
import { Random } from "./random.js";
import { currentRun } from "./run.js";
import { SCREENS, STARTS } from "./starts.js";
import { takeStep } from "./steps.js";
import { Tab } from "./tab.js";
import { staleScript, staleViolation, wrongNames } from "./words.js";

const STEPS_PER_WALK = 50;
const PLAYS = "[data-action=run-text], [data-action=run-as-new]";
const DELETES = `[data-action=delete-run], [data-action=delete-listed-run],
  [data-part=delete-versions]`;
/** Screen time after which a change has been saved. */
const SAVE_DELAY_MS = 1_000;

/** Takes the walk of each seed. Returns a report of those that failed, which is empty if none did. */
export async function walkAll(module, json) {
  const setup = { ...JSON.parse(json), module };
  // The test runner passes no arguments to a test, so `cargo xtask` puts them into the user agent.
  const range = /seeds=(\d+)\.\.(\d+)/.exec(navigator.userAgent);
  const [first, end] = range ? range.slice(1).map(Number) : [0, STARTS.length];

  const reports = [];
  for (let seed = first; seed < end; seed++) {
    const walk = new Walk(setup, seed);
    await walk.finish();
    if (walk.faults.size > 0) reports.push(walk.report());
  }
  return reports.join("\n");
}

export class Walk {
  /** Everything that the user has done. */
  log = [];
  /** The description of each fault, with the length of the log when it first appeared. */
  faults = new Map();
  /** The texts that the user has played and not deleted. */
  #played = new Set();

  constructor(setup, seed) {
    this.seed = seed;
    this.random = new Random(seed);
    this.tab = new Tab(setup, this.random.fork());
  }

  async finish() {
    try {
      await this.#start();
      for (let step = 1; step < STEPS_PER_WALK; step++) await takeStep(this);
      await this.reload();
    } catch (error) {
      this.#record([error.message]);
    } finally {
      this.tab.close();
    }
  }

  report() {
    const faults = Map.groupBy(this.faults.keys(), (fault) => this.faults.get(fault));
    const lines = this.log.slice(0, Math.max(...faults.keys())).flatMap((entry, index) => {
      const found = faults.get(index + 1) ?? [];
      return [`${index + 1}. ${entry}`, ...found.map((fault) => `    FAULT: ${fault}`)];
    });
    const command = `RANDOM_USER_SEEDS=${this.seed}..${this.seed + 1} cargo xtask test --only random-user`;
    return `Seed ${this.seed}:\n${lines.join("\n")}\nRepeat: ${command}\n`;
  }

  /** Performs an action, and checks the page. */
  async do(description, action) {
    this.log.push(description);
    await action();
    this.check();
  }

  press(key) {
    return this.do(`press the key “${key}”`, () => this.tab.press(key));
  }

  fill(field, text) {
    return this.do(`type ${JSON.stringify(text.slice(0, 60))}`, () => this.tab.fill(field, text));
  }

  async click(control, name) {
    const { tab } = this;
    const [plays, deletes] = [control.matches(PLAYS), control.matches(DELETES)];
    // After a deletion, nothing would tell a text that was lost earlier from a deleted one.
    if (deletes) await this.#checkPlayedTexts();

    await this.do(`press “${name}”`, () => tab.click(control));

    if (plays && tab.find(".editor").length === 0)
      this.#played.add(essence(currentRun(tab.window, tab.setup).text));
    if (deletes) await this.#forgetLostTexts();
  }

  async reload() {
    const { tab } = this;
    const { raftworks } = tab.window;
    const isKept = tab.find("main.player:is(.explore, .break-it)").length > 0;
    // The URL chooses the tab that opens, and it follows a change of tab after a delay.
    const [shownTab] = tab.find("[data-nav][aria-current]");
    if (shownTab && !tab.window.location.hash.includes(`tab=${shownTab.dataset.nav}`))
      await tab.advance(SAVE_DELAY_MS);
    const digest = isKept && !raftworks.state().playing ? raftworks.digest() : undefined;

    await this.do("reload", () => tab.reload());

    if (digest && tab.window.raftworks.digest() !== digest)
      this.#record(["the paused run has another digest"]);
    await this.#checkPlayedTexts();
  }

  check() {
    const { tab } = this;
    this.#record([...tab.takeErrors(), ...tab.frame.layoutProblems()]);
    // The labs and Build have runs of their own, which no link describes.
    if (!tab.window.document.querySelector("main.player:not(.build)")) return;

    const run = currentRun(tab.window, tab.setup);
    for (const check of [wrongNames, staleScript, staleViolation])
      this.#record(check(tab.frame, run));
  }

  async #start() {
    const { tab, random, seed } = this;
    const screen = SCREENS[seed % SCREENS.length];
    const [name, fragment] = STARTS[seed % STARTS.length];
    const address = fragment(random, tab.setup);
    // With reduced motion, a rule's example opens at its failure.
    const reducedMotion = address.includes("rule=") || random.oneIn(2);

    const device = `${screen.width}×${screen.height}${reducedMotion ? " with reduced motion" : ""}`;
    await this.do(`open ${name} at ${device}: ${address}`, () =>
      tab.open({ ...screen, address, reducedMotion }),
    );
  }

  async #checkPlayedTexts() {
    const lost = await this.#forgetLostTexts();
    this.#record(
      [...lost].map((text) => `the text that ends in “${text.split("\n").at(-1)}” is lost`),
    );
  }

  async #forgetLostTexts() {
    if (this.#played.size > 0) await this.tab.advance(SAVE_DELAY_MS);
    const lost = await lostTexts(this.tab, this.#played);
    this.#played = this.#played.difference(lost);
    return lost;
  }

  #record(faults) {
    for (const fault of faults) {
      if (!this.faults.has(fault)) this.faults.set(fault, this.log.length);
    }
  }
}

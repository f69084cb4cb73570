// A browser tab in which everything follows from a seed, and from which no press leads away.

import { Frame } from "/tests/support/frame.js";
import * as input from "/tests/support/input.js";

/** The longest frame that the playground does not shorten. */
const FRAME_MS = 100;
/** The most frames that a replay may take. */
const MAX_LOADING_FRAMES = 2_000;

export class Tab {
  #errors = [];

  /** Creates a tab. `random` is the page's entropy, and `stored` the start of its local storage. */
  constructor(setup, random, stored) {
    this.setup = setup;
    this.random = random;
    this.frame = new Frame(setup.module, stored);
  }

  get window() {
    return this.frame.window;
  }

  async open(device) {
    const prepare = (window) => this.#prepare(window);
    await this.#load(() =>
      this.frame.open({ ...this.setup.settings, ...device, prepare, isOffScreen: true }),
    );
  }

  reload() {
    return this.#load(() => this.frame.reload());
  }

  close() {
    this.frame.close();
  }

  /** Returns the visible matches of a selector that no dialog has made inert. */
  find(selector) {
    const { document } = this.window;
    return input.visible(document.querySelector("dialog:modal") ?? document, selector);
  }

  click(element) {
    return this.#perform(() => input.click(element));
  }

  press(key) {
    return this.#perform(() => input.press(this.window, key));
  }

  fill(field, text) {
    return this.#perform(() => input.fill(field, text));
  }

  advance(screenMs) {
    return this.#perform(async () => {
      for (let ms = 0; ms < screenMs; ms += FRAME_MS) await this.frame.tick(FRAME_MS);
    });
  }

  skip(virtualMs) {
    const { raftworks } = this.window;
    return this.#perform(() => {
      raftworks.pause();
      raftworks.seekTime(raftworks.state().time_us + 1_000 * virtualMs);
    });
  }

  /** Returns the contents of local storage, as pairs of key and value. */
  stored() {
    const storage = this.window.localStorage;
    const keys = Array.from({ length: storage.length }, (_, index) => storage.key(index));
    return keys.map((key) => [key, storage.getItem(key)]);
  }

  /** Returns the errors on the console since the last call. */
  takeErrors() {
    return this.#errors.splice(0);
  }

  #perform(action) {
    return this.frame.run(async () => {
      await action();
      // The browser sends `scroll` in a frame of its own, which must not fall into the next step.
      await new Promise(requestAnimationFrame);
    });
  }

  async #load(start) {
    await this.frame.run(start);
    await this.#perform(async () => {
      for (let frames = 0; !this.window.raftworks; frames++) {
        if (frames === MAX_LOADING_FRAMES) throw new Error("the page never finishes loading");
        await this.frame.tick(0);
      }
    });
  }

  #prepare(window) {
    window.crypto.getRandomValues = (array) => {
      const bytes = new Uint8Array(array.buffer, array.byteOffset, array.byteLength);
      bytes.set(bytes.map(() => this.random.below(256)));
      return array;
    };
    window.console.error = (...parts) => this.#errors.push(`error: ${parts.join(" ")}`);

    // Workers follow the real clock. Without them, the labs run their trials on the page's.
    window.Worker = undefined;
    // These start downloads, and open the book.
    window.HTMLAnchorElement.prototype.click = window.open = () => null;
  }
}

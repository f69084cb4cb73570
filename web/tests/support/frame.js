// The browser's half of `Page` (see mod.rs): runs the app in an iframe, and operates it.

import { Clock } from "/tests/support/clock.js";
import * as input from "/tests/support/input.js";
import { illegibleTexts } from "/tests/support/legibility.js";

/** The script that the test runner has generated for the tests' WebAssembly module. */
const BINDINGS = "/wasm-bindgen-test.js";
/** Frames that a change needs to appear: one to render, one to measure and one to redraw. */
const SETTLING_FRAMES = 3;

function memoryStorage(entries) {
  const items = new Map(entries);
  return {
    getItem: (key) => items.get(key) ?? null,
    setItem: (key, value) => items.set(key, value),
    removeItem: (key) => items.delete(key),
    key: (index) => [...items.keys()][index] ?? null,
    get length() {
      return items.size;
    },
  };
}

export class Frame {
  #iframe = document.createElement("iframe");
  #storage;
  #module;
  #settings;
  #clock;
  /** The elements that the app watches with a `ResizeObserver`, each with its last known size. */
  #sizes;
  /** The texts that the announcer has spoken since the last call of `takeSpeech`. */
  #speech = [];
  /** The app's first panic or uncaught exception. */
  #failure;

  /** Creates a browser tab, whose local storage starts with the given pairs of key and value. */
  constructor(module, stored = []) {
    this.#module = module;
    this.#storage = {
      localStorage: { value: memoryStorage(stored), configurable: true },
      sessionStorage: { value: memoryStorage(), configurable: true },
    };
  }

  /** Calls one of the methods below. The arguments and the result are JSON. */
  call(method, json) {
    const result = this[method](...JSON.parse(json));
    return JSON.stringify(result ?? null);
  }

  /** Like `call`, but waits until the page shows the effect, and reports a failure of the app. */
  async perform(method, json) {
    const result = await this.run(() => this[method](...JSON.parse(json)), method !== "tick");
    return JSON.stringify(result ?? null);
  }

  /** Like `perform`, for a caller in JavaScript. */
  async run(action, settles = true) {
    let result;
    try {
      result = await action();
      if (settles) await this.#settle();
    } catch (error) {
      this.#failure ??= `${error.message}\nThe page says: ${this.texts("body")}`;
    }

    if (this.#failure) throw new Error(this.#failure);
    return result;
  }

  open(settings) {
    const { width, height, address } = (this.#settings = settings);
    Object.assign(this.#iframe, { width, height, src: `/tests/support/frame.html${address}` });
    // A transparent frame is laid out and takes clicks, but the browser need not paint it.
    this.#iframe.style = "position: fixed; top: 0; left: 0; border: 0; opacity: 0";
    // Chromium then skips more of that work, but other browsers may stop the frame's observers.
    if (settings.isOffScreen) this.#iframe.style.top = "-10000px";
    document.body.append(this.#iframe);
    return this.#start();
  }

  reload() {
    this.window.location.reload();
    return this.#start();
  }

  useTouch() {
    this.#settings.touch = true;
    return this.reload();
  }

  /** Changes the fragment, as the address bar does. */
  navigate(fragment) {
    this.window.location.hash = fragment;
    return new Promise((resolve) => (this.window.onhashchange = () => resolve()));
  }

  /** Presses the browser's Back button if `entries` is -1, or Forward if it is 1. */
  go(entries) {
    this.window.history.go(entries);
    return new Promise((resolve) => (this.window.onhashchange = () => resolve()));
  }

  /** Loads the app again, as a link from another page of the site does. */
  visit(fragment) {
    // A different query keeps the browser from only changing the fragment.
    const { location } = this.window;
    location.replace(`${location.pathname}${location.search || "?"}x${fragment}`);
    return this.#start();
  }

  killAndOpen(fragment) {
    // Whatever the old page writes from now on is lost.
    const lost = { value: memoryStorage() };
    Object.defineProperties(this.window, { localStorage: lost, sessionStorage: lost });
    this.#storage.sessionStorage.value = memoryStorage();
    return this.visit(fragment);
  }

  takeSpeech() {
    return this.#speech.splice(0);
  }

  close() {
    this.#iframe.remove();
  }

  tick(elapsedMs) {
    return this.#clock.tick(elapsedMs);
  }

  /** Lets real time pass, but no screen time. */
  idle(realMs) {
    return new Promise((resolve) => setTimeout(resolve, realMs));
  }

  frames() {
    return this.#clock.frames;
  }

  evaluate(script) {
    return this.window.eval(script);
  }

  texts(selector) {
    return input.visible(this.window.document, selector).map(input.textOf);
  }

  layoutProblems() {
    const hidden = new this.window.Function(this.#settings.visibility)();
    return [...hidden, ...illegibleTexts(this.window)];
  }

  hasControl(name) {
    return input.findNamed(this.window.document, input.CONTROLS, name) !== undefined;
  }

  click(name) {
    return input.click(this.#named(input.CONTROLS, name));
  }

  clickOn(selector) {
    return input.click(this.#first(selector));
  }

  focusOn(selector) {
    this.#first(selector).focus();
  }

  fill(name, text) {
    input.fill(this.#named(input.FIELDS, name), text);
  }

  async press(...chords) {
    for (const chord of chords) {
      input.press(this.window, chord);
      await this.tick(0);
    }
  }

  async keyDown(properties) {
    input.keyDown(this.window, properties);
    await this.tick(0);
  }

  get window() {
    return this.#iframe.contentWindow;
  }

  #first(selector) {
    const [element] = input.visible(this.window.document, selector);
    if (!element) throw new Error(`nothing visible matches ${selector}`);
    return element;
  }

  #named(selector, name) {
    const control = input.findNamed(this.window.document, selector, name);
    if (!control) throw new Error(`no visible control is named "${name}"`);
    return control;
  }

  /** Starts a new instance of the module once the iframe has loaded. */
  async #start() {
    await new Promise((resolve) => (this.#iframe.onload = resolve));

    const window = this.window;
    this.#clock = new Clock(window);
    Object.defineProperties(window, this.#storage);
    // The app pauses while it is out of view, which depends on the size of the runner's window.
    window.IntersectionObserver.prototype.observe = () => {};
    this.#trackSizes();
    this.#trackSpeech();
    this.#addStyles();

    const fail = (message) => void (this.#failure ??= String(message));
    window.raftworksGuard = { panicked: fail };
    window.addEventListener("error", ({ error }) => error && fail(error));
    window.addEventListener("unhandledrejection", ({ reason }) => fail(reason));

    window.document.getElementById("app").dataset.mode = this.#settings.mode;
    window.focus();
    window.eval(this.#settings.script);
    this.#settings.prepare?.(window);
    const bindings = await window.eval(`import("${BINDINGS}")`);
    // The bindings recognize only options that belong to their own window.
    const options = Object.assign(new window.Object(), { module_or_path: this.#module });
    await bindings.default(options);
    bindings.start_app();
  }

  #trackSpeech() {
    const { document, MutationObserver } = this.window;
    const record = ({ target, addedNodes }) => {
      if (target.matches("[data-part=announcer]") && addedNodes.length > 0)
        this.#speech.push(addedNodes[0].data);
    };
    const observer = new MutationObserver((changes) => changes.forEach(record));
    observer.observe(document.body, { childList: true, subtree: true });
  }

  #trackSizes() {
    const sizes = (this.#sizes = new Map());
    const { prototype } = this.window.ResizeObserver;
    const { observe } = prototype;
    prototype.observe = function (element, options) {
      sizes.set(element, undefined);
      observe.call(this, element, options);
    };
  }

  /** Returns whether a watched element is new, or has changed its size since the last call. */
  #takeResize() {
    let hasChanged = false;
    for (const [element, before] of this.#sizes) {
      const { width, height } = element.getBoundingClientRect();
      const size = `${width} ${height}`;
      this.#sizes.set(element, size);
      hasChanged ||= size !== before;
    }
    return hasChanged;
  }

  #addStyles() {
    const window = this.window;
    const { styles, reducedMotion, touch } = this.#settings;
    // A script cannot set these features, so each query becomes one with a known result.
    const known = (matches) => (matches ? "(min-width: 0px)" : "(max-width: 0px)");
    const resolve = (text) =>
      text
        .replaceAll("(prefers-reduced-motion: reduce)", known(reducedMotion))
        .replaceAll("(pointer: coarse)", known(touch))
        .replaceAll("(pointer: fine)", known(!touch));
    const matchMedia = window.matchMedia.bind(window);
    window.matchMedia = (query) => matchMedia(resolve(query));

    const sheet = window.document.createElement("style");
    sheet.textContent = resolve(styles);
    if (touch) sheet.append("* { scrollbar-width: none !important }");
    window.document.head.append(sheet);
  }

  /** Draws all pending changes, without letting any time pass. */
  async #settle() {
    for (let frame = 0; frame < SETTLING_FRAMES; frame++) {
      // Sizes are only observed in one of the browser's own frames, which are slow to come.
      if (this.#takeResize()) await new Promise(requestAnimationFrame);
      await this.tick(0);
    }
    // CSS animations follow the real clock.
    for (const animation of this.window.document.getAnimations()) {
      if (animation.effect.getComputedTiming().endTime < Infinity) animation.finish();
    }
  }
}

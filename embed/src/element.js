// The <raft-playground> custom element.

import {
  ATTRIBUTES,
  BOOLEAN_ATTRIBUTES,
  GLOBAL_ATTRIBUTE,
  KEYWORDS,
  SOURCE_ATTRIBUTES,
  STRING_ATTRIBUTES,
} from "./attributes.js";
import { RETRY_DELAYS_MS } from "./downloads.js";
import { DownloadError, explainSilence } from "./failures.js";
import { FigurePoster, inlineHeightPx } from "./poster.js";
import { scheduler } from "./scheduler.js";
import { HANDSHAKE_TIMEOUT_MS, PROTOCOL, Session } from "./session.js";
import { QUIRKS_STYLES, STYLES } from "./styles.js";
import { createElement, createPlayIcon, until } from "./support.js";
import { darkPreference, textBrightness, THEME_TRANSITION_MS } from "./theme.js";
import {
  createFrame,
  fetchFile,
  fetchPlayer,
  MAX_FAILURE_CHARS,
  MAX_HEIGHT_PX,
  PLAYER_EVENTS,
  preloadModule,
  STALLED,
} from "./trust.js";

/** Distance from the viewport at which a lazy player starts to load. */
const LAZY_MARGIN = "600px";
/** The longest time for which the module's download leaves the connection to a figure's poster. */
const POSTER_HEAD_START_MS = 1000;

// HTMLElement does not exist during server-side rendering.
export class RaftPlaygroundElement extends (globalThis.HTMLElement ?? class {}) {
  // Not a static field, which Next.js 15 cannot compile once the script has been minified.
  static get observedAttributes() {
    return ATTRIBUTES;
  }

  #box = createElement("div", { className: "box" });
  #spacer = createElement("div", { className: "spacer" });
  #button = createElement(
    "button",
    { type: "button", hidden: true },
    createPlayIcon(),
    createElement("b"),
  );
  #alert = createElement("p", { hidden: true });
  /** Applies the width and height attributes. The page's own CSS overrides it. */
  #sizeSheet = new CSSStyleSheet();
  #children = new MutationObserver(() => this.#scheduleUpdate());
  #inlineText = "";
  #warnings = new Set();
  #session = null;
  /** The settings with which the current session was started, as JSON. */
  #sessionKey = "";
  #failedDownloads = 0;
  /** The poster of a figure that is loading. It outlasts a retry, and so do the reader's taps. */
  #figurePoster = null;
  /** The calls for the taps that wait for the player, each as a name and an argument. */
  #taps = [];

  constructor() {
    super();
    // Unlike <style>, a constructed style sheet needs no 'unsafe-inline' in the page's policy.
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(document.compatMode === "BackCompat" ? STYLES + QUIRKS_STYLES : STYLES);

    this.#alert.setAttribute("role", "alert");
    this.#button.addEventListener("click", () => this.#session?.wanted.resolve());
    this.addEventListener("click", (event) => this.#keepTap(event.composedPath()[0]));
    this.#box.append(createElement("slot"), this.#spacer, this.#button, this.#alert);

    const root = this.attachShadow({ mode: "open" });
    root.adoptedStyleSheets = [sheet, this.#sizeSheet];
    root.append(this.#box);
  }

  connectedCallback() {
    // Properties that were set before the element was defined hide its accessors.
    for (const name of [
      ...STRING_ATTRIBUTES,
      ...BOOLEAN_ATTRIBUTES,
      "currentTime",
      "playbackRate",
    ]) {
      if (!Object.hasOwn(this, name)) continue;
      const value = this[name];
      delete this[name];
      // Material for MkDocs runs `element.src = element.src`, which must not remove the attribute.
      if (value !== undefined) this[name] = value;
    }

    this.#readInlineText();
    this.#children.observe(this, { childList: true, characterData: true, subtree: true });
    this.#scheduleUpdate();
  }

  disconnectedCallback() {
    this.#children.disconnect();
    this.#session?.close(new DOMException("The player was removed from the page.", "AbortError"));
    this.#session = null;
  }

  attributeChangedCallback() {
    this.#scheduleUpdate();
  }

  play() {
    return this.#call("play");
  }

  pause() {
    // A suspended player is already paused, but would resume later.
    if (this.#session?.isSuspended) scheduler.remove(this.#session);
    return this.#call("pause");
  }

  async step(events = 1) {
    if (!Number.isInteger(events)) throw new TypeError(`step() expects an integer, not ${events}.`);
    return this.#call("step", events);
  }

  async seek(seconds) {
    if (!Number.isFinite(seconds))
      throw new TypeError(`seek() expects a number of seconds, not ${seconds}.`);
    return this.#call("seek", seconds);
  }

  press() {
    return this.#call("press");
  }

  act(action) {
    return this.#call("act", action);
  }

  state() {
    return this.#call("state");
  }

  digest() {
    return this.#call("digest");
  }

  toLink() {
    return this.#call("link");
  }

  get currentTime() {
    return this.#session?.state.time ?? 0;
  }

  set currentTime(seconds) {
    if (!Number.isFinite(seconds))
      throw new TypeError(`currentTime must be a number of seconds, not ${seconds}.`);
    this.#setState("time", "seek", seconds);
  }

  get playbackRate() {
    return this.#session?.state.speed ?? NaN;
  }

  set playbackRate(rate) {
    if (!Number.isFinite(rate) || rate <= 0)
      throw new TypeError(`playbackRate must be a positive number, not ${rate}.`);
    this.#setState("speed", "speed", rate);
  }

  get duration() {
    return this.#session?.state.duration ?? NaN;
  }

  get paused() {
    return this.#session?.state.paused ?? true;
  }

  get ended() {
    return this.#session?.state.ended ?? false;
  }

  /** Sets a property at once, as a video does, and then tells the player. */
  #setState(property, call, value) {
    if (this.#session) this.#session.state[property] = value;
    this.#call(call, value).catch((error) => error.name === "AbortError" || console.error(error));
  }

  async #call(name, argument) {
    // Waits for the rest of the caller's task, which may change attributes or insert the element.
    await null;
    this.#update();
    if (!this.#session) throw new Error("The player is not in the page.");
    return this.#session.call(name, argument);
  }

  #warn(message) {
    if (!this.#warnings.has(message)) console.warn(`<raft-playground>: ${message}`);
    this.#warnings.add(message);
  }

  #warnOfUnknownAttributes() {
    for (const name of this.getAttributeNames()) {
      if (!ATTRIBUTES.includes(name) && !GLOBAL_ATTRIBUTE.test(name))
        this.#warn(`Ignoring the unknown attribute "${name}".`);
    }
  }

  /** Returns the value of an enumerated attribute, or "" if it is missing or invalid. */
  #keyword(name) {
    const value = this.getAttribute(name)?.toLowerCase() ?? "";
    if (!value || KEYWORDS[name].includes(value)) return value;
    this.#warn(`Ignoring ${name}="${value}". Valid values are ${KEYWORDS[name].join(", ")}.`);
    return "";
  }

  #readInlineText() {
    // The text is remembered because client-side routers, such as MkDocs Material's, replace scripts.
    this.#inlineText =
      this.querySelector('script[type="text/raft"]')?.textContent ?? this.#inlineText;
  }

  /** Returns the settings that cannot change without restarting the run. */
  #settings() {
    const { player, scenario, src, link, recording, seed, start, end, speed, views } = this;
    const text = SOURCE_ATTRIBUTES.some((name) => this[name])
      ? this.text
      : this.#inlineText.replace(/^\n/, "");

    const ui = this.#keyword("ui");
    const query = { scenario, seed, start, end, speed, views, ui };
    for (const flag of ["loop", "notap"]) query[flag] = this[flag] ? "1" : "";
    return { player, src, text, link, recording, query };
  }

  #scheduleUpdate() {
    queueMicrotask(() => this.#update());
  }

  /** Applies the current attributes and children. Does nothing if they have not changed. */
  #update() {
    if (!this.isConnected) return;
    this.#warnOfUnknownAttributes();
    this.#updateSize();

    // Beside an inline poster, the other children are only for print.
    const hasChildren = this.querySelector(":scope > :not(script)") !== null;
    this.#box.classList.toggle("has-children", hasChildren);
    const hasPoster = hasChildren && !this.#inlinePoster;

    this.#readInlineText();
    const settings = this.#settings();
    const key = JSON.stringify(settings);
    // An element that has only been moved keeps its poster, and any early press.
    if (key !== this.#sessionKey) this.#removeFigurePoster();
    this.#box.classList.toggle("has-poster", hasPoster && !this.#figurePoster);
    if (!this.#session || key !== this.#sessionKey) {
      this.#sessionKey = key;
      this.#startSession(settings);
    }

    if (this.together) scheduler.remove(this.#session);
    this.#updateLoading();
    this.#updateTitle(settings);
    this.#updateTheme();
  }

  get #inlinePoster() {
    return this.querySelector(":scope > script[data-poster-height]");
  }

  /** Sets the height that the element has unless the page chooses one. */
  #setAutomaticHeight(heightPx) {
    const { style } = this.#spacer;
    if (heightPx > 0) style.minHeight = style.maxHeight = `${Math.min(heightPx, MAX_HEIGHT_PX)}px`;
  }

  #updateSize() {
    const { style } = createElement("div");
    for (const side of ["width", "height"]) {
      // The result is parsed again as a style sheet, and var() accepts almost any text. Without
      // quotes, semicolons and braces, a value cannot escape its declaration.
      if (/^[\w\s.,%()*/+-]+$/.test(this[side]))
        style[side] = /^[\d.]+$/.test(this[side]) ? `${this[side]}px` : this[side];
    }
    this.#sizeSheet.replaceSync(`:host { ${style.cssText} }`);
  }

  #updateLoading() {
    const loading = this.#keyword("loading") || "lazy";
    if (loading === "eager" || (loading === "lazy" && this.#session.isNear))
      this.#session.wanted.resolve();
    this.#button.hidden = loading !== "click" || this.#session.isLoading || !!this.#figurePoster;
    this.#box.classList.toggle("is-loading", this.#button.hidden);
  }

  #updateTitle({ text, query }) {
    const name = query.scenario
      .replaceAll("-", " ")
      .replace(/^./, (letter) => letter.toUpperCase());
    const scenarioTitle = /^[ \t]*title[ \t]+"(.*?)"/m.exec(text)?.[1];
    const title = this.title || scenarioTitle || name || "Raft playground";

    this.#button.lastChild.textContent = title;
    this.#button.setAttribute("aria-label", `Play: ${title}`);
    this.#box.dataset.title = title;
    this.#session.title = title;
    if (this.#session.frame) this.#session.frame.title = title;
  }

  /** Sets the theme of the player, which is transparent if the page has the same theme. */
  #updateTheme() {
    const chosen = this.#keyword("theme");
    const session = this.#session;
    if (!session?.isLoading && !this.#figurePoster) return;

    const brightness = textBrightness(this);
    const page = brightness > 128 ? "dark" : "light";
    // Some light pages have gray text, for example in quotations.
    const isCertain = page === "light" || brightness > 155;
    const theme = chosen === "light" || chosen === "dark" ? chosen : page;
    const appearance = { theme, transparent: theme === page && isCertain };
    this.#figurePoster?.setAppearance(appearance);
    session?.post({ appearance });
    // Browsers paint an opaque background behind a frame whose color scheme differs from its own.
    session?.frame?.style.setProperty("color-scheme", theme);
  }

  /**
   * Shows a figure's poster, unless the player is faster or the page has its own. If the page's is
   * the figure's first picture, the prerendered steps replace it.
   */
  async #showFigurePoster(session, settings) {
    const hasPoster = this.#box.classList.contains("has-poster");
    if (this.#figurePoster || (hasPoster && !this.querySelector(":scope > .figure-picture")))
      return;

    // The player works without a poster, and reports whatever is wrong with the settings.
    const poster = await FigurePoster.load(settings, this.#inlinePoster).catch(() => null);
    const hasLeftScript = this.#taps.some(([name]) => name !== "press");
    if (!poster || (hasPoster && (!poster.figure || hasLeftScript))) return;
    // A picture that answers no press must not cover the button that loads the player.
    if (!poster.figure) await session.wanted.promise.catch(() => {});
    if (session.signal.aborted || session.isReady) return;

    const hadFocus = this.matches(":focus-within");
    this.#figurePoster = poster;
    this.#updateTheme();
    this.#updateLoading();
    this.#setAutomaticHeight(poster.heightPx);
    this.#box.classList.remove("has-poster");
    this.#box.classList.add("has-figure");
    this.#alert.before(poster.host);
    if (hadFocus && !session.frame?.matches(":focus")) poster.focus();
    if (poster.figure && this.#taps.splice(0).length > 0) poster.figure.press();
  }

  #removeFigurePoster() {
    this.#figurePoster?.host.remove();
    this.#figurePoster = null;
    this.#taps = [];
    this.#box.classList.remove("has-figure");
  }

  /** Keeps a tap on a figure's poster for the player, unless the poster answers it. */
  #keepTap(target) {
    const control = target.closest?.("[data-command=figure], .figure-picture .server");
    if (!control || control.hasAttribute("aria-disabled") || this.#session?.isReady) return;

    const server = control.querySelector(".name")?.textContent.replace("S", "");
    if ((server && this.notap) || this.#figurePoster?.answers(server)) return;

    const verb = control.matches(".down") ? "restart" : "crash";
    this.#taps.push(server ? ["act", `${verb} ${server}`] : ["press"]);
    control.setAttribute("aria-disabled", "true");
    if (server) this.#session?.demand();
  }

  #startSession(settings) {
    this.#session?.close(
      new DOMException("The player was restarted with new settings.", "AbortError"),
    );
    const session = new Session(this);
    this.#session = session;
    this.#box.classList.remove("connected", "revealed", "failed");
    this.#alert.hidden = true;
    if (this.#inlinePoster) this.#setAutomaticHeight(inlineHeightPx(this.#inlinePoster));

    this.#watchViewport(session);
    this.#load(session, settings).catch((error) =>
      this.#fail(session, error.message, { isDownload: error instanceof DownloadError }),
    );
  }

  #watchViewport(session) {
    const near = new IntersectionObserver(
      (entries) => {
        session.isNear = entries.at(-1).isIntersecting;
        if (session.isNear) session.near.resolve();
        this.#updateLoading();
      },
      { rootMargin: LAZY_MARGIN },
    );
    const visible = new IntersectionObserver((entries) => {
      session.isInViewport = entries.at(-1).isIntersecting;
      // A slide may get its colors only when it is shown.
      this.#updateTheme();
      scheduler.update();
    });
    for (const observer of [near, visible]) until(session.signal, observer).observe(this);
  }

  async #load(session, settings) {
    await Promise.race([session.near.promise, session.wanted.promise]);
    this.#followPageTheme(session.signal);
    const poster = this.#showFigurePoster(session, settings);

    await session.wanted.promise;
    session.isLoading = true;
    const hadFocus = this.#button.matches(":focus");
    this.#updateLoading();

    const { src, link, recording, query } = settings;
    if ([query.scenario, src, settings.text, link, recording].filter(Boolean).length !== 1) {
      throw new Error("Set exactly one of the attributes scenario, src, text, link and recording.");
    }

    const player = await fetchPlayer(settings.player, this.#failedDownloads > 0);
    const timeout = new Promise((resolve) => setTimeout(resolve, POSTER_HEAD_START_MS));
    await Promise.race([poster, timeout, session.needed.promise]);
    const getModule = preloadModule(player);
    const text = src ? await fetchFile("src", src, player) : settings.text;
    if (recording) session.recording = await fetchFile("recording", recording, player);
    if (session.signal.aborted) return;
    if (!query.scenario && !link && !recording && !text.trim())
      throw new Error("The scenario is empty.");

    const fragment = text ? new URLSearchParams({ text }).toString() : link.replace(/^[^#]*#?/, "");
    session.targetOrigin = player.targetOrigin;
    session.frame = createFrame(player, this.#frameQuery(settings), fragment);
    session.frame.title = session.title;
    this.#connect(session, player, getModule);
    this.#box.append(session.frame);
    if (hadFocus) session.frame.focus();
  }

  #frameQuery({ query, recording }) {
    const search = new URLSearchParams(Object.entries(query).filter(([, value]) => value));
    // A recording opens at its violation, even after a click.
    const autoplay = this.autoplay || (this.#keyword("loading") === "click" && !recording);
    search.set("autoplay", autoplay ? "1" : "0");
    if (recording) search.set("recording", "file");
    return search.toString();
  }

  /** Listens to the frame until the session ends. Fails if the frame does not answer in time. */
  #connect(session, player, getModule) {
    const { frame, signal } = session;
    let timeout;

    const onLoad = () => {
      const fail = async () => this.#fail(session, await explainSilence(player));
      clearTimeout(timeout);
      timeout = setTimeout(fail, HANDSHAKE_TIMEOUT_MS);
      this.#updateTheme();
      // Google's translator would otherwise apply the frame's `translate` to the player as well.
      if (frame.contentDocument) frame.contentDocument.documentElement.translate = this.translate;
      const wasClicked = this.#keyword("loading") === "click";
      session.post({ hello: true, recording: session.recording, wasClicked });
    };
    frame.addEventListener("load", onLoad, { signal });

    const onMessage = ({ source, data, ports }) => {
      if (source !== frame.contentWindow || data?.raftworks !== PROTOCOL) return;
      if (data.module) return this.#sendModule(session, getModule(data.module), ports[0]);
      clearTimeout(timeout);
      this.#receive(session, data);
    };
    addEventListener("message", onMessage, { signal });
  }

  async #sendModule(session, download, port) {
    const bytes = await download;
    if (bytes !== STALLED) {
      port?.postMessage(bytes);
    } else if ("duration" in session.state) {
      // A running player keeps its run, and requests the module directly.
      port?.postMessage(null);
    } else {
      this.#fail(session, "The download has stalled. Check the connection.", { isDownload: true });
    }
  }

  #followPageTheme(signal) {
    const onThemeChange = () => {
      this.#updateTheme();
      setTimeout(() => this.#updateTheme(), THEME_TRANSITION_MS);
    };

    darkPreference().addEventListener("change", onThemeChange, { signal });
    const themeSwitches = until(signal, new MutationObserver(onThemeChange));
    for (const node of [document.documentElement, document.body])
      themeSwitches.observe(node, { attributes: true });
    // The head holds <meta name="color-scheme">, and the style sheets that extensions add.
    themeSwitches.observe(document.head, { attributes: true, childList: true, subtree: true });
  }

  /** Handles a message of the player, which may be untrusted. */
  #receive(session, data) {
    this.#box.classList.add("connected");
    if (data.failure) {
      const message = String(data.failure).slice(0, MAX_FAILURE_CHARS);
      return this.#fail(session, message, { isDownload: data.isDownload === true });
    }

    // The poster would hide the progress of a replay, or the news of a lost connection.
    if (data.hasStatus) this.#box.classList.add("revealed");
    if (data.state) session.state = { ...data.state };
    this.#setAutomaticHeight(data.height);
    if ("answer" in data) session.settle(data);
    if (PLAYER_EVENTS.includes(data.event)) this.#relayEvent(session, data);
  }

  /** Reveals the player, which is ready, and performs what the reader has done to its poster. */
  async #replacePoster(session) {
    const poster = this.#figurePoster;
    if (poster?.figure) await this.#takeOver(session, poster.figure);
    const taps = this.#taps;

    // The focus would disappear with the poster.
    if (this.querySelector(":focus") || poster?.host.matches(":focus-within")) {
      session.frame.focus({ preventScroll: true });
      session.post({ focus: true });
    }
    this.#removeFigurePoster();
    this.#box.classList.add("revealed");

    this.#failedDownloads = 0;
    session.isReady = true;
    session.ready.resolve();
    // An earlier tap may have made a later one impossible.
    for (const tap of taps) session.call(...tap).catch(console.warn);
  }

  /** Brings the player to the step at which the prerendered `figure` waits next. */
  async #takeOver(session, figure) {
    await Promise.race([figure.arrival, session.needed.promise]);
    if (session.signal.aborted) throw session.signal.reason;
    figure.stop();
    await session.send("takeOver", { step: figure.step, isPlaying: figure.isPlaying });
  }

  #relayEvent(session, { event, detail }) {
    if (event === "ready") {
      this.#replacePoster(session).catch((error) => this.#fail(session, error.message));
    } else if (event === "play") {
      // The idle heartbeats of a figure must not pause another player.
      if (!this.together && this.#keyword("ui") !== "button")
        scheduler.played(session, this.autoplay && !session.hasPlayed);
      session.hasPlayed = true;
    } else if (event === "pause") {
      scheduler.paused(session);
    }

    this.dispatchEvent(new CustomEvent(event, { detail }));
  }

  /** Ends the session, and shows `message`. A failed download is retried a few times. */
  #fail(session, message, { isDownload = false } = {}) {
    if (session.signal.aborted) return;
    session.close(new Error(message));
    console.error(`<raft-playground>: ${message}`);

    this.#box.classList.remove("revealed");
    this.#box.classList.add("failed");
    // The image that was meant for print is better than no picture.
    if (this.#inlinePoster && !this.#figurePoster) this.#box.classList.add("has-poster");
    this.#alert.textContent = `Raft playground: ${message}`;
    this.#alert.hidden = false;

    // The cause may have been a lost connection.
    const retry = () => {
      if (this.#session !== session) return;
      this.#startSession(this.#settings());
      this.#update();
    };
    addEventListener("online", retry, { once: true });
    const delayMs = isDownload && RETRY_DELAYS_MS[this.#failedDownloads++];
    if (delayMs) setTimeout(retry, delayMs);

    this.dispatchEvent(new CustomEvent("error", { detail: { message } }));
  }
}

for (const name of STRING_ATTRIBUTES) {
  Object.defineProperty(RaftPlaygroundElement.prototype, name, {
    configurable: true,
    get() {
      return this.getAttribute(name) ?? "";
    },
    set(value) {
      // React sets `ui` to true for <raft-playground ui />.
      if (value == null || value === false) this.removeAttribute(name);
      else this.setAttribute(name, value === true ? "" : value);
    },
  });
}

for (const name of BOOLEAN_ATTRIBUTES) {
  Object.defineProperty(RaftPlaygroundElement.prototype, name, {
    configurable: true,
    get() {
      return this.hasAttribute(name);
    },
    set(value) {
      this.toggleAttribute(name, Boolean(value));
    },
  });
}

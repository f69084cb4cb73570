// <raft-playground scenario="leader-crash" start="0.6s"></raft-playground>: a living Raft
// cluster in a page. This script makes the frame that the player lives in and talks to it;
// it touches nothing else. Documented in docs/embed-web-page.md.

const HERE = new URL("./", import.meta.url).href;
const VERSION = 1;
/** What stands in the frame's address, by the attribute that says it. */
const ADDRESS = ["scenario", "seed", "start", "speed", "theme", "lang", "views", "controls"];
const ALL = [...ADDRESS, "end", "loop", "autoplay", "together", "src", "player", "loading", "link", "width", "height", "title"];
/** Attributes that any element may have; those of frameworks are no plain words. */
const EVERYWHERE = /^(on.*|.*[^a-z].*|accesskey|autofocus|class|dir|draggable|exportparts|hidden|id|inert|is|item[a-z]+|lang|nonce|part|popover|role|slot|spellcheck|style|tabindex|translate)$/;

const PAPER = ["beforeprint", "afterprint"];

const seconds = (text, name) => {
  if (text == null) return undefined;
  const [, number, unit] = /^([\d.]+)(us|ms|s)$/.exec(text.trim()) ?? [];
  if (number) return Math.round(number * { us: 1, ms: 1e3, s: 1e6 }[unit]) / 1e6;
  throw new Error(`${name}="${text}": expected a time such as 1.2s or 600ms`);
};

const SYSTEM = matchMedia("(prefers-color-scheme: dark)");

/** Whether the page around this element is dark now, by whatever switch it has. */
const isDark = (element) => {
  const pen = document.createElement("canvas").getContext("2d", { willReadFrequently: true });
  for (let it = element; it; it = it.parentElement ?? it.getRootNode().host) {
    pen.clearRect(0, 0, 1, 1);
    pen.fillStyle = getComputedStyle(it).backgroundColor;
    pen.fillRect(0, 0, 1, 1);
    const [red, green, blue, opaque] = pen.getImageData(0, 0, 1, 1).data;
    if (opaque > 127) return 0.3 * red + 0.6 * green + 0.1 * blue < 110;
  }
  const scheme = getComputedStyle(document.documentElement).colorScheme;
  return /dark/.test(scheme) && (!/light/.test(scheme) || SYSTEM.matches);
};

class RaftPlayground extends HTMLElement {
  static observedAttributes = ALL;

  #frame;
  /** The scenario that stood in the element: it is still there when the element is moved. */
  #own;
  #state = {};
  #calls = new Map();
  #next = 0;
  /** Settled when the player answers, or cannot any more. */
  #ready;
  #run = 0;
  /** Whoever asks the player for something does not wait until a reader scrolls to it. */
  #asked = false;
  #theme;
  #host = new MutationObserver(() => this.#follow());
  #isSeen = false;
  /** Whether it waits while another one plays. */
  #waits = false;
  /** Whether nobody has started it yet. */
  #isNew = true;

  /** Those that would play, and the one of them that does. */
  static #eager = new Set();
  static #active;
  static #sight = new IntersectionObserver((all) => {
    for (const { target, isIntersecting } of all) target.#isSeen = isIntersecting;
    RaftPlayground.#share();
  });

  /** One plays at a time: whoever was started last, or else the first that is seen. */
  static #share(started) {
    const seen = [...this.#eager].filter((it) => it.#isSeen);
    this.#active = [started, this.#active].find((it) => seen.includes(it)) ?? seen[0];
    for (const it of seen) {
      const waits = it !== this.#active;
      if (waits !== it.#waits) it.#post({ call: -1, name: waits ? "pause" : "play" });
      it.#waits = waits;
    }
  }

  connectedCallback() {
    this.#begin();
  }

  disconnectedCallback() {
    this.#stop();
  }

  attributeChangedCallback(name, before, now) {
    if (!this.#run || before === now || !this.isConnected) return;
    // Several at once are one change.
    const run = this.#run;
    queueMicrotask(() => {
      if (run !== this.#run || !this.isConnected) return;
      this.#stop();
      this.#begin();
    });
  }

  #begin() {
    const ready = {};
    ready.promise = new Promise((resolve, reject) => Object.assign(ready, { resolve, reject }));
    ready.promise.catch(() => {});
    this.#ready = ready;
    this.#run += 1;
    window.addEventListener("message", this.#hear);
    for (const type of PAPER) window.addEventListener(type, this.#print);
    RaftPlayground.#sight.observe(this);
    this.#isNew = true;
    const run = this.#run;
    this.#start(run).catch((error) => {
      if (run === this.#run && this.isConnected) this.#fail(error.message);
    });
  }

  #stop() {
    window.removeEventListener("message", this.#hear);
    for (const type of PAPER) window.removeEventListener(type, this.#print);
    RaftPlayground.#sight.unobserve(this);
    this.#isSeen = this.#waits = false;
    this.#leave();
    this.#host.disconnect();
    SYSTEM.removeEventListener("change", this.#follow);
    this.#heard();
    this.querySelectorAll(":scope > [data-raft-playground]").forEach((it) => it.remove());
    this.#frame = undefined;
    this.#show(true);
    const gone = new Error("this player is not in the page any more");
    this.#ready.reject(gone);
    for (const { reject } of this.#calls.values()) reject(gone);
    this.#calls.clear();
  }

  async #start(run) {
    this.#room();
    for (const { name } of this.attributes) {
      if (!ALL.includes(name) && !EVERYWHERE.test(name)) {
        throw new Error(`there is no attribute "${name}"; there are ${ALL.join(", ")}`);
      }
    }
    this.#own ??= this.querySelector('script[type="text/raft"]')?.textContent;
    const src = this.getAttribute("src");
    const link = this.getAttribute("link");
    const sources = [this.getAttribute("scenario"), src, link, this.#own].filter((it) => it != null).length;
    if (sources !== 1) throw new Error("one of scenario, src, link and a script of type text/raft has to say what is played");
    const start = seconds(this.getAttribute("start"), "start") ?? 0;
    const end = seconds(this.getAttribute("end"), "end");
    if (end <= start) throw new Error(`end="${this.getAttribute("end")}" is not after the start`);
    if (this.hasAttribute("loop") && end == null) throw new Error("loop needs an end, such as end=\"3s\"");
    let text = this.#own;
    if (src != null) {
      const answer = await fetch(src);
      if (!answer.ok) throw new Error(`src="${src}": ${answer.status}`);
      text = await answer.text();
      if (run !== this.#run || !this.isConnected) return;
    }
    if (text != null && !text.trim()) throw new Error("the scenario is empty");

    const folder = new URL((this.getAttribute("player") ?? HERE).replace(/\/*$/, "/"), document.baseURI);
    const plays = this.hasAttribute("autoplay") || this.getAttribute("loading") === "click";
    const query = new URLSearchParams({ autoplay: plays ? "1" : "0" });
    for (const name of ADDRESS) if (this.hasAttribute(name)) query.set(name, this.getAttribute(name));
    let fragment = text == null ? "" : `#${new URLSearchParams({ text: text.replace(/^\n/, "") })}`;
    // As Share copies it: only what it says of the moment counts.
    if (link != null) fragment = link.replace(/^[^#]*/, "");
    const frame = document.createElement("iframe");
    frame.src = new URL(`embed.html?${query}${fragment}`, folder);
    frame.title = this.getAttribute("title") ?? "Raft playground";
    frame.loading = this.#asked ? "eager" : (this.getAttribute("loading") ?? "lazy");
    frame.allow = "fullscreen";
    frame.dataset.raftPlayground = "";
    frame.addEventListener("load", () => {
      this.#theme = undefined;
      this.#post({ hello: { end: end ?? null, loop: this.hasAttribute("loop") } });
      const wait = setTimeout(() => this.#fail(`no player answers at ${folder}`), 3_000);
      this.#heard = () => clearTimeout(wait);
    });
    // What stands in the element, such as a picture, stays until the player is there.
    frame.style.cssText = "display:block;width:100%;height:100%;border:0;position:absolute;inset:0;opacity:0";
    this.#ready.promise.then(() => {
      this.#show(false);
      frame.style.opacity = "";
    }, () => {});
    this.#frame = frame;
    if (this.getAttribute("loading") === "click" && !this.#asked) this.#offer();
    else this.append(frame);
  }

  /** Shows what the author put into the element, or the player. */
  #show(isStill) {
    for (const it of this.children) if (it !== this.#frame) it.style.display = isStill ? "" : "none";
    for (const it of [...this.childNodes]) if (it.nodeType === Node.TEXT_NODE) it.remove();
  }

  /** On paper, the picture stands for the player. */
  #print = ({ type }) => {
    if (!this.#frame?.isConnected || this.#frame.style.opacity || !this.querySelector(":scope > :not(iframe, script)")) return;
    this.#show(type === PAPER[0]);
    this.#frame.style.display = type === PAPER[0] ? "none" : "block";
  };

  /** What came of it for the others, when it was started or has stopped. */
  #turn(event) {
    const eager = RaftPlayground.#eager;
    if (event === "play") {
      eager.add(this);
      this.#waits = false;
      // Whoever begins by itself takes nobody's turn.
      RaftPlayground.#share(this.#isNew && this.hasAttribute("autoplay") ? undefined : this);
      this.#isNew = false;
    } else if (event === "ended" && !this.hasAttribute("loop")) {
      this.#leave();
    } else if (event === "pause" && !this.#waits && eager.has(this)) {
      // The reader wants quiet, and not the next one.
      for (const it of eager) if (it.#isSeen) eager.delete(it);
    }
  }

  #leave() {
    if (RaftPlayground.#eager.delete(this)) RaftPlayground.#share();
  }

  #heard = () => {};
  /** Whether its height was decided here. */
  #isFree = false;

  /** As large as the attributes or the style sheet say; else four wide and three high. */
  #room() {
    const look = getComputedStyle(this);
    if (look.display === "inline") this.style.display = "block";
    if (look.position === "static") this.style.position = "relative";
    for (const side of ["width", "height"]) {
      const size = this.getAttribute(side);
      if (size) this.style[side] = /^\d+$/.test(size) ? `${size}px` : size;
    }
    this.style.maxWidth ||= "100%";
    // Whether what stands in it decides how high it is.
    const probe = document.createElement("div");
    probe.style.height = "9999px";
    const before = this.offsetHeight;
    this.append(probe);
    // Where it is hidden for now, nothing has a height.
    const isFree = this.getClientRects().length ? this.offsetHeight !== before : look.height === "auto";
    probe.remove();
    if (isFree && look.aspectRatio === "auto") {
      this.style.aspectRatio = "4 / 3";
      // On a phone, words stand above the picture.
      this.style.minHeight ||= "480px";
      this.#isFree = true;
    }
  }

  /** Nothing is loaded before the reader wants it. */
  #offer() {
    const button = document.createElement("button");
    button.type = "button";
    button.dataset.raftPlayground = "";
    button.textContent = "\u25b6";
    button.ariaLabel = `Play: ${this.#frame.title}`;
    button.style.cssText = "position:absolute;inset:0;margin:auto;width:64px;height:64px;border-radius:50%;border:2px solid;font-size:24px;cursor:pointer";
    button.addEventListener("click", () => this.#load());
    this.append(button);
  }

  /** Makes a frame that waits load now. */
  #load() {
    this.#asked = true;
    if (!this.#frame) return;
    this.#frame.loading = "eager";
    if (!this.#frame.isConnected) this.append(this.#frame);
    this.querySelector(":scope > button[data-raft-playground]")?.remove();
  }

  #fail(message) {
    console.error(`<raft-playground>: ${message}`);
    this.#frame?.remove();
    this.#frame = undefined;
    this.#ready.reject(new Error(message));
    if (this.#isFree) this.style.aspectRatio = this.style.minHeight = "";
    const said = document.createElement("p");
    said.textContent = `Raft playground: ${message}`;
    said.dataset.raftPlayground = "";
    said.setAttribute("role", "alert");
    // Below a picture, or on it where there is no room below.
    if (!this.#isFree) said.style.cssText = "position:absolute;inset:auto 0 0;margin:0;padding:8px;background:canvas;color:canvastext";
    this.append(said);
    this.dispatchEvent(new CustomEvent("error", { detail: { message } }));
  }

  #post(message) {
    this.#frame?.contentWindow?.postMessage({ raftworks: VERSION, ...message }, "*");
  }

  #hear = ({ source, data }) => {
    if (!this.#frame || source !== this.#frame.contentWindow || data?.raftworks !== VERSION) return;
    this.#heard();
    if (data.state) this.#state = data.state;
    if (data.event === "ready") {
      this.#ready.resolve();
      if (["auto", null].includes(this.getAttribute("theme"))) {
        this.#follow();
        for (const it of [document.documentElement, document.body]) this.#host.observe(it, { attributes: true });
        SYSTEM.addEventListener("change", this.#follow);
      }
    }
    if (!this.hasAttribute("together")) this.#turn(data.event);
    if (data.event === "error") return this.#fail(data.detail.message);
    if (data.event) this.dispatchEvent(new CustomEvent(data.event, { detail: data.detail }));
    if (data.answer != null) {
      const { resolve, reject } = this.#calls.get(data.answer) ?? {};
      this.#calls.delete(data.answer);
      if (data.error) reject?.(new Error(data.error));
      else resolve?.(data.value);
    }
  };

  /** Keeps the player as light or dark as the page, also while colours fade. */
  #follow = () => {
    const tell = () => {
      const theme = isDark(this) ? "dark" : "light";
      if (theme !== this.#theme) this.#post({ theme });
      this.#theme = theme;
    };
    tell();
    setTimeout(tell, 500);
  };

  async #call(name, argument) {
    if (!this.isConnected) throw new Error("this player is not in the page");
    // An attribute that was just changed comes first.
    await undefined;
    this.#load();
    await this.#ready.promise;
    const call = this.#next++;
    const answer = new Promise((resolve, reject) => this.#calls.set(call, { resolve, reject }));
    this.#post({ call, name, argument });
    return answer;
  }

  async #number(name, call, value, isRight, expected) {
    if (!isRight(value)) throw new TypeError(`${name}: expected ${expected}, not ${JSON.stringify(value)}`);
    return this.#call(call, value);
  }

  play() { return this.#call("play"); }
  pause() { return this.#call("pause"); }
  step(events = 1) { return this.#number("step", "step", events, Number.isInteger, "a whole number of events"); }
  seek(time) { return this.#number("seek", "seek", time, (it) => it >= 0 && Number.isFinite(it), "seconds from 0 on"); }
  act(line) { return this.#call("act", line); }
  state() { return this.#call("state"); }
  digest() { return this.#call("digest"); }
  toLink() { return this.#call("link"); }

  get currentTime() { return this.#state.time ?? 0; }
  set currentTime(time) { this.seek(time).catch(console.error); }
  get duration() { return this.#state.duration ?? NaN; }
  get paused() { return this.#state.paused ?? true; }
  get playbackRate() { return this.#state.speed ?? 0; }
  set playbackRate(speed) {
    this.#number("playbackRate", "speed", speed, (it) => it > 0 && Number.isFinite(it), "a number above 0").catch(console.error);
  }
}

// Two versions on a page: the first one serves all.
if (!customElements.get("raft-playground")) customElements.define("raft-playground", RaftPlayground);

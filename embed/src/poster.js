// The poster of a figure.

import { PrerenderedFigure } from "../../crates/view/src/app/figure/prerendered/prerendered.js";
import { FIGURE_STYLES } from "./styles.js";
import { createElement } from "./support.js";
import {
  fetchPlayerFile,
  fetchPoster,
  httpUrl,
  isDefaultPlayer,
  isShapesAndText,
  playerUrl,
} from "./trust.js";

/** Returns the name of the poster's file, if the settings show a ready-made figure from its start. */
function posterFileOf({ src, query }, player) {
  const name = /([\w-]+)\.raft$/.exec(src)?.[1];
  const isReadyMade = httpUrl(src)?.href === new URL(`figures/${name}.raft`, player).href;
  const isChanged = query.ui !== "button" || query.seed || query.start || query.views;
  return isReadyMade && !isChanged ? `figures/${name}.figure.html` : null;
}

/**
 * Stands in for a figure while its player loads. It has the first picture, caption and button, or
 * every step if the build has prerendered them.
 */
export class FigurePoster {
  /** Has a shadow root of its own, so that its styles apply neither to the page nor to the element. */
  host = createElement("div", { className: "figure" });
  /** Plays the steps, if the poster has them. */
  figure = null;
  heightPx;
  #root = createElement("div", { className: "root" });

  /**
   * Resolves to the poster for `settings`, or to null if there is none. `inline` is the
   * <script> in which the mdBook preprocessor has put one.
   */
  static async load(settings, inline) {
    const player = playerUrl(settings.player);
    const file = posterFileOf(settings, player);
    if (!inline && !file) return null;

    // Another folder of the page's origin may hold uploads. `fetchPoster` can tell from the headers
    // of the poster's file, but an inline poster has none.
    const isLocalFile = !inline && player.origin === location.origin;
    if (!isDefaultPlayer(player) && !isLocalFile) return null;

    const [poster, styles] = await Promise.all([
      inline ? readInlinePoster(inline) : fetchPoster(file, player),
      fetchPlayerFile("figures/posters.css", player).then((response) => response.text()),
    ]);
    return new FigurePoster(poster, styles, settings.query);
  }

  /** Throws unless the poster has only shapes and text. Until then, its nodes are inert. */
  constructor({ source, heightPx }, styles, { seed, start, end, speed, views, notap }) {
    const parts = [".figure-picture", ".figure-controls"].map((part) => source.querySelector(part));
    if (!parts.every(isShapesAndText)) throw new Error("A poster may have only shapes and text.");

    this.heightPx = heightPx;
    this.#root.append(...parts);
    const remove = (selector) => {
      for (const node of this.#root.querySelectorAll(selector)) node.remove();
    };
    if (notap) remove(".tap-hint");
    if (seed || start || end || speed || views) remove(".figure-steps, .tool");
    if (this.#root.querySelector(".figure-steps")) this.figure = new PrerenderedFigure(this.#root);

    const sheet = new CSSStyleSheet();
    sheet.replaceSync(styles.replaceAll(":root", ".root") + FIGURE_STYLES);
    const shadow = this.host.attachShadow({ mode: "open" });
    shadow.adoptedStyleSheets = [sheet];
    shadow.append(this.#root);
  }

  setAppearance({ theme, transparent }) {
    this.#root.dataset.theme = theme;
    this.#root.classList.toggle("opaque", !transparent);
  }

  focus() {
    this.#root.querySelector("button")?.focus({ preventScroll: true });
  }

  /**
   * Performs a tap on a server, or on the button if `server` is undefined. Returns false if only the
   * player can do that.
   */
  answers(server) {
    const { figure } = this;
    if (!figure || figure.isStopped) return false;
    // The figure listens to its own buttons.
    if (!server) return true;
    if (server === figure.invitedServer) {
      figure.press();
      return true;
    }

    figure.stop();
    this.#root.querySelector("[aria-live]").textContent = "Loading the simulator…";
    return false;
  }
}

export const inlineHeightPx = (inline) => Number(inline.dataset.posterHeight);

function readInlinePoster(inline) {
  const source = new DOMParser().parseFromString(inline.textContent, "text/html");
  return { source, heightPx: inlineHeightPx(inline) };
}

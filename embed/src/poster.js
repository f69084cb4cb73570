// The poster of a figure.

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

/** The first picture, caption and button of a figure, which stand in for it while its player loads. */
export class FigurePoster {
  /** Has a shadow root of its own, so that its styles apply neither to the page nor to the element. */
  host = createElement("div", { className: "figure" });
  /** The calls that the reader's taps stand for, each as a name and an argument. */
  taps = [];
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

    const fetchStyles = async (name) => (await fetchPlayerFile(name, player)).text();
    const [poster, ...styles] = await Promise.all([
      inline ? readInlinePoster(inline) : fetchPoster(file, player),
      ...["cluster.css", "figure.css"].map(fetchStyles),
    ]);
    return new FigurePoster(poster, styles.join(""));
  }

  /** Throws unless the poster has only shapes and text. Until then, its nodes are inert. */
  constructor({ source, heightPx }, styles) {
    const parts = [".figure-picture", ".figure-controls"].map((part) => source.querySelector(part));
    if (!parts.every(isShapesAndText)) throw new Error("A poster may have only shapes and text.");

    this.heightPx = heightPx;
    this.#root.append(...parts);
    this.#root.addEventListener("click", ({ target }) => this.#keepTap(target));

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

  #keepTap(target) {
    const control = target.closest("[data-command=figure], .server");
    if (!control || control.hasAttribute("aria-disabled")) return;
    control.setAttribute("aria-disabled", "true");

    const server = control.querySelector(".name")?.textContent.replace("S", "");
    const verb = control.matches(".down") ? "restart" : "crash";
    this.taps.push(server ? ["act", `${verb} ${server}`] : ["press"]);
  }
}

export const inlineHeightPx = (inline) => Number(inline.dataset.posterHeight);

function readInlinePoster(inline) {
  const source = new DOMParser().parseFromString(inline.textContent, "text/html");
  return { source, heightPx: inlineHeightPx(inline) };
}

// Defines the element. The build joins this folder into `raft-playground.js`.

import { RaftPlaygroundElement } from "./element.js";
import { UNSUPPORTED } from "./failures.js";
import { createElement } from "./support.js";

/** Returns whether the element can start. Before 16.4, Safari cannot construct a style sheet. */
function isSupported() {
  try {
    new CSSStyleSheet().replaceSync("");
    return true;
  } catch {
    return false;
  }
}

/** Takes the place of the element where it cannot start, so that no poster waits for it forever. */
class UnsupportedElement extends (globalThis.HTMLElement ?? class {}) {
  constructor() {
    super();
    const message = createElement("p", {}, UNSUPPORTED);
    message.setAttribute("role", "alert");
    this.attachShadow({ mode: "open" }).append(message);
  }
}

// If a page loads two copies of this script, the first one wins.
if (globalThis.customElements && !customElements.get("raft-playground")) {
  customElements.define(
    "raft-playground",
    isSupported() ? RaftPlaygroundElement : UnsupportedElement,
  );
}

// Small helpers for the DOM and for promises.

export function createElement(tag, properties = {}, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

/** Draws a round play button. */
export function createPlayIcon() {
  const draw = (tag, attributes) => {
    const shape = document.createElementNS("http://www.w3.org/2000/svg", tag);
    for (const [name, value] of Object.entries(attributes)) shape.setAttribute(name, value);
    return shape;
  };

  const icon = draw("svg", { viewBox: "0 0 76 76", "aria-hidden": "true" });
  icon.append(
    // The triangle is a hole in the disc, so it stays visible if an extension recolors both.
    draw("path", {
      d: "M2 38a36 36 0 0 0 72 0a36 36 0 0 0-72 0zM28 21l28 17-28 17z",
      fill: "#17191d",
      stroke: "#fff",
      "stroke-width": 2,
    }),
  );
  return icon;
}

/** Returns a promise together with the functions that settle it. */
export function deferred() {
  const result = {};
  result.promise = new Promise((resolve, reject) => Object.assign(result, { resolve, reject }));
  // Only callers that await the promise need to see a rejection.
  result.promise.catch(() => {});
  return result;
}

/** Calls an observer's `disconnect` when the signal aborts. Returns the observer. */
export function until(signal, observer) {
  signal.addEventListener("abort", () => observer.disconnect());
  return observer;
}

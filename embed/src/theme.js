// Reads the theme of the page.

import { createElement } from "./support.js";

/** Time after which the page's text color is read again, in case its theme switch is animated. */
export const THEME_TRANSITION_MS = 500;

export const darkPreference = () => matchMedia("(prefers-color-scheme: dark)");

/**
 * Returns the brightness of the text that the element inherits, from 0 to 255. A background can be a
 * picture, a gradient or a layer behind the content, but the page's text is readable on all of them.
 */
export function textBrightness(element) {
  // A canvas converts any CSS color syntax to RGB.
  const context = createElement("canvas").getContext("2d", { willReadFrequently: true });
  context.fillStyle = getComputedStyle(element).color;
  context.fillRect(0, 0, 1, 1);
  const [red, green, blue] = context.getImageData(0, 0, 1, 1).data;
  return 0.3 * red + 0.6 * green + 0.1 * blue;
}

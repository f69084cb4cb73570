// Finds texts that are neither covered nor clipped, but that a user still cannot read.

import { textOf, visible } from "./input.js";

/** The least width of a label that an ellipsis has shortened. */
const MIN_LABEL_EM = 3;
/** Pixels by which contents may exceed their box, for rounding. */
const TOLERANCE = 3;

export const describe = (element) =>
  `${[element.localName, ...element.classList].join(".")} “${textOf(element).slice(0, 40)}”`;

export function illegibleTexts(window) {
  const root = window.document.querySelector("dialog:modal") ?? window.document.body;
  const problems = [];

  for (const control of visible(root, "button, summary")) {
    const style = window.getComputedStyle(control);
    if (control.scrollWidth <= control.clientWidth + TOLERANCE || !textOf(control)) continue;

    if (style.textOverflow !== "ellipsis") {
      problems.push(`${describe(control)} is narrower than its label`);
    } else if (contentWidth(control, style) < MIN_LABEL_EM * parseFloat(style.fontSize)) {
      problems.push(`${describe(control)} shows little but an ellipsis`);
    }
  }

  // The status changes while the cluster runs, so nobody can scroll through it.
  for (const status of visible(
    root,
    ".narration:has(~ .free-play) .sentence:not(.by-user, .broken)",
  )) {
    const box = status.parentElement;
    if (status.offsetHeight > box.clientHeight + TOLERANCE)
      problems.push(`${describe(status)} needs scrolling`);
  }
  return problems;
}

const contentWidth = (element, style) =>
  element.clientWidth - parseFloat(style.paddingLeft) - parseFloat(style.paddingRight);

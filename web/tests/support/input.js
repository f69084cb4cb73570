// Finds controls as a user would, and sends them the events of a mouse or a keyboard. A browser
// gives synthetic events no default action, so those that the playground relies on are added here.

import { nextTask } from "./clock.js";

export const FIELDS = "input, select, textarea";
export const CONTROLS = `a, button, summary, [role=button], [role=option], ${FIELDS}`;

const collapse = (text) => text.replace(/[ \n\t]+/g, " ").trim();
export const textOf = (element) => collapse(element.innerText ?? element.textContent);

/** Returns the rendered elements that match a selector. */
export function visible(root, selector) {
  const isVisible = (element) => element.checkVisibility({ visibilityProperty: true });
  return [...root.querySelectorAll(selector)].filter(isVisible);
}

export function namesOf(element) {
  const label = element.ownerDocument.getElementById(element.getAttribute("aria-labelledby"));
  const texts = [element, label, ...(element.labels ?? [])].filter(Boolean).map(textOf);
  return [...texts, element.getAttribute("aria-label"), element.placeholder].filter(Boolean);
}

/** Returns the control with this name, or else the first whose name starts with it. */
export function findNamed(document, selector, wanted) {
  const controls = visible(document.querySelector("dialog[open]") ?? document, selector);
  return (
    controls.find((control) => namesOf(control).includes(wanted)) ??
    controls.find((control) => namesOf(control).some((name) => name.startsWith(wanted)))
  );
}

/** Returns a point at which a pointer would hit `element`, and the innermost element there. */
export function aimAt(element) {
  element.scrollIntoView({ block: "nearest", inline: "nearest", behavior: "instant" });
  const { left, top, width, height } = element.getBoundingClientRect();
  // Other links may cross the middle of a link.
  const fractions = [0.5, 0.4, 0.6, 0.3, 0.7];
  for (const [x, y] of fractions.flatMap((x) => fractions.map((y) => [x, y]))) {
    const [clientX, clientY] = [left + x * width, top + y * height];
    const target = element.ownerDocument.elementFromPoint(clientX, clientY);
    if (element.contains(target)) return { target, clientX, clientY };
  }
  throw new Error(`${element.cloneNode().outerHTML} is covered or off screen`);
}

export async function click(element) {
  if (element.disabled) throw new Error(`"${namesOf(element)[0]}" is disabled`);
  const { PointerEvent, document } = element.ownerDocument.defaultView;
  const { target, ...point } = aimAt(element);
  const options = { bubbles: true, cancelable: true, isPrimary: true, pointerType: "mouse" };
  const send = (type, more) =>
    target.dispatchEvent(new PointerEvent(type, { ...options, ...point, ...more }));

  send("pointerdown", { buttons: 1 });
  document.activeElement.blur();
  target.closest(`${CONTROLS}, [tabindex]`)?.focus();
  await nextTask();
  send("pointerup");
  send("click", { detail: 1 });
}

function notify(element, type) {
  const { Event, InputEvent } = element.ownerDocument.defaultView;
  const Kind = type === "input" ? InputEvent : Event;
  element.dispatchEvent(new Kind(type, { bubbles: true, cancelable: true }));
}

export function fill(field, text) {
  const option = [...(field.options ?? [])].find((option) => option.text === text);
  if (field.options && !option) throw new Error(`there is no option "${text}"`);
  field.focus();
  field.value = option?.value ?? text;
  notify(field, "input");
  notify(field, "change");
}

export function press(window, chord) {
  const [, control, shift, key] = /^(Control\+)?(Shift\+)?(.+)$/s.exec(chord);
  keyDown(window, { key, ctrlKey: !!control, shiftKey: !!shift });
}

export function keyDown(window, properties) {
  const { key, ctrlKey } = properties;
  const target = window.document.activeElement;
  const options = { ...properties, bubbles: true, cancelable: true };
  if (!target.dispatchEvent(new window.KeyboardEvent("keydown", options)) || ctrlKey) return;

  const dialog = window.document.querySelector("dialog[open]");
  if (key === "Escape" && dialog) {
    notify(dialog, "cancel");
  } else if (["Enter", " "].includes(key) && target.matches("button, summary")) {
    target.click();
  } else if (key === "Enter" && target.matches("input")) {
    notify(target, "change");
    target.form?.requestSubmit();
  } else if (key.length === 1 && typeof target.selectionStart === "number") {
    target.setRangeText(key, target.selectionStart, target.selectionEnd, "end");
    notify(target, "input");
  }
}

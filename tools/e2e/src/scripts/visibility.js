// Returns the texts and controls that a user cannot see, because they are covered, clipped or off
// screen. Anything that scrolling brings into view counts as visible. Also returns the controls
// that cover any part of a server, and the texts that are printed over the drawing.

// Elements that are meant to lie on top of others until the user dismisses them.
const POPUPS = ".commands, .notice, .status-bar, .guard";
// Like a dialog, the menus of the page, of the title and of Build are not about the picture.
const MENUS = ".header, [data-menu=title] > .commands, [data-menu=stages], .guard";
const CONTROLS = "button, a[href], input, select, textarea, summary, [role=slider]";
// Pixels by which a box may stick out, for rounding and for line boxes that exceed their glyphs.
const TOLERANCE = 3;

/** Remembers the result for each element. The random user runs this script after every step. */
function memoize(compute, results = new Map()) {
  return (element) => {
    if (!results.has(element)) results.set(element, compute(element));
    return results.get(element);
  };
}

const ancestors = memoize((box) => (box ? [box, ...ancestors(box.parentElement)] : []));
const styleOf = memoize((element) => {
  const { position, display, overflowX, overflowY, clipPath, textOverflow } =
    getComputedStyle(element);
  return { position, display, overflowX, overflowY, clipPath, textOverflow };
});
const isOpaque = (element) =>
  !["rgba(0, 0, 0, 0)", "transparent"].includes(getComputedStyle(element).backgroundColor);
/** The boxes of elements, until something scrolls. */
const boxes = new Map();
const boxOf = memoize((element) => element.getBoundingClientRect(), boxes);
const canScroll = (overflow) => overflow === "auto" || overflow === "scroll";

function describe(element) {
  const text = (element.getAttribute("aria-label") ?? element.textContent).trim().slice(0, 40);
  return `${[element.localName, ...element.classList].join(".")} “${text}”`;
}

/** Returns whether an element is meant to be seen, and not only by screen readers. */
function isShown(element) {
  const isForScreenReaders = (box) => styleOf(box).clipPath === "inset(50%)";
  return (
    element.checkVisibility({ visibilityProperty: true, opacityProperty: true }) &&
    !ancestors(element).some(isForScreenReaders)
  );
}

/** Returns the elements whose overflow can hide `element`, from the inside out. */
function clippingAncestors(element) {
  const found = [];
  let position = "static";
  for (const box of ancestors(element)) {
    const style = styleOf(box);
    if (position === "fixed" || box === document.body) break;
    // An absolutely positioned element escapes the boxes inside its containing block.
    if (position === "absolute" && style.position === "static") continue;
    position = style.position;
    if (style.overflowX !== "visible" && style.display !== "inline") found.push(box);
  }
  return found;
}

/** Scrolls as a user could, to bring a box to the middle of each scroll container, or to its right. */
function reveal(measure, containers, toRight) {
  for (const container of containers) {
    const { overflowX, overflowY } = styleOf(container);
    const [box, frame] = [measure(), container.getBoundingClientRect()];
    if (canScroll(overflowX) && toRight) container.scrollLeft += box.right - frame.right;
    else if (canScroll(overflowX))
      container.scrollLeft += (box.left + box.right - frame.left - frame.right) / 2;
    if (canScroll(overflowY))
      container.scrollTop += (box.top + box.bottom - frame.top - frame.bottom) / 2;
  }
  boxes.clear();
}

function sticksOut(box, frame) {
  return (
    box.left < frame.left - TOLERANCE ||
    box.right > frame.right + TOLERANCE ||
    box.top < frame.top - TOLERANCE ||
    box.bottom > frame.bottom + TOLERANCE
  );
}

/** Returns the element that hides `element` at a point, if any. A control must also get the click. */
function coverAt(element, x, y, isControl) {
  // A hit test is slow in a drawing, and needless where no background could hide a text.
  const isAtPoint = ({ left, right, top, bottom }) =>
    left <= x && x <= right && top <= y && y <= bottom;
  const mayHide = (other) => isAtPoint(boxOf(other)) && !other.contains(element);
  if (!isControl && !opaqueElements.some(mayHide)) return undefined;
  if (element.contains(document.elementFromPoint(x, y))) return undefined;

  for (const above of document.elementsFromPoint(x, y)) {
    if (above.contains(element) || element.contains(above) || above.closest(POPUPS))
      return undefined;
    if (isControl || isOpaque(above)) return above;
  }
  return undefined;
}

function findProblem(element, measure, isControl) {
  const containers = clippingAncestors(isControl ? element.parentElement : element);
  if (!problemInPlace(element, measure(), containers, isControl)) return undefined;

  reveal(measure, containers, false);
  if (!problemInPlace(element, measure(), containers, isControl)) return undefined;

  // A table's first column can stay in place, and reach beyond the middle.
  reveal(measure, containers, true);
  return problemInPlace(element, measure(), containers, isControl);
}

function problemInPlace(element, box, containers, isControl) {
  // A control can be taller than its scroll container. The lines of its text are checked separately.
  if (
    isControl &&
    containers.some(
      (container) => canScroll(styleOf(container).overflowY) && box.height > container.clientHeight,
    )
  )
    return undefined;

  const clipping = containers.find((container) => sticksOut(box, boxOf(container)));
  if (clipping) return `is clipped by ${describe(clipping)}`;
  if (sticksOut(box, { left: 0, top: 0, right: innerWidth, bottom: innerHeight }))
    return "is off screen";

  for (const fraction of [0.15, 0.5, 0.85]) {
    const cover = coverAt(
      element,
      box.left + fraction * box.width,
      box.top + box.height / 2,
      isControl,
    );
    if (cover) return `is covered by ${describe(cover)}`;
  }
  return undefined;
}

const root = document.querySelector("dialog:modal") ?? document.body;
const elements = [...root.querySelectorAll(":not(svg *)"), root];
const opaqueElements = elements.filter((element) => element.checkVisibility() && isOpaque(element));
const scrolled = elements.map((element) => [element, element.scrollLeft, element.scrollTop]);
const problems = new Set();

/** Checks each line of an element or a range of text. */
function check(element, lines, isControl) {
  for (let line = 0; line < lines.getClientRects().length; line++) {
    const measure = () => lines.getClientRects()[line];
    const problem = measure().width > 1 && findProblem(element, measure, isControl);
    if (problem) return problems.add(`${describe(element)} ${problem}`);
  }
}

/** Returns whether the area that all `shapes` share is more than `margin` pixels wide and high. */
function overlap(shapes, margin) {
  const all = shapes.map(boxOf);
  const extent = (start, end) =>
    Math.min(...all.map((box) => box[end])) - Math.max(...all.map((box) => box[start]));
  return extent("left", "right") > margin && extent("top", "bottom") > margin;
}

/** Reports each server that the unclipped part of `control` overlaps. */
function checkServersBelow(control) {
  const frames = [control, ...clippingAncestors(control)];
  for (const server of root.querySelectorAll(".stage .server .body")) {
    if (overlap([server, ...frames], 0))
      problems.add(`${describe(control)} covers ${server.closest(".server").dataset.key}`);
  }
}

/** Reports a label, server or log entry on which the unclipped part of a text is printed. */
function checkDrawingBelow(element, range) {
  const frames = [range, ...clippingAncestors(element)];
  for (const stage of root.querySelectorAll(".stage > .cluster")) {
    if (!overlap([stage, ...frames], TOLERANCE)) continue;
    const below = [...stage.querySelectorAll("text, .body, .cell")].find(
      (shape) =>
        !shape.closest(".message") && overlap([shape, ...frames], TOLERANCE) && isShown(shape),
    );
    if (below) problems.add(`${describe(element)} is printed over ${describe(below)}`);
  }
}

for (const control of root.querySelectorAll(CONTROLS)) {
  if (!isShown(control) || control.closest("svg")) continue;
  if (!control.closest(MENUS)) checkServersBelow(control);
  check(control, control, true);
}

const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
for (let text = texts.nextNode(); text; text = texts.nextNode()) {
  const element = text.parentElement;
  if (!text.data.trim() || !isShown(element) || element.closest("textarea, option, .message"))
    continue;

  const range = document.createRange();
  range.selectNodeContents(text);
  if (!element.closest(`svg, ${POPUPS}, ${MENUS}`)) checkDrawingBelow(element, range);

  // An ellipsis shortens a label on purpose, and shows that it has.
  if (ancestors(element).some((box) => styleOf(box).textOverflow === "ellipsis")) continue;
  // Firefox measures a range of SVG text wrongly. Such text has one line, so its element will do.
  check(element, element instanceof SVGElement ? element : range, false);
}

for (const [element, left, top] of scrolled) {
  if (element.scrollLeft !== left || element.scrollTop !== top) element.scrollTo(left, top);
}
return [...problems];

// Returns the page's layout problems: tiny text, overlapping labels, small pointer targets and
// overflow.
const isShown = (element) =>
  element.checkVisibility({ visibilityProperty: true, opacityProperty: true }) &&
  element.getClientRects().length > 0;

const describe = (element) => {
  const { command, action, part, tab, key } = element.dataset;
  const label =
    command ??
    action ??
    part ??
    tab ??
    key ??
    element.getAttribute("aria-label") ??
    element.textContent.trim().slice(0, 30);
  return `${element.tagName.toLowerCase()}.${element.getAttribute("class") ?? ""} ${label}`;
};

const problems = new Set();
const viewportWidth = document.documentElement.clientWidth;

// Minimum font size.
const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
for (let text = walker.nextNode(); text; text = walker.nextNode()) {
  const element = text.parentElement;
  if (!text.data.trim() || !isShown(element) || element.closest(".hidden, noscript, option"))
    continue;
  const { a = 1, b = 0 } = element.getScreenCTM?.() ?? {};
  const size = parseFloat(getComputedStyle(element).fontSize) * Math.hypot(a, b);
  if (size < 10.95) problems.add(`letters of ${size.toFixed(1)} px: ${describe(element)}`);
}

// Overlapping labels in the cluster view and the timeline. Moving messages and open menus may cover
// them.
const labels = [];
for (const element of document.querySelectorAll(
  ".cluster text, .chart.comparison text, .bar text, .run-label",
)) {
  if (!isShown(element) || !element.textContent || element.closest(".message")) continue;
  const { left, top, right, bottom } = element.getBoundingClientRect();
  // The bounding box of SVG text is taller than its glyphs.
  const leading = element.localName === "text" ? (bottom - top) * 0.18 : 0;
  labels.push({
    element,
    owner: element.closest("[data-key], .beat") ?? element,
    left,
    right,
    top: top + leading,
    bottom: bottom - leading,
  });
}

for (const [index, a] of labels.entries()) {
  for (const b of labels.slice(index + 1)) {
    if (a.owner === b.owner) continue;
    const gapX = Math.max(a.left, b.left) - Math.min(a.right, b.right);
    const gapY = Math.max(a.top, b.top) - Math.min(a.bottom, b.bottom);
    if (Math.max(gapX, gapY) < 2)
      problems.add(`labels touch: “${a.element.textContent}” and “${b.element.textContent}”`);
  }
}

// Minimum target size, which depends on the pointer type. Inline controls are exempt, and so is the
// cluster view, where a click selects the nearest object.
const minSize = matchMedia("(pointer: coarse)").matches ? 44 : 24;
const controls = "button, a[href], input, select, textarea, summary, [role=slider], [role=option]";
for (const element of document.querySelectorAll(controls)) {
  if (!isShown(element) || element.closest("svg, .hidden") || element.disabled) continue;
  const boxes = [element, ...(element.labels ?? [])].map((part) => part.getBoundingClientRect());
  const [width, height] = ["width", "height"].map((side) =>
    Math.max(...boxes.map((box) => box[side])),
  );
  const isInline =
    getComputedStyle(element).display.startsWith("inline") && element.closest("p, dd, li");
  if (!isInline && Math.min(width, height) < minSize - 0.5) {
    problems.add(`a target of ${Math.round(width)} by ${Math.round(height)}: ${describe(element)}`);
  }
}

// Overflow.
if (document.documentElement.scrollWidth > viewportWidth)
  problems.add(`the page is ${document.documentElement.scrollWidth} wide`);
for (const element of document.querySelectorAll(
  ".narration-text, .open-panel, .rules, .toolbar, .action-bar, .brief-text, .call, .dialog[open]",
)) {
  if (isShown(element) && element.scrollWidth > element.clientWidth + 1)
    problems.add(`${element.scrollWidth} in ${element.clientWidth}: ${describe(element)}`);
}

for (const element of document.querySelectorAll(".open-panel")) {
  if (isShown(element) && element.clientHeight < 160)
    problems.add(`a panel of ${element.clientHeight}: ${describe(element)}`);
}

const scrolls = (element) =>
  element &&
  (["auto", "scroll"].includes(getComputedStyle(element).overflowX) ||
    scrolls(element.parentElement));
for (const element of document.querySelectorAll("button, summary, input, select, h1, h2")) {
  const box = element.getBoundingClientRect();
  if (
    isShown(element) &&
    !element.closest(".hidden") &&
    (box.left < -1 || box.right > viewportWidth + 1) &&
    !scrolls(element.parentElement)
  ) {
    problems.add(`from ${Math.round(box.left)} to ${Math.round(box.right)}: ${describe(element)}`);
  }
}

return [...problems];

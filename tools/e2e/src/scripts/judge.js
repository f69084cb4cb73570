// What is wrong with the page as it is seen: small letters, labels that touch, small
// targets, and what does not fit. How large a target must be depends on what presses it.
const isShown = (it) => it.checkVisibility({ visibilityProperty: true, opacityProperty: true }) && it.getClientRects().length > 0;
const name = (it) => {
  const { does, action, part, tab, key } = it.dataset;
  const says = does ?? action ?? part ?? tab ?? key ?? it.getAttribute("aria-label") ?? it.textContent.trim().slice(0, 30);
  return `${it.tagName.toLowerCase()}.${it.getAttribute("class") ?? ""} ${says}`;
};
const wrong = new Set();
const room = document.documentElement.clientWidth;

// Letters.
const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
for (let text = walker.nextNode(); text; text = walker.nextNode()) {
  const it = text.parentElement;
  if (!text.data.trim() || !isShown(it) || it.closest(".hidden, noscript, option")) continue;
  const size = parseFloat(getComputedStyle(it).fontSize) * (it.getScreenCTM?.()?.a ?? 1);
  if (size < 10.95) wrong.add(`letters of ${size.toFixed(1)} px: ${name(it)}`);
}

// Labels of the picture and of the bar. What moves passes over them, and what is open lies
// over them.
const labels = [];
for (const it of document.querySelectorAll(".cluster text, .chart.worlds text, .bar text, .picture > .on:not(.verbs, .gate)")) {
  if (!isShown(it) || it.closest(".message, .crowd")) continue;
  const { left, top, right, bottom } = it.getBoundingClientRect();
  // A box is higher than its letters.
  const air = it.localName === "text" ? (bottom - top) * 0.18 : 0;
  labels.push({ it, of: it.closest("[data-key], .beat") ?? it, left, right, top: top + air, bottom: bottom - air });
}
for (const [place, a] of labels.entries()) {
  for (const b of labels.slice(place + 1)) {
    if (a.of === b.of) continue;
    const across = Math.max(a.left, b.left) - Math.min(a.right, b.right);
    const down = Math.max(a.top, b.top) - Math.min(a.bottom, b.bottom);
    if (Math.max(across, down) < 2) wrong.add(`labels touch: “${a.it.textContent}” and “${b.it.textContent}”`);
  }
}

// Targets. In the picture, what is nearest is meant; in a sentence, a line is high enough.
const least = matchMedia("(pointer: coarse)").matches ? 44 : 24;
const pressed = "button, a[href], input, select, textarea, summary, [role=slider], [role=option]";
for (const it of document.querySelectorAll(pressed)) {
  if (!isShown(it) || it.closest("svg, .hidden") || it.disabled) continue;
  const boxes = [it, ...(it.labels ?? [])].map((part) => part.getBoundingClientRect());
  const [width, height] = ["width", "height"].map((side) => Math.max(...boxes.map((box) => box[side])));
  const inSentence = getComputedStyle(it).display.startsWith("inline") && it.closest("p, dd, li");
  if (!inSentence && Math.min(width, height) < least - 0.5) {
    wrong.add(`a target of ${Math.round(width)} by ${Math.round(height)}: ${name(it)}`);
  }
}

// What does not fit.
if (document.documentElement.scrollWidth > room) wrong.add(`the page is ${document.documentElement.scrollWidth} wide`);
for (const it of document.querySelectorAll(".words, .facts, .dialog[open]")) {
  if (isShown(it) && it.scrollWidth > it.clientWidth + 1) wrong.add(`${it.scrollWidth} in ${it.clientWidth}: ${name(it)}`);
}
for (const it of document.querySelectorAll(".facts:has(.panel-body)")) {
  if (isShown(it) && it.clientHeight < 160) wrong.add(`a panel of ${it.clientHeight}: ${name(it)}`);
}
const scrolls = (it) => it && (["auto", "scroll"].includes(getComputedStyle(it).overflowX) || scrolls(it.parentElement));
for (const it of document.querySelectorAll("button, summary, input, select, h1, h2")) {
  const box = it.getBoundingClientRect();
  if (isShown(it) && !it.closest(".hidden") && (box.left < -1 || box.right > room + 1) && !scrolls(it.parentElement)) {
    wrong.add(`from ${Math.round(box.left)} to ${Math.round(box.right)}: ${name(it)}`);
  }
}
return [...wrong];

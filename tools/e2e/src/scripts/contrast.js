// Checks the WCAG contrast of the SVG shapes and their text, which axe cannot do. Renders a sample of each
// state in each term's color with the real style sheet, and returns the failures.
const channel = (value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4);
const luminance = ([r, g, b]) => 0.2126 * channel(r) + 0.7152 * channel(g) + 0.0722 * channel(b);
const ratio = (a, b) => {
  const [low, high] = [luminance(a), luminance(b)].sort((x, y) => x - y);
  return (high + 0.05) / (low + 0.05);
};

// Parses a computed color into RGB values from 0 to 1. Returns null if it is transparent or `none`.
const parse = (text) => {
  const numbers = text.match(/[\d.e-]+/g)?.map(Number) ?? [];
  return numbers[3] === 0 || numbers.length < 3
    ? null
    : numbers.slice(0, 3).map((value) => value / (text.startsWith("color(") ? 1 : 255));
};

const cluster = document.querySelector(".cluster");
const stage = parse(getComputedStyle(document.querySelector(".stage")).backgroundColor);
const failures = [];

const checkContrast = (label, foreground, background, minimum) => {
  const contrast = ratio(foreground, background);
  if (!(contrast >= minimum))
    failures.push(`${label}: ${contrast.toFixed(2)} to 1, less than ${minimum}`);
};
const colorOf = (element, name) => parse(getComputedStyle(element)[name]);
const addSample = (classes, inner, parent = cluster) => {
  const sample = document.createElementNS("http://www.w3.org/2000/svg", "g");
  sample.setAttribute("class", classes);
  sample.innerHTML = inner;
  parent.append(sample);
  return sample;
};

const states = [
  "server",
  "server paused",
  "server down",
  "server learner",
  "server outside",
  "message request",
  "message agreement",
  "message refusal",
];
for (const term of ["t0", "t1", "t2", "t3", "t4", "t5", "t6", "t7", "t8"]) {
  for (const state of states) {
    const [shape, ...texts] = state.startsWith("message")
      ? ["plate", "words"]
      : ["body", "name", "term"];
    const sample = addSample(
      `${state} ${term}`,
      `<circle class="${shape}" r="9"/>${texts.map((name) => `<text class="${name}">5</text>`).join("")}`,
    );

    const body = sample.firstChild;
    const background = colorOf(body, "fill") ?? stage;
    for (const text of sample.querySelectorAll("text"))
      checkContrast(
        `${text.getAttribute("class")} of ${state} ${term}`,
        colorOf(text, "fill"),
        background,
        4.5,
      );

    // Either the fill or the outline must contrast with the background.
    if (ratio(background, stage) < 3)
      checkContrast(
        `${state} ${term} on the stage`,
        colorOf(body, "stroke") ?? background,
        stage,
        3,
      );
    sample.remove();
  }

  for (const open of ["", " open"]) {
    const sample = addSample(
      term,
      `<rect class="cell${open}"/><text class="cell-n${open}">5</text>`,
    );
    checkContrast(
      `a cell${open} of ${term}`,
      colorOf(sample.lastChild, "fill"),
      colorOf(sample.firstChild, "fill"),
      4.5,
    );
    sample.remove();
  }

  const band = addSample(
    term,
    `<rect class="band"/><text class="band-n">term 5</text>`,
    document.querySelector(".bar svg"),
  );
  checkContrast(
    `the name of band ${term}`,
    colorOf(band.lastChild, "fill"),
    colorOf(band.firstChild, "fill"),
    4.5,
  );
  band.remove();
}

// Links and routine messages stay in the background, but must remain visible. Thin lines need more
// contrast on a dark background than on a light one.
const isDark = luminance(stage) < 0.5;
const blend = (color, opacity) =>
  color.map((value, index) => value * opacity + stage[index] * (1 - opacity));
for (const [state, light, dark] of [
  ["link used", 1.5, 2],
  ["link offered", 2, 3],
  ["route", 2, 3],
  ["link faulty cut", 2, 3],
  ["link faulty one-way", 2, 3],
  ["link faulty slow", 3, 3],
  ["link faulty lossy", 3, 3],
  ["link faulty flapping", 3, 3],
]) {
  const link = addSample(state, '<path class="line"/>');
  const opacity = Number(getComputedStyle(link.firstChild).strokeOpacity);
  checkContrast(
    state,
    blend(colorOf(link.firstChild, "stroke"), opacity),
    stage,
    isDark ? dark : light,
  );
  link.remove();
}

for (const term of ["t1", "t2", "t3", "t4", "t5", "t6", "t7", "t8", "of-client"]) {
  const dot = addSample(`message dot ${term}`, '<circle class="plate"/>');
  const opacity = Number(getComputedStyle(dot).opacity);
  checkContrast(
    `routine message ${term}`,
    blend(colorOf(dot.firstChild, "fill"), opacity),
    stage,
    isDark ? 3 : 2,
  );
  dot.remove();
}

const partition = addSample("partition", '<path class="wall"/>');
checkContrast("the wall of a partition", colorOf(partition.firstChild, "stroke"), stage, 3);
partition.remove();

const snapshot = addSample(
  "log",
  '<rect class="cell snapshot"/><text class="cell-n snapshot">5</text>',
);
checkContrast(
  "the label of a snapshot",
  colorOf(snapshot.lastChild, "fill"),
  colorOf(snapshot.firstChild, "fill"),
  4.5,
);
snapshot.remove();

return failures;

// Text on coloured shapes, which axe does not see: one specimen of each state in each term,
// coloured by the style sheet itself. What is too faint comes back.
const channel = (value) => (value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4);
const luminance = ([r, g, b]) => 0.2126 * channel(r) + 0.7152 * channel(g) + 0.0722 * channel(b);
const ratio = (a, b) => {
  const [low, high] = [luminance(a), luminance(b)].sort((x, y) => x - y);
  return (high + 0.05) / (low + 0.05);
};
// Red, green and blue from 0 to 1; nothing of what is not painted.
const parse = (text) => {
  const numbers = text.match(/[\d.e-]+/g)?.map(Number) ?? [];
  return numbers[3] === 0 || numbers.length < 3 ? null : numbers.slice(0, 3).map((value) => value / (text.startsWith("color(") ? 1 : 255));
};
const picture = document.querySelector(".cluster");
const stage = parse(getComputedStyle(document.querySelector(".picture")).backgroundColor);
const faint = [];
const judge = (what, text, below, least) => {
  const found = ratio(text, below);
  if (!(found >= least)) faint.push(`${what}: ${found.toFixed(2)} to 1, less than ${least}`);
};
const paint = (element, name) => parse(getComputedStyle(element)[name]);
const group = (classes, inner, into = picture) => {
  const made = document.createElementNS("http://www.w3.org/2000/svg", "g");
  made.setAttribute("class", classes);
  made.innerHTML = inner;
  into.append(made);
  return made;
};
const states = ["server", "server paused", "server down", "server learner", "server witness", "server outside", "message", "message reply", "message doomed"];
for (const term of ["t0", "t1", "t2", "t3", "t4", "t5", "t6", "t7", "t8"]) {
  for (const state of states) {
    const texts = state.startsWith("message") ? ["sign"] : ["name", "term"];
    const made = group(`${state} ${term}`, `<circle class="body" r="9"/>${texts.map((name) => `<text class="${name}">5</text>`).join("")}`);
    const body = made.firstChild;
    const below = paint(body, "fill") ?? stage;
    for (const text of made.querySelectorAll("text")) judge(`${text.getAttribute("class")} of ${state} ${term}`, paint(text, "fill"), below, 4.5);
    // A shape is seen by its fill or by its outline.
    if (ratio(below, stage) < 3) judge(`${state} ${term} on the stage`, paint(body, "stroke") ?? below, stage, 3);
    made.remove();
  }
  for (const open of ["", " open"]) {
    const made = group(term, `<rect class="cell${open}"/><text class="cell-n${open}">5</text>`);
    judge(`a cell${open} of ${term}`, paint(made.lastChild, "fill"), paint(made.firstChild, "fill"), 4.5);
    made.remove();
  }
  const band = group(term, `<rect class="band"/><text class="band-n">term 5</text>`, document.querySelector(".bar svg"));
  judge(`the name of band ${term}`, paint(band.lastChild, "fill"), paint(band.firstChild, "fill"), 4.5);
  band.remove();
}
return faint;

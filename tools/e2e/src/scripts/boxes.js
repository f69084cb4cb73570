// What never moves but when members or views change: where the sentence begins, the frame of
// the picture, the servers, the transport, the bar.
const round = (...numbers) => numbers.map(Math.round).join(" ");
const boxes = {};
const note = (name, selector, of) => {
  const box = document.querySelector(selector)?.getBoundingClientRect();
  if (box?.width) boxes[name] = of(box);
};
const whole = (box) => round(box.left, box.top, box.width, box.height);
note("the first line", ".say", (box) => round(box.left, box.top));
note("the picture", ".picture", whole);
note("the transport", ".transport", whole);
note("the bar", ".bar", whole);
for (const { dataset } of document.querySelectorAll(".picture [data-key^=server]")) {
  // A ring or a label more is no other place: its name stands in the middle.
  note(dataset.key, `.picture [data-key="${dataset.key}"] .name`, (box) => round(box.left + box.width / 2, box.bottom));
}
return boxes;

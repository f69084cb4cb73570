// Returns the positions of the caption, the cluster view, the servers, the playback controls and
// the timeline. Used to detect layout shifts.
const round = (...numbers) => numbers.map(Math.round).join(" ");
const boxes = {};
const record = (name, selector, format) => {
  const box = document.querySelector(selector)?.getBoundingClientRect();
  if (box?.width) boxes[name] = format(box);
};
const bounds = (box) => round(box.left, box.top, box.width, box.height);

record("the first line", ".headline", (box) => round(box.left, box.top));
record("the cluster view", ".stage", bounds);
record("the transport", ".playback", bounds);
record("the bar", ".bar", bounds);

for (const server of document.querySelectorAll(".stage [data-key^=server]")) {
  // Measure the server's origin, because its bounding box changes with its role and its labels.
  const { e: x, f: y } = server.getScreenCTM();
  boxes[server.dataset.key] = round(x, y);
}
return boxes;

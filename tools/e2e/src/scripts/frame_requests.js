// Returns how many animation frames the page requests while the browser draws 20. The top window
// sets the pace, because browsers may stop drawing a frame that is off screen.
const nextFrame = top.requestAnimationFrame.bind(top);
const original = window.requestAnimationFrame;
let requests = 0;
window.requestAnimationFrame = (callback) => {
  requests += 1;
  return original(callback);
};

return (async () => {
  for (let frame = 0; frame < 20; frame++) await new Promise((drawn) => nextFrame(drawn));
  window.requestAnimationFrame = original;
  return requests;
})();

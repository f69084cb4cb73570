// Drags the playhead to random positions, and returns the p50 and p99 of the time for a move plus
// the script time of the frame that follows, in milliseconds. Needs bench_random.js.
const [events] = arguments;
raftworks.seek(events);

const bar = document.querySelector("[data-part=bar]");
const box = bar.getBoundingClientRect();
const timelineMs = () => Number(bar.getAttribute("aria-valuemax"));

// The timeline extends beyond the simulated part. A drag to there would simulate more events.
const lengthMs = timelineMs();
const simulated = raftworks.state().time_us / 1000 / lengthMs;

/** Sends a pointer event at a fraction of the timeline's width. */
const point = (type, fraction) =>
  bar.dispatchEvent(
    new PointerEvent(type, {
      bubbles: true,
      pointerId: 1,
      isPrimary: true,
      buttons: 1,
      clientX: box.left + box.width * fraction,
      clientY: box.top + 5,
    }),
  );
const nextFrame = () => new Promise((done) => requestAnimationFrame(done));

return (async () => {
  const times = [];
  point("pointerdown", 0.5 * simulated);
  for (let i = 0; i < 100; i++) {
    const start = performance.now();
    point("pointermove", random() * simulated);
    const moveMs = performance.now() - start;

    await nextFrame();
    await nextFrame();
    times.push(moveMs + raftworks.frames().at(-1));
  }
  point("pointerup", 0.5 * simulated);
  if (timelineMs() !== lengthMs) throw new Error("the drags made the run longer");

  times.sort((a, b) => a - b);
  return [times[50], times[98]];
})();

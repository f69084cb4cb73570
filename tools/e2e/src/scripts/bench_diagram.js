// Steps back and forth, and returns the p50 and p99 of the script time per frame, in milliseconds.
const nextFrame = () => new Promise((done) => requestAnimationFrame(done));

return (async () => {
  const times = [];
  for (let i = 0; i < 60; i++) {
    raftworks.step(i % 2 ? 1 : -1);
    await nextFrame();
    await nextFrame();
    times.push(raftworks.frames().at(-1));
  }

  times.sort((a, b) => a - b);
  return [times[30], times[58]];
})();

// Seeks to random events, and returns the p50 and p99 of the time for a seek, in milliseconds.
// Needs bench_random.js.
const [events] = arguments;

const times = [];
for (let i = 0; i < 300; i++) {
  const event = Math.floor(random() * events);
  const start = performance.now();
  raftworks.seek(event);
  times.push(performance.now() - start);
}

times.sort((a, b) => a - b);
return [times[150], times[296]];

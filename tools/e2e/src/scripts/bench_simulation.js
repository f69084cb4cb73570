// Returns the number of events that the playground simulates per second.
const rates = [];
for (let i = 0; i < 8; i++) {
  raftworks.restart(i);
  const start = performance.now();
  raftworks.seek(100000);
  rates.push(1e8 / (performance.now() - start));
}

// Discard three warm-up runs, during which the browser's optimizing compiler kicks in, and take the
// median of the other five.
return rates.slice(3).sort((a, b) => a - b)[2];

// Replaces a window's timers, animation frames and `performance.now()` with a hand-driven clock.

/**
 * Time that appears to pass between two calls of `performance.now()`. Work that has a time budget
 * therefore ends after the same number of steps on every machine.
 */
const WORK_PER_READING_MS = 1;

export class Clock {
  /** Number of animation frame callbacks that have run. */
  frames = 0;

  #nowMs = 0;
  #workMs = 0;
  #nextId = 1;
  #pending = new Map();

  constructor(window) {
    window.performance.now = () => this.#nowMs + (this.#workMs += WORK_PER_READING_MS);
    // Yew interrupts a render that takes long by this clock.
    window.Date.now = () => this.#nowMs;
    window.setTimeout = (callback, delayMs = 0) => this.#schedule(callback, delayMs);
    window.requestAnimationFrame = (callback) =>
      this.#schedule(() => {
        this.frames++;
        callback(this.#nowMs);
      }, 0);
    window.clearTimeout = window.cancelAnimationFrame = (id) => this.#pending.delete(id);
  }

  /** Advances the time and runs what is due. Whatever that schedules waits for the next tick. */
  async tick(elapsedMs) {
    this.#nowMs += elapsedMs;
    await nextTask();
    for (const [id, { callback, dueMs }] of new Map(this.#pending)) {
      if (dueMs > this.#nowMs || !this.#pending.delete(id)) continue;
      callback();
      await nextTask();
    }
  }

  #schedule(callback, delayMs) {
    this.#pending.set(this.#nextId, { callback, dueMs: this.#nowMs + delayMs });
    return this.#nextId++;
  }
}

/** Resolves after all microtasks, in which Yew renders. Unlike a timeout, it has no minimum delay. */
export function nextTask() {
  const { port1, port2 } = new MessageChannel();
  port2.postMessage(null);
  return new Promise((resolve) => (port1.onmessage = resolve)).then(() => port1.close());
}

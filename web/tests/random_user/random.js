/** A seeded generator of random choices: a Weyl sequence, mixed by the finalizer of MurmurHash3. */
export class Random {
  #state;

  constructor(seed) {
    this.#state = mix(seed);
  }

  /** Returns an integer from 0 up to `count`, exclusive. */
  below(count) {
    this.#state = (this.#state + 0x9e3779b9) >>> 0;
    return mix(this.#state) % count;
  }

  /** Returns a generator whose use does not change the choices of this one. */
  fork() {
    return new Random(this.below(2 ** 32));
  }

  oneIn(count) {
    return this.below(count) === 0;
  }

  pick(items) {
    return items[this.below(items.length)];
  }

  /** Picks the second half of one of the pairs, whose first halves are their weights. */
  pickWeighted(pairs) {
    return this.pick(pairs.flatMap(([weight, item]) => Array(weight).fill(item)));
  }
}

function mix(bits) {
  bits = Math.imul(bits ^ (bits >>> 16), 0x85ebca6b);
  bits = Math.imul(bits ^ (bits >>> 13), 0xc2b2ae35);
  return (bits ^ (bits >>> 16)) >>> 0;
}

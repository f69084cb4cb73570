// Tests raft-playground.d.ts against the real element, in two steps.
//
// `tsc` checks that the tables below say exactly what the declarations say: a member, event or field
// that is missing, invented or of another type is an error. A browser then runs `testDeclarations`,
// which checks the element's values against the same tables.

/** @import { RaftPlaygroundElement as Player, RaftPlaygroundEventMap as Events } from "../raft-playground.js" */
/** @import { RaftServer, RaftState, RaftViolation } from "../raft-playground.js" */

/**
 * Throws unless a value has the type `T`. `exactly` is never set, but makes `tsc` reject a check of
 * a wider or narrower type.
 * @template T
 * @typedef {{ check(value: unknown, path: string): void, exactly?: (value: T) => T }} Type
 */
/**
 * A type for each named field of `T`.
 * @template T
 * @typedef {{ [K in keyof T as string extends K ? never : K]-?: Type<T[K]> }} Fields
 */
/** @typedef {Exclude<keyof Player, keyof HTMLElement>} Member */
/** @typedef {{ [K in Member]: Player[K] extends Function ? K : never }[Member]} Method */
/** @typedef {Exclude<Member, Method>} Property */

/** The tables of fields that no value has reached yet. */
const unused = new Set();

/**
 * @template T
 * @param {string} name
 * @param {(value: unknown) => value is T} matches
 * @returns {Type<T>}
 */
function type(name, matches) {
  return {
    check(value, path) {
      if (!matches(value)) throw new Error(`${path} is ${JSON.stringify(value)}, not ${name}`);
    },
  };
}

const string = type("a string", (value) => typeof value === "string");
const number = type("a number", (value) => typeof value === "number");
const boolean = type("a boolean", (value) => typeof value === "boolean");
const none = type("null", (value) => value === null);
/** @type {Type<void>} */
const nothing = type("undefined", /** @returns {value is void} */ (value) => value === undefined);

/**
 * @template {string} const T
 * @param {T[]} words
 */
const oneOf = (words) =>
  type(
    `one of ${words}`,
    /** @returns {value is T} */ (value) => words.some((word) => word === value),
  );

/**
 * @template T
 * @param {Type<T>} inner
 * @returns {Type<T | null>}
 */
const orNull = (inner) => ({ check: (value, path) => value === null || inner.check(value, path) });

/**
 * @template T
 * @param {Type<T>} item
 * @returns {Type<T[]>}
 */
const listOf = (item) => ({
  check(value, path) {
    type("an array", Array.isArray).check(value, path);
    for (const element of Object(value)) item.check(element, `${path}[]`);
  },
});

/**
 * @template T
 * @param {Fields<NoInfer<T>>} fields
 * @returns {Type<T>}
 */
function object(fields) {
  unused.add(fields);
  return {
    check(value, path) {
      unused.delete(fields);
      for (const [name, field] of Object.entries(Object(fields)))
        field.check(Object(value)[name], `${path}.${name}`);
    },
  };
}

/** @type {Type<RaftServer>} */
const server = object({
  id: number,
  up: boolean,
  role: oneOf(["follower", "pre-candidate", "candidate", "leader"]),
  term: number,
  commit_index: number,
});

/** @type {Type<RaftViolation>} */
const violation = object({ property: string, time_us: number, detail: string });

/** @type {Type<NonNullable<RaftState["challenge"]>>} */
const challenge = object({
  goals: number,
  goals_met: number,
  moves: number,
  solved: boolean,
  lost: boolean,
});

/** @type {Type<RaftState>} */
const state = object({
  time_us: number,
  event: number,
  playing: boolean,
  caption: orNull(string),
  servers: listOf(server),
  violations: listOf(violation),
  challenge: orNull(challenge),
});

/** @type {{ [K in Property]-?: Type<Player[K]> }} */
const PROPERTIES = {
  scenario: string,
  src: string,
  text: string,
  link: string,
  recording: string,
  player: string,
  seed: string,
  start: string,
  end: string,
  speed: string,
  views: string,
  ui: oneOf(["", "full", "basic", "button", "none"]),
  theme: oneOf(["", "auto", "light", "dark"]),
  loading: oneOf(["", "lazy", "eager", "click"]),
  width: string,
  height: string,
  autoplay: boolean,
  loop: boolean,
  together: boolean,
  notap: boolean,
  currentTime: number,
  playbackRate: number,
  duration: number,
  paused: boolean,
  ended: boolean,
};

/**
 * Arguments for each method, in an order that works on a figure, and the type of its promised result.
 * @type {{ [K in Method]: [Parameters<Player[K]>, ReturnType<Player[K]> extends Promise<infer T> ? Type<T> : never] }}
 */
const METHODS = {
  press: [[], nothing],
  play: [[], nothing],
  pause: [[], nothing],
  step: [[2], nothing],
  seek: [[0.5], nothing],
  act: [["restart down"], nothing],
  state: [[], state],
  digest: [[], string],
  toLink: [[], string],
};

/** @type {{ [K in keyof Events]-?: Type<Events[K]["detail"]> }} */
const EVENTS = {
  ready: none,
  play: none,
  pause: none,
  ended: none,
  timeupdate: object({ time: number }),
  leaderchange: object({ leader: orNull(number) }),
  commit: object({ index: number }),
  caption: object({ text: orNull(string) }),
  violation,
  solved: object({ moves: number }),
  error: object({ message: string }),
};

/** @type {Event[]} */
const fired = [];

/** @param {Partial<Pick<Player, Property>>} properties */
function addPlayer(properties) {
  const player = Object.assign(document.createElement("raft-playground"), properties);
  for (const name of Object.keys(EVENTS))
    player.addEventListener(name, (event) => fired.push(event));
  document.body.replaceChildren(player);
  return player;
}

/** @param {Player} player */
function checkProperties(player) {
  for (const [name, expected] of Object.entries(PROPERTIES))
    expected.check(Reflect.get(player, name), name);
}

/** @param {Player} player */
async function checkMethods(player) {
  for (const [name, [values, result]] of Object.entries(METHODS)) {
    const promise = Reflect.get(player, name).apply(player, values);
    // Firefox's driver gives a script a `Promise` of its own.
    if (!(promise instanceof window.Promise)) throw new Error(`${name}() returns no promise`);
    result.check(await promise, `the result of ${name}()`);
  }
}

/** Uses every declared member, and causes every declared event. The last player fails on purpose. */
export async function testDeclarations() {
  const text =
    'servers 3\nat 1ms campaign 1\nat 300ms say "Crash it"\nthen invite crash 1\nthen after 1ms say "Down."';
  const figure = addPlayer({ text, ui: "button", theme: "dark", loading: "eager" });
  checkProperties(figure);
  await checkMethods(figure);

  const broken = addPlayer({ scenario: "forgotten-vote", end: "3s" });
  const hasEnded = new Promise((resolve) => broken.addEventListener("ended", resolve));
  await broken.seek(2.99);
  broken.playbackRate = 1;
  await broken.play();
  await hasEnded;
  checkProperties(broken);
  state.check(await broken.state(), "the state after a violation");

  const puzzle = addPlayer({ scenario: "challenge-two-leaders" });
  await puzzle.act("isolate 1");
  await puzzle.act("campaign 2");
  await puzzle.seek(0.5);
  state.check(await puzzle.state(), "the state of a challenge");

  await new Promise((resolve) => addPlayer({}).addEventListener("error", resolve));

  for (const [name, detail] of Object.entries(EVENTS)) {
    const events = fired.filter((event) => event.type === name);
    if (events.length === 0) throw new Error(`${name} was never fired`);
    for (const event of events) detail.check(Reflect.get(event, "detail"), `${name}.detail`);
  }
  for (const fields of unused) throw new Error(`no value had ${Object.keys(fields)}`);
}

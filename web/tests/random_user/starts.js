// The places and screens at which a walk begins. Their counts have no common factor, so consecutive
// seeds go through every pair.

import { ownLesson, ownScenario } from "./material.js";

export const SCREENS = [
  { width: 390, height: 664, touch: true },
  { width: 1366, height: 768 },
  { width: 844, height: 390, touch: true },
  { width: 360, height: 640, touch: true },
  { width: 1024, height: 768 },
];

const PRESENTED = "&present=1";

/** Each start has a name, and a function that returns its fragment. */
export const STARTS = [
  ["Explore", () => "#tab=explore"],
  ["the user's scenario", (random) => own(ownScenario(random))],
  ["the user's presented lesson", (random) => own(ownLesson(random)) + PRESENTED],
  ["a rule at its failure", (random, { rules }) => `#tab=break-it&rule=${random.pick(rules)}`],
  ["a chapter", chapter],
  ["a challenge", (random, setup) => builtIn(random, setup, (kind) => kind === "Challenges")],
  ["the user's lesson", (random) => own(ownLesson(random))],
  ["one of our scenarios", (random, setup) => builtIn(random, setup, isExample)],
  ["the user's presented scenario", (random) => own(ownScenario(random)) + PRESENTED],
  ["a presented chapter", (random, setup) => chapter(random, setup) + PRESENTED],
  ["a tab", (random) => `#tab=${random.pick(["learn", "break-it", "labs", "build"])}`],
];

const isExample = (category) => !["Course", "Challenges"].includes(category);
const own = (text) => `#v=2&text=${encodeURIComponent(text)}`;

function builtIn(random, { scenarios }, hasCategory) {
  const { key } = random.pick(scenarios.filter(({ category }) => hasCategory(category)));
  return `#v=2&scenario=${key}`;
}

function chapter(random, setup) {
  const fragment = builtIn(random, setup, (category) => category === "Course");
  return `${fragment}&tab=learn&step=${1 + random.below(6)}`;
}

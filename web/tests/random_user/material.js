// The scenarios, names and captions that the random user writes.

/** Names of 1 to 16 characters. A cluster of three takes the first three. */
const NAMES = [
  ["A", "B", "C", "D", "E"],
  ["n1", "n2", "n3", "n4", "n5"],
  ["S0", "S1", "S2", "S3", "S4"],
  ["S4", "S5", "S6", "S7", "S8"],
  ["replicaA", "replicaB", "replicaC", "replicaD", "replicaE"],
  ["Frankfurt", "Dublin", "North Virginia", "Tokyo", "São Paulo"],
  ["kafka-broker-001", "db", "10.0.0.13", "WAREHOUSE_MUMBAI", "東京"],
];

const WRITES = ["x=7", "customer=12345678", "shipping_address=Hauptstrasse_12_60311_Frankfurt"];

export const CAPTIONS = [
  "We crash the leader.",
  "Two lines.\nThe second says what to watch.",
  "A majority has stored the order, so it survives whichever server fails next. ".repeat(4).trim(),
  "See https://example.com/incidents/2026/the-order-service-lost-its-leader-twice-in-one-night",
];

const FAULTS = [
  "crash leader",
  "isolate leader",
  "partition 1 | rest",
  "partition 1 | 2 | rest",
  "restart down",
  "heal",
  "add server",
  "reconfigure 1 2 stay",
];

/** Returns an action in the scenario language. */
export function action(random) {
  return random.oneIn(3) ? `write ${random.pick(WRITES)}` : random.pick(FAULTS);
}

/** Returns a scenario whose servers have names. */
export function ownScenario(random) {
  const names = random.pick(NAMES).slice(0, random.pick([3, 5]));
  return lines([
    `title "${random.pick(["Outage", "Moving the order service to another data center"])}"`,
    `servers ${names.length}`,
    ...names.map((name, index) => `server ${index + 1} label "${name}"`),
    ...(random.oneIn(2) ? ["show quorum"] : []),
    "at 0s timeout 1",
    `when leader write ${random.pick(WRITES)}`,
  ]);
}

/** Returns such a scenario with captions, a question, an invitation and a bet. */
export function ownLesson(random) {
  const steps = [
    'then when reply say "The write is committed on a majority." about logs',
    'then ask "What happens to the write if the leader fails?" wrong "It is lost with the leader" ' +
      'right "It survives on a majority" because "Every future leader has a committed write."',
    'then say "Pull the plug on the leader."',
    "then invite crash 1",
    'then after 60ms say "Who will time out first?" bet candidates among followers ' +
      'because "Its timer had the least time left."',
    'then when leader takeaway "Another server leads, and it has the write."',
  ];
  return ownScenario(random) + lines(steps);
}

const lines = (all) => all.map((line) => `${line}\n`).join("");

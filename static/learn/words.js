// Reduces English text to search terms, so that "the nodes died" matches "a server crashes".

const STOP_WORDS = new Set(
  `a about actually also am an and any are as at be because been being but by can could did do does
  doing exactly explain for from get gets go goes got had happen happens has have how i if in into is
  it its just may me mean means might must my of on or raft really s should so some than that the
  their them then there these they this those to us was we were what when where whether which who
  why will with work works would you your become becomes cluster like possible too very ever
  now ok okay please something anything make makes`.split(/\s+/),
);

// The first word of each line stands for the others.
const SYNONYMS = `server node machine peer replica instance computer host
  leader master primary boss lead
  follower secondary slave
  crash die dies died dying dead fail failure kill gone
  restart reboot recover recovery
  rejoin reconnect
  response respond reply answer
  acknowledge ack acknowledgment acknowledgement
  majority quorum
  partition netsplit
  isolate disconnect unreachable unplug
  elect election
  replicate replication copy propagate share spread
  commit commitment
  compact compaction
  persist persistent persistence durable nonvolatile fsync flush save
  lose lost loss drop
  overwrite overwritten truncate truncation rollback
  delete discard purge
  duplicate twice double deduplicate idempotent
  retry resend repeat
  old earlier previous prior older predecessor
  stale outdated
  lag behind
  refuse reject deny
  random randomize randomise
  increment increase
  high higher highest
  longer longest
  differ difference different versus vs
  byzantine malicious lie lying cheat hack fake evil dishonest misbehave
  grow big huge large
  disrupt disruptive disruption
  know learn
  discover discovery
  reach reachable contact talk communicate
  cap cp ap
  linearizable linearizability
  consistent consistency
  available availability
  configuration config reconfiguration
  choose chose chosen pick select decide determine appoint
  apply execute
  command operation
  message packet
  network cable wire
  simultaneous together
  purpose point goal
  final permanent
  detect notice
  need necessary require
  not cannot never
  win won winner
  send sent
  write written wrote
  index indices
  two 2
  three 3
  four 4
  five 5`;

// Names that people write as one word or as two.
const COMPOUNDS =
  /\b(no.op|pre.vote|check.quorum|voted.for|last.applied|(commit|match|next|read).index|append.entries|request.vote|install.snapshot|non.volatile|heart.beat|c_old|c_new)/g;

// "Offline" is a crash if it is said of a server, and otherwise a way to use the playground.
const OFFLINE_SERVER =
  /\b(server|node|replica|leader|follower).* offline|\boffline (server|node|replica|leader|follower)/g;

/**
 * Everyday phrases, each with the word that stands for it.
 * @type {[RegExp, string][]}
 */
const PHRASES = [
  [/\w+n['’]t\b/g, "not"],
  [/\btim(e|es|ed|ing)[ -]out/g, "timeout"],
  [/\b(go|goes|went|is|are|was|were|turns?|turned|shuts?) (down|off)\b/g, "crash"],
  [/\b(stop(s|ped)? (working|responding)|breaks? down)\b/g, "crash"],
  [/\b((comes?|came|coming) back|(wakes?|woke) up)\b/g, "rejoin"],
  [/\b(at once|at the same time)\b/g, "simultaneous"],
  [/\b((two|2|multiple|several) times|more than once|a second time)\b/g, "twice"],
  [/\bmore than one\b/g, "multiple"],
  [
    /\b(same|equal) (number of |amount of )?votes|\bvotes are (equal|even)|\ba draw\b|\btied\b/g,
    "tie",
  ],
  [/\bno[ -]one\b/g, "nobody"],
  [/\b(figures?|finds?|works?) out\b/g, "know"],
  [/\b(turns?|turned) into\b/g, "become"],
  [/\b(takes?|took|taking) over\b/g, "failover"],
  [/\b(ends?|ended) up\b/g, "get"],
  [/\bnon.leader\b/g, "follower"],
  [/\b(leader|follower|server|node) (stops|quits|disappears)\W*$/g, "$1 crash"],
  [/\b(leader|follower|server|node) returns\W*$/g, "$1 rejoin"],
  [/\bin charge\b/g, "leader"],
  [/\bcut off\b/g, "isolated"],
  [/\bout[ -]of[ -]date\b/g, "stale"],
];

// Removes the common inflections: "commits", "committed" and "committing" become "commit".
function stem(word) {
  return word
    .replace(/(?<=..)ie[sd]$/, "y")
    .replace(/(?<=..[^su])s$/, "")
    .replace(/(?<=...)(ing|ed)$|(?<=.{4})ly$/, "")
    .replace(/(?<=...)e$/, "")
    .replace(/(?<=..)([a-z])\1$/, "$1");
}

const CANONICAL = new Map(
  SYNONYMS.split("\n").flatMap((line) => {
    const stems = line.trim().split(" ").map(stem);
    return stems.map((synonym) => [synonym, stems[0]]);
  }),
);

/** Returns the lowercase words of a text, without those that any question has. */
export function words(text) {
  let normalized = text.toLowerCase();
  for (const [phrase, word] of PHRASES) normalized = normalized.replace(phrase, word);
  normalized = normalized
    .replace(OFFLINE_SERVER, (phrase) => phrase.replace("offline", "crash"))
    .replace(COMPOUNDS, (name) => name.replace(/[-_ ]/, ""));
  return (normalized.match(/[a-z0-9]+/g) ?? []).filter((word) => !STOP_WORDS.has(word));
}

/** Returns the term under which a word is indexed. */
export function term(word) {
  return CANONICAL.get(stem(word)) ?? stem(word);
}

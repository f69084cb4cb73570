// Helpers for the scripts of the views in ui_states.rs, which passes the learner's files as `code`.

const until = async (test) => {
  const deadline = performance.now() + 60000;
  while (!test()) {
    if (performance.now() > deadline) throw new Error(`timed out waiting for ${test}`);
    await new Promise(requestAnimationFrame);
  }
};

/** Waits for an element, and returns it. */
const there = async (selector) => {
  await until(() => document.querySelector(selector));
  return document.querySelector(selector);
};
const press = async (selector) => (await there(selector)).click();
const key = (name) =>
  document.body.dispatchEvent(new KeyboardEvent("keydown", { key: name, bubbles: true }));
const type = async (selector, text) => {
  const field = await there(selector);
  field.value = text;
  field.dispatchEvent(new InputEvent("input", { bubbles: true }));
};

/** Picks a command from the search. */
const find = async (words) => {
  key("/");
  await type("[data-part=find] input", words);
  await until(() =>
    document
      .querySelector("[data-part=find] [aria-selected=true]")
      ?.innerText.toLowerCase()
      .includes(words),
  );
  await press("[data-part=find] [aria-selected=true]");
};

/** Selects the object of the cluster view whose `data-key` is `what`. */
const select = async (what) => {
  await until(() => document.querySelector(".cluster").clientWidth);
  const { left, top, width, height } = (
    await there(`[data-key=${what}] .mark`)
  ).getBoundingClientRect();
  document.querySelector(".cluster").dispatchEvent(
    new MouseEvent("click", {
      bubbles: true,
      clientX: left + width / 2,
      clientY: top + height / 2,
    }),
  );
  await there(`[data-key=${what}].chosen`);
};

/** Presses the right arrow key until an element appears. */
const onTo = async (selector) => {
  for (;;) {
    for (let n = 0; n < 6; n++) await new Promise(requestAnimationFrame);
    if (document.querySelector(selector)) return;
    key("ArrowRight");
  }
};

/** Presses Next in a chapter, and skips the animation. */
const nextStep = async () => {
  do {
    await press(".step-next");
    for (let n = 0; n < 3; n++) await new Promise(requestAnimationFrame);
  } while (raftworks.state().playing);
};

const lab = async (card) => {
  await press("[data-nav=labs]");
  await press(`[data-lab=${card}]`);
};
const fill = async (name, value) => {
  const field = await there(`[name=${name}]`);
  field.value = value;
  field.dispatchEvent(new Event("change", { bubbles: true }));
};

const [code] = arguments;
const edit = async (stage, text) => {
  build(stage, text);
  await until(
    () =>
      document.querySelector("[data-part=editor] > div")?.shadowRoot.querySelector(".cm-line") &&
      document.querySelector(".cluster .server"),
  );
};
const test = async (stage, text, brief) => {
  await edit(stage, text);
  await press("[data-command=run-tests]");
  await there(`[data-brief=${brief}]`);
};

const advance = async (us) => {
  raftworks.seekTime(raftworks.state().time_us + us);
  for (let n = 0; n < 3; n++) await new Promise(requestAnimationFrame);
};
const write = async (client, us) => {
  await press(`[data-client='${client}'] [data-command=write]`);
  await advance(us);
};
const partition = async () => {
  await there(".toolbar");
  raftworks.pause();
  raftworks.seekTime(700000);
  raftworks.act("partition 1 2 | rest drop-in-flight");
  await advance(500000);
};

/** Opens a scenario, paused at `us` microseconds. */
const open = (text, us) => {
  raftworks.open(text);
  raftworks.pause();
  if (us) raftworks.seekTime(us);
};

/**
 * Returns a scenario with the longest names, a long write and the quorum.
 * @param {string} lines
 * @returns {string}
 */
const authored = (lines) =>
  [
    "servers 3",
    "show quorum",
    ...[1, 2, 3].map((id) => `server ${id} label "metadata-store-${id}"`),
    "at 0s campaign 1",
    "at 200ms write username=margaret to 1",
    lines,
  ].join("\n");

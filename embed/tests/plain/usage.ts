import { RaftPlaygroundElement, type RaftState } from "raft-playground";

const player: RaftPlaygroundElement = document.createElement("raft-playground");
player.scenario = "leader-crash";
player.loop = true;

const onCommit = (event: CustomEvent<{ index: number }>) => console.log(event.detail.index);
player.addEventListener("commit", onCommit);
player.removeEventListener("commit", onCommit);
player.addEventListener("error", ({ detail }) => console.log(detail.message.length));
player.addEventListener("click", (event) => console.log(event.clientX));

const state: RaftState = await player.state();
console.log(state.servers[0].term + 1, player instanceof RaftPlaygroundElement);

// @ts-expect-error There is no such theme.
player.theme = "blue";
// @ts-expect-error `paused` is read-only.
player.paused = true;

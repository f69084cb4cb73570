"use client";

import { useEffect, useRef, useState } from "react";
import "raft-playground";
import type { RaftPlaygroundElement } from "raft-playground";

export default function Lesson() {
  const player = useRef<RaftPlaygroundElement>(null);
  const [servers, setServers] = useState(3);
  const [status, setStatus] = useState("");

  useEffect(() => {
    const listeners = new AbortController();
    player.current?.addEventListener(
      "leaderchange",
      ({ detail }) => setStatus(`Leader: ${detail.leader ?? "none"}`),
      { signal: listeners.signal },
    );
    return () => listeners.abort();
  }, []);

  const crashLeader = () =>
    player.current?.act("crash leader").catch((error) => setStatus(error.message));

  return (
    <section>
      <raft-playground
        ref={player}
        player="/raft-playground/"
        text={`title "Leader election"\nservers ${servers}`}
        start="1s"
      ></raft-playground>
      <button onClick={crashLeader}>Crash the leader</button>
      <button onClick={() => setServers(5)}>Use five servers</button>
      <p>{status}</p>
    </section>
  );
}

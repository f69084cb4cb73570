import { StrictMode, useEffect, useState } from "react";
import Lesson from "./Lesson";

/** A player that is first rendered in the browser, so React passes its props as properties. */
function ClientOnly() {
  const [isMounted, setMounted] = useState(false);
  const [isDark, setDark] = useState(false);
  const [time, setTime] = useState(0);
  useEffect(() => setMounted(true), []);
  if (!isMounted) return null;
  return (
    <aside>
      <raft-playground
        className="second"
        player="/raft-playground/"
        scenario="leader-crash"
        seed={7}
        autoplay={false}
        theme={isDark ? "dark" : undefined}
        ontimeupdate={(event) => setTime(event.detail.time)}
      ></raft-playground>
      <button onClick={() => setDark(!isDark)}>Toggle the theme</button>
      <output>{time}</output>
    </aside>
  );
}

export default function App() {
  return (
    <StrictMode>
      <Lesson />
      <ClientOnly />
    </StrictMode>
  );
}

// @ts-expect-error There is no such theme.
export const invalidTheme = <raft-playground theme="blue" />;
// @ts-expect-error There is no such attribute.
export const unknownAttribute = <raft-playground scenari="leader-crash" />;

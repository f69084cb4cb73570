// What a script can ask of <raft-playground>. Importing the package defines the element.

export {};

declare global {
  interface HTMLElementTagNameMap {
    "raft-playground": RaftPlaygroundElement;
  }

  interface RaftPlaygroundElement extends HTMLElement {
    /** Virtual seconds; setting it goes there. */
    currentTime: number;
    /** Where it ends, in virtual seconds, or `NaN`. */
    readonly duration: number;
    readonly paused: boolean;
    /** Virtual seconds in each second. */
    playbackRate: number;

    play(): Promise<void>;
    pause(): Promise<void>;
    /** Goes so many events on, or back. */
    step(events?: number): Promise<void>;
    /** Goes to this moment, in virtual seconds. */
    seek(seconds: number): Promise<void>;
    /** Does something to the cluster, such as `"crash leader"`; tells what cannot be read. */
    act(line: string): Promise<RaftMistake | null>;
    state(): Promise<RaftState>;
    /** The hash of all events so far: equal wherever the same run is repeated. */
    digest(): Promise<string>;
    /** The address of this moment in the whole playground. */
    toLink(): Promise<string>;

    addEventListener<K extends keyof RaftPlaygroundEvents>(
      type: K,
      listener: (this: RaftPlaygroundElement, event: CustomEvent<RaftPlaygroundEvents[K]>) => void,
      options?: boolean | AddEventListenerOptions,
    ): void;
    addEventListener(type: string, listener: EventListenerOrEventListenerObject, options?: boolean | AddEventListenerOptions): void;
  }

  /** What the `detail` of each event is. */
  interface RaftPlaygroundEvents {
    ready: undefined;
    play: undefined;
    pause: undefined;
    ended: undefined;
    timeupdate: { time: number };
    leaderchange: { leader: number | null };
    commit: { index: number };
    caption: { text: string | null };
    violation: Record<string, unknown>;
    error: { message: string };
  }

  interface RaftMistake {
    line: number;
    column: number;
    message: string;
  }

  /** The most used of what is known of a cluster; the book has all names. */
  interface RaftState {
    time_us: number;
    event: number;
    playing: boolean;
    caption: string | null;
    servers: { id: number; up: boolean; role: string; term: number; commit_index: number | null; [name: string]: unknown }[];
    [name: string]: unknown;
  }
}

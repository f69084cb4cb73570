// Decides which of the players on a page may play.

/** Interval at which running players are checked for having been faded in or out. */
const VISIBILITY_POLL_MS = 250;

/** Lets one visible player run at a time: the one started last, or else the first. */
export const scheduler = {
  /** Sessions that are playing or suspended. */
  sessions: new Set(),
  active: null,
  timer: undefined,

  /** Lets at most one of the sessions in the viewport play, if possible `preferred`. */
  update(preferred) {
    // A player outside the viewport stops by itself.
    const inViewport = [...this.sessions].filter((session) => session.isInViewport);
    const visible = inViewport.filter((session) => session.isVisible);
    this.active =
      [preferred, this.active].find((session) => visible.includes(session)) ?? visible[0];

    for (const session of inViewport) {
      const suspend = session !== this.active;
      if (suspend !== session.isSuspended)
        session.call(suspend ? "pause" : "resume").catch(() => {});
      session.isSuspended = suspend;
    }

    // No event reports a change in the opacity of an ancestor.
    clearTimeout(this.timer);
    if (inViewport.length > 0) this.timer = setTimeout(() => this.update(), VISIBILITY_POLL_MS);
  },

  played(session, byAutoplay) {
    this.sessions.add(session);
    session.isSuspended = false;
    // Autoplay never interrupts another player.
    this.update(byAutoplay ? null : session);
  },

  paused(session) {
    if (session.isSuspended || !this.sessions.has(session)) return;
    if (session.state.ended) return this.remove(session);

    // Pausing one player must not start the next.
    for (const other of this.sessions) {
      if (other === session || other.isVisible) this.sessions.delete(other);
    }
  },

  remove(session) {
    if (this.sessions.delete(session)) this.update();
  },
};

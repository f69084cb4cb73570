// The two figures of the article that are not Raft runs. This script runs before their markup has
// been parsed, so that no tap is lost.
(() => {
  "use strict";
  const MAJORITY = 3;
  /** The value of x before the writes. */
  const INITIAL_VALUE = 3;
  /** The number of writes that each server is sent. */
  const WRITES = 2;
  const list = new Intl.ListFormat("en-GB");
  const lanesOf = (figure) => [...figure.querySelectorAll(".lane")];

  function show(figure, label, caption) {
    figure.querySelector("[data-command=figure]").textContent = label;
    // Chromium would read out the first caption of a region that is live while the page loads.
    const region = figure.querySelector("[aria-live]");
    region.setAttribute("aria-live", "polite");
    region.textContent = caption;
  }

  /** Two servers without a leader, which receive the same writes in opposite orders. */
  class Divergence {
    step = 0;
    servers = [
      { name: "S1", arrivals: [4, 5], received: [], isUp: true },
      { name: "S2", arrivals: [5, 4], received: [], isUp: true },
    ];

    get isFinished() {
      return this.step === WRITES;
    }

    tap(name) {
      const server = this.servers.find((other) => other.name === name);
      server.isUp = !server.isUp;
    }

    async press(figure) {
      // The style sheet moves the writes. A second press skips ahead.
      const flights = () => figure.getAnimations({ subtree: true });
      if (figure.dataset.step > this.step) return flights().forEach((flight) => flight.finish());

      figure.dataset.step = this.step + 1;
      show(figure, "Skip to the result", "");
      await Promise.allSettled(flights().map((flight) => flight.finished));

      for (const server of this.servers) {
        if (server.isUp) server.received.push(server.arrivals[this.step]);
      }
      this.step += 1;
    }

    draw(figure) {
      for (const [index, lane] of lanesOf(figure).entries()) {
        const { received, isUp } = this.servers[index];
        const history = received.length ? `got ${received.join(", then ")}` : "";
        lane.querySelector(".server").classList.toggle("down", !isUp);
        lane.querySelector(".role").textContent = isUp ? history : "down";
        lane.querySelector(".value").textContent = `x = ${received.at(-1) ?? INITIAL_VALUE}`;
      }

      // The figure is one step ahead while its writes are in flight.
      if (figure.dataset.step > this.step) return;
      show(figure, ["Send both writes", "Next", "Replay"][this.step], this.caption());
    }

    caption() {
      if (this.step === 0)
        return "Two clients are about to write to both servers at the same moment.";

      const [first, second] = this.servers.map(({ received }) => received.at(-1) ?? INITIAL_VALUE);
      const values = `S1 stores x = ${first}, and S2 stores x = ${second}.`;
      if (this.servers.some(({ received }) => received.length < this.step))
        return `A server misses the writes that arrive while it is down. ${values}`;
      if (!this.isFinished)
        return "Each server gets the nearer client’s write first. The other is still in flight.";
      return `Both got the same writes, in opposite orders. The copies disagree: ${values}`;
    }
  }

  /** Five servers, from which the reader picks one majority and then another. */
  class Overlap {
    groups = { A: new Set(), B: new Set() };

    get current() {
      return this.groups.A.size < MAJORITY ? "A" : "B";
    }

    get isFinished() {
      return this.groups.B.size === MAJORITY;
    }

    tap(name) {
      const group = this.groups[this.current];
      if (group.delete(name)) return;
      // In a full group, the new server replaces the one that was picked first.
      if (this.isFinished) group.delete([...group][0]);
      group.add(name);
    }

    /** Completes both groups, with as few shared servers as possible. */
    press(figure) {
      const { A, B } = this.groups;
      const names = lanesOf(figure).map((lane) => lane.dataset.server);
      for (const name of names) if (A.size < MAJORITY) A.add(name);

      const others = names.filter((name) => !A.has(name));
      for (const name of [...others, ...names.reverse()]) if (B.size < MAJORITY) B.add(name);
    }

    draw(figure) {
      const shared = [...this.groups.A].filter((name) => this.groups.B.has(name)).sort();
      for (const lane of lanesOf(figure)) {
        const name = lane.dataset.server;
        lane.classList.toggle("is-shared", shared.includes(name));
        lane.querySelector(".server").ariaPressed = this.groups[this.current].has(name);
        for (const cell of lane.querySelectorAll(".member"))
          cell.classList.toggle("is-picked", this.groups[cell.dataset.group].has(name));
      }
      show(figure, this.isFinished ? "Try again" : "Pick for me", this.caption(shared));
    }

    caption(shared) {
      if (this.isFinished)
        return `${list.format(shared)} ${shared.length > 1 ? "are" : "is"} in both groups. Group A leaves only two servers out, so any three include one of its members.`;

      const missing = ["three servers", "two more", "one more"][this.groups[this.current].size];
      const goal = this.current === "B" ? " Can you avoid those of group A?" : "";
      return `Pick ${missing} for group ${this.current}.${goal}`;
    }
  }

  const SKETCHES = { diverge: Divergence, overlap: Overlap };
  const states = {};

  async function activate({ target }) {
    const control = target.closest?.(".sketch :is(button, .lane)");
    if (!control) return;

    const figure = control.closest(".sketch");
    const sketch = (states[figure.id] ??= new SKETCHES[figure.id]());
    const { server, command } = control.dataset;

    if (server) {
      sketch.tap(server);
    } else if (command === "reset" || sketch.isFinished) {
      states[figure.id] = new SKETCHES[figure.id]();
      delete figure.dataset.step;
    } else {
      await sketch.press(figure);
    }
    states[figure.id].draw(figure);
  }

  addEventListener("click", activate);
  addEventListener("keydown", (event) => {
    if (!event.target.matches?.(".sketch .server") || !["Enter", " "].includes(event.key)) return;
    event.preventDefault();
    activate(event);
  });
})();

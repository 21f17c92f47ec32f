// A membership protocol in which each node periodically sends a heartbeat to every known node.
class Beats {
  constructor(host, options) {
    Object.assign(this, { host, options });
    this.incarnation = (host.boot - 1) * 65536; // higher than in any earlier boot
    this.others = new Map(); // address -> { incarnation, heardAt }
    this.contacts = new Set([host.self, ...options.introducers]);
    this.period();
  }

  period() {
    const { host, options, incarnation } = this;
    host.setTimer(options.periodTicks, () => this.period());
    for (const [member, { heardAt }] of this.others) {
      const silence = host.monotonicNow() - heardAt;
      if (silence >= options.failTicks) host.updateView(member, 'suspected');
      if (silence >= options.removeTicks) host.updateView(member, 'removed');
    }
    this.broadcast({ kind: 'here', incarnation, contacts: [...this.contacts] });
  }

  onMessage(from, { kind, incarnation, contacts }) {
    const { host } = this;
    const known = this.others.get(from)?.incarnation ?? -1;
    if (kind === 'over') {
      // A peer removed this node, so rejoin with a higher incarnation.
      this.incarnation = Math.max(this.incarnation, incarnation + 1);
    } else if (kind === 'bye') {
      if (incarnation === known) host.updateView(from, 'left');
    } else if (incarnation === known && host.stateOf(from) === 'removed') {
      host.send(from, { kind: 'over', incarnation });
    } else if (incarnation >= known) {
      for (const contact of contacts) this.contacts.add(contact);
      this.others.set(from, { incarnation, heardAt: host.monotonicNow() });
      host.updateView(from, 'alive', incarnation);
    }
  }

  onLeave() {
    this.broadcast({ kind: 'bye', incarnation: this.incarnation });
  }

  broadcast(message) {
    for (const to of this.contacts) if (to !== this.host.self) this.host.send(to, message);
  }

  inspect() {
    return Object.fromEntries(this.others);
  }
}

module.exports = ({ fields }) => ({
  name: 'beats',
  messages: {
    here: {
      fields: { incarnation: fields.counter, contacts: fields.listOf(fields.address, 1000) },
    },
    over: { fields: { incarnation: fields.counter } },
    bye: { fields: { incarnation: fields.counter } },
  },
  parameters: {
    periodTicks: { what: 'Heartbeat interval.', kind: 'time', min: 1, default: '1s' },
    failTicks: { what: 'Suspicion timeout.', kind: 'time', min: 1, default: '5s' },
    removeTicks: { what: 'Removal timeout.', kind: 'time', min: 1, default: '10s' },
  },
  noticeTicks: ({ periodTicks, removeTicks }) => removeTicks + 2 * periodTicks,
  pauseToleranceTicks: ({ failTicks }) => failTicks,
  lossTolerance: 0.1,
  maxNodes: 1000,
  maxClockStepTicks: 60_000,
  create: (host, options) => new Beats(host, options),
});

// A membership protocol in which each node periodically sends a heartbeat to every known node.
const PERIOD = { name: 'period', layer: 'membership' };

class Beats {
  constructor(host, options, listener) {
    Object.assign(this, { host, options, listener, view: this });
    this.incarnation = (host.boot - 1) * 65536; // higher than in any earlier boot
    this.others = new Map(); // address -> { incarnation, state, heardAt }
    this.contacts = new Set(options.introducers); // heartbeat recipients
  }

  start() {
    const { host, options, incarnation } = this;
    const [first] = options.introducers.filter((introducer) => introducer !== host.self);
    if (options.introducers.includes(host.self)) host.record({ kind: 'groupStarted' });
    else host.record({ kind: 'joinTried', introducer: first });
    this.tell('joined', host.self, incarnation);
    this.period();
  }

  leave() {
    this.send('bye', [...this.contacts], { incarnation: this.incarnation });
  }

  onTimer() {
    this.period();
  }

  period() {
    this.host.setTimer(this.options.periodTicks, PERIOD);
    for (const [address, other] of this.others) this.checkTimeouts(address, other);
    const contacts = [...this.contacts, this.host.self];
    this.send('here', [...this.contacts], { incarnation: this.incarnation, contacts });
  }

  checkTimeouts(address, other) {
    const silence = this.host.monotonicNow() - other.heardAt;
    if (other.state === 'removed' || silence < this.options.failTicks) return;
    if (other.state === 'alive') {
      other.state = 'suspected';
      this.tell('suspected', address);
    }
    if (silence >= this.options.removeTicks) this.takeOut('removed', address, other);
  }

  onMessage(from, { kind, incarnation, contacts }) {
    const other = this.others.get(from);
    switch (kind) {
      case 'here':
        for (const contact of contacts) this.contacts.add(contact);
        this.hear(from, incarnation, other);
        return true;
      case 'over': // a peer removed this node, so rejoin with a higher incarnation
        this.incarnation = Math.max(this.incarnation, incarnation + 1);
        return true;
      case 'bye':
        if (other?.incarnation === incarnation && other.state !== 'removed') {
          this.takeOut('left', from, other);
        }
        return true;
      default:
        return false;
    }
  }

  hear(from, incarnation, other) {
    if (other !== undefined && incarnation < other.incarnation) return;
    if (other?.incarnation === incarnation) {
      if (other.state === 'removed') return this.send('over', [from], { incarnation });
      if (other.state === 'suspected') this.tell('aliveAgain', from);
    } else {
      const isReturn = other !== undefined && other.state !== 'removed';
      if (other?.state === 'suspected') this.tell('aliveAgain', from);
      this.tell(isReturn ? 'returned' : 'joined', from, incarnation);
    }
    this.others.set(from, { incarnation, state: 'alive', heardAt: this.host.monotonicNow() });
  }

  takeOut(kind, address, other) {
    other.state = 'removed'; // keep the entry, so that delayed heartbeats are ignored
    this.tell(kind, address, other.incarnation);
  }

  // Records a view change as an event and notifies the rest of the node.
  tell(kind, member, incarnation) {
    this.host.record(incarnation === undefined ? { kind, member } : { kind, member, incarnation });
    this.listener[kind](member, incarnation);
  }

  send(kind, receivers, content) {
    for (const to of receivers) if (to !== this.host.self) this.host.send(to, { kind, ...content });
  }

  // The membership view that the ring and the checks read.
  get size() {
    return [...this.members()].length;
  }

  stateOf(member) {
    return member === this.host.self ? 'alive' : this.others.get(member)?.state;
  }

  *members() {
    yield this.host.self;
    for (const [address, { state }] of this.others) if (state !== 'removed') yield address;
  }

  inspect() {
    return Object.fromEntries(this.others);
  }
}

module.exports = ({ fields }) => ({
  name: 'beats',
  messages: {
    here: {
      number: 224,
      fields: { incarnation: fields.counter, contacts: fields.listOf(fields.address, 1000) },
    },
    over: { number: 225, fields: { incarnation: fields.counter } },
    bye: { number: 226, fields: { incarnation: fields.counter } },
  },
  parameters: {
    periodTicks: { what: 'Heartbeat interval.', kind: 'time', min: 1, default: '1s' },
    failTicks: { what: 'Suspicion timeout.', kind: 'time', min: 1, default: '5s' },
    removeTicks: { what: 'Removal timeout.', kind: 'time', min: 1, default: '10s' },
  },
  noticeTicks: ({ periodTicks, removeTicks }) => removeTicks + 2 * periodTicks,
  pauseToleranceTicks: ({ failTicks }) => failTicks,
  lossTolerance: 0.1,
  create: (host, options, listener) => new Beats(host, options, listener),
});

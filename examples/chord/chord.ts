/** Chord (Stoica et al., 2001) and Zave's corrections (2017). See docs/guides/chord.md. */

import { fields, keyValueStore } from 'ringsim';
import type { Address, MessageOf, OptionsOf, Respond, StoreHost, StoreOperation } from 'ringsim';
import { between, clockwise, distance, idOf, idOfKey, SIZE, within } from './circle';
import { baseSize, CHECKS, properties, RULES } from './properties';

const parameters = {
  rules: { what: 'Version of the protocol.', kind: 'word', words: RULES, default: 'corrected' },
  r: { what: 'Length of a successor list.', kind: 'count', min: 1, max: 32, default: 2 },
  periodTicks: { what: 'Mean time between rounds.', kind: 'time', min: 2, default: '200ms' },
  joinTicks: { what: 'Mean time between join attempts.', kind: 'time', min: 2, default: '200ms' },
  replyTicks: { what: 'Time limit of a query.', kind: 'time', min: 1, default: '30ms' },
  check: { what: 'Invariants to check.', kind: 'word', words: CHECKS, default: 'required' },
} as const;
type Options = OptionsOf<typeof parameters>;

const { address, counter: call, optional } = fields;
const [nodes, text] = [fields.listOf(address, 64), fields.text(1024)];
const messages = {
  getPointers: { fields: { call } },
  pointers: { fields: { call, predecessor: optional(address), successors: nodes } },
  getRoute: { fields: { call, id: fields.counter } },
  route: { fields: { call, successors: nodes, closer: nodes } },
  execute: { fields: { call, operation: fields.operation } },
  executed: { fields: { call, value: optional(text) } },
  notify: { fields: {} },
  transfer: { fields: { key: text, value: text } },
};
const events = { adopted: { fields: { successor: address } } };
type Message = MessageOf<typeof messages>;
/** Receives a reply, or nothing if the other node is dead. */
type OnReply<Kind> = (reply?: Extract<Message, { kind: Kind }>) => void;
type OnFound = (found?: { node: Address; successors: readonly Address[]; hops: number }) => void;

class Chord {
  private readonly self: Address;
  private predecessor: Address | undefined;
  private successors: readonly Address[] = []; // Empty until the node is a member
  /** Finger i is the successor of the point 1 / 2^(i + 1) of the circle ahead. */
  private readonly fingers: Address[] = [];
  private nextFinger = 0;
  private readonly values = new Map<string, string>();
  private readonly calls = new Map<number, (reply?: Message) => void>();
  private lastCall: number;

  constructor(
    private readonly host: StoreHost<Message, MessageOf<typeof events>>,
    private readonly options: Options,
  ) {
    this.self = host.self;
    this.lastCall = (host.boot - 1) * 1e9; // A reply to an earlier boot must match no call.
    const base = clockwise(options.nodes.slice(0, baseSize(options)));
    const at = base.indexOf(this.self);
    if (host.boot > 1 || at < 0) this.join(host.random.below(options.nodes.length));
    else this.enter([...base.slice(at + 1), ...base], base.at(at - 1));
  }

  private get successor(): Address {
    return this.successors[0]!;
  }

  /** Tries one contact at a time, because a node does not know which others are members. */
  private join(i: number): void {
    const { nodes, rules, joinTicks } = this.options;
    this.findPredecessor(idOf(this.self), [nodes[i % nodes.length]!], (found) => {
      if (!found || found.successors[0] === this.self)
        this.later(joinTicks, () => this.join(i + 1));
      else if (rules === 'original') this.enter(found.successors.slice(0, 1), undefined);
      else this.enter(found.successors, found.node);
    });
  }

  private enter(successors: readonly Address[], predecessor: Address | undefined): void {
    this.adopt(...successors);
    this.predecessor = predecessor;
    this.repeat((done) => this.fixFinger(done));
    if (this.options.rules === 'corrected')
      return this.repeat((done) => this.stabilizeFromSuccessor(done));
    this.repeat((done) => this.stabilize(done));
    this.repeat((done) => this.reconcile(done));
    this.repeat((done) => this.checkPredecessor(done));
  }

  // The original rules

  private stabilize(done: () => void): void {
    this.query(this.successor, (reply) => {
      if (!reply) this.dropSuccessor();
      else if (reply.predecessor && between(this.self, reply.predecessor, this.successor))
        this.adopt(reply.predecessor, ...this.successors.slice(1));
      this.notify(done);
    });
  }

  private reconcile(done: () => void): void {
    const { successor } = this;
    this.query(successor, (reply) => {
      if (reply && successor === this.successor)
        this.adopt(...new Set([successor, ...reply.successors]));
      done();
    });
  }

  private notified(by: Address): void {
    if (!this.predecessor || between(this.predecessor, by, this.self)) this.predecessor = by;
  }

  private checkPredecessor(done: () => void): void {
    const { predecessor } = this;
    if (!predecessor) return done();
    this.query(predecessor, (reply) => {
      if (!reply && predecessor === this.predecessor) this.predecessor = undefined;
      done();
    });
  }

  // The corrected rules

  private stabilizeFromSuccessor(done: () => void): void {
    this.query(this.successor, (reply) => {
      if (reply) this.adopt(this.successor, ...reply.successors);
      else this.dropSuccessor();
      const closer = reply?.predecessor;
      if (!closer || !between(this.self, closer, this.successor)) this.notify(done);
      else this.stabilizeFromPredecessor(closer, done);
    });
  }

  private stabilizeFromPredecessor(closer: Address, done: () => void): void {
    this.query(closer, (reply) => {
      if (reply) this.adopt(closer, ...reply.successors);
      this.notify(done);
    });
  }

  private rectify(by: Address): void {
    const predecessor = this.predecessor!;
    if (between(predecessor, by, this.self)) this.predecessor = by;
    else if (by !== predecessor)
      this.query(predecessor, (reply) => {
        if (!reply && predecessor === this.predecessor) this.predecessor = by;
      });
  }

  // Both versions

  private adopt(...successors: Address[]): void {
    const successor = successors[0]!;
    if (successor !== this.successor) this.host.record({ kind: 'adopted', successor });
    this.successors = successors.slice(0, this.options.r);
  }

  private dropSuccessor(): void {
    if (this.successors.length > 1) this.adopt(...this.successors.slice(1));
  }

  private notify(done: () => void): void {
    this.host.send(this.successor, { kind: 'notify' });
    done();
  }

  /** Asks ever closer nodes. If one is dead, it tries the next best candidate. */
  private findPredecessor(id: number, via: readonly Address[], then: OnFound, hops = 0): void {
    const [node, ...others] = via;
    if (!node) return then();
    const call = this.expect<'route'>((reply) => {
      if (!reply) return this.findPredecessor(id, others, then, hops);
      const { successors, closer } = reply;
      if (within(node, id, successors[0]!)) then({ node, successors, hops });
      else this.findPredecessor(id, closer, then, hops + 1);
    });
    this.host.send(node, { kind: 'getRoute', call, id });
  }

  private closestPreceding(id: number): Address[] {
    return [...new Set([...this.fingers, ...this.successors])]
      .filter((node) => !within(this.self, id, node))
      .sort((a, b) => distance(idOf(a), id) - distance(idOf(b), id));
  }

  private fixFinger(done: () => void): void {
    const i = this.nextFinger++;
    const id = (idOf(this.self) + ((SIZE / 2) >>> i)) % SIZE;
    if (within(this.self, id, this.successor)) this.nextFinger = 0; // So are all nearer points.
    this.findPredecessor(id, this.closestPreceding(id), (found) => {
      this.fingers[i] = found?.successors[0] ?? this.successor;
      done();
    });
  }

  onOperation(operation: StoreOperation, respond: Respond): void {
    this.findPredecessor(idOfKey(operation.key), [this.self], (found) => {
      if (!found) return respond('unknown');
      this.host.measure('hops', found.hops);
      const call = this.expect<'executed'>((reply) => {
        if (!reply) respond('unknown');
        else respond(reply.value === undefined ? 'notFound' : 'ok', reply.value);
      });
      this.host.send(found.successors[0]!, { kind: 'execute', call, operation });
    });
  }

  private transferKeys(predecessor: Address): void {
    for (const [key, value] of this.values) {
      if (within(predecessor, idOfKey(key), this.self)) continue;
      this.host.send(predecessor, { kind: 'transfer', key, value });
      this.values.delete(key);
    }
  }

  onMessage(from: Address, message: Message): void {
    const { host, predecessor, successors, values } = this;
    const { kind } = message;
    if (kind === 'pointers' || kind === 'route' || kind === 'executed')
      return this.calls.get(message.call)?.(message);
    if (successors.length === 0) return; // Until it has joined, a node counts as dead.
    if (kind === 'getPointers') {
      host.send(from, { kind: 'pointers', call: message.call, predecessor, successors });
    } else if (kind === 'getRoute') {
      const closer = this.closestPreceding(message.id);
      host.send(from, { kind: 'route', call: message.call, successors, closer });
    } else if (kind === 'execute') {
      const { type, key, value } = message.operation;
      if (type === 'put') values.set(key, value);
      host.send(from, { kind: 'executed', call: message.call, value: values.get(key) });
    } else if (kind === 'notify') {
      if (this.options.rules === 'original') this.notified(from);
      else this.rectify(from);
      if (from === this.predecessor) this.transferKeys(from);
    } else if (!values.has(message.key)) values.set(message.key, message.value);
  }

  private query(node: Address, then: OnReply<'pointers'>): void {
    this.host.send(node, { kind: 'getPointers', call: this.expect<'pointers'>(then) });
  }

  /** Returns the number of a new call, which ends with its reply or a timeout. */
  private expect<Kind>(then: OnReply<Kind>): number {
    const call = ++this.lastCall;
    const end = (reply?: Message) => {
      this.calls.delete(call);
      this.host.cancel(timer);
      then(reply as Parameters<typeof then>[0]);
    };
    const timer = this.host.setTimer(this.options.replyTicks, end);
    this.calls.set(call, end);
    return call;
  }

  private later(period: number, action: () => void): void {
    this.host.setTimer((period >> 1) + this.host.random.below(period), action);
  }

  private repeat(task: (done: () => void) => void): void {
    this.later(this.options.periodTicks, () => task(() => this.repeat(task)));
  }

  inspect() {
    const { self, predecessor, successors } = this;
    return { self, predecessor, successors, keys: [...this.values.keys()] };
  }
}

export default keyValueStore({
  name: 'chord',
  ownsNode: true,
  operations: ['read', 'put'],
  parameters,
  messages,
  events,
  create: (host, options) => new Chord(host, options),
  ...properties,
});

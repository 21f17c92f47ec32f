/**
 * Chord (Stoica et al., 2001) and Zave's corrections (2017). docs/guides/chord.md has the main
 * departures from those sources. These are the others:
 *
 * - After dropping a dead successor, the corrected model pads the list with the next identifier.
 *   Here the list stays short.
 * - The original rules drop a dead successor during stabilization, not in a separate step.
 * - Identifiers have 32 bits and do not use SHA-1.
 * - Fingers are refreshed from the farthest to the nearest.
 * - A joining node tries one address at a time until it reaches a member.
 * - Leaving is the same as crashing.
 */

import { type Address, fields, keyValueStore } from 'ringsim';
import { between, clockwise, distance, idOf, idOfKey, SIZE, within } from './circle';
import { baseSize, CHECKS, properties, RULES } from './properties';

const { address, counter, optional, struct } = fields;
const list = fields.listOf(address, 64);
const text = fields.text(1024);
const dead = () => undefined; // A node that does not reply in time counts as dead.

export default keyValueStore({
  name: 'chord',
  async: true,
  ownsNode: true,
  operations: ['read', 'put'],
  parameters: {
    rules: { what: 'Version of the protocol.', kind: 'word', words: RULES, default: 'corrected' },
    r: { what: 'Length of a successor list.', kind: 'count', min: 1, max: 32, default: 2 },
    periodTicks: { what: 'Mean time between rounds.', kind: 'time', min: 2, default: '200ms' },
    joinTicks: { what: 'Mean time between join attempts.', kind: 'time', min: 2, default: '200ms' },
    replyTicks: { what: 'Time limit of a query.', kind: 'time', min: 1, default: '30ms' },
    check: { what: 'Invariants to check.', kind: 'word', words: CHECKS, default: 'required' },
  },
  requests: {
    pointers: { fields: {}, reply: struct({ predecessor: optional(address), successors: list }) },
    route: { fields: { id: counter }, reply: struct({ successors: list, closer: list }) },
    execute: { fields: { operation: fields.operation }, reply: optional(text) },
  },
  messages: { notify: { fields: {} }, transfer: { fields: { key: text, value: text } } },
  events: { adopted: { fields: { successor: address } } },

  create(host, options) {
    const { self } = host;
    const { nodes, rules, r, periodTicks, joinTicks, replyTicks } = options;
    let predecessor: Address | undefined;
    let successor = 0;
    let successors: readonly Address[] = []; // Empty until the node is a member
    const fingers: Address[] = []; // Finger i follows the point 1 / 2^(i + 1) of the circle ahead.
    let nextFinger = 0;
    const values = new Map<string, string>();

    const query = (node: Address) => host.call(node, { kind: 'pointers' }, replyTicks).catch(dead);
    const pause = (mean: number) => host.sleep((mean >> 1) + host.random.below(mean));
    const ifMember = <T>(reply: T) => (successor ? reply : new Promise<T>(dead));

    async function findSuccessor(id: number, via: readonly Address[]) {
      const found = await findPredecessor(id, via);
      return found && { node: found.successors[0]!, hops: found.hops };
    }

    /** Asks ever closer nodes. If one is dead, it tries the next best candidate. */
    async function findPredecessor(id: number, via: readonly Address[]) {
      for (let hops = 0, node = via[0]; node; node = via[0]) {
        const reply = await host.call(node, { kind: 'route', id }, replyTicks).catch(dead);
        if (!reply) via = via.slice(1);
        else if (within(node, id, reply.successors[0]!)) return { node, hops, ...reply };
        else {
          via = reply.closer;
          hops++;
        }
      }
      return undefined;
    }

    function closestPreceding(id: number): Address[] {
      return [...new Set([...fingers, ...successors])]
        .filter((node) => !within(self, id, node))
        .sort((a, b) => distance(idOf(a), id) - distance(idOf(b), id));
    }

    async function fixFingers() {
      const i = nextFinger++;
      const id = (idOf(self) + ((SIZE / 2) >>> i)) % SIZE;
      if (within(self, id, successor)) nextFinger = 0; // So are all nearer points.
      fingers[i] = (await findSuccessor(id, closestPreceding(id)))?.node ?? successor;
    }

    const original = {
      async join(contact: Address) {
        predecessor = undefined;
        const found = await findSuccessor(idOf(self), [contact]);
        if (found && found.node !== self) adopt(found.node);
      },
      async stabilize() {
        const reply = await query(successor);
        const x = reply?.predecessor;
        if (!reply) adopt(...successors.slice(1));
        else if (x && between(self, x, successor)) adopt(x, ...successors.slice(1));
        host.send(successor, { kind: 'notify' });
      },
      notify(by: Address) {
        if (!predecessor || between(predecessor, by, self)) predecessor = by;
      },
    };

    const corrected = {
      async join(contact: Address) {
        const found = await findPredecessor(idOf(self), [contact]);
        if (!found || found.successors[0] === self) return;
        predecessor = found.node;
        adopt(...found.successors);
      },
      async stabilize() {
        const reply = await query(successor);
        adopt(...(reply ? [successor, ...reply.successors] : successors.slice(1)));
        const x = reply?.predecessor;
        const closer = x && between(self, x, successor) && (await query(x));
        if (closer) adopt(x, ...closer.successors);
        host.send(successor, { kind: 'notify' });
      },
      async rectify(by: Address) {
        if (between(predecessor!, by, self)) predecessor = by;
        else if (by !== predecessor) await checkPredecessor(by);
      },
    };
    const version = rules === 'original' ? original : corrected;

    async function reconcile() {
      const asked = successor;
      const reply = await query(successor);
      if (reply && asked === successor) adopt(...new Set([asked, ...reply.successors]));
    }

    async function checkPredecessor(replacement?: Address) {
      const asked = predecessor;
      if (asked && !(await query(asked)) && asked === predecessor) predecessor = replacement;
    }

    function adopt(...next: Address[]) {
      if (!next[0]) return; // A node keeps its last successor, even a dead one.
      if (next[0] !== successor) host.record({ kind: 'adopted', successor: next[0] });
      successor = next[0];
      successors = next.slice(0, r);
    }

    function transferKeys(to: Address) {
      for (const [key, value] of values) {
        if (within(to, idOfKey(key), self)) continue;
        host.send(to, { kind: 'transfer', key, value });
        values.delete(key);
      }
    }

    async function repeat(task: () => Promise<void>) {
      for (;;) await pause(periodTicks).then(task);
    }

    async function start() {
      const base = clockwise(nodes.slice(0, baseSize(options)));
      const at = base.indexOf(self);
      if (host.boot === 1 && at >= 0) {
        predecessor = base.at(at - 1);
        adopt(...base.slice(at + 1), ...base);
      } else {
        // A node does not know which others are members, so it tries one contact at a time.
        for (let i = host.random.below(nodes.length); !successor; i++) {
          await version.join(nodes[i % nodes.length]!);
          if (successors.length === 0) await pause(joinTicks);
        }
      }
      const repairs = rules === 'original' ? [reconcile, () => checkPredecessor()] : [];
      await Promise.all([fixFingers, () => version.stabilize(), ...repairs].map(repeat));
    }

    void start();
    return {
      onRequest: {
        pointers: () => ifMember({ predecessor, successors }),
        route: (_, { id }) => ifMember({ successors, closer: closestPreceding(id) }),
        execute(_, { operation: { type, key, value } }) {
          if (successor && type === 'put') values.set(key, value);
          return ifMember(values.get(key));
        },
      },
      onMessage(from, message) {
        if (!successor) return;
        if (message.kind === 'notify') {
          if (rules === 'original') original.notify(from);
          else void corrected.rectify(from);
          if (from === predecessor) transferKeys(from);
        } else if (!values.has(message.key)) values.set(message.key, message.value);
      },
      async onOperation(operation, respond) {
        const found = await findSuccessor(idOfKey(operation.key), [self]);
        if (!found) return respond('unknown');
        host.measure('hops', found.hops);
        await host.call(found.node, { kind: 'execute', operation }, replyTicks).then(
          (value) => respond(value === undefined ? 'notFound' : 'ok', value),
          () => respond('unknown'),
        );
      },
      inspect: () => ({ self, predecessor, successors, keys: [...values.keys()] }),
    };
  },
  ...properties,
});

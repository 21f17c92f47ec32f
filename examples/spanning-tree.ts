/** A spanning tree whose root is n1. Each node knows only its parent, and replaces a silent one. */

import { fields, membershipProtocol } from 'ringsim';
import type { Address, MessageOf, OptionsOf, PluginHost } from 'ringsim';

const ROOT = 1;
const messages = { ping: { fields: {} }, pong: { fields: { depth: fields.counter } } };
const events = { attached: { fields: { parent: fields.address } } };
const parameters = {
  periodTicks: { what: 'Ping interval.', kind: 'time', min: 1, default: '100ms' },
} as const;
type Message = MessageOf<typeof messages>;
type Host = PluginHost<Message, MessageOf<typeof events>>;

function create(host: Host, { nodes, periodTicks }: OptionsOf<typeof parameters>) {
  const candidates = nodes.filter((node) => node < host.self);
  let parent: Address | undefined;
  let depth = 0;
  let unanswered = 0;

  function ping() {
    if (++unanswered > 3) parent = undefined;
    host.send(parent ?? candidates[host.random.below(candidates.length)]!, { kind: 'ping' });
    host.setTimer(periodTicks, ping);
  }

  function onMessage(from: Address, message: Message) {
    if (message.kind === 'ping') {
      if (host.self === ROOT || parent !== undefined) host.send(from, { kind: 'pong', depth });
      return;
    }
    if (parent === undefined) {
      parent = from;
      host.record({ kind: 'attached', parent });
      host.measure('depth', message.depth + 1);
    }
    if (from === parent) {
      depth = message.depth + 1;
      unanswered = 0;
    }
  }

  if (host.self !== ROOT) ping();
  return { onMessage, inspect: () => ({ parent }) };
}

/** Follows the parents of running nodes. Returns where they end, or undefined in a cycle. */
function topOf(node: Address, states: ReadonlyMap<Address, { parent: Address | undefined }>) {
  for (let steps = 0; steps <= states.size; steps++) {
    const parent = states.get(node)?.parent;
    if (parent === undefined) return node;
    node = parent;
  }
  return undefined;
}

export default membershipProtocol({
  name: 'tree',
  ownsNode: true,
  messages,
  events,
  parameters,
  create,
  invariants: {
    noCycle: (_nodes, { byAddress }) =>
      [...byAddress.keys()].every((node) => topOf(node, byAddress) !== undefined),
  },
  eventually: {
    connected: (_nodes, { byAddress }) => {
      const orphan = [...byAddress.keys()].find((node) => topOf(node, byAddress) !== ROOT);
      return orphan === undefined || `n${orphan} has no path to the root`;
    },
  },
  noticeTicks: ({ periodTicks }) => 4 * periodTicks,
  settleTicks: ({ periodTicks }, nodes) => 15 * nodes * periodTicks,
  tolerates: ['loss', 'delay', 'partition', 'crash', 'restart'],
  assumptions: { rootSurvives: (fault) => fault.kind !== 'crash' || fault.address !== ROOT },
});

/** What Chord claims and assumes, as Zave's Alloy models define it. */

import type { Address, ProposedFault, RunContext } from 'ringsim';
import { between, clockwise, idOf, idOfKey, SIZE, within } from './circle';

interface Options {
  readonly rules: string;
  readonly check: string;
  readonly r: number;
  readonly periodTicks: number;
  readonly joinTicks: number;
  readonly replyTicks: number;
}

interface State {
  readonly self: Address;
  readonly predecessor: Address | undefined;
  readonly successors: readonly Address[];
  readonly keys: readonly string[];
}

interface Memory {
  /** The networks of the last `replyTicks`, latest first. */
  recent: Network[];
}

type Run = RunContext<State, Options, Memory>;

export const RULES = ['original', 'corrected'] as const;

/** The number of nodes that form the first ring. */
export const baseSize = ({ rules, r }: Options) => (rules === 'original' ? 1 : r + 1);

/** The members and their successor lists at one moment. */
class Network {
  readonly lists = new Map<Address, readonly Address[]>();
  readonly members: Address[];
  /** The members that can reach themselves. All others are in appendages. */
  readonly ring: Address[];
  readonly appendages: Address[];
  /** The claims that have been evaluated. Most handlers change no list. */
  readonly checked = new Set<string>();
  replacedAt = Infinity;

  constructor({ byAddress }: Run) {
    for (const [node, { successors }] of byAddress)
      if (successors.length > 0) this.lists.set(node, successors);
    this.members = clockwise(this.lists.keys());
    this.ring = this.members.filter((node) => this.reach(node).includes(node));
    this.appendages = this.members.filter((node) => !this.ring.includes(node));
  }

  /** A member's first live successor. */
  best(node: Address): Address | undefined {
    return this.lists.get(node)!.find((each) => this.lists.has(each));
  }

  /** The members that best successors lead to, in order. */
  reach(node: Address): Address[] {
    const path = new Set<Address>();
    for (let next = this.best(node); next && !path.has(next); next = this.best(next))
      path.add(next);
    return [...path];
  }
}

const names = (nodes: readonly Address[]) => nodes.map((node) => `n${node}`).join(', ');
const skips = (list: readonly Address[], node: Address) =>
  list.slice(1).some((next, i) => between(list[i]!, node, next));

/** Each returns a description of a violation, or nothing. */
type Claims = Record<string, (network: Network) => string | undefined>;

/** Chord cannot repair a violation of these. */
const REQUIRED: Claims = {
  atLeastOneRing(net) {
    if (net.ring.length > 0) return undefined;
    return `no successor of ${names(net.members.filter((node) => !net.best(node)))} is alive`;
  },
  atMostOneRing(net) {
    const other = net.ring.find((node) => !net.reach(node).includes(net.ring[0]!));
    return other ? `n${net.ring[0]} and n${other} are on separate rings` : undefined;
  },
  orderedRing(net) {
    const node = net.ring.find((a) => net.reach(a).some((b) => between(a, b, net.best(a)!)));
    return node ? `the ring has the order ${names(net.reach(node))}` : undefined;
  },
  connectedAppendages(net) {
    const lost = net.appendages.filter((a) => !net.reach(a).some((b) => net.ring.includes(b)));
    // Without a ring, the violation is that of atLeastOneRing.
    return lost[0] && net.ring[0] ? `${names(lost)} cannot reach the ring` : undefined;
  },
};

/** Only the original claims these. Stabilization repairs their violations. */
const REPAIRABLE: Claims = {
  orderedMerges(net) {
    for (const node of net.ring) {
      // The claim covers only a ring of first successors.
      if (net.reach(node).some((a) => net.best(a) !== net.lists.get(a)![0])) continue;
      const next = net.best(node)!;
      const wrong = net.appendages.find((a) => net.best(a) === next && !between(node, a, next));
      if (wrong) return `n${wrong} merges at n${next}, but belongs before n${node}`;
    }
    return undefined;
  },
  orderedAppendages(net) {
    for (const node of net.appendages) {
      const path = [node, ...net.reach(node)];
      const chain = path.slice(0, path.findIndex((each) => net.ring.includes(each)) + 1);
      if (chain.some((each) => skips(chain, each))) return `${names(chain)} are out of order`;
    }
    return undefined;
  },
  validSuccessorList({ lists }) {
    for (const [node, [next, ...rest]] of lists) {
      const skipped = rest.find(
        (a) => a !== next && lists.has(a) && skips(lists.get(next!) ?? [], a),
      );
      if (skipped) return `n${node} lists n${skipped}, which its successor n${next} skips`;
    }
    return undefined;
  },
};

const CLAIMS = { ...REQUIRED, ...REPAIRABLE };
export const CHECKS = ['required', 'none', ...Object.keys(CLAIMS)];

/** Returns and remembers the current network. There is none until the first ring has started. */
function observe(run: Run): Network | undefined {
  const { byAddress, memory, now, options } = run;
  const [last] = memory.recent;
  let members = 0;
  let isSame = true;
  for (const [node, { successors }] of byAddress) {
    if (successors.length === 0) continue;
    const old = last?.lists.get(node);
    isSame &&= old?.length === successors.length && old.every((a, i) => a === successors[i]);
    members++;
  }
  if (last ? isSame && members === last.members.length : members < baseSize(options)) return last;
  if (last) last.replacedAt = now;
  memory.recent = recentNetworks(run);
  return memory.recent[0];
}

function recentNetworks(run: Run): Network[] {
  const since = run.now - run.options.replyTicks;
  return [new Network(run), ...run.memory.recent.filter(({ replacedAt }) => replacedAt >= since)];
}

/**
 * The models' queries are atomic. Here a reply in flight can still install a recent list, so an
 * assumption covers those lists too. Each begins with its owner.
 */
function assume(holds: (lists: Address[][], survivors: Address[], options: Options) => boolean) {
  return (fault: ProposedFault, _: unknown, run: Run) => {
    if (fault.kind !== 'crash' && fault.kind !== 'leave') return true;
    const networks = recentNetworks(run);
    const { members } = networks[0]!;
    const survivors = members.filter(
      (node) => node !== fault.address && networks.every(({ lists }) => lists.has(node)),
    );
    const all = networks.flatMap(({ lists }) => [...lists].map((entry) => entry.flat()));
    return !members.includes(fault.address) || holds(all, survivors, run.options);
  };
}

/** States something about every node, given its neighbors on the circle. */
function everyNode(
  problem: string,
  holds: (state: State, neighbor: (offset: number) => Address, options: Options) => boolean,
) {
  return (_: unknown, { byAddress, options }: Run) => {
    const all = clockwise(byAddress.keys());
    const wrong = all.find(
      (node, i) => !holds(byAddress.get(node)!, (by) => all.at((i + by) % all.length)!, options),
    );
    return !wrong || `n${wrong} ${problem}`;
  };
}

const PROGRESS = {
  ideal: everyNode('has a wrong pointer', ({ predecessor, successors }, neighbor, { r }) => {
    const next = new Set(Array.from({ length: r }, (_, i) => neighbor(i + 1)));
    return predecessor === neighbor(-1) && String(successors) === String([...next]);
  }),
  keysOnSuccessors: everyNode("stores another node's key", ({ keys }, neighbor) =>
    keys.every((key) => within(neighbor(-1), idOfKey(key), neighbor(0))),
  ),
};

function nodeJoined(_: unknown, { byAddress, options }: Run): boolean {
  const members = [...byAddress.values()].filter(({ successors }) => successors.length > 0);
  return members.length > baseSize(options);
}

export const properties = {
  // Timeouts must be accurate, which rules out loss, delays, pauses and partitions.
  tolerates: ['crash', 'restart', 'membership'] as const,
  problem: (options: Options, nodes: number) =>
    nodes < baseSize(options)
      ? { parameter: 'r' as const, text: 'must be less than the number of nodes' }
      : undefined,
  memory: (): Memory => ({ recent: [] }),
  invariants: ({ check }: Options) =>
    Object.fromEntries(
      Object.entries(CLAIMS)
        .filter(([name]) => (check === 'required' ? name in REQUIRED : name === check))
        .map(([name, violation]) => [
          name,
          (_: unknown, run: Run) => {
            const network = observe(run);
            if (!network || network.checked.has(name)) return true;
            network.checked.add(name);
            return violation(network) ?? true;
          },
        ]),
    ),
  // The invariants also hold for a first ring that no other node ever joins.
  sometimes: (options: Options & { readonly nodes: readonly Address[] }) =>
    options.nodes.length > baseSize(options) ? { nodeJoined } : {},
  assumptions: {
    liveSuccessor: assume((lists, survivors, { r }) =>
      lists
        .flatMap((list) => [list.slice(1), list.slice(0, r)])
        .every((list) => list.some((node) => survivors.includes(node))),
    ),
    // A principal is a member that no list skips.
    enoughPrincipals: assume((lists, survivors, { rules, r }) => {
      const principals = survivors.filter((node) => !lists.some((list) => skips(list, node)));
      return rules === 'original' || principals.length > r;
    }),
  },
  // A broken ring never becomes ideal, which would distract from the original's invariants.
  eventually: ({ rules, check }: Options) =>
    rules === 'corrected' || check === 'none' ? PROGRESS : {},
  // An allowance, not a published bound. Joins that outpace stabilization can exceed it.
  settleTicks: ({ periodTicks, joinTicks }: Options, nodes: number) =>
    20 * periodTicks + Math.max(4 * periodTicks, joinTicks) * nodes.toString(2).length,
  noticeTicks: ({ periodTicks }: Options) => 2 * periodTicks,
  ringPlace: ({ self, successors, predecessor }: State) => ({
    position: idOf(self) / SIZE,
    successors,
    pointers: predecessor ? [predecessor] : [],
  }),
};

/**
 * Generated faults for moments that independent faults rarely hit: just after an acknowledgment,
 * between a request and its reply, and during a rebuild. They know a store only by its catalog of
 * messages, so they apply to custom stores too.
 */

import type { Address } from '../../../host/base/address';
import { ringMessages } from '../../../hash-table/ring/consensus/ring-messages';
import type { EventPattern, FaultStep } from '../../../scenario/model/fault-plan';
import type { Stream } from '../../../simulation/random';
import type { FaultKind, FaultKinds, FaultTargets, Span } from '../fault-kind';
import { logUniform, oneOf, someOf } from '../random-choice';

/** Each sender needs its own step, so this keeps the plans of large clusters short. */
const SENDERS_MAX = 5;
/** Enough keys that two given nodes of a small cluster are likely to share one. */
const STALE_KEYS = 16;

const hasMessages = ({ testsStore, storeMessages }: FaultTargets) =>
  testsStore && storeMessages.length > 0;

const POWER_FAILURE = {
  needs: ['power-failure'],
  timing: 'consecutive',
  appliesTo: (targets) => targets.hasLog && hasMessages(targets),
} satisfies Partial<FaultKind>;

export const AIMED_KINDS: FaultKinds = {
  // A catalog does not say which messages are promises or votes, so any kind can be the trigger.
  'power failure after a message': {
    ...POWER_FAILURE,
    steps: (draw, span, targets) => {
      const messages = someMessages(draw, targets);
      const outages = someOf(draw, targets.nodes, draw.integer(1, SENDERS_MAX)).map((node) => ({
        when: { kind: 'sent', node, messages },
        nodes: [node],
      }));
      return powerFailures(draw, span, targets, outages);
    },
  },
  // All nodes fail, because a single surviving copy would repair the others before the next read.
  'power failure after a response': {
    ...POWER_FAILURE,
    steps: (draw, span, targets) =>
      powerFailures(draw, span, targets, [{ when: { kind: 'completed' }, nodes: targets.nodes }]),
  },
  'messages of an earlier boot': {
    needs: ['restart', 'delay'],
    timing: 'consecutive',
    appliesTo: hasMessages,
    steps: lateMessages,
  },
  'rebuild with a stale source': {
    needs: ['disk-loss', 'loss'],
    isSevere: true,
    timing: 'once',
    appliesTo: (targets) =>
      hasMessages(targets) &&
      targets.wipeable.length > 0 &&
      targets.nodes.length > Math.max(2, targets.writeQuorum),
    steps: staleRebuild,
  },
};

/** Favors short lists, because in a long one the frequent kinds hide the rare ones. */
function someMessages(draw: Stream, { storeMessages, hasOperatorRing }: FaultTargets): string[] {
  const ofRing = hasOperatorRing ? ringMessages.kinds().map(({ name }) => name) : [];
  const all = [...storeMessages, ...ofRing];
  return someOf(draw, all, logUniform(draw, 1, Math.ceil(all.length / 2)));
}

/**
 * Cuts the power one tick after an event. Slow syncs keep a write that was acknowledged too early
 * unsynced until then. The nodes return soon, while others still rely on their promises.
 */
function powerFailures(
  draw: Stream,
  { id, at, ticks }: Span,
  { shortTicks, maySlowDisks }: FaultTargets,
  outages: readonly { when: EventPattern; nodes: readonly Address[] }[],
): FaultStep[] {
  const briefTicks = Math.ceil(Math.min(ticks, shortTicks) / 8);
  const restartAfter = logUniform(draw, 1, briefTicks);
  const slowSyncTicks = draw.integer(1, briefTicks);
  const unsynced = oneOf(draw, ['lost', 'lost', 'torn'] as const);
  const window = { first: at + slowSyncTicks, last: at + ticks - restartAfter - 1 };
  const crashes = outages.map(({ when, nodes }, i): FaultStep => {
    const trigger = { when, ...window, after: 1, times: 1 };
    const name = i === 0 ? id : `${id} sender ${i + 1}`;
    return { id: name, ...trigger, crash: { nodes }, unsynced, restartAfter };
  });
  if (!maySlowDisks) return crashes;
  const disk = { nodes: outages.flatMap(({ nodes }) => nodes) };
  return [
    { id: `${id} slow syncs`, at, disk, slowSyncTicks },
    ...crashes,
    { id: `${id} ends`, at: at + ticks, disk, slowSyncTicks: 0 },
  ];
}

/**
 * Restarts a node while its messages are in flight, so the replies to them reach its next boot. The
 * faults repeat on one node, so that its boots are short and use the same request numbers.
 */
function lateMessages(draw: Stream, { id, at, ticks }: Span, targets: FaultTargets): FaultStep[] {
  const { victim, storeMessages, shortTicks, mildDelayTicks = Infinity } = targets;
  const node = { nodes: [victim] };
  const half = Math.min(Math.floor(ticks / 3), shortTicks, 2 * mildDelayTicks);
  const messages = oneOf(draw, [storeMessages, someMessages(draw, targets)]);
  const late = oneOf(draw, [
    // The old messages arrive just before the new ones, whose requests are then still pending.
    { link: { hold: true }, for: 2 * half },
    // The new messages overtake the old ones.
    { link: { delay: { distribution: 'constant', ticks: 2 * half } }, for: half },
  ] as const);
  return [
    { id: `${id} first boot`, at, crash: node, restartAfter: 1 },
    { id, at, ...late, from: node, messages },
    { id: `${id} second boot`, at: at + half, crash: node, restartAfter: 1 },
  ];
}

/**
 * Confines writes to one write quorum and wipes a node of it, which for a while can reach only stale
 * sources. The rest of the quorum can repair nothing in that time, so reads see any damage.
 */
function staleRebuild(draw: Stream, { id }: Span, targets: FaultTargets): FaultStep[] {
  const { nodes, clients, wipeable, storeMessages: messages, lastTick } = targets;
  const firstTick = Math.max(targets.firstTick, targets.firstFaultTick);
  const phaseTicks = Math.floor((lastTick - firstTick) / 16);
  if (phaseTicks < 1) return [];
  // The built-in store waits for two timeouts before it streams.
  const rebuildTicks = Math.min(2 * targets.shortTicks + 3 * phaseTicks, 14 * phaseTicks);
  const at = draw.integer(firstTick, lastTick - rebuildTicks - 2 * phaseTicks);
  const wipedAt = at + phaseTicks;
  const wiped = oneOf(draw, wipeable);
  const sources = nodes.filter((node) => node !== wiped);
  const current = someOf(draw, sources, Math.max(1, targets.writeQuorum - 1));
  const stale = sources.filter((node) => !current.includes(node));
  const cut = (from: Address[], to: Address[]) => ({
    link: { loss: 1 },
    from: { nodes: from },
    to: { nodes: to },
    messages,
  });
  const steps: FaultStep[] = [
    { id: `${id} missed writes`, at, ...cut([wiped, ...current], stale), for: phaseTicks },
    {
      id: `${id} sources`,
      at: wipedAt,
      ...cut(current, [wiped, ...stale]),
      for: rebuildTicks + phaseTicks,
    },
    { id, at: wipedAt, crash: { nodes: [wiped] }, wipe: true, restartAfter: 1 },
  ];
  if (!targets.isProduction || clients.length === 0) return steps;
  // The workload never overwrites these keys.
  const keys = Array.from({ length: STALE_KEYS }, (_, i) => `stale${i + 1}`);
  const burst = { burst: clients.slice(0, 1), keys };
  return [
    ...steps,
    { id: `${id} puts`, at, ...burst, operations: ['put'] },
    { id: `${id} reads`, at: wipedAt + rebuildTicks, ...burst, operations: ['read'] },
  ];
}

/** Generated faults that change which nodes belong to the cluster, or disturb failure detection. */

import type { Address } from '../../../host/base/address';
import type { FaultStep, Target } from '../../../scenario/model/fault-plan';
import type { Stream } from '../../../simulation/random';
import {
  type FaultKind,
  type FaultKinds,
  type FaultTargets,
  isolating,
  links,
  someNodes,
  type Span,
} from '../fault-kind';
import { oneOf, someOf } from '../random-choice';

/** The kinds that change the ring. A ring change cannot finish while an owner that gains keys is dead. */
const RING_CHANGES = [
  'ring member removal',
  'dead ring member removal',
  'ring member replacement',
  'competing ring changes',
  'ring change with lost consensus messages',
  'late join',
];

export const MEMBERSHIP_KINDS: FaultKinds = {
  'leave and rejoin': {
    needs: ['membership', 'restart'],
    testsDetection: true,
    steps: (draw, span, { nodes }) => leaveAndRejoin(span, someNodes(draw, nodes)),
  },
  // A node that fails again while its peers still gossip about the previous failure tests that
  // stale updates never override newer ones.
  'repeated faults on one node': {
    needs: ['membership', 'restart', 'partition'],
    testsDetection: true,
    timing: 'consecutive',
    appliesTo: ({ nodes }) => nodes.length > 1,
    steps: (draw, span, { nodes, victim }) => {
      const { id, at, ticks } = span;
      const node = { nodes: [victim] };
      return oneOf<readonly FaultStep[]>(draw, [
        [{ id, at, crash: node, restartAfter: ticks }],
        [{ id, at, partition: isolating(victim, nodes), for: ticks }],
        leaveAndRejoin(span, node),
      ]);
    },
  },
  'membership message loss': {
    needs: ['loss'],
    isSevere: true,
    testsDetection: true,
    appliesTo: ({ membershipMessages }) => membershipMessages.length > 0,
    steps: (draw, { id, at, ticks }, { nodes, membershipMessages }) => {
      const messages = someOf(draw, membershipMessages, draw.integer(1, 3));
      return [{ id, at, link: { loss: 1 }, ...links(draw, nodes), messages, for: ticks }];
    },
  },
  'late join': {
    needs: ['membership'],
    faultClass: 'outages',
    testsDetection: true,
    timing: 'once',
    appliesTo: ({ newcomer }) => newcomer !== undefined,
    steps: (_, { id, at, ticks }, { newcomer, hasOperatorRing, isProduction }) => {
      const start = { id, at, start: { nodes: [newcomer!] } };
      // A production node asks to become an owner by itself.
      if (!hasOperatorRing || isProduction) return [start];
      return [start, { id: `${id} add`, at: at + ticks, addOwner: newcomer! }];
    },
  },
  'permanent crash': permanent(['crash'], (nodes) => ({ crash: { nodes } })),
  'permanent leave': permanent(
    ['crash', 'membership'],
    (nodes) => ({ leave: { nodes } }),
    'permanent crash',
  ),
  'spaced crashes': {
    testsDetection: true,
    needs: ['crash'],
    timing: 'once',
    appliesTo: ({ expendable, spacing }) => expendable.length > 0 && spacing !== undefined,
    steps: spacedCrashes,
  },
};

/** Crashes nodes permanently, one at a time, and leaves time to re-replicate around each crash. */
function spacedCrashes(
  draw: Stream,
  { id, at }: Span,
  { expendable, spacing, lastTick }: FaultTargets,
): FaultStep[] {
  const { gapTicks, taken } = spacing!;
  const steps: FaultStep[] = [];
  let next = at;
  for (const node of expendable.slice(0, draw.integer(1, expendable.length))) {
    for (const other of taken) if (Math.abs(next - other) < gapTicks) next = other + gapTicks;
    if (next > lastTick) break;
    steps.push({
      id: steps.length === 0 ? id : `${id}.${steps.length}`,
      at: next,
      crash: { nodes: [node] },
    });
    next += gapTicks;
  }
  return steps;
}

function leaveAndRejoin({ id, at, ticks }: Span, nodes: Target): FaultStep[] {
  return [
    { id, at, leave: nodes },
    { id: `${id} ends`, at: at + ticks, start: nodes },
  ];
}

/** Stops nodes permanently. With the operator ring policy, it may also remove one from the ring. */
function permanent(
  needs: FaultKind['needs'],
  stop: (nodes: readonly Address[]) => { crash: Target } | { leave: Target },
  ...conflicts: readonly string[]
): FaultKind {
  return {
    testsDetection: true,
    needs,
    timing: 'once',
    conflicts: ({ hasOperatorRing }) => [...(hasOperatorRing ? RING_CHANGES : []), ...conflicts],
    appliesTo: ({ expendable, spacing }) => expendable.length > 0 && spacing === undefined,
    steps: (draw, { id, at, ticks }, { expendable, spareOwners }) => {
      const nodes = someOf(draw, expendable, draw.integer(1, expendable.length));
      const removal = { id: `${id} remove`, at: at + ticks, removeOwner: nodes[0]! };
      const isRemoved = spareOwners > 0 && nodes.length === 1 && draw.below(2) === 0;
      return [{ id, at, ...stop(nodes) }, ...(isRemoved ? [removal] : [])];
    },
  };
}

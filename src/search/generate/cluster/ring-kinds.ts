/** Generated ring changes, and faults that disturb the consensus on them. */

import type { Address } from '../../../host/base/address';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import type { Stream } from '../../../simulation/random';
import {
  type FaultKinds,
  type FaultTargets,
  missedWrites,
  someNodes,
  type Span,
} from '../fault-kind';
import { logUniform, oneOf, someOf } from '../random-choice';

const CONSENSUS_MESSAGES = [
  'ringPrepare',
  'ringPromise',
  'ringAccept',
  'ringAccepted',
  'ringRejected',
  'ringState',
  'ringStreamed',
];

export const RING_KINDS: FaultKinds = {
  'ring member removal': {
    needs: ['membership'],
    appliesTo: ({ spareOwners }) => spareOwners > 0,
    steps: removal,
  },
  // Removes a crashed node from the ring. Its token ranges are streamed from several replicas, one
  // of which has missed writes.
  'dead ring member removal': {
    needs: ['membership', 'restart', 'loss'],
    focuses: ['ranges'],
    appliesTo: ({ spareOwners }) => spareOwners > 0,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const [owner, by] = someOf(draw, nodes, 2) as [Address, Address];
      const before = Math.ceil(ticks / 2);
      const then = at + before;
      return [
        missedWrites({ id: `${id} missed writes`, at, ticks: before }, { nodes: [by] }),
        { id: `${id} crash`, at: then, crash: { nodes: [owner] }, restartAfter: ticks - before },
        { id, at: then, removeOwner: owner, by },
        { id: `${id} ends`, at: at + ticks, addOwner: owner, by },
      ];
    },
  },
  'ring member replacement': {
    needs: ['membership', 'restart'],
    appliesTo: ({ spareOwners }) => spareOwners > 0,
    steps: (draw, { id, at, ticks }, { nodes }) => {
      const [owner, other] = someOf(draw, nodes, 2) as [Address, Address];
      const by = oneOf(draw, nodes);
      const then = at + Math.ceil(ticks / 3);
      const crash = { crash: { nodes: [other] }, restartAfter: Math.floor(ticks / 2) };
      const isDead = draw.below(2) === 0;
      return [
        { id, at, removeOwner: owner, by },
        ...(isDead ? [{ id: `${id} crash`, at: then, ...crash }] : []),
        { id: `${id} replace`, at: then, addOwner: owner, replaces: other, by },
        { id: `${id} ends`, at: at + ticks, addOwner: other, by },
      ];
    },
  },
  'competing ring changes': {
    needs: ['membership', 'restart', 'loss'],
    focuses: ['consensus'],
    appliesTo: ({ spareOwners }) => spareOwners > 0,
    steps: competingChanges,
  },
  'consensus message loss': {
    needs: ['loss', 'delay'],
    focuses: ['consensus'],
    // The built-in node gets this fault together with a ring change, without which it does nothing.
    appliesTo: ({ spareOwners, testsBuiltInNode }) => spareOwners > 0 && !testsBuiltInNode,
    steps: consensusLoss,
  },
  'ring change with lost consensus messages': {
    needs: ['membership', 'loss', 'delay'],
    focuses: ['consensus'],
    appliesTo: ({ spareOwners, testsBuiltInNode }) => spareOwners > 0 && testsBuiltInNode,
    steps: (draw, span, targets) => [
      ...consensusLoss(draw, span, targets),
      ...removal(draw, { ...span, id: `${span.id} removal` }, targets),
    ],
  },
};

function removal(draw: Stream, { id, at, ticks }: Span, { nodes }: FaultTargets): FaultStep[] {
  const owner = oneOf(draw, nodes);
  const first = oneOf(draw, nodes);
  const second = oneOf(draw, nodes);
  return [
    { id, at, removeOwner: owner, by: first },
    { id: `${id} ends`, at: at + ticks, addOwner: owner, by: second },
  ];
}

function consensusLoss(
  draw: Stream,
  { id, at, ticks }: Span,
  { nodes }: FaultTargets,
): FaultStep[] {
  const messages = someOf(draw, CONSENSUS_MESSAGES, draw.integer(1, 3));
  const link = oneOf(draw, [{ loss: 0.5 }, { loss: 1 }, { hold: true }]);
  const side = { [oneOf(draw, ['from', 'to'])]: someNodes(draw, nodes) };
  return [{ id, at, link, ...side, messages, for: ticks }];
}

/**
 * Two nodes propose different changes for the same epoch. The first proposer reaches only some of
 * the acceptors and cannot announce its decision, so the second one must discover that decision
 * through Paxos. In between, those acceptors or the first proposer may restart.
 */
function competingChanges(
  draw: Stream,
  { id, at, ticks }: Span,
  { nodes, shortTicks }: FaultTargets,
): FaultStep[] {
  const [owner, otherOwner] = someOf(draw, nodes, 2) as [Address, Address];
  const [first, second, ...others] = someOf(draw, nodes, nodes.length) as [
    Address,
    Address,
    ...Address[],
  ];
  const reached = others.slice(0, draw.integer(0, others.length));
  const unreached = { nodes: [second, ...others.slice(reached.length)] };
  const then = at + logUniform(draw, 1, Math.min(shortTicks, Math.ceil(ticks / 2)));
  const drop = { at, link: { loss: 1 }, from: { nodes: [first] }, for: ticks };
  const restarted = oneOf(draw, [[], reached, [first]]);
  const restart = { id: `${id} crash`, at: then, crash: { nodes: restarted }, restartAfter: 1 };
  return [
    { id: `${id} lost accepts`, ...drop, to: unreached, messages: ['ringAccept'] },
    { id: `${id} lost decision`, ...drop, messages: ['ringState'] },
    { id, at, removeOwner: owner, by: first },
    ...(restarted.length > 0 ? [restart] : []),
    { id: `${id} second`, at: then, removeOwner: otherOwner, by: second },
    { id: `${id} ends`, at: at + ticks, addOwner: owner, by: oneOf(draw, nodes) },
    { id: `${id} second ends`, at: at + ticks, addOwner: otherOwner, by: oneOf(draw, nodes) },
  ];
}

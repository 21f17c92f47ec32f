/** Generated joins that go wrong, for the built-in production node. */

import type { FaultStep } from '../../../scenario/model/fault-plan';
import { peerMessages } from '../../../node/cluster/catalogs';
import type { Stream } from '../../../simulation/random';
import type { FaultKinds, FaultTargets, Span } from '../fault-kind';
import { oneOf } from '../random-choice';

/** The time for faults is divided into this many parts. */
const PARTS = 10;
const STREAM_MESSAGES = ['streamKeys', 'copy'];

export const JOIN_KINDS: FaultKinds = {
  'troubled join': {
    needs: ['membership', 'restart', 'loss', 'delay'],
    faultClass: 'outages',
    isSevere: true,
    focuses: ['ranges', 'consensus'],
    timing: 'once',
    // If the join has finished, the cancellation removes it, which a dead owner blocks.
    conflicts: () => ['permanent crash', 'permanent leave'],
    appliesTo: ({ testsBuiltInNode, newcomer, outsiders }) =>
      testsBuiltInNode && newcomer !== undefined && outsiders.length === 0,
    steps: troubledJoin,
  },
};

/**
 * A new node is unreachable at first, and then slow to receive its data. It may die meanwhile, and an
 * operator may cancel its join. Few runs have a new node, so each has most of these troubles. No step
 * adds the node, because it would then be a spare that does not add itself.
 */
function troubledJoin(draw: Stream, { id, isDue }: Span, targets: FaultTargets): FaultStep[] {
  const { newcomer, nodes, firstTick, lastTick, shortTicks, hasCpu, hasLog } = targets;
  const partTicks = Math.floor((lastTick - firstTick) / PARTS);
  if (partTicks < 1) return [];
  const during = (first: number, last: number) =>
    firstTick + draw.integer(first * partTicks, last * partTicks);
  const sometimes = (quarters: number, ...steps: FaultStep[]) =>
    draw.below(4) < quarters ? steps : [];
  const usually = isDue === true ? 4 : 3;
  const joiner = { nodes: [newcomer!] };
  const at = during(0, 1);

  // With a wrong address, a node still gets the replies on the connections that it has opened itself.
  const dialed = [...peerMessages.kinds().map(({ name }) => name), 'greeting'];
  const unreachable = {
    id: `${id} unreachable`,
    at,
    link: { loss: 1 },
    to: joiner,
    messages: oneOf(draw, [dialed, dialed.slice(0, -1)]),
    for: during(3, 4) - at,
  };

  const slow = { id: `${id} slow`, at };
  const slowLink = { ...slow, to: joiner, messages: STREAM_MESSAGES, for: lastTick - at };
  const delay = { distribution: 'constant', ticks: shortTicks } as const;
  const slowDisk = [
    { ...slow, disk: joiner, slowTicks: draw.integer(1, Math.ceil(partTicks / 8)) },
    { id: `${id} slow ends`, at: lastTick, disk: joiner, slowTicks: 0 },
  ];
  const slowLinks = [[{ ...slowLink, link: { hold: true } }], [{ ...slowLink, link: { delay } }]];
  const slowNodes = [
    ...(hasLog && targets.maySlowDisks ? [slowDisk] : []),
    ...(hasCpu ? [[{ ...slow, slow: joiner, factor: 10, for: lastTick - at }]] : []),
  ];
  // With few keys, only a slow link makes a join last until it is canceled.
  const slowness = oneOf<FaultStep[]>(draw, isDue ? slowLinks : [...slowLinks, ...slowNodes]);

  const diesAt = during(5, 8);
  const restartAfter = draw.integer(1, lastTick - diesAt);
  const by = oneOf(draw, nodes);
  return [
    ...sometimes(usually, unreachable),
    ...slowness,
    { id, at, start: joiner },
    ...sometimes(2, { id: `${id} crash`, at: diesAt, crash: joiner, restartAfter }),
    ...sometimes(usually, { id: `${id} cancel`, at: during(6, 8), removeOwner: newcomer!, by }),
  ];
}

/**
 * Generated faults that take away what normally hides a bug in the built-in production node: the
 * spare replica of a write, and the client that waits for its response.
 */

import type { Address } from '../../../host/base/address';
import type { FaultStep } from '../../../scenario/model/fault-plan';
import type { Stream } from '../../../simulation/random';
import type { FaultKinds, FaultTargets, Span } from '../fault-kind';
import { logUniform, oneOf, someOf } from '../random-choice';

/** Enough keys that a range which moves is likely to have several. */
const MOVED_KEYS = 24;
const ABANDONED_KEYS = 8;
/** The checker must consider every order of the abandoned writes of a key, so there are few. */
const ABANDONED_PER_KEY_MAX = 3;
/** The messages that bring a record to a replica, from its coordinator or by repair. */
const RECORD_MESSAGES = ['replicaRequest', 'keyAccept', 'copy'];

const hasClients = ({ testsBuiltInNode, clients }: FaultTargets) =>
  testsBuiltInNode && clients.length > 0;

export const UNPROTECTED_KINDS: FaultKinds = {
  'ring change with bare quorums': {
    needs: ['membership', 'loss', 'load'],
    isSevere: true,
    focuses: ['ranges'],
    timing: 'once',
    conflicts: () => ['permanent crash', 'permanent leave'],
    appliesTo: (targets) => hasClients(targets) && targets.spareOwners > 0,
    steps: bareQuorums,
  },
  'disconnect during a burst': {
    needs: ['load'],
    appliesTo: hasClients,
    steps: (draw, { id, at }, { clients, roundTripTicks, shortTicks }) => {
      const burst = [oneOf(draw, clients)];
      const keys = keysOf(`left${at}-`, logUniform(draw, 1, ABANDONED_KEYS));
      const count = draw.integer(1, ABANDONED_PER_KEY_MAX) * keys.length;
      const operations = someOf(draw, ['read', 'put', 'increment', 'delete'] as const, 2);
      const restartAfter = logUniform(draw, 1, Math.ceil(shortTicks / 8));
      const after = draw.integer(1, 2 * roundTripTicks);
      return [
        { id: `${id} requests`, at, burst, keys, operations, count },
        { id, at: at + after, crash: { nodes: burst }, restartAfter },
      ];
    },
  },
};

/**
 * One node receives no record before and during a ring change, so its keys have only W copies. A
 * record that the change fails to move then leaves a quorum without it.
 */
function bareQuorums(draw: Stream, { id }: Span, targets: FaultTargets): FaultStep[] {
  const { nodes, clients, firstTick, lastTick } = targets;
  const phaseTicks = Math.floor((lastTick - firstTick) / 8);
  if (phaseTicks < 1) return [];
  const at = draw.integer(firstTick, lastTick - 4 * phaseTicks);
  const [behind, owner] = someOf(draw, nodes, 2) as [Address, Address];
  const by = oneOf(draw, nodes);
  const writes = {
    burst: clients.slice(0, 1),
    keys: keysOf('moved', MOVED_KEYS),
    operations: [oneOf(draw, ['put', 'put', 'increment'] as const)],
    overTicks: 2 * phaseTicks,
  };
  const to = { nodes: [behind] };
  return [
    { id, at, link: { loss: 1 }, to, messages: RECORD_MESSAGES, for: 3 * phaseTicks },
    { id: `${id} writes`, at, ...writes },
    { id: `${id} remove`, at: at + phaseTicks, removeOwner: owner, by },
    { id: `${id} add`, at: at + draw.integer(2, 4) * phaseTicks, addOwner: owner, by },
  ];
}

function keysOf(prefix: string, length: number): string[] {
  return Array.from({ length }, (_, i) => `${prefix}${i + 1}`);
}

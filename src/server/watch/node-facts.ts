/** What a node's status says to an operator. */

import type { ClockStatus } from '../../node/cluster/clock-guard';
import type { NodeStatus } from '../../node/node';
import type { RingChange } from '../../node/ring/ring-status';
import type { Info } from '../info';
import type { WithIds } from '../node-ids';

/** Why a node does not take part in its cluster now; undefined where it does. @param name as in `n1` */
export function troubleOf(
  name: string,
  { members, ring, store, clock }: NodeStatus,
): string | undefined {
  if (store?.isRecovered !== true) return 'it reads what it has stored';
  const owners: readonly string[] = ring?.owners ?? [];
  if (!owners.includes(name)) return 'it is no owner of the ring';
  if (store.isRebuilding && owners.length === 1 && members.length <= 1) {
    return 'its data is damaged or missing; if it has no peers, stop it and run salvage';
  }
  if (store.isRebuilding) return 'it lacks what it has lost until the others have brought it';
  const there = owners.filter((owner) => (members as readonly string[]).includes(owner));
  if (there.length * 2 > owners.length) return clock && clockTrouble(clock);
  return `it sees ${there.length} of the ${owners.length} owners of the ring`;
}

function clockTrouble({ state, offsetTicks }: ClockStatus): string | undefined {
  if (state === 'ok') return undefined;
  if (state === 'unchecked') return 'its clock has not been checked against its peers yet';
  const seconds = (Math.abs(offsetTicks) / 1000).toFixed(1);
  return `its clock is ${seconds} s ${offsetTicks > 0 ? 'ahead of' : 'behind'} the cluster`;
}

/** Who is there, who owns the ring, and what changes, for INFO and RING STATUS. */
export function clusterFacts({ members, ring }: WithIds<NodeStatus>): Info[string] {
  const { epoch, owners, movement, next } = ring!;
  return {
    members: members.join(' '),
    owners: owners.join(' '),
    ring_epoch: epoch,
    movement: movement === undefined ? '' : changeInWords(movement),
    movement_waits_for: movement?.awaited.join(' ') ?? '',
    next_movements: next.map(changeInWords).join(', '),
  };
}

function changeInWords({ member, change, replaces }: WithIds<RingChange>): string {
  return `${member} ${change}${replaces === undefined ? '' : ` for ${replaces}`}`;
}

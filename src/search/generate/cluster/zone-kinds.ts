/**
 * Generated failures of a whole zone. A zone takes all the redundancy that a key has, so a run with
 * one of these kinds has no other fault at the same time.
 */

import type { Address } from '../../../host/base/address';
import type { Action, FaultStep } from '../../../scenario/model/fault-plan';
import type { Stream } from '../../../simulation/random';
import { logUniform, oneOf, someOf } from '../random-choice';
import { type FaultKind, type FaultKinds, type FaultTargets, missedWrites } from '../fault-kind';

/** A ring change with few keys takes up to about this many round trips. */
const RING_CHANGE_ROUND_TRIPS = 64;

type ZoneAction = (zone: { nodes: readonly Address[] }, rest: Address[], ticks: number) => Action;

const outage: ZoneAction = (zone, _, ticks) => ({ crash: zone, restartAfter: ticks });
const isolation: ZoneAction = (zone, nodes, ticks) => ({
  partition: [zone, { nodes }],
  for: ticks,
});
const loss: ZoneAction = (zone, _, ticks) => ({ crash: zone, wipe: true, restartAfter: ticks });

export const ZONE_KINDS: FaultKinds = {
  ...variants('zone outage', ['restart'], outage),
  ...variants('zone partition', ['partition'], isolation),
  ...variants('zone loss', ['restart', 'disk-loss'], loss),
  // A write normally reaches every replica, and would then survive however they are placed.
  'zone loss after missed writes': {
    needs: ['restart', 'disk-loss', 'loss'],
    timing: 'once',
    appliesTo: ({ zones }) => zones.length > 1,
    steps: (draw, { id, at }, targets) => {
      const { zones, firstTick } = targets;
      const [lost, behind] = someOf(draw, zones, 2).map(({ nodes }) => nodes);
      const before = { id: `${id} missed writes`, at: firstTick, ticks: at + 1 - firstTick };
      return [
        missedWrites(before, { nodes: behind! }),
        strike(draw, { id, at }, loss, lost!, targets),
      ];
    },
  },
};

/** Returns a kind on a stable ring, and one that strikes while an owner leaves or returns. */
function variants(name: string, needs: FaultKind['needs'], action: ZoneAction): FaultKinds {
  return {
    [name]: {
      needs,
      timing: 'once',
      appliesTo: ({ zones }) => zones.length > 0,
      steps: (draw, { id, at }, targets) => [
        strike(draw, { id, at }, action, oneOf(draw, targets.zones).nodes, targets),
      ],
    },
    [`${name} during a ring change`]: {
      needs: [...needs, 'membership'],
      timing: 'once',
      appliesTo: ({ zones, spareOwners }) =>
        spareOwners > 0 && zones.some(({ leavers }) => leavers.length > 0),
      steps: (draw, { id, at }, targets) => {
        const { zones, nodes, firstTick, lastTick, roundTripTicks } = targets;
        const zone = oneOf(
          draw,
          zones.filter(({ leavers }) => leavers.length > 0),
        );
        const owner = oneOf(draw, zone.leavers);
        const by = oneOf(
          draw,
          nodes.filter((node) => !zone.nodes.includes(node)),
        );
        const [leaves, returns] = draw.below(2) === 0 ? [at, lastTick] : [firstTick, at];
        const delay = logUniform(
          draw,
          1,
          Math.min(RING_CHANGE_ROUND_TRIPS * roundTripTicks, lastTick - at - 1),
        );
        return [
          { id: `${id} remove`, at: leaves, removeOwner: owner, by },
          { id: `${id} add`, at: returns, addOwner: owner, by },
          strike(draw, { id, at: at + delay }, action, zone.nodes, targets),
        ];
      },
    },
  };
}

function strike(
  draw: Stream,
  { id, at }: { readonly id: string; readonly at: number },
  action: ZoneAction,
  zone: readonly Address[],
  { nodes, lastTick }: FaultTargets,
): FaultStep {
  const rest = nodes.filter((node) => !zone.includes(node));
  return { id, at, ...action({ nodes: zone }, rest, draw.integer(1, lastTick - at)) };
}

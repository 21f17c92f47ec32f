/** The checks of the ring, from "Checks" in docs/reference/membership.md. */

import type { RingChangedEvent } from '../../../src/hash-table/ring/consensus/ring-events';
import type { EventView } from '../../../src/host/base/events';
import { startingNodes } from '../../../src/scenario/model/scenario';
import { allOf, type Definitions, eventsOf, type Log, memoized, passIf } from '../definition';
import { bootsOf, nextOn, stateAt, wipesOf } from '../model/cluster';
import { converges, ringStepsOf } from '../model/deadlines';
import { nodesOf, unhealthyDuring } from '../model/health';

type Ring = Pick<RingChangedEvent, 'epoch' | 'added' | 'taken' | 'places' | 'moving' | 'replacing'>;
const INITIAL: Ring = { epoch: 1, added: [], taken: [], places: [], moving: [], replacing: [] };

function ownersOf(log: Log, { added, taken }: Ring): number[] {
  return [...startingNodes(log.scenario.cluster).filter((node) => !taken.includes(node)), ...added];
}

function contentOf({ added, taken, places, moving, replacing }: Ring): string {
  return JSON.stringify([added, taken, places, moving, replacing]);
}

/** The first adoption of each ring that was then the newest. */
const decisionsOf = memoized((log: Log) =>
  eventsOf(log, 'ringChanged').filter(({ data }, i, all) =>
    all.slice(0, i).every((each) => each.data.epoch < data.epoch),
  ),
);

function newestRing(log: Log, tick: number): Ring {
  return decisionsOf(log).findLast(({ time }) => time <= tick)?.data ?? INITIAL;
}

function ringOn(log: Log, node: number, tick: number): Ring {
  const isPast = (event: EventView) => event.node === node && event.time <= tick;
  const adoption = eventsOf(log, 'ringChanged').findLast(isPast);
  return adoption !== undefined && adoption.id > (wipesOf(log).findLast(isPast)?.id ?? 0)
    ? adoption.data
    : INITIAL;
}

type Step = ReturnType<typeof ringStepsOf>[number];

function membersOf(step: Step): readonly number[] {
  if ('forceRemove' in step) return nodesOf(step.forceRemove);
  return ['addOwner' in step ? step.addOwner : step.removeOwner];
}

function appliesTo(step: Step, { member, reason }: EventView<'moveRefused'>['data']): boolean {
  const isNamed = membersOf(step).includes(member);
  switch (reason) {
    case 'it is on the ring':
    case 'it was down for too long':
      return 'addOwner' in step && isNamed;
    case 'it is not on the ring':
      return 'addOwner' in step ? step.replaces === member : isNamed;
    case 'too few owners would be left':
      return 'removeOwner' in step ? isNamed : 'forceRemove' in step && isNamed;
    case 'it is up':
      return 'forceRemove' in step && isNamed;
    case 'it is down and was not named':
    case 'it did not agree in time':
      return 'forceRemove' in step && !isNamed;
    default:
      return !('forceRemove' in step) && isNamed;
  }
}

/** Each request, with the tick at which the owners accepted it or its node rejected it. */
const requestsOf = memoized((log: Log) => {
  const rejections = new Set(eventsOf(log, 'moveRefused'));
  return ringStepsOf(log).map((step, i, steps) => {
    const { at, by } = step;
    const members = membersOf(step);
    const leadsThere = (ring: Ring) =>
      members.every(
        (node) =>
          (ownersOf(log, ring).includes(node) !== ring.moving.includes(node)) ===
          'addOwner' in step,
      );
    const isQueued = (ring: Ring) => leadsThere(ring) && ring.moving.includes(members[0]!);
    const downAt =
      eventsOf(log, 'crashed', 'stopped').find(({ node, time }) => node === by && time >= at)
        ?.time ?? Infinity;
    const later = steps.slice(i + 1);
    const replacedAt =
      later.find((each) => 'forceRemove' in step && 'forceRemove' in each && each.by === by)?.at ??
      Infinity;
    const rejection = [...rejections].find(
      ({ node, time, data }) =>
        node === by && time >= at && time <= Math.min(downAt, replacedAt) && appliesTo(step, data),
    );
    const acceptedAt = isQueued(newestRing(log, at))
      ? at
      : (decisionsOf(log).find(({ time, data }) => time >= at && leadsThere(data))?.time ??
        Infinity);
    if (rejection !== undefined && rejection.time <= acceptedAt) rejections.delete(rejection);
    const answeredAt = Math.min(acceptedAt, rejection?.time ?? Infinity);
    const isLost =
      answeredAt === Infinity &&
      (by === undefined ||
        Math.min(downAt, replacedAt) < Infinity ||
        isQueued(ringOn(log, by, at)));
    const isRepeated = later.some(
      (each) =>
        'addOwner' in each === 'addOwner' in step && String(membersOf(each)) === String(members),
    );
    return { by, members, answeredAt, isLost, isRepeated };
  });
});

export const RING_DEFINITIONS = {
  oneRingPerEpoch: (log) =>
    allOf(
      eventsOf(log, 'ringChanged').map(({ data }, _, all) =>
        passIf(
          JSON.stringify(data) ===
            JSON.stringify(all.find((each) => each.data.epoch === data.epoch)!.data),
        ),
      ),
    ),

  ringChangesFinish(log, { withinTicks, healthyOnly = false }) {
    const ignored = healthyOnly ? unhealthyDuring(log, Infinity, Infinity) : [];
    const isBlocked = (nodes: readonly number[], ring: Ring) =>
      nodes.some((node) => ignored.includes(node)) ||
      2 * ownersOf(log, ring).filter((node) => ignored.includes(node)).length >=
        ownersOf(log, ring).length;
    const isStarting = (node: number, tick: number) =>
      log.scenario.cluster.preset !== undefined &&
      (nextOn(log, bootsOf(log).findLast((boot) => boot.node === node)!.start, 'recovered')?.time ??
        Infinity) > tick;
    const requests = requestsOf(log).map(({ by, answeredAt, isLost, isRepeated }) => {
      if (isLost) return isRepeated ? 'excused' : 'unknown';
      if (answeredAt === Infinity && isBlocked([by!], newestRing(log, log.end))) return 'excused';
      return converges(log, withinTicks, (tick) => answeredAt <= tick);
    });
    const rings = stateAt(log, log.end)
      .live.filter((node) => !ignored.includes(node) && !isStarting(node, log.end))
      .map((node) =>
        converges(log, withinTicks, (tick) => {
          const newest = newestRing(log, tick);
          if (newest.moving.length > 0 && !isBlocked(newest.moving, newest)) return false;
          return isStarting(node, tick) || contentOf(ringOn(log, node, tick)) === contentOf(newest);
        }),
      );
    return allOf([...requests, ...rings]);
  },
} satisfies Definitions;

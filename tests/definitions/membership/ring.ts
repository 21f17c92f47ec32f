/** The checks of the ring, from "Checks" in docs/reference/membership.md. */

import type { RingChangedEvent } from '../../../src/hash-table/ring/consensus/ring-events';
import type { EventView } from '../../../src/host/base/events';
import { startingNodes } from '../../../src/scenario/model/scenario';
import { allOf, type Definitions, eventsOf, type Log, memoized, passIf } from '../definition';
import { isInView, positionsOf, replicasOf, stateAt } from '../model/cluster';
import { converges, lastFaultOf, mergeTimeOf, ringStepsOf } from '../model/deadlines';
import { isMajority, isQuorum, nodesOf, unhealthyAtEnd } from '../model/health';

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
  return adoption !== undefined &&
    adoption.id > (eventsOf(log, 'started').findLast(isPast)?.id ?? 0)
    ? adoption.data
    : INITIAL;
}

function isStarting(log: Log, node: number, tick: number): boolean {
  return !isInView(stateAt(log, tick), node, node);
}

/** Whether every range that moves has a healthy quorum to stream from, and healthy new replicas. */
function canMove(log: Log, tick: number, isHealthy: (node: number) => boolean): boolean {
  const { ring, next = ring } = stateAt(log, tick);
  return positionsOf(ring, next).every((position) => {
    const before = replicasOf(log, ring, position);
    const gainers = replicasOf(log, next, position).filter((node) => !before.includes(node));
    return gainers.length === 0 || (gainers.every(isHealthy) && isQuorum(log, before, isHealthy));
  });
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
    case 'it is already leaving':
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
    const willOwn = (ring: Ring, node: number) =>
      ownersOf(log, ring).includes(node) !== ring.moving.includes(node) &&
      !ring.replacing.some(({ of }) => of === node);
    const leadsThere = (ring: Ring) =>
      'addOwner' in step
        ? willOwn(ring, step.addOwner) && !willOwn(ring, step.replaces ?? 0)
        : !members.some((node) => willOwn(ring, node));
    const seemsRedundant = (ring: Ring) =>
      members.every(
        (node) =>
          ring.moving.includes(node) || ownersOf(log, ring).includes(node) === 'addOwner' in step,
      );
    const receipt = eventsOf(log, 'command').find(
      ({ node, time, data }) => node === by && time >= at && data.kind !== 'operation',
    );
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
    const acceptedAt = leadsThere(newestRing(log, at))
      ? at
      : (decisionsOf(log).find(({ time, data }) => time >= at && leadsThere(data))?.time ??
        Infinity);
    if (rejection !== undefined && rejection.time <= acceptedAt) rejections.delete(rejection);
    const answeredAt = Math.min(acceptedAt, rejection?.time ?? Infinity);
    const rings = [
      newestRing(log, at),
      ringOn(log, by ?? 0, at),
      ...eventsOf(log, 'ringChanged')
        .filter(({ time }) => time >= at)
        .map(({ data }) => data),
    ];
    const mayBeLost =
      receipt === undefined ||
      isStarting(log, receipt.node, receipt.time) ||
      Math.min(downAt, replacedAt) < Infinity ||
      rings.some(seemsRedundant);
    const command = JSON.stringify(step, [
      'addOwner',
      'replaces',
      'removeOwner',
      'forceRemove',
      'nodes',
    ]);
    return { by, command, answeredAt, mayBeLost };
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
    const ignored = healthyOnly ? unhealthyAtEnd(log) : [];
    const isHealthy = (node: number) => !ignored.includes(node);
    const canDecide = isMajority(ownersOf(log, newestRing(log, log.end)), isHealthy);
    const allowance = mergeTimeOf(log) + 256 * log.scenario.cluster.store!.offerRetryTicks;
    const changedAt = Math.max(lastFaultOf(log), decisionsOf(log).at(-1)?.time ?? 0);
    const since = withinTicks === undefined ? changedAt + allowance : lastFaultOf(log);
    const requests = requestsOf(log).map(({ by = 0, command }, i, all) => {
      const attempts = all.slice(i).filter((each) => each.command === command);
      const answeredAt = Math.min(...attempts.map((each) => each.answeredAt));
      if (answeredAt === Infinity && !(canDecide && isHealthy(by))) return 'excused';
      if (answeredAt === Infinity && attempts.every(({ mayBeLost }) => mayBeLost)) return 'unknown';
      return converges(log, withinTicks, (tick) => answeredAt <= tick, since);
    });
    const isAtRest = (tick: number) =>
      newestRing(log, tick).moving.length === 0 || !canDecide || !canMove(log, tick, isHealthy);
    const hasFinalRing = (node: number, tick: number) =>
      contentOf(ringOn(log, node, tick)) === contentOf(newestRing(log, log.end));
    const nodes = stateAt(log, log.end).live.filter(
      (node) => isHealthy(node) && !isStarting(log, node, log.end),
    );
    const rings = nodes.map((node) =>
      converges(log, withinTicks, (tick) => hasFinalRing(node, tick), since),
    );
    const hasChanged = decisionsOf(log).some(({ data }) => data.epoch > 1);
    // A change must finish even if no node is left to adopt it, but that alone examines nothing.
    const rest = converges(log, withinTicks, isAtRest, since);
    return allOf([...requests, ...(hasChanged ? rings : []), rest === 'pass' ? 'excused' : rest]);
  },
} satisfies Definitions;

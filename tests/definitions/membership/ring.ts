/** Definitions of the checks of the operator-managed ring. */

import { isDeepStrictEqual } from 'node:util';
import type { RingChangedEvent } from '../../../src/hash-table/ring/consensus/ring-events';
import { startingNodes } from '../../../src/scenario/model/scenario';
import { typicalLinkTicks } from '../../../src/simulation/network/delay';
import { type Definitions, eventsOf, type Log } from '../definition';
import { allowances } from './allowances';
import {
  allOf,
  bootOf,
  byDeadline,
  heldSince,
  lastFault,
  lifecycles,
  liveNodes,
  nextLifecycle,
  opinions,
  passIf,
  pauses,
  perLog,
  ringRequests,
} from './cluster-state';

export const RING_DEFINITIONS = {
  oneRingPerEpoch: (log) =>
    allOf(
      adoptions(log).flatMap(({ data: a }) =>
        adoptions(log).map(({ data: b }) =>
          passIf(a.epoch !== b.epoch || isDeepStrictEqual({ ...a }, { ...b })),
        ),
      ),
    ),

  /** `healthyOnly` is defined for a slow network, and endless pauses of spares or half the owners. */
  ringChangesFinish(log, { withinTicks, healthyOnly = false }) {
    const { network, cluster } = log.scenario;
    const isAllSlow = 2 * typicalLinkTicks(network) > cluster.store!.operationTimeoutTicks / 7;
    if (healthyOnly && isAllSlow) return 'unknown';
    const ignored = pauses(log).flatMap(({ node, to }) =>
      healthyOnly && to === Infinity ? node : [],
    );
    const owners = startingNodes(cluster);
    const hasMajority = 2 * owners.filter((node) => ignored.includes(node)).length < owners.length;
    const requests = fates(log).filter(({ answeredAt }) => hasMajority || answeredAt < Infinity);
    if (requests.length + adoptions(log).length === 0) return 'unknown';
    const stableSince = heldSince([...lifecycles(log), ...adoptions(log)], (id) => {
      const newest = newestRing(log, id);
      return (
        newest.moving.length === 0 &&
        liveNodes(log, id)
          .filter((node) => isRunning(log, node, Infinity) && !ignored.includes(node))
          .every((node) => isDeepStrictEqual(ringOf(log, node, id), newest))
      );
    });
    const kept = requests.filter(({ answeredAt, isQueued }) => answeredAt < Infinity || isQueued);
    const finishedAt = Math.max(stableSince, ...kept.map(({ answeredAt }) => answeredAt));
    const byDefault = finishedAt < Infinity ? Infinity : defaultDeadline(log);
    const deadline = withinTicks === undefined ? byDefault : lastFault(log) + withinTicks;
    return allOf([
      byDeadline(log, finishedAt, deadline),
      kept.length < requests.length ? 'unknown' : 'pass',
    ]);
  },
} satisfies Definitions;

type Ring = ReturnType<typeof contentOf>;

const adoptions = perLog((log) => eventsOf(log, 'ringChanged'));

/** The operator's commands that reached a node that had finished starting. */
const commands = perLog((log) =>
  eventsOf(log, 'command').filter(
    ({ node, id, data }) => data.kind !== 'operation' && isRunning(log, node, id),
  ),
);

function isRunning(log: Log, node: number, id: number): boolean {
  return opinions(log, node, node, id).length > 0;
}

function contentOf(ring: Partial<RingChangedEvent> = {}) {
  const { added = [], taken = [], places = [], moving = [], replacing = [] } = ring;
  return { added, taken, places, moving, replacing };
}

function ringOf(log: Log, node: number, id: number): Ring {
  const since = bootOf(log, node, id)!.id;
  const own = adoptions(log).filter((each) => each.node === node && each.id > since);
  return contentOf(own.findLast((each) => each.id <= id)?.data);
}

function newestAdoption(log: Log, id: number) {
  const earlier = adoptions(log).filter((each) => each.id <= id);
  return earlier.sort((a, b) => b.data.epoch - a.data.epoch)[0];
}

function newestRing(log: Log, id: number): Ring {
  return contentOf(newestAdoption(log, id)?.data);
}

function ownersOf({ scenario }: Log, { added, taken }: Ring): number[] {
  return [...startingNodes(scenario.cluster).filter((node) => !taken.includes(node)), ...added];
}

/** Returns the owners after all queued changes. */
function futureOwners(log: Log, ring: Ring): number[] {
  const owners = ownersOf(log, ring);
  return [...owners, ...ring.moving]
    .filter((node) => !(owners.includes(node) && ring.moving.includes(node)))
    .filter((node) => ring.replacing.every(({ of }) => of !== node));
}

function changeOf(step: ReturnType<typeof ringRequests>[number]) {
  if ('removeOwner' in step) {
    const member = step.removeOwner;
    return { joins: [], leaves: [member], command: { kind: 'removeOwner', member } };
  }
  if ('forceRemove' in step) {
    const members = 'nodes' in step.forceRemove ? step.forceRemove.nodes : [];
    return { joins: [], leaves: members, command: { kind: 'forceRemove', members } };
  }
  const { addOwner: member, replaces: replaced } = step;
  return replaced === undefined
    ? { joins: [member], leaves: [], command: { kind: 'addOwner', member } }
    : { joins: [member], leaves: [replaced], command: { kind: 'replaceOwner', member, replaced } };
}

/** Whether a rejection gives a reason that can apply to a request. */
function answers(
  { member, reason }: { member: number; reason: string },
  step: Parameters<typeof changeOf>[0],
): boolean {
  const { joins, leaves } = changeOf(step);
  const isIn = (nodes: readonly number[]) => nodes.includes(member);
  if (/is up|not named|did not agree/.test(reason)) return 'forceRemove' in step;
  if (/is on the ring|too long/.test(reason)) return isIn(joins);
  if (reason === 'it is not on the ring') return isIn(leaves);
  if (reason === 'too few owners would be left') return joins.length === 0 && isIn(leaves);
  return isIn('removeOwner' in step ? leaves : joins);
}

/** For each request, when it was accepted or rejected, and whether a node still has it. */
const fates = perLog((log) =>
  ringRequests(log).map((step) => {
    const { joins, leaves, command } = changeOf(step);
    const isAcceptedAt = ({ id }: { id: number }) => {
      const owners = futureOwners(log, newestRing(log, id));
      return (
        joins.every((node) => owners.includes(node)) &&
        !leaves.some((node) => owners.includes(node))
      );
    };
    const asked = { id: log.events.findLast(({ time }) => time < step.at)?.id ?? 0, time: step.at };
    const acceptances = [asked, ...adoptions(log).filter(({ id }) => id > asked.id)].filter(
      isAcceptedAt,
    );
    const receipts = commands(log).filter(
      ({ id, data }) => id > asked.id && isDeepStrictEqual(data, command),
    );
    const rejections = eventsOf(log, 'moveRefused')
      .filter(({ data }) => answers(data, step))
      .filter(({ node, id }) =>
        receipts.some(
          (each) => each.node === node && each.id < id && id < nextLifecycle(log, each.id, node).id,
        ),
      );
    // A node may drop a command about a member that, in its ring, is already moving or has moved.
    const looksRedundant = (ring: Ring) =>
      (joins.length > 0 ? joins : leaves).every(
        (node) =>
          ring.moving.includes(node) || ownersOf(log, ring).includes(node) === joins.length > 0,
      );
    const isQueued = receipts.some(({ node, id }) => {
      const isSuperseded = commands(log).some(
        (each) => each.node === node && each.id > id && each.data.kind === 'forceRemove',
      );
      if ('forceRemove' in step && isSuperseded) return false;
      const later = adoptions(log).flatMap((each) => (each.id > id ? each.data : []));
      const rings = [ringOf(log, node, id), newestRing(log, id), ...later];
      return nextLifecycle(log, id, node).id === Infinity && !rings.some(looksRedundant);
    });
    return {
      answeredAt: Math.min(...[...acceptances, ...rejections].map(({ time }) => time)),
      isQueued,
    };
  }),
);

const defaultDeadline = perLog((log) => {
  const { settle, merge, backoff } = allowances(log);
  const faults = eventsOf(log, 'started', 'crashed', 'stopped', 'paused', 'resumed', 'changed');
  const changes = [...faults, ...commands(log), newestAdoption(log, Infinity)];
  return Math.max(...changes.map((each) => each?.time ?? 0)) + settle + merge + backoff;
});

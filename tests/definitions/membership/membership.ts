/** Definitions of the checks of membership. */

import type { EventView } from '../../../src/host/base/events';
import { type Answer, type Definitions, eventsOf, type Log } from '../definition';
import { allowances } from './allowances';
import {
  allOf,
  bootOf,
  byDeadline,
  heldSince,
  isInView,
  lastFault,
  lifecycles,
  liveNodes,
  nextLifecycle,
  nodesOf,
  opinions,
  passIf,
  pauses,
  perLog,
  viewEvents,
} from './cluster-state';

export const MEMBERSHIP_DEFINITIONS = {
  viewsAgree(log, { withinTicks }) {
    const live = liveNodes(log, Infinity);
    if (live.length === 0) return 'unknown';
    if (withinTicks !== undefined)
      return byDeadline(log, agreedSince(log), lastFault(log) + withinTicks);
    if (agreedSince(log) < Infinity) return 'pass';
    const { settle, merge } = allowances(log);
    const isSplit = live.some((a) => live.some((b) => !isInView(log, a, b, Infinity)));
    const faults = eventsOf(log, 'started', 'crashed', 'stopped', 'paused', 'resumed', 'changed');
    const removals = falseAlarms(log).filter(({ kind }) => REMOVALS.includes(kind));
    const since = Math.max(...[...faults, ...removals].map(({ time }) => time));
    return byDeadline(log, Infinity, since + settle + (isSplit ? merge : 0));
  },

  failedRemoved: (log, { withinTicks = allowances(log).settle }) =>
    allOf(removalWaits(log).flatMap((wait) => judge(wait, withinTicks))),

  noFalseRemovals(log, { except = [], atMost = 0 }) {
    const hasMet = viewEvents(log).some(({ node, id }) =>
      nodesOf(log).some((other) => other !== node && isInView(log, node, other, id)),
    );
    if (!hasMet || lifecycles(log).every(({ node }) => except.includes(node))) return 'unknown';
    const removals = falseAlarms(log).filter(
      ({ kind, data }) => REMOVALS.includes(kind) && !except.includes(data.member),
    );
    return passIf(removals.length <= atMost);
  },

  falseSuspicions(log, { atMost }) {
    if (lifecycles(log).every(({ id }) => liveNodes(log, id).length < 2)) return 'unknown';
    return passIf(falseAlarms(log).filter(({ kind }) => kind === 'suspected').length <= atMost);
  },

  newerIncarnations: (log) =>
    allOf(
      eventsOf(log, 'joined', 'returned').flatMap(({ node, id, data: { member, incarnation } }) => {
        const earlier = opinions(log, node, member, id - 1).flatMap(({ data }) =>
          'incarnation' in data ? data : [],
        );
        const known = earlier.findLast(({ kind }) => ADDITIONS.includes(kind)) ?? earlier[0];
        if (incarnation <= (known?.incarnation ?? -1)) return 'fail';
        return member === node ? [] : 'pass';
      }),
    ),

  messageLoad(log, { atMost }) {
    const uptime = lifecycles(log)
      .filter(({ kind }) => kind === 'started')
      .reduce((sum, { id, node, time }) => sum + nextLifecycle(log, id, node).time - time, 0);
    return sentByNodes(log) === 0 ? 'unknown' : passIf(1000 * sentByNodes(log) <= atMost * uptime);
  },

  detectionTime: (log, { of = 'removal', firstTicks, allTicks }) =>
    allOf(
      detections(log)[of].flatMap(({ first, all }) => [
        ...(firstTicks === undefined ? [] : judge(first, firstTicks)),
        ...(allTicks === undefined ? [] : judge(all, allTicks)),
      ]),
    ),

  disseminationTime: (log, { atMostTicks }) =>
    allOf(
      detections(log).removal.flatMap(({ first, all }) =>
        judge({ ...all, ticks: all.ticks - first.ticks }, atMostTicks),
      ),
    ),
} satisfies Definitions;

const ADDITIONS = ['knewAll', 'joined', 'returned'];
const REMOVALS = ['removed', 'left'];

/** How long something was awaited, until it happened, could no longer happen, or the run ended. */
interface Wait {
  readonly ticks: number;
  readonly end: 'done' | 'cut short' | 'open';
}

function judge({ ticks, end }: Wait, limit: number): Answer[] {
  if (ticks > limit) return ['fail'];
  return end === 'cut short' ? [] : [end === 'done' ? 'pass' : 'unknown'];
}

const sentByNodes = perLog(
  (log) => eventsOf(log, 'sent').filter(({ node }) => node <= log.scenario.cluster.nodes).length,
);

const agreedSince = perLog((log) =>
  heldSince([...lifecycles(log), ...viewEvents(log)], (id) => {
    const live = liveNodes(log, id);
    return live.every((node) =>
      nodesOf(log).every((member) => isInView(log, node, member, id) === live.includes(member)),
    );
  }),
);

/** The suspicions and removals of live nodes, except those soon after an unnoticed restart. */
const falseAlarms = perLog((log) =>
  eventsOf(log, 'suspected', 'removed', 'left').filter(
    ({ kind, node, id, time, data: { member } }) => {
      const start = bootOf(log, member, id);
      if (start === undefined) return false;
      const knowsBoot = opinions(log, node, member, id).some(
        (each) => each.id > start.id && ADDITIONS.includes(each.kind),
      );
      return (
        start.boot === 1 ||
        (knowsBoot && kind !== 'left') ||
        time - start.time > allowances(log).settle
      );
    },
  ),
);

/** For each failure, each stay of the failed node in a view, and each earlier removal. */
const removalWaits = perLog((log) =>
  eventsOf(log, 'crashed', 'stopped').flatMap((failure) =>
    nodesOf(log).flatMap((node) => removalWaitsOf(log, failure, node)),
  ),
);

function removalWaitsOf(log: Log, failure: EventView, node: number): Wait[] {
  const victim = failure.node;
  const restart = nextLifecycle(log, failure.id, victim);
  const later = [...viewEvents(log), ...lifecycles(log)].filter(
    (each) => each.node === node && each.id > failure.id && each.id < restart.id,
  );
  const lists = (id: number) => isInView(log, node, victim, id);
  const unpausedUntil = (time: number) =>
    pauses(log)
      .filter((each) => each.node === node && each.to > failure.time && each.from < time)
      .map(({ from, to }) => Math.min(to, time) - Math.max(from, failure.time))
      .reduce((ticks, paused) => ticks - paused, time - failure.time);
  const waits = later
    .filter(({ id }) => lists(id - 1) && !lists(id))
    .map(({ kind, time }): Wait => ({
      ticks: unpausedUntil(time),
      end: REMOVALS.includes(kind) ? 'done' : 'cut short',
    }));
  if (lists(restart.id - 1))
    waits.push({
      ticks: unpausedUntil(restart.time),
      end: restart.id < Infinity ? 'cut short' : 'open',
    });
  if (!lists(failure.id) && opinions(log, node, victim, failure.id).length > 0)
    waits.push({ ticks: 0, end: 'done' });
  return waits;
}

/** For each crash, the delays of the removals by nodes that had added the crashed node back. */
const repeatedRemovals = perLog((log) =>
  eventsOf(log, 'crashed').map((crash) => {
    const restart = nextLifecycle(log, crash.id, crash.node);
    const changes = eventsOf(log, 'joined', 'removed', 'left').filter(
      ({ id, data }) => data.member === crash.node && id > crash.id && id < restart.id,
    );
    const relapses = changes.filter(
      ({ kind, node, id }) =>
        kind === 'joined' &&
        REMOVALS.includes(opinions(log, node, crash.node, id - 1).at(-1)?.kind ?? ''),
    );
    return changes
      .filter(
        ({ kind, node, id }) =>
          kind !== 'joined' && relapses.some((each) => each.node === node && each.id < id),
      )
      .map(({ time }) => time - crash.time);
  }),
);

const detections = perLog((log) => {
  const crashes = eventsOf(log, 'crashed');
  return {
    removal: crashes.map((crash, i) => {
      const { first, all } = detectionOf(log, crash, REMOVALS);
      const repeated = all.end === 'done' ? repeatedRemovals(log)[i]! : [];
      return { first, all: { ...all, ticks: Math.max(all.ticks, ...repeated) } };
    }),
    suspicion: crashes.map((crash) => detectionOf(log, crash, ['suspected', ...REMOVALS])),
  };
});

/** Returns the waits for the first and the last detection by the nodes that were up at a crash. */
function detectionOf(log: Log, crash: EventView, kinds: string[]): { first: Wait; all: Wait } {
  const restart = nextLifecycle(log, crash.id, crash.node);
  const observers = liveNodes(log, crash.id).flatMap((node) => {
    const end = nextLifecycle(log, crash.id, node, crash.node);
    const said = opinions(log, node, crash.node, end.id - 1);
    if (said.length === 0) return [];
    const report = said.find(({ id, kind }) => id > crash.id && kinds.includes(kind));
    const before = said.findLast(({ id }) => id < (report ?? end).id);
    return {
      ticks: (report ?? end).time - crash.time,
      hasReported: report !== undefined,
      wasAware: kinds.includes(before?.kind ?? ''),
      stayedUp: end.id === restart.id,
    };
  });
  const awaited = observers.filter(({ wasAware }) => !wasAware);
  const reports = observers.filter(({ hasReported }) => hasReported).map(({ ticks }) => ticks);
  const ticks = Math.max(0, ...awaited.map((each) => each.ticks));
  const isMissing = awaited.some(({ hasReported, stayedUp }) => stayedUp && !hasReported);
  const isDone = !isMissing && observers.some((each) => each.hasReported || each.stayedUp);
  const end = isDone ? 'done' : isMissing && restart.id === Infinity ? 'open' : 'cut short';
  return {
    first: { ticks: Math.min(ticks, ...reports), end: reports.length > 0 ? 'done' : end },
    all: { ticks, end },
  };
}

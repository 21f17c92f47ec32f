/** "Checks" in docs/reference/membership.md. */

import { allNodes, isClient } from '../../../src/host/base/address';
import type { EventView } from '../../../src/host/base/events';
import { allOf, type Definitions, eventsOf, type Log, passIf } from '../definition';
import { bootsOf, isDuring, isInView, nextOn, pausesOf, stateAt } from '../model/cluster';
import { converges, settleTimeOf } from '../model/deadlines';
import { byDeadline, type Detection, detectionsOf } from '../model/detections';

/** The reports that a live node is down, except those that may be about its previous boot. */
function falseReports(log: Log, ...kinds: ('suspected' | 'removed' | 'left')[]) {
  return eventsOf(log, ...kinds).filter((report) => {
    const { member } = report.data;
    const boots = bootsOf(log).filter(({ node }) => node === member);
    const boot = boots.find((each) => isDuring(each, report));
    if (boot === undefined) return false;
    if (boot === boots[0] || report.time - boot.start.time > settleTimeOf(log)) return true;
    const hasLearned = eventsOf(log, 'joined', 'returned').some(
      ({ id, node, data }) =>
        node === report.node && data.member === member && id > boot.start.id && id < report.id,
    );
    return hasLearned && report.kind !== 'left';
  });
}

function pausedTicks(log: Log, node: number, from: number, to: number): number {
  return pausesOf(log)
    .filter((pause) => pause.node === node)
    .reduce(
      (sum, pause) => sum + Math.max(0, Math.min(to, pause.to) - Math.max(from, pause.from)),
      0,
    );
}

function amongNodesUp(log: Log, crash: EventView, of?: string): Detection[] {
  return detectionsOf(log, crash, of).filter(({ observer }) => isDuring(observer, crash));
}

function firstOf(crash: EventView, detections: readonly Detection[]): number {
  if (detections.length > 0 && detections.every(({ is }) => is === 'early')) return crash.time;
  return Math.min(...detections.map(({ first }) => first));
}

/** Every node that stays up detects the crash by the deadline. */
function allDetect(log: Log, crash: EventView, detections: readonly Detection[], deadline: number) {
  const restart = nextOn(log, crash, 'started');
  const isCutShort = detections.some(
    ({ is, observer }) => is === 'cut' && restart !== undefined && isDuring(observer, restart),
  );
  return detections
    .map((each) => byDeadline(each, deadline))
    .filter((answer) => answer !== 'pass' || !isCutShort);
}

export const MEMBERSHIP_DEFINITIONS = {
  viewsAgree(log, { withinTicks }) {
    if (stateAt(log, log.end).live.length === 0) return 'unknown';
    return converges(log, withinTicks, (tick) => {
      const state = stateAt(log, tick);
      return state.live.every((node) =>
        allNodes(log.scenario.cluster.nodes).every(
          (member) => isInView(state, node, member) === state.live.includes(member),
        ),
      );
    });
  },

  failedRemoved: (log, { withinTicks = settleTimeOf(log) }) =>
    allOf(
      eventsOf(log, 'crashed', 'stopped').flatMap((failure) =>
        detectionsOf(log, failure).map((detection) => {
          const paused = pausedTicks(log, detection.observer.node, failure.time, detection.until);
          return byDeadline(detection, failure.time + withinTicks + paused);
        }),
      ),
    ),

  noFalseRemovals: (log, { except = [], atMost = 0 }) =>
    passIf(
      falseReports(log, 'removed', 'left').filter(({ data }) => !except.includes(data.member))
        .length <= atMost,
    ),

  falseSuspicions: (log, { atMost }) => passIf(falseReports(log, 'suspected').length <= atMost),

  newerIncarnations: (log) =>
    allOf(
      bootsOf(log).flatMap((boot) =>
        eventsOf(log, 'joined', 'returned', 'removed', 'left')
          .filter(
            (event) =>
              event.node === boot.node && event.data.member !== boot.node && isDuring(boot, event),
          )
          .flatMap(({ kind, data }, i, all) => {
            if (kind === 'removed' || kind === 'left') return [];
            const earlier = all.slice(0, i).filter((each) => each.data.member === data.member);
            return passIf(earlier.every((each) => each.data.incarnation < data.incarnation));
          }),
      ),
    ),

  messageLoad(log, { atMost }) {
    const sent = eventsOf(log, 'sent').filter(({ node }) => !isClient(node)).length;
    const uptime = bootsOf(log).reduce(
      (sum, { start, end }) => sum + (end?.time ?? log.end) - start.time,
      0,
    );
    return sent === 0 ? 'unknown' : passIf(1000 * sent <= atMost * uptime);
  },

  detectionTime: (log, { firstTicks, allTicks, of }) =>
    allOf(
      eventsOf(log, 'crashed').flatMap((crash) => {
        const detections = amongNodesUp(log, crash, of);
        const all =
          allTicks === undefined ? [] : allDetect(log, crash, detections, crash.time + allTicks);
        if (firstTicks === undefined) return all;
        const deadline = crash.time + firstTicks;
        const first = Math.min(
          firstOf(crash, detections),
          firstOf(crash, amongNodesUp(log, crash)),
        );
        if (first <= deadline) return [...all, 'pass' as const];
        return [
          ...all,
          ...detections
            .filter(({ is }) => is !== 'early')
            .map((each) => byDeadline(each, deadline)),
        ];
      }),
    ),

  disseminationTime: (log, { atMostTicks }) =>
    allOf(
      eventsOf(log, 'crashed').flatMap((crash) => {
        const detections = amongNodesUp(log, crash);
        return allDetect(log, crash, detections, firstOf(crash, detections) + atMostTicks);
      }),
    ),
} satisfies Definitions;

/** "Checks" in docs/reference/membership.md. */

import { allNodes, isClient } from '../../../src/host/base/address';
import type { EventView } from '../../../src/host/base/events';
import { allOf, type Definitions, eventsOf, type Log, passIf } from '../definition';
import {
  bootsOf,
  isDuring,
  isInView,
  nextOn,
  pausesOf,
  type State,
  stateAt,
} from '../model/cluster';
import { converges, lastFaultOf, mergeTimeOf, settleTimeOf } from '../model/deadlines';
import { byDeadline, type Detection, detectionsOf } from '../model/detections';
import { conforms } from './conforms';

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
    if (report.kind === 'left') return false;
    if (hasLearned || report.kind === 'suspected') return hasLearned;
    // Unless the first removal since the failure came before the news could, all were avoidable.
    const failure = boots[boots.indexOf(boot) - 1]!.end!;
    const first = eventsOf(log, 'removed', 'left').find(
      ({ id, data }) => data.member === member && id > failure.id,
    )!;
    const rejoined = eventsOf(log, 'joined').find(
      ({ id, node, data }) => node === member && data.member !== member && id > boot.start.id,
    );
    return rejoined !== undefined && first.time - rejoined.time > settleTimeOf(log) / 8;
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

/** An observer that had nothing to detect counts only if it stays up, or goes on to remove the node. */
function amongNodesUp(log: Log, crash: EventView, of?: string): Detection[] {
  const restart = nextOn(log, crash, 'started') ?? { id: Number.MAX_SAFE_INTEGER };
  const removers = detectionsOf(log, crash).flatMap(({ is, observer }) =>
    is === 'made' ? observer : [],
  );
  return detectionsOf(log, crash, of)
    .filter(({ observer }) => isDuring(observer, crash))
    .filter(
      ({ is, observer }) =>
        is !== 'early' || isDuring(observer, restart) || removers.includes(observer),
    );
}

function firstOf(crash: EventView, detections: readonly Detection[]): number {
  if (detections.length > 0 && detections.every(({ is }) => is === 'early')) return crash.time;
  return Math.min(...detections.map(({ first }) => first));
}

/** Every node that stays up detects the crash by the deadline. */
function allDetect(detections: readonly Detection[], deadline: number) {
  const isCutShort = detections.some(({ is }) => is === 'restarted');
  return detections
    .map((each) => byDeadline(each, deadline))
    .filter((answer) => answer !== 'pass' || !isCutShort);
}

export const MEMBERSHIP_DEFINITIONS = {
  viewsAgree(log, { withinTicks }) {
    const last = stateAt(log, log.end);
    if (last.live.length === 0) return 'unknown';
    const agree = (state: State, members = allNodes(log.scenario.cluster.nodes)) =>
      state.live.every((node) =>
        members.every((member) => isInView(state, node, member) === state.live.includes(member)),
      );
    const disturbedAt = Math.max(
      lastFaultOf(log),
      falseReports(log, 'removed', 'left').at(-1)?.time ?? 0,
    );
    const merge = agree(last, [...last.live]) ? 0 : mergeTimeOf(log);
    const since = withinTicks === undefined ? disturbedAt + merge : lastFaultOf(log);
    return converges(log, withinTicks, (tick) => agree(stateAt(log, tick)), since);
  },

  failedRemoved: (log, { withinTicks = settleTimeOf(log) }) =>
    allOf(
      eventsOf(log, 'crashed', 'stopped').flatMap((failure) =>
        detectionsOf(log, failure).map((detection) => {
          const paused = pausedTicks(log, detection.observer.node, failure.time, detection.until);
          const answer = byDeadline(detection, failure.time + withinTicks + paused);
          return answer === 'excused' && detection.is === 'restarted' ? 'pass' : answer;
        }),
      ),
    ),

  noFalseRemovals(log, { except = [], atMost = 0 }) {
    const removals = falseReports(log, 'removed', 'left');
    if (removals.filter(({ data }) => !except.includes(data.member)).length > atMost) return 'fail';
    const hasLearned = eventsOf(log, 'joined', 'returned', 'knewAll').some(
      ({ node, data }) => data.kind === 'knewAll' || data.member !== node,
    );
    return hasLearned ? 'pass' : 'unknown';
  },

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

  conforms,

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
        const all = allTicks === undefined ? [] : allDetect(detections, crash.time + allTicks);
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
        return allDetect(detections, firstOf(crash, detections) + atMostTicks);
      }),
    ),
} satisfies Definitions;

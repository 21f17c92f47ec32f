/**
 * Defines each `to…` matcher. It passes if its definition gives `pass`, and with `.not` if that gives
 * `fail`.
 */

import { toSimulationEvent } from '../../../src/history/event';
import { type Answer, eventsOf, type Log } from '../definition';
import { verdictsOf } from '../logs';
import { allOf, passIf, perLog } from '../membership/cluster-state';
import { MEMBERSHIP_DEFINITIONS } from '../membership/membership';
import { holds, latestValues, type State, tickStatesOf } from '../replicas/states';
import { toHaveJoined, toHaveRemoved } from './membership';

export type MatcherDefinition = (log: Log, isNot: boolean, ...args: never[]) => Answer;

/** Some fields of an event, with its time in ticks. */
export type Fields = Readonly<Record<string, unknown>>;

const OPPOSITE = { pass: 'fail', fail: 'pass', unknown: 'unknown' } as const;

const publicEvents = perLog(({ events }) =>
  events.map((event): Fields => ({ ...toSimulationEvent(event) })),
);

export const MATCHER_DEFINITIONS = {
  toHaveJoined,
  toHaveRemoved,

  toHaveFalseRemovals: (log) =>
    OPPOSITE[MEMBERSHIP_DEFINITIONS.noFalseRemovals(log, { check: 'noFalseRemovals' })],

  // The checks that these two restate have their own definitions or models.
  toBeLinearizable: (log, _isNot, options: { conditions: boolean }) =>
    verdictsOf(log, [{ check: 'linearizable', ...options }])[0]!.verdict,
  toMeetExpectations: (log) =>
    allOf([
      ...verdictsOf(log, log.scenario.expect).map(({ verdict }) => verdict),
      ...verdictsOf(log, log.scenario.expectFailure).map(({ verdict }) => OPPOSITE[verdict]),
    ]),

  toReplicate(log, _isNot, key: string, options: { copies?: number; within?: number }) {
    const { replicas } = log.scenario.cluster.store!;
    const { copies, within = Infinity } = options;
    const states = tickStatesOf(log);
    const valuesAt = (state: State, tick: number) =>
      latestValues(state).filter((value) => value.key === key && tick < value.expiresAt);
    function isShort(state: State, tick: number): boolean {
      const values = valuesAt(state, tick);
      const holders = state
        .replicasOf(key, copies)
        .filter(
          (node) => state.live.includes(node) && values.every((value) => holds(state, node, value)),
        );
      const required = copies ?? Math.max(1, Math.min(replicas, state.live.length));
      return values.length > 0 && holders.length < required;
    }
    // While a state lasts, a shortage can only end, because the value expires.
    const isShortThroughout = (from: number, last: number) =>
      states.every((state, i) => {
        const next = states[i + 1]?.time ?? Infinity;
        return next <= from || state.time > last || isShort(state, Math.min(last, next - 1));
      });
    const wasLate = states.some(
      ({ time }) => time + within < log.end && isShortThroughout(time, time + within),
    );
    const final = states.at(-1)!;
    return passIf(valuesAt(final, log.end).length > 0 && !isShort(final, log.end) && !wasLate);
  },

  toHaveOutcome(log, _isNot, id: string, outcome: string) {
    const step = log.run.plan.operations.find((each) => each.id === id);
    const end =
      step === undefined
        ? eventsOf(log, 'answered').find(
            ({ data }) => id === `client ${data.client}, request ${data.request}`,
          )
        : eventsOf(log, 'completed').find(
            ({ data }) => data.client === 0 && data.request === step.request,
          );
    const reachedNoNode = step !== undefined && step.coordinator === undefined;
    return passIf(outcome === (end?.data.outcome ?? (reachedNoNode ? 'fail' : 'unknown')));
  },

  toHaveEventsInOrder(log, _isNot, patterns: readonly Fields[]) {
    let last = -1;
    for (const pattern of patterns) {
      const fields = Object.entries(pattern);
      last = publicEvents(log).findIndex(
        (event, i) => i > last && fields.every(([name, value]) => event[name] === value),
      );
      if (last < 0) return 'fail';
    }
    return 'pass';
  },
} satisfies Record<string, MatcherDefinition>;

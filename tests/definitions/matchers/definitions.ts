/** "Matchers" in docs/reference/testing.md. A matcher passes on `pass`, and with `.not` on `fail`. */

import { toSimulationEvent } from '../../../src/history/event';
import type { Expectation } from '../../../src/scenario/model/expectation';
import { DEFINITIONS as CLIENT_DEFINITIONS } from '../clients/definitions';
import { requestsOf } from '../clients/service';
import {
  allOf,
  type Answer,
  type CheckName,
  type Definition,
  type Definitions,
  type Log,
  passIf,
} from '../definition';
import { MEMBERSHIP_DEFINITIONS } from '../membership/membership';
import { RING_DEFINITIONS } from '../membership/ring';
import { holds, replicasOf, stateAt } from '../model/cluster';
import { ticksFrom } from '../model/deadlines';
import { requiredAt } from '../model/writes';
import { DEFINITIONS as REPLICA_DEFINITIONS } from '../replicas/definitions';
import { toBeLinearizable } from './linearizable';
import { toHaveJoined, toHaveRemoved } from './membership';

export type MatcherDefinition = (log: Log, isNot: boolean, ...args: never[]) => Answer;
export type Fields = Readonly<Record<string, unknown>>;

const CHECKS: Definitions = {
  ...MEMBERSHIP_DEFINITIONS,
  ...RING_DEFINITIONS,
  ...REPLICA_DEFINITIONS,
  ...CLIENT_DEFINITIONS,
};
const OPPOSITE = { pass: 'fail', fail: 'pass', unknown: 'unknown' } as const;

function answerTo(log: Log, check: Expectation): Answer {
  return (CHECKS[check.check] as Definition<CheckName>)(log, check);
}

function toReplicate(
  log: Log,
  _: boolean,
  key: string,
  { copies, within = Infinity }: { copies?: number; within?: number },
): Answer {
  const valuesAt = (tick: number) => requiredAt(log, key, tick);
  const hasCopies = (tick: number) => {
    const state = stateAt(log, tick);
    const count =
      copies ?? Math.max(1, Math.min(log.scenario.cluster.store!.replicas, state.live.length));
    const replicas = replicasOf(log, state.ring, key)
      .slice(0, copies)
      .filter((node) => state.live.includes(node));
    return valuesAt(tick).every(
      (write) => replicas.filter((node) => holds(state, node, write)).length >= count,
    );
  };
  if (valuesAt(log.end - 1).length === 0 || !hasCopies(log.end - 1)) return 'fail';
  const ticks = ticksFrom(log, 0);
  const complete = ticks.filter(hasCopies);
  return passIf(
    ticks.every((tick) => complete.some((later) => later >= tick && later <= tick + within)),
  );
}

export const MATCHER_DEFINITIONS = {
  toHaveJoined,
  toHaveRemoved,
  toReplicate,
  toBeLinearizable,

  toMeetExpectations: (log) =>
    allOf([
      ...log.scenario.expect.map((check) => answerTo(log, check)),
      ...log.scenario.expectFailure.map((check) => OPPOSITE[answerTo(log, check)]),
    ]),

  toHaveFalseRemovals: (log) => OPPOSITE[answerTo(log, { check: 'noFalseRemovals' })],

  toHaveOutcome: (log, _, operation: string, outcome: string) =>
    passIf(requestsOf(log).some((each) => each.id === operation && each.outcome === outcome)),

  toHaveEventsInOrder(log, _, patterns: readonly Fields[]) {
    const left = [...patterns];
    for (const event of log.events) {
      if (event.kind !== left[0]?.['kind']) continue;
      const fields: Fields = { ...toSimulationEvent(event) };
      if (Object.entries(left[0]).every(([name, value]) => fields[name] === value)) left.shift();
    }
    return passIf(left.length === 0);
  },
} satisfies Record<string, MatcherDefinition>;

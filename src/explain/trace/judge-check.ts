/** Evaluates the checks of one name, with the details that their explanations need. */

import { EVENT_LEVELS } from '../../history/history';
import type { EventView } from '../../host/base/events';
import type { RunRecord } from '../../history/run';
import { NOTHING_TO_CHECK, type Problem, type Verdict } from '../../history/verdict';
import type { Expectation } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';
import { Expectations } from '../../analysis/checks/expectations';
import { defaultChecksOf } from '../../analysis/checks/run-checks';
import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { wholeRun } from '../../run/sources/source';

export interface JudgedCheck {
  readonly run: RunRecord;
  readonly expectation: Expectation;
  readonly verdict: Verdict;
  readonly problems: readonly Problem[];
  /** The tick of each event that the verdict cites. For a message, it may be a little later. */
  readonly evidenceTicks: readonly number[];
  /** If the first problem has a tick, the ID of the last event by then. */
  readonly problemEvent: number | undefined;
}

/** Unanswered operations can be explained even if the scenario sets no limit on them. */
const ANY_AVAILABILITY: Expectation = { check: 'availability', atLeast: 0 };

/** Returns the names of the checks that a scenario lists or gets by default. */
export function checkNamesOf(scenario: Scenario): string[] {
  const all = [...scenario.expect, ...scenario.expectFailure, ...defaultChecksOf(scenario)];
  return [...new Set(all.map(({ check }) => check))];
}

/**
 * Returns the checks of this name that failed or are undecided. If all passed, returns the first.
 * If no check has this name, returns none.
 */
export function* judgeCheck(scenario: Scenario, name: string): Task<JudgedCheck[]> {
  const isNamed = ({ check }: Expectation) => check === name;
  const listed = [...scenario.expect, ...scenario.expectFailure].filter(isNamed);
  const isDefault = listed.length === 0;
  const expect = isDefault ? [...defaultChecksOf(scenario), ANY_AVAILABILITY] : listed;
  if (!expect.some(isNamed)) return [];
  const checks = new Expectations({
    ...scenario,
    expect: expect.filter(isNamed),
    expectFailure: [],
  });
  const lastEvents = new Map<number, number>();
  const on = ({ id, time }: EventView) => lastEvents.set(time, id);
  const sinks = [...checks.sinks, { kinds: EVENT_LEVELS.protocol, on }];
  const run = yield* replay(wholeRun(sinks));
  const ticks = [...lastEvents];
  const tickOf = (event: number) => ticks.find(([, last]) => last >= event)?.[0] ?? [];
  const all = checks.evaluate(run).map(([{ expectation, verdict }, problems]): JudgedCheck => {
    // A check that nobody has asked for passes if it has nothing to examine.
    const isEmpty = isDefault && problems[0]?.code === NOTHING_TO_CHECK;
    return {
      run,
      expectation,
      problems,
      problemEvent: ticks.findLast(([tick]) => tick <= (problems[0]?.tick ?? -1))?.[1],
      evidenceTicks: verdict.evidence.flatMap(tickOf),
      verdict: isEmpty ? { ...verdict, verdict: 'pass' } : verdict,
    };
  });
  const unmet = all.filter(({ verdict }) => verdict.verdict !== 'pass');
  return unmet.length > 0 ? unmet : all.slice(0, 1);
}

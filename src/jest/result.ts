/** Builds matcher results and their failure messages in jest's format. */

import type { MatcherContext, MatcherResult } from './matcher';
import type { CheckToExplain } from '../experiment/explain-run';
import { ineffectiveStepLines } from '../analysis/summary/run-summary';
import { type ObservedRun, describeRun } from './observation';
import { explanationLines } from './explanation';
import { callingTest } from './seeds';

export interface MatcherFinding {
  readonly pass: boolean;
  /** The text after "Expected:". */
  readonly expected: string;
  /** The text after "Expected:" under `.not`. Defaults to `expected` prefixed with "not". */
  readonly negated?: string;
  /** The lines after "Received:". */
  readonly received: readonly string[];
  /** Returns the event id or the check to explain if the assertion fails. */
  readonly toExplain?: () => number | CheckToExplain | undefined;
}

/**
 * Builds a matcher's result and its failure message.
 * @param args the matcher's arguments, for the first line of the message
 */
export function buildResult(
  context: MatcherContext,
  run: ObservedRun,
  matcher: string,
  args: readonly unknown[],
  { pass, expected, negated = `not ${expected}`, received, toExplain }: MatcherFinding,
): MatcherResult {
  const { isNot, utils } = context;
  const [first, second] = args
    .filter((arg) => arg !== undefined)
    .map((arg) => utils.stringify(arg, 2));
  const options = {
    isNot: isNot === true,
    ...(second === undefined ? {} : { secondArgument: second }),
  };
  const why = () => {
    const lines = explanationLines(callingTest(context), run, toExplain?.());
    return lines.length === 0 ? [] : ['', ...lines];
  };
  return {
    pass,
    message: () =>
      [
        utils.matcherHint(matcher, 'run', first ?? '', options),
        '',
        `Expected: ${utils.EXPECTED_COLOR(isNot === true ? negated : expected)}`,
        ...received.map((line, i) => {
          const label = i === 0 ? 'Received:' : '         ';
          return `${label} ${utils.RECEIVED_COLOR(line)}`;
        }),
        `Run:      ${describeRun(run)}`,
        ...ineffectiveStepLines(idleSoFar(run)),
        ...why(),
      ].join('\n'),
  };
}

/**
 * Returns the scheduled faults that had no effect. Faults that are not yet due in an unfinished run
 * are excluded.
 */
function idleSoFar({ idleSteps, now, scenario }: ObservedRun): ObservedRun['idleSteps'] {
  const isOver = now === scenario.durationTicks;
  return idleSteps.filter(({ why }) => isOver || why !== 'it never came to it');
}

export function isEmpty(options: object): boolean {
  return Object.keys(options).length === 0;
}

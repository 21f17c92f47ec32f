/** Builds matcher results and their failure messages in jest's format. */

import type { Judgment, MatcherContext, MatcherResult } from './matcher';
import type { CheckToExplain } from '../explain/explain-run';
import { ineffectiveStepLines } from '../analysis/summary/run-summary';
import { type ObservedRun, describeRun } from './observation';
import { explanationLines } from './explanation';
import type { Expectation } from '../scenario/model/expectation';
import { matcherLogOf } from '../search/runs/assertion';
import { evaluateCheck } from './evaluate-check';
import { callingTest } from '../api/search/seeds';
import { CallSites } from '../api/simulation/call-sites';

export interface MatcherFinding extends Partial<Pick<Judgment, 'subject' | 'failed'>> {
  readonly pass: boolean;
  /** Whether the run gives no answer, which fails the assertion even with `.not`. */
  readonly isUndecided?: boolean;
  /** The way in which the matcher fails, which its cause must repeat. Omitted if a check decides. */
  readonly code?: string;
  /** The text after "Expected:". */
  readonly expected: string;
  /** The text after "Expected:" under `.not`. Defaults to `expected` prefixed with "not". */
  readonly negated?: string;
  /** The lines after "Received:". */
  readonly received: readonly string[];
  /** The checks that assert the same as the matcher, including its `.not`. */
  readonly checks?: readonly Expectation[];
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
  finding: MatcherFinding,
): MatcherResult {
  const { isNot, utils } = context;
  const {
    expected,
    negated = `not ${expected}`,
    received,
    isUndecided,
    checks = [],
    toExplain,
  } = finding;
  const pass = isUndecided ? isNot === true : finding.pass;
  const [first, second] = args
    .filter((arg) => arg !== undefined)
    .map((arg) => utils.stringify(arg, 2));
  const options = {
    isNot: isNot === true,
    ...(second === undefined ? {} : { secondArgument: second }),
  };
  const log = matcherLogOf(run);
  const isMet = pass !== (isNot === true);
  const matched = checks.map((expectation) =>
    log && !isMet ? evaluateCheck(expectation, run) : { expectation, unmet: undefined },
  );
  const failed = matched.find(({ unmet }) => unmet?.isUndecided === false);
  if (failed === undefined) log?.checks.push(...matched);
  // A search judges an undecided check over all its seeds, so the assertion continues.
  const isDeferred = failed === undefined && matched.some(({ unmet }) => unmet);
  const verdict = isUndecided ? 'unknown' : isMet ? 'pass' : 'fail';
  const judgment: Judgment = {
    verdict,
    code: finding.code ?? '',
    subject: finding.subject,
    failed: finding.failed,
  };
  return {
    pass: isDeferred ? !pass : pass,
    judgment,
    message: () => {
      const { generated = [] } = run;
      const subject = toExplain?.();
      const why = explanationLines(callingTest(context), run, {
        what: subject,
        isCheck: finding.code === undefined,
        judgment,
        rejudge: context.rejudge,
      });
      // Many generated steps have no effect.
      const idle = ineffectiveStepLines(log || generated.length > 0 ? [] : idleSoFar(run));
      const message = [
        utils.matcherHint(matcher, 'run', first ?? '', options),
        '',
        `Expected: ${utils.EXPECTED_COLOR(isNot === true ? negated : expected)}`,
        ...received.map((line, i) => {
          const label = i === 0 ? 'Received:' : '         ';
          return `${label} ${utils.RECEIVED_COLOR(line)}`;
        }),
        `Run:      ${describeRun(run)}`,
        ...generated,
        ...idle,
        ...legendOf(run, [...idle, ...why]),
        ...(why.length === 0 ? [] : ['', ...why]),
      ].join('\n');
      if (log === undefined) return message;
      const cited =
        typeof subject === 'object' ? evaluateCheck(subject.expectation, run).evidence : subject;
      log.lastFailure = { message, check: failed, events: [cited ?? []].flat() };
      return message;
    },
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

/** Says which line of the test injected each step that the lines mention by its ID. */
function legendOf(run: ObservedRun, lines: readonly string[]): string[] {
  const ids = new Set(
    lines
      .join(' ')
      .replace(/ +/g, ' ')
      .match(/step \d+/g),
  );
  return [...ids].flatMap((id) => {
    const site = CallSites.of(run)?.find(id);
    return site === undefined ? [] : `${id} is the call at ${site}`;
  });
}

export function isEmpty(options: object): boolean {
  return Object.keys(options).length === 0;
}

/** Formats the report of a test's search, as the message of an error or of a pass. */

import { stripVTControlCharacters } from 'node:util';
import { hasStory } from '../../explain/story/story';
import { wrapLine } from '../../analysis/wrap-line';
import { escapeControlCharacters } from '../../common/input-error';
import { reproducerLines } from '../../outputs/reproducer-text';
import { UNEXPECTED_PASS } from '../../run/run-evaluator';
import type { Scenario } from '../../scenario/model/scenario';
import { boundsLines } from '../../search/coverage/bounds';
import { checkedLines, uncheckedDataLines } from '../../search/report/checked';
import { ASSERTION, CRASH } from '../../run/failure-identity';
import { programLines } from '../../search/report/program-coverage';
import type { FaultMode } from '../../search/plan/options';
import type { SearchReport } from '../../search/report/search-report';
import type { SeedRun } from '../../search/runs/single-run';
import { describeSubject } from '../../search/report/subject';
import { untriedFaultLines } from '../../search/report/untried-faults';
import type { TestReproducer } from './reproduce-in-test';
import { appendToError, isReplay, replayCommand, shortenError } from './seeds';
import type { RunningTest } from './test-command';
import { describeGenerated } from '../describe-generated';

/** The stack of the user's call that defined a search. */
export interface CallSite {
  readonly stack: string;
}

/** The test runner shows the source at the top of the stack, which must be the user's call. */
export function errorAt(site: CallSite, lines: readonly string[]): Error {
  const error = new Error(lines.join('\n'));
  error.stack = site.stack.replace(/.*/, () => String(error));
  return error;
}

interface FailedSeed {
  readonly written: Scenario;
  readonly seed: string;
  readonly run: SeedRun;
  readonly mode: FaultMode;
}

/** Returns what a search throws for its failed seed. */
export function failureError(
  { written, seed, run, mode }: FailedSeed,
  reproducer: TestReproducer | undefined,
  site: CallSite,
): unknown {
  // A reproducer shows the whole scenario.
  const isGenerated = mode !== 'none' && run.result.failure?.isAsWritten !== true;
  const changes = isGenerated && !reproducer ? describeGenerated(written, run.scenario) : [];
  const shrunk = reproducer ? ['', ...reproducerLines(reproducer, reproducer)] : changes;
  const asserted = reproducer?.assertionFailure ?? run.asserted?.failure;
  if (asserted === undefined) return errorAt(site, [...titleOfFailure(run, seed), ...shrunk]);
  const { check, reason, thrown } = asserted;
  const verdict = check === ASSERTION ? 'the assertion failed' : `${check}: failed: ${reason}`;
  const title = prose(`${written.name}, seed ${seed}: ${verdict}`);
  // With the assertion's own error, the test runner shows its diff and source line.
  const error = typeof thrown === 'string' ? errorAt(site, [thrown]) : thrown;
  const isShortened = reproducer !== undefined && !isReplay() && hasStory(written, check);
  return appendToError(isShortened ? shortenError(error) : error, [...title, ...shrunk].join('\n'));
}

function titleOfFailure({ scenario, result }: SeedRun, seed: string): string[] {
  const { check, code, reason, isAsWritten } = result.failure!;
  const verdict = code === UNEXPECTED_PASS ? 'passed (expected to fail)' : 'failed';
  const where = isAsWritten === true ? ' without generated faults' : '';
  const title = `${scenario.name}, seed ${seed}${where}: ${check}: ${verdict}: ${reason}`;
  // The test runner's `expect` throws several colored lines.
  return (check === CRASH ? stripVTControlCharacters(title).split('\n') : [title]).flatMap(prose);
}

interface SearchPlan {
  readonly first: Scenario;
  readonly seeds: readonly string[];
  readonly mode: FaultMode;
  /** Undefined if the test has no assertion. */
  readonly watched?: unknown;
}

/** Formats a search in which no run failed. Its results have indexes in place of the seeds. */
export function summaryLines(
  { found, summary }: SearchReport<unknown>,
  { first, seeds, mode, watched }: SearchPlan,
  running: RunningTest,
): string[] {
  const { name, tickMicros } = first;
  const { result, goalLines, problems, faults } = summary;
  const notes = [
    ...summary.knownLines,
    ...summary.notes,
    ...(isReplay() ? [] : programLines(found)),
    ...(isReplay() ? [] : untriedFaultLines(found, first, mode)),
    ...boundsLines(found.bounds, tickMicros),
  ];
  if (found.runs < seeds.length)
    notes.push(`Stopped at maxTime: only ${found.runs} of ${seeds.length} seeds ran.`);
  notes.push(...summary.warnings.map((warning) => `Warning: ${warning}`));
  // A pass without notes needs the title most: it may have run without its plug-in.
  if (result === 'pass') {
    // ringsim cannot tell what the test's own assertion has judged.
    const unchecked = watched === undefined ? uncheckedDataLines(found, first, mode) : [];
    const title = `${name}: ${describeSubject(first)}`;
    return [title, ...notes, ...checkedLines(found), ...unchecked].flatMap(prose);
  }
  const undecided = summary.undecided.flatMap(({ check, reason, seed }) => [
    ...prose(`${name}, seed ${seeds[seed]!}: ${check}: undecided: ${reason}`),
    `Replay: ${replayCommand(seeds[seed]!, running)}`,
  ]);
  const others = [...goalLines, ...notes, [...problems, ...faults].join(' ')];
  return [...undecided, ...others.flatMap(prose)];
}

function prose(text: string): string[] {
  return wrapLine(escapeControlCharacters(text));
}

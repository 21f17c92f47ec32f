/** Shrinks the failure that the search of a test found, and saves it. */

import { writeSync } from 'node:fs';
import { isatty } from 'node:tty';
import { stripVTControlCharacters } from 'node:util';
import { formatHeadline } from '../../explain/format/describe-event';
import { hasStory } from '../../explain/story/story';
import { WIDTH, wrapLine } from '../../analysis/wrap-line';
import { siteOf, siteOfStack } from '../../common/failure-site';
import { callerOf } from '../../inputs/imported-plugins';
import { InputError } from '../../common/input-error';
import { runToEnd } from '../../run/run-to-end';
import type { EventKind } from '../../history/event';
import type { Run } from '../../application/run';
import { loadPlugin } from '../../plugins/loading/load-plugin';
import { createReproducer, type Reproducer } from '../../outputs/reproducer';
import { PACKAGE_RUNNER } from '../../shell/package-runner';
import type { ProgressBar, Task } from '../../run/task';
import {
  attachPlugins,
  NO_PLUGINS,
  pluginSourcesOf,
  withPlugin,
} from '../../scenario/builder/plugins';
import type { Expectation } from '../../scenario/model/expectation';
import type { Scenario } from '../../scenario/model/scenario';
import type { AssertionFailure } from '../../search/runs/assertion';
import { causeOf } from '../../search/report/cause';
import type { FailedRun } from '../../search/report/search-report';
import { SEARCH_EFFORT } from '../../search/shrink/effort';
import { type ExplainedFailure, shrinkAndExplain } from '../../search/report/explain-shrunk';
import { type AssertedRun, shrinkAssertion } from '../../search/shrink/shrink-assertion';
import { MESSAGE_LINES_MAX } from './seeds';
import { asReproducer } from '../../search/shrink/shrink';

const STDERR = 2;
const MESSAGE_MAX = 300;
/** The lines that a test runner adds to a report, such as an excerpt of the source. */
const RUNNER_LINES = 4;

export interface TestReproducer extends Reproducer {
  /** False if the scenario is the original one. */
  readonly isShrunk: boolean;
  /** How the test's assertion fails in this scenario, if the failure is the assertion's. */
  readonly assertionFailure?: AssertionFailure;
}

/** Returns undefined if the failure cannot be shrunk. */
export function* reproduceFailure(
  failed: FailedRun,
  testPath: string | undefined,
): Task<TestReproducer | undefined> {
  const shrunk = yield* shrinkAndExplain(failed, RUNNER_LINES, { effortMax: SEARCH_EFFORT });
  return shrunk && { ...save(shrunk, testPath), isShrunk: true };
}

/** @param callStack the stack of the call that defined the search */
export function* reproduceAssertion(
  asserted: AssertedRun,
  original: AssertionFailure,
  testPath: string | undefined,
  callStack: string,
): Task<TestReproducer> {
  const { scenario: whole, seed } = asserted;
  const result = yield* shrinkAssertion(asserted, original);
  const isShrunk = typeof result !== 'string';
  const { run, failure, ...progress } = isShrunk
    ? result
    : { run: asserted.run(whole), failure: original, isMinimal: false, neededSteps: [] };
  const { check, events = [], frames } = failure;
  const message = summaryOf(failure);
  const before = summaryOf(original);
  const saved: Expectation = failure.expectation ?? {
    check: 'assertion',
    source: siteOfStack(frames) || siteOf(/[^(\s]+:\d+(?=:\d+\)?$)/m.exec(callStack) ?? []),
    message,
    fingerprint: run.fingerprint,
    ...(events.length > 0 && { events }),
  };
  // The file omits the listed checks, which shrinking has ignored.
  const scenario = asReproducer(run.scenario, [saved]);
  const isDump = hasStory(scenario, check) && before.length > MESSAGE_MAX / 2;
  const notes = [
    !isShrunk &&
      `Not shrunk: ${result}. It may keep state, such as a mock's calls; assert on the run instead.`,
    before !== message && !isDump && `Before shrinking: ${before}`,
  ];
  const remarks = notes.flatMap((note) => (note === false ? [] : wrapLine(note)));
  const selection = failure.expectation || events.length === 0 ? [] : eventLines(run, events);
  const linesTaken = RUNNER_LINES + MESSAGE_LINES_MAX + remarks.length;
  const cause = [
    ...remarks,
    ...(hasStory(scenario, check) ? [] : selection),
    ...causeOf({ scenario, seed }, { check: saved.check, linesTaken }),
  ];
  const found = { scenario, seed, ...progress, check, cause };
  return { ...save(found, testPath), isShrunk, assertionFailure: failure };
}

/** Returns the start of a failure's message as one line. Long lines are dumps of the values. */
function summaryOf({ reason }: AssertionFailure): string {
  const lines = stripVTControlCharacters(reason)
    .trim()
    .split(/\s*\n\s*/);
  const text = lines.filter((line, i) => i === 0 || line.length <= WIDTH).join('; ');
  const cut = text.length > MESSAGE_MAX ? `${text.slice(0, MESSAGE_MAX)}…` : text;
  return cut.replace(/ +/g, ' ').replace(/\.$/, '');
}

function eventLines({ events, plan, scenario }: Run, ids: readonly number[]): string[] {
  const timed = { ...plan, tickMicros: scenario.tickMicros, scenario };
  // A large log cannot be read as a whole.
  const id = { asymmetricMatch: (each: number) => ids.includes(each) };
  const selected = events.where({ kind: events.kinds as readonly EventKind[], id });
  const lines = selected.flatMap((event) => wrapLine(`  ${formatHeadline(event, timed)}`));
  return ['Events that the assertion last selected:', ...lines, ''];
}

export const BAR: ProgressBar = {
  update(percent) {
    showProgress(`Shrinking the failure: ${percent}%`);
  },
  stop() {
    showProgress('');
  },
};

/** Replaces the terminal's last line. A test runner would hold back `process.stderr` until the end. */
function showProgress(text: string): void {
  if (isatty(STDERR)) writeSync(STDERR, `\r\x1b[K${text}`);
}

function save(shrunk: ExplainedFailure, testPath: string | undefined): Reproducer {
  const scenario = withModules(shrunk.scenario, shrunk.seed, testPath);
  const commandFor = (name: string, file: string) => `${PACKAGE_RUNNER} ringsim ${name} ${file}`;
  return createReproducer({ ...shrunk, scenario }, commandFor);
}

/**
 * Replaces the plug-ins that the test passed as objects with the modules that defined them. A module
 * may export another variant than the test used, so it must give the same run.
 */
function withModules(scenario: Scenario, seed: string, testPath: string | undefined): Scenario {
  const sources = pluginSourcesOf(scenario);
  if (sources.every(({ path }) => path !== undefined)) return scenario;
  let plugins = NO_PLUGINS;
  try {
    for (const { kind, definedAt, path = callerOf(definedAt) } of sources) {
      if (path === undefined || path === testPath) return scenario;
      plugins = withPlugin(plugins, kind, loadPlugin('.', path));
    }
    const loaded = attachPlugins(scenario, plugins);
    return outcomeOf(loaded, seed) === outcomeOf(scenario, seed) ? loaded : scenario;
  } catch (error) {
    if (error instanceof InputError) return scenario;
    throw error;
  }
}

function outcomeOf(scenario: Scenario, seed: string): string {
  try {
    return runToEnd(scenario, seed).fingerprint;
  } catch (error) {
    return String(error);
  }
}

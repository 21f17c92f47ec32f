/** Replays a run of a student's protocol or store to say why its tests lost points, and where. */

import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { formatSource } from '../render/format-source';
import { storyOf } from '../story/story';
import type { Failure } from '../model/story';
import { escapeControlCharacters } from '../../common/input-error';
import { hasPlugins } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import { MembershipMistakes } from './membership-mistakes';
import type { Mistake } from './mistake';
import { StoreMistakes } from './store-mistakes';
import { wholeRun } from '../../run/sources/source';

/**
 * Returns the indented lines to print for each test. There are none for built-in code. The caller
 * should mute the console, because the first run has already printed the student's output.
 */
export function* describeMistakes(scenario: Scenario, tests: readonly string[]): Task<string[][]> {
  const mistakes = yield* findMistakes(scenario, tests);
  const lines: string[][] = [];
  for (const [i, mistake] of mistakes.entries()) {
    const first = mistakes.findIndex((each) => each?.text === mistake?.text);
    if (mistake === undefined) lines.push([]);
    else if (first < i) lines.push([`  cause    the same as for ${tests[first]!}`]);
    else lines.push([`  cause    ${mistake.text}`, ...(yield* locate(scenario, mistake.event))]);
  }
  return lines.map((each) => each.map(escapeControlCharacters));
}

/** Returns undefined unless some steps of a student's code made the test lose points. */
export function* failureOfTest(scenario: Scenario, test: string): Task<Failure | undefined> {
  const [mistake] = yield* findMistakes(scenario, [test]);
  if (mistake?.event === undefined) return undefined;
  return failureAt(mistake.event, `${test} failed: ${mistake.text.replace(/\.$/, '')}`);
}

function* findMistakes(
  scenario: Scenario,
  tests: readonly string[],
): Task<(Mistake | undefined)[]> {
  if (!hasPlugins(scenario.cluster)) return [];
  const finder = scenario.cluster.customStore
    ? new StoreMistakes(scenario)
    : new MembershipMistakes(scenario);
  const run = yield* replay(wholeRun([finder]));
  return tests.map((test) => finder.mistakeOf(test, run));
}

function failureAt(event: number, reason = ''): Failure {
  return { check: '', reason, evidence: [event], isExact: true };
}

/** Names the line of the step in which an event occurred, and of the step that sent its input. */
function* locate(scenario: Scenario, event: number | undefined): Task<string[]> {
  if (event === undefined) return [];
  const { steps } = yield* storyOf(scenario, failureAt(event));
  const step = steps.findLast((each) => each.event <= event);
  const sender = steps[step?.cause ?? -1];
  const input = /^\S*/.exec(step?.input ?? '')![0];
  const places = [
    sender?.source && `${formatSource(sender.source)}, where ${sender.node} sent ${input}`,
    step?.source && `${formatSource(step.source)}, where ${step.node} handled ${input}`,
  ].filter((place) => place !== undefined);
  return places.map((place, i) => `  ${i === 0 ? 'source' : '      '}   ${place}`);
}

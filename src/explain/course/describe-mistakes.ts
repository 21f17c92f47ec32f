/** Replays a run of a student's protocol or store to say why its tests lost points, and where. */

import { replay } from '../../run/replay';
import type { Task } from '../../run/task';
import { tableLines } from '../table/explain-by-table';
import type { Failure } from '../model/story';
import { escapeControlCharacters } from '../../common/input-error';
import { hasPlugins } from '../../scenario/model/under-test';
import type { Scenario } from '../../scenario/model/scenario';
import { MembershipMistakes } from './membership-mistakes';
import type { Mistake } from './mistake';
import { StoreMistakes } from './store-mistakes';
import { wholeRun } from '../../run/sources/source';

const TABLE_LINES = 22;

/**
 * Returns the lines to print for each test: its cause and its table. There are none for built-in code.
 * The caller should mute the console, because the first run has already printed the student's output.
 */
export function* describeMistakes(scenario: Scenario, tests: readonly string[]): Task<string[][]> {
  const mistakes = yield* findMistakes(scenario, tests);
  const lines: string[][] = [];
  for (const [i, mistake] of mistakes.entries()) {
    const first = mistakes.findIndex((each) => each?.text === mistake?.text);
    if (mistake === undefined) lines.push([]);
    else if (first < i) lines.push([`  cause    the same as for ${tests[first]!}`]);
    else {
      const table = yield* tableLines(scenario, mistake.clues, TABLE_LINES);
      lines.push([`  cause    ${mistake.text}`, ...(table.length > 0 ? ['', ...table, ''] : [])]);
    }
  }
  return lines.map((each) => each.map(escapeControlCharacters));
}

/** Returns undefined unless some steps of a student's code made the test lose points. */
export function* failureOfTest(scenario: Scenario, test: string): Task<Failure | undefined> {
  const [mistake] = yield* findMistakes(scenario, [test]);
  const evidence = mistake?.clues.evidence.slice(0, 1) ?? [];
  if (evidence.length === 0) return undefined;
  const reason = `${test} failed: ${mistake!.text.replace(/\.$/, '')}`;
  return { check: '', reason, evidence, isExact: true };
}

function* findMistakes(
  scenario: Scenario,
  tests: readonly string[],
): Task<(Mistake | undefined)[]> {
  if (!hasPlugins(scenario.cluster)) return [];
  const finder = scenario.cluster.customStore
    ? new StoreMistakes()
    : new MembershipMistakes(scenario);
  const run = yield* replay(wholeRun([finder]));
  return tests.map((test) => finder.mistakeOf(test, run));
}

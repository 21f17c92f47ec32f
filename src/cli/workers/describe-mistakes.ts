/** Says why a run of a student's protocol or store lost points. */

import { escapeControlCharacters } from '../../common/input-error';
import { findMistakes } from '../../course/mistakes/find-mistakes';
import { runPasses, type SeededScenario } from './drive-run';

/** Replays the run, and returns the indented lines to print for each test. */
export async function describeMistakes(
  seeded: SeededScenario,
  tests: readonly string[],
): Promise<string[][]> {
  const mistakes = await runPasses(seeded, findMistakes(seeded.scenario, tests));
  return mistakes.map((mistake, i) => {
    if (mistake === undefined) return [];
    const first = mistakes.findIndex((each) => each?.text === mistake.text);
    if (first < i) return [`  cause    the same as for ${tests[first]!}`];
    return [`  cause    ${mistake.text}`].map(escapeControlCharacters);
  });
}

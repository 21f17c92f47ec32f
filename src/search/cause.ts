/** Summarizes why a shrunk scenario fails. */

import { explainCheck } from '../analysis/explain/explain-check';
import { wrapLine } from '../analysis/explain/format/wrap-line';
import { escapeControlCharacters } from '../common/input-error';
import { runScenario } from '../experiment/application';
import { runPasses } from '../experiment/explain-run';
import type { SeededScenario } from '../scenario/model/seeding';

const LINES_MAX = 40;
const FRAMES_MAX = 3;
/** Starts the details that end an explanation, which the viewer shows better. */
const DETAILS = /^(Causal chain|Related events?:|time {2})/;

/** @param seeded a scenario that lists its failure under `expectFailure`, or else throws */
export function causeOf({ scenario, seed }: SeededScenario): readonly string[] {
  const [expected] = scenario.expectFailure;
  if (expected === undefined) return exceptionOf({ scenario, seed }).map(escapeControlCharacters);
  const found = runPasses(seed, scenario, explainCheck(scenario, expected.check));
  const { lines = [] } = 'names' in found ? {} : found[0]!;
  const end = lines.findIndex((line) => DETAILS.test(line));
  const cause = end < 1 ? lines : lines.slice(0, end - 1);
  return cause.length <= LINES_MAX ? cause : [...cause.slice(0, LINES_MAX), '  ...'];
}

function exceptionOf({ scenario, seed }: SeededScenario): readonly string[] {
  try {
    runScenario(scenario, seed);
    return [];
  } catch (error) {
    const { message, cause } = error as Error;
    const frames = (cause as Error | undefined)?.stack?.match(/(?<=^ +at ).*/gm) ?? [];
    // Jest would take a line that starts with "at" for the end of the message.
    const calls = frames.slice(0, FRAMES_MAX).map((frame) => `  in ${frame}`);
    return [...wrapLine(`The run crashed: ${message}`), ...calls];
  }
}

/** Summarizes why a shrunk scenario fails. */

import { explainCheck } from '../analysis/explain/explain-check';
import { wrapLine } from '../analysis/explain/format/wrap-line';
import { escapeControlCharacters } from '../common/input-error';
import { runScenario } from '../experiment/application';
import { runPasses } from '../experiment/explain-run';
import type { SeededScenario } from '../scenario/model/seeding';

/** After this many lines, only the reason is added. */
const ENOUGH_LINES = 35;
const FRAMES_MAX = 3;
/** Matches the paragraphs that the viewer shows better. */
const DETAILS = /^(Causal chain|Latest results|Related events?:|time {2})/;

/** @param seeded a scenario that lists its failure under `expectFailure`, or else throws */
export function causeOf({ scenario, seed }: SeededScenario): readonly string[] {
  const [expected] = scenario.expectFailure;
  if (expected === undefined) return exceptionOf({ scenario, seed }).map(escapeControlCharacters);
  const found = runPasses(seed, scenario, explainCheck(scenario, expected.check));
  const { lines = [] } = 'names' in found ? {} : found[0]!;
  const steps: string[] = [];
  const cause: string[] = [];
  const paragraphs = lines.join('\n').split('\n\n');
  for (const paragraph of paragraphs) {
    const fits = cause.length < ENOUGH_LINES || paragraph.startsWith('Why ');
    if (paragraph.startsWith('Steps ')) steps.push('', ...paragraph.split('\n'));
    else if (fits && !DETAILS.test(paragraph)) cause.push('', ...paragraph.split('\n'));
  }
  // The steps can fill a screen, so the short cause comes last.
  return [...steps, ...cause].slice(1);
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

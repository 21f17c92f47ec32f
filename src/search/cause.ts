/** Summarizes why a shrunk scenario fails. */

import { explainCheck } from '../analysis/explain/explain-check';
import { wrapLine } from '../analysis/wrap-line';
import { escapeControlCharacters } from '../common/input-error';
import { createApplication } from '../application/create-application';
import { explanationOf, runPasses } from '../application/explain-run';
import type { SeededScenario } from '../scenario/model/seeding';
import { formatExplanation } from '../analysis/explain/format-explanation';

/** After this many lines, only the reason is added. */
const ENOUGH_LINES = 35;
const FRAMES_MAX = 3;

/** @param seeded a scenario that lists its failure under `expectFailure`, or else throws */
export function causeOf({ scenario, seed }: SeededScenario): readonly string[] {
  const [expected] = scenario.expectFailure;
  if (expected === undefined) return exceptionOf({ scenario, seed }).map(escapeControlCharacters);
  const found = runPasses(seed, scenario, explainCheck(scenario, expected.check));
  const explanation = 'names' in found ? [] : found[0]!.explanation;
  // The viewer shows these better.
  const omitted = ['chain', 'detail', ...(scenario.tickMicros === undefined ? [] : ['diagram'])];
  const steps: string[] = [];
  const cause: string[] = [];
  for (const section of explanation) {
    const lines = formatExplanation([section], scenario);
    if (lines.length === 0 || omitted.some((role) => role === section.role)) continue;
    if (section.role === 'steps') steps.push('', ...lines);
    else if (cause.length < ENOUGH_LINES || section.role === 'cause') cause.push('', ...lines);
  }
  // The steps can fill a screen, so the short cause comes last.
  return [...steps, ...cause].slice(1);
}

function exceptionOf({ scenario, seed }: SeededScenario): readonly string[] {
  const application = createApplication(scenario, seed);
  const handled = application.trackHandlers();
  try {
    application.advance();
    return [];
  } catch (error) {
    const { message, cause } = error as Error;
    const frames = (cause as Error | undefined)?.stack?.match(/(?<=^ +at ).*/gm) ?? [];
    // Jest would take a line that starts with "at" for the end of the message.
    const calls = frames.slice(0, FRAMES_MAX).map((frame) => `  in ${frame}`);
    const sections = scenario.schedule
      ? runPasses(seed, scenario, explanationOf(scenario, handled.event), true)
      : [];
    const steps = sections.flatMap((each) =>
      each.role === 'steps' ? [...formatExplanation([each], scenario), ''] : [],
    );
    return [...steps, ...wrapLine(`The run crashed: ${message}`), ...calls];
  }
}

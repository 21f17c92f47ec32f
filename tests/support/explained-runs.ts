import type { ExplainedVerdict } from '../../src/explain/explain-check';
import { explainEvent } from '../../src/explain/events/explain-event';
import { explainCheck } from '../../src/explain/explain-failure';
import { drive } from '../../src/run/drive';
import { replaying } from '../../src/run/replay';
import type { Pass, PassResult, Task } from '../../src/run/task';
import type { Scenario } from '../../src/scenario/model/scenario';
import { runWith } from './random-plans';
import { formatExplanation } from '../../src/explain/render/format-explanation';
import { pinnedScenarioOf } from './pinned-settings';

/** Returns the lines that `explain` prints for an event. */
export function explained(scenario: Scenario, seed: string, id: number): readonly string[] {
  const found = runPasses(scenario, seed, explainEvent(scenario, id));
  return 'events' in found ? [] : formatExplanation(found, scenario);
}

/** Returns one explanation for each verdict of the named check. */
export function explainedCheck(
  scenario: Scenario,
  seed: string,
  name: string,
): readonly (ExplainedVerdict & { readonly lines: readonly string[] })[] {
  const found = runPasses(scenario, seed, explainCheck(scenario, name));
  return found.map((each) => ({ ...each, lines: formatExplanation(each.explanation, scenario) }));
}

function runPasses<T>(scenario: Scenario, seed: string, passes: Task<T>): T {
  return withReplays(passes, ({ sinks, variant = { scenario, seed } }) =>
    runWith(variant.scenario, variant.seed, sinks),
  );
}

export function withReplays<T>(task: Task<T>, play: (pass: Pass) => PassResult): T {
  // eslint-disable-next-line require-yield -- `play` needs no driver
  const source = function* (pass: Pass): Task<PassResult> {
    return play(pass);
  };
  return drive(replaying(task, source));
}

/** Explains a failed check of a YAML scenario with seed 1 and pinned settings, and undoes the line wrapping. */
export function explanationOf(yaml: string, check: string): string {
  return unwrap(explainedCheck(pinnedScenarioOf(yaml), '1', check)[0]!.lines);
}

export function unwrap(lines: readonly string[]): string {
  return lines.join('\n').replace(/\n +(?=\S)/g, ' ');
}

import { explainCheck, type ExplainedVerdict } from '../../src/analysis/explain/explain-check';
import { explainEvent } from '../../src/analysis/explain/explain-event';
import type { Passes } from '../../src/analysis/explain/passes';
import type { Scenario } from '../../src/scenario/model/scenario';
import { runWith } from './random-plans';
import { scenarioOf } from './yaml-files';
import { formatExplanation } from '../../src/analysis/explain/format-explanation';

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

function runPasses<T>(scenario: Scenario, seed: string, passes: Passes<T>): T {
  let pass = passes.next();
  while (pass.done !== true) {
    const { sinks, variant = { scenario, seed } } = pass.value;
    pass = passes.next(runWith(variant.scenario, variant.seed, sinks));
  }
  return pass.value;
}

/** Explains a failed check of a YAML scenario with seed 1, and undoes the line wrapping. */
export function explanationOf(yaml: string, check: string): string {
  return unwrap(explainedCheck(scenarioOf(yaml), '1', check)[0]!.lines);
}

export function unwrap(lines: readonly string[]): string {
  return lines.join('\n').replace(/\n +(?=\S)/g, ' ');
}

import { runScenario, type Scenario } from '../../src/index';
import { explained } from '../support/explained-runs';

/** Asserts that all lines fit in 80 columns, and that the diagram has at most 25 ASCII lines. */
export function expectToFit(lines: readonly string[]): void {
  const from = lines.findIndex((line) => /^(tick|time)( +[nc]\d+)+$/.test(line));
  const drawing = from < 0 ? [] : lines.slice(from);
  expect(drawing.length).toBeLessThanOrEqual(25);
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  expect(drawing.filter((line) => /[^\x20-\x7e]/.test(line))).toEqual([]);
}

/** Explains the last event of each kind. The run must have more than `kindCount` kinds. */
export function expectEveryKindToFit(scenario: Scenario, kindCount: number): void {
  const { events } = runScenario(scenario, { seed: '3', events: 'messages' });
  const kinds = new Map([...events].map((event) => [event.kind, event]));
  expect(kinds.size).toBeGreaterThan(kindCount);
  for (const { id } of kinds.values()) expectToFit(explained(scenario, '3', id));
}

/** Follows advice as a user would: copies the printed settings into the scenario file. */

import { parseDocument } from 'yaml';
import { formatExplanation } from '../../../../src/explain/render/format-explanation';
import { drive } from '../../../../src/run/drive';
import { advise, describeAdvice } from '../../../../src/search/advice/advise';
import type { FaultMode } from '../../../../src/search/plan/options';
import { runSeed } from '../../../../src/search/seeds/seed-run';
import { scenarioOf } from '../../../support/yaml-files';

/** Returns the check that a seed of a search fails, if any. */
export function failedCheck(text: string, mode: FaultMode, seed: number): string | undefined {
  const seeded = { scenario: scenarioOf(text, String(seed)), seed: String(seed) };
  return drive(runSeed(seeded, mode, { checksAll: true })).result.failure?.check;
}

/** Returns the printed advice for a failing seed. */
export function adviceFor(text: string, mode: FaultMode = 'none', seed = 1): string {
  const check = failedCheck(text, mode, seed);
  if (check === undefined) throw new Error(`seed ${seed} does not fail`);
  const scenarioFor = (each: string) => scenarioOf(text, each);
  const advice = drive(advise({ scenarioFor, mode, seed: String(seed), check }));
  return formatExplanation(describeAdvice(advice), scenarioOf(text)).join('\n');
}

/** Finds only a setting that no line break divides. */
export function changesIn(advice: string): string[] {
  return Array.from(advice.matchAll(/`([\w.]+: [^`]+)`/g), ([, change]) => change!);
}

export function withChanges(text: string, changes: readonly string[]): string {
  const file = parseDocument(text);
  for (const change of changes) {
    const [key, value] = change.split(': ');
    file.setIn(key!.split('.'), parseDocument(value!).toJS());
  }
  return String(file);
}

/** Loads the scenario pairs in `testcases/anomalies`. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The text of a failing scenario and of a passing one that differs from it in one setting. */
export interface Anomaly {
  /** Common prefix of the two file names, such as `S01-stale-read`. */
  readonly name: string;
  readonly fault: string;
  readonly cure: string;
}

export function anomaliesIn(folder: string): Anomaly[] {
  return readdirSync(folder)
    .filter((file) => file.endsWith('.fault.yaml'))
    .map((file) => {
      const name = file.replace('.fault.yaml', '');
      const text = (kind: string) => readFileSync(join(folder, `${name}.${kind}.yaml`), 'utf8');
      return { name, fault: text('fault'), cure: text('cure') };
    });
}

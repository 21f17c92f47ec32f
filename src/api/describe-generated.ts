/** Says what `faults: true` did to a scenario. The code for that is loaded on first use. */

import type { Scenario } from '../scenario/model/scenario';

export function describeGenerated(written: Scenario, generated: Scenario): string[] {
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- a static import would load the YAML parser in every test file
  const changes = require('../search/report/changes') as typeof import('../search/report/changes');
  return changes.generationLines(written, generated);
}

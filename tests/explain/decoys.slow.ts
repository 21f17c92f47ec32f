/**
 * Failures that were constructed without sight of the explainers. The steps whose IDs start with
 * `real` are the cause, and the others are decoys.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { auditFailure } from '../support/audit-explanation';
import { scenarioOf } from '../support/yaml-files';

const DIRECTORY = join(__dirname, 'decoys');

test.each(readdirSync(DIRECTORY))('%s', (file) => {
  const scenario = scenarioOf(readFileSync(join(DIRECTORY, file), 'utf8'));
  const { cause, named, faults } = auditFailure(scenario, '1', scenario.expect[0]!.check);
  const real = scenario.faults.map(({ id }) => id).filter((id) => id.startsWith('real'));
  const found = [cause.steps, ...cause.others, cause.next?.steps ?? []].flat();
  expect(found.toSorted()).toEqual(real.toSorted());
  expect(named.filter((id) => id.startsWith('decoy'))).toEqual([]);
  expect(faults).toEqual([]);
});

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readConf } from '../../../src/scenario/formats/conf/read';
import type { Scenario } from '../../../src/scenario/model/scenario';

/** Loads one of the course's scenarios from testcases/. */
export function courseScenario(name: string): Scenario {
  const file = join(__dirname, '../../../testcases', `${name}.conf`);
  return readConf(file, readFileSync(file)).scenario;
}

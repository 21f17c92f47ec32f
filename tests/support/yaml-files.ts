import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Run } from '../../src/application/run';
import type { Verdict } from '../../src/history/verdict';
import { InputError } from '../../src/common/input-error';
import type { Scenario } from '../../src/scenario/model/scenario';
import { readYaml } from '../../src/scenario/formats/yaml/read';
import { ROOT } from './cli-program';

/** A minimal valid scenario, for tests to extend. */
export const MINIMAL_SCENARIO = 'duration: 60s\ncluster: { nodes: 5, replication: {} }\n';

export function scenarioOf(text: string, seed = '1'): Scenario {
  return readYaml('x.yaml', new TextEncoder().encode(text)).scenarioFor(seed);
}

/** Returns the lines of a scenario's validation error, or an empty list if it is valid. */
export function problemsIn(text: string | Uint8Array): string[] {
  const bytes = typeof text === 'string' ? new TextEncoder().encode(text) : text;
  try {
    readYaml('x.yaml', bytes).scenarioFor('1');
  } catch (error) {
    if (error instanceof InputError) return error.message.split('\n');
    throw error;
  }
  return [];
}

/** Returns the verdicts of the checks that did not pass. */
export function unmetOf({ expected }: Pick<Run, 'expected'>): Verdict[] {
  return expected.map(({ verdict }) => verdict).filter(({ verdict }) => verdict !== 'pass');
}

type Shipped = readonly (readonly [file: string, text: string])[];

/** The file name and text of each YAML scenario in testcases/. */
export const SHIPPED_YAML = shippedIn('');

/** Variants of the shipped scenarios, each with one setting deliberately wrong. */
export const SHIPPED_TWINS = shippedIn('twins/');

/** The scenarios that show how each anomaly is prevented. */
export const SHIPPED_CURES = shippedIn('anomalies/').filter(([name]) => name.includes('.cure.'));

function shippedIn(folder: string): Shipped {
  const path = join(ROOT, 'testcases', folder);
  const names = readdirSync(path).filter((name) => name.endsWith('.yaml'));
  return names.map((name) => [`${folder}${name}`, readFileSync(join(path, name), 'utf8')]);
}

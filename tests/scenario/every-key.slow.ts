/**
 * Sets each key of the built-in cluster to two values. Either the runs differ, or the reader says
 * that the key is ignored, but never both. A scenario that the reader rejects is not silent either.
 */

import { parse } from 'yaml';
import { createApplication } from '../../src/application/create-application';
import { InputError } from '../../src/common/input-error';
import { NO_PLUGINS } from '../../src/scenario/builder/plugins';
import { treeOf } from '../../src/scenario/formats/yaml/plain-tree';
import { readTree } from '../../src/scenario/formats/yaml/read-tree';
import { CONDITIONS } from '../../src/scenario/schema/conditions';
import type { Problem } from '../../src/scenario/schema/core/tree';
import type { JsonSchema } from '../../src/scenario/schema/json-schema';
import { jsonSchema } from '../../src/scenario/schema/schema';
import { scaledTrials } from '../support/trials';
import { BASE, CONTEXTS, PROBES, type Settings } from './support/key-probes';
import { pinned } from '../support/pinned-settings';

const MIX = 'workload.mix.';
/** Two runs stop at the first multiple of this time at which they differ. */
const STEP_TICKS = 50;
/** A key needs to change only the run of one seed, because some act only after a rare event. */
const SEEDS = ['1', '2', '3', '4', '5'];

/** These keys are for users' code, so they are ignored in every scenario of this suite. */
const FOR_USER_CODE = [
  'cluster.redis.scripting',
  'cluster.redis.multiKeyTransactions',
  'network.limitRequests',
  'network.localhost',
  'network.splitReads',
  'disk.fileSystem',
  'disk.reorder',
];
/** Changing only one of these keys makes a scenario of this suite invalid. */
const ALWAYS_REJECTED = [
  'cluster.parameters',
  'network.latency.distribution',
  'network.zoneLatency.distribution',
];

function fieldsOf({ properties = {}, anyOf = [], items }: JsonSchema): [string, JsonSchema][] {
  return [
    ...Object.entries(properties),
    ...[...anyOf, ...(items ? [items] : [])].flatMap(fieldsOf),
  ];
}

function leavesOf(path: string, schema: JsonSchema): string[] {
  const inner = fieldsOf(schema).flatMap(([key, field]) => leavesOf(`${path}.${key}`, field));
  return inner.length === 0 ? [path] : inner;
}

const { properties } = jsonSchema();
const KEYS = new Set([
  ...['cluster', 'network', 'disk', 'workload'].flatMap((key) => leavesOf(key, properties![key]!)),
  ...CONDITIONS.flatMap(({ keys }) => keys),
  ...Object.keys(PROBES),
]);

function withValue(tree: unknown, path: readonly string[], value: unknown): unknown {
  const [key, ...rest] = path;
  if (key === undefined) return value;
  if (Array.isArray(tree)) return tree.with(0, withValue(tree[0], path, value));
  const map = (tree ?? {}) as Settings;
  return { ...map, [key]: withValue(map[key], rest, value) };
}

/** A run that advances only as far as a comparison needs. */
function begin(file: unknown, seed: string) {
  const linesOf = (all: readonly Problem[]) =>
    all.map(({ path, text }) => `${path.join('.')}: ${text}`);
  const source = { problems: [], place: '', name: '', plugins: NO_PLUGINS, linesOf };
  const { scenarioFor, warnings } = readTree({
    ...source,
    tree: treeOf(parse(pinned(JSON.stringify(file))), []),
  });
  const scenario = scenarioFor(seed);
  const application = createApplication(scenario, seed);
  const fingerprints: string[] = [];
  const fingerprintAt = (step: number) => {
    if (step === fingerprints.length) {
      application.advanceTo((step + 1) * STEP_TICKS);
      fingerprints.push(application.run().fingerprint);
    }
    return fingerprints[step];
  };
  return { warnings: linesOf(warnings), steps: scenario.durationTicks / STEP_TICKS, fingerprintAt };
}

function fileOf(...layers: Settings[]): unknown {
  return layers
    .flatMap((layer) => Object.entries(layer))
    .reduce<unknown>((file, [key, value]) => withValue(file, key.split('.'), value), BASE);
}

const REFERENCES_MAX = 40;
const references = new Map<string, ReturnType<typeof begin>>();

function referenceRun(file: unknown, seed: string) {
  const text = JSON.stringify([file, seed]);
  const run = references.get(text) ?? begin(file, seed);
  // Most probes use one of a few references. Keeping the others would only fill the heap.
  references.delete(text);
  references.set(text, run);
  if (references.size > REFERENCES_MAX) references.delete([...references.keys()][0]!);
  return run;
}

/** @param trustsWarning whether to skip the runs if the key is reported as ignored */
function compare(key: string, files: readonly unknown[], trustsWarning: boolean): string {
  try {
    for (const seed of SEEDS) {
      const tried = begin(files[0], seed);
      const warning = tried.warnings.find((line) => line.startsWith(`${key}: is ignored`));
      if (warning !== undefined && trustsWarning) return warning;
      const reference = referenceRun(files[1], seed);
      const differs = Array.from({ length: tried.steps }).some(
        (_, step) => tried.fingerprintAt(step) !== reference.fingerprintAt(step),
      );
      if (warning !== undefined)
        return differs ? `WRONG: the runs differ, but ${warning}` : warning;
      if (differs) return 'changes the run';
    }
    return 'WRONG: silently ignored';
  } catch (error) {
    if (error instanceof InputError) return `rejected: ${error.message}`;
    throw error;
  }
}

/** Returns pairs of settings that differ in the key. */
function pairsOf(key: string): [Settings, Settings][] {
  // Shares must add up to 100%, so one cannot change alone. A share that is ignored means `delete`.
  const only = (share: string) => ({ 'workload.mix': {}, [share]: '100%' });
  if (key.startsWith(MIX))
    return [[only(key), only(MIX + (key.endsWith('delete') ? 'read' : 'delete'))]];
  const probe = PROBES[key];
  if (probe === undefined) throw new Error(`add ${key} to support/key-probes.ts`);
  const { values, settings } = probe;
  return settings.map((each) => [
    { ...each, [key]: values[0] },
    values.length === 1 ? each : { ...each, [key]: values[1] },
  ]);
}

test.each([...KEYS])('%s changes a run, or gets a warning', (key) => {
  const wanted = CONDITIONS.filter(({ keys }) => keys.includes(key)).map(({ when }) => when);
  if (![...FOR_USER_CODE, ...ALWAYS_REJECTED].includes(key)) wanted.push('changes the run');
  const contexts = Object.entries(CONTEXTS);
  const required = scaledTrials(contexts.length);
  const outcomes: string[] = [];
  const missing = () => wanted.filter((text) => !outcomes.some((each) => each.includes(text)));
  const pairs = pairsOf(key);
  // Equal runs take longest to compare, so only `make test-slow` does that in every context.
  const toVerify = pairs.map(() => required);
  for (const [tried, [name, context]] of contexts.entries()) {
    if (tried >= required && missing().length === 0) break;
    for (const [i, pair] of pairs.entries()) {
      const files = pair.map((settings) => fileOf(context, settings));
      const outcome = compare(key, files, toVerify[i]! <= 0);
      if (outcome.startsWith(key)) toVerify[i]!--;
      outcomes.push(`${outcome} (${name}, settings ${i})`);
    }
  }
  expect(outcomes.filter((outcome) => outcome.startsWith('WRONG'))).toEqual([]);
  for (const text of wanted) expect(outcomes).toContainEqual(expect.stringContaining(text));
});

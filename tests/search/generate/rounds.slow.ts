import { failoverOf, networkOf } from '../../../src/scenario/model/realistic';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { LASTING_FAULTS, SINGLE_FAULTS } from '../../../src/search/generate/cluster/serving-kinds';
import { generate } from '../../../src/search/generate/generate-scenario';
import { ROOT } from '../../support/cli-program';
import { scenarioOf } from '../../support/yaml-files';
import { runGenerated } from '../run-generated';

const example = (name: string) =>
  scenarioOf(readFileSync(join(ROOT, 'testcases', `${name}.yaml`), 'utf8'));
const PRODUCTION = example('production');

function runsOf(scenario: Scenario, first: number, length: number) {
  return Array.from({ length }, (_, i) => generate(scenario, String(first + i)));
}

function plannedIn(runs: ReturnType<typeof runsOf>): Set<string> {
  return new Set(
    runs.flatMap(({ kinds }) => [...kinds.keys()].filter((name) => kinds.get(name)!.length > 0)),
  );
}

test.each([
  ['production', 1, 24],
  ['production', 4_711, 24],
  ['production', 900_000_007, 24],
  ['zones', 333, 32],
])('a round of %s from seed %i has every shape and every kind', (name, first, length) => {
  const runs = runsOf(example(name), first, length);
  expect(new Set(runs.map(({ shape }) => shape)).size).toBe(6);
  const planned = plannedIn(runs);
  const possible = new Set(runs.flatMap(({ kinds }) => [...kinds.keys()]));
  expect(possible).toContain('permanent crash');
  // These depend on the rest of their run: on a CPU, or on a main fault that is not itself a load.
  const dependent = ['slowdown', 'surge', 'hot key burst'];
  expect([...possible].filter((kind) => !planned.has(kind) && !dependent.includes(kind))).toEqual(
    [],
  );
});

test('any 96 seeds have the main fault of every availability run', () => {
  const planned = plannedIn(runsOf(PRODUCTION, 123, 96));
  const main = Object.keys({ ...SINGLE_FAULTS, ...LASTING_FAULTS });
  expect(main.filter((kind) => !planned.has(kind))).toEqual([]);
});

test('each round has runs with only one or two faults, which outlast the timeout', () => {
  const timeout = PRODUCTION.cluster.store!.operationTimeoutTicks;
  const long = runsOf(PRODUCTION, 1, 200).filter(({ scenario, kinds }) => {
    const load = kinds.get('contention') ?? [];
    const ids = [...kinds.values()].flat().filter((id) => !load.includes(id));
    const faults = scenario.faults.filter(({ id }) => !load.includes(id));
    const isLong = (step: (typeof faults)[number]) => 'for' in step && step.for > timeout;
    return ids.length <= 2 && faults.length === ids.length && faults.every(isLong);
  });
  expect([...plannedIn(long)]).toEqual(
    expect.arrayContaining(['partition', 'pause', 'hold', 'loss', 'contention']),
  );
});

test('each repair mechanism works alone in some runs, and half have realistic connections', () => {
  const scenarios = runsOf(PRODUCTION, 1, 60).map(({ scenario }) => scenario);
  const kept = scenarios.map(({ cluster: { store } }) =>
    [
      store!.hints && 'hints',
      store!.antiEntropy && 'anti-entropy',
      store!.readRepair !== 'none' && 'reads',
    ]
      .filter(Boolean)
      .join(),
  );
  expect(new Set(kept)).toEqual(
    new Set(['', 'hints', 'anti-entropy', 'reads', 'hints,anti-entropy,reads']),
  );
  const realistic = scenarios.filter((each) => networkOf(each).refuseConnections === true);
  expect(Math.abs(realistic.length - 30)).toBeLessThan(10);
  expect(new Set(realistic.map(failoverOf))).toEqual(new Set(['spread']));
});

test('a search keeps the connections that a scenario sets', () => {
  const written = {
    ...PRODUCTION,
    network: { ...PRODUCTION.network, selfMessages: 'network' },
  } as const;
  const settings = runsOf(written, 1, 10).map(({ scenario }) => scenario.network.selfMessages);
  expect(new Set(settings)).toEqual(new Set(['network']));
});

test('a permanent crash takes effect in its tour', () => {
  const seed = runsOf(PRODUCTION, 0, 20).findIndex(
    ({ kinds }) => kinds.get('permanent crash')?.length,
  );
  const { coverage, unmet } = runGenerated(PRODUCTION, String(seed));
  expect(coverage.faults).toContainEqual({ kind: 'permanent crash', runs: 1 });
  expect(unmet).toEqual([]);
});

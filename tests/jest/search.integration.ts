import { cluster } from '../../src/index';
import { searchingTest } from '../../src/jest/search';
import type { AddTest } from '../../src/jest/seeds';
import type { Scenario } from '../../src/scenario/model/scenario';
import { ANOMALIES } from '../support/anomalies';
import { scenarioOf } from '../support/yaml-files';

const HERE = { testPath: 'x.test.ts', currentTestName: 'x' };
const QUIET = cluster({ name: 'quiet', nodes: 3, duration: '9s', expect: ['noFalseRemovals'] });

/** Runs the test that `test.search` registers. Returns its name and its failure message, if any. */
function messageOf(scenario: Parameters<ReturnType<typeof searchingTest>>[0], seeds: number) {
  const tests = new Map<string, () => unknown>();
  const add: AddTest = (name, body) => tests.set(name, body);
  searchingTest(add, () => HERE)(scenario, { seeds });
  const [[name, body] = []] = tests;
  try {
    body!();
    return { name, message: undefined };
  } catch (error) {
    return { name, message: (error as Error).message };
  }
}

test('test.search passes if every seed meets the expectations', () => {
  const seeds: string[] = [];
  const scenarioFor = ({ seed }: { readonly seed: string }): Scenario => {
    seeds.push(seed);
    return QUIET;
  };
  expect(messageOf(scenarioFor, 3)).toEqual({
    name: 'quiet: meets its expectations with every seed',
    message: undefined,
  });
  expect(seeds).toEqual(['1', '1', '2', '3']);
});

test('test.search fails with a minimal scenario and a replay command', () => {
  const { fault } = ANOMALIES.find(({ name }) => name.startsWith('S01'))!;
  const { message } = messageOf(({ seed }) => scenarioOf(fault, seed), 5);
  expect(message).toMatch(
    /^a read of one replica misses a write, seed 1: acknowledgedWritesSurvive: failed: /,
  );
  expect(message).toContain('\ncluster: { nodes: 3, replication: { w: 1 } }\nworkload:\n');
  expect(message).toContain('\nexpectFailure: [ acknowledgedWritesSurvive ]\n');
  expect(message).toMatch(/\nReplay: RINGSIM_SEED=1 npx jest x.test.ts -t '\^x\$'$/);
});

test('test.search fails on an undecided check and rejects a scenario without checks', () => {
  const early = cluster({ name: 'early', nodes: 3, duration: '1s', expect: ['failedRemoved'] });
  expect(messageOf(early, 1).message).toMatch(/^early, seed 1: failedRemoved: undecided: /);
  const { expect: _, ...rest } = QUIET;
  expect(() => messageOf({ ...rest, expect: [] }, 1)).toThrow(
    'test.search requires a scenario with checks, but quiet has no expect or expectFailure',
  );
});

test('test.search fails if a `sometimes` event never occurs', () => {
  const rare = { ...QUIET, expect: [{ check: 'sometimes', kind: 'removed' } as const] };
  expect(messageOf(rare, 2).message).toBe('quiet: removed never happened in any of 2 seeds');
  expect(messageOf(rare, 1).message).toBeUndefined();
});

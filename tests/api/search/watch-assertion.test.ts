import assert from 'node:assert';
import '../../../src/jest';
import { registerModel } from '../../../src/index';
import { searchingTest } from '../../../src/jest/test-search';
import type { Assertion } from '../../../src/search/runs/assertion';
import { scenarioOf } from '../../support/yaml-files';
import { clusterInTicks } from '../../support/cluster-in-ticks';

const search = searchingTest(
  (_, body) => body(),
  () => expect.getState(),
);
const searchWith = (assertion: Assertion) => () => {
  search(clusterInTicks({ nodes: 1, durationTicks: 10 }), { seeds: 2, shrink: false }, assertion);
};

test.each<Assertion>([
  ({ seed }) => {
    expect(seed === '3');
  },
  ({ seed }) => {
    if (seed === '3') expect(seed).toBe('3');
  },
  ({ events }) => events.where({ kind: 'left' }),
])('an assertion that checks nothing is undecided (%#)', (assertion) => {
  expect(searchWith(assertion)).toThrow('reached no matcher');
});

test.each<Assertion>([
  ({ seed }) => {
    if (seed === '1') expect(seed).toBe('1');
  },
  ({ seed }) => {
    assert(seed !== '3');
  },
  ({ seed }) => seed !== '3',
])('an assertion that checks some run passes (%#)', (assertion) => {
  expect(searchWith(assertion)).not.toThrow();
});

test('a list of operations may be empty with some seeds, but not with all', () => {
  const read = { input: { type: 'read' }, output: 0, invokedAt: 1, completedAt: 2 };
  const withReadIn = (busySeed: string) =>
    searchWith(({ seed }) => {
      expect(seed === busySeed ? [read] : []).toBeLinearizable(registerModel(0));
    });
  expect(withReadIn('1')).not.toThrow();
  expect(withReadIn('3')).toThrow('toBeLinearizable got no completed');
});

test('an assertion cannot take a callback', () => {
  expect(searchWith((_, done?: unknown) => done)).toThrow('no other parameter');
});

test('the outcome of one operation does not excuse that of a misspelled one', () => {
  const scenario = scenarioOf(`duration: 2s
cluster: { nodes: 1, replication: { n: 1, r: 1, w: 1 } }
workload: { operations: [{ id: write, at: 1s, operation: put, key: k, value: v }] }`);
  expect(() => {
    search(scenario, { seeds: 2 }, (run) => {
      expect(run).outcome({ operation: run.seed === '1' ? 'write' : 'wirte', is: 'ok' });
    });
  }).toThrow('undecided: no operation "wirte"');
});

test('only a search that fails satisfies test.failing', () => {
  const logged = jest.spyOn(console, 'error').mockImplementation(() => undefined);
  const failing = searchingTest(
    (_, body) => body(),
    () => expect.getState(),
    true,
  );
  const withResult = (result: unknown) => () => {
    failing(
      clusterInTicks({ nodes: 1, durationTicks: 10 }),
      { seeds: 1, shrink: false },
      () => result,
    );
  };
  expect(withResult(false)).toThrow('the assertion failed');
  expect(withResult([])).not.toThrow();
  expect(logged).toHaveBeenCalledWith(expect.stringContaining('found no failure'));
  logged.mockRestore();
});

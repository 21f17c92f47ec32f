import { keyValueStore, membershipProtocol } from '../../src/index';
import { createPlugins } from '../../src/scenario/builder/plugins';
import { workloadClientsOf } from '../../src/scenario/model/machines';
import { casesOfSeed } from '../../src/search/plan/case-runs';
import { deriveScenario } from '../../src/search/plan/derived-scenario';
import type { FaultMode } from '../../src/search/plan/options';
import { CASES } from '../../src/application/conformance/cases';

const BASE = { name: 'mine', messages: { ping: {} } };
const create = () => ({ onMessage: jest.fn(), onOperation: jest.fn(), inspect: jest.fn() });

const ofStore = (members: object) =>
  deriveScenario(createPlugins({ store: keyValueStore({ ...BASE, create, ...members }) }));
const ofProtocol = (members: object) =>
  deriveScenario(
    createPlugins({
      protocol: membershipProtocol({ ...BASE, create, noticeTicks: () => 1000, ...members }),
    }),
  );

const sizesOf = (members: object) =>
  ['1', '2', '3'].map(ofProtocol(members)).map(({ cluster }) => cluster.nodes);

test.each([
  [{}, ['delete', 'put', 'read', 'update']],
  [{ operations: ['read', 'put'] }, ['put', 'read']],
  [{ atomic: true, operations: ['read', 'compareAndSet'] }, ['compareAndSet', 'read']],
])('the clients of a store with %j send %j', (members, sent) => {
  const mix = Object.entries(workloadClientsOf(ofStore(members)('1'))!.mix);
  expect(mix.flatMap(([name, share]) => (share > 0 ? name : [])).sort()).toEqual(sent);
});

test('only an atomic store must be linearizable', () => {
  const checksOf = (members: object) => ofStore(members)('1').expect.map(({ check }) => check);
  expect(checksOf({ atomic: true })).toContain('linearizable');
  expect(checksOf({})).not.toContain('linearizable');
});

test('the syncs of a plug-in with a disk take time', () => {
  expect(ofStore({ records: { written: {} } })('1').disk.fsyncTicks).toBeGreaterThan(0);
});

test('a run is long enough for the times of the definition', () => {
  expect(ofProtocol({ noticeTicks: () => 100_000 })('1').durationTicks).toBeGreaterThan(300_000);
  const slow = { ownsNode: true, eventually: { done: () => true }, settleTicks: () => 500_000 };
  expect(ofProtocol(slow)('1').durationTicks).toBeGreaterThan(500_000);
});

test('seeds take turns at the cluster sizes that the definition accepts', () => {
  const atLeast = (least: number) => ({
    parameters: { k: { what: 'A count.', kind: 'count', min: 1, max: 9, default: 1 } },
    problem: (_: object, nodes: number) =>
      nodes < least ? { parameter: 'k', text: 'needs more nodes' } : undefined,
  });
  expect(sizesOf({})).toEqual([5, 6, 4]);
  expect(sizesOf({ maxNodes: 5 })).toEqual([5, 4, 5]);
  expect(sizesOf({ maxNodes: 2 })).toEqual([2, 2, 2]);
  expect(sizesOf(atLeast(9))).toEqual([9, 9, 9]);
  expect(() => sizesOf(atLeast(1000))).toThrow('needs more nodes');
});

test('a protocol that nothing would check is an error', () => {
  expect(() => ofProtocol({ ownsNode: true })).toThrow('mine: has nothing to check');
});

describe('the conformance cases', () => {
  function casesOf(members: object, mode: FaultMode, first = 1, count = 10): string[] {
    const scenarioFor = ofProtocol(members);
    const seeds = Array.from({ length: count }, (_, i) => String(first + i));
    const all = seeds.flatMap((seed) => casesOfSeed(scenarioFor(seed), seed, mode));
    return [...new Set(all.map(({ name }) => name.replace(' of mine', '')))];
  }

  test('all run within the first 10 seeds, and within any 25', () => {
    expect(casesOf({}, 'survivable')).toHaveLength(CASES.length);
    expect(casesOf({}, 'survivable', 1234, 25)).toHaveLength(CASES.length);
  });

  test('have only the faults that the search may inject', () => {
    const crashes = ['crash', 'crashes', 'introducer-lost', 'size'];
    expect(casesOf({ tolerates: ['crash'] }, 'survivable').sort()).toEqual(crashes);
    expect(casesOf({}, ['crash']).sort()).toEqual(crashes);
    expect(casesOf({}, 'none')).toEqual([]);
  });
});

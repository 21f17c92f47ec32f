/** Tests the three coordinator modes: node, client and server. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Expectations } from '../../src/analysis/checks/expectations';
import { runToEnd as runOf } from '../../src/run/run-to-end';
import { runScenario } from '../../src/index';
import { clientAddress } from '../../src/host/base/address';
import { cluster, type ClusterOptions } from '../../src/scenario/builder/cluster';
import { InputError } from '../../src/common/input-error';
import type { EventView } from '../../src/host/base/events';
import type { ClientsOptions } from '../../src/scenario/sections/clients';
import type { OperationStep } from '../../src/scenario/sections/workload';
import { ROOT } from '../support/cli-program';
import { scenarioOf } from '../support/yaml-files';

const STEPS: readonly OperationStep[] = [
  { id: 'create', at: 60, operation: 'create', key: 'k', value: 'one' },
  { id: 'again', at: 80, operation: 'create', key: 'k', value: 'two' },
  { id: 'update', at: 100, operation: 'update', key: 'k', value: 'three' },
  { id: 'read', at: 120, operation: 'read', key: 'k', value: '' },
  { id: 'put', at: 140, operation: 'put', key: 'other', value: 'four' },
  { id: 'delete', at: 160, operation: 'delete', key: 'k', value: '' },
  { id: 'gone', at: 180, operation: 'read', key: 'k', value: '' },
];

const CLIENTS: ClientsOptions = {
  count: 2,
  loop: 'open',
  intervalTicks: 10,
  keys: { count: 5, distribution: 'uniform' },
  mix: { read: 0.5, update: 0.5, delete: 0 },
  timeoutTicks: 40,
  retries: 2,
  backoffTicks: 5,
  firstTick: 200,
  lastTick: 300,
};

function scenario(coordinator: ClusterOptions['coordinator'], more: Partial<ClusterOptions> = {}) {
  return cluster({
    nodes: 5,
    store: true,
    ring: 'operator',
    durationTicks: 400,
    ...(coordinator === undefined ? {} : { coordinator }),
    workload: { announcements: [], operations: STEPS, clients: CLIENTS },
    ...more,
  });
}

describe.each(['node', 'client', 'server'] as const)('coordinated by a %s', (coordinator) => {
  const run = runScenario(scenario(coordinator), { seed: '1' });
  const scripted = run.operations.filter(({ client }) => client === undefined);
  const outcomes = scripted.map(({ id, outcome, value }) => [id, outcome, value]);

  test('operations have the same outcomes', () => {
    expect(outcomes).toEqual([
      ['create', 'ok', 'one'],
      ['again', 'fail', 'two'],
      ['update', 'ok', 'three'],
      ['read', 'ok', 'three'],
      ['put', 'ok', 'four'],
      ['delete', 'ok', ''],
      ['gone', 'fail', ''],
    ]);
    for (const { verdict } of run.verdicts) expect(verdict).toBe('pass');
  });

  test('the coordinator records the completion events', () => {
    const by = [...run.events.where({ kind: 'completed' })].map(({ node }) => node);
    const beside = [...new Set(by)].filter((node) => node.startsWith('c')).sort();
    const expected = { node: [], client: ['c0', 'c1', 'c2'], server: ['c0'] };
    expect(beside).toEqual(expected[coordinator]);
    expect(by.every((node) => beside.includes(node))).toBe(coordinator !== 'node');
  });
});

const MOVING = readFileSync(join(ROOT, 'testcases', 'client-coordinator.yaml'), 'utf8');

/** Runs a scenario in which the ring changes while clients are active. */
function moving(text: string, seed: string) {
  const told: { kind: string; node: number; data: unknown }[] = [];
  const kinds = ['completed', 'ringChanged', 'answered'] as const;
  const on = ({ kind, node, data }: EventView) => told.push({ kind, node, data });
  const found = scenarioOf(text, seed);
  const expectations = new Expectations(found);
  const run = runOf(found, seed, [...expectations.sinks, { kinds, on }]);
  const verdicts = expectations.finish(run).map(({ verdict }) => verdict.verdict);
  return { told, verdicts };
}

test('a client with a stale ring is rejected, updates its ring and then succeeds', () => {
  const { told, verdicts } = moving(MOVING, '1');
  const refused = told.filter(({ kind, data }) => {
    return kind === 'completed' && (data as { reason: string }).reason === 'wrong epoch';
  });
  expect(refused.length).toBeGreaterThan(0);
  // Two ring changes add two epochs each.
  for (const client of [1, 2, 3].map(clientAddress)) {
    const versions = told.filter(({ kind, node }) => kind === 'ringChanged' && node === client);
    expect(versions.map(({ data }) => (data as { epoch: number }).epoch).at(-1)).toBe(5);
  }
  const answers = told.filter(({ kind }) => kind === 'answered');
  const lost = answers.filter(({ data }) => (data as { outcome: string }).outcome === 'unknown');
  expect(lost.length).toBeLessThan(answers.length * 0.02);
  expect(verdicts).toEqual(['pass', 'pass', 'pass', 'pass']);
});

const HINTS = { store: { hints: { windowTicks: 100, countTowardW: false } } };

test('with client coordination, a node still stores hints for operations that it coordinates', () => {
  const put = { ...STEPS[4]!, at: 60, coordinator: 1 };
  const down = { id: 'down', at: 55, crash: { replica: 'tertiary', of: put.key } } as const;
  const workload = { announcements: [], operations: [put] };
  const told = scenario('client', { ...HINTS, workload, faults: [down] });
  const run = runScenario(told, { seed: '1' });
  expect([...run.events.where({ kind: 'hinted' })].map(({ node }) => node)).toEqual(['n1']);
});

test.each<[string, Partial<ClusterOptions>, string]>([
  [
    'with hints',
    HINTS,
    'store.hints: cannot be used with coordinator client: only nodes have a disk to store hints',
  ],
  ['without a store', { store: false, workload: { announcements: [], operations: [] } }, 'a store'],
  [
    'with the `auto` ring policy',
    { ring: 'auto' },
    'coordinator: a client coordinator needs the `operator` ring policy, because it has no membership view',
  ],
  [
    'with a sloppy quorum',
    { store: { quorum: 'sloppy', hints: { windowTicks: 9, countTowardW: false } } },
    'sloppy',
  ],
  [
    "in the course's tests",
    { workload: { course: 'CREATE' } },
    "coordinator: must be node for the course's tests",
  ],
])('client coordination is rejected %s', (_, more, why) => {
  expect(() => scenario('client', more)).toThrow(InputError);
  expect(() => scenario('client', more)).toThrow(why);
});

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { simulation } from '../../src/index';
import { verdictsOf } from '../support/anomalies';
import { ROOT } from '../support/cli-program';
import { explained, unwrap } from '../support/explained-runs';
import { problemsIn, scenarioOf } from '../support/yaml-files';

const RING = 'ring: { policy: operator, pending: slot, streamFrom: replaced, epochCheck: on }';
const yamlOf = (replication: string, rest = '') =>
  `duration: 10s\ncluster: { nodes: 3, ${RING}, replication: { ${replication} } }\n${rest}`;
const ATOMIC = 'clock: hybrid, atomic: true';

test.each(['atomic', 'atomic-production'])('testcases/%s.yaml is linearizable', (name) => {
  const text = readFileSync(join(ROOT, 'testcases', `${name}.yaml`), 'utf8');
  expect(verdictsOf(text, '1')).toEqual(['linearizable: pass']);
});

test('a simulated node runs atomic operations', () => {
  const sim = simulation(scenarioOf(yamlOf(ATOMIC))).runUntil(6_000);
  const steps = [
    () => sim.node('n1').setIfAbsent('k', '10'),
    () => sim.node('n2').setIfAbsent('k', '20'),
    () => sim.node('n3').increment('k', -3),
    () => sim.node('n1').compareAndSet('k', '10', 'stale'),
    () => sim.node('n2').compareAndSet('k', '7', 'text'),
    () => sim.node('n3').increment('k'),
    () => sim.node('n1').read('k'),
  ];
  for (const step of steps) {
    step();
    sim.runUntil(sim.now + 100);
  }
  expect(sim.operations.map(({ outcome, value }) => `${outcome} ${value}`)).toEqual([
    'ok 10',
    'fail 20',
    'ok 7',
    'fail stale',
    'ok text',
    'fail undefined',
    'ok text',
  ]);
});

test('an explanation lists the steps of consensus and the lost messages', () => {
  const scenario = scenarioOf(
    yamlOf(
      ATOMIC,
      `realistic: false
faults: [{ at: 6s, link: { loss: 100%, messages: [keyAccept] } }]
workload: { operations: [{ at: 7s, operation: increment, key: k, value: "1", coordinator: n1 }] }`,
    ),
  );
  const end = [...simulation(scenario).finish().events].find(({ kind }) => kind === 'completed')!;
  const text = unwrap(explained(scenario, '1', end.id));
  expect(text).toMatch(
    /The reported reason was "no quorum".* did not arrive: n\d's keyAccept to n\d: all lost/s,
  );
  expect(text).toMatch(/keyAccept to n\d was lost.*Latest steps.* proposed 1 change of "k"/s);
});

test('the explanation of a failed comparison names the expected value', () => {
  const scenario = scenarioOf(
    yamlOf(
      ATOMIC,
      `workload:
  operations:
    - { at: 6s, operation: put, key: k, value: a }
    - { at: 7s, operation: compareAndSet, key: k, expected: b, value: c }`,
    ),
  );
  const end = [...simulation(scenario).finish().events].findLast((e) => e.kind === 'completed')!;
  expect(unwrap(explained(scenario, '1', end.id))).toContain('did not have the expected value "b"');
});

test('the explanation of a missing value names the write whose TTL an increment kept', () => {
  const scenario = scenarioOf(
    yamlOf(
      ATOMIC,
      `workload:
  operations:
    - { at: 6s, operation: put, key: k, value: "1", ttl: 1s }
    - { at: 6500ms, operation: increment, key: k, value: "1" }
    - { at: 8s, operation: read, key: k }`,
    ),
  );
  const end = [...simulation(scenario).finish().events].findLast((e) => e.kind === 'completed')!;
  const text = unwrap(explained(scenario, '1', end.id));
  expect(text).toMatch(/"2" was written by the increment.* had a TTL and may have expired/s);
  expect(text).not.toContain('other requests');
});

const operation = (fields: string) => `workload: { operations: [{ at: 7s, key: k, ${fields} }] }`;

test.each([
  ['clock: wall, atomic: true', '', 'needs `clock: hybrid`'],
  [`${ATOMIC}, r: 1`, '', 'needs `r` and `w` above half of `n`'],
  [
    'clock: wall, r: 1',
    operation('operation: setIfAbsent'),
    'which needs `clock: hybrid`, `r` and `w` above',
  ],
  ['clock: hybrid', operation('operation: setIfAbsent'), 'setIfAbsent needs `atomic: true`'],
  [
    'clock: vector',
    'workload: { clients: 1, thinkTime: 1s, mix: { increment: 100% } }',
    'increment cannot be combined with `clock: vector`',
  ],
  [ATOMIC, operation('operation: increment, value: x'), 'needs a 64-bit integer'],
  [ATOMIC, operation('operation: compareAndSet'), '`expected` is required'],
  [ATOMIC, operation('operation: read, quorum: 3'), 'cannot be combined with `replication.atomic`'],
  [ATOMIC, 'expect: [acknowledgedWritesSurvive]', 'use linearizable'],
])('a scenario with %s and %j is rejected', (replication, rest, problem) => {
  expect(problemsIn(yamlOf(replication, rest))).toEqual([expect.stringContaining(problem)]);
});

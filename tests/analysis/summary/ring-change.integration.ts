import { runScenario } from '../../../src';
import { MeasureCollector } from '../../../src/analysis/measures/measures';
import { keyValueRows } from '../../../src/analysis/summary/key-value-rows';
import { measureRows } from '../../../src/analysis/summary/measure-rows';
import { runToEnd } from '../../../src/run/run-to-end';
import { scenarioOf } from '../../support/yaml-files';

const SETTINGS = `membership: swim
  replication: {}
  ring: { hash: murmur3, tokens: 16, pending: slot, streamFrom: replaced }`;

/** Returns the summary's rows about unfinished ring changes, with times in whole seconds. */
function rows(faults: string, duration = '6s', settings = SETTINGS): string[] {
  const scenario = scenarioOf(`duration: ${duration}
cluster:
  nodes: 6
  later: [n6]
  ${settings}
faults: [{ at: 500ms, start: n6 }, ${faults}]`);
  const measures = new MeasureCollector(scenario);
  runToEnd(scenario, '1', measures.sinks);
  return measureRows(measures.finish([]), scenario)
    .filter(([name]) => ['unfinished', 'stuck', 'because'].includes(name))
    .map((row) => row.join(' ').replace(/\.\d+ s/, ' s'));
}

const REMOVE = '{ at: 3s, removeOwner: n4 }';

test.each([
  ['crash: [n4, n5]', 'started', 'n4 and n5 are down, so too few replicas remain to stream from'],
  ['crash: n5', 'started', 'n5 is down, so not every new replica can stream its token ranges'],
  ['pause: n5', 'started', 'n5 is paused, so not every new replica can stream its token ranges'],
  [
    'crash: [n3, n4, n5]',
    'requested',
    'n3, n4 and n5 are down, so no majority of the owners can vote',
  ],
  ['disk: { nodes: n5, full: true }', 'started', 'n5 has no disk space for the ring state'],
  [
    'crash: { nodes: [n2, n3, n5], wipe: true, restartAfter: 100ms }',
    'requested',
    'n2, n3 and n5 have lost the ring state, so no majority of the owners can vote',
  ],
])('names what blocks a ring change after %s', (fault, state, blocker) => {
  expect(rows(`{ at: 2s, ${fault} }, ${REMOVE}`).slice(-2)).toEqual([
    `stuck the removal of n4 from the ring, ${state} at 3 s`,
    `because ${blocker}`,
  ]);
});

test('does not guess that a cut link blocks a ring change', () => {
  const split = '{ at: 2s, partition: { groups: [[n1, n2], [n3, n4, n5]] } }';
  expect(rows(`${split}, ${REMOVE}`).at(-1)).toBe(
    'unfinished the removal of n4 from the ring, requested at 3 s',
  );
});

test('does not call a node down while it waits to pass its startup checks', () => {
  const faults = `{ at: 15s, crash: { nodes: n5, wipe: true, restartAfter: 100ms } },
    { at: 15s, partition: { groups: [[n5], [n1, n2, n3, n4, n6]] } }, { at: 16s, removeOwner: n4 }`;
  expect(rows(faults, '19s', 'preset: production').join()).toContain('n5 is still starting, so');
});

test('names a joining node that is down', () => {
  expect(rows('{ at: 2s, crash: n6 }, { at: 3s, addOwner: n6 }')).toEqual([
    'unfinished ring changes at the end of the run: n6',
    'stuck the addition of n6 to the ring, started at 3 s',
    'because n6 is down, so not every new replica can stream its token ranges',
  ]);
});

test.each([
  ['completed', REMOVE],
  ['was rejected', '{ at: 3s, forceRemove: n4 }'],
  [
    'completed after a heal',
    `{ at: 2s, partition: { groups: [[n1], [n2, n3, n4, n5]], for: 1200ms } }, ${REMOVE}`,
  ],
  ['was forced', `{ at: 2s, crash: [n4, n5] }, ${REMOVE}, { at: 12s, forceRemove: [n4, n5] }`],
])('reports nothing about a change that %s', (_, faults) => {
  expect(rows(faults, '20s')).toEqual([]);
});

test('owners that are removed by force do not block their own removal', () => {
  const faults = `{ at: 2s, crash: [n3, n4, n5] }, { at: 15s, forceRemove: [n3, n4, n5] },
    { at: 15s, link: { messages: [ringStreamed], hold: true } }`;
  expect(rows(faults, '15001ms')).toEqual([
    'unfinished the removal of n3 from the ring, requested at 15 s',
  ]);
  expect(rows(faults, '25s')).toEqual([
    'unfinished ring changes at the end of the run: n3, n4 and n5',
  ]);
});

test('does not blame a cut that affects only client requests', () => {
  const cut = '{ at: 1s, link: { messages: [replicaRequest], cut: true } }';
  expect(rows(`${cut}, { at: 2s, crash: n5 }, ${REMOVE}`).at(-1)).toMatch(/^because n5 is down/);
});

test.each([
  [
    'a restart',
    'crash: { nodes: n3, restartAfter: 1s }',
    /^copies sent \d+ for repairs only, \d+ bytes$/,
  ],
  [
    'a rebuild',
    'crash: { nodes: n3, restartAfter: 1s, wipe: true }',
    /^data moved 20 keys streamed\ncopies/,
  ],
  [
    'a join',
    'addOwner: n4',
    /^data moved \d+ keys streamed; the ring was changing .*\ncopies sent \d+ for streams/,
  ],
])('streams and repairs are told apart after %s', (_, fault, expected) => {
  const scenario = scenarioOf(`duration: 6s
cluster: { nodes: 4, later: [n4], membership: swim, ring: { hash: murmur3, pending: slot }, replication: { readRepair: async } }
workload: { clients: 1, ratePerClient: 20/s, from: 1s, to: 4s, keys: { count: 20, preload: true }, mix: { put: 50%, read: 50% } }
faults: [{ at: 500ms, start: n4 }, { at: 2s, ${fault} }]`);
  const text = keyValueRows(runScenario(scenario, { seed: '1' }).measures, scenario.tickMicros)
    .filter(([name]) => ['data moved', 'copies sent'].includes(name))
    .map((row) => row.join(' '))
    .join('\n');
  expect(text).toMatch(expected);
});

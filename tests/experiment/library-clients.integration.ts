/** The logic of the client library in a simulated production cluster. */

import { cluster, runScenario } from '../../src';

/** Runs four library clients that contend for few keys, and returns the checks that did not pass. */
function failedChecks(options: object, workload: object = {}): string[] {
  const scenario = cluster({
    preset: 'production',
    nodes: 3,
    duration: '7s',
    network: { latency: { distribution: 'exponential', floor: '1ms', mean: '3ms' } },
    workload: {
      clients: 4,
      libraryClients: 4,
      from: '1s',
      to: '3s',
      ratePerClient: '20/s',
      keys: 1,
      mix: { read: '40%', put: '45%', delete: '15%' },
      ...workload,
    },
    expect: [
      { availability: { atLeast: '100%' } },
      'acknowledgedWritesSurvive',
      'deletesStayDeleted',
      'readsAreMonotone',
      'oneVersionPerRequest',
    ],
    ...options,
  });
  const { expected, operations } = runScenario(scenario, { seed: '1' });
  expect(operations.length).toBeGreaterThan(100);
  expect(operations.filter(({ outcome }) => outcome === 'unknown')).toEqual([]);
  expect(expected).toHaveLength(5);
  return expected.filter(({ result }) => result !== 'pass').map(({ verdict }) => verdict.check);
}

test.each(['n1', 'n2', 'n3'])(
  'every operation on a contended key succeeds if %s crashes',
  (nodes) => {
    expect(failedChecks({ faults: [{ at: '2s', crash: { nodes } }] })).toEqual([]);
  },
);

test('wrong clocks on the clients and on one node affect neither writes nor TTLs', () => {
  const faults = [
    { at: '500ms', clock: { nodes: 'c1', step: '60min' } },
    { at: '500ms', clock: { nodes: 'c2', step: '-60min' } },
    { at: '2s', clock: { nodes: 'n2', step: '60min' } },
  ];
  expect(failedChecks({ faults }, { ttl: '30s' })).toEqual([]);
});

test('an unreplicated cluster serves every operation while a node joins', () => {
  const options = {
    later: ['n3'],
    replication: { n: 1, r: 1, w: 1 },
    faults: [{ at: '2s', start: 'n3' }],
  };
  expect(failedChecks(options, { keys: 12, to: '5s' })).toEqual([]);
});

test('library clients need the production preset', () => {
  const workload = { clients: 1, libraryClients: 1, thinkTime: '1s' } as const;
  expect(() => cluster({ nodes: 3, duration: '5s', replication: { n: 3 }, workload })).toThrow(
    /libraryClients.*needs `preset: production`/,
  );
});

/** The logic of the client library in a simulated production cluster. */

import { cluster, runScenario } from '../../src';

type Options = Record<string, unknown> & { readonly replication?: object };

/** Runs four library clients that contend for few keys, and returns the checks that did not pass. */
function failedChecks(atomic: boolean, options: Options, workload: object = {}): string[] {
  const plainChecks = [
    'acknowledgedWritesSurvive',
    'deletesStayDeleted',
    'oneVersionPerRequest',
  ] as const;
  const checks = [
    'readsAreMonotone',
    ...(atomic ? ['linearizable' as const] : plainChecks),
  ] as const;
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
    expect: [{ availability: { atLeast: '100%' } }, ...checks],
    ...options,
    replication: { atomic, ...options.replication },
  });
  const { expected, operations } = runScenario(scenario, { seed: '1' });
  expect(operations.length).toBeGreaterThan(100);
  expect(operations.filter(({ outcome }) => outcome === 'unknown')).toEqual([]);
  expect(expected).toHaveLength(1 + checks.length);
  return expected.filter(({ result }) => result !== 'pass').map(({ verdict }) => verdict.check);
}

describe.each([true, false])('with atomic: %s', (atomic) => {
  test.each(['n1', 'n2', 'n3'])(
    'every operation on a contended key succeeds if %s crashes',
    (nodes) => {
      // An atomic delete reports whether it found the key. A retry cannot determine that once a put
      // has replaced the key's receipts, so it may end as unknown.
      const workload = atomic ? { mix: { read: '40%', put: '60%' } } : {};
      const faults = [{ at: '2s', crash: { nodes } }];
      expect(failedChecks(atomic, { faults }, workload)).toEqual([]);
    },
  );

  test('wrong clocks on the clients and on one node affect neither writes nor TTLs', () => {
    const faults = [
      { at: '500ms', clock: { nodes: 'c1', step: '60min' } },
      { at: '500ms', clock: { nodes: 'c2', step: '-60min' } },
      { at: '2s', clock: { nodes: 'n2', step: '60min' } },
    ];
    expect(failedChecks(atomic, { faults }, { ttl: '30s' })).toEqual([]);
  });

  test('an unreplicated cluster serves every operation while a node joins', () => {
    const options = {
      later: ['n3'],
      replication: { n: 1, r: 1, w: 1 },
      faults: [{ at: '2s', start: 'n3' }],
    };
    expect(failedChecks(atomic, options, { keys: 12, to: '5s' })).toEqual([]);
  });
});

test('library clients need the production preset', () => {
  const workload = { clients: 1, libraryClients: 1, thinkTime: '1s' } as const;
  expect(() => cluster({ nodes: 3, duration: '5s', replication: { n: 3 }, workload })).toThrow(
    /libraryClients.*needs `preset: production`/,
  );
});

import { cluster, type ClusterOptions } from '../../../src/scenario/builder/cluster';
import { problemsIn } from '../../support/yaml-files';

function problemOf(membership: ClusterOptions['membership'], more: Partial<ClusterOptions> = {}) {
  try {
    cluster({ nodes: 5, ...(membership === undefined ? {} : { membership }), ...more });
  } catch (error) {
    return (error as Error).message;
  }
  return '';
}

test.each([
  [
    { protocol: 'heartbeat', periodTicks: 0 },
    'membership.periodTicks: cannot be 0: expected an integer from 1 to 2147483647',
  ],
  [{ failTicks: 9, removeTicks: 8 }, 'membership.removeTicks: must be at least the time after'],
  [
    { protocol: 'swim', indirectChecks: 6 },
    'membership.indirectChecks: must not exceed the number of nodes (5)',
  ],
  [
    { protocol: 'swim', gossipNodes: 7, gossipIntervalTicks: 1 },
    'membership.gossipNodes: must not exceed the number of nodes (5)',
  ],
  [
    { protocol: 'swim', probeIntervalTicks: 500 },
    'membership.probeTimeoutTicks: must be shorter than the probe interval, to leave time for indirect probes',
  ],
  [
    { protocol: 'phi', threshold: 0 },
    'membership.threshold: cannot be 0: expected a number from 0.1 to 100',
  ],
] as const)('rejects %j and says what is allowed', (membership, problem) => {
  expect(problemOf(membership)).toContain(problem);
});

describe('a probe timeout shorter than a round trip', () => {
  const swim = { protocol: 'swim', probeTimeoutTicks: 79 } as const;

  test.each([
    { distribution: 'constant', ticks: 40 } as const,
    { distribution: 'uniform', minTicks: 40, maxTicks: 50 } as const,
    { distribution: 'exponential', floorTicks: 40, meanTicks: 50 } as const,
    { distribution: 'tail', minTicks: 40, maxTicks: 50, slowShare: 0.5, slowTicks: 60 } as const,
  ])('is rejected with a $distribution delay', (delay) => {
    expect(problemOf(swim, { network: { delay } })).toBe(
      'membership.probeTimeoutTicks: must be at least one network round trip (80 ticks)',
    );
    expect(problemOf({ ...swim, probeTimeoutTicks: 80 }, { network: { delay } })).toBe('');
  });

  test('is rejected in YAML', () => {
    const text =
      'duration: 9s\nnetwork: { latency: 600ms }\ncluster: { nodes: 3, membership: swim }\n';
    expect(problemsIn(text)).toEqual([
      expect.stringContaining('must be at least one network round trip (1.2 s)'),
    ]);
  });
});

test('the default number of indirect checks is allowed in a small cluster', () => {
  expect(problemOf({ protocol: 'lifeguard' }, { nodes: 1 })).toBe('');
});

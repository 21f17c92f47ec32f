import { mergeTicksOf, settleTicksOf } from '../../../src/analysis/measures/settle-time';
import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import { cluster, type ClusterOptions } from '../../../src/scenario/builder/cluster';

function settleTicks(changes: Partial<ClusterOptions> = {}): number {
  return settleTicksOf(cluster({ nodes: 5, ...changes }));
}

test('the settle time is twice the sum of the removal timeout, join retry, period and ten message delays', () => {
  expect(settleTicks()).toBe(2 * (20 + 5 + 1 + 10));
  const membership = { periodTicks: 10, failTicks: 50, removeTicks: 300, joinRetryTicks: 40 };
  expect(settleTicks({ membership })).toBe(2 * (300 + 40 + 10 + 10));
});

test('the settle time includes the repair retry interval of a store', () => {
  expect(settleTicks({ store: true })).toBe(settleTicks() + 2 * 5);
  expect(settleTicks({ store: { offerRetryTicks: 50 } })).toBe(settleTicks() + 2 * 50);
});

test('the settle time grows with network and disk latency', () => {
  const constant = { distribution: 'constant', ticks: 7 } as const;
  expect(settleTicks({ network: { delay: constant } })).toBe(settleTicks() + 20 * 6);
  const uniform = { distribution: 'uniform', minTicks: 1, maxTicks: 9 } as const;
  expect(settleTicks({ network: { delay: uniform } })).toBe(settleTicks() + 20 * 8);
  const exponential = { distribution: 'exponential', floorTicks: 1, meanTicks: 2 } as const;
  expect(settleTicks({ network: { delay: exponential } })).toBe(settleTicks() + 20 * 9);
  expect(settleTicks({ disk: { latencyTicks: 3 } })).toBe(settleTicks() + 20 * 3);
});

function mergeTicks(membership: ClusterOptions['membership']): number {
  return mergeTicksOf(cluster({ nodes: 5, ...(membership === undefined ? {} : { membership }) }));
}

test("the merge time follows from the protocol's partition healing parameters", () => {
  expect(mergeTicks(undefined)).toBe(0);
  const swim = { protocol: 'swim', healIntervalTicks: 700 } as const;
  expect(mergeTicks(swim)).toBe(10 * 700);
  expect(mergeTicks({ ...swim, heal: false })).toBe(0);
  expect(mergeTicks({ protocol: 'lifeguard' })).toBe(10 * 30_000);
  expect(mergeTicks({ protocol: 'phi', periodTicks: 300 })).toBe(10 * 5 * 300);
});

/** Returns the `viewsAgree` verdict `ticks` after the end of a partition that split the views. */
function afterSplit(
  membership: ClusterOptions['membership'] & object,
  ticks: number,
): string | undefined {
  const partition = [{ nodes: [1, 2] }, { nodes: [3, 4, 5] }];
  const split = { id: 'split', at: 20_000, partition, for: 60_000 };
  const options = { nodes: 5, durationTicks: 80_000 + ticks, tickMicros: 1000, faults: [split] };
  const { verdicts } = runAsWritten(cluster({ ...options, membership }));
  return verdicts.find(({ check }) => check === 'viewsAgree')?.verdict;
}

test('viewsAgree is undecided until a healed partition has had time to merge', () => {
  const swim = { protocol: 'swim', healIntervalTicks: 3_000_000 } as const;
  expect(afterSplit(swim, 100_000)).toBe('unknown');
  expect(afterSplit({ ...swim, heal: false }, 100_000)).toBe('fail');
});

test.each(['swim', 'lifeguard', 'phi'] as const)(
  '%s merges within the settle time plus the merge time',
  (protocol) => {
    const scenario = cluster({ nodes: 5, membership: { protocol } });
    expect(afterSplit({ protocol }, settleTicksOf(scenario) + mergeTicksOf(scenario))).toBe('pass');
  },
);

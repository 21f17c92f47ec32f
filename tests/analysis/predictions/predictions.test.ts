/** Checks the formulas against independently calculated or simulated values. */

import { exponentialSilence, normalSilence } from '../../../src/analysis/predictions/phi-accrual';
import {
  allToAllLoad,
  gossipLoad,
  gossipRounds,
  heartbeatDetection,
} from '../../../src/analysis/predictions/gossip';
import { power } from '../../../src/analysis/predictions/portable-math';
import {
  firstPingQuantile,
  messagesPerProbe,
} from '../../../src/analysis/predictions/swim-probing';
import {
  firstDeadQuantile,
  minSuspicionTimeout,
} from '../../../src/analysis/predictions/suspicion-timeout';

/** memberlist's default LAN settings. */
const lan = (members: number) => ({ members, probeInterval: 1, mult: 4 });

test('power computes integer powers', () => {
  expect([power(2, 10), power(0.5, 3), power(7, 0), power(3, 5)]).toEqual([1024, 0.125, 1, 243]);
});

test('with unsynchronized probes, the time to the first ping is nearly exponential with mean 1', () => {
  expect(firstPingQuantile(0.5, 10_000)).toBeCloseTo(Math.LN2, 3);
  expect(firstPingQuantile(0.99, 128)).toBeGreaterThan(4.3);
  expect(firstPingQuantile(0.99, 128)).toBeLessThan(4.61);
});

test('with two members, the first ping comes within two passes', () => {
  // The wait exceeds t >= 1 passes with probability (2 - t)^3 / 6.
  expect(firstPingQuantile(5 / 6, 2)).toBeCloseTo(1, 6);
  expect(firstPingQuantile(1, 2)).toBeCloseTo(2, 3);
});

/** Simulates shuffled round-robin probing and returns the time until a given member is pinged. */
function simulatedFirstPing(members: number, random: () => number): number {
  const others = members - 1;
  const waits = Array.from({ length: others }, () => {
    const at = random() * others;
    const here = random() * others;
    return here > at ? here - at : others - at + random() * others;
  });
  return Math.min(...waits);
}

test.each([3, 5, 32])(
  'the median time to the first ping among %d members matches a simulation',
  (members) => {
    let state = 1;
    const random = () => (state = (state * 48_271) % 0x7fff_ffff) / 0x7fff_ffff;
    const trials = 40_000;
    const median = firstPingQuantile(0.5, members);
    let earlier = 0;
    for (let i = 0; i < trials; i++) if (simulatedFirstPing(members, random) < median) earlier++;
    // The standard deviation is 0.5, so 0.01 is four standard errors.
    expect(Math.abs(earlier / trials - 0.5)).toBeLessThan(0.01);
  },
);

test.each([
  [5, 4],
  [10, 4],
  [32, 6.02],
  [100, 8],
  [128, 8.428],
  [1000, 12],
])('the minimum suspicion timeout among %d members matches memberlist', (members, seconds) => {
  expect(minSuspicionTimeout(lan(members))).toBeCloseTo(seconds, 6);
});

test('the median and 99th percentile of the first removal among 128 members match the reference', () => {
  expect(firstDeadQuantile(0.5, lan(128))).toBeCloseTo(10.12, 2);
  expect(Math.abs(firstDeadQuantile(0.99, lan(128)) / 14.1 - 1)).toBeLessThan(0.02);
});

// The formula assumes that confirmations arrive in time, which often fails below a multiplier of 3.
test.each([
  [5, 12.25],
  [4, 10.14],
  [3, 8.05],
])(
  'the median first removal with a suspicion multiplier of %d matches the reference',
  (mult, seconds) => {
    expect(Math.abs(firstDeadQuantile(0.5, { ...lan(128), mult }) / seconds - 1)).toBeLessThan(
      0.02,
    );
  },
);

// Measured dissemination takes up to about one round longer than the formula.
test.each([
  [10, 2.85],
  [32, 4.3],
  [100, 5.6],
  [128, 5.9],
  [500, 7.3],
])(
  'the predicted gossip rounds among %d nodes are slightly below the measured ones',
  (nodes, measured) => {
    const more = measured - gossipRounds(nodes, 3);
    expect(more).toBeGreaterThan(0.2);
    expect(more).toBeLessThan(1.1);
  },
);

test.each([
  [0, '2.00'],
  [0.05, '3.04'],
  [0.1, '3.86'],
])('messages per probe at a loss rate of %d', (loss, expected) => {
  expect(messagesPerProbe(loss, 3).toFixed(2)).toBe(expected);
});

test('message load of all-to-all and gossip heartbeats', () => {
  expect([allToAllLoad(10), gossipLoad(10, 2), gossipLoad(1000, 3, 4)]).toEqual([90, 20, 12_000]);
});

test("detection time with the course's heartbeat settings", () => {
  const { first, all } = heartbeatDetection(10, 2, 20);
  expect(first).toEqual([19, 21]);
  expect(all[0]).toBeGreaterThan(20);
  expect(all[1]).toBeCloseTo(24.25, 2);
});

test('silence needed to reach a phi threshold', () => {
  expect(exponentialSilence(8, 1)).toBeCloseTo(18.4, 1);
  expect(normalSilence(8, 1, 0.1, 3)).toBeCloseTo(4.52, 2);
  expect(normalSilence(8, 0, 1, 0)).toBeCloseTo(5.23, 2);
});

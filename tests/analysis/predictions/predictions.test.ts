/** Checks the formulas against independently calculated or simulated values. */

import { exponentialSilence, normalSilence } from '../../../src/analysis/predictions/phi-accrual';
import {
  allToAllLoad,
  gossipLoad,
  gossipRounds,
  heartbeatDetection,
  missProbability,
} from '../../../src/analysis/predictions/gossip';
import { exp, power } from '../../../src/analysis/predictions/portable-math';
import {
  falseSuspicion,
  meanTimeToFirstPing,
  firstPingQuantile,
  firstPingRounds,
  messagesPerProbe,
} from '../../../src/analysis/predictions/swim-probing';
import {
  meanTimeToFirstDead,
  firstDeadQuantile,
  minSuspicionTimeout,
  suspicionTimeout,
} from '../../../src/analysis/predictions/suspicion-timeout';

/** memberlist's default LAN settings. */
const lan = (members: number) => ({ members, probeInterval: 1, mult: 4, maxMult: 6 });

test.each([
  [0, 1],
  [1, Math.E],
  [-7.25, Math.exp(-7.25)],
  [-30, Math.exp(-30)],
  [12.5, Math.exp(12.5)],
])('exp(%d) matches Math.exp', (x, expected) => {
  expect(exp(x) / expected).toBeCloseTo(1, 10);
});

test('power computes integer powers', () => {
  expect([power(2, 10), power(0.5, 3), power(7, 0), power(3, 5)]).toEqual([1024, 0.125, 1, 243]);
});

test('expected rounds until the first ping, with synchronized probes', () => {
  expect(firstPingRounds(10)).toBeCloseTo(1.53, 2);
  expect(firstPingRounds(1_000_000)).toBeCloseTo(Math.E / (Math.E - 1), 5);
});

test('with unsynchronized probes, the time to the first ping is nearly exponential with mean 1', () => {
  expect(meanTimeToFirstPing(10_000)).toBeCloseTo(1, 3);
  expect(firstPingQuantile(0.5, 10_000)).toBeCloseTo(Math.LN2, 3);
  expect(firstPingQuantile(0.99, 128)).toBeGreaterThan(4.3);
  expect(firstPingQuantile(0.99, 128)).toBeLessThan(4.61);
});

test('with two members, the first ping comes within two passes', () => {
  // It comes in this pass with probability 1/2 (mean wait 1/3), or else in the next (mean 5/6).
  expect(meanTimeToFirstPing(2)).toBeCloseTo(7 / 12, 6);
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
  'the mean time to the first ping among %d members matches a simulation',
  (members) => {
    let state = 1;
    const random = () => (state = (state * 48_271) % 0x7fff_ffff) / 0x7fff_ffff;
    const trials = 40_000;
    let sum = 0;
    for (let i = 0; i < trials; i++) sum += simulatedFirstPing(members, random);
    // The standard deviation is below 1, so 0.02 is at least four standard errors.
    expect(Math.abs(sum / trials - meanTimeToFirstPing(members))).toBeLessThan(0.02);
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

test('confirmations shorten the suspicion timeout', () => {
  const times = [0, 1, 2, 3].map((confirmed) => suspicionTimeout(confirmed, lan(128)));
  expect(times.map((time) => time.toFixed(2))).toEqual(['50.57', '23.98', '8.43', '8.43']);
  expect(suspicionTimeout(0, lan(32))).toBeCloseTo(36.1, 1);
});

test('the timeout is the minimum if there are too few members to confirm', () => {
  expect(suspicionTimeout(0, lan(3))).toBe(4);
  expect(suspicionTimeout(0, lan(4))).toBe(24);
  expect(suspicionTimeout(0, { ...lan(32), mult: 2 })).toBeCloseTo(3.01, 6);
});

// The reference means come from a few hundred simulated runs each, hence the 2% tolerance.
test.each([
  [5, 5.86],
  [10, 5.95],
  [32, 7.98],
  [100, 10.05],
  [128, 10.5],
])(
  'the mean time to the first removal among %d members matches the reference',
  (members, seconds) => {
    expect(Math.abs(meanTimeToFirstDead(lan(members)) / seconds - 1)).toBeLessThan(0.02);
  },
);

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

test('probability that gossip misses a node', () => {
  expect(missProbability(64, 8, 0.25)).toBeCloseTo(0.16, 2);
  expect(missProbability(100, 12, 0.25)).toBeCloseTo(0.012, 3);
  expect(missProbability(1000, 1, 0)).toBe(1);
});

test.each([
  [0.01, '1.2e-6'],
  [0.05, '6.2e-4'],
  [0.1, '7.7e-3'],
  [0.2, '7.4e-2'],
])('false suspicion probability at a loss rate of %d', (loss, expected) => {
  expect(falseSuspicion(loss, 3).toExponential(1)).toBe(expected);
});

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

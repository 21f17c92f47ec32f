/**
 * Compares measured SWIM and Lifeguard behavior with the theoretical predictions. Samples are large
 * enough to detect an error of 5%.
 */

import { Prober } from '../../../src/membership/swim/prober';
import { minSuspicionTicks } from '../../../src/membership/swim/suspicion';
import { swimMessages } from '../../../src/membership/swim/swim-messages';
import { LIFEGUARD_LAN, SWIM } from '../../../src/membership/swim/swim-options';
import { SwimCluster } from '../support/swim-cluster';

const PERIOD = LIFEGUARD_LAN.probeIntervalTicks;
const HELPERS = SWIM.indirectChecks;

/** Ticks from a crash to each stage of its detection. */
interface Detection {
  readonly firstPing: number;
  readonly firstSuspicion: number;
  readonly firstRemoval: number;
  readonly lastRemoval: number;
}

/** Crashes one member of a converged cluster, at a time independent of the probe phases. */
export function detect(nodes: number, seed: string): Detection {
  const cluster = new SwimCluster({ seed, nodes, converged: true, parameters: LIFEGUARD_LAN });
  const ping = swimMessages.numberOf('ping');
  let firstPing = 0;
  cluster.simulation.subscribe({
    kinds: ['dropped'],
    on: ({ time, c }) => {
      if (c === ping) firstPing ||= time - 1;
    },
  });
  cluster.startAll().run(3 * PERIOD);
  const crashed = cluster.now;
  cluster.crash(2).run(30 * PERIOD);
  const times = (kind: string) =>
    cluster.recorded(kind, { member: 2 }).map(({ time }) => time - crashed);
  expect(cluster.recorded('removed')).toHaveLength(nodes - 1);
  expect(cluster.recorded('removed', { member: 2 })).toHaveLength(nodes - 1);
  return {
    firstPing: firstPing - crashed,
    firstSuspicion: Math.min(...times('suspected')),
    firstRemoval: Math.min(...times('removed')),
    lastRemoval: Math.max(...times('removed')),
  };
}

/**
 * The mean time, in periods, until the first of n observers pings a given member. Each observer has
 * a random phase and pings n members per round, in a new random order each round. A window of x
 * periods within one round misses the member with probability 1 - x/n. A window that starts u
 * periods into a round and extends into the next must miss it in both rounds.
 */
function meanFirstPing(n: number): number {
  const missed = (x: number) => {
    const inBoth = (u: number) => ((2 * n - x) * u ** 2) / 2 - u ** 3 / 3;
    return ((n - x) ** 2 / n + (inBoth(n) - inBoth(n - x)) / n ** 2) / n;
  };
  const steps = 10_000;
  let sum = 0;
  for (let i = 0; i < steps; i++) sum += missed(((i + 0.5) / steps) * n) ** n;
  return (sum * n) / steps;
}

const mean = (values: readonly number[]) =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

/** Asserts that the sample mean is within four standard errors of the prediction. */
function expectMean(values: readonly number[], predicted: number): void {
  const average = mean(values);
  const variance = mean(values.map((value) => (value - average) ** 2));
  const error = Math.sqrt(variance / values.length);
  // The sample must be large enough for the comparison to be meaningful.
  expect(4 * error).toBeLessThan(0.35 * PERIOD);
  expect(Math.abs(average - predicted)).toBeLessThan(4 * error);
}

/** Runs SWIM under packet loss without removals, and counts probes, messages and failed probes. */
function probing(
  seed: string,
  nodes: number,
  loss: number,
  periods: number,
  reliablePingTicks = 0,
) {
  const cluster = new SwimCluster({
    seed,
    nodes,
    converged: true,
    parameters: { ...SWIM, suspicionMult: 10_000, reliablePingTicks },
    network: { loss: { probability: loss, firstTick: 0, lastTick: Infinity } },
  });
  let probes = 0;
  cluster.simulation.subscribe({
    kinds: ['timer'],
    on: ({ data }) => {
      if (data === 'probe') probes++;
    },
  });
  const failed = jest.spyOn(Prober.prototype as unknown as { failProbe: () => void }, 'failProbe');
  cluster.startAll().run(periods * PERIOD);
  const failures = failed.mock.calls.length;
  failed.mockRestore();
  const messages = cluster.sent('ping') + cluster.sent('ack') + cluster.sent('pingRequest');
  return { probes, messages, failures };
}

/** Declares the tests, given the number of crashes per cluster size and the number of probes. */
export function describePredictions(
  crashes: readonly (readonly [nodes: number, runs: number])[],
  probes: number,
): void {
  describe.each(crashes)('%i nodes, %i crashes', (nodes, runs) => {
    const found = Array.from({ length: runs }, (_, i) => detect(nodes, `crash ${i}`));
    const firstPing = meanFirstPing(nodes - 1) * PERIOD;
    const least = minSuspicionTicks(LIFEGUARD_LAN.suspicionMult, nodes, PERIOD);

    test('the crashed node is first pinged after about a period', () => {
      expectMean(
        found.map((detection) => detection.firstPing),
        firstPing,
      );
      expect(firstPing / PERIOD).toBeGreaterThan(0.75);
      expect(firstPing / PERIOD).toBeLessThan(1.05);
    });

    test('it is suspected one period after the first ping', () => {
      for (const detection of found) {
        expect(detection.firstSuspicion).toBe(detection.firstPing + PERIOD);
      }
    });

    test('it is first removed after the minimum suspicion timeout, never earlier', () => {
      const waits = found.map((detection) => detection.firstRemoval - detection.firstSuspicion);
      expect(Math.min(...waits)).toBe(least);
      // Confirmations are occasionally late, which adds less than 0.1 periods on average.
      expect(mean(waits) - least).toBeLessThan(0.1 * PERIOD);
      expectMean(
        found.map((detection) => detection.firstRemoval),
        firstPing + PERIOD + mean(waits),
      );
    });

    test('gossip spreads the removal to all nodes soon afterward', () => {
      const waits = found.map((detection) => detection.lastRemoval - detection.firstRemoval);
      expect(mean(waits)).toBeLessThan(0.7 * PERIOD);
    });
  });

  test.each([0, 0.05, 0.1])('messages per probe match the prediction at a loss rate of %d', (p) => {
    const nodes = 20;
    const q = 1 - p;
    const predicted = 1 + q + (1 - q ** 2) * HELPERS * (1 + q + q ** 2 + q ** 3);
    const found = probing(`loss ${p}`, nodes, p, probes / nodes);
    expect(Math.abs(found.messages / found.probes / predicted - 1)).toBeLessThan(0.03);
  });

  test('false probe failures match the prediction at a loss rate of 0.1', () => {
    const nodes = 20;
    const q = 0.9;
    const found = probing('false suspicions', nodes, 1 - q, probes / nodes);
    // Count failed probes rather than suspicions, because some targets are already suspected.
    const predicted = found.probes * (1 - q ** 2) * (1 - q ** 4) ** HELPERS;
    expect(Math.abs(found.failures - predicted)).toBeLessThan(4 * Math.sqrt(predicted));
  });

  test.each([0, 200])(
    'false probe failures match the prediction at a loss rate of 0.25 with reliablePingTicks %d',
    (ticks) => {
      const nodes = 20;
      const q = 0.75;
      // In longer runs suspects accumulate, and suspects are not used for indirect probes.
      const found = probing('reliable', nodes, 1 - q, 500, ticks);
      // The remaining half period allows one connection attempt and two pings.
      const reaches = ticks === 0 ? 0 : q ** 2 * (1 - (1 - q ** 2) ** 2);
      const predicted = found.probes * (1 - q ** 2) * (1 - q ** 4) ** HELPERS * (1 - reaches);
      expect(Math.abs(found.failures - predicted)).toBeLessThan(4 * Math.sqrt(predicted));
    },
  );
}

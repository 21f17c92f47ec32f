/** Compares what quorums cost and buy with a formula and with published figures. */

import { createApplication } from '../../src/application/create-application';
import { ringOf } from '../../src/hash-table/ring/placement/initial-ring';
import type { EventView } from '../../src/host/base/events';
import { runScenario } from '../../src/index';
import { ringPlan } from '../../src/scenario/model/scenario';
import { range } from '../support/course-logs';
import { pinnedScenarioOf } from '../support/pinned-settings';

/**
 * Bailis et al., "Probabilistically Bounded Staleness" (2012), give the chance that a read sees the
 * last write, for N=3 and R=W=1. All delays are exponential, with a mean of 1 ms except for the
 * write request. `rounding` is half of the last digit that they print.
 */
test.each([
  {
    writeDelay: '250us',
    figures: [
      { afterMicros: 0, chance: 0.94, rounding: 0.005 },
      { afterMicros: 1000, chance: 0.999, rounding: 0.0005 },
    ],
  },
  {
    writeDelay: '10ms',
    figures: [
      { afterMicros: 0, chance: 0.41, rounding: 0.005 },
      { afterMicros: 65_000, chance: 0.999, rounding: 0.0005 },
    ],
  },
])(
  'reads are as fresh as in Bailis et al. if writes take $writeDelay',
  ({ writeDelay, figures }) => {
    const TRIALS = 3000;
    const exponential = (mean: string) =>
      `{ distribution: exponential, floor: 10us, mean: ${mean} }`;
    const text = `tick: 10us
duration: 6s
cluster: { nodes: 5, ring: { hash: murmur3 }, replication: { n: 3, r: 1, w: 1, timeout: 1s } }
network: { latency: ${exponential('1ms')} }`;
    // In the paper's model, a coordinator is not a replica.
    const writer = 1;
    const reader = 3;
    const link = `{ at: 0s, link: { from: n${writer}, latency: ${exponential(writeDelay)} } }`;
    const scenario = pinnedScenarioOf(`${text}\nfaults: [${link}]`);
    const { space, owners } = ringPlan(scenario.cluster);
    const ring = ringOf(space, owners!);
    const keys = range(1, 20 * TRIALS)
      .map(String)
      .filter((key) =>
        ring
          .preferenceList(key, 3)
          .every(({ address }) => address !== writer && address !== reader),
      )
      .slice(0, TRIALS);
    const fresh = new Set<number>();
    const on = ({ time, data: { operation, key, outcome, request } }: EventView<'completed'>) => {
      if (operation === 'read' && outcome === 'ok') fresh.add(request);
      for (const { afterMicros } of operation === 'put' ? figures : []) {
        const step = { id: `${afterMicros}`, at: time + afterMicros / 10, key, value: '' };
        application.addOperation({ ...step, operation: 'read', coordinator: reader });
      }
    };
    const application = createApplication(scenario, '1', [{ kinds: ['completed'], on }]);
    for (const [i, key] of keys.entries()) {
      const step = { id: 'write', at: 200_000 + 100 * i, key, value: 'new' };
      application.addOperation({ ...step, operation: 'put', coordinator: writer });
    }
    application.advance();
    for (const { afterMicros, chance, rounding } of figures) {
      const reads = application.run().plan.operations.filter(({ id }) => id === `${afterMicros}`);
      const measured = reads.filter(({ request }) => fresh.has(request)).length / TRIALS;
      const standardError = Math.sqrt((chance * (1 - chance)) / TRIALS);
      expect(reads).toHaveLength(TRIALS);
      expect(Math.abs(measured - chance)).toBeLessThan(rounding + 3 * standardError);
    }
  },
);

const DELAYS = range(1, 20);

/** The chance that at least `needed` of `count` independent round trips take at most `ticks`. */
function orderStatistic(needed: number, count: number, ticks: number): number {
  if (needed <= 0 || count === 0) return Number(needed <= 0);
  const trips = DELAYS.flatMap((there) => DELAYS.map((back) => there + back));
  const first = trips.filter((trip) => trip <= ticks).length / trips.length;
  return (
    first * orderStatistic(needed - 1, count - 1, ticks) +
    (1 - first) * orderStatistic(needed, count - 1, ticks)
  );
}

describe.each([
  { coordinator: 'client', own: 0 },
  { coordinator: 'node', own: 1 },
])('if a $coordinator coordinates', ({ coordinator, own }) => {
  test.each([
    [1, 2],
    [2, 3],
    [3, 1],
  ])('R=%i and W=%i wait for that many of the fastest replicas', (r, w) => {
    const scenario = pinnedScenarioOf(`duration: 3s
cluster: { nodes: 3, membership: swim, start: converged, coordinator: ${coordinator}, replication: { r: ${r}, w: ${w} } }
network: { latency: { distribution: uniform, min: 1ms, max: 20ms }, selfMessages: local }
workload:
  { clients: 3, ratePerClient: 250/s, to: 2s, keys: { count: 200, preload: true }, mix: { read: 50%, put: 50% } }`);
    const begun = new Map<string, number>();
    const reads = { quorum: r, latencies: [] as number[] };
    const writes = { quorum: w, latencies: [] as number[] };
    const on = ({ kind, time, data }: EventView<'invoked' | 'completed'>) => {
      const id = `${data.client} ${data.request}`;
      if (kind === 'invoked') begun.set(id, time);
      else if (data.client > 0)
        (data.operation === 'read' ? reads : writes).latencies.push(time - begun.get(id)!);
    };
    createApplication(scenario, '1', [{ kinds: ['invoked', 'completed'], on }]).advance();
    for (const { quorum, latencies } of [reads, writes]) {
      const gaps = range(0, 40).map((ticks) => {
        const measured = latencies.filter((each) => each <= ticks).length / latencies.length;
        return Math.abs(measured - orderStatistic(quorum - own, 3 - own, ticks));
      });
      // By the Dvoretzky-Kiefer-Wolfowitz inequality, one sample in 1,000 has a larger gap.
      expect(latencies.length).toBeGreaterThan(600);
      expect(Math.max(...gaps)).toBeLessThan(Math.sqrt(Math.log(2000) / (2 * latencies.length)));
    }
  });
});

test('R + W > N prevents stale reads even if a local write takes no time', () => {
  const scenario = pinnedScenarioOf(`duration: 3s
cluster: { nodes: 3, replication: { r: 3, w: 1 } }
network: { selfMessages: local }
workload:
  operations:
    - { at: 2s, operation: put, key: k, value: a, coordinator: n3 }
    - { at: 2s, operation: put, key: k, value: b, coordinator: n1 }
    - { at: 2500ms, operation: read, key: k, coordinator: n1 }`);
  expect(runScenario(scenario).measures.keyValue).toMatchObject({
    writeLatency: { count: 2, p99: 0 },
    staleReads: { reads: 1, stale: 0 },
  });
});

/** Recalculates the measures of overload from the plain events of a run. */

import { sum } from 'd3-array';
import { RUN_METRICS } from '../../../src/analysis/measures/run-metrics';
import { runScenario } from '../../../src/index';
import { trialSeeds } from '../../support/trials';
import { scenarioOf } from '../../support/yaml-files';

const SERVICE = 10;
const LATENCY = 2;
const LAST = 9_000;

function run(cluster: string, workload: string, seed = '1') {
  const yaml = `duration: 12s
cluster: { nodes: 4, replication: { n: 3 }, ${cluster} }
network: { latency: ${LATENCY}ms }
${workload}`;
  const { events, measures } = runScenario(scenarioOf(yaml), { seed, events: 'messages' });
  const metrics = Object.fromEntries(RUN_METRICS.map(({ name, of }) => [name, of(measures)]));
  return { events, measures, metrics };
}

const SEEDS = trialSeeds(30).map(Number);

test.each(SEEDS)('seed %i agrees with the plain calculation', (seed) => {
  const { events, measures, metrics } = run(
    `cpu: { perMessage: ${SERVICE}ms, queue: ${seed % 2 === 0 ? 20 : 500} }`,
    `workload: { clients: 3, ratePerClient: ${[30, 4, 20][seed % 3]!}/s, keys: 20, retries: 2, to: ${LAST}ms,
  mix: { read: 50%, put: 30%, delete: 20% } }`,
    String(seed),
  );
  const time = { from: events.where({ kind: 'asked' })[0]!.time, to: LAST };
  const ticks = time.to + 1 - time.from;
  const asked = events.where({ kind: 'asked', time });
  const answered = events
    .where({ kind: 'answered', time })
    .filter(
      ({ outcome, reason }) =>
        outcome === 'ok' || (outcome === 'fail' && ['no such key', 'exists'].includes(reason)),
    );
  const requests = events.where({ kind: 'sent', type: 'operation', time });
  const ticksIn = ({ time: end }: { time: number }) =>
    Math.min(end, LAST + 1) - Math.max(end - SERVICE, time.from);
  const [handled = []] = ['n1', 'n2', 'n3', 'n4']
    .map((node) =>
      events
        .where({ kind: 'delivered', node, time: { from: time.from, to: LAST + SERVICE } })
        .filter(({ id }) => id > asked[0]!.id),
    )
    .sort((a, b) => sum(b, ticksIn) - sum(a, ticksIn));
  const waits = handled.map((each) => {
    const sent = events.at(each.cause - 1)!;
    return each.time - sent.time - (sent.node === each.node ? 0 : LATENCY) - SERVICE;
  });
  expect(metrics['offered load']).toBeCloseTo((1000 * asked.length) / ticks, 9);
  expect(metrics['throughput']).toBeCloseTo((1000 * answered.length) / ticks, 9);
  expect(metrics['attempts']).toBeCloseTo(requests.length / asked.length, 9);
  expect(metrics['utilization']).toBeCloseTo((100 * sum(handled, ticksIn)) / ticks, 9);
  expect(metrics['queueing delay']).toBeCloseTo(sum(waits) / waits.length, 9);
  expect(measures.busiestNode!.queueingTicks.max).toBe(Math.max(...waits));
  expect(`n${measures.busiestNode!.node}`).toBe(handled[0]!.node);
});

test('without clients, the utilization covers the whole run', () => {
  const { events, measures } = run(`cpu: { perMessage: ${SERVICE}ms }`, '');
  const { node, utilization, unfinishedTicks } = measures.busiestNode!;
  const handled = events.where({ kind: 'delivered', node: `n${node}` });
  expect(utilization).toBeCloseTo((SERVICE * handled.length + unfinishedTicks) / 12_000, 9);
  expect(measures.throughput).toBeUndefined();
});

test.each([
  ['the run ends', '', 12_000],
  ['it crashes', ', { at: 9s, crash: n3 }', 9000],
  ['it is paused', ', { at: 9s, pause: n3 }', 9000],
])('a node is busy with one message until %s', (_, end, until) => {
  const faults = `faults: [{ at: 5s, slow: { nodes: n3, by: 10000 } }${end}]`;
  const { events, measures } = run(`cpu: { perMessage: ${SERVICE}ms }`, faults);
  const sent = events.where({ kind: 'sent' }).filter(({ to }) => to === 'n3');
  const handled = events.where({ kind: 'delivered', node: 'n3' });
  const began = Math.max(sent[handled.length]!.time + LATENCY, handled.at(-1)!.time);
  expect(measures.busiestNode).toMatchObject({
    node: 3,
    unfinishedTicks: until - began,
    utilization: expect.closeTo((SERVICE * handled.length + until - began) / 12_000, 9) as number,
  });
});

test('without a CPU, there is a throughput but no busiest node', () => {
  const { measures } = run('', 'workload: { clients: 1, ratePerClient: 5/s }');
  expect(measures.throughput!.attemptsPerOperation).toBe(1);
  expect(measures.busiestNode).toBeUndefined();
});

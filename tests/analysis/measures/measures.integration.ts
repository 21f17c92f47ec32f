/** Checks the measures of whole runs against their events. */

import { runScenario } from '../../../src/index';
import { RUN_METRICS } from '../../../src/analysis/measures/run-metrics';
import type { Measures } from '../../../src/analysis/measures/measures';
import { predictMetrics } from '../../../src/analysis/measures/predicted-metrics';
import { measureRows } from '../../../src/analysis/summary/measure-rows';
import type { FaultStep } from '../../../src/scenario/model/fault-plan';
import { clusterInTicks } from '../../support/cluster-in-ticks';

const crash = (id: string, at: number, ...nodes: number[]): FaultStep => ({
  id,
  at,
  crash: { nodes },
});

function run(faults: readonly FaultStep[], nodes = 10) {
  // A long timeout avoids chance suspicions.
  const membership = { failTicks: 12 };
  const scenario = clusterInTicks({ nodes, durationTicks: 300, membership, faults });
  return runScenario(scenario, { events: 'messages' });
}

test('detection times match the events', () => {
  const { measures, events } = run([crash('c', 100, 4)]);
  const times = (kind: 'suspected' | 'removed') =>
    events
      .where({ kind })
      .filter((event) => event.member === 'n4' && event.time > 100)
      .map(({ time }) => time - 100);
  const [failure] = measures.failures;
  expect(failure).toMatchObject({ node: 4, at: 100, observers: 9 });
  expect(failure!.suspected.first).toBe(Math.min(...times('suspected')));
  expect(failure!.removed).toEqual({
    by: 9,
    missing: 0,
    first: Math.min(...times('removed')),
    all: Math.max(...times('removed')),
  });
});

test('the message load matches the network counters', () => {
  const { measures, events, counts } = run([crash('c', 100, 4)]);
  const { kinds, nodeSeconds, perNodeSecond } = measures.load;
  expect(nodeSeconds).toBeLessThan(10 * 300 - 200);
  expect(kinds.reduce((sum, { sent }) => sum + sent, 0)).toBe(counts.network.sent);
  expect(kinds.reduce((sum, { bytes }) => sum + bytes, 0)).toBe(counts.network.bytes);
  expect(perNodeSecond.messages).toBeCloseTo(counts.network.sent / nodeSeconds, 10);
  expect(events.where({ kind: 'sent' })).toHaveLength(counts.network.sent);
  expect(kinds.map(({ kind }) => kind).sort()).toEqual(['gossip', 'joinReply', 'joinRequest']);
});

/** Returns the run's metrics by name. */
function figures(measures: Measures): Record<string, number | undefined> {
  return Object.fromEntries(RUN_METRICS.map(({ name, of }) => [name, of(measures)]));
}

test('a partition causes false suspicions and false removals', () => {
  const cut = { partition: [{ nodes: [1, 2] }, { nodes: [3, 4, 5] }] };
  const { measures } = run([{ id: 'p', at: 100, for: 60, ...cut }], 5);
  expect(figures(measures)).toMatchObject({
    'first removal': undefined,
    'all removed': undefined,
    'false suspicions': 12,
    'false removals': 12,
  });
});

test('several failures yield the median, and an undetected failure yields Infinity', () => {
  const { measures } = run([crash('a', 100, 4), crash('b', 120, 5), crash('c', 295, 6)]);
  const firsts = measures.failures.map(({ removed }) => removed.first);
  expect(firsts[2]).toBeUndefined();
  expect(figures(measures)['first removal']).toBe(Math.max(firsts[0]!, firsts[1]!));
  const asleep: FaultStep = { id: 'asleep', at: 99, pause: { nodes: [2] } };
  expect(figures(run([asleep, crash('c', 100, 6)]).measures)['all removed']).toBe(Infinity);
  expect(figures(run([crash('c', 290, 6)]).measures)['all removed']).toBeUndefined();
});

test('a node that restarts before detection has no detection time', () => {
  const back: FaultStep = { id: 'c', at: 100, crash: { nodes: [4] }, restartAfter: 2 };
  const { measures } = run([back]);
  expect(figures(measures)).toMatchObject({ 'first removal': undefined, 'false removals': 0 });
});

test('a single node has no predictions', () => {
  expect(predictMetrics(clusterInTicks({ nodes: 1 }))).toEqual({});
});

test.each(['heartbeat', 'swim', 'phi'] as const)(
  'with %s and a store, detection is predicted but message load is not',
  (protocol) => {
    const { messages, ...others } = predictMetrics(
      clusterInTicks({ nodes: 5, membership: { protocol } }),
    );
    expect(messages).toBeDefined();
    expect(
      predictMetrics(clusterInTicks({ nodes: 5, membership: { protocol }, store: true })),
    ).toEqual(others);
  },
);

describe('in a summary', () => {
  const rows = (faults: readonly FaultStep[], nodes = 10) => {
    const { measures, scenario } = run(faults, nodes);
    return Object.fromEntries(measureRows(measures, scenario));
  };

  test('a crash shows its suspicion and removal times', () => {
    expect(rows([crash('c', 100, 4)])['crashes']).toMatch(
      /^1: suspected after \d+ ticks, by all nodes after \d+ ticks; declared dead after 21 ticks, by all nodes after 2\d ticks$/,
    );
  });

  test('multiple, undetected and short-lived crashes are described', () => {
    expect(rows([crash('a', 276, 4), crash('b', 276, 5)])['crashes']).toMatch(
      /^2: .*; declared dead after 21 ticks, (but not by all nodes|by all nodes after .*) \(medians\)$/,
    );
    expect(rows([crash('a', 297, 4)])['crashes']).toBe(
      '1 too near the end for all nodes to notice',
    );
    const early = rows([crash('c', 100, 4)])['crashes']!.slice('1: '.length);
    expect(rows([crash('c', 100, 4), crash('late', 297, 5)])['crashes']).toBe(
      `2: ${early} (medians); 1 too near the end for all nodes to notice`,
    );
    const back: FaultStep = { id: 'c', at: 100, crash: { nodes: [4] }, restartAfter: 2 };
    expect(rows([back])['crashes']).toBe('1 restarted before all nodes noticed');
  });

  test('removals of a node that had just restarted are counted apart', () => {
    const found = rows([
      { id: 'c', at: 100, crash: { nodes: [4] }, restartAfter: 2 },
      { id: 'mute', at: 100, from: { nodes: [4] }, link: { cut: true } },
      { id: 'deaf', at: 100, to: { nodes: [4] }, link: { cut: true } },
    ]);
    expect(found['late alarms']).toBe(
      '9 suspicions, 9 removals of live nodes that had just restarted',
    );
    expect(Object.values(found).join()).not.toMatch(/ 0 removals|none led/);
  });

  test('false alarms and load appear only if they are nonzero', () => {
    const cut = { partition: [{ nodes: [1, 2] }, { nodes: [3, 4, 5] }] };
    const split = rows([{ id: 'p', at: 100, for: 60, ...cut }], 5);
    expect(split['false alarms']).toBe('12 suspicions, 12 removals of live nodes');
    expect(split['load']).toMatch(/^[\d.]+ messages, \d+ bytes per node per tick$/);
    expect(Object.keys(rows([], 5))).toEqual(['load']);
    expect(rows([], 1)).toEqual({});
  });

  test('the anti-entropy cost excludes the resulting repairs', () => {
    const antiEntropy = { kind: 'merkle', everyTicks: 10 } as const;
    const scenario = clusterInTicks({ nodes: 4, durationTicks: 200, store: { antiEntropy } });
    const { measures } = runScenario(scenario);
    const sent = measures.load.kinds.filter(({ kind }) => kind.startsWith('sync'));
    const messages = sent.reduce((sum, each) => sum + each.sent, 0);
    const bytes = sent.reduce((sum, each) => sum + each.bytes, 0);
    expect(messages).toBeGreaterThan(0);
    expect(Object.fromEntries(measureRows(measures, scenario))['anti-entropy']).toBe(
      `${messages} messages, ${bytes} bytes to compare replicas`,
    );
  });
});

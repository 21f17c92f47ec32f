/** A search says under which faults it tested each check, and what it did not inject. */

import { cluster, fields, keyValueStore, type PluginOptions, type Scenario } from '../../src/index';
import { checkedLines } from '../../src/search/report/checked';
import { describeInjected } from '../../src/search/results/coverage-report';
import { ResultAccumulator } from '../../src/search/results/results';
import type { FaultMode } from '../../src/search/plan/options';
import { testedIn } from '../../src/search/coverage/tested';
import { untriedFaultLines } from '../../src/search/report/untried-faults';
import { ringStore } from '../support/ring-store';
import { runSeedSync } from '../support/run-seed';
import { scenarioOf } from '../support/yaml-files';

type Store = NonNullable<PluginOptions['store']>;

function search(scenario: Scenario, seeds: readonly number[], mode: FaultMode = 'survivable') {
  const results = new ResultAccumulator();
  for (const seed of seeds) {
    const seeded = { scenario, seed: String(seed) };
    results.add(seed, runSeedSync(seeded, mode, { checksAll: true }).result);
  }
  return results.results();
}

function ring(store: Store, more: object = {}): Scenario {
  const mix = { read: '50%', put: '50%' } as const;
  const workload = { clients: 1, keys: 2, ratePerClient: '5/s', retries: 0, mix } as const;
  const options = { nodes: 4, duration: '8s', tick: '10ms', replication: {}, workload } as const;
  return cluster({ ...options, ...more }, { store });
}

test('a pass names the faults that a check never met', () => {
  const store = { ...ringStore(), tolerates: ['loss', 'reorder', 'clock'] } as Store;
  const found = search(ring(store), [3, 6, 9, 12]);
  expect(describeInjected(found)).toBe('Faults: loss, reorder, clock.');
  expect(checkedLines(found)).toEqual([
    expect.stringMatching(/^Checked: viewsAgree, .*readsWereWritten/),
    'Checked, but not under clock: acknowledgedWritesSurvive',
  ]);
});

test('an exempt check meets generated faults only on request, and counts only if it is required', () => {
  const searchWith = (options: string) =>
    search(
      scenarioOf(`duration: 8s
cluster: { nodes: 3, replication: { r: 3, w: 3 } }
workload: { clients: 1, ratePerClient: 9/s, timeout: 200ms, retries: 0 }
expect: [{ availability: { atLeast: 99%${options} } }]`),
      [1, 2],
    );
  const [plain, reported] = ['', ', underFaults: false'].map(searchWith);
  expect([plain!.broken, reported!.broken]).toMatchObject([[], [{ check: 'availability' }]]);
  for (const found of [plain!, reported!])
    expect(checkedLines(found)).toContain('Checked only without generated faults: availability');
});

test('a crash beside a join is no restart, and a step without effect is no fault', () => {
  const scenario = scenarioOf(`duration: 9s
cluster: { nodes: 4, later: [n4] }
faults: [{ at: 1s, crash: n2 }, { at: 2s, start: n4 }, { id: idle, at: 3s, pause: n2 }]`);
  const idle = [{ id: 'idle', why: 'no node to act on' }] as const;
  expect(testedIn(scenario, idle, []).faults).toEqual(['crash', 'membership']);
});

test('the faults of a failed search include those of the scenario itself', () => {
  const found = search(
    scenarioOf(`duration: 9s
cluster: { nodes: 3 }
faults: [{ at: 1s, crash: n3 }]
expect: [{ detectionTime: { all: 1ms } }]`),
    [1],
    ['duplicate'],
  );
  expect([found.passed, describeInjected(found)]).toEqual([0, 'Faults: duplicate, crash.']);
});

const CRASH = 'duration: 9s\ncluster: { nodes: 3 }\nfaults: [{ at: 1s, crash: { random: 1 } }]';

test.each<[string, () => Scenario, FaultMode?]>([
  [
    'the nodes keep nothing on a disk: power-failure',
    () => scenarioOf('duration: 9s\ncluster: { nodes: 3 }'),
    ['duplicate', 'power-failure'],
  ],
  [
    'may permanently stop every introducer: restart',
    () => scenarioOf(CRASH),
    ['duplicate', 'restart'],
  ],
  [
    'the settings do not tolerate them (--beyond ignores that): loss, ',
    () =>
      scenarioOf(
        'duration: 2s\ncluster: { nodes: 3, replication: { r: 1, w: 1 } }\nexpect: [linearizable]',
      ),
  ],
  ['the scenario has its own. Add them with --faults', () => scenarioOf(CRASH), 'none'],
])('a report says why a fault is missing: %s', (reason, build, mode = 'survivable') => {
  const scenario = build();
  const lines = untriedFaultLines(search(scenario, [1], mode), scenario, mode);
  expect(lines.join('\n')).toContain(reason);
});

describe('a store that declares nothing', () => {
  const failureOf = (store: Store, expect: readonly 'linearizable'[] = []) => {
    const replication = { n: 1, r: 1, w: 1 };
    const more = { nodes: 1, replication, expect };
    return search(ring(store, more), [1, 2]).failures[0]?.check;
  };

  test('may not invent the value of a read', () => {
    const store = keyValueStore({
      name: 'inventive',
      messages: {},
      create: () => ({
        onMessage: () => undefined,
        onOperation(_, respond) {
          respond('ok', 'invented');
        },
      }),
    });
    expect(failureOf(store)).toBe('readsWereWritten');
  });

  test.each([
    [false, 'linearizable'],
    [true, undefined],
  ])('loses power if it has records: with syncs %p, the failure is %s', (syncs, check) => {
    const store = keyValueStore({
      name: 'logged',
      ownsNode: true,
      operations: ['read', 'put'],
      messages: {},
      records: { put: { fields: { key: fields.text(99), value: fields.text(99) } } },
      create({ disk }) {
        const values = new Map(disk.recovered.map(({ key, value }) => [key, value]));
        return {
          onMessage: () => undefined,
          onOperation({ type, key, value }, respond) {
            if (type === 'put') {
              values.set(key, value);
              disk.append({ kind: 'put', key, value });
            }
            const held = values.get(key);
            const answer = () => {
              respond(held === undefined ? 'notFound' : 'ok', held);
            };
            if (syncs) disk.sync(answer);
            else answer();
          },
        };
      },
    });
    expect(failureOf(store, ['linearizable'])).toBe(check);
  });
});

import { runScenario } from '../../../../src';
import { SettleWindow } from '../../../../src/hash-table/requests/linearizable/settle-window';
import { FakeHost } from '../../../host/support/fake-host';
import { scenarioOf } from '../../../support/yaml-files';

test('abandoned promises are closed although the disk cannot keep up with all their rounds', () => {
  const keys = Array.from({ length: 26 }, (_, i) => `key${i}`);
  const scenario = scenarioOf(`duration: 40s
cluster:
  nodes: 3
  preset: production
  replication: { timeout: 200ms }
  knobs: { walChangesPerCommit: 1 }
disk: { fsync: 28ms }
workload: { clients: 1, from: 1s, to: 1100ms, thinkTime: 1s, retries: 0 }
faults:
  - { at: 2s, link: { messages: [keyAccept], loss: 100%, for: 2s } }
  - { at: 2s, burst: { clients: [c1], operations: [increment], over: 1500ms, keys: [${keys.join()}] } }
expect: [{ goesQuiet: { within: 30s } }]`);
  expect(runScenario(scenario, { seed: '1' }).expected).toMatchObject([{ result: 'pass' }]);
});

test('a node whose single rounds keep timing out pauses between them, until one succeeds', () => {
  let isOpen = true;
  const window = new SettleWindow(new FakeHost(1), 100, () => isOpen);
  const roundsDuring = (from: number, until: number) => {
    let rounds = 0;
    for (let now = from; now < until; now += 10) {
      window.onSweep(now);
      if (!window.hasRoom(now) || (isOpen && now % 100 !== 0)) continue;
      window.onStarted('k', now);
      rounds++;
    }
    return rounds;
  };
  expect(roundsDuring(0, 500)).toBe(5);
  expect(roundsDuring(500, 10_500)).toBeLessThan(30);
  isOpen = false;
  roundsDuring(10_500, 12_500);
  isOpen = true;
  expect(roundsDuring(12_500, 13_000)).toBe(5);
});

test('a purge does not reopen the promise that its tombstone has closed', () => {
  const scenario = scenarioOf(`duration: 40s
cluster:
  nodes: 3
  preset: production
  replication: { tombstoneGrace: 50ms, tombstoneRetention: 50ms, offerRetry: 20ms }
workload: { clients: 1, from: 1s, to: 1100ms, thinkTime: 1s, retries: 0 }
faults:
  - { at: 2s, link: { messages: [keyAccept], loss: 100%, for: 6s } }
  - { at: 2s, burst: { clients: [c1], operations: [increment], keys: [a, b, c] } }
  - { at: 2100ms, crash: { nodes: [n1, n2, n3], restartAfter: 7s } }
expect: [{ goesQuiet: { within: 25s } }]`);
  expect(runScenario(scenario, { seed: '1' }).expected).toMatchObject([{ result: 'pass' }]);
});

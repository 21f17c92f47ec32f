import { runScenario } from '../../src';
import { replayScenario } from '../../src/history/replay-scenario';
import { runToEnd as simulate } from '../../src/run/run-to-end';
import type { EventView, EventName } from '../../src/host/base/events';
import { scenarioOf } from '../support/yaml-files';

function scenarioWith(faults: string) {
  return scenarioOf(`duration: 6s
cluster: { nodes: 3, preset: production }
network: { latency: 10ms }
workload: { clients: 2, libraryClients: 1, from: 2s, to: 2s, thinkTime: 1s, retries: 0 }
faults: [${faults}]
expect: [healthyQuorumServes]`);
}

function eventsOf(faults: string, kinds: EventName[]): EventView[] {
  const events: EventView[] = [];
  simulate(scenarioWith(faults), '1', [
    { kinds, on: (event) => event.time >= 3000 && events.push(event.copy()) },
  ]);
  return events;
}

const STOP =
  '{ at: 3s, burst: { clients: [c2] } }, { at: 3015ms, stop: { nodes: n2, restartAfter: 1s } }';

test('a node that is stopped answers its requests before it exits, and restarts after the exit', () => {
  const events = eventsOf(STOP, ['answered', 'stopped', 'started', 'left']);
  expect(events.map(({ kind }) => kind).sort()).toEqual(['answered', 'started', 'stopped']);
  const of = (kind: string) => events.find((event) => event.kind === kind)!;
  expect(of('answered').data).toMatchObject({ outcome: 'ok' });
  expect(of('started').time - of('stopped').time).toBe(1000);
});

test('the resolved plan of a stop and a burst replays the run', () => {
  const run = simulate(scenarioWith(STOP), '1');
  expect(simulate(replayScenario(run), '1').fingerprint).toBe(run.fingerprint);
});

test('a burst spreads its operations over its keys and its duration', () => {
  const burst =
    '{ at: 3s, burst: { clients: [c1], keys: [a, b], operations: [put, read], over: 1s, scan: true } }';
  const events = eventsOf(burst, ['asked', 'scanned']);
  expect(events.filter(({ kind }) => kind === 'asked')).toMatchObject([
    { time: 3000, data: { operation: 'put', key: 'a' } },
    { time: 3250, data: { operation: 'put', key: 'b' } },
    { time: 3500, data: { operation: 'read', key: 'a' } },
    { time: 3750, data: { operation: 'read', key: 'b' } },
  ]);
  expect(events.filter(({ kind }) => kind === 'scanned')).toMatchObject([{ data: { error: '' } }]);
  expect(runScenario(scenarioWith(burst)).expected[0]!.verdict.reason).toBe(
    '7 requests were answered, and none failed',
  );
});

test.each([
  ['{ clients: [n1] }', 'n1 is not a client'],
  ['{ clients: [c2], scan: true }', 'c2 cannot scan'],
  ['{ clients: [c1], keys: [] }', 'cannot be empty'],
])('the burst %s is rejected', (burst, problem) => {
  expect(() => scenarioWith(`{ at: 3s, burst: ${burst} }`)).toThrow(problem);
});

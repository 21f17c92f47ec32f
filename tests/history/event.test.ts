import { runScenario, type SimulationEvent } from '../../src/index';
import { toSimulationEvent } from '../../src/history/event';
import { type EventView, createView } from '../../src/host/base/events';
import { eventsOf } from '../support/course-runs';
import { clusterInTicks } from '../support/cluster-in-ticks';

/** The network is small and lossy, so that some messages are dropped or lost. */
const SCENARIO = clusterInTicks({
  nodes: 8,
  store: true,
  durationTicks: 150,
  network: { maxInFlight: 20, loss: { probability: 0.1, firstTick: 0, lastTick: 90 } },
  faults: [{ id: 'f', at: 70, crash: { nodes: [2] } }],
  workload: {
    announcements: [],
    operations: ['a', 'b', 'c'].map((key, i) => ({
      id: key,
      at: 50 + i,
      operation: 'create' as const,
      key,
      value: `value of ${key}`,
    })),
  },
});

const events = [...runScenario(SCENARIO, { events: 'messages' }).events];
const byId = new Map(events.map((event) => [event.id, event]));

function some<K extends SimulationEvent['kind']>(kind: K) {
  const found = events.filter((event) => event.kind === kind);
  expect(found.length).toBeGreaterThan(0);
  return found as Extract<SimulationEvent, { kind: K }>[];
}

function view(kind: string, node: number, rest: Parameters<typeof createView>[0] = {}): EventView {
  return createView({ id: 5, time: 7, node, kind, cause: 3, data: undefined, ...rest });
}

test('public events keep the IDs, times, causes and nodes of the raw events', () => {
  const recorded = eventsOf(SCENARIO, '1');
  expect(events.map(({ id, time, kind, cause }) => [id, time, kind, cause])).toEqual(
    recorded.map(({ id, time, kind, cause }) => [id, time, kind, cause]),
  );
  expect(events.map(({ node }) => node)).toEqual(
    recorded.map(({ node }) => (node === 0 ? undefined : `n${node}`)),
  );
});

test('a delivered event matches the sent event that caused it', () => {
  for (const { cause, node, from, type } of some('delivered')) {
    expect(byId.get(cause)).toMatchObject({ kind: 'sent', node: from, to: node, type });
  }
});

test('lost and dropped events match their sent event and belong to the sender', () => {
  for (const event of [...some('lost'), ...some('dropped')]) {
    const { cause, node, to, type } = event;
    expect(byId.get(cause)).toMatchObject({ kind: 'sent', node, to, type });
  }
  const reasons = new Set(some('dropped').map(({ reason }) => reason));
  expect([...reasons].sort()).toEqual(['network full', 'nobody there']);
});

test('sent events have a message type name and a size', () => {
  const types = new Set(some('sent').map(({ type }) => type));
  expect([...types]).toEqual(
    expect.arrayContaining(['gossip', 'joinRequest', 'joinReply', 'replicaRequest']),
  );
  expect(some('sent').every(({ bytes }) => bytes > 0 && bytes <= 3983)).toBe(true);
});

test('protocol events use node names and have flat fields', () => {
  expect(some('joined')[0]).toEqual({
    kind: 'joined',
    time: 0,
    id: expect.any(Number) as number,
    cause: expect.any(Number) as number,
    node: 'n4',
    member: 'n4',
    incarnation: 0,
  });
  expect(some('joinTried')[0]).toMatchObject({ introducer: 'n1' });
  expect(some('removed').every(({ member }) => member === 'n2')).toBe(true);
  expect(some('command')[0]).toMatchObject({
    client: 0,
    request: 1,
    operation: 'create',
    key: 'a',
    value: 'value of a',
  });
  expect(some('completed')[0]).toMatchObject({ key: expect.any(String) as string, request: 1 });
});

test('timer and storage events identify the timer and the disk operation', () => {
  expect(new Set(some('timer').map(({ timer }) => timer))).toContain('period');
  expect(some('stored').every(({ token }) => Number.isInteger(token))).toBe(true);
  expect(toSimulationEvent(view('timer', 3, { data: 'deadline', a: 9 }))).toEqual({
    kind: 'timer',
    id: 5,
    time: 7,
    node: 'n3',
    cause: 3,
    timer: 'deadline',
    number: 9,
  });
});

test('every drop reason has a name', () => {
  const reasons = [0, 1, 2, 3, 4, 5].map((b) =>
    toSimulationEvent(view('dropped', 1, { a: 2, b, c: 1 })),
  );
  expect(reasons).toMatchObject([
    { reason: 'too large' },
    { reason: 'network full' },
    { reason: 'nobody there' },
    { reason: 'unknown kind' },
    { reason: 'cut' },
    { reason: 'link full' },
  ]);
});

test('an unknown message type is shown as its number', () => {
  expect(toSimulationEvent(view('sent', 1, { a: 2, b: 10, c: 250 }))).toMatchObject({
    type: '#250',
  });
});

test('a copied event names the source node', () => {
  const data = { kind: 'copied', key: 'k', from: 4 };
  expect(toSimulationEvent(view('copied', 3, { data }))).toEqual({
    kind: 'copied',
    id: 5,
    time: 7,
    node: 'n3',
    cause: 3,
    key: 'k',
    from: 'n4',
  });
});

test('events survive a JSON round trip', () => {
  expect(JSON.parse(JSON.stringify(events))).toEqual(events);
});

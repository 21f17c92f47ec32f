import '../../src/jest';
import * as fc from 'fast-check';
import * as conversion from '../../src/history/event';
import { containsPattern } from '../../src/history/event-pattern';
import { type EventFilter, History } from '../../src/history/history';
import { createView } from '../../src/host/base/events';
import { cluster, type Simulation, simulation } from '../../src/index';

const SCENARIO = cluster({ nodes: 3, duration: '1h', replication: {}, ring: 'auto' });

afterEach(() => jest.restoreAllMocks());

test('`where` agrees with a scan while the log grows', async () => {
  const sim = simulation(SCENARIO).settle();
  const fields = fc.subarray(['kind', 'node', 'key', 'type', 'message', 'time', 'cause']);
  await fc.assert(
    fc.property(fc.nat(), fields, fc.nat(3), (pick, names, span) => {
      sim.result(sim.node('n1').put(`k${span}`, 'v'));
      const all = [...sim.events];
      const sample = all[pick % all.length]!;
      const filter = Object.fromEntries(
        Object.entries(sample).filter(([name, value]) => names.includes(name) && value),
      );
      const matching = all.filter((event) => containsPattern(event, filter));
      expect(sim.events.where(filter).map(({ id }) => id)).toEqual(matching.map(({ id }) => id));
      const time = { from: sample.time, to: sample.time + span };
      expect(sim.events.where({ ...filter, time }).map(({ id }) => id)).toEqual(
        all
          .filter((event) => containsPattern(event, { ...filter, time: event.time }))
          .filter((event) => event.time >= time.from && event.time <= time.to)
          .map(({ id }) => id),
      );
    }),
    { numRuns: 30 },
  );
});

test('a time window finds events that are not in order of time', () => {
  const history = new History('outcomes');
  for (const [id, time] of [5, 1, 9, 2].entries()) {
    const numbers = { id, time, node: 1, cause: 0, a: 1, b: 0, c: 0 };
    history.on(createView({ ...numbers, kind: 'started', data: undefined, messages: undefined }));
  }
  expect(history.where({ time: { from: 2, to: 5 } }).map(({ time }) => time)).toEqual([5, 2]);
});

const where =
  (filter: (key: string, now: number) => EventFilter) => (sim: Simulation, key: string) => {
    sim.events.where(filter(key, sim.now));
  };

test.each<[string, (sim: Simulation, key: string) => void]>([
  ['a kind and a key', where((key) => ({ kind: 'served', key }))],
  ['a key', where((key) => ({ key }))],
  ['a field of a message', where((key) => ({ kind: 'sent', message: { key } }))],
  ['two common values that never coincide', where(() => ({ kind: 'invoked', node: 'n2' }))],
  ['the latest ticks', where((_, now) => ({ time: { from: now - 2 } }))],
  [
    'events in order',
    (sim, key) => {
      expect(sim).toHaveEventsInOrder([
        { kind: 'invoked', key },
        { kind: 'completed', key },
      ]);
    },
  ],
])('a query for %s after each step reads each event only a few times', (_, query) => {
  const sim = simulation(SCENARIO).settle();
  const unpack = jest.spyOn(conversion, 'toSimulationEvent');
  for (let i = 0; i < 100; i++) {
    sim.result(sim.node('n1').put(`k${i}`, 'v'));
    query(sim, `k${i}`);
  }
  expect(unpack.mock.calls.length).toBeGreaterThan(0);
  expect(unpack.mock.calls.length).toBeLessThan(2 * sim.events.length);
});

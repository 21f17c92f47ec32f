import '../../src/jest';
import { inspect } from 'node:util';
import { CompleteHistory } from '../../src/history/complete-history';
import { eventListOf, RETAINED_MAX } from '../../src/history/event-list';
import { History } from '../../src/history/history';
import { type MemberEvent, runScenario, type SimulationEvent } from '../../src/index';
import { createView } from '../../src/host/base/events';
import { clusterInTicks } from '../support/cluster-in-ticks';

const SCENARIO = clusterInTicks({
  nodes: 3,
  durationTicks: 100,
  tickMicros: 1000,
  network: { loss: { probability: 0.1, firstTick: 0, lastTick: 99 } },
  faults: [{ id: 'f', at: 40, crash: { nodes: [3] } }],
});
const run = runScenario(SCENARIO);
const { events } = runScenario(SCENARIO, { events: 'outcomes' });
const plain = runScenario(SCENARIO, { events: 'outcomes' }).events.where({});

test('equals an array of the same events, and no other', () => {
  expect(events).toStrictEqual(plain);
  expect(plain).toEqual(events);
  expect(events).toMatchObject(plain.map(({ kind }) => ({ kind })));
  expect(events).toEqual(expect.arrayContaining([expect.objectContaining({ kind: 'crashed' })]));
  expect(events).not.toEqual([]);
  expect(events).not.toEqual(plain.toReversed());
});

test.each<(list: readonly SimulationEvent[]) => unknown>([
  (list) => [list[0], list[-1], list[list.length], list.at(-1), list.slice(-2)],
  (list) => [Object.keys(list), list instanceof Array, list.length in list],
  (list) => [[list].flat(), list.concat(list), list.toReversed()],
  (list) => list.findLastIndex(({ kind }) => kind === 'started'),
  (list) => [...list].map((event) => list.indexOf(event)),
  (list) => JSON.stringify(list),
  (list) => [inspect(list), inspect({ list }, { maxArrayLength: 2 })],
])('gives the results of an array (%#)', (read) => {
  expect(read(events)).toEqual(read(plain));
});

test('rejects changes', () => {
  const array = events as unknown as unknown[];
  for (const change of [() => array.reverse(), () => array.pop(), () => Object.freeze(array)])
    expect(change).toThrow('read-only');
  expect(events).toEqual(plain);
});

test('a long list retains only the events that were selected', () => {
  const history = new History('outcomes');
  for (let id = 1; id <= RETAINED_MAX + 1; id++) history.on(createView({ id, kind: 'started' }));
  const long = eventListOf(history);
  expect(long.where({})[0]).not.toBe(long[0]);
  expect(long[0]).not.toBe(long[0]);
  const selected = [long.where({ id: 2 })[0]!, long.find(({ id }) => id === 3)!, long.at(-1)!];
  expect(selected.map((event) => long.indexOf(event))).toEqual([1, 2, RETAINED_MAX]);
});

test('predicates narrow the type', () => {
  const removed: MemberEvent[] = events.filter((event) => event.kind === 'removed');
  expect(removed.map(({ member }) => member)).toEqual(['n3', 'n3']);
  expect(events.includes(removed[0] as SimulationEvent)).toBe(true);
});

test('has every event of the run', () => {
  expect(run.events).toHaveLength(run.counts.events);
  expect(run.events.map(({ kind }) => kind)).toContain('lost');
});

test('a log that outgrows its memory can only be queried for outcomes', () => {
  const history = new CompleteHistory(SCENARIO, 10_000);
  const large = eventListOf(history);
  run.events.replayInto(history);
  for (const read of [
    () => large.length,
    () => large[0],
    () => [...large],
    () => large.some(() => false),
    () => large.where({ node: 'n1' }),
    () => large.where({ kind: ['crashed', 'lost'] }),
  ])
    expect(read).toThrow('too large');
  expect(large.where({ kind: 'removed' })).toEqual(events.where({ kind: 'removed' }));
  const observed = { scenario: SCENARIO, seed: run.seed, now: run.now, idleSteps: [] };
  expect({ ...observed, events: large }).toHaveEventsInOrder([{ kind: 'crashed' }]);
  expect(inspect(large)).toContain('started');
});

test('a truncated log cannot be read as a whole', () => {
  const truncated = eventListOf(events.replayInto(new History('outcomes', 2)));
  expect(() => [...truncated]).toThrow('is missing');
});

test.each([
  [{ from: 40, to: '40ms' }, 1],
  [{ from: '41ms' }, 0],
  [{ to: 39 }, 0],
  ['40ms', 1],
])('the time %j matches %i crashes', (time, count) => {
  expect(events.where({ kind: 'crashed', time })).toHaveLength(count);
  (count > 0 ? expect(run) : expect(run).not).toHaveEventsInOrder([{ kind: 'crashed', time }]);
});

test.each([
  [{ from: 2, to: 1 }, 'ends before it starts'],
  [{ until: 5 }, 'until'],
  [{ to: NaN }, 'expected a tick'],
  [[1, 2], 'expected a tick'],
])('the time %j is rejected', (time, message) => {
  expect(() => events.where({ time })).toThrow(message);
});

test('an integer seed means its digits', () => {
  const { seed, fingerprint } = runScenario(SCENARIO, { seed: '42' });
  expect(runScenario(SCENARIO, { seed: 42 })).toMatchObject({ seed, fingerprint });
});

test.each<[unknown, string]>([
  [{ kind: 'lost' }, 'not recorded'],
  [expect.objectContaining({ kind: 'lost' }), 'not recorded'],
  [expect.objectContaining({ kind: 'crashed', member: 'n3' }), 'no field'],
  [{ kind: 'crashed' }, 'whole events'],
  [plain[0], 'Expected value'],
])('.not.toContainEqual(%j) fails', (expected, message) => {
  expect(() => {
    expect(events).not.toContainEqual(expected);
  }).toThrow(message);
});

test('.not.toContainEqual passes for an event that could have occurred, and for other arrays', () => {
  expect(events).not.toContainEqual(expect.objectContaining({ kind: 'paused' }));
  for (const event of plain) expect(events).not.toContainEqual({ ...event, id: 0 });
  expect([{ kind: 'found' }]).not.toContainEqual({ kind: 'lost' });
});

import {
  type EventKind,
  type EventLevel,
  InputError,
  type NodeName,
  runScenario,
  type SimulationEvent,
  simulation,
} from '../../src/index';
import { History } from '../../src/history/history';
import { HistoryBuilder } from '../support/history-builder';
import { clusterInTicks } from '../support/cluster-in-ticks';

const SCENARIO = clusterInTicks({
  nodes: 6,
  store: true,
  durationTicks: 120,
  network: { loss: { probability: 0.1, firstTick: 0, lastTick: 60 } },
  faults: [{ id: 'f', at: 60, crash: { nodes: [4] } }],
  workload: {
    announcements: [{ at: 30, lines: ['said'] }],
    operations: [
      { id: 'a', at: 30, operation: 'create', key: 'k', value: 'v' },
      { id: 'b', at: 40, operation: 'create', key: 'l', value: 'v' },
      { id: 'c', at: 50, operation: 'read', key: 'k', value: '' },
    ],
  },
});
const LEVELS: readonly EventLevel[] = ['outcomes', 'protocol', 'messages'];
const runs = new Map(LEVELS.map((events) => [events, runScenario(SCENARIO, { events })]));
const all = runs.get('messages')!;

function kindsOf(level: EventLevel): Set<EventKind> {
  return new Set([...runs.get(level)!.events].map(({ kind }) => kind));
}

describe('the event level', () => {
  test('does not affect the run', () => {
    const fingerprints = [...runs.values()].map(({ fingerprint }) => fingerprint);
    expect(new Set(fingerprints).size).toBe(1);
    for (const { operations, verdicts } of runs.values()) {
      expect({ operations, verdicts }).toEqual({
        operations: all.operations,
        verdicts: all.verdicts,
      });
    }
  });

  test('messages records every event', () => {
    expect(all.events).toHaveLength(all.counts.events);
    expect([...all.events].map(({ id }) => id)).toEqual(
      Array.from({ length: all.counts.events }, (_, i) => i + 1),
    );
  });

  test('selects a subset of the same events', () => {
    for (const level of LEVELS) {
      const kinds = kindsOf(level);
      const { events } = runs.get(level)!;
      expect([...events]).toEqual([...all.events].filter(({ kind }) => kinds.has(kind)));
    }
    expect([...kindsOf('protocol')].filter((kind) => !kindsOf('outcomes').has(kind))).toEqual(
      expect.arrayContaining(['command', 'timer', 'stored']),
    );
    const messages = [...kindsOf('messages')].filter((kind) => !kindsOf('protocol').has(kind));
    expect(messages.sort()).toEqual(['delivered', 'dropped', 'lost', 'sent']);
    expect(kindsOf('outcomes')).not.toContain('timer');
  });

  test('defaults to messages', () => {
    expect(runScenario(SCENARIO).events.kinds).toEqual(runs.get('messages')!.events.kinds);
  });

  test('does not expose recorded events to mutation', () => {
    const { events } = runScenario(SCENARIO);
    const [first] = events;
    (first as { kind: string }).kind = 'changed';
    expect(events.where({})[0]!.kind).toBe('note');
  });
});

describe('where', () => {
  const everything = [...all.events];

  test('returns all events for an empty filter', () => {
    expect(all.events.where({})).toEqual(everything);
  });

  test('filters by one or more kinds', () => {
    expect(all.events.where({ kind: 'joined' })).toEqual(
      everything.filter(({ kind }) => kind === 'joined'),
    );
    const both = everything.filter(({ kind }) => kind === 'joined' || kind === 'crashed');
    expect(all.events.where({ kind: ['crashed', 'joined'] })).toEqual(both);
    expect(both.length).toBeGreaterThan(36);
    expect(all.events.where({ kind: [] })).toEqual([]);
  });

  test('rejects a kind that was not recorded instead of returning no events', () => {
    const { events } = runs.get('outcomes')!;
    for (const kind of ['lost', ['joined', 'timer'], 'vanished'] as never[]) {
      expect(() => events.where({ kind })).toThrow(InputError);
      expect(() => events.where({ kind })).toThrow('events are not recorded; ');
    }
    expect(() => events.where({ kind: 'lost' })).toThrow('remove the option `events`');
  });

  test('filters by node; scenario notes have no node', () => {
    const found = all.events.where({ node: 'n3' });
    expect(found).toEqual(everything.filter(({ node }) => node === 'n3'));
    expect(found.length).toBeGreaterThan(100);
    expect(() => all.events.where({ node: 'n7' })).toThrow('there is no n7: nodes are n1 to n6');
    const said = all.events.where({ kind: 'note' }).filter(({ node }) => node === undefined);
    expect(said).toMatchObject([{ text: 'said', time: 30 }]);
  });

  test('filters by key', () => {
    const found = all.events.where({ key: 'k' });
    expect(found).toEqual(everything.filter((event) => 'key' in event && event.key === 'k'));
    const kinds = new Set(found.map(({ kind }) => kind));
    expect([...kinds]).toEqual(
      expect.arrayContaining(['command', 'invoked', 'served', 'completed']),
    );
    expect(all.events.where({ key: 'none' })).toEqual([]);
  });

  test('combines conditions with AND', () => {
    const [completed] = all.events.where({ kind: 'completed', key: 'l' });
    const { node } = completed!;
    expect(all.events.where({ kind: 'completed', key: 'l', node })).toEqual([completed]);
    const other: NodeName = node === 'n1' ? 'n2' : 'n1';
    expect(all.events.where({ kind: 'completed', key: 'l', node: other })).toEqual([]);
  });

  test('narrows the result type by kind', () => {
    // The assignments are the test: `make lint` checks types.
    const members: NodeName[] = all.events.where({ kind: 'joined' }).map(({ member }) => member);
    expect(new Set(members).size).toBe(6);
    const started = all.events.where({ kind: 'started' });
    const kinds: 'started'[] = started.map(({ kind }) => kind);
    const boots: number[] = started.map(({ boot }) => boot);
    expect([kinds.length, boots]).toEqual([6, [1, 1, 1, 1, 1, 1]]);
    const mixed: ('crashed' | 'removed')[] = all.events
      .where({ kind: ['crashed', 'removed'] })
      .map((event) => {
        if (event.kind === 'removed') expect(event.member satisfies NodeName).toBe('n4');
        else expect(event.boot satisfies number).toBe(1);
        return event.kind;
      });
    expect(new Set(mixed)).toEqual(new Set(['crashed', 'removed']));
    const every: SimulationEvent[] = all.events.where({ node: 'n1' });
    expect(every.length).toBeGreaterThan(0);
    // @ts-expect-error -- there is no such kind
    expect(() => all.events.where({ kind: 'vanished' })).toThrow(InputError);
    // @ts-expect-error -- a joined event has no key
    expect(all.events.where({ kind: 'joined' }).some(({ key }) => key !== undefined)).toBe(false);
  });
});

describe('the event limit', () => {
  function history(keptMax: number): History {
    return new HistoryBuilder(new History('outcomes', keptMax)).startsTogether(1, 2).sink;
  }

  test('keeps the first events and counts the rest', () => {
    const all6 = history(6);
    expect([all6.length, all6.leftOut]).toEqual([6, 0]);
    const bounded = history(4);
    expect([bounded.length, bounded.leftOut]).toEqual([4, 2]);
    expect(bounded.where({})).toEqual(all6.where({}).slice(0, 4));
  });

  test('does not count kinds that the level excludes', () => {
    const bounded = history(6);
    expect(bounded.kinds).not.toContain('sent');
    expect(bounded.leftOut).toBe(0);
  });
});

test('the history of a simulation grows while it runs', () => {
  const sim = simulation(SCENARIO).runUntil(20);
  const { events } = sim;
  const { length } = events;
  const some = [...events];
  sim.runUntil(80);
  expect(events.length).toBeGreaterThan(length);
  expect([...events].slice(0, length)).toEqual(some);
  expect(sim.finish().events).toBe(events);
});

test('the events have the usual methods of an array', () => {
  const { events } = runScenario(SCENARIO);
  const crashes = events.where({ kind: 'crashed' });
  const isCrash = ({ kind }: SimulationEvent) => kind === 'crashed';
  expect(events.filter(isCrash)).toEqual(crashes);
  expect(events.find(isCrash)).toEqual(crashes[0]);
  expect([events.some(isCrash), events.every(isCrash)]).toEqual([true, false]);
  expect(events.map((event) => event)).toEqual([...events]);
});

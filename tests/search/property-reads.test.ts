import type { NodeName } from '../../src/host/base/address';
import type { Property, RunContext } from '../../src/plugins/running/plugin-api';
import { ReadSet } from '../../src/plugins/running/read-set';
import { mergeReads, vacuityWarnings } from '../../src/search/coverage/property-reads';
import { traceReads } from '../../src/plugins/running/trace-reads';

function stateAt(step: number) {
  return Object.freeze({
    term: step,
    role: 'follower',
    log: Object.freeze(Array.from({ length: step }, () => ({ term: 1 }))),
    empty: [] as number[],
    seen: new Set([step]),
    peers: new Map([[2, { acked: step }]]),
    votes: { [`n${step}`]: true },
    bytes: Uint8Array.of(step),
    current: () => step,
  });
}
type State = ReturnType<typeof stateAt>;

function trace<T>(property: Property<T>, state: T, memory: unknown = {}, reads = new ReadSet()) {
  const run: RunContext = {
    now: 0,
    options: {},
    faults: [],
    memory,
    byAddress: new Map([[1, state]]),
  };
  const states = new Map<NodeName, unknown>([['n1', state]]);
  return traceReads(property, states, run, reads);
}

function warningOf(property: Property<State>): string | undefined {
  const reads = new ReadSet();
  for (const step of [1, 2]) expect(trace(property, stateAt(step), {}, reads)).toBe(true);
  return vacuityWarnings([{ property: 'p', constants: reads.constants }])[0];
}

const reading = (read: (state: State) => unknown) => warningOf((nodes) => !read(nodes.get('n1')!));

test.each<[string, (state: State) => unknown]>([
  ['`trem`, which was always missing', (state): unknown => Reflect.get(state, 'trem')],
  ['`role`, which was always "follower"', ({ role }) => role],
  ['`empty.length`, which was always 0', ({ empty }) => empty.some(Boolean)],
  ['`log[].term`, which was always 1', ({ log }) => log[0]!.term],
  ['`seen.length`, which was always missing', ({ seen }): unknown => Reflect.get(seen, 'length')],
  ['`peers[]`, which was always missing', ({ peers }): unknown => Reflect.get(peers, 2)],
  ['`seen`, which was always an object', ({ seen }) => Object.keys(seen)],
])('warns of a property that read only %s', (expected, read) => {
  expect(reading(read)).toContain(`it read only ${expected}.`);
});

test.each<[string, (state: State) => unknown]>([
  ['a field', ({ term }) => term],
  ['the length of a list', ({ log }) => [...log]],
  ['the members of a Set', ({ seen }) => seen.has(1)],
  ['a field of a value in a Map', ({ peers }) => peers.get(2)!.acked],
  ['the keys of an object', ({ votes }) => Object.keys(votes)],
  ['the presence of a key', ({ votes }) => 'n1' in votes],
  ['a typed array', ({ bytes }) => bytes[0]],
  ['the result of a function', ({ current }) => current()],
])('sees variation in %s', (_, read) => {
  expect(reading(read)).toBeUndefined();
});

test('warns of a property that read no state, and accepts one that uses byAddress', () => {
  expect(warningOf((nodes) => Object.values(nodes).length < nodes.size)).toContain('no field');
  expect(warningOf((_, { byAddress }) => byAddress.get(1)!.term > 0)).toBeUndefined();
});

test('keeps identity, and lets a property change neither the states nor its memory', () => {
  const entry = { term: 1 };
  const state = { log: [entry, { term: 0 }], known: new Set([entry]) };
  const memory = { leaders: new Map<number, string>(), count: 0 };
  const property: Property<typeof state> = (nodes, run) => {
    const { log, known } = nodes.get('n1')!;
    expect([known.has(log[0]!), known instanceof Set, Array.isArray(log)]).toEqual([
      true,
      true,
      true,
    ]);
    log.reverse();
    (run.memory as typeof memory).leaders.set(1, 'n1');
    return ++(run.memory as typeof memory).count > 0;
  };
  expect(trace(property, state, memory)).toBe(true);
  expect([state.log[0], memory]).toEqual([entry, { leaders: new Map(), count: 0 }]);
});

test('abandons a property that follows a cycle', () => {
  const property: Property<{ parent: NodeName | undefined }> = (nodes) => {
    for (let node = nodes.get('n1')!; node.parent;) node = nodes.get(node.parent)!;
    return true;
  };
  expect(trace(property, { parent: 'n1' })).toBe(false);
});

test('a value that is constant in each seed varies if the seeds differ', () => {
  const seed = (value: string) => ({ property: 'p', constants: [{ path: 'leader', value }] });
  expect(mergeReads([seed('1'), seed('1')])).toEqual([seed('1')]);
  expect(mergeReads([seed('1'), seed('2')])).toEqual([{ property: 'p' }]);
  expect(mergeReads([{ property: 'p' }, seed('1')])).toEqual([{ property: 'p' }]);
});

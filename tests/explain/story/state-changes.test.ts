import { diffStates, formatChange, snapshotOf } from '../../../src/explain/format/state-diff';
import { fields, keyValueStore } from '../../../src/index';
import { createPlugins } from '../../../src/scenario/builder/plugins';
import { readYaml } from '../../../src/scenario/formats/yaml/read';
import { explainedCheck, unwrap } from '../../support/explained-runs';

const cyclic: Record<string, unknown> = { a: 2 };
cyclic['self'] = cyclic;

test.each([
  [{ a: NaN, b: [{}] }, { a: NaN, b: [{}] }, []],
  [1, 'x', ['state: 1 → "x"']],
  [{ a: 1 }, { b: null }, ['a: 1 → none', 'b: none → null']],
  [{ log: [{ t: 1 }, { t: 1 }] }, { log: [{ t: 2 }] }, ['log: 2 → 1 entries', 'log[0].t: 1 → 2']],
  [{ votes: new Set([1]) }, { votes: new Set([1, 3]) }, ['votes: [1] → [1, 3]']],
  [new Map(), new Map([['constructor', 1]]), ['constructor: none → 1']],
  [{ a: 1 }, cyclic, ['a: 1 → 2']],
])('describes change %#', (before, after, phrases) => {
  expect(diffStates(snapshotOf(before), snapshotOf(after)).map(formatChange)).toEqual(phrases);
});

/** n1 relies on an entry that it gave to n2 two seconds earlier. A delete removes it in place. */
const store = keyValueStore({
  name: 'forgetful',
  messages: { push: { fields: {} }, pop: { fields: { count: fields.counter } } },
  invariants: {
    kept: (states: ReadonlyMap<string, { log: object[]; isSure: boolean }>) =>
      states.get('n1')?.isSure !== true || states.get('n2')!.log.length > 0 || 'n2 lacks it',
  },
  create(host) {
    const state = { log: [] as object[], isSure: false };
    if (host.self === 1) {
      for (const to of [2, 3])
        host.setTimer(1000, () => {
          host.send(to, { kind: 'push' });
        });
      host.setTimer(3000, () => (state.isSure = true));
    }
    return {
      onOperation() {
        host.send(2, { kind: 'pop', count: 1 });
      },
      onMessage: (_, { kind }) => (kind === 'push' ? state.log.push({}) : state.log.pop()),
      inspect: () => state,
    };
  },
});

test.each([
  ['workload: { operations: [{ at: 2s, operation: delete, key: k }] }', 'n2 pop {count: 1}'],
  ['faults: [{ at: 2s, crash: { nodes: n2, restartAfter: 100ms } }]', 'n2 restart'],
])('shows the last change to a node that an invariant reads, with %s', (step, handler) => {
  const yaml = `duration: 4s\ncluster: { nodes: 3, replication: {} }\nexpect: [invariants]\n${step}`;
  const file = readYaml('x.yaml', Buffer.from(yaml), [], createPlugins({ store }));
  const { lines } = explainedCheck(file.scenarioFor('1'), '1', 'invariants')[0]!;
  const text = unwrap(lines)
    .replace(/\S+\.ts:\d+ /g, '')
    .replace(/ +/g, ' ');
  const last = text.slice(text.indexOf(handler));
  expect(last).toMatch(/log: 1 → 0 entries.* n1 .*isSure: false → true/s);
  // The property does not read n3, which matters only if it coordinates the delete.
  expect(text.includes('n3 push')).toBe(text.includes('n3 delete'));
});

test('handlers share the snapshots of a large state, and the story still has the exact change', () => {
  const HANDLERS = 1000;
  let snapshots = 0;
  const large = keyValueStore({
    name: 'large',
    messages: {},
    settleTime: '1s',
    eventually: { idle: (states: ReadonlyMap<string, object>) => states.size === 0 },
    create(host) {
      const state = { mode: 'old', log: Array<number>(20_000).fill(0) };
      for (let i = 1; i <= HANDLERS; i++)
        host.setTimer(i, () => (state.mode = i < 777 ? 'old' : 'new'));
      const log = {
        [Symbol.iterator]: () => (snapshots++, state.log.values()),
      };
      return {
        onOperation: () => undefined,
        onMessage: () => undefined,
        inspect: () => ({ mode: state.mode, log }),
      };
    },
  });
  const yaml = 'duration: 2s\ncluster: { nodes: 1, replication: { n: 1 } }\nexpect: [eventually]';
  const file = readYaml('x.yaml', Buffer.from(yaml), [], createPlugins({ store: large }));
  const { lines } = explainedCheck(file.scenarioFor('1'), '1', 'eventually')[0]!;
  expect(unwrap(lines).replace(/ +/g, ' ')).toMatch(/777 ms n1 [^\n]*mode: "old" → "new"/);
  expect(snapshots).toBeLessThan(HANDLERS / 5);
});

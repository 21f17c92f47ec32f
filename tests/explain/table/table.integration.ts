/** Compares the tables of broken stores and protocols with runs in which those report on themselves. */

import { explainCheck } from '../../../src/explain/explain-failure';
import { runPasses } from '../../../src/explain/explain-run';
import type { Cell, Stack, Table, TableRow } from '../../../src/explain/model/table';
import { sectionOf } from '../../../src/explain/model/types';
import { formatBrief, SCREEN_LINES } from '../../../src/explain/render/brief';
import { EVENT_LEVELS } from '../../../src/history/history';
import type { EventSink, EventView } from '../../../src/host/base/events';
import { loadScenario } from '../../../src/inputs/load-scenario';
import type { Scenario } from '../../../src/scenario/model/scenario';
import { tempDirectoryPerTest } from '../../support/cli-program';
import { unwrap } from '../../support/explained-runs';
import { runCli } from '../../support/run-cli';
import { runWith } from '../../support/random-plans';
import { scaledTrials } from '../../support/trials';
import { writeFailingStore } from '../../viewer/failing-store';
import { protocolSource, storeSource, type Variant, withLinesReported } from './broken-plugins';

const a = tempDirectoryPerTest();

const storeRun = (check: string) => `duration: ${check === 'stabilizes' ? 45 : 13}s
cluster: { nodes: 5, membership: { period: 200ms, fail: 600ms, remove: 1500ms }, replication: {} }
network: { latency: { distribution: uniform, min: 1ms, max: 40ms } }
workload: { clients: 2, from: 2s, to: 8s, ratePerClient: 5/s, keys: 6, retries: 0, mix: { read: 30%, put: 50%, delete: 20% } }
faults:
  - { at: 3s, link: { loss: 30%, duplicate: 10%, messages: [write, done], for: 3s } }
  - { at: 7s, crash: { random: 1, restartAfter: 3s } }`;

const PROTOCOL_RUN = `duration: 25s
cluster: { nodes: 5 }
network: { latency: { distribution: uniform, min: 1ms, max: 40ms } }
faults:
  - { at: 2s, link: { loss: 30%, for: 3s } }
  - { at: 6s, pause: { nodes: n2, for: 2500ms } }
  - { at: 10s, crash: { random: 1 } }`;

let files = 0;

function load(kind: string, source: string, yaml: string, check: string): Scenario {
  const name = `p${++files}.js`;
  a.here.write(name, source);
  a.here.write('s.yaml', `${kind}: ./${name}\n${yaml}\nexpect: [${check}]`);
  return loadScenario(a.here.at('s.yaml'));
}

function explain(scenario: Scenario, seed: string, check: string) {
  const [found] = runPasses({ scenario, seed }, explainCheck(scenario, check, { reruns: false }));
  const lines = formatBrief(found!.explanation, scenario, SCREEN_LINES);
  return { ...found!, lines, table: sectionOf(found!.explanation, 'table')! };
}

/** What a node's `inspect` returned after a handler; undefined once it is down. */
interface Snapshot {
  readonly event: number;
  readonly node: number;
  readonly state?: Readonly<Record<string, unknown>> | null;
}

/** Runs the plug-in that reports its lines. The IDs are those that the events have without the reports. */
function observe(scenario: Scenario, seed: string, part: 'store' | 'members') {
  const ids = new Map<number, number>();
  const causes = new Map<number, number>();
  const lines = new Map<number, Set<number>>();
  const snapshots: Snapshot[] = [];
  const sink: EventSink = {
    kinds: EVENT_LEVELS.messages,
    on({ id, kind, cause, node, data }: EventView) {
      const handler = ids.get(cause) ?? 0;
      if (kind === 'measured')
        lines.set(handler, (lines.get(handler) ?? new Set()).add(data.sample));
      else causes.set(ids.set(id, ids.size + 1).size, handler);
      if (kind === 'crashed') snapshots.push({ event: ids.size, node });
    },
    afterHandler(_, node, reactor) {
      if (node > scenario.cluster.nodes) return;
      const state = (reactor.inspect() as Record<string, object | undefined>)[part];
      snapshots.push({ event: ids.size, node, state: state ? { ...state } : null });
    },
  };
  runWith(scenario, seed, [sink]);
  return { causes, lines, snapshots };
}

function expectedCell(
  { kind, name }: Table['subject'],
  node: number,
  state: Snapshot['state'],
): Cell {
  if (state === undefined) return { state: 'down' };
  if (state === null) return { state: 'recovering' };
  if (kind === 'member')
    return {
      state: name === `n${node}` ? 'alive' : ((state[name.slice(1)] ?? 'absent') as 'alive'),
    };
  const { value } = (state[name] ?? {}) as { value?: string };
  if (value !== undefined) return { state: 'value', value };
  return { state: name in state ? 'tombstone' : 'absent' };
}

/** Returns the number of citations that it has checked. */
function compare(
  table: Table,
  source: string,
  { causes, lines, snapshots }: ReturnType<typeof observe>,
) {
  const text = source.split('\n');
  let checked = 0;
  const expectRan = (row: TableRow, stack: Stack, handler: number, statement: RegExp) => {
    const cited = stack.map(({ line }) => line);
    expect({ row, unseen: cited.filter((line) => !lines.get(handler)?.has(line)) }).toEqual({
      row,
      unseen: [],
    });
    expect({ row, statement: text[cited[0]! - 1] }).toEqual({
      row,
      statement: expect.stringMatching(statement) as unknown,
    });
    checked++;
  };
  for (const row of table.rows) {
    // A lost message comes after the whole handler that sent it.
    const isInHandler = row.kind === 'lost' && !row.effects[0]!.text.includes('nobody');
    const end = isInHandler
      ? snapshots.find(({ event }) => event >= row.event)!.event
      : row.lastEvent;
    const cells = table.nodes.map((_, i) => {
      const latest = snapshots.findLast(({ event, node }) => node === i + 1 && event <= end);
      return expectedCell(table.subject, i + 1, latest?.state);
    });
    expect(row).toEqual({ ...row, cells });
    const cause = causes.get(row.event)!;
    if (row.input === 'timer') expectRan(row, row.origin!.stack, cause, /setTimer/);
    else if (row.origin?.stack.length)
      expectRan(row, row.origin.stack, causes.get(cause)!, /host\.send/);
    for (const { text: effect, stack } of row.kind === 'handler' ? row.effects : []) {
      const statement = STATEMENTS.find(([words]) => words.test(effect))?.[1];
      // A change in `create` has no line.
      if (statement && (row.input !== 'recovered' || stack.length > 0))
        expectRan(row, stack, row.event, statement);
    }
  }
  return checked;
}

const STATEMENTS = [
  [/^stored/, /table\.set/],
  [/^dropped/, /table\.delete/],
  [/^sent/, /host\.send/],
  [/(^|: )(ok|unknown)$/, /respond/],
  [/^(alive|suspected|removed|reported)/, /updateView/],
] as const;

type Case = [kind: 'store' | 'protocol', check: string, Variant];

test.each<Case>([
  ['store', 'writesReachQuorum', { bug: 'needs one reply' }],
  ['store', 'writesReachQuorum', { bug: 'keeps the last', isAsync: true }],
  ['store', 'writesReachQuorum', { bug: 'drops at once', hasDisk: true }],
  ['store', 'coordinatorsAnswer', { bug: 'is silent after a timeout' }],
  ['store', 'stabilizes', { bug: 'never copies' }],
  ['store', 'linearizable', { bug: 'has no tombstones', isAsync: true, hasDisk: true }],
  ['store', 'stabilizes', { bug: 'garbles its disk', isAsync: true, hasDisk: true }],
  ['protocol', 'noFalseRemovals', { bug: 'is impatient' }],
  ['protocol', 'failedRemoved', { bug: 'never removes', isAsync: true }],
  ['protocol', 'viewsAgree', { bug: 'never readmits' }],
  ['protocol', 'newerIncarnations', { bug: 'keeps its incarnation', isAsync: true }],
])('the table of a %s that fails %s is true: %j', (kind, check, variant) => {
  const isStore = kind === 'store';
  const source = (isStore ? storeSource : protocolSource)(variant);
  const yaml = isStore ? storeRun(check) : PROTOCOL_RUN;
  const [plain, reporting] = [source, withLinesReported(source)].map((each) =>
    load(kind, each, yaml, check),
  );
  let citations = 0;
  for (
    let seed = 1, failures = 0;
    failures < scaledTrials(20, 1) && seed <= scaledTrials(40, 4);
    seed++
  ) {
    const { verdict, table, lines } = explain(plain!, `${seed}`, check);
    if (verdict.verdict !== 'fail') continue;
    failures++;
    citations += compare(
      table,
      source,
      observe(reporting!, `${seed}`, isStore ? 'store' : 'members'),
    );
    expect(lines.length).toBeLessThanOrEqual(SCREEN_LINES);
    expect(lines.filter(({ length }) => length > 80)).toEqual([]);
  }
  expect(citations).toBeGreaterThan(0);
});

test('a hundred observers fit on a screen, which says what it has left out', () => {
  const source = protocolSource({ bug: 'never removes' }).replace(
    'to <= 5',
    'to <= (host.self === 7 ? 100 : 0)',
  );
  const yaml = 'duration: 20s\ncluster: { nodes: 100 }\nfaults: [{ at: 1s, crash: n7 }]';
  const { lines } = explain(load('protocol', source, yaml, 'failedRemoved'), '1', 'failedRemoved');
  expect(lines.filter(({ length }) => length > 80)).toEqual([]);
  expect(lines.length).toBeLessThanOrEqual(SCREEN_LINES);
  expect(unwrap(lines)).toMatch(/ n1 .* n7 .*n7: crashed.*Left out .*9\d columns\.$/s);
});

test('a value that expires between two handlers is blamed on neither', () => {
  const source = storeSource({ bug: 'never copies' }).replace(
    'Array.from(table, ',
    'Array.from([...table].filter(([, { stamp }]) => host.wallNow() < stamp / 100 + 1000), ',
  );
  const yaml = `duration: 9s
cluster: { nodes: 3, replication: {} }
workload:
  operations:
    - { at: 5s, operation: put, key: k, value: v, ttl: 1s, coordinator: n1 }
    - { id: late, at: 8s, operation: read, key: k, coordinator: n2 }`;
  const scenario = load('store', source, yaml, 'outcome: { operation: late, is: fail }');
  const { rows } = explain(scenario, '1', 'outcome').table;
  expect(rows.flatMap(({ effects }) => effects.map(({ text }) => text))).not.toContain('dropped');
  expect(rows.at(-1)!.cells).toEqual(Array(3).fill({ state: 'absent' }));
});

/** Syncs each write, but recovers no tombstone. */
const FORGETFUL = storeSource({ bug: 'forgets deletes', isAsync: true, hasDisk: true }).replace(
  "if (message.kind === 'write')",
  "host.disk.sync(); if (message.kind === 'write')",
);
const POWER_FAILURE = `duration: 12s
cluster: { nodes: 3, replication: {} }
workload:
  operations:
    - { at: 5s, operation: put, key: k, value: v, coordinator: n1 }
    - { at: 7s, operation: delete, key: k, coordinator: n1 }
    - { at: 11s, operation: read, key: k, coordinator: n1 }
faults:
  - { at: 6500ms, link: { loss: 100%, to: n3, messages: [write], for: 1s } }
  - { at: 8s, crash: { nodes: [n1, n2, n3], restartAfter: 1ms, unsynced: lost } }`;

test('rows tell of a power failure, and of what each node has recovered', () => {
  const [plain, reporting] = [FORGETFUL, withLinesReported(FORGETFUL)].map((each) =>
    load('store', each, POWER_FAILURE, 'deletesStayDeleted'),
  );
  const { table, lines, explanation } = explain(plain!, '1', 'deletesStayDeleted');
  expect(compare(table, FORGETFUL, observe(reporting!, '1', 'store'))).toBeGreaterThan(0);
  for (const [i, row] of table.rows.entries()) {
    const before = (table.rows[i - 1] ?? row).cells;
    const cells = row.cells.map((cell, j) =>
      row.nodes.includes(table.nodes[j]!) ? cell : before[j],
    );
    expect(row).toEqual({ ...row, cells });
  }
  expect(unwrap(lines)).toMatch(
    /n1, n2, n3: lost power.*n1, n2: recovered ⇒ without the tombstone/s,
  );
  expect(JSON.stringify(table)).not.toContain('fsync');

  const short = formatBrief(explanation, plain!, 12);
  expect(short.length).toBeLessThanOrEqual(12);
  expect(short[0]).toMatch(/^A read of "k" returned "v"/);
  expect(short.map((line) => line.trim())).toContain('...');
});

test('a recovery is not taken for a write, and cites no later line', () => {
  const source = storeSource({ bug: 'never copies', isAsync: true, hasDisk: true });
  const yaml = `duration: 45s
cluster: { nodes: 3, replication: {} }
workload:
  operations:
    - { at: 5s, operation: put, key: k, value: v1, coordinator: n1 }
    - { at: 7s, operation: put, key: k, value: v2, coordinator: n1 }
faults: [{ at: 6s, leave: { nodes: n2, restartAfter: 2s } }]`;
  const { lines } = explain(load('store', source, yaml, 'stabilizes'), '1', 'stabilizes');
  expect(unwrap(lines)).toMatch(/Since the write at 7 s, no node has sent n2/);

  const encoding = storeSource({ bug: 'ignores copies', hasDisk: true })
    .replace(
      "{ kind: 'copy', key, ...held }",
      "{ kind: 'copy', key: JSON.stringify([key]), ...held }",
    )
    .replace('keep(message);', "if (message.kind === 'copy') return; keep(message);");
  const told = unwrap(
    explain(load('store', encoding, yaml, 'stabilizes'), '1', 'stabilizes').lines,
  );
  expect(told).toMatch(/n2: copy from n\d's onMembershipChange/);
  expect(told).not.toContain('no node has sent');

  const garbling = storeSource({ bug: 'garbles its disk', isAsync: true, hasDisk: true });
  const { table } = explain(load('store', garbling, yaml, 'stabilizes'), '1', 'stabilizes');
  const { effects } = table.rows.find(({ input }) => input === 'recovered')!;
  expect(effects).toEqual([{ text: 'stored', stack: [] }]);
});

/** Reads every replica, and then gives all of them the oldest copy. */
const BACKWARDS = `const { fields, keyValueStore } = require('ringsim');
const entry = { fields: { key: fields.text(9), value: fields.text(9) } };
module.exports = keyValueStore({
  name: 'backwards', transparent: true, operations: ['put', 'read'],
  messages: { ask: entry, held: entry, copy: entry },
  create(host) {
    const table = new Map();
    const tell = (kind, key, value) => [1, 2, 3].forEach((to) => host.send(to, { kind, key, value }));
    let read;
    return {
      onOperation({ type, key, value }, respond) {
        tell(type === 'put' ? 'copy' : 'ask', key, value ?? '');
        if (type === 'put') return respond('ok');
        const values = [];
        read = { values, respond };
        host.setTimer(100, () => tell('copy', key, values.sort()[0]));
      },
      onMessage(from, { kind, key, value }) {
        if (kind === 'copy') table.set(key, value);
        else if (kind === 'ask') host.send(from, { kind: 'held', key, value: table.get(key) });
        else if (read.values.push(value) === 2) read.respond('ok', read.values.sort()[1]);
      },
      stored: () => [...table],
    };
  },
});`;

test('the replies of a read are shown if its repair has brought an earlier write back', () => {
  const yaml = `duration: 7s
cluster: { nodes: 3, replication: {} }
workload:
  operations:
    - { at: 3s, operation: put, key: k, value: v1, coordinator: n1 }
    - { at: 3500ms, operation: read, key: k, coordinator: n3 }
    - { at: 4500ms, operation: put, key: k, value: v2, coordinator: n1 }
    - { at: 5s, operation: read, key: k, coordinator: n2 }
    - { at: 6s, operation: read, key: k, coordinator: n1 }
faults: [{ at: 4s, link: { loss: 100%, to: n3, messages: [copy], for: 900ms } }]`;
  const check = 'acknowledgedWritesSurvive';
  const { lines, table } = explain(load('store', BACKWARDS, yaml, check), '1', check);
  expect(lines.length).toBeLessThanOrEqual(SCREEN_LINES);
  expect(unwrap(lines)).toMatch(
    /n2: held from n\d's ask \S+ \{value: "v2"\}.*n2: held from n3's ask \S+ \{value: "v1"\}.*copy from n2's timer/s,
  );
  const rowsOf = (node: string) =>
    table.rows.filter(({ nodes, input }) => nodes.join() === node && /^(held|$)/.test(input));
  // The earlier read has only its result.
  expect([rowsOf('n2').length, rowsOf('n3').length]).toEqual([3, 1]);

  // The timer of a read that has been answered owes no response.
  const cited = explain(load('store', BACKWARDS, yaml, 'linearizable'), '1', 'linearizable');
  expect(JSON.stringify(cited.table)).not.toContain('no response');

  // The replies before a sound repair would only take the room of other rows.
  const forwards = BACKWARDS.replace('values.sort()[0]', 'values.sort().at(-1)');
  const late = yaml.replace('at: 6s,', 'id: late, at: 6s,');
  const outcome = 'outcome: { operation: late, is: fail }';
  const { rows } = explain(load('store', forwards, late, outcome), '1', 'outcome').table;
  expect(rows.filter(({ nodes, input }) => nodes[0] === 'n2' && input.startsWith('held'))).toEqual(
    [],
  );
});

test('the table of a key has no routine reply about another', () => {
  writeFailingStore(a.here);
  const { table } = explain(loadScenario(a.here.at('x.yaml')), '1', 'acknowledgedWritesSurvive');
  expect(table.subject.name).toBe('cart');
  expect(JSON.stringify(table)).not.toContain('plum');
});

test('a message that a schedule leaves undelivered is not blamed on a cut', () => {
  const yaml = `duration: 25s
cluster: { nodes: 5 }
schedule: { until: 1s, pause: true, steps: [{ wake: n1 }] }
faults: [{ at: 2s, crash: n1 }]`;
  const scenario = load(
    'protocol',
    protocolSource({ bug: 'never removes' }),
    yaml,
    'failedRemoved',
  );
  const text = JSON.stringify(explain(scenario, '1', 'failedRemoved').table);
  expect(text).toContain('lost (the schedule ended first)');
});

test('a run lists no generated step as having had no effect', async () => {
  a.here.write('mine.js', storeSource({ bug: 'none' }));
  const args = ['run', 'mine.js', '--seed', '3', '--faults'];
  expect((await runCli(a.here, ...args, '--json')).stdout).toMatch(/"idleSteps":\s*\[\s*\{/);
  expect((await runCli(a.here, ...args)).stdout).not.toContain('had no effect');
});

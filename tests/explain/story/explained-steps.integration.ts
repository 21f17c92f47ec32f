import chord from '../../../examples/chord/chord';
import gossip from '../../../examples/gossip-membership';
import { formatMessage } from '../../../src/explain/format/message-fields';
import { CallGraph } from '../../../src/explain/trace/call-graph';
import { EVENT_LEVELS, History } from '../../../src/history/history';
import { fields, keyValueStore, membershipProtocol } from '../../../src/index';
import { loadImported } from '../../../src/plugins/loading/load-plugin';
import { createPlugins } from '../../../src/scenario/builder/plugins';
import { readYaml } from '../../../src/scenario/formats/yaml/read';
import { causeOf } from '../../../src/search/report/cause';
import { explained, explainedCheck, unwrap } from '../../support/explained-runs';
import { runWith } from '../../support/random-plans';

type Plugins = Parameters<typeof createPlugins>[0];

function scenarioWith(plugins: Plugins, yaml: string) {
  return readYaml('x.yaml', Buffer.from(yaml), [], createPlugins(plugins)).scenarioFor('1');
}

function explain(plugins: Plugins, yaml: string, check: string): string {
  const { verdict, lines } = explainedCheck(scenarioWith(plugins, yaml), '1', check)[0]!;
  expect(verdict.verdict).toBe('fail');
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
  return flatten(lines);
}

/** Undoes wrapping and alignment, and drops the source lines. */
function flatten(lines: readonly string[]): string {
  return unwrap(lines)
    .replace(/\S+\.ts:[\d<]+\)? /g, '')
    .replace(/ +/g, ' ');
}

const cell = { fields: { op: fields.counter, value: fields.text(100) } };

/** A register on n3, which treats a retry as a new write. */
function register(waitsForSync: boolean) {
  const store = keyValueStore({
    name: 'register',
    messages: { access: cell, done: cell },
    records: { access: cell },
    create(host) {
      let current = host.disk.recovered.at(-1)?.value ?? '';
      const waiting: ((value: string) => void)[] = [];
      return {
        onOperation({ value }, respond) {
          host.send(3, { kind: 'access', op: waiting.length, value });
          waiting.push((found) => {
            respond(found === '' ? 'notFound' : 'ok', found);
          });
        },
        onMessage(from, message) {
          if (message.kind === 'done') {
            waiting[message.op]!(message.value);
            return;
          }
          if (message.value !== '') host.disk.append(message);
          const value = (current = message.value || current);
          const reply = () => {
            host.send(from, { kind: 'done', op: message.op, value });
          };
          if (waitsForSync) host.disk.sync(reply);
          else reply();
        },
      };
    },
  });
  return { store };
}

const CLUSTER = 'duration: 4s\ncluster: { nodes: 3, replication: {} }\n';
const putAndRead = (crash: string) => `${CLUSTER}disk: { fsync: 5ms }
workload:
  operations:
    - { at: 1s, operation: put, key: k, value: v, coordinator: n1 }
    - { at: 3s, operation: read, key: k, coordinator: n2 }
faults: [{ at: 2s, crash: { nodes: n3, restartAfter: 100ms, ${crash} } }]
expect: [linearizable]`;

test('names the handler that acknowledged a write before its sync', () => {
  const text = explain(register(false), putAndRead('unsynced: lost'), 'linearizable');
  expect(text).toMatch(
    /n3: access from n1's onOperation \[its append was not synced before the crash].*sent done/,
  );
  expect(text).toContain('appended to disk (not synced before the crash at 2 s)');
  expect(text).toContain(
    'n3 access {op: 0, value: ""} from n2 ⇒ sent done {op: 0, value: ""} to n2',
  );
});

test('does not blame a handler that waited for its sync', () => {
  const text = explain(register(true), putAndRead('wipe: true'), 'linearizable');
  expect(text).toContain('from n1 ⇒ appended to disk; synced; sent done');
  expect(text).not.toContain('not synced');
  expect(text).toMatch(/started the put.*started the read/s);
});

test('shows an operation that damaged the key, although the check does not cite it', () => {
  const store = keyValueStore({
    name: 'write-back',
    messages: { access: cell, done: cell },
    create(host) {
      let current = '';
      return {
        onOperation({ type, value }, respond) {
          if (type === 'read') host.send(1, { kind: 'access', op: 0, value: current });
          else current = value;
          respond(current === '' ? 'notFound' : 'ok', current);
        },
        onMessage(from, message) {
          if (message.kind === 'done') return;
          current = message.value;
          host.send(from, { ...message, kind: 'done' });
        },
      };
    },
  });
  const yaml = `${CLUSTER}network: { latency: 50ms }
workload:
  operations:
    - { at: 990ms, operation: read, key: k, coordinator: n2 }
    - { at: 1s, operation: put, key: k, value: v, coordinator: n1 }
    - { at: 3s, operation: read, key: k, coordinator: n1 }
expect: [linearizable]`;
  expect(explain({ store }, yaml, 'linearizable')).toContain(
    `1.04 s n1: access from n2's onOperation {op: 0, value: ""}`,
  );
});

test('shows the effects of the call that the explained event begins', () => {
  const scenario = scenarioWith(register(true), putAndRead('wipe: true'));
  const history = new History('messages');
  runWith(scenario, '1', [history]);
  const [arrival] = history.where({ kind: 'delivered', type: 'access' });
  expect(flatten(explained(scenario, '1', arrival!.id))).toContain(
    '1.001 s n3 access {op: 0, value: "v"} from n1 ⇒ appended to disk',
  );
});

test('shows both attempts of a write that a retry completed twice', () => {
  const yaml = `${CLUSTER}workload: { clients: 3, from: 500ms, ratePerClient: 10/s, keys: 1, mix: { read: 70%, put: 30% } }
faults: [{ id: slow, at: 400ms, link: { to: n1, latency: 2500ms, for: 600ms } }]
expect: [linearizable]`;
  const text = explain(register(true), yaml, 'linearizable');
  expect(text).toMatch(/n[23]: [^\n]*put ("[^"]+"): ok.*\s3[\d.]* s n1: repeated put \1: ok/s);
  expect(text).toMatch(/n1: repeated put \S+ \[sent at \d+ ms] ⇒ sent access/);
});

test.each([true, false])('shows both elections of a double vote (events: %s)', (hasEvents) => {
  const term = { fields: { term: fields.counter } };
  const store = keyValueStore({
    name: 'election',
    messages: { ask: term, vote: term },
    events: { elected: term },
    create(host) {
      let isLeader = false;
      host.setTimer(1000 * host.self, () => {
        host.send(3, { kind: 'ask', term: 7 });
      });
      return {
        onOperation: () => undefined,
        onMessage(from, { kind }) {
          if (kind === 'ask') host.send(from, { kind: 'vote', term: 7 });
          else isLeader = true;
          if (isLeader && hasEvents) host.record({ kind: 'elected', term: 7 });
        },
        inspect: () => isLeader,
      };
    },
    invariants: { oneLeader: (nodes) => [...nodes.values()].filter(Boolean).length < 2 },
  });
  const text = explain({ store }, CLUSTER, 'invariants');
  expect(text).toContain(
    'n3 sent vote {term: 7} to n1 at 1.001 s, and its ask handler sent the same to n2 at 2.001 s.',
  );
  expect(text).toMatch(/n1 timer \(set at boot\) ⇒ sent ask.*n2 timer \(set at boot\) ⇒ sent ask/s);
  expect(text).not.toContain('joinRequest');
});

test("shows a custom protocol's last messages before a removal, and the fault that hit them", () => {
  const yaml = `duration: 15s
cluster: { nodes: 2 }
faults: [{ id: mute, at: 3s, link: { from: n2, loss: 100% } }]
expect: [noFalseRemovals]`;
  expect(explain({ protocol: gossip }, yaml, 'noFalseRemovals')).toMatch(
    /n1 table .* from n2.*sent table \{entries: .* to n1 \(never received: 100% loss set by step "mute"\)/s,
  );
});

test('bounds the fields of a message', () => {
  expect(formatMessage('m', { list: [1, 2, 3, 4, 5], none: undefined })).toBe(
    'm {list: [1, 2, 3, 2 more]}',
  );
  expect(formatMessage('m', { list: Array(3).fill('ab'.repeat(90)) }).length).toBeLessThan(210);
});

describe('a node that times out while messages wait', () => {
  const protocol = membershipProtocol({
    name: 'impatient',
    ownsNode: true,
    links: { reliable: true },
    messages: { go: { fields: {} }, work: { fields: { n: fields.counter } } },
    create(host) {
      let isDone = false;
      if (host.self === 2)
        host.setTimer(10, () => {
          host.send(1, { kind: 'go' });
          for (const n of [1, 2, 3]) host.send(3, { kind: 'work', n });
        });
      return { onMessage: () => host.setTimer(50, () => (isDone = true)), inspect: () => isDone };
    },
    invariants: { waits: (nodes) => nodes.get('n1') !== true },
  });
  const explainWith = (more: string) =>
    explain({ protocol }, `duration: 1s\ncluster: { nodes: 3 }\n${more}`, 'invariants');

  test('in a timed run', () => {
    const text = explainWith('faults: [{ at: 5ms, partition: { groups: [[n2], [n3]] } }]');
    expect(text).toMatch(/3 11 ms n1 go from n2 4 61 ms n1 timer \(set in step 3\)/);
    expect(text).toContain(
      'work {n: 1} from n2 to n3, sent at 10 ms (held by step "partition at 5ms"), and 2 later ones',
    );
  });

  test('in a schedule', () => {
    const text = explainWith(`schedule:
  pause: true
  steps: [{ at: 20ms, wake: n2 }, { at: 30ms, deliver: go, from: n2, to: n1 }, { at: 90ms, wake: n1 }]`);
    expect(text).toContain('3 90 ms n1 timer (set in step 2)');
    expect(text).toMatch(/had not arrived:\s+work {n: 1} from n2 to n3, sent at 20 ms/);
  });

  test('in a schedule whose steps run no handler', () => {
    const text = explainWith(`schedule:
  steps:
    - { at: 5ms, deliver: go, from: n2, to: n1 }
    - { at: 6ms, stall: n3 }
    - { at: 30ms, deliver: go, from: n2, to: n1 }`);
    expect(text).toContain(
      'no handler: At 5 ms, n1 did not receive go from n2. At 6 ms, n3 stopped syncing its disk.\n',
    );
  });
});

test('explain has every row of the short report', () => {
  const scenario = scenarioWith(register(true), putAndRead('wipe: true'));
  const rowsOf = (lines: readonly string[]) =>
    lines.flatMap((line) => /^ *([\d.]+ s +n\d): /.exec(line)?.[1] ?? []);
  const rows = rowsOf(causeOf({ scenario, seed: '1' }, { check: 'linearizable' }));
  expect(rows.length).toBeGreaterThan(4);
  expect(rowsOf(explainedCheck(scenario, '1', 'linearizable')[0]!.lines)).toEqual(
    expect.arrayContaining(rows),
  );
});

test('a report keeps a key that contains a period', () => {
  const yaml = putAndRead('wipe: true').replaceAll('key: k', 'key: Mr. X');
  const scenario = scenarioWith(register(true), yaml);
  expect(flatten(causeOf({ scenario, seed: '1' }, { check: 'linearizable' }))).toContain(
    'Key "Mr. X":',
  );
});

test('a split ring is explained by the request that timed out, and not by the start-up', () => {
  const yaml = `duration: 4s
cluster: { nodes: 6 }
faults: [{ at: 3s, partition: { groups: [[n1, n4, n5], [n2, n3, n6]], for: 500ms } }]`;
  const text = explain({ store: loadImported(chord) }, yaml, 'invariants');
  expect(text).toContain('never received: link cut');
  expect(text).not.toMatch(/n\d started/);
});

test('a revived member fails newerIncarnations, without earlier rounds of a periodic timer', () => {
  const protocol = membershipProtocol({
    name: 'forgetful',
    ownsNode: true,
    messages: { beat: { fields: {} } },
    create(host) {
      const beat = () => {
        host.send(1, { kind: 'beat' });
        host.setTimer(100, beat);
      };
      if (host.self === 2) host.setTimer(100, beat);
      host.setTimer(350, () => {
        host.updateView(2, 'removed');
      });
      return {
        onMessage(from) {
          host.updateView(from, 'alive', 0);
        },
      };
    },
  });
  const yaml = 'duration: 1s\ncluster: { nodes: 2 }\nexpect: [newerIncarnations]';
  const text = explain({ protocol }, yaml, 'newerIncarnations');
  expect(text).toContain('effect: 1 300 ms n2 timer (set at 200 ms)');
  expect(text).toContain('n1 added n2 again at incarnation 0');
});

test('a request that the built-in node wrote in a batch keeps its own effects', () => {
  const yaml = `duration: 2s
cluster: { nodes: 3, membership: swim, replication: { n: 3, r: 1, w: 3 }, storage: { kind: log } }
disk: { fsync: 20ms }
network: { latency: 1ms }
workload:
  operations:
    - { at: 1000ms, operation: put, key: a, value: '1', coordinator: n1 }
    - { at: 1003ms, operation: put, key: b, value: '2', coordinator: n1 }
    - { at: 1005ms, operation: put, key: c, value: '3', coordinator: n1 }
`;
  const scenario = scenarioWith({}, yaml);
  const graph = new CallGraph([1]);
  runWith(scenario, '1', [{ kinds: EVENT_LEVELS.messages, on: graph.on.bind(graph) }]);
  const outlines = graph.calls
    .filter(({ input }) => input?.type === 'replicaRequest' && input.to === 'n2')
    .map(({ effects }) => effects.map((each) => ('key' in each ? each.key : each.kind)).join());
  expect(outlines).toEqual(['stored,stored,a,sent', 'stored,stored,b,sent', 'c,sent']);
});

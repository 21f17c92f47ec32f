import '../../../src/jest';
import { loadScenario, runScenario, searchScenario } from '../../../src';
import { tempDirectoryPerTest } from '../../support/cli-program';

const a = tempDirectoryPerTest();

function run(yaml: string) {
  a.here.write('x.yaml', `duration: 10s\n${yaml}`);
  return runScenario(loadScenario(a.here.at('x.yaml')));
}

/** Every node lists all others from its boot on. n5 starts one tick after the rest. */
function runProtocol(code: string, yaml = '', members = '') {
  a.here.write(
    'p.js',
    `module.exports = { name: 'p', messages: { m: {} }, noticeTicks: () => 1000, ${members}
      create(host, { nodes }) {
        const at = (tick, node, state) => host.setTimer(tick, () => host.updateView(node, state));
        for (const node of nodes) host.updateView(node, 'alive');
        ${code};
        return { onMessage() {}, inspect: () => ({}) };
      } };`,
  );
  return run(`protocol: p.js\ncluster: { nodes: 5 }\n${yaml}`);
}

function workload(...operations: string[]): string {
  return `workload: { operations: [${operations.map((each) => `{ key: k, ${each} }`).join()}] }`;
}

function runStore(onTtl: string, ...operations: string[]) {
  a.here.write(
    's.js',
    `module.exports = { name: 's', messages: { m: {} }, create(host) {
      let stored;
      return { onMessage() {}, onOperation({ type, value, ttlTicks }, respond) {
        if (ttlTicks > 0) { ${onTtl} }
        if (type === 'put') stored = value;
        respond(stored ? 'ok' : 'notFound', stored);
      } };
    } };`,
  );
  return run(
    `store: s.js\ncluster: { nodes: 1, replication: { n: 1, r: 1, w: 1 } }\n${workload(...operations)}`,
  );
}

const CRASH = 'faults: [{ at: 1s, crash: n3 }]';
const PUT = 'operation: put, value: a';

test.each(["at(5000, 3, 'left')", "at(1500, 5, 'removed')"])('%s is a false removal', (code) => {
  const found = runProtocol(code);
  expect(found).toHaveFalseRemovals();
  expect(found.measures.falseRemovals).toBe(4);
});

test('a node that was listed before its first start has joined', () => {
  expect(runProtocol('')).toHaveJoined('n5', { within: 0 });
});

test('dissemination lasts until a node that was added back is removed again', () => {
  const found = runProtocol(
    "at(1500, 3, 'removed'); at(1600, 3, 'alive'); at(9000, 3, 'removed')",
    CRASH,
  );
  expect(found).not.disseminationTime({ atMost: '7s' });
  expect(found).disseminationTime({ atMost: '8s' });
  expect(found).not.detectionTime({ all: '7s' });
  expect(found.measures.failures[0]!.removed).toMatchObject({ first: 500, all: 8001 });
});

test('detection never finishes if a failed node is added back and kept', () => {
  const found = runProtocol("at(1500, 3, 'removed'); at(1600, 3, 'alive')", CRASH);
  expect(found).not.detectionTime({ all: '7s' });
  expect(found).not.disseminationTime({ atMost: '7s' });
});

test('a deadline counts from the end of a window of loss', () => {
  const found = runProtocol(
    "at(2000, 3, 'removed'); at(6000, 3, 'alive')",
    'network: { loss: { probability: 100%, from: 1s, to: 5s } }',
  );
  expect(found).viewsAgree({ within: '2s' });
  expect(found).not.viewsAgree({ within: '500ms' });
});

test.each([
  ['a crash', "!nodes.has('n5') || nodes.has('n3')", CRASH],
  [
    'a remembered crash',
    'nodes.size >= (run.memory.most = Math.max(run.memory.most ?? 0, nodes.size))',
    CRASH,
  ],
  ['time', 'run.now < 5000', ''],
])('%s violates an invariant without any handler', (_, condition, faults) => {
  const members = `invariants: { holds: (nodes, run) => ${condition} },`;
  expect(runProtocol('', faults, members)).not.invariants();
});

test.each([
  ['run.now < 5000', 'fail'],
  ['run.now >= 0', 'pass'],
])('%s is polled, and an invariant with a memory is not: %s', (condition, verdict) => {
  const logs = '(run.memory.last = run.now) < 1000';
  const members = `invariants: { logs: (_, run) => ${logs}, holds: (_, run) => ${condition} },`;
  const found = expect(runProtocol('', '', members));
  (verdict === 'pass' ? found : found.not).invariants();
});

test('a value that was written again must not expire by its old TTL', () => {
  const expire = 'host.setTimer(ttlTicks, () => { stored = undefined; })';
  const found = runStore(
    expire,
    `at: 1s, ${PUT}, ttl: 2s`,
    `at: 2s, ${PUT}`,
    'at: 4s, operation: read',
  );
  expect(found).not.toBeLinearizable();
});

test('a value that was written again must expire by its new TTL', () => {
  const readOn = (node: string) =>
    run(`cluster: { nodes: 2, replication: { n: 2, r: 1, w: 1 } }
faults: [{ at: 2s, partition: { groups: [[n1], [n2]] } }]
${workload(`at: 1s, ${PUT}`, `at: 3s, ${PUT}, ttl: 1s, coordinator: n1`, `at: 9s, operation: read, coordinator: ${node}`)}`);
  expect(readOn('n1')).toBeLinearizable();
  expect(readOn('n2')).not.toBeLinearizable();
});

test('the TTL of a write that fails does not explain a missing key', () => {
  const refuse = "stored = undefined; host.setTimer(300, () => respond('refused')); return;";
  const found = runStore(
    refuse,
    `at: 1s, ${PUT}`,
    'at: 2s, operation: put, value: b, ttl: 10ms',
    'at: 2100ms, operation: read',
  );
  expect(found).not.acknowledgedWritesSurvive();
});

describe('an assertion that cannot fail is rejected:', () => {
  const read = () => runStore('', 'id: r, at: 1s, operation: read');

  test('a regular expression as an outcome', () => {
    expect(() => {
      expect(read()).toHaveOutcome('r', /ok/ as never);
    }).toThrow('invalid option /ok/');
  });

  test.each([
    [[], 'array of events'],
    [{ version: /x/ }, 'expect.stringMatching'],
  ])('the event %p', (event, message) => {
    expect(() => {
      expect(read()).toHaveEventsInOrder([event as never]);
    }).toThrow(message);
  });

  test('a generator', () => {
    expect(() => {
      searchScenario(read().scenario, { seeds: 1 }, function* () {
        yield false;
      });
    }).toThrow('must not be a generator');
  });
});

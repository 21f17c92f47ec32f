import { tempDirectoryPerTest, withoutAnnouncements } from '../../support/cli-program';
import { runCli } from '../../support/run-cli';
import { JestProject } from '../../jest/support/jest-project';

const a = tempDirectoryPerTest();
const REPORT_LINES_MAX = 45;

const ELECTION = `const { protocol } = require('ringsim');
module.exports = protocol({
  name: 'election',
  requests: { vote: {} },
  create(host, { nodes }) {
    let votedFor, votes = 0;
    console.log('loaded');
    async function ask(peer) {
      const isGranted = await host.call(peer, { kind: 'vote' }, Infinity);
      if (isGranted) votes++;
    }
    setTimeout(() => nodes.forEach(ask), 1000 * host.self);
    function vote(from) {
      console.log('asked by', from);
      votedFor ??= from;
      return votedFor === from;
    }
    return { onRequest: { vote }, inspect: () => ({ votedFor, isLeader: votes > 1 }) };
  },
  invariants: { oneLeader: (nodes) => [...nodes.values()].filter((n) => n.isLeader).length < 2 },
  tolerates: ['delay', 'restart'],
});`;

/** Two nodes pass a counter back and forth. */
const COUNTER = `const { membershipProtocol } = require('ringsim');
module.exports = membershipProtocol({
  name: 'counter',
  ownsNode: true,
  messages: { pass: {} },
  create(host) {
    let seen = 0;
    if (host.self === 1) host.setTimer(5, () => host.send(2, { kind: 'pass', count: 1 }));
    return {
      onMessage(from, { count }) {
        seen = count;
        if (count === 70) throw new RangeError('too high');
        host.send(from, { kind: 'pass', count: count + 1 });
      },
      inspect: () => ({ seen, unread: 0 }),
    };
  },
  invariants: { isLow: (nodes) => [...nodes.values()].every((node) => node.seen < 60) },
});`;

const RESTARTS = `faults: [{ at: 1500ms, crash: { nodes: [n2, n3], restartAfter: 1ms } }]
expect: [invariants]`;

const yamlOf = (nodes: number, rest = '') =>
  `protocol: ./mine.js\nduration: 5s\ncluster: { nodes: ${nodes} }\n${rest}`;

async function output(code: string, yaml: string, command: string) {
  a.here.write('mine.js', code);
  a.here.write('mine.yaml', yaml);
  const { stdout, stderr } = await runCli(a.here, ...command.split(' '));
  return (stdout + withoutAnnouncements(stderr)).replaceAll(/ +/g, ' ');
}

test('a timed run shows the steps behind the values that the property read', async () => {
  const text = await output(ELECTION, yamlOf(3, RESTARTS), 'run mine.yaml --no-logs');
  expect(text).toContain(
    'oneLeader failed (mine.js:20)\n It read isLeader: n1 true, n2 true, n3 false.',
  );
  expect(text).toContain('1 s n1 timer mine.js:12 sent vote to n1, n2, n3');
  // The line is the one that changed the state, not the first or the last of the handler.
  expect(text).toMatch(/n2 vote from n1 mine.js:15 votedFor: none → 1;\s+printed "asked by 1"/);
  expect(text).toContain('n2 restart votedFor: 1 → none');
  expect(text).toMatch(/n2 reply true from n\d mine.js:10 isLeader: false → true\n/);
});

test.each(['search mine.yaml --seeds 1', 'shrink mine.yaml'])(
  '%s tells the story once, and names the faults that it needs',
  async (command) => {
    const text = await output(ELECTION, yamlOf(3, RESTARTS), command);
    expect(text.split('\n').length).toBeLessThanOrEqual(REPORT_LINES_MAX);
    expect(text.match(/isLeader: false → true/g)).toHaveLength(2);
    expect(text).not.toMatch(/call:|body:|\[n\d|^loaded|ruled out/m);
    expect(text).toMatch(/Faults\s+needed\s+in\s+the\s+shrunk\s+run:\s+restart\./);
  },
  120_000,
);

test('a long story omits its most distant steps, and locates synchronous code', async () => {
  const yaml = yamlOf(2, 'expect: [invariants]').replace('5s', '70ms');
  const text = await output(COUNTER, yaml, 'run mine.yaml --no-logs');
  expect(text.split('\n').length).toBeLessThanOrEqual(REPORT_LINES_MAX);
  expect(text).toContain('isLow failed (mine.js:18)\n It read seen: n1 60.\n\n');
  expect(text).toMatch(/n1 pass \{count: 60\} from n2 mine.js:13 seen: 58 → 60/);
  expect(text).toMatch(/^Left out \d\d less direct steps/m);
});

test('a report of many different exceptions stays short, and names no event', async () => {
  const cases = Array.from({ length: 20 }, (_, i) => `if (kind === ${i}) throw new Error('no');`);
  const code = COUNTER.replace(
    "if (count === 70) throw new RangeError('too high');",
    `const kind = count === 50 && host.random.below(20);\n${cases.join('\n')}`,
  );
  const text = await output(code, yamlOf(2), 'search mine.yaml --no-faults --seeds 40 --jobs 1');
  expect(text.split('\n').length).toBeLessThanOrEqual(REPORT_LINES_MAX);
  expect(text).toMatch(/^\.\.\. and \d\d more/m);
  expect(text).not.toMatch(/in event|tick/);
});

test('an exception is a story too', async () => {
  const text = await output(COUNTER, yamlOf(2), 'run mine.yaml --no-logs');
  expect(text).toContain('The run crashed: RangeError: too high (mine.js:12)');
  expect(text).toContain('n1 pass {count: 70} from n2');
});

test("Jest shows the steps of a matcher's check, and shortens a long diff", () => {
  const test = `const { cluster, runScenario } = require('ringsim');
const until = (duration) => cluster({ name: 'x', nodes: 2, duration }, { protocol: require('./mine') });
test('matcher', () => expect(runScenario(until('70ms'))).invariants());
test.search(until('50ms'), { seeds: 1, faults: false, events: 'messages' }, (run) => {
  expect([...run.events.where({ kind: 'delivered' })]).toEqual([]);
});`;
  const project = new JestProject({ 'mine.js': COUNTER, 'a.test.js': test });
  const [matcher, search] = Array.from(project.run().values(), (each) => each.failureMessages[0]!);
  project.remove();
  expect(matcher).toMatch(/isLow failed \(mine.js:18\).*mine.js:13 +seen: 58 → 60/s);
  expect(search).toMatch(/at .*a\.test\.js:\d+/);
  expect(search).not.toMatch(/core\.js|evalmachine/);
  const [report = ''] = search!.split(/\n +at /);
  expect(report).toMatch(/\nReplay: .*\nFaults needed in the shrunk run: none\.$/s);
  expect(report).toMatch(/\d+ more lines.*pass \{count: \d+\} from n1/s);
  expect(report.split('\n').length).toBeLessThanOrEqual(REPORT_LINES_MAX);
}, 120_000);

test('a change in a shared helper is shown at the line that called it', async () => {
  const code = `module.exports = require('ringsim').protocol({ name: 'sum', create() {
    let sum = 0;
    const add = (amount) => { sum += amount; };
    setTimeout(() => add(1), 10);
    setTimeout(() => add(2), 20);
    return { inspect: () => ({ sum }) };
  }, invariants: { isLow: (nodes) => nodes.get('n1').sum < 3 } });`;
  const text = await output(code, yamlOf(1, 'expect: [invariants]'), 'run mine.yaml --no-logs');
  expect(text).toMatch(/mine.js:4 sum: 0 → 1\n.*mine.js:5 sum: 1 → 3/);
});

test('the step that throws has the line of the exception', async () => {
  const code = ELECTION.replace('if (isGranted) votes++', 'votes += isGranted.by.length').replace(
    'Infinity)',
    'Infinity).then((reply) => reply)',
  );
  const text = await output(code, yamlOf(3), 'run mine.yaml --no-logs');
  expect(text).toMatch(/reply true from n\d mine.js:10\n/);
});

test("the table of a store's schedule leaves out the built-in membership protocol", async () => {
  const code = `module.exports = require('ringsim').keyValueStore({
    name: 'forgetful', async: true, messages: { unused: {} },
    create: () => ({ onMessage() {}, onOperation: (_, respond) => respond('ok', 'wrong') }),
  });`;
  const yaml = `store: ./mine.js\nduration: 5s\ncluster: { nodes: 3, replication: {} }
workload: { operations: [{ at: 2s, operation: read, key: k, coordinator: n1 }] }
schedule: { from: 4s, steps: [] }\nexpect: [linearizable]`;
  const text = await output(code, yaml, 'run mine.yaml --no-logs');
  expect(text).toMatch(/^2 s +n1: read ⇒ "wrong"/m);
  expect(text).not.toMatch(/gossip|Left out/);
});

test('a short report of a stale read has the change that the read saw', async () => {
  const code = `module.exports = require('ringsim').keyValueStore({
    name: 'expiring', async: true, requests: { run: {} },
    create(host) {
      let stored;
      setTimeout(() => (stored &&= 'old'), 2500);
      return {
        async onOperation({ value }, respond) {
          const others = Array.from({ length: 20 }, () => host.call(3, { kind: 'run' }));
          const [result] = await Promise.all([host.call(2, { kind: 'run', value }), ...others]);
          respond('ok', result);
        },
        onRequest: { run: (_, { value }) => (stored = value || stored) },
        inspect: () => ({ stored }),
      };
    },
  });`;
  const yaml = `store: ./mine.js\nduration: 5s\ncluster: { nodes: 3, replication: {} }
workload:
  operations:
    - { at: 2s, operation: put, key: k, value: new, coordinator: n1 }
    - { at: 3s, operation: read, key: k, coordinator: n1 }
expect: [linearizable]`;
  const text = await output(code, yaml, 'run mine.yaml --no-logs');
  expect(text).toMatch(/stored: "new" → "old".*Left out/s);
});

test("a run's report starts with the cause, and leaves room for a long summary", async () => {
  const idle = Array.from({ length: 12 }, (_, i) => `{ at: ${i + 1}ms, start: n1 }`);
  const yaml = yamlOf(2, `expect: [invariants]\nfaults: [${idle.join()}]`).replace('5s', '70ms');
  const lines = (await output(COUNTER, yaml, 'run mine.yaml --no-logs')).trimEnd().split('\n');
  expect(lines[2]).toBe('isLow failed (mine.js:18)');
  expect(lines.length).toBeLessThanOrEqual(REPORT_LINES_MAX);
});

test('the write of a nested value that the property read outlasts later writes beside it', async () => {
  const code = `module.exports = require('ringsim').protocol({ name: 'nested', create() {
    const counts = { debt: 0, noise: 0, done: 0 };
    setTimeout(() => (counts.debt = 7), 10);
    setInterval(() => counts.noise++, 20);
    setTimeout(() => (counts.done = 1), 3010);
    return { inspect: () => ({ counts }) };
  }, invariants: { paid(nodes) { const { debt, done } = nodes.get('n1').counts; return !(done && debt) } } });`;
  const text = await output(code, yamlOf(1, 'expect: [invariants]'), 'run mine.yaml --no-logs');
  expect(text).toContain('mine.js:3 counts.debt: 0 → 7');
});

test('the values that a property read are whole if they fit, and else cut between items', async () => {
  const reportOf = async (length: number) => {
    const code = `module.exports = require('ringsim').protocol({ name: 'list', create: () => ({
      inspect: () => ({ seen: Object.fromEntries(Array.from({ length: ${length} }, (_, i) => ['node' + i, [1, 2, 3, 4, 5]])) }),
    }), invariants: { isEmpty: (nodes) => !nodes.get('n1').seen } });`;
    return (await output(code, yamlOf(1), 'run mine.yaml --no-logs')).replaceAll('\n', '');
  };
  expect(await reportOf(4)).toContain('node3: [1, 2, 3, 4, 5]}.');
  expect(await reportOf(40)).toMatch(/It read seen: n1 \{node0: \[1, 2, 3, 2 more\], .*, \.\.\./);
});

test('a schedule has times only if a timer overtakes one of its messages', async () => {
  const code = `module.exports = require('ringsim').protocol({ name: 'late', messages: { knock: {} }, create(host) {
    let [isOpen, isHeard] = [false, false];
    setTimeout(() => (host.self === 1 ? host.send(2, { kind: 'knock' }) : (isOpen = true)), 100 * host.self);
    return { onMessage: () => void (isHeard = true), inspect: () => ({ isOpen, isHeard }) };
  }, invariants: { apart: (nodes) => [...nodes.values()].every((n) => !(n.isOpen && n.isHeard)) } });`;
  const wake = '{ wake: n2 }';
  const deliver = '{ deliver: knock, from: n1, to: n2 }';
  const reportOf = (...steps: string[]) => {
    const yaml = yamlOf(2, `schedule: { steps: [{ wake: n1 }, ${steps.join()}] }`);
    return output(code, yaml, 'run mine.yaml --no-logs');
  };
  expect(await reportOf(wake, deliver)).toMatch(/^ 3 \d+ ms n2 knock from n1/m);
  expect(await reportOf(deliver, wake)).toMatch(/^ 2 n2 knock from n1/m);
});

test('a power failure says what it lost, and a handler has its line after a disk operation', async () => {
  const code = `const fs = require('fs');
  module.exports = require('ringsim').protocol({ name: 'saver', async create(host) {
    let isSaved = fs.existsSync('/tmp/state');
    if (host.boot === 1) setTimeout(async () => {
      await fs.promises.writeFile('/tmp/new', 'x');
      await fs.promises.rename('/tmp/new', '/tmp/state');
      isSaved = true;
    }, 10);
    return { inspect: () => ({ isSaved, boot: host.boot }) };
  }, invariants: { durable: (nodes) => [...nodes.values()].every((n) => n.isSaved || n.boot === 1) } });`;
  const crash = 'faults: [{ at: 1s, crash: { nodes: n1, restartAfter: 1ms, unsynced: lost } }]';
  const yaml = yamlOf(1, `disk: { latency: 2ms }\n${crash}`);
  const text = (await output(code, yaml, 'run mine.yaml --no-logs')).replaceAll('\n', '');
  expect(text).toContain('mine.js:7 isSaved: false → true');
  expect(text).toContain('the rename of new to state (directory not synced)');
});

test.each([
  ['delay', 'setTimeout(() => {}, 50);', 'isStale = true'],
  [
    'delay, pause',
    'setTimeout(() => (isExpired = true), 50);',
    'isStale = !isExpired && Date.now() - start > 200',
  ],
])(
  'a search names only the faults that the failure needs: %s',
  async (faults, timer, onSecond) => {
    const code = `module.exports = require('ringsim').protocol({ name: 'pair', messages: { a: {}, b: {} },
      tolerates: ['delay', 'partition', 'pause'],
      create(host) {
        const start = Date.now();
        let isStale = false, isExpired = false, hasA = false;
        if (host.self === 2) ${timer}
        else { host.send(2, { kind: 'a' }); setTimeout(() => host.send(2, { kind: 'b' }), 300); }
        return {
          onMessage(_, { kind }) { if (kind === 'a') hasA = true; else if (!hasA) ${onSecond}; },
          inspect: () => ({ isStale }),
        };
      },
      invariants: { fresh: (nodes) => !nodes.get('n2')?.isStale } });`;
    const command = 'search mine.yaml --fault-kinds delay,partition,pause --fail-fast --jobs 1';
    expect(await output(code, yamlOf(2), command)).toContain(
      `Faults needed in the shrunk run: ${faults}.`,
    );
  },
  120_000,
);

test('the replay of a generated run that throws does not warn about its checks', async () => {
  const code = ELECTION.replace("console.log('asked by', from);", 'if (from < votedFor) null.x;');
  const text = await output(code, yamlOf(3), 'search mine.yaml --faults --fail-fast --jobs 1');
  expect(text).toContain('After shrinking:\nThe run crashed');
  const { stdout, stderr } = await runCli(a.here, .../Replay: \S+ (.*)/.exec(text)![1]!.split(' '));
  expect(stdout).toContain('The run crashed');
  expect(stderr).not.toContain('warning');
});

test.each([
  ['', false],
  [', unsynced: lost', true],
])('an unsynced append is pointed out only before a power failure%s', async (unsynced, isShown) => {
  const code = `module.exports = require('ringsim').protocol({ name: 'log', records: { mark: {} }, create(host) {
    let isMarked = false;
    setTimeout(() => ((isMarked = true), host.disk.append({ kind: 'mark' })), 10);
    return { inspect: () => ({ isMarked, boot: host.boot }) };
  }, invariants: { kept: (nodes) => [...nodes.values()].every((n) => n.isMarked || n.boot === 1) } });`;
  const crash = `faults: [{ at: 1s, crash: { nodes: n1, restartAfter: 1ms${unsynced} } }]`;
  const text = await output(code, yamlOf(1, crash), 'run mine.yaml --no-logs');
  expect(text).toContain('isMarked: false → true');
  expect(text.includes('not synced')).toBe(isShown);
});

test('a message that the end of a schedule drops counts as a loss', async () => {
  const code = `module.exports = require('ringsim').protocol({ name: 'once', messages: { hello: {} }, create(host) {
    let isGreeted = host.self === 1;
    if (host.self === 1) setTimeout(() => host.send(2, { kind: 'hello' }), 10);
    return { onMessage: () => void (isGreeted = true), inspect: () => ({ isGreeted }) };
  }, settleTime: '1s', eventually: { greeted: (nodes) => nodes.get('n2').isGreeted } });`;
  const yaml = yamlOf(2, 'schedule: { until: 1s, steps: [] }');
  expect(await output(code, yaml, 'shrink mine.yaml')).toMatch(
    /Faults\s+needed\s+in\s+the\s+shrunk\s+run:\s+loss,\s+delay\./,
  );
});

test('tracing a property keeps the identity and the private fields of nested objects', async () => {
  const code = `class Log { #size = 2; size() { return this.#size; } }
  module.exports = require('ringsim').protocol({ name: 'jobs', create() {
    const job = { id: 1 }, state = { current: job, queue: [job], log: new Log(), limit: 2 };
    setTimeout(() => state.limit--, 10);
    return { inspect: () => state };
  }, invariants: { fits: (nodes) => [...nodes.values()].every((n) => !n.queue.includes(n.current) || n.log.size() <= n.limit) } });`;
  const text = await output(code, yamlOf(1), 'run mine.yaml --no-logs');
  expect(text).toContain('It read limit: n1 1.');
});

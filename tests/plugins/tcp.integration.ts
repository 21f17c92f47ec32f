import { resolve } from 'node:path';
import { loadScenario, runScenario } from '../../src';
import { BareCluster } from '../../src/search/order/bare-cluster';
import { BareSetup } from '../../src/search/order/bare-setup';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { sweep } from '../support/trials';

const a = tempDirectoryPerTest();

/** n2 serves `server` on port 7. At 20 ms, n1 connects to it, and runs `client`. */
function load(client: string, server: string, yaml = '', port = 7) {
  a.here.write(
    'mine.js',
    `const { fields } = require('ringsim'), net = require('node:net');
    module.exports = { name: 'mine', async: true, ownsNode: true,
      events: { noted: { fields: { value: fields.json() } } },
      create(host) {
        const note = (value) => host.record({ kind: 'noted', value });
        const watch = (socket) => socket.on('error', ({ code }) => note(code)).on('end', () => note('end'));
        if (host.self === 2) net.createServer((socket) => { watch(socket); ${server} }).listen(7);
        else if (host.boot === 1) setTimeout(() => {
          const socket = watch(net.connect(${port}, 'n2', () => note('connect')));
          ${client}
        }, 20);
        return {};
      } };`,
  );
  a.here.write('x.yaml', `protocol: mine.js\nduration: 15s\ncluster: { nodes: 2 }\n${yaml}`);
  return loadScenario(a.here.at('x.yaml'));
}

function notesOf(scenario: ReturnType<typeof load>, node = 'n1', seed = 1): string[] {
  const events = runScenario(scenario, { seed }).events.where({ kind: 'storeEvent', node });
  return events.map(({ time, fields }) => `${time} ${String(fields['value'])}`);
}

const SEEDS = Array.from({ length: 12 }, (_, i) => i + 1);
const ECHO = 'socket.pipe(socket);';
const READ = `socket.on('data', (chunk) => note(String(chunk)));`;
const WRITE_LATER = `${READ} setTimeout(() => socket.write('x'), 480);`;

test('a connection has the addresses of its nodes', () => {
  const scenario = load('', 'note([socket.remoteAddress, socket.localAddress, socket.localPort]);');
  expect(notesOf(scenario, 'n2')).toEqual(['21 10.0.0.1,10.0.0.2,7']);
});

test('bytes arrive once and in order, despite loss, duplication and reordering', () => {
  const scenario = load(
    `for (let i = 0; i < 40; i++) setTimeout(() => socket.write(i + ','), i);
    setTimeout(() => socket.end('x'.repeat(70000)), 40); ${READ}`,
    ECHO,
    'network: { loss: 20%, duplicate: 30%, latency: { distribution: uniform, min: 1ms, max: 30ms } }',
  );
  const written = Array.from({ length: 40 }, (_, i) => `${i},`).join('') + 'x'.repeat(70000);
  for (const seed of [1, 2, 3]) {
    const values = notesOf(scenario, 'n1', seed).map((note) => note.split(' ')[1]);
    expect(values.join('')).toBe(`connect${written}end`);
  }
});

test('the seed splits and joins writes', () => {
  const scenario = load(`socket.write('ab'); socket.write('cd');`, READ);
  const chunks = new Set(SEEDS.map((seed) => notesOf(scenario, 'n2', seed).join()));
  expect(chunks).toContain('23 abcd');
  expect(chunks.size).toBeGreaterThan(1);
});

test('a closed port refuses', () => {
  expect(notesOf(load('', '', '', 8))).toEqual(['22 ECONNREFUSED']);
});

test.each([
  ['{ at: 10ms, crash: { nodes: n2 } }', '22 ECONNREFUSED'],
  ['{ at: 100ms, crash: { nodes: n2, unsynced: lost } }', '22 connect'],
  [
    '{ at: 100ms, crash: { nodes: n2, unsynced: lost, restartAfter: 10ms } }',
    '22 connect,502 ECONNRESET',
  ],
  [
    '{ at: 100ms, crash: { nodes: n2, unsynced: lost, restartAfter: 900ms } }',
    '22 connect,1002 ECONNRESET',
  ],
  ['{ at: 10ms, crash: { nodes: n2, unsynced: lost, restartAfter: 90ms } }', '102 connect,502 x'],
  ['{ at: 100ms, partition: { groups: [[n1], [n2]], for: 900ms } }', '22 connect,1002 x'],
  [
    '{ at: 100ms, link: { from: n1, loss: 100%, messages: [tcp data], for: 500ms } }',
    '22 connect,702 x',
  ],
])('a client sees %s', (fault, expected) => {
  const notes = notesOf(load(WRITE_LATER, ECHO, `faults: [${fault}]`)).join();
  expect(notes).toBe(expected);
});

describe('a process crash', () => {
  const CRASH = '{ at: 100ms, crash: { nodes: n2 } }';
  const LOSS = '{ at: 20ms, link: { from: n2, loss: 100%, for: 50ms } }';

  test.each([
    ['an idle connection', READ, '', CRASH, ['22 connect,101 ECONNRESET', '22 connect,101 end']],
    [
      'a connection with lost segments, which arrive before its end',
      READ,
      `socket.write('x');`,
      `${LOSS}, ${CRASH}`,
      ['101 ECONNRESET', '222 connect,222 x,222 end'],
    ],
    [
      'a connection whose writer waits',
      'socket.resume().write(Buffer.alloc(1200000));',
      '',
      CRASH,
      ['22 connect,101 ECONNRESET'],
    ],
  ])('closes %s', (_, client, server, faults, expected) => {
    const scenario = load(client, server, `faults: [${faults}]`);
    const seen = new Set(SEEDS.map((seed) => notesOf(scenario, 'n1', seed).join()));
    expect([...seen].sort()).toEqual(expected);
  });

  test.each(
    sweep<[string, number]>(
      [
        ['end', 1],
        ['close', 0],
      ],
      [['error', 1]],
    ),
  )('makes the search of a client that reconnects on %s exit with %i', async (event, code) => {
    a.here.write(
      'mine.js',
      `const net = require('node:net');
      module.exports = require('ringsim').protocol({ name: 'mine', tolerates: ['delay', 'restart'],
        create({ self }) {
          let isStranded = false;
          const dial = () => {
            let retry;
            const redial = () => (retry ??= setTimeout(dial, 100));
            net.connect(7, 'n2').resume().on('${event}', redial)
              .on('error', ({ code }) => code === 'ECONNREFUSED' && redial())
              .on('close', () => (isStranded = !retry));
          };
          if (self === 1) dial();
          else net.createServer((socket) => socket.resume().on('error', () => {})).listen(7);
          return { inspect: () => ({ isStranded }) };
        },
        invariants: { reconnects: (nodes) => !nodes.get('n1')?.isStranded } });`,
    );
    a.here.write('x.yaml', 'protocol: mine.js\nduration: 3s\ncluster: { nodes: 2 }');
    const search = await runCli(a.here, 'search', 'x.yaml', '--faults', '--seeds=8', '--jobs=1');
    expect(search.code).toBe(code);
    for (const saved of code === 0 ? [] : /shrunk\/\S+yaml/.exec(search.stdout)!)
      expect((await runCli(a.here, 'run', saved, '--no-logs')).stdout).toContain('reconnects');
  });
});

test.each([
  ['', ''],
  ['{ at: 100ms, crash: { nodes: n2, unsynced: lost, restartAfter: 10ms } }', ',2024 ECONNRESET'],
  ['{ at: 100ms, crash: { nodes: n2, unsynced: lost } }', ',12022 ETIMEDOUT'],
])('keep-alive probes with the faults [%s]', (fault, expected) => {
  const scenario = load('socket.setKeepAlive(true, 2000);', '', `faults: [${fault}]`);
  expect(notesOf(scenario).join()).toBe(`22 connect${expected}`);
});

test('a write waits for a peer that does not read', () => {
  const scenario = load(
    `socket.write(Buffer.alloc(1200000), () => note('written'));`,
    'setTimeout(() => socket.resume(), 979);',
  );
  expect(notesOf(scenario)).toEqual(['22 connect', '1001 written']);
});

test.each([
  [
    'stepwise',
    '{ deliver: tcp data, from: n1, to: n2, duplicate: true }, { deliver: tcp data, from: n2, to: n1 }',
  ],
  ['timed', '{ at: 30ms, deliver: tcp data, from: n1, to: n2, duplicate: true }'],
])('a %s schedule neither loses nor duplicates a segment', (form, steps) => {
  const all = form === 'timed' ? steps : `{ wait: 25ms }, ${steps}`;
  const schedule = `schedule: { from: 5ms, until: 100ms, steps: [${all}] }`;
  const notes = notesOf(load(`socket.write('x'); ${READ}`, ECHO, schedule));
  expect(notes).toEqual(['22 connect', expect.stringMatching(/ x$/)]);
});

test('an unused import of net keeps the fingerprint', () => {
  const fingerprints = ['', `require('node:net');`].map((line, i) => {
    a.here.write(
      `p${i}.js`,
      `${line} module.exports = { name: 'p', async: true, ownsNode: true, requests: { ping: {} },
        create: (host) => (host.call(2, { kind: 'ping' }).catch(() => {}), { onRequest: { ping: () => 1 } }) };`,
    );
    a.here.write('x.yaml', `protocol: p${i}.js\nduration: 2s\ncluster: { nodes: 2 }`);
    return runScenario(loadScenario(a.here.at('x.yaml'))).fingerprint;
  });
  expect(fingerprints[1]).toBe(fingerprints[0]);
});

test('an explanation follows a lost segment to the handler that wrote it', async () => {
  const yaml = 'faults: [{ at: 21ms, link: { from: n1, loss: 100%, for: 5ms } }]';
  const scenario = load(`socket.write('x\\n');`, READ, yaml);
  const [note] = runScenario(scenario, { seed: 1 }).events.where({
    kind: 'storeEvent',
    node: 'n2',
  });
  const { stdout } = await runCli(
    a.here,
    'explain',
    'x.yaml',
    '--seed=1',
    `--event=${note!.id}`,
    '--full',
  );
  expect(stdout.replace(/\s+/g, ' ')).toMatch(
    /received tcp data from n1.*sent tcp data "x\\n" to n2 \(not received[^)]*\), n2/,
  );
});

test('a search shrinks a race to the steps that deliver data, and names them', async () => {
  const file = resolve('tests/search/order/tcp-lock.yaml');
  const { stdout } = await runCli(a.here, 'search', file, '--faults', '--seeds=1', '--jobs=1');
  const saved = a.here.read(/shrunk\/\S+yaml/.exec(stdout)![0]);
  expect(saved.match(/deliver: [^,]+/g)).toEqual(Array(4).fill('deliver: tcp data'));
  expect(stdout).toMatch(/n1 .*tcp data "lock" from n2/);
});

describe('a connection to a node that is down', () => {
  function loadDialer(yaml: string) {
    a.here.write(
      'mine.js',
      `const net = require('node:net');
      module.exports = require('ringsim').protocol({ name: 'mine',
        create({ self }) {
          const errors = [];
          if (self === 2) net.createServer().listen(7);
          return { errors, inspect: () => ({ errors }) };
        },
        actions: { dial: ({ errors }) => net.connect(7, 'n2').on('error', ({ code }) => errors.push(code)) },
        invariants: { accepted: (nodes) => !nodes.get('n1')?.errors.includes('ECONNREFUSED') } });`,
    );
    a.here.write('x.yaml', `protocol: mine.js\nduration: 1s\ncluster: { nodes: 2 }\n${yaml}`);
    return loadScenario(a.here.at('x.yaml'));
  }

  test.each([
    ['is refused after a crash', '', 'accepted'],
    ['gets no answer after a power failure', ', unsynced: lost', undefined],
  ])('%s, in the explorer as in the simulator', (_, unsynced, broken) => {
    const scenario = loadDialer(
      `schedule: { steps: [{ crash: n2${unsynced} }, { act: dial, to: n1 }] }`,
    );
    const bare = new BareCluster(new BareSetup(scenario, '1'), scenario.schedule!);
    expect(bare.play(100)?.site).toBe(broken);
    expect(runScenario(scenario).events.where({ kind: 'invariantViolated' })[0]?.name).toBe(broken);
  });

  test('is traced to the crash in a report', async () => {
    loadDialer('faults: [{ at: 10ms, crash: n2 }, { at: 20ms, act: { name: dial, to: n1 } }]');
    const { stdout } = await runCli(a.here, 'run', 'x.yaml', '--seed=1', '--no-logs');
    expect(stdout.replace(/\s+/g, ' ')).toMatch(/n2 crash .*sent tcp refuse.*tcp refuse from n2/);
  });
});

test('a protocol and a store have separate ports', () => {
  const serve = (name: string) =>
    `require('node:http').createServer((_, response) => response.end('${name}')).listen(80);
    const ask = async () => (await fetch('http://n' + (3 - host.self))).text();`;
  a.here.write(
    'protocol.js',
    `module.exports = { name: 'mine', async: true, noticeTicks: () => 1000, events: { noted: {} },
      create(host) {
        ${serve('protocol')}
        setTimeout(async () => host.record({ kind: 'noted', value: await ask() }), 100);
        return {};
      } };`,
  );
  a.here.write(
    'store.js',
    `module.exports = { name: 'mine', async: true, create(host) {
      ${serve('store')}
      return { onOperation: async (_, respond) => respond('ok', await ask()) };
    } };`,
  );
  a.here.write(
    'x.yaml',
    `protocol: protocol.js\nstore: store.js\nduration: 1s\ncluster: { nodes: 2, replication: { n: 1, r: 1, w: 1 } }
workload: { operations: [{ at: 100ms, operation: read, key: k, coordinator: n1 }] }`,
  );
  const scenario = loadScenario(a.here.at('x.yaml'));
  expect(notesOf(scenario)).toEqual(['104 protocol']);
  expect(runScenario(scenario).operations).toMatchObject([{ outcome: 'ok', value: 'store' }]);
});

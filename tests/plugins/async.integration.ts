import { createSocket } from 'node:dgram';
import { mkdirSync } from 'node:fs';
import { loadScenario, runScenario } from '../../src';
import { searchScenario } from '../../src/api/search/search-scenario';
import { Explorer } from '../../src/search/order/explorer';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';
import { clusterInTicks } from '../support/cluster-in-ticks';

const a = tempDirectoryPerTest();
const RESTART = 'faults: [{ at: 50ms, crash: { nodes: n1, restartAfter: 10ms } }]';

/** `body` starts in line 2 of the module, and can set the handlers on `node`. */
function load(body: string, { members = '', yaml = '', top = '' } = {}) {
  a.here.write(
    'mine.ts',
    `import { fields } from 'ringsim'; ${top}; async function main(host, node, note) {
    ${body}
    }
    export default { name: 'mine', async: true, ownsNode: true,
      events: { noted: { fields: { value: fields.json() } } },
      create(host) {
        const node = {};
        main(host, node, (value) => host.record({ kind: 'noted', value }));
        return node;
      }, ${members} };`,
  );
  a.here.write('x.yaml', `protocol: mine.ts\nduration: 2s\ncluster: { nodes: 2 }\n${yaml}`);
  return loadScenario(a.here.at('x.yaml'));
}

/** Returns what n1 has noted, with the ticks. */
function notesOf(scenario: ReturnType<typeof load>, seed = 1) {
  const events = runScenario(scenario, { seed }).events.where({ kind: 'storeEvent', node: 'n1' });
  return events.map(({ time, fields }) => [time, fields['value']]);
}

function stackOf(scenario: ReturnType<typeof load>): string | undefined {
  try {
    return runScenario(scenario).fingerprint;
  } catch (error) {
    return (error as Error).stack;
  }
}

test('jobs and timers run in the order of Node.js', () => {
  const scenario = load(`await host.sleep(1);
    setTimeout(() => {
      setTimeout(note, 5, 'timeout'); clearTimeout(+setTimeout(note, 4, 'cleared'));
      setImmediate(note, 'immediate'); Promise.resolve('job').then(note); process.nextTick(note, 'tick');
    }, 1);
    for await (const each of (async function* () { yield host.sleep(9); })()) note('item');`);
  expect(notesOf(scenario).join(' ')).toBe('2,tick 2,job 2,immediate 7,timeout 10,item');
});

test('clocks and timers count milliseconds, whatever the tick', () => {
  const scenario = load('setTimeout(() => note([new Date(), performance.now()]), 30);', {
    yaml: 'tick: 100us',
  });
  expect(notesOf(scenario)).toEqual([[300, ['2026-01-01T00:00:00.030Z', 30]]]);
});

test('timers that fall in one long tick fire in the order of their times', () => {
  const scenario = load(
    `const late = setTimeout(note, 8, 'cleared'); setTimeout(note, 9, 9); setTimeout(note, 11, 11);
    setTimeout(() => { note(1); clearTimeout(late); queueMicrotask(() => note('job')); }, 1); setTimeout(note, 5, 5);`,
    { yaml: 'tick: 10ms' },
  );
  expect(notesOf(scenario).join(' ')).toBe('1,1 1,job 1,5 1,9 2,11');
});

test('Date follows a clock fault, and performance.now does not', () => {
  const yaml = 'faults: [{ at: 10ms, clock: { nodes: n1, step: 5s } }]';
  const scenario = load('await host.sleep(30); note([Date.now() % 1e4, performance.now()]);', {
    yaml,
  });
  expect(notesOf(scenario)).toEqual([[30, [5030, 30]]]);
});

test('random numbers follow the seed', () => {
  const scenario = load('note([early, Math.random(), crypto.randomUUID()]);', {
    top: 'const early = Math.random()',
  });
  expect(notesOf(scenario, 1)).toEqual(notesOf(scenario, 1));
  expect(notesOf(scenario, 1)).not.toEqual(notesOf(scenario, 2));
});

test('a crash ends timers and async functions', () => {
  const body = `if (host.boot > 1) return; setInterval(note, 40, 'interval');
    try { await host.sleep(70); } finally { note('resumed'); }`;
  expect(notesOf(load(body, { yaml: RESTART }))).toEqual([[40, 'interval']]);
});

test.each([
  `require('./state.js')`,
  'globalThis',
  'process.env',
  'Array.prototype',
  'performance',
  'Promise.prototype',
  `require('events').prototype`,
  `require('os')`,
])('nodes and boots do not share %s', (owner) => {
  a.here.write('state.js', 'exports.uses = 0;');
  const use = `note(${owner}.uses = Number(${owner}.uses ?? 0) + 1);`;
  const scenario = load(`${use} await host.sleep(5); ${use}`, { yaml: RESTART });
  expect(notesOf(scenario).join(' ')).toBe('0,1 5,2 60,1 65,2');
});

test("nodes and boots do not share the context of a package's AsyncLocalStorage", () => {
  mkdirSync(a.here.at('node_modules/tracer'), { recursive: true });
  a.here.write(
    'node_modules/tracer/index.js',
    `exports.storage = new (require('async_hooks').AsyncLocalStorage)();`,
  );
  const body = `const show = () => note(storage.getStore() ?? 'none');
    show(); setTimeout(() => { show(); storage.enterWith('left over'); }, 10);
    storage.enterWith(host.self + '.' + host.boot); await host.sleep(5); show();`;
  const scenario = load(body, { top: `import { storage } from 'tracer'`, yaml: RESTART });
  // The second run reuses the package too.
  for (let i = 0; i < 2; i++)
    expect(notesOf(scenario).join(' ')).toBe('0,none 5,1.1 10,none 60,none 65,1.2 70,none');
});

test('an assignment to a global stays private, even if it ends in a later turn', () => {
  const body = `note([globalThis.late, process.argv.length]); process.argv[2] = 'added';
    globalThis.late = await host.sleep(5).then(() => 'set'); await host.sleep(5); note([late, process.argv.length]);`;
  expect(notesOf(load(body, { yaml: RESTART })).join(' ')).toBe('0,,2 10,set,3 60,,2 70,set,3');
});

test('an awaited sync makes records durable', () => {
  const body = `note(host.disk.recovered.map(({ n }) => n));
    host.disk.append({ kind: 'kept', n: -1 }); await host.disk.sync();
    host.disk.append({ kind: 'kept', n: -2 }); note('synced');`;
  const members = 'records: { kept: { fields: { n: fields.integer } } }';
  const notes = notesOf(
    load(body, {
      members,
      yaml: `${RESTART.replace('n1', 'n1, unsynced: lost')}\ndisk: { fsync: 5ms }`,
    }),
  );
  expect(notes.map(([, value]) => value)).toEqual([[], 'synced', [-1], 'synced']);
});

describe('requests', () => {
  const members = 'requests: { echo: {} }';
  const ECHO = `node.onRequest = { async echo(from, { list }) { list.push(from); await host.sleep(100); return list; } };
    await host.sleep(1); const list = [host.boot];
    host.call(2, { kind: 'echo', list }, 500).then(note, (error) => note(error.name));
    list.push('later');`;

  test('carry copies of JSON values', () => {
    expect(notesOf(load(ECHO, { members }))).toEqual([[103, [1, 1]]]);
  });

  test('ignore the reply to an earlier boot', () => {
    expect(notesOf(load(ECHO, { members, yaml: RESTART }))).toEqual([[163, [2, 1]]]);
  });

  test.each(['echo', 'echoReply'])('time out if a fault drops %s', (kind) => {
    const yaml = `faults: [{ at: 0s, link: { messages: [${kind}], loss: 100% } }]`;
    expect(notesOf(load(ECHO, { members, yaml }))).toEqual([[501, 'TimeoutError']]);
  });
});

test('datagrams have names, and reach the sockets that they address', () => {
  const body = `const socket = require('dgram').createSocket('udp4').bind(7);
    socket.on('message', (bytes, { address, port }) => note([bytes.toString('hex'), address, port]));
    socket.addMembership('239.0.0.1');
    await host.sleep(1);
    if (host.self === 1) return;
    socket.setBroadcast(true);
    socket.send(Buffer.from([9, 255, 0, 9]), 1, 2, 7, host.ipOf(1));
    ['n1', '255.255.255.255', '239.0.0.1', '239.0.0.2', 'localhost', '10.0.0.9'].forEach((ip, i) => socket.send(Buffer.from([i]), 7, ip));
    socket.send('wrong port', 8, 'n1'); socket.send('dropped', 7, 'n1');`;
  const members = `datagrams: { kinds: ['a', 'b'], kindOf: (_, text) => (text === 'dropped' ? 'b' : 'a') }`;
  const yaml = 'faults: [{ at: 0s, link: { messages: [b], loss: 100% } }]';
  expect(notesOf(load(body, { members, yaml }))).toEqual(
    ['ff00', '00', '01', '02'].map((hex) => [2, [hex, '10.0.0.2', 7]]),
  );
});

test.each([
  ['', ['10.0.0.1', '10.0.0.2']],
  ['socket.setMulticastLoopback(false)', ['10.0.0.2']],
  ['socket.setMulticastTTL(0)', ['10.0.0.1']],
])('multicast reaches the right nodes after `%s`', (setting, senders) => {
  const body = `const socket = require('dgram').createSocket('udp4', (_, { address }) => note(address));
    socket.bind(7, async () => {
      socket.addMembership('239.0.0.1'); ${setting};
      await host.sleep(host.self); socket.send('', 7, '239.0.0.1');
    });`;
  expect(notesOf(load(body)).map(([, sender]) => sender)).toEqual(senders);
});

test('dns knows the nodes', () => {
  const scenario = load(`require('dns').lookup('n2', (_, address) => note(address));`);
  expect(notesOf(scenario)).toEqual([[0, '10.0.0.2']]);
});

test.each([
  ['null.x;', 'TypeError: Cannot read'],
  [`process.on('unhandledRejection', () => {}); Promise.reject('text');`, "threw 'text'"],
  [`setTimeout(() => { throw new Error('late'); });`, 'late'],
  [`await host.call(1, { kind: 'echo' }, 3);`, 'TimeoutError: n1 did not reply to echo in 3 ticks'],
  [`try { await host.call(1, { kind: 'typo' }); } catch {}`, 'typo is not declared'],
  [`try { host.record({ kind: 'noted', value: new Set() }); } catch {}`, 'must be a JSON value'],
  [`try { await host.call('n1', { kind: 'echo' }); } catch {}`, 'an address such as 1'],
  [`await host.call(1, { kind: 'echo' }, null);`, "a timeout such as '500ms'"],
  ['for (;;);', 'endless loop'],
  ['process.exit(0);', 'ended its process'],
  [`require('net').connect(7, 'no node');`, 'not an address in the simulation; use host.ipOf'],
  [`require('net').createServer().listen('a.sock');`, 'Unix socket a.sock is not available'],
  [`require('net').connect({ port: 7, blockList: {} });`, 'option blockList of net'],
  [`require('net').connect({ port: 7, localAddress: '10.0.0.2' });`, 'localAddress'],
  [`new (require('net').Socket)({ fd: 3 });`, 'option fd of net'],
  [`require('http').createServer({ joinDuplicateHeaders: true });`, 'joinDuplicateHeaders of http'],
  [`require('http').get('http://n1', { insecureHTTPParser: true });`, 'insecureHTTPParser of http'],
  [`new Request('http://n1', { integrity: 'sha256-a' });`, 'option integrity of fetch'],
  [`require('dgram').createSocket('udp4').bind({ fd: 3 });`, 'option fd of dgram'],
  [`require('tls').connect(7, 'n1');`, 'tls.connect is not available'],
  [`require('http2').createServer();`, 'http2.createServer is not available'],
  [
    `require('dgram').createSocket('udp4').send('', 7, 'no node');`,
    'not the address of a simulated node',
  ],
])('%s fails the run at its line', (statement, problem) => {
  const body = `node.onRequest = { echo: () => host.sleep(9) }; await host.sleep(1);\n${statement}`;
  const stack = stackOf(load(body, { members: 'requests: { echo: {} }' }));
  expect(stack).toContain(problem);
  expect(stack).toMatch(/^.*\n +at .*mine\.ts:3:/);
});

test('a failed run leaves no jobs for the next', () => {
  const scenario = load(
    `setTimeout(() => { queueMicrotask(() => { throw new Error('left over'); }); null.x; });`,
  );
  for (let i = 0; i < 2; i++) expect(stackOf(scenario)).toContain('Cannot read');
});

test.each([
  ['requests: { a: {} }', 'create must return an object with onRequest.a'],
  ['requests: { a: {}, aReply: {} }', 'another message is named aReply'],
  ['requests: { a: { replies: 1 } }', 'replies is an unknown key'],
  ['requests: { a: { reply: { n: fields.counter } } }', 'must be a field type'],
  ['requests: {}, messages: {}, async: false', 'needs `async: true`'],
  ['create: (host) => host.sleep(1)', 'create cannot wait'],
  ['create: () => ({ inspect() {} }), invariants: { a: () => Date.now() > 0 }', 'use run.now'],
  [
    'create: () => ({ async inspect() {} }), invariants: { a: () => true }',
    'inspect must not be async',
  ],
])('%s is an error', (members, problem) => {
  expect(() => runScenario(load('', { members }))).toThrow(problem);
});

describe('without `async: true`', () => {
  test.each([
    ['async create() { Math.random(); }', '`async: true`'],
    ['create: () => setTimeout(() => {})', 'use host.setTimer'],
    ['create: (host) => host.sleep(1)', '`async: true`'],
  ])('%s gets one error with the fix', (create, fix) => {
    a.here.write(
      'mine.js',
      `module.exports = { name: 'a', ownsNode: true, messages: {}, ${create} };`,
    );
    a.here.write('x.yaml', 'protocol: mine.js\nduration: 1s\ncluster: { nodes: 1 }');
    const { code, stderr } = a.here.run('run', 'x.yaml');
    expect([code, stderr]).toEqual([2, expect.stringMatching(`^.*${fix}.*\n$`)]);
  });

  test('a real socket cannot be bound', () => {
    const socket = createSocket('udp4').unref();
    const protocol = {
      name: 'a',
      ownsNode: true,
      messages: {},
      create: () => socket.bind(0, '127.0.0.1'),
    };
    expect(() => runScenario(clusterInTicks({ nodes: 1 }, { protocol }))).toThrow(
      'dgram.Socket.prototype.bind was used',
    );
    socket.close();
  });
});

test('a search shrinks an unhandled rejection, and names its line', async () => {
  load('await host.sleep(1); if (host.boot > 1) null.x;', { members: `tolerates: ['restart']` });
  const { stdout, stderr } = await runCli(
    a.here,
    'search',
    'x.yaml',
    '--faults',
    '--jobs',
    '1',
    '--fail-fast',
  );
  expect(stdout + stderr).toMatch(/mine\.ts:2.*Minimal scenario/s);
});

describe('an unsupported API', () => {
  const CALL = `require('child_process').fork('x');`;
  const PROBLEM = /^(ringsim: )?mine\.ts:2: child_process\.fork is not available/m;
  const search = (...flags: string[]) =>
    runCli(a.here, 'search', 'x.yaml', '--faults', '--jobs', '1', '--fail-fast', ...flags);
  const members = `tolerates: ['restart']`;

  test('ends a search with exit code 2, and is not shrunk', async () => {
    load(`await host.sleep(1); if (host.boot > 1) ${CALL}`, { members });
    const { code, stdout, stderr } = await search();
    expect([code, stderr]).toEqual([2, expect.stringMatching(PROBLEM)]);
    expect(stdout).not.toContain('Minimal');
  });

  test('is an error of the input in a test', () => {
    const scenario = load(`await host.sleep(1); if (host.boot > 1) ${CALL}`, { members });
    expect(() => {
      searchScenario(scenario, { seeds: 20, faults: ['restart'] });
    }).toThrow(expect.objectContaining({ name: 'InputError', place: 'mine.ts:2' }) as Error);
  });

  test('also ends a search if only the explorer reaches it', () => {
    const explore = jest.spyOn(Explorer.prototype, 'explore');
    const body = `node.onMessage = node.inspect = () => 0; await host.sleep(1); if (Math.random() < 0.01) ${CALL}`;
    const scenario = load(body, {
      members: `tolerates: ['restart', 'delay'], messages: { a: {} }, invariants: { a: () => true }`,
    });
    const errorOfExplorer = (seed: string) => {
      explore.mockClear();
      try {
        searchScenario(scenario, { seeds: [seed], faults: true });
      } catch (error) {
        if (explore.mock.results.at(-1)?.value === true) return error;
      }
      return undefined;
    };
    // The timed run of a seed may reach the call first.
    let error: unknown;
    for (let seed = 1; seed <= 20; seed++) error ??= errorOfExplorer(String(seed));
    expect(error).toMatchObject({ name: 'InputError', place: 'mine.ts:2' });
    explore.mockRestore();
  });

  test('differs from an endless loop, which is a failure', async () => {
    load('await host.sleep(1); while (host.boot > 1);', { members });
    expect((await search('--no-shrink')).code).toBe(1);
  });
});

describe.each(['export default', 'module.exports ='])('a property in a module with %s', (start) => {
  const run = (top: string, state: string, holds: string) => {
    a.here.write(
      'mine.js',
      `${top}; ${start} { name: 'a', async: true, ownsNode: true,
        create() { const s = ${state}; return { inspect: () => ({ s }) }; },
        invariants: { a: (nodes) => [...nodes.values()].every(({ s }) => ${holds}) } };`,
    );
    a.here.write('x.yaml', 'protocol: mine.js\nduration: 1s\ncluster: { nodes: 2 }');
    return runScenario(loadScenario(a.here.at('x.yaml'))).expected.map(({ result }) => result);
  };

  test.each([
    ['const X = Symbol()', 'X', 's !== X'],
    ['class X {}', 'new X()', '!(s instanceof X)'],
    ['const X = { leader: {} }', 'X.leader', 's !== X.leader'],
    ['const X = new Set()', 'X.add(1).size', 'X.size === 0'],
    ['let X = 0; const read = () => X', '++X', 'read() === 0'],
  ])('cannot share %s with the nodes', (top, state, holds) => {
    expect(() => run(top, state, holds)).toThrow('a property uses the module variable X');
  });

  test.each([
    [`const X = { leader: 'leader' }`, 'X.leader', 's === X.leader'],
    [`const X = Symbol.for('leader')`, 'X', 's === X'],
    ['const X = []', '1', 'X.push(s) > 0'],
  ])('can use %s', (top, state, holds) => {
    expect(run(top, state, holds)).toEqual(['pass']);
  });
});

test('a sleep is rounded up, and an error is copied with its message', () => {
  const scenario = load(`await host.sleep(1.5); note(new RangeError('late'));`);
  expect(notesOf(scenario)).toEqual([[2, { name: 'RangeError', message: 'late' }]]);
});

test('`async: true` outside the definition leaves a plug-in synchronous', () => {
  a.here.write(
    'mine.js',
    `require('fs').readFileSync(__filename, { async: true });
    module.exports = { name: 'a', ownsNode: true, messages: {}, create: () => ({ onMessage() {} }) };`,
  );
  a.here.write('x.yaml', 'protocol: mine.js\nduration: 1s\ncluster: { nodes: 1 }');
  expect(() => runScenario(loadScenario(a.here.at('x.yaml')))).not.toThrow();
});

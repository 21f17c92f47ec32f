import { loadScenario, runScenario } from '../../src';
import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();

/** The body of `create` starts on line 6 of `mine.js`. */
function load(body: string, yaml = '', members = '') {
  a.here.write(
    'mine.js',
    `const { fields, protocol } = require('ringsim'), fs = require('fs'), net = require('net');
    const text = (path) => fs.existsSync(path) ? fs.readFileSync(path, 'utf8') : null;
    module.exports = protocol({ name: 'mine', events: { noted: { fields: { value: fields.json() } } },
      create(host) {
        const note = (value) => host.record({ kind: 'noted', value }), state = {};
        ${body}
        return { inspect: () => state };
      }, ${members} });`,
  );
  const duration = yaml.includes('duration') ? '' : 'duration: 1s';
  a.here.write('x.yaml', `protocol: mine.js\ncluster: { nodes: 2 }\n${duration}\n${yaml}`);
  return loadScenario(a.here.at('x.yaml'));
}

function notesOf(scenario: ReturnType<typeof load>, seed = 1): string[] {
  const events = runScenario(scenario, { seed }).events.where({ kind: 'storeEvent' });
  return events.map(({ node, fields }) => `${node} ${String(fields['value'])}`);
}

const interrupt = (keys: string) => `faults: [{ at: 1ms, interrupt: { nodes: [n1], ${keys} } }]`;
const search = async (...args: string[]) => {
  const result = await runCli(a.here, 'search', 'x.yaml', '--faults', '--jobs=1', ...args);
  return { code: result.code, text: (result.stdout + result.stderr).replace(/\s+/g, ' ') };
};

/** n1 replies to n2, and then stores two files. */
const SERVER = `if (host.boot > 1) note([text('/tmp/a'), text('/tmp/b')].map(String));
  else if (host.self === 1) net.createServer((socket) => socket.on('error', ({ code }) => note(code)).on('data', () => { try {
    socket.write('!');
    fs.writeFileSync('/tmp/a', 'aaaa');
    fs.writeFileSync('/tmp/b', 'bbbb');
  } catch (error) { note(error.code ?? 'caught'); } note('done'); })).listen(7);
  else setTimeout(() => net.connect(7, 'n1').on('error', ({ code }) => code !== 'ECONNRESET' || state.isAnswered || note(code))
    .on('data', (data) => note((state.isAnswered = data).toString())).write('?'), 20);`;
const RESTART = 'with: crash, restartAfter: 100ms';

test.each([
  [`${RESTART}, call: send`, 'n1 null,null'],
  [`${RESTART}, call: send, before: return`, 'n2 !,n1 null,null'],
  [`${RESTART}, call: write`, 'n2 !,n1 ,null'],
  [`${RESTART}, call: write, before: return`, 'n2 !,n1 aaaa,null'],
  [`${RESTART}, call: any, line: mine.js:10`, 'n2 !,n1 aaaa,null'],
  [`${RESTART}, call: write, key: /tmp/b`, 'n2 !,n1 aaaa,'],
  [`${RESTART}, call: write, skip: 1, unsynced: lost`, 'n2 !,n1 null,null'],
  ['with: disk-error, call: write', 'n1 EIO,n1 done,n2 !'],
  ['with: full-disk, call: any', 'n1 ENOSPC,n1 done,n2 !'],
  ['with: short-write, call: write', 'n1 ENOSPC,n1 done,n2 !'],
  ['with: reset, call: receive', 'n1 ECONNRESET,n2 ECONNRESET'],
  ['with: reset, call: send', 'n1 done,n1 ECONNRESET,n2 ECONNRESET'],
])('an interrupt { %s } gives %s', (keys, expected) => {
  const notes = notesOf(load(SERVER, interrupt(keys)));
  // After a crash, the seed decides between a reset and an end.
  const certain = notes.filter((note) => !keys.includes('crash') || note !== 'n2 ECONNRESET');
  expect(certain.join()).toBe(expected);
});

test('an anchored line follows its code, and one that never fires leaves the run undecided', async () => {
  const step = `${RESTART}, call: any, line: mine.js:10, anchor: { code: "fs.writeFileSync('/tmp/b'" }`;
  const resultOf = (body: string) =>
    runScenario(load(body, interrupt(step), 'invariants: { holds: () => true }')).expected[0]!
      .result;
  expect(notesOf(load(`\n\n${SERVER}`, interrupt(step)))).toContain('n1 aaaa,null');
  expect([resultOf(SERVER), resultOf(SERVER.replaceAll('/b', '/c'))]).toEqual(['pass', 'unknown']);
  load(SERVER.replaceAll('/b', '/c'), interrupt(step));
  expect((await runCli(a.here, 'run', 'x.yaml', '--no-logs')).code).toBe(3);
});

test('an interrupt can delay a write, and split a read', () => {
  const body = `if (host.self === 2) net.createServer((socket) => socket.on('data', (data) => note(host.monotonicNow() + ' ' + data))).listen(7);
    else setTimeout(() => net.connect(7, 'n2').write('abcd'), 20);`;
  const faults = `faults: [{ at: 1ms, interrupt: { with: delay, call: send, for: 100ms } },
    { at: 1ms, interrupt: { with: split-read, call: receive } }]`;
  const notes = notesOf(load(body, `network: { splitReads: false }\n${faults}`));
  expect(notes).toEqual(['n2 123 ab', 'n2 123 cd']);
});

test('an assumption rules out a crash at a call', () => {
  const assumptions = `assumptions: { never: ({ kind }) => kind !== 'crash' }`;
  const scenario = load(SERVER, interrupt(`${RESTART}, call: write`), assumptions);
  expect(notesOf(scenario)).toEqual(['n1 done', 'n2 !']);
  expect(runScenario(scenario).counts.faultsSkipped).toEqual({ never: 1 });
});

test.each([
  ['with: crash', 'give it a `call`'],
  ['with: short-write, call: rename', 'applies only to write'],
  ['with: disk-error, call: write, before: return', 'cannot follow its call'],
  ['with: crash, call: any, line: mine.js', 'a file and a line'],
  ['with: delay, call: send', 'needs `for`'],
])('the interrupt { %s } is refused', (keys, problem) => {
  expect(() => load(SERVER, interrupt(keys))).toThrow(problem);
});

describe('a process that meets an injected error', () => {
  const writer = (handler: string) => `note(host.boot);
    if (host.self === 1 && host.boot === 1) setTimeout(() => {
      try { fs.writeFileSync('/tmp/a', 'aaaa'); } catch (error) { ${handler} } }, 20);`;
  const FAULTS = [
    interrupt('with: full-disk, call: write, restartAfter: 9ms'),
    'faults: [{ at: 1ms, disk: { nodes: n1, full: true, restartAfter: 9ms } }]',
  ];

  test.each(['process.exit(1)', 'throw error', `throw new Error('no', { cause: error })`])(
    'crashes and restarts after %s',
    (handler) => {
      for (const faults of FAULTS) expect(notesOf(load(writer(handler), faults))).toContain('n1 2');
    },
  );

  test('still fails the run with another error', () => {
    expect(() => runScenario(load(writer('null.x'), FAULTS[0]))).toThrow('TypeError');
  });
});

test('an exit without an injected error fails the run', () => {
  expect(() => runScenario(load('process.exit(1);'))).toThrow('ended its process');
});

test.each([
  ['', 'n1 null'],
  ['disk: { fileSystem: ext4 }', 'n1 a'],
])('with [%s], a synced file in a new directory is then %s', (disk, expected) => {
  const body = `if (host.boot > 1) note(text('d/a'));
    else { fs.mkdirSync('d'); fs.writeFileSync('d/a', 'a', { flush: true }); }`;
  const faults = 'faults: [{ at: 9ms, crash: { nodes: n1, unsynced: lost, restartAfter: 9ms } }]';
  expect(notesOf(load(body, `${disk}\n${faults}`))).toEqual([expected]);
});

test('a report names the setting that would have kept a synced file', async () => {
  const body = `if (host.boot === 1) fs.writeFileSync('/tmp/a', 'a', { flush: true }); state.has = text('/tmp/a');`;
  const faults = 'faults: [{ at: 9ms, crash: { nodes: n1, unsynced: lost, restartAfter: 9ms } }]';
  load(body, faults, `invariants: { kept: (nodes) => nodes.get('n1')?.has !== null }`);
  const { stdout } = await runCli(a.here, 'run', 'x.yaml', '--no-logs');
  expect(stdout.replace(/\s+/g, ' ')).toContain('fileSystem: ext4');
});

test('concurrent file calls finish in every order with disk.reorder', () => {
  const body = `const order = [];
    if (host.self === 1) setTimeout(() => Promise.all([1, 2, 3].map((n) => fs.promises.stat('/tmp').then(() => order.push(n)))).then(() => note(order)), 1);`;
  const orders = (yaml: string) => {
    const scenario = load(body, yaml);
    return new Set(Array.from({ length: 24 }, (_, seed) => notesOf(scenario, seed).join())).size;
  };
  expect([orders(''), orders('disk: { reorder: true }')]).toEqual([1, 6]);
});

describe('the kernel', () => {
  const PEERS = (client: string) => `
    if (host.self === 2) net.createServer((socket) => socket.on('error', () => {}).on('data', (data) => note(String(data)))).listen(7);
    else if (host.boot === 1) setTimeout(() => {
      const socket = net.connect(7, 'n2').on('error', ({ code }) => note(Math.round(host.monotonicNow() / 1000) + ' s ' + code));
      ${client}
    }, 20);`;
  const cut = (at: string, length = '2000s') =>
    `{ at: ${at}, partition: { groups: [[n1], [n2]], for: ${length} } }`;
  const WRITE = `setTimeout(() => socket.write('x'), 100);`;

  test.each([
    ['a connect', '', '1ms', 'n1 127 s ETIMEDOUT'],
    ['a write', WRITE, '50ms', 'n1 924 s ETIMEDOUT'],
    [
      'a write with keep-alive',
      `socket.setKeepAlive(true, 1000); ${WRITE}`,
      '50ms',
      'n1 924 s ETIMEDOUT',
    ],
  ])('gives up on %s when Linux does', (_, client, at, expected) => {
    expect(notesOf(load(PEERS(client), `duration: 1000s\nfaults: [${cut(at)}]`))).toEqual([
      expected,
    ]);
  });

  test.each([
    [`http.get('http://n2').on('error', report)`, ['n1 11 s ETIMEDOUT']],
    [`http.get('http://n2', { agent: false }).on('error', report)`, []],
    [`fetch('http://n2').catch(({ cause }) => report(cause))`, ['n1 70 s ETIMEDOUT']],
  ])('probes a dead peer of %s with the result %j', (request, expected) => {
    const body = `const http = require('http'), report = ({ code }) => note(Math.round(host.monotonicNow() / 1000) + ' s ' + code);
      if (host.self === 2) http.createServer(() => {}).listen(80);
      else setTimeout(() => ${request}, 20);`;
    const yaml = 'duration: 100s\nfaults: [{ at: 100ms, crash: { nodes: n2, unsynced: lost } }]';
    expect(notesOf(load(body, yaml, 'async: true'))).toEqual(expected);
  });

  test.each([
    [0, 4],
    [2000, 0],
    [30_000, 28],
  ])('with a keepAliveTimeout of %i ms, sees fetch disconnect after %i s', (limitMs, seconds) => {
    const body = `if (host.self === 1) setTimeout(() => fetch('http://n2'), 20);
      else require('http').createServer({ keepAliveTimeout: ${limitMs} }, ({ socket }, response) => {
        socket.on('end', () => note(Math.round(host.monotonicNow() / 1000)));
        response.end();
      }).listen(80);`;
    expect(notesOf(load(body, 'duration: 40s', 'async: true'))).toEqual([`n2 ${seconds}`]);
  });

  test('does not give up on a paused peer', () => {
    const yaml = 'duration: 1000s\nfaults: [{ at: 10ms, pause: { nodes: n2, for: 990s } }]';
    expect(notesOf(load(PEERS(`socket.setKeepAlive(true, 60000); ${WRITE}`), yaml))).toEqual([
      'n2 x',
    ]);
  });

  test.each([
    [cut('50ms', '500ms'), '', ['n2 x']],
    [cut('50ms', '500ms'), ', unsynced: lost', []],
    ['{ at: 50ms, link: { loss: 100%, for: 500ms } }', ', unsynced: lost', []],
  ])('with %s and a crash%s, delivers %j', (fault, unsynced, expected) => {
    const yaml = `faults: [${fault}, { at: 200ms, crash: { nodes: n1${unsynced} } }]`;
    const notes = [1, 2, 3, 4].flatMap((seed) => notesOf(load(PEERS(WRITE), yaml), seed));
    expect([...new Set(notes)]).toEqual(expected);
  });

  test('chooses ephemeral ports by the seed and the boot', () => {
    const body = `const server = net.createServer().listen(0); if (host.self === 1) note(server.address().port);`;
    const scenario = load(body, 'faults: [{ at: 9ms, crash: { nodes: n1, restartAfter: 9ms } }]');
    expect(new Set([...notesOf(scenario, 1), ...notesOf(scenario, 2)]).size).toBe(4);
  });
});

describe('a search', () => {
  test('finds a reply that precedes its write, and saves the call that it hit', async () => {
    const body = `if (host.self === 1) {
        state.stored = Number(text('/tmp/n'));
        net.createServer((socket) => socket.on('error', () => {}).on('data', () => {
          socket.write(Buffer.of(++state.stored));
          fs.writeFileSync('/tmp/new', String(state.stored)); fs.renameSync('/tmp/new', '/tmp/n');
        })).listen(7);
      } else setInterval(() => net.connect(7, 'n1').on('error', () => {}).on('data', ([n]) => (state.seen = n)).end('?'), 100);`;
    const members = `tolerates: ['restart'], invariants: { isStored: (nodes) => !(nodes.get('n1')?.stored < nodes.get('n2')?.seen) }`;
    load(body, 'duration: 3s', members);
    const { code, text } = await search('--seeds=20', '--fail-fast');
    expect([code, text]).toEqual([
      1,
      expect.stringContaining('Faults needed in the shrunk run: restart.'),
    ]);
    const saved = /shrunk\/\S+yaml/.exec(text)![0];
    expect(a.here.read(saved)).toMatch(/line: mine\.js:(9|10)/);
    expect((await runCli(a.here, 'run', saved, '--no-logs')).stdout).toContain('isStored');
  });

  test('can leave out split reads, and says if a failure needs one', async () => {
    const body = `if (host.self === 1) net.createServer((socket) => socket.on('error', () => {}).on('data', (data) => (state.isPart ||= data.length % 4 > 0))).listen(7);
      else setInterval(() => net.connect(7, 'n1').on('error', () => {}).end('abcd'), 100);`;
    load(
      body,
      '',
      `tolerates: ['pause'], invariants: { whole: (nodes) => !nodes.get('n1')?.isPart }`,
    );
    expect((await search('--seeds=2')).text).toContain(
      'Faults needed in the shrunk run: split-read.',
    );
    expect((await search('--seeds=4', '--fault-kinds=pause')).code).toBe(0);
  });

  test('does not offer to replay the seeds of an earlier generator', async () => {
    load(
      `fs.writeFileSync('a', '');`,
      '',
      `tolerates: ['restart'], invariants: { fails: () => false }`,
    );
    await search('--seeds=1', '--no-shrink', '--out=new.json');
    const saved = JSON.parse(a.here.read('new.json')) as { search: object };
    a.here.write(
      'old.json',
      JSON.stringify({ ...saved, search: { ...saved.search, generator: 11 } }),
    );
    const merge = async (file: string) =>
      (await runCli(a.here, 'search', '--merge', file, '--no-shrink')).stdout;
    expect(await merge('new.json')).toContain('--seed 1');
    expect(await merge('old.json')).not.toContain('--seed 1');
  });

  const LOCAL = (host: string) => `
    net.createServer((socket) => socket.on('error', () => {}).end(String(host.self))).listen(7000 + host.self, 'localhost');
    setInterval(() => net.connect(7003 - host.self, ${host}).on('error', () => {}).on('data', (data) => note(String(data))), 600);`;
  const PASSES = `tolerates: ['delay'], invariants: { holds: () => true }`;

  test('warns if no machine reached another, and localhost can be shared', async () => {
    load(LOCAL(`'localhost'`), '', PASSES);
    expect((await search('--seeds=2')).text).toMatch(/no connections.*localhost: shared/);
    const shared = load(LOCAL(`'localhost'`), 'network: { localhost: shared }', PASSES);
    expect(notesOf(shared).sort()).toEqual(['n1 2', 'n2 1']);
    expect((await search('--seeds=2')).text).not.toMatch(/no connections|outside the simulation/);
  });

  test('counts a blackout, and names only the faults that a plug-in can select', async () => {
    const assumptions = `assumptions: { sparesOne: ({ node }) => node !== 'n1' }`;
    load(
      `fs.writeFileSync('a', '');`,
      '',
      `tolerates: ['power-failure', 'loss'], ${assumptions}, invariants: { holds: () => true }`,
    );
    const { code, text } = await search('--seeds=4');
    expect([code, text]).toEqual([0, expect.stringContaining('none of these seeds: loss ')]);
    expect(text).not.toMatch(/membership|store event/);
  });

  /** Omits the explorer, which would boot the plug-in hundreds of times. */
  const searchWithoutFaults = async () =>
    (
      await runCli(a.here, 'search', 'x.yaml', '--no-faults', '--jobs=1', '--seeds=1')
    ).stdout.replace(/\s+/g, ' ');

  test.each([
    [LOCAL(`'n' + (3 - host.self)`), 'mine.js:7 listens on 127.0.0.1'],
    [
      `const socket = require('dgram').createSocket('udp4'); socket.connect(7, 'n' + (3 - host.self), () => socket.send('x'));`,
      'mine.js:6 sends on a connected UDP socket',
    ],
    [
      `const fd = fs.openSync('a', 'w'); fs.writeSync(fd, 'ab'); fs.writeSync(fd, 'c', 0);`,
      'mine.js:6 overwrites a file',
    ],
    [
      `fs.writeFileSync('a', '', { mode: 0o400 }); fs.openSync('a', 'w');`,
      'mine.js:6 opens a file whose mode',
    ],
    [`new Date().toLocaleDateString('en-CA');`, 'mine.js:6 formats a date with a locale'],
    [`delete require.cache['/app/other.js'];`, 'mine.js:6 uses require.cache'],
    [`Object.keys(require.cache);`, 'mine.js:6 uses require.cache'],
    [`process.env.TZ = 'Asia/Tokyo';`, 'mine.js:6 has the variable TZ'],
    [`require('zlib').gzip('a', () => {});`, 'mine.js:6 waits for zlib'],
    [`require('crypto').randomBytes(1, () => {});\n`.repeat(4), 'mine.js:9 waits for random bytes'],
    [`Error.prepareStackTrace = (_, frames) => frames;`, 'mine.js:6 sets Error.prepareStackTrace'],
    [`process.getActiveResourcesInfo();`, 'mine.js:6 calls process.getActiveResourcesInfo'],
    [`new DataView(Buffer.from('abcd').buffer);`, "mine.js:6 uses a Buffer's buffer"],
    [`Buffer.from('a').buffer.slice(0, 1);`, "mine.js:6 uses a Buffer's buffer"],
    [`const { buffer } = Buffer.allocUnsafe(1);`, "mine.js:6 uses a Buffer's buffer"],
    [
      `const { filename } = module.parent ?? {}, same = module.parent;`,
      'mine.js:6 reads module.parent',
    ],
    [`require('util').inspect(new Map());`, 'mine.js:6 gives an object to util.inspect'],
    [`require('util').format('%o', []);`, 'mine.js:6 gives an object to util.format'],
    [`require.resolve('./mine.js');`, 'mine.js:6 calls require.resolve'],
    [`module.parent?.filename;`, 'mine.js:6 reads module.parent'],
    [`process.once('uncaughtException', () => {});`, 'mine.js:6 listens to process'],
  ])('names code that can behave differently in production: %#', async (body, expected) => {
    load(body, '', PASSES);
    expect(await searchWithoutFaults()).toContain(expected);
  });

  test('names such code under generated faults too', async () => {
    load(`process.env.TZ = 'Asia/Tokyo';`, '', PASSES);
    expect((await search('--seeds=1')).text).toContain('mine.js:6 has the variable TZ');
  });

  test('names no code that behaves the same in production', async () => {
    const body = `const bytes = Buffer.from('abcd'), { format, inspect } = require('util');
      new DataView(bytes.buffer, bytes.byteOffset, 4);
      (() => Array.of(new Uint8Array(1).buffer, Buffer.allocUnsafe(40_000).buffer, host.absent?.bytes.buffer))();
      (() => Array.of(Buffer.alloc(8).buffer, Buffer.from(new ArrayBuffer(8)).buffer))();
      format('%d %j', 1, {}), inspect('a', { depth: 1 }), require.resolve('fs'), !module.parent, __dirname;
      process.stdout.on('error', () => {}), console.log(new Map());`;
    load(body, '', PASSES);
    const { text } = await search('--seeds=1');
    expect(text).toContain('met the expectations');
    expect(text).not.toContain('behave differently');
  });

  test('lets a property, which is on no machine, format a date with a locale', async () => {
    load(
      '',
      '',
      `tolerates: ['delay'], invariants: { holds: () => !!new Date(0).toLocaleString('de') }`,
    );
    expect((await search('--seeds=1')).text).toContain('The run met the expectations');
  });
});

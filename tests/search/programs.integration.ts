import { tempDirectoryPerTest } from '../support/cli-program';
import { runCli } from '../support/run-cli';

const a = tempDirectoryPerTest();

/** Counts the requests with a new ID. Each flaw switches on one mistake. */
const COUNTER = `const fs = require('fs'), { FLAW } = process.env;
const ids = fs.existsSync('ids') ? JSON.parse(fs.readFileSync('ids', 'utf8')) : [];
function save() {
  fs.writeFileSync('new', JSON.stringify(ids), { flush: true });
  fs.renameSync('new', 'ids');
  fs.fsyncSync(fs.openSync('.', 'r'));
}
if (FLAW === 'compacts') fs.writeFileSync('ids', JSON.stringify(ids), { flush: true });
require('http').createServer(async ({ method, url }, response) => {
  if (method === 'GET') return response.end(JSON.stringify(ids));
  const wasNew = !ids.includes(url);
  await new Promise((resolve) => setTimeout(resolve, 5));
  if (FLAW === 'repeats' || (FLAW === 'races' ? wasNew : !ids.includes(url))) ids.push(url);
  if (FLAW !== 'repliesFirst') save();
  response.end();
  if (FLAW === 'repliesFirst') save();
}).listen(80);`;

const CLIENT = `const assert = require('assert'), { withFaults } = require('ringsim/check');
const add = (id) => fetch('http://counter/' + id, { method: 'POST', signal: AbortSignal.timeout(2000) })
  .catch(() => new Promise((resolve) => setTimeout(resolve, 100)).then(() => add(id)));
withFaults(async () => { for (const id of 'abc') await add(id); })
  .then(() => fetch('http://counter/')).then((reply) => reply.json())
  .then((ids) => assert.deepEqual(ids, ['/a', '/b', '/c']));`;

const search = (flaw: string, ...args: string[]) => searchWith(CLIENT, flaw, ...args);

async function searchWith(client: string, flaw: string, ...args: string[]) {
  a.here.write('counter.js', COUNTER);
  a.here.write('client.js', client);
  a.here.write(
    'x.yaml',
    // A server that cannot start again restarts until the run ends.
    `duration: ${flaw === 'compacts' ? '3s' : '600s'}
apps: [{ name: counter, run: counter.js, env: { FLAW: ${flaw} } }, { run: client.js, client: true }]`,
  );
  return runCli(a.here, 'search', 'x.yaml', '--faults', '--no-shrink', '--jobs=1', ...args);
}

interface Report {
  coverage: { calls: { kind: string; line: string; seed: number; runs: number }[] };
}

const callsOf = async (...args: string[]) =>
  (JSON.parse((await search('none', '--json', ...args)).stdout) as Report).coverage.calls;

test.each([
  ['repeats', 'delay', 2],
  ['races', 'delay', 8],
  ['repliesFirst', 'restart', 8],
])('the first seeds find a server that %s, with %s', async (flaw, kind, seeds) => {
  const { code, stdout } = await search(
    flaw,
    `--fault-kinds=${kind}`,
    `--seeds=${seeds}`,
    '--fail-fast',
  );
  expect([code, stdout]).toEqual([1, expect.stringContaining('AssertionError')]);
});

test('each broadcast that a fault hits still reaches one server in time', async () => {
  a.here.write('echo.js', `require('http').createServer((_, reply) => reply.end()).listen(80);`);
  a.here.write(
    'client.js',
    `const assert = require('assert'), { withFaults } = require('ringsim/check'), reached = new Set();
const send = (n) => fetch('http://echo-' + n, { signal: AbortSignal.timeout(900) }).then(() => 1, () => 0);
withFaults(async () => {
  for (let round = 0; round < 12; round++) reached.add((await Promise.all([1, 2, 3].map(send))).reduce((a, b) => a + b));
}).then(() => assert.deepEqual([...reached].sort(), [1, 3]));`,
  );
  a.here.write(
    'x.yaml',
    'apps: [{ name: echo, run: echo.js, copies: 3 }, { run: client.js, client: true }]',
  );
  const flags = ['--faults', '--fault-kinds=delay', '--seeds=2..2', '--no-shrink', '--jobs=1'];
  expect(await runCli(a.here, 'search', 'x.yaml', ...flags)).toMatchObject({ code: 0 });
});

test('the first seeds try every fault at every line, and a correct server passes the later ones', async () => {
  const seeds = Math.max(...(await callsOf('--seeds=1')).map(({ seed }) => seed));
  const calls = await callsOf(`--seeds=${seeds}`);
  expect(calls.filter(({ runs }) => runs === 0)).toEqual([]);
  const names = calls.map(({ kind, line }) => `${kind} at ${line}`);
  expect(names).toEqual(
    expect.arrayContaining(['crash after rename at counter.js:5', 'held send at client.js:2']),
  );
  expect(names.filter((name) => /(crash|power).*client/.test(name))).toEqual([]);
  const { code, stdout } = await search('none', `--seeds=${seeds + 1}..${seeds + 24}`);
  expect([code, stdout]).toEqual([0, expect.stringContaining('partition')]);
});

test.each([
  [
    'a second call of withFaults',
    CLIENT.replace(
      'withFaults(async',
      'withFaults(async () => {}).then(() => withFaults(async',
    ).replace('add(id); })', 'add(id); }))'),
  ],
  [
    'a long timeout beside a short timer',
    CLIENT.replace('timeout(2000)', 'timeout(20000)').replace(
      'await add(id)',
      'await add(id, setTimeout(() => {}, 50))',
    ),
  ],
])('the first seeds find a repeated request despite %s', async (_, client) => {
  const { code, stdout } = await searchWith(
    client,
    'repeats',
    '--fault-kinds=delay',
    '--seeds=14',
    '--fail-fast',
  );
  expect([code, stdout]).toEqual([1, expect.stringContaining('AssertionError')]);
});

test('without a client, faults end before an audit, whose request decides the run', async () => {
  a.here.write('counter.js', COUNTER);
  a.here.write(
    'load.js',
    `setInterval(() => fetch('http://counter/a', { method: 'POST' }).then((reply) => require('assert').ok(reply), () => {}), 500);`,
  );
  a.here.write(
    'audit.js',
    `fetch('http://counter/', { signal: AbortSignal.timeout(100) }).then((reply) => require('assert').ok(reply));`,
  );
  a.here.write(
    'x.yaml',
    `duration: 9s
apps: [{ name: counter, run: counter.js }, { run: load.js }, { run: audit.js, mustFinish: true, at: 5s }]`,
  );
  const { code, stdout } = await runCli(
    a.here,
    'search',
    'x.yaml',
    '--fault-kinds=partition,pause',
    '--no-shrink',
    '--jobs=1',
    '--seeds=8',
  );
  expect([code, stdout]).toEqual([0, expect.stringContaining('All 8 runs met')]);
});

test('the first seeds crash a server while it recovers from another crash', async () => {
  const { code, stdout } = await search('compacts', '--fault-kinds=restart', '--seeds=7');
  expect([code, stdout]).toEqual([1, expect.stringContaining('counter threw "SyntaxError')]);
});

test('a pass counts what it tried, and names what it did not', async () => {
  const { code, stdout } = await search('none', '--seeds=2');
  expect(code).toBe(0);
  expect(stdout).toMatch(/Tried 1 of \d+ faults at system calls, on 1 of \d+ lines/);
  expect(stdout).toMatch(/Not tried:.*pause.*client\.js:2: delayed send, and \d+ more/s);
  const lines = stdout.split('\n').filter((line) => !line.includes('Rerun'));
  expect(lines.filter(({ length }) => length > 80)).toEqual([]);
  expect(lines.length).toBeLessThan(15);
  expect(stdout).not.toMatch(/membership|ruled out|appCalled/);
});

test('shards merge into the result of one search', async () => {
  for (const shard of ['1', '2'])
    await search('none', '--seeds=6', `--shard=${shard}/2`, `--out=s${shard}`);
  const merged = await runCli(a.here, 'search', '--merge', 's1', 's2', '--json');
  expect((JSON.parse(merged.stdout) as Report).coverage.calls).toEqual(await callsOf('--seeds=6'));
});

test('a server that exits after a reset at a Redis command has only crashed', async () => {
  a.here.write(
    'cache.js',
    `const { port, hostname } = new URL(process.env.STORE);
const store = require('net').connect(+port, hostname).on('error', () => {}).on('close', () => process.exit(1));
require('http').createServer((_, response) => {
  store.once('data', (reply) => response.end(reply)).write('*2\\r\\n$4\\r\\nINCR\\r\\n$1\\r\\nk\\r\\n');
}).listen(80);`,
  );
  a.here.write(
    'client.js',
    `require('ringsim/check').withFaults(() => fetch('http://cache/').catch(() => {}))
  .then(() => fetch('http://cache/')).then(({ ok }) => require('assert').ok(ok));`,
  );
  a.here.write(
    'x.yaml',
    `cluster: { preset: production, nodes: 3 }
apps: [{ name: cache, run: cache.js, env: { STORE: $REDIS_URL } }, { run: client.js, client: true }]`,
  );
  const args = ['--fault-kinds=reset', '--no-shrink', '--jobs=1', '--seeds=2'];
  const { code, stdout } = await runCli(a.here, 'search', 'x.yaml', ...args);
  expect([code, stdout]).toEqual([0, expect.stringContaining('Tried 2 of')]);
});

test.each([
  `crypto.subtle.digest('SHA-1', Buffer.from('a'))`,
  `require('util').promisify(require('crypto').pbkdf2)('a', 'b', 1, 8, 'sha1')`,
])('finds a race across %s', async (work) => {
  a.here.write(
    'shop.js',
    `let stock = 1;
require('http').createServer(async (_, response) => {
  if (stock > 0) { await ${work}; stock--; }
  require('assert').ok(stock >= 0, 'oversold');
  response.end();
}).listen(80);`,
  );
  a.here.write(
    'client.js',
    `require('ringsim/check').withFaults(() => Promise.allSettled([1, 2, 3].map(() => fetch('http://shop/', { signal: AbortSignal.timeout(2000) }))));`,
  );
  a.here.write('x.yaml', 'apps: [{ name: shop, run: shop.js }, { run: client.js, client: true }]');
  const args = ['--faults', '--fail-fast', '--no-shrink', '--jobs=1', '--seeds=10'];
  const { code, stdout } = await runCli(a.here, 'search', 'x.yaml', ...args);
  expect([code, stdout]).toEqual([1, expect.stringContaining('oversold')]);
});

/** Faults at idle connections, faults that last, and the connections that a power failure leaves. */

import { cluster, type ProgramOptions } from '../../../src';
import { outputOf, verdictOf } from '../../support/app-runs';
import { client, runPrograms, server } from '../../support/programs';

type Step = NonNullable<ProgramOptions['faults']>[number];

const now = { at: '0s', during: 'faults' };

/** Answers each request after 100 ms. */
const back = () =>
  server(
    `import net from 'node:net';
net.createServer((s) => s.on('error', () => {}).on('data', () => setTimeout(() => s.write('y'), 100))).listen(80);`,
    { name: 'back' },
  );

/** Asks `back` over one connection, for one request at a time. */
const front = (timeoutMs?: number) =>
  server(
    `import http from 'node:http'; import net from 'node:net';
let socket, queue = Promise.resolve();
const ask = () => new Promise((resolve) => {
  const own = (socket ??= net.connect(80, 'back').on('error', () => {}));
  const timer = ${timeoutMs ?? 0} && setTimeout(() => own.destroy(), ${timeoutMs ?? 0});
  const end = (text) => { clearTimeout(timer); resolve(text); };
  own.removeAllListeners('close').on('close', () => { socket = undefined; end('failed'); });
  own.once('data', () => end('ok')).write('x');
});
http.createServer((_, response) => (queue = queue.then(ask).then((text) => response.end(text)))).listen(80);`,
    { name: 'front' },
  );

const powerFailure = (more: object) => ({
  ...now,
  interrupt: { with: 'crash', unsynced: 'lost', call: 'receive', apps: ['back'], ...more },
});

function verdictAfter(
  fault: Step,
  timeoutMs?: number,
  duration: '10min' | '100s' = '10min',
): string {
  const source = `await withFaults(() => call('front').catch(() => {}).then(() => sleep(1000)));
assert.equal(await call('front'), 'ok');`;
  return verdictOf(
    runPrograms([front(timeoutMs), back(), client(source)], { faults: [fault], duration }),
  );
}

test('withFaults closes a half-open connection, unless the step keeps it', () => {
  expect(verdictAfter(powerFailure({}))).toMatch(/^pass/);
  expect(verdictAfter(powerFailure({ halfOpen: true }))).toMatch(/^fail: .*TimeoutError/);
});

test.each([
  ['by writing to it', { idle: '200ms' }, 300],
  ['through a timeout that outlasts the client', {}, 200_000],
])('a failure does not count if the server notices the connection %s', (_, more, timeoutMs) => {
  expect(verdictAfter(powerFailure({ halfOpen: true, ...more }), timeoutMs)).toMatch(
    /^unknown: client threw .*front noticed its half-open connection to back:80/,
  );
});

describe('a server that notices a half-open connection after 10 s', () => {
  /** Replies `ok` only once it has recovered. */
  const recovering = (afterMs: number) =>
    server(
      `import http from 'node:http'; import net from 'node:net';
let state = 'stuck';
const socket = net.connect(80, 'back').on('error', () => {}).resume();
setTimeout(() => socket.write('x'), 200);
setTimeout(() => { socket.destroy(); setTimeout(() => (state = 'ok'), Number(process.argv[2])); }, 10_000);
http.createServer((request, response) => request.url === '/lost' || response.end(state)).listen(80);`,
      { name: 'front', args: [String(afterMs)] },
    );
  const NEVER = 1e9;
  const CHECK = `const check = async () => assert.equal(await call('front'), 'ok');`;
  const LOST = `fetch('http://front/lost', { signal: AbortSignal.timeout(30_000) })`;

  test.each([
    ['recovers', 3000, 'await eventually(check)', /^pass/],
    ['is still reconnecting', 3000, `await eventually(check, '11s')`, /^unknown.*noticed/],
    ['loses one request, which times out late', 0, `await ${LOST}`, /^unknown.*noticed/],
    ['stays stuck', NEVER, 'await eventually(check)', /^fail/],
    ['fails a single late request', NEVER, 'await sleep(20_000); await check()', /^fail/],
    ['lets a silent client time out', NEVER, 'await sleep(20_000); assert.fail()', /^fail/],
    [
      'keeps the client from finishing',
      NEVER,
      `while ((await call('front')) !== 'ok') await sleep(5000)`,
      /^fail.*did not finish/,
    ],
    [
      'repeats a failure that was excusable at first',
      NEVER,
      'for (const ms of [0, 20_000]) await sleep(ms).then(check).catch(console.error)',
      /^fail.*caught the error of a failed assertion/,
    ],
    ['violates always', 0, `always((await call('front')) === 'ok', 'x')`, /^fail.*always/],
    [
      'violates linearizable',
      0,
      `await linearizable()({ key: 'k' }, () => call('front'))`,
      /^fail.*linearizable/,
    ],
  ])('and %s', (_, afterMs, source, verdict) => {
    const tester = client(`${CHECK} await withFaults(() => sleep(1000)); ${source};`);
    const faults = [powerFailure({ halfOpen: true })];
    const run = runPrograms([recovering(afterMs), back(), tester], { faults, duration: '60s' });
    expect(run.events.where({ kind: 'appHalfOpen' })).toHaveLength(2);
    expect(verdictOf(run)).toMatch(verdict);
  });
});

test("a server's own failure counts, although it has noticed the connection", () => {
  const buggy = server(
    `import net from 'node:net';
const socket = net.connect(80, 'back').on('error', () => {}).resume();
setTimeout(() => socket.write('x'), 200);
setTimeout(() => { socket.destroy(); throw new Error('no reply'); }, 5000);
net.createServer().listen(80);`,
    { name: 'front' },
  );
  const source = 'await withFaults(() => sleep(1000)); await sleep(4500);';
  const faults = [powerFailure({ halfOpen: true })];
  const run = runPrograms([buggy, back(), client(source)], { faults });
  expect(run.events.where({ kind: 'appHalfOpen' })).not.toEqual([]);
  expect(verdictOf(run)).toMatch(/^fail: front threw "Error: no reply"/);
});

test('a run that ends before the server could have noticed is undecided', () => {
  const verdict = verdictAfter(powerFailure({ halfOpen: true }), undefined, '100s');
  expect(verdict).toMatch(/^unknown: .*could still notice.*raise the duration/);
});

test('a client without a timeout gets past its own half-open connection', () => {
  const source = `const http = await import('node:http');
await withFaults(() => new Promise((resolve) => http.get('http://store', { agent: false }).on('error', resolve)));
assert.equal(await call('store'), '');`;
  const faults = [powerFailure({ halfOpen: true, apps: ['store'] })];
  expect(verdictOf(runPrograms([server(), client(source)], { faults }))).toMatch(/^pass/);
});

test.each([
  ['data that it never got', { partition: { groups: ['store', 'client'] } }, 'lost'],
  ['a close that is still on its way', { link: { latency: '5s' } }, undefined],
])("a client's dead connection is closed despite %s", (_, fault, unsynced) => {
  const ticker = `import net from 'node:net';
net.createServer((s) => setInterval(() => s.write('tick'), 200, s.on('error', () => {}))).listen(80);`;
  const source = `const socket = (await import('node:net')).connect(80, 'store').on('error', () => {}).resume();
await sleep(250); await withFaults(() => sleep(3000)); assert.ok(socket.destroyed);`;
  const crash = { nodes: 'store', restartAfter: '2ms', ...(unsynced && { unsynced }) };
  const faults = [
    { ...now, ...fault },
    { ...now, at: '2s', crash },
  ];
  expect(verdictOf(runPrograms([server(ticker), client(source)], { faults }))).toMatch(/^pass/);
});

test('`idle` resets a connection only once it has been silent, even one from before withFaults', () => {
  const source = `const socket = (await import('node:net')).connect(80, 'back').resume();
const start = Date.now();
socket.on('error', ({ code }) => console.log(code, Math.floor((Date.now() - start) / 1000)));
await sleep(10);
await withFaults(async () => {
  for (let i = 0; i < 20; i++) await sleep(100, socket.write('x'));
  await sleep(2000);
});`;
  const interrupt = { with: 'reset', call: 'receive', idle: '300ms', apps: ['client'] };
  const run = runPrograms([back(), client(source)], { faults: [{ ...now, interrupt }] });
  expect(outputOf(run)).toEqual(['ECONNRESET 2']);
});

test('`lasts` hits every call for a time, counted from the first', () => {
  const source = `await withFaults(async () => {
  await sleep(5000);
  for (let i = 0; i < 5; i++) await sleep(400, console.log(await call('store').then(() => 'ok', () => 'reset')));
});`;
  const interrupt = { with: 'reset', call: 'send', lasts: '1s', apps: ['client'] };
  const run = runPrograms([server(), client(source)], { faults: [{ ...now, interrupt }] });
  expect(outputOf(run)).toEqual(['reset', 'reset', 'reset', 'ok', 'ok']);
});

test.each([
  [{ with: 'crash', call: 'send', halfOpen: true }, '`halfOpen` applies only with `unsynced`'],
  [{ with: 'crash', call: 'send', lasts: '1s' }, '`lasts` does not apply with `with: crash`'],
  [{ with: 'reset', call: 'send', idle: '1s' }, 'before `call: receive`'],
])('the step %j is rejected', (interrupt, message) => {
  const faults = [{ at: '0s', interrupt }];
  expect(() => cluster({ apps: [server(), client('')], faults })).toThrow(message);
});

/** Servers, clients, and the faults that a client allows. */

import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { cluster } from '../../../src';
import { runAsWritten } from '../../../src/api/simulation/create-simulation';
import { replayScenario } from '../../../src/history/replay-scenario';
import { toYaml } from '../../../src/scenario/formats/yaml/write';
import { ENV, IOREDIS, outputOf, verdictOf } from '../../support/app-runs';
import { client, runPrograms, server } from '../../support/programs';

const WRITE_AND_READ = `await call('store', 'a');
await withFaults(() => sleep(3000));
console.log(JSON.stringify(await call('store')));`;

test('copies have host names and indexes, and the run ends with the client', () => {
  const source = `import http from 'node:http'; import os from 'node:os';
setInterval(() => {}, 10);
await new Promise((resolve) => setTimeout(resolve, 100 * process.argv[2]));
http.createServer((_, response) => response.end(os.hostname() + ' ' + process.argv[2])).listen(80);`;
  const run = runPrograms([
    server(source, { copies: 2, args: ['$INDEX'] }),
    client(`assert.equal(await call('store-2'), 'store-2 2'); console.log(await call('store-1'));`),
  ]);
  expect(outputOf(run)).toEqual(['store-1 1']);
  expect(verdictOf(run)).toMatch(/^pass/);
  expect(run.record().counts.ticks).toBeLessThan(300);
});

test('a client is refused on a loopback port that it has closed', () => {
  const source = `const net = await import('node:net'), { once } = await import('node:events');
const own = net.createServer().listen(0, '127.0.0.1');
await once(own, 'listening');
const { port } = own.address();
await once(own.close(), 'close');
console.log((await once(net.connect(port, '127.0.0.1'), 'error'))[0].code);`;
  expect(outputOf(runPrograms([client(source)]))).toEqual(['ECONNREFUSED']);
});

test("a server reads the project's files", () => {
  const reader = server(`import fs from 'node:fs';
console.log(fs.readFileSync(import.meta.dirname + '/config.txt', 'utf8'));`);
  writeFileSync(join(dirname(reader.run), 'config.txt'), 'hello');
  expect(outputOf(runPrograms([reader], { duration: '1s' }))).toEqual(['hello']);
});

test.each([
  [{ crash: 'store' }, '"a"'],
  [{ crash: 'random' }, '"a"'],
  [{ crash: { nodes: 'store', unsynced: 'lost' } }, '""'],
  [{ crash: { nodes: 'store', wipe: true, restartAfter: '1min' } }, '""'],
  [{ leave: 'store' }, '"a"'],
])('a server is up again after %j', (fault, value) => {
  const faults = [{ at: '1s', during: 'faults', ...fault }];
  const run = runPrograms([server(), client(WRITE_AND_READ)], { faults });
  expect(run.events.where({ kind: 'appStarted', node: 'c1' })).toHaveLength(2);
  expect(outputOf(run)).toEqual([value]);
  expect(run.record().counts.ticks).toBeLessThan(3100);
});

test("a step's restartAfter overrides the server's", () => {
  const faults = [{ at: '1s', crash: { nodes: 'store', restartAfter: '1500ms' } }];
  const run = runPrograms([server(), client(WRITE_AND_READ)], { faults });
  expect(run.events.where({ kind: 'appStarted', node: 'c1' }).map(({ time }) => time)).toEqual([
    0, 2500,
  ]);
});

test.each([
  { partition: { groups: ['store', 'client'] } },
  { link: { to: 'store', hold: true } },
  { pause: 'store' },
  { interrupt: { with: 'crash', call: 'write', apps: ['store'], restartAfter: '1min' } },
  { pause: { nodes: 'store', for: '1min' } },
  { disk: { nodes: 'store', full: true } },
  { disk: { nodes: 'store', fails: ['write'] } },
])('%j lasts exactly as long as withFaults, also in a replay', (fault) => {
  const source = `await sleep(2000);
const put = () => call('store', 'new').catch(() => 'failed');
console.log(await put(), await withFaults(put), await put());`;
  const faults = [
    { at: '0s', during: 'faults', ...fault },
    { at: '1s', during: 'faults', crash: 'store', id: 'late' },
  ];
  const run = runPrograms([server(), client(`${source} await sleep(2000);`)], { faults });
  expect(outputOf(run)).toEqual(['new failed new']);
  expect(run.idleSteps.map(({ id }) => id)).toContain('late');
  const replay = runAsWritten(replayScenario(run.record()));
  expect(replay.record().fingerprint).toBe(run.record().fingerprint);
});

test('an interrupt that has not hit is disarmed', () => {
  const faults = [{ at: '0s', during: 'faults', interrupt: { with: 'crash', call: 'write' } }];
  const source = `await withFaults(() => call('store')); console.log(await call('store', 'a'));`;
  expect(outputOf(runPrograms([server(), client(source)], { faults }))).toEqual(['a']);
});

test('withFaults waits for a slow sync, and for the other clients', () => {
  const source = `await call('store', 'a');
await withFaults(() => process.argv[2] === '1' ? call('store/sync').catch(() => {}) : sleep(1000));
console.log('left');`;
  const faults = [{ at: '0s', during: 'faults', disk: { nodes: 'store', slowSync: '5s' } }];
  const run = runPrograms([server(), client(source, { copies: 2, args: ['$INDEX'] })], { faults });
  expect(outputOf(run)).toEqual(['synced undefined', 'left', 'left']);
});

test('a server can use the built-in store', () => {
  const source = `${IOREDIS} import http from 'node:http';
http.createServer(async (_, response) => response.end(String(await redis.incr('n')))).listen(80);`;
  const apps = [server(source, { env: ENV }), client(`assert.equal(await call('store'), '1');`)];
  const run = runPrograms(apps, { nodes: 3, preset: 'production' });
  expect(verdictOf(run)).toMatch(/^pass/);
  expect(run.record().counts.ticks).toBeLessThan(5000);
});

test.each([
  ['setInterval(() => {}, 1000)', /^fail: client did not finish/],
  ['await withFaults(() => { throw new Error("no") })', /^fail: client threw "Error: no"/],
  ['await eventually(() => assert.equal(1, 2), "2s")', /^fail: .*1 == 2" at 2\.\d+ s \(app.mjs:5/],
  ['await eventually(() => new Promise(() => {}), 50)', /^fail: .*did not finish within 50 ms/],
  ['withFaults(() => new Promise(() => {}))', /^fail: client .*withFaults never returned/],
  ['await eventually(() => false)', /^fail: .*it must throw to fail/],
])('the client %s fails', (source, verdict) => {
  expect(verdictOf(runPrograms([server(), client(source)], { duration: '5s' }))).toMatch(verdict);
});

test('linearizable finds a lost write, but allows one whose outcome is unknown', () => {
  const run = (write: string) => {
    const source = `const record = linearizable();
await record({ key: 'k', value: 'a' }, () => ${write});
await record({ key: 'other', value: 'b' }, () => {});
await record({ key: 'other' }, () => 'b');
await withFaults(() => sleep(100));
await record({ key: 'k' }, async () => (await call('store')) || undefined);`;
    const faults = [{ at: '0s', during: 'faults', crash: { nodes: 'store', unsynced: 'lost' } }];
    return verdictOf(runPrograms([server(), client(source)], { faults }));
  };
  expect(run("call('store', 'a')")).toMatch(
    /^fail: client violated linearizable .*app.mjs:5.*No order/,
  );
  expect(run("call('store', 'a').then(() => Promise.reject())")).toMatch(/^pass/);
});

test('linearizable is undecided if every write was refused', () => {
  const source = `const record = linearizable();
await record({ key: 'k', value: 'a' }, () => Promise.reject(new Error('HTTP 400')));
await record({ key: 'k' }, async () => (await call('store')) || undefined);`;
  expect(verdictOf(runPrograms([server(), client(source)]))).toMatch(
    /^unknown: .*no recorded write completed.*HTTP 400/,
  );
});

test("a failed history of one of several clients says that it lacks the others' calls", () => {
  const source = `await call('store', 'a');
await linearizable()({ key: 'k' }, () => call('store'));`;
  const verdict = (copies: number) =>
    verdictOf(runPrograms([server(), client(source, { copies })]));
  expect(verdict(2)).toMatch(/^fail: .*No order.*sees only its own calls/);
  expect(verdict(1)).toMatch(/^fail: .*No order(?!.*its own calls)/);
});

test('a scenario is written with its names, and without a cluster', () => {
  const faults = [{ at: '1s', during: 'faults', partition: { groups: ['store-2', 'client'] } }];
  const yaml = toYaml(cluster({ apps: [server(undefined, { copies: 2 }), client('')], faults }));
  expect(yaml).toMatch(/during: faults.*store-2.*client/s);
  expect(yaml).not.toContain('cluster:');
});

test.each([
  [{ faults: [{ at: '1s', crash: 'stor' }] }, {}, 'cannot be "stor", did you mean store?'],
  [{ faults: [{ at: '1s', crash: 'n1' }] }, {}, 'cannot be n1: expected store or client'],
  [{ expect: ['viewsAgree' as const] }, {}, 'viewsAgree needs a `cluster`'],
  [{}, { env: ENV }, '$REDIS_URL needs a `cluster`'],
  [{}, { name: 'client' }, 'two machines are named client'],
  [{}, { name: 'n1' }, 'n1 is reserved'],
  [{}, { name: 'My_Store' }, 'must be a host name'],
])('%j with a server that has %j is rejected', (more, own, message) => {
  expect(() => cluster({ ...more, apps: [server(undefined, own), client('')] })).toThrow(message);
});

test('`during` and withFaults need a client, and calls of withFaults cannot overlap', () => {
  const faults = [{ at: '1s', during: 'faults', crash: 'store' }];
  expect(() => cluster({ apps: [server()], faults })).toThrow('needs an app with `client: true`');
  const nested = client('await withFaults(() => withFaults(() => {}))');
  expect(() => runPrograms([nested])).toThrow('withFaults is already running');
  expect(() => runPrograms([{ run: nested.run, name: 'a' }])).toThrow('withFaults needs an app');
});

describe('an error that a program catches', () => {
  const HANDLE = `let isWrong = false; const handle = () => { try { assert(!isWrong); } catch {} };`;
  /** Each listens with `handle`, and defines how to `send` it an event. */
  const LISTENERS = [
    `const net = await import('node:net'); net.createServer((peer) => { handle(); peer.end(); }).listen(81).unref();
send = () => new Promise((resolve) => net.connect(81).on('close', resolve).resume());`,
    `(await import('node:http')).createServer((_, reply) => { handle(); reply.end(); }).listen(81).on('connection', (peer) => peer.unref()).unref();
send = () => call('localhost:81');`,
    `const net = await import('node:net'); net.createServer((peer) => peer.unref().pipe(peer)).listen(81).unref();
const socket = net.connect(81).on('data', handle).unref(); send = () => { socket.write('x'); return sleep(100); };`,
    `const socket = (await import('node:dgram')).createSocket('udp4', handle).bind(81).unref();
send = () => { socket.send('x', 81); return sleep(100); };`,
  ] as const;
  const CASES: readonly (readonly [string, RegExp])[] = [
    [`try { assert.equal(1, 2); } catch {}`, /^fail: client caught .* \(.*:\d+\): 1 == 2; move/],
    [`await Promise.allSettled([assert.rejects(sleep(1))]);`, /^fail: .*Missing expected rej/],
    [`await eventually(() => sleep(1)); try { assert(0); } catch {}`, /^fail: client caught/],
    [`assert.doesNotThrow(() => { try { assert(0); } catch {} });`, /^fail: client caught/],
    [`await withFaults(async () => assert.equal(1, 2));`, /^fail: client threw [^;]*$/],
    [`assert.throws(() => assert(0)); await assert.rejects(async () => assert(0));`, /^pass/],
    [
      `const failed = (async () => assert(0))().catch((cause) => { throw new Error('', { cause }); });
await assert.rejects(failed);`,
      /^pass/,
    ],
    [
      `let n = 0;
await eventually(async () => { await sleep(1); try { assert(++n > 2); } catch (e) { console.log(e); throw 1; } });`,
      /^pass/,
    ],
    [
      `let n = 0, next; setInterval(() => next?.(), 100).unref();
await eventually(() => new Promise((resolve, reject) => { next = () => { try { resolve(assert(++n > 2)); } catch (e) { reject(e); } }; }));`,
      /^pass/,
    ],
    ...LISTENERS.flatMap((open) => [
      [
        `let send; await eventually(async () => { ${open} isWrong = true; await send(); });`,
        /^pass/,
      ] as const,
      [
        `let send; await eventually(async () => { ${open} await send(); }); isWrong = true; await send();`,
        /^fail: client caught/,
      ] as const,
    ]),
    [
      `let send; await eventually(async () => { if (send) return; ${LISTENERS[0]} throw 1; }); isWrong = true; await send();`,
      /^fail: client caught/,
    ],
    [
      `let n = 0; const check = async (ms) => { const attempt = n; await sleep(ms); assert(attempt > 1); };
await eventually(() => { n++; return Promise.all([check(1), check(n > 1 ? 1 : 5000)]); }); await sleep(6000);`,
      /^pass/,
    ],
    [`await eventually(() => assert.equal(1, 2), 50).catch(() => {});`, /^fail: .*caught.*1 == 2/],
    [`await assert.rejects(eventually(() => assert(0), 50));`, /^pass/],
    [`let n = 0; await eventually(() => eventually(() => assert(++n > 9), 50));`, /^pass/],
    [`assert(1); await eventually(() => fetch('http://store:1'), 50).catch(() => {});`, /^pass/],
    [`assert(1); await linearizable()({ key: 'k' }, () => misspelled());`, /^fail: .*misspelled/],
    [`assert(1); console.assert(false, 'wrong');`, /^fail: .*Assertion failed: wrong/],
    [`assert(1); try { new URL('x'); } catch (e) { console.error(e); }`, /^pass/],
    [`assert(1); console.error(new TypeError('age must be a number'));`, /^pass/],
    [`assert(1); try { ({}).a.b; } catch (e) { console.error(e); }`, /^fail: .*logged/],
  ];
  const source = CASES.map(([code], i) => `if (process.argv[2] === '${i}') { ${code} }`).join('\n');

  test.each(CASES.map((each, i) => [...each, i] as const))('%s', (_, verdict, i) => {
    const app = client(`await call('store'); ${HANDLE}\n${source}`, { args: [String(i)] });
    expect(verdictOf(runPrograms([server(), app]))).toMatch(verdict);
  });
});

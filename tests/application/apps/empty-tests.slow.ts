/** A test of programs that checks nothing must not pass, and a crash needs no assertion. */

import { TempDirectory } from '../../support/cli-program';
import { app, install, runApps, verdictOf } from '../../support/app-runs';
import { client, runPrograms, server, STORE } from '../../support/programs';
import { runCli } from '../../support/run-cli';
import { asWritten } from '../../support/as-written';

const TOLERANT = `await withFaults(() => call('store').catch(() => {})); assert.ok(true);`;
const answering = (status: number) =>
  STORE.replace('response.end(', `response.writeHead(${status}).end(`);

test.each([
  [STORE, /^pass: no program failed, and 1 assertion held$/],
  [
    STORE.replace('(80)', '(81)'),
    /^unknown: .*store:80 refused the connection; it listens on port 81$/,
  ],
  [STORE.replace('(80)', "(80, '127.0.0.1')"), /^unknown: store listens only on 127.0.0.1:80,/],
  ['setInterval(() => {}, 1000)', /^unknown: store never listened/],
  [answering(500), /^unknown: no request succeeded: store:80 answered with HTTP 500$/],
  [answering(404), /^unknown: .*HTTP 404$/],
  [STORE.replace('response.end(', 'void ('), /^unknown: .*none got a reply$/],
])('server %# gives %s', (source, verdict) => {
  expect(verdictOf(runPrograms([server(source), client(TOLERANT)]))).toMatch(verdict);
});

test.each([
  [`await call('store');`, /^unknown: no assertion ran/],
  [`await eventually(() => call('store'));`, /^unknown: no assertion ran/],
  [`import check from 'checker'; check(await call('store'));`, /^unknown: no assertion ran/],
  [`import check from 'checker'; await call('store'); assert(check(1));`, /^pass/],
  [`import { equal } from 'node:assert/strict'; equal(await call('store'), '');`, /^pass/],
  [
    `await call('store'); await linearizable()({}, () => call('store:81'));`,
    /^unknown: linearizable .*no recorded call completed; .*fetch failed/,
  ],
  [
    `const record = linearizable(); await record({ value: 'a' }, () => call('store', 'a')); await record({}, () => Promise.reject('no reply'));`,
    /^unknown: linearizable .*no recorded read completed; .*no reply/,
  ],
  [
    `await call('store:81');`,
    /^fail: client threw .*fetch failed.*store:81 refused the connection/,
  ],
  [`await call('localhost');`, /^fail: .*localhost:80 refused .* use a server's name/],
])('the client %s gives %s', (source, verdict) => {
  const tester = client(source);
  install(tester, 'checker', `module.exports = () => require('assert').ok(true) ?? true;`);
  expect(verdictOf(runPrograms([server(), tester]))).toMatch(verdict);
});

test.each([
  ['await never; assert.ok(0);', /^unknown: the assertion at .*:7 never ran/],
  ["try { always(await never, 'a'); } finally {}", /^unknown: the assertion at .*:7 never ran/],
  ['never.then(() => 1).then(() => assert.ok(0));', /^unknown: the assertion at .*:7 never ran/],
  [
    'never.then(async function () { assert.ok(await 0); }, () => {});',
    /^unknown: the assertion at/,
  ],
  ['Promise.reject().then(() => assert.ok(0)).catch(() => {});', /^pass/],
  ['({ then() {} }).then(() => assert.ok(0)); never.then(() => 1);', /^pass/],
  ['await never; assert.fail();', /^pass/],
  ['for (;;) assert.ok(await never);', /^pass/],
  ['try { await Promise.reject(); assert.ok(0); } catch {}', /^pass/],
])('a client that leaves { %s } behind gives %s', (body, verdict) => {
  const source = `${TOLERANT}\nconst never = new Promise(() => {});\n(async () => { ${body} })();`;
  expect(verdictOf(runPrograms([server(), client(source)]))).toMatch(verdict);
});

test('a history whose process never exits is undecided', () => {
  const source = `${STORE}; require('ringsim/check').linearizable()({}, () => 'never written');`;
  expect(verdictOf(runPrograms([server(source), client(TOLERANT)]))).toMatch(
    /^unknown: linearizable .*its process did not exit/,
  );
});

test('an undecided history does not pass in a scenario without a client', () => {
  const source = `import { linearizable } from 'ringsim/check';
await linearizable()({}, () => Promise.reject(new Error('down')));`;
  const runs = [runApps([app(source)]), runPrograms([server(source)], { duration: '5s' })];
  const undecided: unknown = expect.stringMatching(/^unknown: linearizable .*no recorded call/);
  expect(runs.map(verdictOf)).toEqual([undecided, undecided]);
});

test('steps that wait for withFaults leave the run undecided without it', () => {
  const faults = [{ at: '0s', during: 'faults', crash: 'store' }];
  const run = runPrograms([server(), client(`assert.equal(await call('store'), '');`)], { faults });
  expect(verdictOf(run)).toMatch(/^unknown: no client called withFaults/);
});

test('an exit fails the run, unless an injected error has caused it', () => {
  const source = STORE.replace(
    "writeFileSync('value', body);",
    "try { writeFileSync('value', JSON.parse(body)); } catch (e) { console.error(e.message); process.exit(1); }",
  );
  const run = (body: string, faults: Record<string, unknown>[] = []) => {
    const tester = `await withFaults(() => call('store', '${body}').catch(() => {})); assert.equal(await call('store'), '');`;
    return verdictOf(runPrograms([server(source), client(tester)], { faults }));
  };
  expect(run('{')).toMatch(/^fail: store logged ".*JSON.*" and exited with code 1/);
  const interrupt = { with: 'full-disk', call: 'write' };
  expect(run('"a"', [{ at: '0s', during: 'faults', interrupt }])).toMatch(/^pass/);
});

describe('a search', () => {
  const here = new TempDirectory();
  afterAll(() => {
    here.remove();
  });
  const search = async (source: string, tester: string, ...flags: string[]) => {
    const apps = [server(source, { copies: 2 }), client(tester)];
    here.write('system.yaml', JSON.stringify({ apps }));
    const { code, stdout } = await runCli(
      here,
      'search',
      'system.yaml',
      '--jobs',
      '1',
      ...asWritten(flags),
    );
    return { code, text: stdout.replace(/\s+/g, ' ') };
  };

  test('with faults is undecided if the client never allows them', async () => {
    const tester = `assert.equal(await call('store-1'), '');`;
    expect(await search(STORE, tester, '--seeds', '2')).toMatchObject({ code: 0 });
    const { code, text } = await search(STORE, tester, '--seeds', '2', '--faults');
    expect(code).toBe(3);
    expect(text).toContain('the client never allowed faults');
  });

  test('lists each distinct crash once, with its count, whichever copy has it', async () => {
    const source = `${STORE}
setTimeout(() => {
  if (Math.random() < 0.5) throw new RangeError('a' + Math.random());
  null.b;
}, 100 * Math.random());`;
    const { code, text } = await search(source, 'await sleep(200)', '--seeds', '12', '--no-shrink');
    const counts = Array.from(text.matchAll(/appsPass, in (\d+) of 12 runs/g), ([, n]) =>
      Number(n),
    );
    expect(code).toBe(1);
    expect(counts).toHaveLength(2);
    expect(counts[0]! + counts[1]!).toBe(12);
  });
});

test('a run ends early if a server fails at every boot', () => {
  const waiting = client(`while (!(await call('store').catch(() => false))) await sleep(500);`);
  const run = runPrograms([server(`throw new Error('broken');`), waiting]);
  expect(verdictOf(run)).toMatch(/^fail: .*broken/);
  expect(run.events.where({ kind: 'appExited' })).toHaveLength(20);
});

test.each([
  ['after a request', `net.connect(80, 'store').write('x')`, /^pass/],
  ['without a request', '', /^unknown: no request succeeded/],
  ['after an HTTP error', `await call('store')`, /^unknown: .*HTTP 500/],
  ['from the client itself', `net.connect(81, '127.0.0.1').write('x')`, /^unknown: no request/],
])('data on a connection that the client accepted %s', (_, request, verdict) => {
  const calling = server(`import net from 'node:net';
const reject = (socket, data) => data.length > 1 && socket.end('HTTP/1.1 500 No\\r\\n\\r\\n');
net.createServer((s) => s.on('error', () => {}).on('data', (data) => reject(s, data))).listen(80);
setTimeout(() => net.connect(81, 'client').on('error', () => {}).end('y'), 1000);`);
  const tester = client(`const net = await import('node:net');
net.createServer((s) => s.on('data', (data) => { assert.ok(data); process.exit(); })).listen(81);
${request}`);
  expect(verdictOf(runPrograms([calling, tester]))).toMatch(verdict);
});

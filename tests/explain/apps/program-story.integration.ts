import { renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type AppSpec, cluster, type ProgramOptions } from '../../../src';
import { causeOf } from '../../../src/search/report/cause';
import { install } from '../../support/app-runs';
import { unwrap } from '../../support/explained-runs';
import { client, runPrograms, server } from '../../support/programs';

/** The handler starts at line 9. */
const serving = (handler: string, rest = '') =>
  server(`import * as fs from 'node:fs';
import { createServer } from 'node:http';
function save(file, value) {
  fs.writeFileSync(file, JSON.stringify(value), { flush: true });
}
createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  ${handler}
}).listen(80);
${rest}`);

function reportOf(apps: AppSpec[], faults: ProgramOptions['faults'] = []): string {
  const lines = causeOf({ scenario: cluster({ apps, faults }), seed: '1' }, { check: 'appsPass' });
  expect(lines.length).toBeLessThanOrEqual(36);
  expect(lines.filter(({ length }) => length > 80)).toEqual([]);
  return unwrap(lines.map((line) => line.replace(/^ {1,7}[\d.]+ m?s +/, '| '))).replace(/ +/g, ' ');
}

test("a report follows the failure's value, names a helper's caller, and folds the polling", () => {
  const store = serving(
    `if (body === '') return response.end(JSON.stringify(all));
  save('all', [...all, body]);
  save('count', all.push(body));
  response.end();`,
    'const all = [];',
  );
  const report = reportOf([
    store,
    client(`for (let n = 0; n < 30; n++, await sleep(10)) await fetch('http://store', { method: 'PUT', body: 'id' + n, headers: { token: 't' } });
await call('store', 'id7');
await eventually(async () => assert.equal((await call('store')).split('"id7"').length - 1, 1, 'copies of id7'));`),
  ]);
  expect(report).toMatch(/^client threw .*copies of id7 \(expected 1, received 2\) \(app.mjs:7\)/);
  expect(report).toMatch(
    /store app.mjs:10 PUT \/ .*wrote all .*"id7".*wrote count "8" \(app.mjs:11\)/,
  );
  expect(report).toMatch(/"id7", without token/);
  expect(report).toMatch(/GET \/ from client \(\d+ times since .*\(2 with id7\)/);
});

test('the list of faults names the machine of a slow disk once', () => {
  const store = serving(`await fs.promises.writeFile('a', 'b'); response.end();`);
  const work = client(`await call('store');`);
  const report = reportOf([store, work], [{ at: '1ms', disk: { nodes: 'store', slow: '1s' } }]);
  expect(report).toContain('At 1 ms, the disk on store has 1 s of extra latency.');
});

test('a client that closes an idle connection has not given up connecting', () => {
  const work = client(`const socket = (await import('node:net')).connect(80, 'store');
await sleep(2000);
socket.destroy();
await sleep(100);
assert.equal(await call('store'), 'open');`);
  const store = serving(`response.end('closed');`);
  expect(reportOf([store, work])).not.toContain('gave up connecting');
});

test('a torn write is called torn, and an error is placed where it was thrown', () => {
  const store = serving(
    `fs.appendFileSync('log', JSON.stringify(body) + '\\n');
  response.end();`,
    `try {
  fs.closeSync(fs.openSync('log', 'a'));
  fs.fsyncSync(fs.openSync('.', 'r'));
  for (const line of fs.readFileSync('log', 'utf8').split('\\n')) if (line) JSON.parse(line);
} catch (error) {
  console.error(error);
  process.exit(1);
}`,
  );
  const work = client(`await call('store', 'x'.repeat(999)).catch(() => sleep(3000));`);
  const interrupt = { with: 'crash', call: 'write', before: 'return', unsynced: 'torn' } as const;
  const report = reportOf([store, work], [{ at: '0s', interrupt }]);
  expect(report).toMatch(/^store exited with code 1 after it logged SyntaxError.*\(app.mjs:15\)/);
  expect(report).toMatch(/app.mjs:9 PUT .*wrote log .* without fsync; lost power after write log/);
  expect(report).toContain('restart ⇒ ran app.mjs:16; lost a part of a torn write to log');
});

test('a hang is placed at its await, with the request that got no reply', () => {
  const store = serving(`await new Promise(() => {});\n  response.end();`);
  const report = reportOf([
    store,
    client(`await eventually(() => fetch('http://store/a'), '5s');`),
  ]);
  expect(report).toMatch(/store has waited since \S+ ms at app.mjs:9/);
  expect(report).toMatch(/client never got a reply to GET \/a to store:80 \(app.mjs:5\).*read it/);
});

test('a background loop that ends is placed at its last line', () => {
  const store = serving(
    `response.writeHead(body === 'ping' ? 503 : 200).end();`,
    `async function relay() {
  const { ok } = await fetch('http://other', { method: 'PUT', body: 'ping' });
  if (!ok) {
    return;
  }
  setTimeout(relay, 100);
}
if (process.env.RELAYS) setTimeout(relay, 100);`,
  );
  const report = reportOf([
    { ...store, env: { RELAYS: '1' } },
    { ...store, name: 'other' },
    client(`await call('store');\nawait sleep(3000);\nassert.fail('idle');`),
  ]);
  expect(report).toMatch(/store has only served requests since .* stopped at app.mjs:14\./);
});

/** It drops a write whose copy has failed, and acknowledges it nevertheless. */
const front = serving(
  `if (body === '') return response.end(JSON.stringify(all[request.url] ?? 0));
  const copy = await fetch('http://mirror', { method: 'PUT', body }).catch(() => undefined);
  if (copy) all[request.url] = Number(body);
  response.end('stored');`,
  'const all = {};',
);
const mirror = { ...serving('response.end();'), name: 'mirror' };

test('a report opens with the faults and the lines that no passing run has', () => {
  const work =
    client(`for (let n = 1; n < 6; n++, await sleep(100)) await call('store/key' + n, '' + n);
for (let n = 1; n < 6; n++) {
  const value = await call('store/key' + n);
  assert(value === '' + n, \`key\${n} is \${value}, but \${n} was acknowledged\`);
}`);
  const report = reportOf(
    [front, mirror, work],
    [{ at: '200ms', crash: { nodes: 'mirror', restartAfter: '80ms', unsynced: 'lost' } }],
  );
  expect(report).toContain('Faults needed: At 200 ms, mirror lost power, and was down for 80 ms.');
  expect(report).toMatch(/no similar run that passed:.* app.mjs:11 if \(copy\) all.* \[false\]/);
  expect(report).toMatch(
    /replied 200 "stored" to PUT \/key3.*GET \/key3 from client ⇒ replied 200 "0"/s,
  );
  expect(report).not.toMatch(/key[1245]/);
});

test('a race without faults is found by a small value', () => {
  const store = serving(
    `const next = last + 1;\n  await new Promise((done) => setTimeout(done, 5));\n  response.end(String((last = next)));`,
    'let last = 0;',
  );
  const work = client(`for (let n = 0; n < 6; n++) await call('store');
const [a, b] = await Promise.all([call('store'), call('store')]);
for (let n = 0; n < 20; n++) await call('store');
assert(a !== b, \`ID \${a} was issued twice\`);`);
  const report = reportOf([store, work]);
  expect(report.match(/app.mjs:11 timer ⇒ replied 200 "\d+"/g)).toEqual(
    Array(2).fill('app.mjs:11 timer ⇒ replied 200 "7"'),
  );
  expect(report).not.toContain('This code ran');
});

test('a write has the current name of its file, and the bytes that it stored before it failed', () => {
  const store = serving(
    `try { fs.writeSync(fd, 'item7,item8'); } catch {}\n  response.end();`,
    `const fd = fs.openSync('data.tmp', 'w');\nfs.renameSync('data.tmp', 'data.log');`,
  );
  const report = reportOf(
    [store, client(`await call('store');\nassert.fail('no');`)],
    [{ at: '0s', interrupt: { with: 'disk-error', call: 'write' } }],
  );
  expect(report).toContain('write data.log failed with EIO after 5 of 11 bytes');
  expect(report).toContain('Faults, although it also fails without them');
});

test('a failed fetch has its URL and cause, and a diff keeps its lines', () => {
  const store = serving('response.end();');
  expect(reportOf([store, client(`await call('store:81/a');`)])).toMatch(
    /^client threw TypeError: fetch failed for GET http:\/\/store:81\/a, caused by .*ECONNREFUSED/,
  );
  const work = client(
    `await call('store');\nassert.deepStrictEqual({ a: 1, b: 2 }, { a: 1, b: 3 });`,
  );
  expect(runPrograms([store, work]).expected[0]!.verdict.reason).toContain(
    'deep-equal: missing b: 3; unexpected b: 2',
  );
  const lines = causeOf(
    { scenario: cluster({ apps: [store, work] }), seed: '1' },
    { check: 'appsPass' },
  );
  expect(lines.map((line) => line.replace(/\s+/g, ' ').trim())).toEqual(
    expect.arrayContaining(['+ b: 2', '- b: 3']),
  );
});

test('a refusal names the failure that came before it', () => {
  const apps = [server(`throw new Error('no config');`), client(`await call('nowhere');`)];
  expect(() => runPrograms(apps)).toThrow(
    /store threw "Error: no config" \(.*app.mjs:1\)\. After that/,
  );
});

describe('a mistake in a package', () => {
  const store = serving('response.end();');
  const reset = { at: '0s', interrupt: { with: 'reset', call: 'send', apps: ['store'] } } as const;

  test('that makes it hang is placed at the branch that only the failing run took', () => {
    const work = client(`const { send } = await import('serial');
await send('store').catch(() => {});
await eventually(() => send('store'), '2s');`);
    install(
      work,
      'serial',
      `let [isBusy, waiting] = [false, []];
exports.send = async (host) => {
  if (isBusy) await new Promise((resolve) => waiting.push(resolve));
  isBusy = true;
  const reply = await fetch('http://' + host).catch(() => undefined);
  if (reply === undefined) throw new Error('no reply');
  isBusy = false;
  waiting.shift()?.();
};`,
    );
    expect(reportOf([store, work], [reset])).toMatch(
      /passed: serial\/index.js:3 if \(isBusy\) await .* \[true\] serial\/index.js:6 if \(reply === undefined\)/,
    );
  });

  test('that throws has its own line, and that of its caller', () => {
    const work = client(`await call('store');\n(await import('tiny')).delayOf();`);
    install(work, 'tiny', `exports.delayOf = (options) => {\n  return options.delay;\n};`);
    expect(reportOf([store, work])).toMatch(/TypeError.*\(app.mjs:6\) thrown at tiny\/index.js:2/);
  });
});

describe('a program with shared wrappers', () => {
  const WRAPPERS = `import * as fs from 'node:fs';
import { createServer } from 'node:http';
export async function rpc(host) {
  try {
    await fetch('http://' + host);
  } catch (error) {
    const wrapped = new Error('no reply');
    throw wrapped;
  }
}
export function serve(handler) {
  createServer(async (request, response) => {
    response.end(await handler(request.url));
  }).listen(80);
}
export function append(file, text) {
  fs.writeSync(fs.openSync(file, 'a'), text);
}`;

  /** The code starts at line 3. */
  function wrapped(code: string): AppSpec {
    const app = server(`// A comment is no suspect.
import { append, rpc, serve } from './wrappers.mjs';
${code}`);
    writeFileSync(join(dirname(app.run), 'wrappers.mjs'), WRAPPERS);
    return app;
  }

  test('has its hang placed in the handler, and the passing on of its error ranked last', () => {
    const store = wrapped(`let isBusy = false;
serve(() => {
  if (isBusy)
    return new Promise(() => {});
  isBusy = true;
  return rpc('mirror').then(() => String((isBusy = false)), () => 'failed');
});`);
    const work = client(`await call('store');\nawait eventually(() => call('store'), '5s');`);
    const interrupt = { with: 'reset', call: 'send', line: 'wrappers.mjs:5' } as const;
    const report = reportOf([store, mirror, work], [{ at: '0s', interrupt }]);
    expect(report).toMatch(/passed: app.mjs:5 if \(isBusy\) \[true\].* wrappers.mjs:6 } catch/);
    expect(report).not.toMatch(/const wrapped|ran wrappers/);
    expect(report).toMatch(/tried to send GET \/ to mirror \(called from app.mjs:8\)/);
    expect(report).toMatch(/store app.mjs:[56] GET \/ from client/);
    expect(report).toMatch(/The call at wrappers.mjs:13 last ran app.mjs:[56]\./);
    expect(report).not.toContain('store never got a reply');
  });

  test('has a long step placed at its fault, which keeps its whole text', () => {
    const store = wrapped(`serve(() => {
  append('the-first-of-several-files', 'a routine line of some length');
  append('the-second-of-several-files', 'another routine line of some length');
  append('the-third-of-several-files', 'the start of a record, and the end of it');
  return 'stored';
});`);
    const work = client(`await call('store/a-long-path', 'x'.repeat(60));\nassert.fail('no');`);
    const interrupt = { with: 'short-write', call: 'write', line: 'app.mjs:6' } as const;
    const report = reportOf([store, work], [{ at: '0s', interrupt }]);
    expect(report).toContain('had a short write to the-third-of-several-files (app.mjs:6)');
    expect(report).toMatch(/store app.mjs:6 PUT .*a short write: "the start of a recor"/);
  });
});

test('a client that hangs was last active at its last system call', () => {
  const store = serving(`if (body === '') response.end();`);
  const work = client(
    `await call('store');\nawait sleep(400_000);\nawait fetch('http://store', { method: 'PUT', body: 'x' });`,
  );
  expect(reportOf([store, work])).toMatch(/last active at 400\.\d+ s/);
});

test('the lines of a new version are suspects, but its comments are not', () => {
  const run = server(`// A comment.
require('node:http').createServer((_, response) => response.end('new')).listen(80);`).run;
  const next = run.replace(/mjs$/, 'cjs');
  renameSync(run, next);
  const work = client(
    `await call('store');\nawait sleep(3000);\nassert.equal(await call('store'), '');`,
  );
  const report = reportOf(
    [{ ...serving('response.end();'), upgrade: next }, work],
    [{ at: '1s', upgrade: 'store' }],
  );
  expect(report).toContain('passed: app.cjs:2 require');
});

test('the list of faults says if a connection was kept half open', () => {
  const work = client(`await withFaults(() => call('store'));`);
  const interrupt = { with: 'crash', unsynced: 'lost', call: 'receive' } as const;
  const reportWith = (halfOpen: boolean) =>
    reportOf(
      [serving('response.end();'), work],
      [{ at: '0s', interrupt: { ...interrupt, halfOpen } }],
    );
  expect(reportWith(true)).toMatch(/lost power.*; the connection stayed half open\./);
  expect(reportWith(false)).not.toContain('half open');
});

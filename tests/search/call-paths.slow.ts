/** Faults and reports identify a call by its whole path through the user's code. */

import { type AppSpec, cluster, type ProgramOptions } from '../../src';
import { runAsWritten } from '../../src/api/simulation/create-simulation';
import { withLegacyDefaults, withoutLegacyDefaults } from '../../src/history/legacy-parameters';
import { PROTOCOLS } from '../../src/membership/protocols';
import { withAnchors } from '../../src/scenario/builder/step-lines';
import type { Scenario } from '../../src/scenario/model/scenario';
import { causeOf } from '../../src/search/report/cause';
import { casesOf } from '../../src/search/generate/programs/cases';
import { proberOf } from '../../src/search/generate/programs/probe';
import { targetsOf } from '../../src/search/generate/programs/targets';
import { ENV, install } from '../support/app-runs';
import { client, server } from '../support/programs';

/** The code starts at line 9. */
const saving = (code: string) =>
  server(`import * as fs from 'node:fs'; import http from 'node:http'; import net from 'node:net';
const guarded = (work) => work();
const write = (file) => guarded(() =>
  fs.writeFileSync(file, 'x'));
const save = (name) => guarded(() => {
  write(name + '.data');
  write(name + '.index');
});
${code}`);

/** The handler starts at line 10. */
const handling = (code: string) => [
  saving(`http.createServer((request, response) => {\n${code}\nresponse.end(); }).listen(80);`),
  client(`await withFaults(() => call('store').catch(() => {}));`),
];

const crash = (aim: object) =>
  [{ at: '0s', interrupt: { with: 'crash', call: 'write', ...aim } }] as const;

/** Returns the files or keys at which the faults fell. */
const hitsOf = (scenario: Scenario) =>
  runAsWritten(scenario)
    .events.where({ kind: 'appInterrupted' })
    .map(({ key }) => key);

/** Tries each of a search's faults with this title, as a reproducer would save it. */
function hitsOfSearch(scenario: Scenario, title: string): string[] {
  const probe = proberOf(scenario)();
  return casesOf(probe, probe, targetsOf(scenario, probe))
    .filter((each) => each.title.startsWith(title))
    .flatMap(({ step }) =>
      hitsOf(withAnchors({ ...scenario, faults: [{ id: 'a', at: 0, ...step }] })),
    );
}

const reportOf = (apps: AppSpec[], faults: ProgramOptions['faults'] = []) =>
  causeOf({ scenario: cluster({ apps, faults }), seed: '1' }, { check: 'appsPass' })
    .join(' ')
    .replace(/ +/g, ' ');

test('a search aims at each write of each use of a helper', () => {
  const scenario = cluster({ apps: handling(`save('a');\nsave('b');`) });
  expect(hitsOfSearch(scenario, 'crash after write')).toEqual([
    'a.data',
    'a.index',
    'b.data',
    'b.index',
  ]);
});

test('a search aims at each use of a helper that sends a command', () => {
  const apps = handling('').with(
    0,
    server(
      `import http from 'node:http'; import Redis from 'ioredis';
const redis = new Redis(process.env.REDIS_URL), put = (key) => redis.set(key, 'x');
http.createServer(async (request, response) => {
  await put('a');
  await put('b');
  response.end();
}).listen(80);`,
      { env: ENV },
    ),
  );
  const scenario = cluster({
    nodes: 3,
    preset: 'production',
    apps: apps.map((each) => ({ ...each, at: each.client ? '2s' : '1s' })),
  });
  expect(hitsOfSearch(scenario, 'crash before SET')).toEqual(['a', 'b']);
});

test('a recursion is one more path however deep it goes, and keeps its caller', () => {
  const apps = handling(`function down(name, n) { if (n % 100 === 0) write(name + n);
  if (n > 0) down(name, n - 1); }
down('a', 200);
down('b', 199);`);
  expect(hitsOfSearch(cluster({ apps }), 'crash after write')).toEqual(['a200', 'a100', 'b100']);
});

describe('a line that leads to a deep call and then to a near one', () => {
  const code = `save('deep'); fs.writeFileSync('near', 'x');`;
  test.each([
    [{}, 'deep.data'],
    [{ via: [{ line: 'app.mjs:7' }] }, 'deep.index'],
    [{ anchor: { code } }, 'deep.data'],
    [{ apps: ['store'], skip: 0 }, 'deep.data'],
  ])('with %j matches %s, also once it is saved again', (aim, file) => {
    const scenario = cluster({
      apps: handling(code),
      faults: crash({ line: 'app.mjs:10', ...aim }),
    });
    expect([scenario, withAnchors(scenario)].flatMap(hitsOf)).toEqual([file, file]);
  });

  test.each([
    ['0.8.0', 'near'],
    ['0.9.1', 'near'],
    ['0.10.0', 'deep.data'],
  ])('in a run that release %s saved matches %s', (ringsim, file) => {
    const scenario = cluster({ apps: handling(code), faults: crash({ line: 'app.mjs:10' }) });
    const read = withLegacyDefaults({ scenario, ringsim }, PROTOCOLS);
    expect(hitsOf(read)).toEqual([file]);
    expect(withoutLegacyDefaults(read)).toEqual(withoutLegacyDefaults(scenario));
  });
});

test('a report cites the handler, and not a helper, a dispatcher or what started the server', () => {
  const store = saving(`const handlers = {
  put() { save('a'); return 'v1'; },
  get() { return 'v0'; },
};
const dispatch = (name) => handlers[name]();
const serve = (port) => net.createServer((socket) =>
  socket.on('data', (name) => socket.write(dispatch({ p: 'put', g: 'get' }[name])))).listen(port);
save('boot');
serve(80);
serve(81);`);
  const work = client(`const { connect } = await import('node:net');
const ask = (port, name) => new Promise((resolve) => connect(port, 'store').setEncoding('utf8').on('data', resolve).write(name));
assert.fail(await ask(80, 'p') + ' became ' + await ask(81, 'g'));`);
  expect(reportOf([store, work])).toMatch(/store app.mjs:10 tcp.*store app.mjs:11 tcp/);
});

test("a report lists the user's lines first, and no code that a crash unwound", () => {
  const store = server(`import { serve } from 'framework'; import * as fs from 'node:fs';
let count = 0;
serve(() => {
  if (count === 0 && fs.existsSync('used')) count = -1;
  return String(++count);
});`);
  install(
    store,
    'framework',
    `const fs = require('fs');
exports.serve = (handle) => require('http').createServer((request, response) => {
  const result = handle();
  try { fs.writeFileSync('used', 'x'); }
  catch (unwound) { response.statusCode = 500; }
  response.end(result);
}).listen(80);
if (fs.existsSync('used')) { exports.isRecovered = true; }`,
  );
  const work = client(`assert.equal(await eventually(() => call('store')), '1');`);
  const report = reportOf([store, work], crash({}));
  expect(report).toMatch(/passed: app.mjs:4 .* framework\/index.js:8/);
  expect(report).not.toContain('unwound');
});

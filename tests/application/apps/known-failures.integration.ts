/** `knownFailures` hides the failures that it names, and no others. */

import { type AppSpec, cluster } from '../../../src';
import { ResultAccumulator } from '../../../src/search/results/results';
import { runSeedSync } from '../../support/run-seed';
import { summarizeSearch } from '../../../src/search/report/summary';
import { verdictOf } from '../../support/app-runs';
import { client, runPrograms, server } from '../../support/programs';

const BROKEN = server(`import { createServer } from 'node:http';
createServer((request, response) => {
  if (request.url === '/report') throw new Error('reports ' + 'are broken');
  if (request.url === '/other') throw new Error('another bug');
  response.end('ok');
}).listen(80);`);
const NO_BOOT = server(`throw new Error('reports are broken');`);
const visiting = (...paths: string[]) =>
  client(`for (const path of ${JSON.stringify(paths)}) {
  await call('store/' + path).catch(() => {});
  assert.equal(await eventually(() => call('store')), 'ok');
}`);
const KNOWN = ['reports are broken'];
const judge = (apps: AppSpec[], knownFailures = KNOWN) =>
  verdictOf(runPrograms(apps, { knownFailures }));

test.each([
  ['reports are broken', 'pass'],
  ['app.mjs:3', 'pass'],
  ["=== '/report'", 'pass'],
  ['app.mjs:4', 'fail'],
  ['pp.mjs:3', 'fail'],
  // The report adds the time and the host name to the message.
  [' ms', 'fail'],
  ['store', 'fail'],
])('with the entry %j, the result is %s', (entry, result) => {
  expect(judge([BROKEN, visiting('report')], [entry])).toMatch(new RegExp(`^${result}`));
});

test('a location does not match a longer line number', () => {
  const late = client(`${'\n'.repeat(45)}throw new Error('x');`);
  expect(judge([BROKEN, late], ['app.mjs:5'])).toMatch(/^fail.*app.mjs:50/);
});

test('a server restarts after each known failure, and its next bug fails the run', () => {
  const reports = Array<string>(25).fill('report');
  expect(judge([BROKEN, visiting(...reports, 'other')])).toMatch(/^fail.*another bug.*occurred/);
});

test.each([
  [
    'the client',
    [BROKEN, client(`assert.ok(await call('store')); assert.fail('reports are broken');`)],
  ],
  ['every boot of a server', [NO_BOOT, visiting('report')]],
  [
    'every boot of a server that the client does not call',
    [BROKEN, { ...NO_BOOT, name: 'worker' }, visiting('')],
  ],
])('a run is undecided if a known failure ends %s', (_, apps) => {
  expect(judge(apps)).toMatch(/^unknown.*did not get past the known failure/);
});

test.each([
  ['assert.equal(1, 2)', /^fail/],
  [`try { assert.equal(1, 2); } catch (cause) { throw new Error('wrapped', { cause }); }`, /^fail/],
  [`throw new Error('Unexpected network error; cannot assert anything')`, /^unknown/],
])('while a server cannot boot, only a false assertion fails the run: %s', (code, verdict) => {
  expect(judge([NO_BOOT, client(`await call('store').catch(() => {}); ${code}`)])).toMatch(verdict);
});

test.each([
  `try { assert.equal(1, 2); } catch {} throw new Error('reports are ' + 'broken');`,
  `for (const text of ['reports are ' + 'broken', '1 == 2']) try { assert.fail(text); } catch {}`,
])('a known failure hides no assertion that a client has caught: %s', (code) => {
  expect(judge([BROKEN, client(`await call('store'); ${code}`)])).toMatch(/^fail.*caught.*1 == 2/);
});

test('an assertion that only ever fails in a known way tests nothing', () => {
  const asserting = client(`await call('store'); always(false, 'reports are broken');`);
  expect(judge([BROKEN, asserting])).toMatch(/^unknown/);
});

function search(source: string) {
  const scenario = cluster({ apps: [BROKEN, client(source)], knownFailures: [...KNOWN, 'fixed'] });
  const results = new ResultAccumulator();
  for (let seed = 1; seed <= 8; seed++)
    results.add(seed, runSeedSync({ scenario, seed: String(seed) }, 'none').result);
  return summarizeSearch(results.results(), 'all');
}

test('a search counts each entry, and passes only if some run got past them', () => {
  const failing = (share: number) => `assert.ok(await call('store'));
assert.ok(Math.random() >= ${share}, 'reports are broken');`;
  const summary = search(failing(0.5));
  expect(summary.knownLines[0]).toContain(`in ${summary.excused} of 8 runs`);
  expect(summary).toMatchObject({
    passed: 8 - summary.excused,
    result: 'pass',
    knownLines: [
      expect.stringMatching(/"reports are broken" occurred in [1-7] of 8 runs/),
      'The known failure "fixed" matched nothing.',
    ],
  });
  expect(search(failing(1)).result).toBe('unknown');
});

test('a list that would match everything or nothing is rejected', () => {
  expect(() => cluster({ apps: [BROKEN, visiting()], knownFailures: [' '] })).toThrow(/empty/);
  expect(() => cluster({ nodes: 3, duration: '1s', knownFailures: KNOWN })).toThrow(/needs `apps`/);
});

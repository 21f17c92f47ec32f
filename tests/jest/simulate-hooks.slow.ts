/** Gives the same hooks to a simulated test and to a plain one, under Jest and Vitest. */

import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, TempDirectory } from '../support/cli-program';
import { sweep } from '../support/trials';
import type { TestResult } from './support/jest-project';

/** Hooks, for a test that increments `s.leaks`, and the name by which a simulation refuses them. */
type Case = readonly [hooks: string, refused?: string];

const ORDER: Case[] = [
  ['afterEach(reset); afterEach(check)'],
  ['afterEach(check); afterEach(reset)'],
];
/** Each hook stops before an assertion. */
const SKIPPING = sweep(
  [
    'const both = () => { outside(); noLeaks(); }; afterEach(both)',
    'afterEach(() => { outside(); helpers.balanced(s); })',
    'afterEach(() => { outside(); s.scope?.done(); })',
    'afterEach(() => { outside(); s.schema?.validateSync(); })',
    'const list = [noLeaks]; afterEach(() => { outside(); for (const each of list) each(); })',
    "afterEach(() => { outside(); if (s.leaks) return Promise.reject('leak'); })",
  ],
  [
    'afterEach(() => { outside(); noLeaks(); })',
    'const two = () => { expect(1).toBe(1);\nexpect(2).toBe(2); }; afterEach(() => { two(); outside(); expect(s.leaks).toBe(0); })',
    'afterEach(() => { outside(); renamed(s); })',
    'afterEach(() => { outside(); [s].forEach(noLeaks); })',
    'const { ok } = nodeAssert; afterEach(() => { outside(); ok(s.leaks === 0); })',
    "afterEach(() => { outside(); require('node:assert').ok(s.leaks === 0); })",
    'const guard = (f) => afterEach(() => { outside(); [s].map(f); }); guard(noLeaks)',
    'afterEach(() => { for (const n of [1, 0]) { expect(s.leaks).toBe(n); outside(); } })',
  ],
);
/** Each hook stops, but skips only cleanup. */
const CLEANING = sweep(
  [
    "afterEach(() => expect(process.env.NODE_ENV).toBe('test'))",
    'afterEach(() => { outside(); reset(); mock.mockClear(); })',
    'afterEach(async () => { await helpers.tidy(); helpers.pool.close(); })',
  ],
  [
    'afterEach(async () => { reset(); await noLeaks(); outside(); reset(); })',
    "afterEach(() => new Promise((resolve, reject) => require('node:child_process').exec('true', (e) => e ? reject(e) : resolve())))",
  ],
);
const COMMON = sweep<Case>(
  [
    ...ORDER,
    ...SKIPPING.map((hooks): Case => [hooks, 'afterEach']),
    ...CLEANING.map((hooks): Case => [hooks]),
    ['afterEach(() => { if (s.leaks) s.missing.close(); })'],
    [
      'afterEach(() => new Promise((done) => s.leaks ? setTimeout(done, 60_000).unref() : done()), 50)',
    ],
    ['afterEach(outside); afterEach(check); afterEach(outside)'],
    ['afterEach(() => { outside(); nodeAssert.equal(s.leaks, 0); })', 'afterEach'],
    ['afterEach(() => { expect(s.leaks).toBe(Number(process.env.LEAKS ?? 0)); })', 'afterEach'],
    ['afterEach(() => { expect(mock).not.toHaveBeenCalled(); })'],
    ['afterEach(() => { globalThis.fromSetup.reset(); })'],
    ['afterEach(() => { database.reset(); })'],
    ['afterEach(reset); afterAll(check)'],
    ['afterEach(() => { if (isSimulated) process.exit(0); check(); })', 'process.exit'],
  ],
  [
    ["afterEach(() => { if (s.leaks) throw new RangeError('leak'); })"],
    ["afterEach(() => { if (s.leaks) throw 'leak'; })"],
    ['afterEach(() => { expect(s.leaks).toBeLessThan(2); outside(); })'],
    ['afterEach(async () => { await outside(); expect(s.leaks).toBe(0); })', 'afterEach'],
    ['afterEach(() => { outside(); check(); })', 'afterEach'],
    ["afterEach(() => { nodeAssert.equal(process.env.NODE_ENV, 'test'); })"],
    [
      'afterEach(() => { expect(process.env.PATH).toBeDefined();\nexpect(s.leaks).toBe(0); })',
      'afterEach',
    ],
    ['afterEach(() => { expect(mock).not.toHaveBeenCalled(); check(); })'],
    ["afterEach(() => { if (isSimulated) process.on('uncaughtException', reset); check(); })"],
  ],
);
const JEST = sweep<Case>(
  [
    ['afterEach((done) => { outside(); done(); })'],
    ["afterEach((done) => { setTimeout(done, 1, s.leaks && new Error('leak')); })"],
    ['afterEach(function () { expect(this.leaks).toBeUndefined(); })'],
    ['afterEach(function* () { check(); })', 'afterEach'],
  ],
  [
    ['afterEach((done) => { setTimeout(done, 1); })'],
    ['afterEach((done) => { done(); check(); })'],
    ["afterEach((done) => { done(); if (s.leaks) done(new Error('leak')); })"],
  ],
);
const VITEST = sweep<Case>(
  [
    ['afterEach(({ expect }) => { expect(s.leaks).toBe(0); })'],
    ["afterEach(({ task }) => { if (task.result.state === 'pass') check(); })"],
    ['afterEach(({ task }) => { s.file = task.file.name; })'],
    ['afterEach(({ onTestFinished }) => { onTestFinished(check); })'],
    ['afterEach(() => { assert.equal(s.leaks, 0); })'],
    ['test.afterEach(check)'],
    ['afterEach(() => { expect.soft(s.leaks).toBe(0); })', 'expect.soft'],
    ['afterEach(() => vi.waitFor(check, 1))', 'vi.waitFor'],
    ['aroundEach((run) => run())', 'aroundEach'],
    ['aroundAll((run) => run())', 'aroundAll'],
    ['test.beforeEach(reset)', 'beforeEach'],
  ],
  [
    ['afterEach(({ task }) => { if (task.file) expect(s.leaks).toBe(0); })', 'afterEach'],
    ['afterEach(() => { assert.isBelow(s.leaks, 2); })'],
    ['test.extend({}).afterEach(check)'],
    ['await null; afterEach(check)'],
  ],
);

const JEST_HEAD = `require('ringsim/jest');
const nodeAssert = require('node:assert');
const helpers = require('./helpers.cjs');
const { balanced: renamed } = helpers;
const { always } = require('ringsim/check');
const mock = jest.fn();`;
const VITEST_HEAD = `import { afterAll, afterEach, aroundAll, aroundEach, assert, describe, expect, vi } from 'vitest';
import nodeAssert from 'node:assert';
import { test } from 'ringsim/vitest';
import { always } from 'ringsim/check';
import * as namespace from './helpers.mjs';
import { balanced as renamed } from './helpers.mjs';
const helpers = { ...namespace };
const mock = vi.fn();`;
const HELPERS = `function balanced({ leaks }) { same(leaks, 0); }
const tidy = () => execSync('true');
const pool = new (class { take() { throw new Error('empty'); } close() {} })();`;
const RUN_VITEST = 'vitest/vitest.mjs run --reporter=json';

const suiteOf = (hooks: string, name: string | number) => `
describe('', ${hooks.startsWith('await') ? 'async ' : ''}() => {
  const s = { leaks: 0 };
  const check = () => { expect(s.leaks).toBe(0); };
  const noLeaks = () => { expect(s.leaks).toBe(0); };
  const reset = () => { s.leaks = 0; };
  function work() { expect(++s.leaks).toBe(1); if (this) this.leaks = 1; }
  ${hooks};
  test.simulate('simulated ${name}', options, async function () { await fetch('http://web'); work.call(this); });
  test('plain ${name}', work);
});`;

const here = new TempDirectory();
mkdirSync(here.at('node_modules'));
symlinkSync(ROOT, here.at('node_modules', 'ringsim'));
for (const name of ['jest', 'vitest'])
  symlinkSync(join(ROOT, 'node_modules', name), here.at('node_modules', name));
here.write('package.json', '{ "jest": { "transform": {} } }');
here.write('server.js', "require('node:http').createServer((_, reply) => reply.end()).listen(80);");
here.write(
  'helpers.cjs',
  `const { equal: same } = require('node:assert'), { execSync } = require('node:child_process');
${HELPERS} module.exports = { balanced, tidy, pool };`,
);
here.write(
  'helpers.mjs',
  `import { equal as same } from 'node:assert'; import { execSync } from 'node:child_process';
${HELPERS} export { balanced, tidy, pool };`,
);
afterAll(() => {
  here.remove();
});

describe.each([
  ['jest/bin/jest.js -i --json', JEST_HEAD, [...COMMON, ...JEST]],
  // Both runners share the analysis of hooks, so CI repeats only the first cases.
  [RUN_VITEST, VITEST_HEAD, [...sweep(COMMON.slice(0, 4), COMMON.slice(4)), ...VITEST]],
  [`${RUN_VITEST} --sequence.hooks=list`, VITEST_HEAD, ORDER],
])('%s', (command, head, cases) => {
  let results: readonly TestResult[];
  const resultOf = (name: string) => results.find(({ fullName }) => fullName.endsWith(name))!;
  const messageOf = (name: string) => resultOf(name).failureMessages.join().replace(/\s+/g, ' ');

  beforeAll(() => {
    const source = `${head}
const options = { apps: [{ name: 'web', run: './server.js' }], seeds: 1, faults: false, shrink: false };
const outside = () => void require('node:child_process').execSync('true');
const isSimulated = !process.env.PATH;
if (!isSimulated) for (const name of ['fromSetup', 'database']) Reflect.set(globalThis, name, { reset() {} });
${cases.map(([hooks], i) => suiteOf(hooks, i)).join('')}
${suiteOf('afterAll(check)', 'last')}
test.simulate('with always', options, async () => { await fetch('http://web'); always(1, 'a'); });
test.simulate('with an unreached always', options, async () => {
  expect(await fetch('http://web')).toBeTruthy();
  if (!options) always(1, 'b');
});`;
    here.write('a.test.js', source);
    here.write('report.json', '');
    here.shell(`'${process.execPath}' node_modules/${command} --outputFile=report.json`);
    const report = JSON.parse(here.read('report.json')) as {
      testResults: { assertionResults: TestResult[] }[];
    };
    results = report.testResults[0]!.assertionResults;
  }, 300_000);

  test.each(cases.map(([hooks, refused], i) => [hooks, refused, i] as const))(
    '%s',
    (_, refused, i) => {
      const message = messageOf(`simulated ${i}`);
      const expected = resultOf(`plain ${i}`).status === 'passed' ? /^$/ : /appsPass: failed/;
      expect(message).toMatch(refused ? RegExp(`${refused} (\\S+ )?does not work`) : expected);
    },
  );

  test('a test must reach its own assertions, and not those of other tests', () => {
    expect(messageOf('with always')).toBe('');
    expect(messageOf('with an unreached always')).toContain('No run reached the assertion');
  });

  test('a false assertion in afterAll fails the simulated test', () => {
    expect(messageOf('simulated last')).toContain('appsPass: failed');
  });
});

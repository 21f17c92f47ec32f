/** Under every test runner, a failure fails the test that has not examined it, and no other. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ENVIRONMENT, ROOT, tempDirectoryPerTest } from '../../support/cli-program';
import { codeBlocksOf } from '../../support/documents';

const a = tempDirectoryPerTest();

const BROKEN = `
const protocol = ringsim.membershipProtocol({
  name: 'p', messages: { ping: {} }, noticeTicks: () => 1000,
  create: () => ({ onMessage() {}, inspect: () => ({}) }), invariants: { never: () => false },
});
const broken = () => ringsim.runScenario(ringsim.cluster({ duration: '1s', nodes: 1 }, { protocol }));`;

const TESTS = `${BROKEN}
const shared = broken();
test('ignores', () => { broken(); });
test('awaits', async () => { const run = broken(); await new Promise(setImmediate); run.expected; });
test('shares', () => { shared.expected; });`;

function run(files: Readonly<Record<string, string>>, ...args: string[]) {
  mkdirSync(a.here.at('node_modules'), { recursive: true });
  symlinkSync(ROOT, a.here.at('node_modules/ringsim'));
  for (const [name, text] of Object.entries(files)) a.here.write(name, text);
  const options = { cwd: a.here.path, encoding: 'utf8', env: ENVIRONMENT } as const;
  return spawnSync(process.execPath, args, options);
}

interface Report {
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly assertionResults: readonly { readonly title: string; readonly status: string }[];
  }[];
}

/** Returns the failed files and tests of a report in Jest's format. */
function failedIn(json: string): string[] {
  return (JSON.parse(json) as Report).testResults
    .filter(({ status }) => status === 'failed')
    .map(({ name, assertionResults }) => {
      const titles = assertionResults.flatMap(({ title, status }) =>
        status === 'failed' ? title : [],
      );
      return [/(\w+)\.test/.exec(name)![1], ...titles].join(' ');
    })
    .sort();
}

test('Jest, even without ringsim/jest', () => {
  const head = "const ringsim = require('ringsim');";
  const files = {
    'package.json': '{ "jest": { "transform": {} } }',
    'tests.test.js': `${head}${TESTS} test.failing('fails', () => { broken(); throw new Error(); });`,
    'top.test.js': `${head}${BROKEN} broken(); test('other', () => {});`,
    'late.test.js': `test('loads', () => { ${head}${BROKEN} broken(); }); test('other', () => {});`,
  };
  const result = run(files, join(ROOT, 'node_modules/jest/bin/jest.js'), '--json', '-i');
  expect(failedIn(result.stdout)).toEqual(['late loads', 'tests ignores', 'top']);
});

test('Vitest, even without ringsim/vitest', () => {
  const head = "import ringsim from 'ringsim';";
  const extended = `${head} import { test } from 'ringsim/vitest';`;
  const files = {
    'vitest.config.mjs': `export default { test: { server: { deps: { external: [/(dist|entry)\\//] } } } };`,
    'tests.test.mjs': `${extended}${TESTS} test.fails('fails', () => { broken(); });`,
    'top.test.mjs': `${extended}${BROKEN} broken(); test('other', () => {});`,
    'bare.test.mjs': `${head} import { test } from 'vitest'; ${BROKEN} test('ignores', () => { broken(); });`,
  };
  run(
    files,
    join(ROOT, 'node_modules/vitest/vitest.mjs'),
    'run',
    '--reporter=json',
    '--outputFile=report.json',
  );
  expect(failedIn(a.here.read('report.json'))).toEqual(['bare ignores', 'tests ignores', 'top']);
});

test("the guide's setup of Jest compiles a project of ES modules", () => {
  const blocks = codeBlocksOf('docs/guides/testing.md');
  const setup = (name: string) =>
    blocks.find(({ content }) => content.startsWith(`// ${name}`))!.content;
  const files = {
    'package.json': '{ "type": "module" }',
    'jest.config.cjs': setup('jest.config.cjs'),
    'tsconfig.json': setup('tsconfig.json'),
    'size.ts': 'export const nodes: number = 3;',
    'a.test.js': "import { nodes } from './size.js'; test('a', () => expect(nodes).toBe(3));",
  };
  mkdirSync(a.here.at('node_modules'), { recursive: true });
  symlinkSync(join(ROOT, 'node_modules/ts-jest'), a.here.at('node_modules/ts-jest'));
  const { stderr } = run(files, join(ROOT, 'node_modules/jest/bin/jest.js'), '-i');
  expect(stderr).toContain('1 passed, 1 total');
});

test('node:test', () => {
  const source = `const ringsim = require('ringsim'); const { test } = require('node:test');${TESTS}`;
  const { stdout, status } = run({ 'a.test.js': source }, '--test', '--test-reporter=tap');
  expect([status, stdout.match(/^not ok.*/gm)]).toEqual([1, ['not ok 1 - ignores']]);
});

test.each([
  ['broken();', 1],
  ['broken(); process.exit(0);', 1],
  ["broken(); process.on('exit', () => { process.exitCode = 0; });", 1],
  ['const run = broken(); setImmediate(() => run.expected);', 0],
])('the script `%s` exits with %i', (code, expected) => {
  const { stderr, status } = run(
    { 'a.js': `const ringsim = require('ringsim');${BROKEN}${code}` },
    'a.js',
  );
  expect([status, stderr.includes('An invariant failed')]).toEqual([expected, expected === 1]);
});

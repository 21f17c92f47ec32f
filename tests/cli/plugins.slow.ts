/** Plug-ins in the outputs that load them again: the viewer and the test that `shrink` writes. */

import { runCli } from '../support/run-cli';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { spawnSync } from 'node:child_process';
import type { Browser } from 'playwright-core';
import { openPage, startBrowser } from '../support/browser';
import { ENVIRONMENT, ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { BEATS, patchedProtocol } from '../support/custom-protocol';
import { GOSSIP, LOSES_UPDATES, STORE_SCENARIO } from '../support/examples';

const a = tempDirectoryPerTest();
let browser: Browser;

beforeAll(async () => {
  browser = await startBrowser();
});
afterAll(() => browser.close());

const BROKEN = [
  {
    flag: '--protocol',
    source: patchedProtocol('this.remove(member)', 'continue', GOSSIP),
    scenario: `
duration: 60s
cluster: { nodes: 4 }
faults: [{ at: 3s, crash: n3 }]
expect: [failedRemoved]
`,
  },
  { flag: '--store', source: LOSES_UPDATES, scenario: STORE_SCENARIO },
];

test.each(BROKEN)('the viewer reproduces a run with $flag', async ({ flag, source, scenario }) => {
  a.here.write('x.yaml', scenario);
  a.here.write('mine.ts', source);
  const { code, fingerprint } = await runCli(a.here, 'run', 'x.yaml', flag, 'mine.ts');
  expect(code).toBe(1);
  await runCli(a.here, 'view', 'x.yaml', flag, 'mine.ts', '--no-open');
  const page = await openPage(browser);
  const errors: Error[] = [];
  page.on('pageerror', (error) => errors.push(error));
  await page.goto(pathToFileURL(a.here.at('x.run.html')).href);
  await page.getByText(/The run failed|Simulation error/).waitFor();
  expect(await page.innerText('body')).toContain(`fingerprint ${fingerprint}`);
  expect(errors).toEqual([]);
});

test('shrink writes a page, and a Jest test that loads the module of either flag', async () => {
  for (const { flag, source, scenario } of BROKEN) {
    const folder = flag.slice(2);
    mkdirSync(a.here.at(folder));
    a.here.write(`${folder}/x.yaml`, scenario);
    a.here.write(`${folder}/mine.ts`, source);
    const { code } = await runCli({ path: a.here.at(folder) }, 'shrink', 'x.yaml', flag, 'mine.ts');
    expect(code).toBe(0);
    expect(a.here.list(folder, 'shrunk')).toContain('shrunk.html');
  }
  symlinkSync(join(ROOT, 'node_modules'), a.here.at('node_modules'));
  const config = {
    transform: {
      '\\.ts$': [
        'ts-jest',
        { diagnostics: false, tsconfig: { target: 'ES2022', isolatedModules: true } },
      ],
    },
    moduleNameMapper: {
      '^ringsim$': `${ROOT}/dist/index.js`,
      '^ringsim/jest$': `${ROOT}/dist/jest.js`,
    },
  };
  a.here.write('jest.config.json', JSON.stringify(config));
  const { stderr } = spawnSync('node_modules/.bin/jest', ['-i'], {
    cwd: a.here.path,
    env: ENVIRONMENT,
    encoding: 'utf8',
  });
  const [, ...reports] = stderr.split(/^FAIL /m);
  expect(reports).toEqual(
    BROKEN.map(
      () => expect.stringMatching(/Expected: every expectation to be met.*: failed/s) as unknown,
    ),
  );
});

test.each([
  ['mine.js', BEATS],
  ['mine.ts', GOSSIP],
])('the page of a shrunk crash names the line of %s', async (file, module) => {
  const source = module.replace(/^ {2}onMessage\(.*/m, '$& throw new Error("boom");');
  const line = source.split('\n').findIndex((text) => text.includes('boom')) + 1;
  a.here.write(file, source);
  a.here.write('x.yaml', `protocol: ${file}\nduration: 5s\ncluster: { nodes: 2 }`);
  await runCli(a.here, 'shrink', 'x.yaml');
  const page = await openPage(browser);
  await page.goto(pathToFileURL(a.here.at('shrunk/shrunk.html')).href);
  await page.getByText('boom').first().waitFor();
  expect(await page.innerText('body')).toContain(`Error: boom (${file}:${line}`);
});

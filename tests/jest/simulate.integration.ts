/** Runs `test.simulate` under Jest and Vitest in a separate project, and replays its reproducers. */

import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, TempDirectory } from '../support/cli-program';
import { sweep } from '../support/trials';
import type { TestResult } from './support/jest-project';

/** Serves a counter, which a restart resets. */
const SERVER = `let last = 0;
require('node:http').createServer((_, response) => response.end(String(++last))).listen(80);`;

const SHARED = `
const apps = [{ name: 'ids', run: './server.js' }];
const plain = { apps, seeds: 1, faults: false, shrink: false };
const next = () => fetch('http://ids', { signal: AbortSignal.timeout(500) }).then((reply) => reply.text());
const crash = { ...plain, shrink: true, faults: [{ at: '0s', during: 'faults', crash: 'ids' }] };
async function counts() {
  await next();
  await withFaults(() => next().catch(() => {}));
  expect({ id: await next() }).toEqual({ id: expect.stringMatching(/3/) });
}
test('ordinary', () => expect(cluster({ nodes: 1 }).name).toBe('cluster'));
describe.each([1])('suite %d', (n) => {
  test.simulate('passes ' + n, plain, async () => {
    setInterval(() => {}, 10);
    await counts();
    await expect(next()).resolves.toBe('4');
  });
});
describe.each\`
  first | second
  \${1} | \${2}
\`('table', ({ first, second }) => {
  test.simulate('has row ' + first + second, plain, counts);
});
test.simulate('is not awaited', plain, async () => {
  await counts();
  expect(next()).resolves.not.toBe('4');
});
describe('with a check afterward', () => {
  const seen = [];
  afterEach(() => MOCKS.clearAllMocks());
  afterEach(() => expect(process.env.NODE_ENV).toBe('test'));
  afterEach(() => {
    if (process.env.PRINT_SEEN) console.log(seen);
    expect(seen).not.toContain('1');
  });
  afterEach(() => void require('node:child_process').execSync('true'));
  test.simulate('leaves a wrong state', plain, async () => seen.push(await next()));
  test.simulate('leaves no state', plain, counts);
});
test.simulate('catches', plain, async () => {
  try { expect(await next()).toBe('7'); } catch {}
});
test.simulate('catches a promise', plain, () => expect(next()).resolves.toBe('7').catch(() => {}));
test.simulate('expects failures', plain, async () => {
  await eventually(async () => expect(await next()).toBe('3'));
  expect(() => expect(1).toBe(2)).toThrow();
  await expect((async () => expect(1).toBe(2))()).rejects.toThrow();
});
test.simulate('fails', crash, counts);
test.skip.simulate('skipped', crash, counts);
FAILING.simulate('is found by a search', { apps, faults: ['restart'], shrink: false }, counts);
FAILING.simulate('is empty', plain, next);
test.simulate('never settles', plain, () => new Promise(() => {}));
test.simulate('uses a mock', plain, async () => MOCKS.fn());
test.simulate('uses a snapshot', plain, async () => expect(1).toMatchSnapshot());
describe('with a hook', () => {
  beforeEach(() => {});
  test.simulate('needs it', plain, counts);
});
const lost = { at: '0s', interrupt: { with: 'crash', call: 'send', line: 'server.js:1' } };
test.simulate('has a lost line', { ...plain, faults: [lost] }, counts);
test.simulate('has a bad step', { ...plain, faults: [{ at: '0s', crash: 'id' }] }, counts);
test.simulate('injects', { apps, seeds: 2, knownFailures: ['fixed'] }, async () => {
  console.log('first ID', await next());
  await inject({ crash: 'ids' });
  await expect(next()).rejects.toThrow();
});
test.simulate('upgrades', { apps: [{ ...apps[0], upgrade: './v2.js' }], seeds: 1 }, async () => {
  await inject({ upgrade: 'ids' });
  expect(await next()).toBe('101');
});
test.simulate('twice', plain, counts);
test.simulate('twice', plain, counts);
`;

const RUNNERS = {
  jest: {
    file: 'a.test.js',
    command: 'jest/bin/jest.js -i --json',
    source: `require('ringsim/jest');
const { cluster } = require('ringsim');
const { eventually, inject, withFaults } = require('ringsim/check');
${SHARED.replaceAll('FAILING', 'test.failing').replaceAll('MOCKS', 'jest')}`,
  },
  vitest: {
    file: 'b.spec.ts',
    command: 'vitest/vitest.mjs run --reporter=json b.spec --silent',
    source: `import { afterEach, beforeEach, describe, expect, vi } from 'vitest';
import { test } from 'ringsim/vitest';
import { cluster } from 'ringsim';
import { eventually, inject, withFaults } from 'ringsim/check';
const unused: number = await Promise.resolve(1);
${SHARED.replaceAll('FAILING', 'test.fails').replaceAll('MOCKS', 'vi')}`,
  },
};

const here = new TempDirectory();
mkdirSync(here.at('node_modules'));
mkdirSync(here.at('test'));
symlinkSync(ROOT, here.at('node_modules', 'ringsim'));
for (const name of Object.keys(RUNNERS))
  symlinkSync(join(ROOT, 'node_modules', name), here.at('node_modules', name));
here.write('package.json', '{ "jest": { "transform": {}, "testMatch": ["**/*.test.js"] } }');
here.write('test/server.js', SERVER);
here.write('test/v2.js', SERVER.replace('last = 0', 'last = 100'));
afterAll(() => {
  here.remove();
});

describe.each(Object.entries(RUNNERS))('%s', (_, { file, command, source }) => {
  let results: readonly TestResult[];
  const resultOf = (name: string) => results.find(({ fullName }) => fullName.endsWith(name))!;
  const messageOf = (name: string) => resultOf(name).failureMessages.join().replace(/\s+/g, ' ');

  beforeAll(() => {
    here.write(`test/${file}`, source);
    here.shell(`'${process.execPath}' node_modules/${command} --outputFile=${file}.json`);
    const report = JSON.parse(here.read(`${file}.json`)) as {
      testResults: { assertionResults: TestResult[] }[];
    };
    results = report.testResults[0]!.assertionResults;
  });

  test.each([
    'ordinary',
    'passes 1',
    'has row 12',
    'leaves no state',
    'is found by a search',
    'injects',
    'expects failures',
    'upgrades',
  ])('"%s" passes', (name) => {
    expect(resultOf(name)).toMatchObject({ status: 'passed' });
  });

  test('skip skips, and failing does not accept an empty test', () => {
    expect(resultOf('skipped').status).toMatch(/pending|skipped/);
    expect(resultOf('is empty').status).toBe('failed');
  });

  test.each([
    ['is not awaited', /not\.toBe|not to be '4'/],
    ['leaves a wrong state', /not\.toContain|to not include '1'/],
    ['catches', /caught the error of a failed assertion \(test\/.*7/],
    ['catches a promise', /caught the error of a failed assertion/],
    ['never settles', /can never finish/],
    ['uses a mock', /(jest|vi)\.fn does not work in test.simulate/],
    ['uses a snapshot', /toMatchSnapshot does not work in test.simulate/],
    ['needs it', /beforeEach \(test\/.*:\d+\) does not work in test.simulate/],
    ['has a lost line', /undecided, because the fault at server.js:1 never fired/],
    ['has a bad step', /did you mean ids\? at (\S+ \()?\S*(a\.test\.js|b\.spec\.ts):/],
    ['twice', /two tests of test.simulate are named "twice"/],
  ])('"%s" gets a clear error', (name, message) => {
    expect(messageOf(name)).toMatch(message);
  });

  test('a failure names its line, and its reproducer replays and opens in the viewer', () => {
    const line = source.split('\n').findIndex((each) => each.includes('stringMatching')) + 1;
    expect(messageOf('fails')).toContain(`(test/${file}:${line})`);
    expect(messageOf('fails')).toMatch(/toEqual|to deeply equal/);
    expect(messageOf('fails')).not.toMatch(/^ *(expect|pretty-format)\/\S+:\d+ /m);
    const [saved] = /shrunk\/\S+\.yaml/.exec(messageOf('fails'))!;
    const replay = here.run('run', saved, '--no-logs');
    expect(replay.stdout).toContain('appsPass: failed');
    expect(replay.code).toBe(1);
    expect(here.run('view', saved, '--out', 'run.html', '--no-open').code).toBe(0);
    expect(here.read('run.html')).toContain('stringMatching(/3/)');
  });
});

test.each(sweep<keyof typeof RUNNERS>(['jest'], ['vitest']))(
  'the replay of one seed prints the console output once under %s',
  (runner) => {
    const { file, command, source } = RUNNERS[runner];
    here.write(`test/${file}`, source);
    const verbose = command.replace(/ --(json|reporter=json|silent)/g, '');
    const { stdout } = here.shell(
      `RINGSIM_SEED=2 '${process.execPath}' node_modules/${verbose} -t injects 2>&1`,
    );
    expect(stdout.match(/0\.\d+ s +client +first ID 1/g)).toHaveLength(1);
    expect(stdout).toContain('The known failure "fixed" matched nothing.');
  },
);

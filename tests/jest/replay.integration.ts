/** Runs `test.seeds` in a separate jest project and executes its replay commands in a shell. */

import '../../src/jest';
import { ROOT } from '../support/cli-program';
import { JestProject, type TestResult } from './support/jest-project';

const LIBRARY = JSON.stringify(`${ROOT}/dist/index.js`);
const ODD_NAME = `it's "50%" of (a|b) [c] $HOME \\ ^x? \``;
const ODD_FILE = 'an odd (name) + [id].test.js';

const FILES = {
  'loss.test.js': `
const { cluster, runScenario } = require(${LIBRARY});
const network = { loss: '100%' };
test.seeds(['1', 'seven', '3'])('all join', ({ seed }) => {
  const lossy = seed === 'seven' ? { network } : {};
  const run = runScenario(cluster({ nodes: 3, tick: 'course', duration: '9 ticks', ...lossy }), { seed });
  expect(run).toHaveJoined();
});
`,
  [ODD_FILE]: `
describe('in a group', () => {
  test.seeds(4)(${JSON.stringify(ODD_NAME)}, async ({ seed }) => {
    await null;
    if (seed === '2') throw new Error('two');
    if (seed === '3') throw 'three';
  });
  test.seeds(4)('another', () => {});
});
`,
  'only.test.js': `
test.only.seeds(3)('only', ({ seed }) => expect(seed).not.toBe('2'));
test.seeds(2)('other', () => { throw new Error('not to be run'); });
`,
  'skip.test.js': `
test.skip.seeds(3)('skipped', () => { throw new Error('not to be run'); });
test.seeds(2)('other', () => {});
`,
  'failing.test.js': `
test.failing.seeds(['1', '2'])('fails', ({ seed }) => expect(seed).toBe('3'));
test.failing.seeds(['1', '2'])('passes for 2', ({ seed }) => expect(seed).toBe('2'));
`,
  'forms.test.js': `
const globals = require('@jest/globals');
it.seeds(1)('it', ({ seed }) => expect(seed).toBe('1'));
globals.test.seeds(1)('from @jest/globals', ({ seed }) => expect(seed).toBe('1'));
xtest.seeds(1)('xtest', () => { throw new Error('not to be run'); });
`,
};

let project: JestProject;
let ends: Map<string, TestResult>;

beforeAll(() => {
  project = new JestProject(FILES);
  ends = project.run();
});

afterAll(() => {
  project.remove();
});

function statuses(file: string, of = ends): Record<string, string> {
  const own = [...of].filter(([name]) => name.startsWith(`${file}: `));
  return Object.fromEntries(own.map(([name, { status }]) => [name.slice(file.length + 2), status]));
}

/** Returns the last line of a failure message before the stack frames. */
function lastLine(name: string): string {
  const [failure] = ends.get(name)!.failureMessages;
  return failure!
    .split(/\n +at /)[0]!
    .split(/(?<!\\)\n/)
    .at(-1)!;
}

/** Returns the tests that were not skipped. */
function executed(of: Map<string, TestResult>): Map<string, TestResult> {
  return new Map([...of].filter(([, { status }]) => status !== 'pending'));
}

test('only the failing seed is reported as failed', () => {
  expect(statuses('loss.test.js')).toEqual({
    'all join, seed 1': 'passed',
    'all join, seed seven': 'failed',
    'all join, seed 3': 'passed',
  });
});

test('the replay command runs only that seed and reproduces the failure', () => {
  const name = 'loss.test.js: all join, seed seven';
  const line = lastLine(name);
  expect(line).toBe(
    "Replay: RINGSIM_SEED=seven npx jest loss.test.js \\\n  -t '^all join, seed seven$'",
  );
  const again = project.shell(line.replace('Replay: ', ''));
  expect([...again.keys()]).toEqual([name]);
  const [failure] = again.get(name)!.failureMessages;
  expect(failure).toBe(ends.get(name)!.failureMessages[0]);
  expect(failure).toContain('expect(run).toHaveJoined()');
});

test('the explain command runs only that seed and prints an explanation', () => {
  const name = 'loss.test.js: all join, seed seven';
  const why = /^Explain: (.*\n.*)\n.*\n\nReplay: (.*\n.*)$/m;
  const [, command = '', replay] = why.exec(ends.get(name)!.failureMessages[0]!) ?? [];
  expect(command).toBe(`RINGSIM_EXPLAIN=yes ${replay}`);
  const again = project.shell(command);
  expect([...again.keys()]).toEqual([name]);
  expect(again.get(name)!.failureMessages[0]).toMatch(
    /Run: .*\n\nAt tick 0 .* n1 started\..* n1\s+received\s+no\s+messages\s+from\s+n2\..*\n\nReplay: /s,
  );
});

test('replays tests whose names contain shell and regex metacharacters', () => {
  const prefix = `in a group ${ODD_NAME}`;
  expect(statuses(ODD_FILE)).toEqual({
    [`${prefix}, seed 1`]: 'passed',
    [`${prefix}, seed 2`]: 'failed',
    [`${prefix}, seed 3`]: 'failed',
    [`${prefix}, seed 4`]: 'passed',
    ...Object.fromEntries([1, 2, 3, 4].map((i) => [`in a group another, seed ${i}`, 'passed'])),
  });
  const failed = `${ODD_FILE}: ${prefix}, seed 3`;
  const again = project.shell(lastLine(failed).replace('Replay: ', ''));
  expect([...executed(again).keys()]).toEqual([failed]);
  expect(again.get(failed)!.failureMessages[0]).toMatch(/^Error: thrown: three\n\nReplay: /);
});

test('.only', () => {
  expect(statuses('only.test.js')).toEqual({
    'only, seed 1': 'passed',
    'only, seed 2': 'failed',
    'only, seed 3': 'passed',
    'other, seed 1': 'pending',
    'other, seed 2': 'pending',
  });
  expect(lastLine('only.test.js: only, seed 2')).toContain('Replay: RINGSIM_SEED=2 npx jest');
});

test('.skip', () => {
  expect(statuses('skip.test.js')).toEqual({
    'skipped, seed 1': 'pending',
    'skipped, seed 2': 'pending',
    'skipped, seed 3': 'pending',
    'other, seed 1': 'passed',
    'other, seed 2': 'passed',
  });
});

test('.failing', () => {
  expect(statuses('failing.test.js')).toEqual({
    'fails, seed 1': 'passed',
    'fails, seed 2': 'passed',
    'passes for 2, seed 1': 'passed',
    'passes for 2, seed 2': 'failed',
  });
});

test("every alias of jest's `test` has `seeds`", () => {
  expect(statuses('forms.test.js')).toEqual({
    'it, seed 1': 'passed',
    'from @jest/globals, seed 1': 'passed',
    'xtest, seed 1': 'pending',
  });
});

import { Violations } from '../../src/analysis/checks/violations';
import { siteOfStack } from '../../src/common/failure-site';
import { invariant } from '../../src/host/base/invariant';
import { crashOf, identityKey } from '../../src/run/failure-identity';
import { ReactorError } from '../../src/simulation/execution-context';

function crashIn(work: () => unknown) {
  try {
    work();
  } catch (cause) {
    return crashOf(new ReactorError('node n3, tick 8, event 90', { cause }));
  }
  throw new Error('nothing was thrown');
}

function fail(message: string): never {
  throw new RangeError(message);
}

test('a crash is identified by its class and callers, and not by its message', () => {
  const [one, reworded] = ['no entry', 'lost'].map((text) => crashIn(() => fail(text)));
  expect(one).toMatchObject({ check: 'crash', code: 'RangeError', reason: 'RangeError: no entry' });
  expect(identityKey(reworded!)).toBe(identityKey(one!));
  expect(identityKey(crashIn(() => fail('no entry')))).not.toBe(identityKey(one!));
});

test('an invariant is identified by its name', () => {
  const crash = crashIn(() => {
    invariant(false, 'epochs increase');
  });
  expect(crash).toMatchObject({ code: 'invariant', site: 'epochs increase' });
});

test('a wrapped error is identified by its cause', () => {
  const cause = new RangeError('no entry');
  const wrapper = new Error('failed', { cause });
  expect(identityKey(crashOf(wrapper))).toBe(identityKey(crashOf(cause)));
  cause.cause = wrapper;
  expect(crashOf(wrapper).code).toBe('RangeError');
});

test('a hang and a stack overflow have no site, and a thrown string is its own', () => {
  const recurse = (): number => recurse() + 1;
  const crashes = [crashOf(new Error(), true), crashIn(recurse), crashOf('no entry')];
  expect(crashes.map(({ code, site }) => site ?? code)).toEqual([
    'hang',
    'stackOverflow',
    'no entry',
  ]);
});

test.each(['/home/a/', 'file:///ci/my%20job/', 'C:\\Program Files (x86)\\'])(
  'a site omits the directory %s, Node.js, packages and ringsim',
  (directory) => {
    const frames = [
      'innerOk (node:internal/assert:10:3)',
      `equal (${directory}node_modules/chai/chai.js:700:1)`,
      `send (${require.resolve('../../src/simulation/kernel')}:5:1)`,
      `Store.check [as verify] (${directory}store.js:3:9)`,
      'Array.map (<anonymous>)',
      `${directory}store.js:12:5`,
    ];
    const siteOf = (list: string[]) => siteOfStack(['Error: x', ...list].join('\n    at '));
    expect(siteOf(frames)).toBe('store.js:3 < store.js:12');
    expect(siteOf(frames.slice(0, 3))).toBe('chai.js:700:1 < kernel.ts:5:1');
    const firefox = `check@${directory}@me/store.js:3:9\n@${directory}store.js:12:5\n`;
    expect(siteOfStack(firefox)).toBe('store.js:3 < store.js:12');
  },
);

test('many violations with one code do not hide another code', () => {
  const violations = new Violations();
  for (const code of 'aaaaabb') violations.add({ code, description: code });
  const { reason, problems } = violations.verdict('check', '', '');
  expect(reason).toBe('a; and 6 more');
  expect(problems.map(({ code }) => code).join('')).toBe('aaab');
});

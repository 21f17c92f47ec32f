/**
 * Every way to register the matchers with jest, every module format that the types support, and the
 * app template.
 */

import '../../src/jest';
import { withoutExpiryBug } from '../support/examples';
import { InstalledPackage, PROGRAM, TYPED, TYPED_MATCHERS } from './support/installed-package';

let project: InstalledPackage;

beforeAll(() => {
  project = new InstalledPackage();
}, 120_000);

afterAll(() => {
  project.remove();
});

/** Checks only that the matchers load and work. Their own tests cover them in full. */
const JEST_BODY = `
test('n4 is removed', () => {
  const sim = simulation(cluster({ nodes: 5, tick: 'course', duration: '150 ticks' })).runUntil(60);
  sim.crash('n4');
  const run = sim.finish();
  expect(run).toHaveRemoved('n4', { by: 'all', within: 30 });
  expect(run).not.toHaveFalseRemovals();
  expect(() => expect(run).toHaveRemoved('n1')).toThrow('n1 did not fail');
});
test.seeds(3)('all join', ({ seed }) => {
  expect(runScenario(cluster({ nodes: 4, tick: 'course', duration: '50 ticks' }), { seed })).toHaveJoined();
});
`;

test.each([
  [
    'registered by an import, in a module',
    'import.test.mjs',
    `import { expect, jest } from '@jest/globals';
    import { test } from 'ringsim/jest';
    import { cluster, runScenario, simulation } from 'ringsim';${JEST_BODY}`,
    { testMatch: ['**/*.test.mjs'], transform: {} },
  ],
  [
    'registered by require, with globals',
    'require.test.cjs',
    `require('ringsim/jest');
    const { cluster, runScenario, simulation } = require('ringsim');${JEST_BODY}`,
    { testMatch: ['**/*.test.cjs'], transform: {} },
  ],
  [
    'registered by setupFilesAfterEnv',
    'setup.test.js',
    `const { cluster, runScenario, simulation } = require('ringsim');${JEST_BODY}`,
    { setupFilesAfterEnv: ['ringsim/jest'], transform: {} },
  ],
  [
    'used without globals',
    'noglobals.test.js',
    `const { expect } = require('@jest/globals');
    const { test } = require('ringsim/jest');
    const { cluster, runScenario, simulation } = require('ringsim');${JEST_BODY}`,
    { injectGlobals: false, transform: {} },
  ],
])('the matchers work when %s', (_, file, content, config) => {
  project.write(file, content);
  const { code, stderr } = project.runJest(file, config);
  expect(stderr).toContain('Tests:       4 passed, 4 total');
  expect(code).toBe(0);
});

test('strict TypeScript compiles in each module format', () => {
  const files = ['typed.ts', 'typed.mts', 'typed.cts'];
  for (const file of files) project.write(file, TYPED);
  expect(project.compile(files, [])).toMatchObject({ code: 0, stdout: '' });
});

test('the matchers are typed for @jest/globals', () => {
  // jest's types depend on Node's.
  project.link('expect', '@jest/globals', '@types/node');
  project.write(
    'globals.ts',
    `import { expect } from '@jest/globals';
    import { test } from 'ringsim/jest';
    import { cluster, runScenario } from 'ringsim';
    test.seeds(200)('x', ({ seed }) => {${TYPED_MATCHERS}});
    test.only.seeds(['7'])('x', () => undefined);
    test.failing.seeds(2)('x', () => undefined);`,
  );
  expect(project.compile(['globals.ts'], ['node'])).toMatchObject({ code: 0, stdout: '' });
});

test('the matchers are typed for vitest', () => {
  project.link('vitest', '@types/node');
  project.write(
    'vitest.mts',
    `import { expect } from 'vitest';
    import { test } from 'ringsim/vitest';
    import { cluster, runScenario } from 'ringsim';
    test.seeds(200)('x', ({ seed }) => {${TYPED_MATCHERS}});
    test.only.seeds(['7'])('x', () => undefined);
    test.fails.seeds(2)('x', () => undefined);
    test.each([1])('x', (one) => void one);`,
  );
  expect(project.compile(['vitest.mts'], ['node'])).toMatchObject({ code: 0, stdout: '' });
});

test('the matchers are typed for @types/jest', () => {
  project.link('expect', '@types/jest');
  project.write('typed.ts', TYPED);
  project.write(
    'matchers.ts',
    `import 'ringsim/jest';
    import { cluster, runScenario } from 'ringsim';
    test.seeds(200)('x', ({ seed }) => {${TYPED_MATCHERS}});
    test.only.seeds(['7'])('x', () => undefined);
    it.skip.seeds(2)('x', () => undefined);
    test.failing.seeds(2)('x', () => undefined);`,
  );
  const compiled = project.compile(['typed.ts', 'matchers.ts'], ['jest']);
  expect(compiled).toMatchObject({ code: 0, stdout: '' });
});

test('the app template installs and compiles, and its test passes once the bug is fixed', () => {
  const npm = (...args: string[]) => project.run('npm', '--prefix', 'app', ...args);
  project.mustRun(PROGRAM, 'init', 'app', '--template', 'app');
  expect(npm('install', '--prefer-offline', '--no-audit', '--no-fund')).toMatchObject({ code: 0 });
  expect(npm('run', 'check')).toMatchObject({ code: 0 });
  expect(npm('test').stderr).toMatch(
    /violated always\(the counter expires\).*^Tests: +\d failed/ms,
  );
  project.write('app/limiter.ts', withoutExpiryBug(project.read('templates/app/limiter.ts')));
  expect(npm('test')).toMatchObject({ code: 0 });
});

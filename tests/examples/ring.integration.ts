/** Runs `examples/ring.test.js` as a user would, and loads the package where Node's globals are missing. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { ENVIRONMENT, Result, ROOT, tempDirectoryPerTest } from '../support/cli-program';
import { scaledTrials } from '../support/trials';

const a = tempDirectoryPerTest();
const EXAMPLE = readFileSync('examples/ring.test.js', 'utf8');

function runJest(config: object, ...args: string[]): Result {
  mkdirSync(a.here.at('node_modules'));
  symlinkSync(ROOT, a.here.at('node_modules/ringsim'));
  a.here.write('package.json', '{}');
  a.here.write('sim.config.json', JSON.stringify({ transform: {}, ...config }));
  const jest = [
    join(ROOT, 'node_modules/jest/bin/jest.js'),
    '--config',
    'sim.config.json',
    ...args,
  ];
  return new Result(
    spawnSync(process.execPath, jest, { cwd: a.here.path, encoding: 'utf8', env: ENVIRONMENT }),
  );
}

test('every example passes with many seeds, and none guesses a time', () => {
  const seeds = scaledTrials(100, 3);
  a.here.write('ring.test.js', EXAMPLE.replace('test.seeds(1)', `test.seeds(${seeds})`));
  expect(runJest({}).stderr).toMatch(
    new RegExp(`^Tests: +${12 * seeds} passed, ${12 * seeds} total`, 'm'),
  );
  expect(EXAMPLE).not.toMatch(/runFor|runUntil\(['\d]|within/);
});

test('without the globals that jsdom lacks, the setup file loads; a worker prints a command with --config', () => {
  const missing = ['TextEncoder', 'TextDecoder', 'structuredClone', 'setImmediate', 'fetch'];
  a.here.write('bare.js', missing.map((name) => `delete globalThis.${name};`).join(''));
  a.here.write(
    'page.test.js',
    "test('a page', () => expect(typeof TextEncoder).toBe('undefined'));",
  );
  a.here.write(
    'wait.test.js',
    `const { cluster, simulation } = require('ringsim');
    test('a wait', () => simulation(cluster({ nodes: 1 })).runUntil(() => false));`,
  );
  const config = { setupFiles: ['./bare.js'], setupFilesAfterEnv: ['ringsim/jest'] };
  const { stderr } = runJest(config, '--workerIdleMemoryLimit=1GB');
  expect(stderr).toContain('PASS ./page.test.js');
  expect(stderr).toMatch(
    /RINGSIM_EXPLAIN=run.html npx jest wait.test.js --config sim.config.json\s[^']*'\^a wait\$'/,
  );
});

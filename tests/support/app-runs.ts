/** Runs small programs, given as source text, on a simulated cluster. */

import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type AppSpec, cluster, type Run, runScenario, type ScenarioSpec } from '../../src';
import { ROOT } from './cli-program';

/** The first lines of a program that uses ioredis. */
export const IOREDIS = `import Redis from 'ioredis';
import { always, exclusively, increasing, sometimes } from 'ringsim/check';
import { setTimeout as sleep } from 'node:timers/promises';
const redis = new Redis(process.env.REDIS_URL).on('error', () => {});
`;

export const ENV = { REDIS_URL: '$REDIS_URL', ADDRESSES: '$ADDRESSES' };

/** Lets programs in a directory import the project's packages. */
export function linkPackages(directory: string): void {
  symlinkSync(join(ROOT, 'node_modules'), join(directory, 'node_modules'), 'junction');
}

const directory = mkdtempSync(join(tmpdir(), 'ringsim-apps-'));
linkPackages(directory);
afterAll(() => {
  rmSync(directory, { recursive: true, force: true });
});
let programs = 0;

/** Writes a program to a file named `app.mjs`, and returns its entry of `apps`. */
export function app(source: string, more: Omit<AppSpec, 'run'> = {}): AppSpec {
  const own = join(directory, String(++programs));
  mkdirSync(own);
  writeFileSync(join(own, 'app.mjs'), source);
  return { run: join(own, 'app.mjs'), at: '1s', env: ENV, ...more };
}

/** Installs a package beside a program. */
export function install({ run }: AppSpec, name: string, source: string): void {
  const own = join(dirname(run), 'node_modules', name);
  mkdirSync(own, { recursive: true });
  writeFileSync(join(own, 'index.js'), source);
}

export function runApps(
  apps: readonly AppSpec[],
  more: Partial<ScenarioSpec> = {},
  seed = '1',
): Run {
  return runScenario(cluster({ nodes: 3, duration: '5s', ...more, preset: 'production', apps }), {
    seed,
  });
}

export function outputOf(run: Run): string[] {
  return run.events.where({ kind: 'appLogged' }).map(({ text }) => text);
}

/** The verdict of `appsPass`, without the directories of source files. */
export function verdictOf(run: Run): string {
  const { verdict, reason } = run.expected.at(-1)!.verdict;
  return `${verdict}: ${reason.replace(/\([^( ]*\//g, '(')}`;
}

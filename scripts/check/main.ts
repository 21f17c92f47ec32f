/** `make check`: runs the linter, the fast tests and the integration suites nearest to a change. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { type Change, changeIn } from './changes';
import { select } from './select';
import { elapsedSeconds, integrationSuites, type Suite } from './suites';

/** What remains of five minutes after the build, the linter and the fast tests. */
const BUDGET_SECONDS = 120;

// The tests must not inherit BASE, which the benchmarks read too.
const { BASE, ...env } = process.env;

const count = (n: number, noun: string) => `${n} ${noun}${n === 1 ? '' : 's'}`;

/** Runs make, and returns a line for the summary. A failure does not stop the later stages. */
function stage(name: string, args: readonly string[]): string {
  const startedAt = performance.now();
  const options = { env, stdio: 'inherit' } as const;
  const { status } = spawnSync('make', ['--no-print-directory', ...args], options);
  if (status !== 0) process.exitCode = 1;
  const seconds = ((performance.now() - startedAt) / 1000).toFixed(0);
  return `${seconds.padStart(6)} s  ${status === 0 ? 'passed' : 'FAILED'}  ${name}`;
}

/** Saves a list of suites, and returns the arguments with which make runs them. */
function saveList(name: string, suites: readonly Suite[]): string[] {
  const file = `.build/${name}-suites.txt`;
  writeFileSync(file, suites.map(({ path }) => `${path}\n`).join(''));
  return ['test-integration', `SUITE_LIST=${file}`];
}

function leftOut(name: string, suites: readonly Suite[], reason: string): string[] {
  if (suites.length === 0) return [];
  const minutes = Math.max(1, Math.round(elapsedSeconds(suites) / 60));
  return [
    `  ${count(suites.length, 'integration suite')} ${reason} (about ${minutes} min):`,
    `    make ${saveList(name, suites).join(' ')}`,
  ];
}

function check(change: Change | undefined): void {
  const files = change?.files ?? [];
  const { selected, deferred, unrelated } = select(files, integrationSuites('.'), BUDGET_SECONDS);
  const scope = change
    ? `${count(files.length, 'file')} changed since ${change.base}. BASE=COMMIT selects another base.`
    : 'This directory has no git history, so the changed files are unknown.';
  const integration = count(selected.length, 'integration suite');
  console.log(`${scope}\nRunning the linter, the fast tests and ${integration}.\n`);

  const stages = [stage('make lint', ['--keep-going', 'lint']), stage('make test', ['test'])];
  if (selected.length > 0) stages.push(stage(integration, saveList('selected', selected)));

  const summary = [
    ...['', scope, '', 'Ran:', ...stages, '', 'Left out:'],
    ...leftOut('related', deferred, 'near the change, for lack of time'),
    ...leftOut('other', unrelated, 'in other folders'),
    '  The suites that need RocksDB (*.lsm.ts): make test-lsm',
    '  The slow suites (*.slow.ts), which CI also omits: make test-slow',
    '',
    'Only a whole .ci/run shows that a change is ready to merge.',
  ];
  console.log(summary.join('\n'));
}

try {
  check(changeIn('.', BASE));
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 2;
}

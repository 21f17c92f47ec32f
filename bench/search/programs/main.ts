/**
 * `make search-programs`: searches the clusters in this folder for each of their bugs. `BUG` is a
 * regular expression, and `SEEDS` the length of a search. `CORRECT=1` searches them without bugs.
 */

import { spawnSync } from 'node:child_process';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { firstFailingSeed } from '../failing-seed';

const { BUG = '', CORRECT, SEEDS = '100' } = process.env;
const FOLDER = 'bench/search/programs';

/** Each bug has a file with faults that trigger it, which shows that a search could find it. */
function bugsOf(cluster: string): string[] {
  const files = readdirSync(`${FOLDER}/${cluster}`).sort();
  return files.flatMap((file) => /^by-hand-(.*)\.yaml$/.exec(file)?.[1] ?? []);
}

/** Returns the first seed that failed, if any, and the CPU time in seconds. */
function search(cluster: string, bug: string) {
  const cwd = `.build/programs/${cluster}`;
  cpSync(`${FOLDER}/${cluster}`, cwd, { recursive: true });
  const scenario = readFileSync(`${cwd}/system.yaml`, 'utf8');
  writeFileSync(`${cwd}/${bug}.yaml`, scenario.replaceAll('BUG: none', `BUG: ${bug}`));
  const command = [
    ...[process.execPath, resolve('dist/ringsim.js'), 'search', `${bug}.yaml`],
    ...['--faults', '--fail-fast', '--no-shrink', '--jobs', '1', '--seeds', SEEDS],
  ];
  const timed = ['-c', 'TIMEFORMAT="%U %S"; time "$@"', 'bash', ...command];
  const { stdout, stderr, status } = spawnSync('bash', timed, { cwd, encoding: 'utf8' });
  writeFileSync(`${cwd}/${bug}.txt`, stdout + stderr);
  if (status !== 0 && (status !== 1 || bug === 'none')) {
    console.log(`Unexpected result: see ${cwd}/${bug}.txt`);
    process.exitCode = 1;
  }
  const [user, system] = stderr.trim().split(/\s/).slice(-2).map(Number);
  return { seed: firstFailingSeed(stdout), cpu: user! + system! };
}

console.log('| Cluster | Bug | First seed | CPU (s) |\n|---|---|---|---|');
for (const entry of readdirSync(FOLDER, { withFileTypes: true })) {
  const bugs = !entry.isDirectory() ? [] : CORRECT ? ['none'] : bugsOf(entry.name);
  for (const bug of bugs.filter((each) => `${entry.name} ${each}`.match(BUG))) {
    const { seed = '-', cpu } = search(entry.name, bug);
    console.log(`| \`${entry.name}\` | \`${bug}\` | ${seed} | ${cpu.toFixed(0)} |`);
  }
}

/**
 * `make search-published`: times `search` on each published Raft bug, from its start to its
 * explanation. `BUG=stale` selects bugs by the start of their names, and `JOBS=1` sets `--jobs`.
 */

import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { CORRECT, PUBLISHED_BUGS, raftWith } from './published-bugs';

const cwd = '.build/published';
const { BUG = '', JOBS = '2' } = process.env;
const search = [resolve('dist/ringsim.js'), 'search', resolve('examples/raft.yaml')];
const flags = ['--faults', '--fail-fast', '--jobs', JOBS];

mkdirSync(cwd, { recursive: true });
for (const [name, edits] of Object.entries({ ...CORRECT, ...PUBLISHED_BUGS }))
  writeFileSync(`${cwd}/${name}.ts`, raftWith(edits));
console.log('| Bug | First failing seed | Steps | CPU time | Elapsed |\n|---|---|---|---|---|');
for (const name of Object.keys(PUBLISHED_BUGS).filter((each) => each.startsWith(BUG))) {
  const command = [process.execPath, ...search, ...flags, '--store', `${name}.ts`];
  const timed = ['-c', 'TIMEFORMAT="%U %S %R"; time "$@"', 'bash', ...command];
  const { stdout, stderr } = spawnSync('bash', timed, { cwd, encoding: 'utf8' });
  writeFileSync(`${cwd}/${name}.txt`, stdout);
  const [user, system, elapsed] = stderr.trim().split(/\s/).slice(-3).map(Number);
  const seed = /first seed: (\d+)/.exec(stdout)?.[1];
  const steps = stdout.includes('  schedule:')
    ? stdout.match(/^ +- (\{ )?at:/gm)?.length
    : 'No schedule';
  const times = [user! + system!, elapsed!].map((seconds) => `${seconds.toFixed(1)} s`);
  console.log(`| ${[`\`${name}\``, seed ?? 'None', steps, ...times].join(' | ')} |`);
  if (seed === undefined) process.exitCode = 1;
}

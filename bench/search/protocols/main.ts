/**
 * `make search-protocols`: times `search` on each protocol bug, from its start to its explanation.
 * `BUG` is a regular expression, `RANGES` the number of seed ranges, `LIMIT` the seconds after which
 * a search counts as a miss, and `JOBS` its threads. `CORRECT=1` searches the correct protocols.
 */

import { spawnSync } from 'node:child_process';
import { rmSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import type { SavedSearch } from '../../../src/search/results/saved-search';
import { firstFailingSeed } from '../failing-seed';
import { BLIND, type Case, CHORD, TUNED, writeCase } from './cases';

const { BUG = '', CORRECT, JOBS = '2' } = process.env;
const { RANGES = CORRECT ? '1' : '5', LIMIT = CORRECT ? '120' : '60' } = process.env;
/** They differ modulo 64, on which the length of a seed's exploration depends. */
const FIRST_SEEDS = [1, 70_001, 314_159, 2_718_300, 9_000_014].slice(0, Number(RANGES));

function search(each: Case, first: number) {
  const cwd = `.build/protocols/${each.name}/${first}`;
  rmSync(cwd, { recursive: true, force: true });
  writeCase(each, cwd);
  const command = [
    ...['timeout', '--foreground', '--signal=INT', LIMIT, process.execPath],
    ...[resolve('dist/ringsim.js'), 'search', 'scenario.yaml', '--faults', '--fail-fast'],
    ...['--out', 'search.json', '--jobs', JOBS, '--seeds', `${first}..${first + 999_999}`],
  ];
  const timed = ['-c', 'TIMEFORMAT="%U %S %R"; time "$@"', 'bash', ...command];
  const { stdout, stderr, status } = spawnSync('bash', timed, { cwd, encoding: 'utf8' });
  writeFileSync(`${cwd}/report.txt`, stdout + stderr);
  const report = stdout.replace(/\s+/g, ' ');
  const [user, system, elapsed] = stderr.trim().split(/\s/).slice(-3).map(Number);
  const seeds = Number(firstFailingSeed(report)) - first + 1;
  const isFound = seeds > 0;
  const isBroken = status !== 1 && status !== 124;
  if (isBroken || (each.isCorrect && isFound) || report.includes('did not confirm')) {
    console.log(`Unexpected result: see ${cwd}/report.txt`);
    process.exitCode = 1;
  }
  const { found } = JSON.parse(readFileSync(`${cwd}/search.json`, 'utf8')) as SavedSearch;
  const steps = found.coverage.explored?.steps ?? NaN;
  const [file] = /shrunk\/\S+yaml/.exec(stdout) ?? [];
  const saved = file === undefined ? '' : readFileSync(`${cwd}/${file}`, 'utf8');
  const length = saved.match(/^ +- (\{ )?\w+:|(?<=[[,] )\{ \w+:/gm)?.length ?? 0;
  return { isFound, seeds, steps, length, cpu: user! + system!, elapsed: elapsed! };
}

const median = (values: number[]) => values.sort((a, b) => a - b)[values.length >> 1]!;
const format = (value: number, digits = 0) => (isFinite(value) ? value.toFixed(digits) : '-');

function report(title: string, cases: readonly Case[]): void {
  const chosen = cases.filter(({ name, isCorrect }) => isCorrect === !!CORRECT && name.match(BUG));
  if (chosen.length === 0) return;
  console.log(
    `\n| ${title} | Found | Seeds | Steps explored | Reproducer | CPU (s) | Elapsed (s) |`,
  );
  console.log('|---|---|---|---|---|---|---|');
  const times = chosen.map((each) => {
    const runs = FIRST_SEEDS.map((first) => search(each, first));
    const of = (key: Exclude<keyof (typeof runs)[0], 'isFound'>) =>
      median(runs.map((run) => (run.isFound || each.isCorrect ? run[key] : Infinity)));
    const found = `${runs.filter(({ isFound }) => isFound).length} of ${runs.length}`;
    const counts = [of('seeds'), of('steps'), of('length')].map((count) => format(count));
    const seconds = [of('cpu'), of('elapsed')].map((time) => format(time, 1));
    console.log(`| ${[`\`${each.name}\``, found, ...counts, ...seconds].join(' | ')} |`);
    return of('elapsed');
  });
  console.log(`\nMedian: ${format(median(times), 1)} s`);
}

report('Tuned on', TUNED);
report('Blind', BLIND);
report('Chord', CHORD);

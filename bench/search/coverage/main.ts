/**
 * `make search-coverage`: searches the general scenarios in turn for a minute of CPU time, or for
 * `CPU_SECONDS`, and lists the branches of the store that ran fewer than ten times.
 */

import { readFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import { coverageByFile, type FileCoverage, RARE_BELOW } from './rare-branches';
import type { searchSeed } from './search';

const SCENARIOS = ['production', 'two-replicas', 'four-replicas', 'five-replicas'];
const FOLDERS = ['requests', 'replica', 'repair', 'streaming'];
/** The bundle of `search.ts`. V8 counts blocks only in code that is loaded after it starts to. */
const BUNDLE = '.build/covered-search.js';
const COLUMNS = 80;

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Returns the number of runs. */
function search(seconds: number): number {
  const program = createRequire(__filename)(resolve(BUNDLE)) as { searchSeed: typeof searchSeed };
  let runs = 0;
  for (const end = cpuSeconds() + seconds; cpuSeconds() < end;) {
    const file = `testcases/${SCENARIOS[runs % SCENARIOS.length]}.yaml`;
    // Each run has its own seed, because a seed gives similar faults to all scenarios.
    const check = program.searchSeed(file, String(++runs));
    if (check === undefined) continue;
    console.error(`${file} fails with seed ${runs}: ${check}`);
    process.exitCode = 1;
  }
  return runs;
}

function printBranches(path: string, { rareBranches }: FileCoverage): void {
  if (rareBranches.length > 0) console.log(`\n${path.replace('../', '')}`);
  for (const { line, count, code } of rareBranches)
    console.log(
      `${String(line).padStart(6)}${String(count).padStart(7)}  ${code}`.slice(0, COLUMNS),
    );
}

function printTotals(name: string, files: readonly (readonly [string, FileCoverage])[]): void {
  const branches = files.flatMap(([, { rareBranches }]) => rareBranches);
  const counts = files.flatMap(([, { lines }]) => [...lines.values()]);
  const lines = [RARE_BELOW, 1, Infinity].map((end) => counts.filter((n) => n < end).length);
  console.log(`| ${[name, branches.length, ...lines].join(' | ')} |`);
}

async function main(): Promise<void> {
  const seconds = Number(process.env['CPU_SECONDS'] ?? 60);
  if (!(seconds > 0 && isFinite(seconds))) {
    console.error('CPU_SECONDS must be a positive number, such as 60.');
    process.exitCode = 2;
    return;
  }
  const session = new Session();
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
  const runs = search(seconds);
  const { result } = await session.post('Profiler.takePreciseCoverage');
  const files = coverageByFile(
    readFileSync(BUNDLE, 'utf8'),
    readFileSync(`${BUNDLE}.map`, 'utf8'),
    result.find(({ url }) => url.endsWith(BUNDLE))!.functions,
  );
  const filesIn = (folder: string) =>
    [...files]
      .filter(([path]) => path.startsWith(`../src/hash-table/${folder}/`))
      .sort(([a], [b]) => (a < b ? -1 : 1));
  console.log('  line  count  branch');
  for (const [path, file] of FOLDERS.flatMap(filesIn)) printBranches(path, file);
  console.log(
    `\n${runs} runs in ${seconds} s of CPU time. Rare code ran fewer than ${RARE_BELOW} times.\n`,
  );
  console.log('| Folder | Rare branches | Rare lines | Unreached lines | All lines |');
  console.log('|---|---|---|---|---|');
  for (const folder of FOLDERS) printTotals(folder, filesIn(folder));
  printTotals('total', FOLDERS.flatMap(filesIn));
}

void main();

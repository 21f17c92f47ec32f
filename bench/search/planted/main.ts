/**
 * `make search-planted`: plants each bug in the node code and measures how quickly a search
 * finds it. Set `BUG=raft` to run only the bugs whose names start with that text, and
 * `SEARCHES=10` for the median of ten searches per bug. `BLIND=1` or `2` runs a blind trial.
 * A search starts at `FIRST_SEED`, and gives up after `SEEDS` seeds. `JOBS` sets how many run at once.
 */

import { execFile } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { build, type Plugin } from 'esbuild';
import { BLIND_BUGS } from './blind-bugs';
import { PLANTED_BUGS } from './bugs';
import type { SearchResult } from './find';
import type { PlantedBug } from './planted-bug';
import { SECOND_BLIND_BUGS } from './second-blind-bugs';

const BUGS = [PLANTED_BUGS, BLIND_BUGS, SECOND_BLIND_BUGS][Number(process.env['BLIND'] ?? 0)] ?? [];
const HERE = 'bench/search/planted';
/** Every other scenario in this directory is tuned to expose particular bugs. */
const GENERAL = ['store.yaml', 'vector-store.yaml', 'membership.yaml'];

type Row = SearchResult & { readonly isTuned: boolean; readonly bug: PlantedBug };

function patchedSource(bug: PlantedBug, path = resolve('src', bug.file)): string {
  return [bug, bug.also ?? []]
    .flat()
    .filter(({ file }) => resolve('src', file) === path)
    .reduce(
      (text, { right, wrong }) => {
        // A false alarm on the correct code would otherwise count as finding the bug.
        if (!text.includes(right)) throw new Error(`'${bug.name}' no longer matches ${path}`);
        return text.replace(right, () => wrong);
      },
      readFileSync(path, 'utf8'),
    );
}

function planted(bug: PlantedBug): Plugin {
  return {
    name: bug.name,
    setup: (building) => {
      building.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        return { contents: patchedSource(bug, path), loader: 'ts' };
      });
    },
  };
}

async function searchesFor(bug: PlantedBug): Promise<Row> {
  // The bundled test helpers look for the project's root two folders above themselves.
  const program = `.build/planted/${BUGS.indexOf(bug)}.js`;
  const store = `.build/planted-${BUGS.indexOf(bug)}-store.ts`;
  const { scenario = join(HERE, 'store.yaml') } = bug;
  await build({
    entryPoints: [join(HERE, 'find.ts')],
    bundle: true,
    platform: 'node',
    external: ['yaml', 'zod', 'esbuild'],
    alias: { crypto: './src/simulation/no-entropy.ts' },
    tsconfigRaw: { compilerOptions: { strict: true } },
    plugins: [planted(bug)],
    outfile: program,
  });
  const args = [program, scenario, bug.check ?? ''];
  if (bug.isStore === true) {
    writeFileSync(store, patchedSource(bug));
    args.push(store);
  }
  const { stdout } = await promisify(execFile)(process.execPath, args);
  for (const file of [program, store]) rmSync(file, { force: true });
  const isTuned = dirname(scenario) === HERE && !GENERAL.includes(basename(scenario));
  return { ...(JSON.parse(stdout) as SearchResult), isTuned, bug };
}

function printRow(name: string, seeds: string, cpu: string, checks: readonly string[]): void {
  const figures = `${name.padEnd(30)}${seeds.padStart(6)}${cpu.padStart(8)}  `;
  console.log(figures + checks.join(`\n${' '.repeat(figures.length)}`));
}

function printSummary(title: string, rows: readonly Row[]): void {
  if (rows.length === 0) return;
  const range = (of: 'seeds' | 'cpuSeconds', digits: number) => {
    const values = rows.map((row) => row[of]);
    return `${Math.min(...values).toFixed(digits)} to ${Math.max(...values).toFixed(digits)}`;
  };
  const found = `${rows.filter(({ isFound }) => isFound).length} of ${rows.length}`;
  console.log(`| ${title} | ${found} | ${range('seeds', 0)} | ${range('cpuSeconds', 1)} s |`);
}

/** The first seed of a search also pays for compiling the code, so its time is left out. */
function printYields(rows: readonly Row[]): void {
  const runs = rows.flatMap((row) => row.runs);
  const subjects = [...new Set(runs.flatMap(({ subject }) => subject ?? []))].sort();
  if (subjects.length === 0) return;
  console.log('\n| Type of run | Runs | CPU s per run | Bugs found | After 20 seeds |');
  console.log('|---|---|---|---|---|');
  for (const subject of subjects) {
    const own = runs.filter((run) => run.subject === subject);
    const warm = own.filter(({ seeds }) => seeds > 1);
    const seconds = warm.reduce((sum, run) => sum + run.cpuSeconds, 0) / Math.max(1, warm.length);
    const failed = own.filter(({ isFailed }) => isFailed);
    const late = failed.filter(({ seeds }) => seeds > 20);
    const cells = [subject, own.length, seconds.toFixed(2), failed.length, late.length];
    console.log(`| ${cells.join(' | ')} |`);
  }
}

async function main(): Promise<void> {
  const wanted = process.env['BUG'];
  const bugs = BUGS.filter(({ name }) => wanted === undefined || name.startsWith(wanted));
  if (bugs.length === 0) {
    const names = BUGS.map(({ name }) => `'${name}'`).join(', ');
    console.error(`Unknown planted bug '${wanted}'. Valid names: ${names}.`);
    process.exitCode = 2;
    return;
  }
  const which = bugs.length === 1 ? '1 planted bug' : `${bugs.length} planted bugs`;
  console.log(`${which}; * marks a tuned scenario\n`);
  printRow('bug', 'seeds', 'CPU s', ['found by']);
  const rows: Row[] = [];
  const queue = bugs.values();
  const work = async () => {
    for (const bug of queue) {
      const row = await searchesFor(bug);
      const { isFound, isTuned, seeds, cpuSeconds, checks, explanationFaults } = row;
      rows.push(row);
      const name = `${bug.name}${isTuned ? ' *' : ''}`;
      printRow(name, `${isFound ? '' : '>'}${seeds}`, cpuSeconds.toFixed(1), checks);
      for (const fault of explanationFaults) console.log(`  Bad explanation of ${fault}`);
      if (explanationFaults.length > 0) process.exitCode = 1;
    }
  };
  await Promise.all(
    Array.from({ length: Number(process.env['JOBS'] ?? availableParallelism()) }, work),
  );
  console.log('\n| Scenarios | Bugs found | Seeds per bug | CPU time per bug |\n|---|---|---|---|');
  printSummary(
    'General',
    rows.filter(({ isTuned }) => !isTuned),
  );
  printSummary(
    'Tuned',
    rows.filter(({ isTuned }) => isTuned),
  );
  printYields(rows);
  const missed = rows.filter(({ isFound }) => !isFound).map(({ bug }) => bug);
  console.log(missed.length === 0 ? '\nAll bugs were found.' : '\nBugs not found:');
  for (const { name, isKnownMiss } of missed)
    console.log(`  ${name}${isKnownMiss ? ' (a known miss)' : ''}`);
  if (missed.some(({ isKnownMiss }) => isKnownMiss !== true)) process.exitCode = 1;
}

void main();

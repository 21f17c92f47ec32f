/**
 * `make search-planted`: plants each bug in the node code in turn and measures how quickly a search
 * finds it. Set `BUG=raft` to run only the bugs whose names start with that text, and
 * `SEARCHES=1` to run one search per bug instead of ten.
 */

import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { PLANTED_BUGS } from './bugs';
import type { SearchResult } from './find';
import type { PlantedBug } from './planted-bug';

const HERE = 'tests/search/planted';
const PROGRAM = 'dist/planted.js';
/** The patched copy of a custom store, which `--store` can load afterward. */
const STORE = 'dist/planted-store.ts';

function patchedSource({ file, right, wrong }: PlantedBug): string {
  return readFileSync(resolve('src/node', file), 'utf8').replace(right, () => wrong);
}

function planted(bug: PlantedBug): Plugin {
  const path = resolve('src/node', bug.file);
  return {
    name: bug.name,
    setup: (building) => {
      building.onLoad({ filter: /\.ts$/ }, (loaded) => {
        if (loaded.path !== path) return undefined;
        return { contents: patchedSource(bug), loader: 'ts' };
      });
    },
  };
}

async function searchesFor(bug: PlantedBug): Promise<SearchResult> {
  await build({
    entryPoints: [join(HERE, 'find.ts')],
    bundle: true,
    platform: 'node',
    external: ['yaml', 'zod', 'esbuild'],
    alias: { crypto: './src/simulation/no-entropy.ts' },
    tsconfigRaw: { compilerOptions: { strict: true } },
    plugins: [planted(bug)],
    outfile: PROGRAM,
  });
  const args = [PROGRAM, bug.scenario ?? join(HERE, 'store.yaml')];
  if (bug.isStore === true) {
    writeFileSync(STORE, patchedSource(bug));
    args.push(STORE);
  }
  const { stdout, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  if (stdout === '') throw new Error(`${bug.name}: ${stderr}`);
  return JSON.parse(stdout) as SearchResult;
}

function printRow(name: string, seeds: string, cpu: string, checks: readonly string[]): void {
  const figures = `${name.padEnd(30)}${seeds.padStart(6)}${cpu.padStart(8)}  `;
  console.log(figures + checks.join(`\n${' '.repeat(figures.length)}`));
}

async function main(): Promise<void> {
  const wanted = process.env['BUG'];
  const bugs = PLANTED_BUGS.filter(({ name }) => wanted === undefined || name.startsWith(wanted));
  if (bugs.length === 0) {
    const names = PLANTED_BUGS.map(({ name }) => `'${name}'`).join(', ');
    console.error(`Unknown planted bug '${wanted}'. Valid names: ${names}.`);
    process.exitCode = 2;
    return;
  }
  const which = bugs.length === 1 ? '1 planted bug' : `${bugs.length} planted bugs`;
  console.log(`${which}, median cost of a search\n`);
  printRow('bug', 'seeds', 'CPU s', ['found by']);
  const found: { seeds: number; cpuSeconds: number }[] = [];
  for (const bug of bugs) {
    const { isFound, seeds, cpuSeconds, checks, explanationFaults } = await searchesFor(bug);
    if (isFound) found.push({ seeds, cpuSeconds });
    printRow(bug.name, `${isFound ? '' : '>'}${seeds}`, cpuSeconds.toFixed(1), checks);
    for (const fault of explanationFaults) console.log(`  Bad explanation of ${fault}`);
    if (explanationFaults.length > 0) process.exitCode = 1;
  }
  const range = (of: 'seeds' | 'cpuSeconds', digits: number) => {
    const values = found.map((result) => result[of]);
    return `${Math.min(...values).toFixed(digits)} to ${Math.max(...values).toFixed(digits)}`;
  };
  if (found.length > 1) {
    console.log('\n| Bugs found | Seeds per bug | CPU time per bug |\n|---|---|---|');
    const cells = [`${found.length} of ${bugs.length}`, range('seeds', 0), range('cpuSeconds', 1)];
    console.log(`| ${cells.join(' | ')} s |`);
  }
  const missed = bugs.length - found.length;
  console.log(missed === 0 ? '\nAll bugs were found.' : `\nBugs not found: ${missed}.`);
  if (missed > 0) process.exitCode = 1;
}

void main();

/**
 * `make search-mutants`: reports which of 30 random mutants a search finds with its first `SEEDS`
 * seeds, for each subject or only for `SUBJECT`. `SAMPLE` selects the mutants.
 *
 * A search for each mutant would take half an hour. Instead, each seed first runs unchanged, and then
 * with the surviving mutants that it reaches, a few at a time. A mutant is found only if it also fails
 * alone. It can be masked by another, so the groups change with every seed.
 */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, relative, resolve } from 'node:path';
import { build, type PluginBuild } from 'esbuild';
import { someOf } from '../../../src/search/generate/random-choice';
import { RandomRoot } from '../../../src/simulation/random';
import type { searchSeed } from '../coverage/search';
import { type Mutant, sampleMutants, withSwitches } from './mutants';
import { type Subject, SUBJECTS } from './subjects';

const GROUP_SIZE = 5;
/** A mutated run that takes this much CPU time counts as a hang. */
const HANG_SECONDS = 20;
const COLUMNS = 80;

/** Bound early, because a run may not use the real clocks. */
const cpuUsage = process.cpuUsage.bind(process);

function cpuSeconds(): number {
  const { user, system } = cpuUsage();
  return (user + system) / 1e6;
}

/** Returns a function that runs one seed with some of the mutants. */
async function compile(scenario: string, mutants: readonly Mutant[]) {
  const bundle = `.build/mutated-${basename(scenario, '.yaml')}.js`;
  const setup = (building: PluginBuild) => {
    building.onLoad({ filter: /\.ts$/ }, ({ path }) => ({
      contents: withSwitches(relative('.', path), readFileSync(path, 'utf8'), mutants),
      loader: 'ts',
    }));
  };
  await build({
    entryPoints: ['bench/search/coverage/search.ts'],
    bundle: true,
    platform: 'node',
    external: ['yaml', 'zod', 'esbuild'],
    alias: { crypto: './src/simulation/no-entropy.ts' },
    tsconfigRaw: { compilerOptions: { strict: true } },
    plugins: [{ name: 'mutants', setup }],
    outfile: bundle,
  });
  const counts = mutants.map(() => 0);
  let active: readonly Mutant[] = [];
  let start = 0;
  const isMutated = (i: number) => {
    const isPolled = ++counts[i]! % 1024 === 0;
    if (!active.includes(mutants[i]!)) return false;
    if (isPolled && cpuSeconds() > start + HANG_SECONDS) throw new Error('The mutant hangs.');
    return true;
  };
  Object.assign(globalThis, { isMutated });
  const program = createRequire(__filename)(resolve(bundle)) as { searchSeed: typeof searchSeed };
  return (seed: number, applied: readonly Mutant[]) => {
    active = applied;
    start = cpuSeconds();
    counts.fill(0);
    const check = program.searchSeed(scenario, String(seed));
    const reached = mutants.filter((_, i) => counts[i]! > 0);
    return { check, reached, seconds: cpuSeconds() - start };
  };
}

function print({ file, line, change, code }: Mutant, result: string): void {
  console.log(`${relative('src', file)}:${line}: ${result}`);
  console.log(`  ${change} ${code.replace(/\s+/g, ' ')}`.slice(0, COLUMNS));
}

async function measure({ scenario, areas }: Subject, lastSeed: number): Promise<void> {
  console.log(`Mutants under ${scenario}\n`);
  const mutants = sampleMutants(areas, process.env['SAMPLE'] ?? '1');
  const run = await compile(scenario, mutants);
  const draw = new RandomRoot('1').stream('groups');
  /** The number of seeds that each surviving mutant has run with. */
  const survivors = new Map(mutants.map((mutant) => [mutant, 0]));
  let spent = 0;
  for (let seed = 1; seed <= lastSeed; seed++) {
    const plain = run(seed, []);
    if (plain.check !== undefined)
      throw new Error(`${scenario} fails with seed ${seed} and no mutant: ${plain.check}`);
    spent += plain.seconds;
    const reached = plain.reached.filter((mutant) => survivors.has(mutant));
    for (const mutant of reached) survivors.set(mutant, survivors.get(mutant)! + 1);
    for (const left = someOf(draw, reached, Infinity); left.length > 0;) {
      const group = left.splice(0, GROUP_SIZE);
      if (group.length > 1 && run(seed, group).check === undefined) continue;
      for (const mutant of group) {
        const { check } = run(seed, [mutant]);
        if (check === undefined) continue;
        survivors.delete(mutant);
        print(mutant, `${check}, seed ${seed}, ${spent.toFixed(0)} s`);
      }
    }
  }
  for (const [mutant, seeds] of survivors)
    print(mutant, seeds === 0 ? 'not reached' : `survived ${seeds} seeds`);
  const found = `${mutants.length - survivors.size} of ${mutants.length}`;
  console.log(
    `\nFound ${found} mutants with ${lastSeed} seeds, which take ${spent.toFixed(0)} s of CPU time.\n`,
  );
}

async function main(): Promise<void> {
  const { SEEDS = '40', SUBJECT } = process.env;
  const names = Object.keys(SUBJECTS);
  const chosen = names.filter((name) => name === (SUBJECT ?? name));
  if (!/^[1-9]\d*$/.test(SEEDS) || chosen.length === 0) {
    console.error(`SEEDS must be a positive integer, and SUBJECT one of ${names.join(', ')}.`);
    process.exitCode = 2;
    return;
  }
  for (const name of chosen) await measure(SUBJECTS[name]!, Number(SEEDS));
}

void main();

/**
 * `make bench-explorer`: the explorer's speed on correct protocols, in Node.js and in Jest's sandbox.
 * CASES selects protocols by a pattern. With BASE, a commit or the directory of a built checkout, the
 * rounds alternate with that build instead of with Jest.
 */

import { cpSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { buildSync } from 'esbuild';
import { TUNED, writeCase } from '../search/protocols/cases';
import { execute, selectBase } from '../compare/builds';
import { IS_QUICK, printHeader, printRow, ROUNDS, withRanges } from '../report';

const { BASE, CASES = '', STEPS } = process.env;
const QUICK_STEPS = 1000;
const WITH_PACKAGES = 'tests/runtime/packages/benchmarks';

function correct(protocol: string): string {
  const found = TUNED.find(({ name }) => name === `${protocol}-none`)!;
  return writeCase(found, `.build/protocols/${found.name}`);
}

const PROTOCOLS: Record<string, [scenario: string, steps: number]> = {
  Paxos: [correct('paxos'), 400_000],
  VR: [correct('vr'), 400_000],
  Raft: [correct('raft'), 400_000],
  'ABD with callbacks': ['bench/explorer/callbacks.yaml', 400_000],
  'ABD with `await`': ['bench/explorer/await.yaml', 400_000],
  Election: ['bench/explorer/election.yaml', 100_000],
  'Election that assigns to globals': ['bench/explorer/election-globals.yaml', 100_000],
  'Election on Express': ['bench/explorer/express.yaml', 20_000],
  'socket.io': [`${WITH_PACKAGES}/socket-io.yaml`, 40_000],
  Yjs: [`${WITH_PACKAGES}/yjs.yaml`, 20_000],
};

/** Bundles `measure.ts` with the sources of a checkout, in a directory that looks like its root. */
function bundleFor(checkout: string, name: string): string {
  const root = resolve('.build/bench-explorer', name);
  rmSync(root, { recursive: true, force: true });
  for (const file of ['bench/cpu-time.ts', 'bench/explorer/measure.ts'])
    cpSync(file, join(root, file));
  for (const each of ['src', 'dist', 'node_modules'])
    symlinkSync(resolve(checkout, each), join(root, each));
  const outfile = join(root, 'bundle/measure.js');
  buildSync({
    entryPoints: [join(root, 'bench/explorer/measure.ts')],
    outfile,
    bundle: true,
    platform: 'node',
    external: ['yaml', 'zod', 'esbuild', 'acorn', '@jridgewell/trace-mapping'],
    alias: { crypto: './src/simulation/no-entropy.ts' },
    define: { RINGSIM_VERSION: '"0"' },
    tsconfigRaw: { compilerOptions: { strict: true } },
  });
  return outfile;
}

function inJest(file: string): string[] {
  const config = { rootDir: dirname(file), testMatch: [file], transform: {} };
  return ['node_modules/jest/bin/jest.js', '--config', JSON.stringify(config)];
}

const own = bundleFor('.', 'own');
const base = BASE && selectBase(BASE).build;
const commands = [[own], base ? [bundleFor(base, 'base')] : inJest(own)];
const selected = Object.entries(PROTOCOLS).filter(([name]) => new RegExp(CASES, 'i').test(name));
const rounds = Array.from({ length: ROUNDS }, (_, i) => {
  console.error(`Round ${i + 1} of ${ROUNDS}`);
  return selected.map(([, [SCENARIO, steps]]) => {
    const env = { SCENARIO, STEPS: STEPS ?? String(IS_QUICK ? QUICK_STEPS : steps) };
    return commands.map((args) => execute([process.execPath, ...args], '.', env)).join(' | ');
  });
});
printHeader(['Protocol', 'Node.js', "User's code", ...(base ? ['Base', "User's code"] : ['Jest'])]);
for (const [i, [name]] of selected.entries())
  printRow([name, withRanges(rounds.map((round) => round[i]!))]);

/** `make bench BASE=COMMIT`: compares the working tree's build with that of a commit or a directory. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { IS_QUICK, printHeader, printRow } from '../report';
import { BenchError, resolveCommit, selectBase } from './builds';
import { CASES } from './cases';
import { compare } from './rounds';

function selectCases(list: string): string[] {
  const all = Object.keys(CASES);
  const names = list.split(/[\s,]+/).filter((name) => name !== '');
  const unknown = names.find((name) => !all.includes(name));
  if (unknown !== undefined) {
    throw new BenchError(`CASES: ${unknown} is not a case. Choose from ${all.join(', ')}.`);
  }
  return names.length > 0 ? names : all.filter((name) => CASES[name]!.isOptional !== true);
}

function parseRounds(text: string): number | undefined {
  if (text === '') return IS_QUICK ? 1 : undefined;
  if (/^[1-9]\d{0,3}$/.test(text)) return Number(text);
  throw new BenchError(`ROUNDS=${text} must be an integer from 1 to 9999.`);
}

function main(temporary: string): void {
  const names = selectCases(process.env['CASES'] ?? '');
  const chosenRounds = parseRounds(process.env['ROUNDS'] ?? '');
  const base = selectBase(process.env['BASE'] ?? '');
  const current = { commit: resolveCommit('HEAD'), build: process.cwd() };
  const testcases = join(base.build, 'testcases');
  printHeader([
    'Case',
    'Rounds',
    base.commit.slice(0, 8),
    'Current',
    'Ratio',
    'Range',
    'Memory',
    'Logs',
  ]);
  for (const name of names) {
    const rounds = chosenRounds ?? CASES[name]!.rounds;
    const prepare = (side: typeof base) =>
      CASES[name]!.prepare({ ...side, testcases, scratch: mkdtempSync(join(temporary, 'c')) });
    printRow([name, String(rounds), ...compare(prepare(base), prepare(current), rounds)]);
  }
}

const temporary = mkdtempSync(join(tmpdir(), 'bench-'));
try {
  main(temporary);
} catch (error) {
  if (!(error instanceof BenchError)) throw error;
  console.error(error.message);
  process.exitCode = 1;
} finally {
  rmSync(temporary, { recursive: true, force: true });
}

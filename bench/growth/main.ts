/**
 * `make bench-growth`: how the cost of each command and library call grows with a job ten times as
 * large. CASES is a regular expression that selects rows by their first three cells.
 */

import { resolve } from 'node:path';
import type { Usage } from '../command-usage';
import { BenchError } from '../compare/builds';
import { formatNumber, IS_QUICK, printHeader, printRow } from '../report';
import { JOBS, type Job, type Step } from './jobs';
import { measureJob } from './measure';

const USER_STORE = resolve('examples/quorum-store.ts');
/** Multiples of the usual size. The largest comes first, so that it alone fills the code caches. */
const SCALES = IS_QUICK ? [0.01, 0.01, 0.01] : [10, 1, 0.01];
/** A smaller difference between two measurements is noise, and must not be a divisor. */
const RESOLUTION: Usage = { seconds: 0.2, megabytes: 20 };

interface Row {
  readonly cells: readonly string[];
  readonly worstRatio: number;
}

function compare(figure: keyof Usage, usages: readonly Usage[], digits: number) {
  const [large, usual, fixed] = usages.map((usage) => usage[figure]) as [number, number, number];
  const ratio = Math.max(0, large - fixed) / Math.max(RESOLUTION[figure], usual - fixed);
  const figures = [fixed, usual, large].map((value) => formatNumber(value, digits)).join(', ');
  return { ratio, cells: [figures, formatNumber(ratio, 1)] };
}

async function rowsOf(job: Job, store: string | undefined, cases: RegExp): Promise<Row[]> {
  const labelsOf = ({ name }: Step) => [
    name,
    store === undefined ? 'built-in' : 'custom',
    `${formatNumber(job.size)} ${job.unit}`,
  ];
  const isSelected = (step: Step) => cases.test(labelsOf(step).join(' '));
  const steps = [...(job.first ? [job.first] : []), ...job.steps.filter(isSelected)];
  if (!steps.some(isSelected)) return [];
  const bySize: Usage[][] = [];
  for (const scale of SCALES)
    bySize.push(await measureJob(job, steps, Math.ceil(job.size * scale), store));
  return steps.map((step, i) => {
    const usages = bySize.map((each) => each[i]!);
    const time = compare('seconds', usages, 1);
    const memory = compare('megabytes', usages, 0);
    const cells = [...labelsOf(step), ...time.cells, ...memory.cells];
    return { cells, worstRatio: Math.max(time.ratio, memory.ratio) };
  });
}

/** The other jobs still run. */
function reportFailure(error: unknown): [] {
  console.error(error instanceof BenchError ? error.message : error);
  process.exitCode = 1;
  return [];
}

async function main(): Promise<void> {
  const cases = new RegExp(process.env['CASES'] ?? '');
  const rows: Row[] = [];
  for (const job of JOBS) {
    for (const store of job.hasStore === true ? [undefined, USER_STORE] : [undefined]) {
      const measured = await rowsOf(job, store, cases).catch(reportFailure);
      for (const { cells } of measured) console.error(cells.join(' | '));
      rows.push(...measured);
    }
  }
  if (rows.length === 0) throw new BenchError(`No row was measured for CASES=${cases.source}.`);
  printHeader(['Call', 'Store', 'Usual size', 'CPU time, s', 'Ratio', 'Memory, MB', 'Ratio']);
  for (const { cells } of rows.sort((a, b) => b.worstRatio - a.worstRatio)) printRow(cells);
}

main().catch(reportFailure);

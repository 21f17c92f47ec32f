/** Writes coverage in the tracefile format of LCOV, which `genhtml` and most editors read. */

import { InputError } from '../../common/input-error';
import type { Scenario } from '../../scenario/model/scenario';
import type { CodeCount } from './code-coverage';

/** @throws InputError if the output would replace source code, or the scenario has no apps */
export function validateCoverage(place: string, output: string, { name, apps }: Scenario): void {
  if (/\.([cm]?[jt]sx?|ya?ml)$/.test(output))
    throw new InputError(
      place,
      'names the file to write, such as lcov.info, not a file to measure',
    );
  if (apps !== undefined) return;
  throw new InputError(place, `measures only the files of \`apps\`, and ${name} has none`);
}

export function formatLcov(counts: readonly CodeCount[]): string {
  const sorted = counts.toSorted((a, b) => a.line - b.line);
  const byFile = Map.groupBy(sorted, ({ file }) => file);
  return [...byFile.keys()]
    .sort()
    .map((file) => formatRecord(file, byFile.get(file)!))
    .join('');
}

/** LCOV 2 rejects a line that ran without taking a branch, so that becomes an outcome of its own. */
function branchesOfLine(counts: readonly CodeCount[]): CodeCount[] {
  const branches = counts.filter(({ decision }) => decision !== undefined);
  if (branches.length === 0 || branches.some(({ runs }) => runs > 0)) return branches;
  return [...branches, ...counts.filter(({ runs }) => runs > 0)];
}

function formatRecord(file: string, counts: readonly CodeCount[]): string {
  const lines = counts.filter(({ decision }) => decision === undefined);
  const branches = [...Map.groupBy(counts, ({ line }) => line).values()].flatMap(branchesOfLine);
  const reached = new Set(lines.flatMap(({ line, runs }) => (runs > 0 ? line : [])));
  /** Numbers the decisions of each line. */
  const blocks = new Map<number, (string | undefined)[]>();
  const formatBranch = ({ line, decision, isElse, runs }: CodeCount) => {
    const known = blocks.getOrInsert(line, []);
    if (!known.includes(decision)) known.push(decision);
    const taken = reached.has(line) ? runs : '-';
    return `BRDA:${line},${known.indexOf(decision)},${isElse ? 1 : 0},${taken}`;
  };
  return [
    'TN:',
    `SF:${file}`,
    ...branches.map(formatBranch),
    `BRF:${branches.length}`,
    `BRH:${branches.filter(({ runs }) => runs > 0).length}`,
    ...lines.map(({ line, runs }) => `DA:${line},${runs}`),
    `LF:${lines.length}`,
    `LH:${reached.size}`,
    'end_of_record\n',
  ].join('\n');
}

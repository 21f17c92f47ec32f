/** Counts the seeds of a search that ran each line and branch of the user's programs. */

import {
  type CompiledProgram,
  formatSite,
  type Hits,
  type SourceSite,
} from '../../runtime/process-types';
import { type AppOptions, isServer } from '../../scenario/sections/apps';

/** A line, or one of its branches, and the number of seeds that ran it. */
export interface CodeCount extends Pick<SourceSite, 'file' | 'line'> {
  /** The position and kind of the decision, as in `5 if`, and whether it is the second outcome. */
  readonly decision?: string | undefined;
  readonly isElse?: boolean | undefined;
  readonly runs: number;
}

export interface CodeCounts {
  /** The number of seeds that were measured. */
  readonly runs: number;
  readonly counts: readonly CodeCount[];
}

export interface CodeCoverage {
  /** The `catch` blocks of servers. Undefined unless the scenario has apps. */
  readonly catches?: CodeCounts | undefined;
  /** The lines and branches of all apps. Undefined unless the user asked for them. */
  readonly code?: CodeCounts | undefined;
}

/** The most `catch` blocks that a report names. */
const NAMED_MAX = 3;

/** Records the runs of one seed. */
export class CodeRecorder {
  private readonly inServers = new Map<CompiledProgram, Hits>();
  private readonly inOthers = new Map<CompiledProgram, Hits>();

  /** @param isComplete whether to record more than the `catch` blocks, which slows a run */
  constructor(private readonly isComplete: boolean) {}

  readonly hitsOf = (app: AppOptions, program: CompiledProgram): Hits => {
    const all = isServer(app) ? this.inServers : this.inOthers;
    const hits = all.get(program) ?? {
      branches: new Uint8Array(program.branches.length),
      sites: this.isComplete ? new Uint8Array(program.sites.length) : undefined,
    };
    all.set(program, hits);
    return hits;
  };

  coverage(): CodeCoverage {
    const ofSeed = (counts: CodeCount[]) => ({ runs: 1, counts: combine(counts, Math.max) });
    const catches = [...this.inServers].flatMap((each) => branchCounts(...each, 'catch'));
    if (!this.isComplete) return { catches: ofSeed(catches) };
    const code = [...this.inServers, ...this.inOthers].flatMap((each) => [
      ...lineCounts(...each),
      ...branchCounts(...each),
    ]);
    return { catches: ofSeed(catches), code: ofSeed(code) };
  }
}

function branchCounts({ branches }: CompiledProgram, hits: Hits, only?: 'catch'): CodeCount[] {
  return branches.flatMap(({ file, line, testLine = line, column, kind, isTaken }, i) => {
    if (only !== undefined && kind !== only) return [];
    const decision = `${testLine === line ? '' : `${line}:`}${column} ${kind}`;
    return { file, line: testLine, decision, isElse: !isTaken, runs: hits.branches[i]! };
  });
}

/** Some lines, such as the `return` of an `if` without braces, have no probe but their branch's. */
function lineCounts({ sites, probedSites, branches }: CompiledProgram, hits: Hits): CodeCount[] {
  return [
    ...probedSites.map((site) => ({ ...sites[site]!, runs: hits.sites![site]! })),
    ...branches.flatMap(({ file, line, testLine = line, targetLine = testLine }, i) =>
      [testLine, targetLine].map((each) => ({ file, line: each, runs: hits.branches[i]! })),
    ),
  ];
}

function combine(counts: readonly CodeCount[], join: (a: number, b: number) => number) {
  const all = new Map<string, CodeCount>();
  for (const each of counts) {
    const key = `${formatSite(each)} ${each.decision ?? ''} ${String(each.isElse)}`;
    all.set(key, { ...each, runs: join(all.get(key)?.runs ?? 0, each.runs) });
  }
  return [...all.values()];
}

/** Adds up the coverage of different seeds. */
export function mergeCoverage(a: CodeCoverage, b: CodeCoverage): CodeCoverage {
  const merged: { catches?: CodeCounts; code?: CodeCounts } = {};
  for (const field of ['catches', 'code'] as const) {
    const parts = [a[field], b[field]].filter((part) => part !== undefined);
    if (parts.length === 0) continue;
    const counts = parts.flatMap((part) => part.counts);
    const runs = parts.reduce((sum, part) => sum + part.runs, 0);
    merged[field] = { runs, counts: combine(counts, (x, y) => x + y) };
  }
  return merged;
}

/** Returns the `catch` blocks of servers that no seed ran, as `file:line`, if all were measured. */
export function unusedCatches({ runs, catches }: CodeCoverage & { runs: number }): string[] {
  const unused = catches?.runs === runs ? catches.counts.filter((each) => each.runs === 0) : [];
  return unused.map(formatSite);
}

export function unusedCatchLines(found: CodeCoverage & { runs: number }): string[] {
  const unused = unusedCatches(found);
  const more = unused.length > NAMED_MAX ? ` and ${unused.length - NAMED_MAX} more` : '';
  const named = unused.slice(0, NAMED_MAX).join(', ');
  return unused.length === 0 ? [] : [`Catch blocks in servers that never ran: ${named}${more}`];
}

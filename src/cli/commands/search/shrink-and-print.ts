/** Obtains the report of `search`, and passes it to a printer. */

import { join } from 'node:path';
import type { Reproducer } from '../../../outputs/reproducer';
import { isHang } from '../../../run/async/guarded-advance';
import { exitCodeOf, type Extent } from '../../../run/result-rules';
import { wait } from '../../../run/task';
import type { SearchResults } from '../../../search/results/outcomes';
import type { Findings } from '../../../search/seeds/seed-loop';
import { countOf, hasOtherGenerator } from '../../../search/results/saved-search';
import { reportSearch, type Reproducing } from '../../../search/report/search-report';
import { driveCommand } from '../../runs/drive-command';
import {
  PRINTED_MAX,
  PRINTED_WITH_STORY_MAX,
  printSearchJson,
  type SearchContext,
  SearchPrinter,
} from './print-search';
import { formatSearchCommand } from './search-commands';

/** The usual height of a failure and its replay command. */
const GROUP_LINES = 3;

interface OutputOptions {
  readonly isJson: boolean;
  readonly shrinks: boolean;
  readonly signal: AbortSignal;
  /** The number of threads for shrinking. Default: one per CPU. */
  readonly jobs?: number;
  /** The next step to suggest after the verdict. By default, it is to run the search again. */
  readonly next?: string | undefined;
  readonly includeSecrets?: boolean | undefined;
}

/** Returns the exit code. */
export async function shrinkAndPrint(
  context: SearchContext,
  findings: Findings,
  { isJson, shrinks, signal, jobs, next, includeSecrets }: OutputOptions,
): Promise<number> {
  const { search, scenarioFor, directory } = context;
  const { found } = findings;
  const printer = isJson ? undefined : new SearchPrinter(context);
  const reproducing: Reproducing<Reproducer> = {
    // With a directory, every failure that the report shows is shrunk.
    count: directory === undefined ? 1 : isJson ? Infinity : PRINTED_MAX,
    mode: search.faults,
    scenarioFor,
    isHang,
    signal,
    onStart: printer?.printUpTo.bind(printer),
    reproduce: (failed, index) =>
      wait(async () => {
        const { reproduceFailure } = await import('./reproduce-failure.js');
        const name = `${index + 1}-${failed.failure.check}`;
        const out = directory === undefined ? undefined : join(directory, name);
        return reproduceFailure(failed, {
          signal,
          jobs,
          out,
          inputs: [search.file],
          includeSecrets,
          linesTaken: linesOfOtherGroups(found),
        });
      }),
  };
  const report = await driveCommand(
    reportSearch(findings, {
      extent: extentOf(context, found),
      seedOf: String,
      reproducing: shrinks && !hasOtherGenerator(search) ? reproducing : undefined,
    }),
  );
  if (printer === undefined) printSearchJson(context, report);
  else
    await printer.printRest(report, next ?? `Rerun: ${formatSearchCommand(context, search.seeds)}`);
  return signal.aborted ? (signal.reason as number) : exitCodeOf([report.summary.result]);
}

function extentOf(
  { search, missing, unfinishedSeed }: SearchContext,
  { runs }: SearchResults,
): Extent {
  if (runs === countOf(search.seeds)) return 'all';
  return missing.length > 0 ? 'missingShards' : unfinishedSeed !== undefined ? 'outOfTime' : 'part';
}

function linesOfOtherGroups({ failures, undecided }: SearchResults): number {
  return Math.min(failures.length + undecided.length - 1, PRINTED_WITH_STORY_MAX) * GROUP_LINES;
}
